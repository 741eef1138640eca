// The proof in a HeadsMark. Without it, anybody could tell a leader that its data is an old copy.
#pragma once

#include "messages/cluster/archive.h"
#include "messages/key_wrap.h"

namespace dfs::archive {

HeadsMark proven(const WrappingKey& key, HeadsMark mark);
// Whether the writer of the mark has the present one of these keys. A thief may have the others.
bool is_proven(const WrappingKey& key, const HeadsMark& mark);
// Whether the writer has one of these keys, but seals with a key that is not among them.
bool has_later_key(const WrappingKey& key, const HeadsMark& mark);

}  // namespace dfs::archive
