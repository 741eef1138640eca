// Copies one file of a lost table into the living cluster, as new objects.
#pragma once

#include <optional>

#include "actors/monitor/rescue/lost_source.h"
#include "actors/monitor/rescue/lost_walk.h"

namespace dfs::rescue {

class FileCopy {
 public:
  // All references outlive it. `directory` takes the file.
  FileCopy(const RescueWorld& world, LostSource& source, const ChangedFile& file,
           std::string directory)
      : world_(world), source_(source), file_(file), directory_(std::move(directory)) {}

  // The cluster has the bytes before `from` already.
  Task<Result<void>> run(uint64_t from);
  Task<Result<void>> give_up();  // after run() has failed
  // Why the bytes could not be read, if that was the failure.
  const std::optional<Error>& unreadable() const { return unreadable_; }

 private:
  // Bytes without a large hole between them; with a customer's key, one slice.
  struct Stretch {
    Slice slice = {};
    ObjectRow object = {};  // of that slice
    bool is_last = true;
  };
  static Result<Stretch> stretch_from(Rows& rows, const InodeRow& inode, uint64_t from);

  Task<Result<void>> copy_content();
  Task<Result<void>> copy_stored();
  Task<Result<std::string>> read(FileRange range);
  Task<Result<void>> commit(CommitFile upload);
  Task<Result<void>> send();
  std::string path_of_upload(const char* kind) const;

  const RescueWorld& world_;
  LostSource& source_;
  const ChangedFile& file_;
  const std::string directory_;
  Stretch stretch_;
  CommitRescue command_;
  std::optional<Error> unreadable_;
};

}  // namespace dfs::rescue
