// What is in a directory of this machine.
#pragma once

#include <sys/stat.h>

#include <string>
#include <vector>

#include "messages/namespace.h"
#include "messages/result.h"

namespace dfs::cli {

struct LocalEntry {
  std::string name;
  std::string target = {};  // of a symbolic link
  struct stat info {};

  bool directory() const { return S_ISDIR(info.st_mode); }
  bool link() const { return S_ISLNK(info.st_mode); }
  bool file() const { return S_ISREG(info.st_mode); }
};

// By name; what is removed meanwhile is passed over. `local_io` when anything cannot be looked at:
// whoever removes elsewhere what is missing here must not take it for missing.
Result<std::vector<LocalEntry>> list_local(const std::string& directory);

}  // namespace dfs::cli
