#include "actors/client/descriptor.h"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>

namespace dfs {

Error local_error(const std::string& what, const std::string& name, int number) {
  return Error{Code::local_io,
               what + " " + name + ": " + std::strerror(number),
               {{"file", name}, {"errno", std::to_string(number)}}};
}

Descriptor::~Descriptor() {
  if (fd_ >= 0) ::close(fd_);
}

Result<Descriptor> open_locked(const std::string& path, mode_t mode, int more_flags) {
  const int flags = O_RDWR | O_CREAT | O_CLOEXEC | O_NOFOLLOW | more_flags;
  Descriptor fd(::open(path.c_str(), flags, mode));
  if (!fd.is_open()) return local_error("cannot create", path, errno);
  if (::flock(fd.get(), LOCK_EX | LOCK_NB) != 0) return Descriptor();
  // The other may have renamed or removed it between our open and our lock.
  struct stat ours {
  }, there{};
  const bool same = ::fstat(fd.get(), &ours) == 0 && ::stat(path.c_str(), &there) == 0 &&
                    ours.st_ino == there.st_ino && ours.st_dev == there.st_dev;
  return same ? std::move(fd) : Descriptor();
}

Result<size_t> read_at(int fd, const std::string& name, uint64_t offset, void* out, size_t size) {
  size_t done = 0;
  while (done < size) {
    const ssize_t got =
        ::pread(fd, static_cast<char*>(out) + done, size - done, static_cast<off_t>(offset + done));
    if (got < 0 && errno == EINTR) continue;
    if (got < 0) return local_error("cannot read", name, errno);
    if (got == 0) break;
    done += static_cast<size_t>(got);
  }
  return done;
}

}  // namespace dfs
