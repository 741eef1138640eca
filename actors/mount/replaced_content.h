// The content that a file had before a put. Programs that opened the file earlier read it to its
// end. The heads take it from history.
#pragma once

#include "actors/mount/common.h"

namespace dfs::mount {

class ReplacedContent {
 public:
  // `info` is the file as it was after the log entry `index`.
  ReplacedContent(MountCommon& common, Caller reader, InodeInfo info, LogIndex index);

  const InodeInfo& info() const { return info_; }
  LogIndex index() const { return index_; }
  bool is_lost() const { return lost_; }
  // ESTALE if history no longer has the content.
  Task<Result<std::vector<Payload>>> read(FileRange range, bool in_order);

  SliceReader slices;

 private:
  Task<Result<SliceList>> ask_slices(FileRange range);

  MountCommon& common_;
  const Caller reader_;
  const InodeInfo info_;
  const LogIndex index_;
  bool lost_ = false;
};

}  // namespace dfs::mount
