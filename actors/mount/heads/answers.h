// Answers the questions of messages/doors/inodes.h and slices.h from memory, as the heads would.
#pragma once

#include "actors/mount/heads/inquiry.h"

namespace dfs::mount {

// Nothing: memory cannot tell. The inquiry may know what it lacks.
template <Request R>
using Recalled = std::optional<Result<typename R::Reply>>;

// The reply has access lists and names of extended attributes only if the request sets `lists`.
Recalled<LookUp> answer_from_memory(Inquiry& inquiry, const LookUp& request);
Recalled<ReadDirectory> answer_from_memory(Inquiry& inquiry, const ReadDirectory& request);
Recalled<ReadXattrs> answer_from_memory(Inquiry& inquiry, const ReadXattrs& request);
// The answer to an open may have no slices.
Recalled<ReadSlices> answer_from_memory(Inquiry& inquiry, const ReadSlices& request);

}  // namespace dfs::mount
