// Uploads many small objects as one pack (messages/doors/packs.h).
#pragma once

#include "actors/client/pack_store.h"
#include "actors/client/transfers/transfer.h"

namespace dfs {

Task<Result<TransferReport>> write_pack(Workbench bench, PackOrder order, TransferOptions options);

}  // namespace dfs
