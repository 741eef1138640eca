// Copies the files of a Copy, many in one request.
#pragma once

#include <span>

#include "actors/client/trees/copy.h"
#include "actors/client/trees/job.h"

namespace dfs::trees {

struct FilePair {
  std::string from;
  std::string to;
  InodeInfo info = {};  // of `from`
};

// True if a copy would only make another version of the same content.
bool has_content(const InodeInfo& there, const InodeInfo& wanted);

class FileCopier {
 public:
  FileCopier(Job& job, const Copy& order) : job_(job), order_(order) {}

  // From now on, a copy replaces a link at its name and follows none.
  Task<Result<void>> stay_in_place();
  // The path of a source without the links that stay_in_place() has found above it.
  std::string real_source(const std::string& path) const;
  // Counts and tells each file, and each failure.
  Task<void> copy(std::vector<FilePair> pairs);
  // Likewise, but a new file takes the name. The other names of the former one keep their content.
  Task<void> copy_apart(FilePair pair);
  // Fails if the name is taken, or if a link is in the way. It keeps no more than a plain copy.
  Task<Result<void>> copy_to_new_name(FilePair pair);

  std::function<void(const FilePair&)> on_copied;

 private:
  Task<void> copy_together(std::span<const FilePair> pairs);
  Task<Result<CopyFilesReply>> ask(std::span<const FilePair> pairs);
  // If the heads refuse to share the content of a single file, it copies the bytes.
  Task<Result<CopyFilesReply>> ask_or_copy_bytes(std::span<const FilePair> pairs);
  Task<Result<CopyFilesReply>> copy_bytes_after(Error refusal, uint64_t expected_version,
                                                bool whole);
  Task<void> copy_alone(const FilePair& pair);
  void settle(const FilePair& pair, const CopiedFile& copied, const Receipt& receipt);

  Job& job_;
  const Copy& order_;
  std::string real_from_;  // of a copy that stays in place: the source, without links above it
};

}  // namespace dfs::trees
