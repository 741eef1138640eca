// One version of a sliced file, for a get. It stays the same while others write to the file.
#pragma once

#include "actors/client/transfers/slice_reader.h"

namespace dfs {

// OpenFile for a reader of the whole content. It finishes a version that its writer may still amend
// (messages/doors/slices.h). `freshness.applied` of the answer is a moment that has this version.
Task<Result<OpenFileReply>> open_to_read(Transfer& transfer, OpenFile request);

class SlicedContent {
 public:
  SlicedContent(Transfer& transfer, std::string path, const OpenFileReply& opened, bool cached);

  Task<Result<void>> begin();
  // As BlockReader::fetch(), as if the file were one plain object.
  Task<Result<Part>> fetch(BlockRange range, std::shared_ptr<Sink> sink);
  PartCache& parts() { return memory_.parts; }

 private:
  Task<Result<SliceList>> ask(FileRange range);

  Transfer& transfer_;
  const std::string path_;
  const InodeInfo info_;
  const LogIndex opened_at_;
  Moment at_;
  ReadMemory memory_;
  SliceReader reader_;
};

// Such a get fetches only its range, and no whole parts.
bool is_small_read(const TransferOptions& options, const InodeInfo& file);

}  // namespace dfs
