// The proof in a HeadsMark. Without it, anybody could tell a leader that its data is an old copy.
#pragma once

#include "messages/cluster/archive.h"
#include "messages/key_wrap.h"

namespace dfs::archive {

HeadsMark proven(const WrappingKey& key, HeadsMark mark);
bool is_proven(const WrappingKey& key, const HeadsMark& mark);

}  // namespace dfs::archive
