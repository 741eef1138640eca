// What a replica says of itself and of the others.
#pragma once

#include "actors/replica/log_writer.h"

namespace dfs {

HeadList list_group(const ReplicaTools& tools, const ReplicaSeat& seat, const AppliedState& applied,
                    const Installation& installation, const ReplicaSpace& space,
                    const LogWriter& writer);

}  // namespace dfs
