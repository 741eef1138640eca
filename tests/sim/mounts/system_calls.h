// The calls of a program on a simulated mount. They outlive its workers.
#pragma once

#include "tests/sim/mounts/keeper.h"

namespace dfs::sim {

// Destroying it releases the file.
class OpenedFile {
 public:
  using Done = Task<Result<void>>;
  OpenedFile(SimKeeper& keeper, uint64_t handle, Ino ino)
      : keeper_(keeper), handle_(handle), ino_(ino) {}
  ~OpenedFile() { keeper_.release(handle_); }
  OpenedFile(const OpenedFile&) = delete;
  OpenedFile& operator=(const OpenedFile&) = delete;

  Ino ino() const { return ino_; }
  Task<Result<uint64_t>> size();
  Task<Result<uint64_t>> losses();  // how often the mount has lost writes to the file
  Task<Result<std::string>> read(FileRange range);
  Done write(uint64_t offset, std::string bytes, bool append = false);
  Done edit(Edit edit, FileRange range);
  Task<Result<uint64_t>> copy(uint64_t from, FileRange range);  // within the file
  Done lock(FileLock lock);                                     // it waits for other holders
  Done sync();
  Done close();

 private:
  template <class T>
  Task<Result<T>> call(std::function<Task<Result<T>>(mount::FileHandle&, mount::Cause)> flow);

  SimKeeper& keeper_;
  const uint64_t handle_;
  const Ino ino_;
};
using Opened = std::unique_ptr<OpenedFile>;

class SystemCalls {
 public:
  using Done = Task<Result<void>>;
  using Viewed = Task<Result<mount::InodeView>>;
  SystemCalls(SimKeeper& keeper, Findings& findings) : keeper_(keeper), findings_(findings) {}

  SimKeeper& keeper() { return keeper_; }
  mount::MountCommon& common() { return keeper_.common(); }
  Ino root() const { return keeper_.root(); }

  Viewed look_up(Ino directory, std::string name);
  Viewed make(MakeInode request);
  Viewed link(Ino ino, At at);
  Viewed change(ChangeInode request);
  Done set_xattr(ChangeXattr request);
  Done truncate(mount::Node node, uint64_t size);
  Done move(MoveName request);
  Done remove(At at, bool directory);
  Done sync();
  Task<Result<std::vector<std::string>>> list(Ino directory);
  Task<Result<Opened>> open(mount::Node node, mount::OpenMode mode);
  Task<Result<Opened>> create(MakeInode request, mount::OpenMode mode, mount::IfTaken if_taken);

  // The kernel repeats these once after ESTALE: open(2) in the root, with O_CREAT for a writer, and
  // mkdir(2) or rmdir(2).
  Task<Result<Opened>> open(std::string name, mount::OpenMode mode);
  Done set_directory(At at, bool makes);

 private:
  using Opening =
      std::function<Task<Result<mount::HandlePointer>>(mount::FileSystem&, const mount::Who&)>;
  Task<Result<Opened>> open_by(Opening opening);

  SimKeeper& keeper_;
  Findings& findings_;
};

}  // namespace dfs::sim
