// A file that exists only in the memory of this process. The cluster stores the content of
// certificates and passwords, but libldap, libcurl and the settings want a path.
#pragma once

#include <memory>
#include <string>

#include "messages/result.h"

namespace dfs::cli {

class MemoryFile {
 public:
  // Equal contents share one path while a caller holds the file. Any thread may call it.
  static Result<std::shared_ptr<const MemoryFile>> of(const std::string& content);

  explicit MemoryFile(int descriptor) : descriptor_(descriptor) {}
  ~MemoryFile();
  MemoryFile(const MemoryFile&) = delete;
  MemoryFile& operator=(const MemoryFile&) = delete;

  std::string path() const { return "/proc/self/fd/" + std::to_string(descriptor_); }

 private:
  const int descriptor_;
};

}  // namespace dfs::cli
