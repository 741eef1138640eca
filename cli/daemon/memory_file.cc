#include "cli/daemon/memory_file.h"

#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <map>
#include <mutex>

#include "messages/crypto/hashes.h"

namespace dfs::cli {

Result<std::shared_ptr<const MemoryFile>> MemoryFile::of(const std::string& content) {
  static std::mutex mutex;
  static std::map<std::string, std::weak_ptr<const MemoryFile>> files;  // by their hash
  const std::lock_guard lock(mutex);
  std::erase_if(files, [](const auto& file) { return file.second.expired(); });
  std::weak_ptr<const MemoryFile>& known = files[hmac_sha256("file", content)];
  if (std::shared_ptr<const MemoryFile> held = known.lock()) return held;
  const auto failure = [] {
    return Error{Code::local_io, std::string("no file in memory: ") + std::strerror(errno)};
  };
  const int descriptor = ::memfd_create("zdfs-setting", MFD_CLOEXEC);
  if (descriptor < 0) return failure();
  const auto file = std::make_shared<const MemoryFile>(descriptor);
  if (::fchmod(descriptor, 0600) != 0 ||
      ::write(descriptor, content.data(), content.size()) != static_cast<ssize_t>(content.size())) {
    return failure();
  }
  known = file;
  return file;
}

MemoryFile::~MemoryFile() {
  (void)::close(descriptor_);
}

}  // namespace dfs::cli
