#include "actors/client/trees/local/listing.h"

#include <dirent.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <memory>

#include "actors/client/descriptor.h"
#include "cli/parsing/paths.h"

namespace dfs::cli {

Result<std::vector<LocalEntry>> list_local(const std::string& directory) {
  const std::unique_ptr<DIR, int (*)(DIR*)> open(::opendir(directory.c_str()), ::closedir);
  if (open == nullptr) return local_error("cannot list", directory, errno);
  std::vector<LocalEntry> entries;
  while (true) {
    errno = 0;
    const dirent* const found = ::readdir(open.get());
    if (found == nullptr) break;
    LocalEntry entry{found->d_name};
    if (entry.name == "." || entry.name == "..") continue;
    const std::string path = join_path(directory, entry.name);
    std::error_code unread;
    const bool looked = ::lstat(path.c_str(), &entry.info) == 0;
    if (looked && entry.link()) entry.target = std::filesystem::read_symlink(path, unread).string();
    const int error = looked ? unread.value() : errno;
    if (error == ENOENT) continue;
    if (error != 0) return local_error("cannot look at", path, error);
    entries.push_back(std::move(entry));
  }
  if (errno != 0) return local_error("cannot list", directory, errno);
  std::sort(entries.begin(), entries.end(),
            [](const LocalEntry& a, const LocalEntry& b) { return a.name < b.name; });
  return entries;
}

}  // namespace dfs::cli
