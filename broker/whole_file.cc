#include "broker/whole_file.h"

#include <fcntl.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstring>

namespace dfs {

namespace {

Error unreadable(const std::string& name, const std::string& why) {
  return Error{Code::local_io, name + ": " + why, {{"file", name}}};
}

Error failed_read(const std::string& name) {
  return unreadable(name, std::string("cannot read it: ") + std::strerror(errno));
}

}  // namespace

Result<std::string> read_to_end(int file, const std::string& name, size_t limit) {
  std::string bytes;
  std::array<char, 4096> piece{};
  while (bytes.size() <= limit) {
    const ssize_t size = ::read(file, piece.data(), piece.size());
    if (size == 0) return bytes;
    if (size < 0 && errno != EINTR) return failed_read(name);
    if (size > 0) bytes.append(piece.data(), static_cast<size_t>(size));
  }
  const std::string most = limit % (1 << 20) == 0 ? std::to_string(limit >> 20) + " MiB"
                                                  : std::to_string(limit) + " bytes";
  return unreadable(name, "it has more than " + most + ", so it is no file of this kind");
}

Result<std::string> read_whole_file(const std::string& path, size_t limit) {
  const int file = ::open(path.c_str(), O_RDONLY | O_CLOEXEC);
  if (file < 0) return failed_read(path);
  Result<std::string> bytes = read_to_end(file, path, limit);
  ::close(file);
  return bytes;
}

}  // namespace dfs
