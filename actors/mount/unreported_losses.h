// Lost writes of closed files that no program has heard of yet. The next call that relies on the
// file reports the loss, once.
#pragma once

#include <functional>
#include <map>

#include "actors/mount/heads/losses.h"

namespace dfs::mount {

class UnreportedLosses {
 public:
  // With a further one, each fsync(2) of the mount fails until `dfsctl mount resume`.
  static constexpr size_t kFilesMax = 64 * 1024;

  UnreportedLosses(Notebook& notebook, Losses& of_mount)
      : notebook_(notebook), of_mount_(of_mount) {}

  void add(Ino file, const Result<void>& loss);  // a success adds nothing
  void inherit();
  // A program writes the file anew, so the loss no longer stands in the way of a new name.
  void note_writer(Ino file);

  Result<void> take_for_sync(Ino file);
  Result<void> take_for_naming(Ino file);
  // For fsync(2) of a directory. That of the file itself still reports the loss.
  Result<void> take_for_directory(const std::function<bool(Ino)>& is_inside);

 private:
  struct Loss {
    LossNote value;
    Note note;
  };

  Notebook& notebook_;
  Losses& of_mount_;
  std::map<Ino, Loss> losses_;
};

}  // namespace dfs::mount
