#include "cli/daemon/owners.h"

#include <fcntl.h>
#include <pwd.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <optional>
#include <ranges>

#include "actors/storage/directories.h"
#include "broker/whole_file.h"
#include "cli/daemon/mounts.h"
#include "cli/daemon/server_options.h"

namespace dfs::cli {

namespace {

std::optional<uid_t> owner_of(const std::string& path) {
  struct stat found = {};
  return ::stat(path.c_str(), &found) == 0 ? std::optional(found.st_uid) : std::nullopt;
}

std::string user_text(uid_t uid) {
  const passwd* const user = ::getpwuid(uid);
  return user != nullptr ? user->pw_name : std::to_string(uid);
}

Error of_other_user(const std::string& directory, const std::string& path, uid_t owner) {
  const std::string own = user_text(::geteuid());
  const std::string fact = "data directory " + directory + ": " +
                           (path == directory ? "it" : path) + " belongs to the user " +
                           user_text(owner) + ", and dfsd runs as " + own;
  const std::string change = "chown -R " + own + " " + directory;
  if (own != "root") return {Code::invalid, fact + "; run as root: " + change};
  return {Code::invalid, fact + ", whose files that user could not open; start it as " +
                             user_text(owner) + ", or run: " + change};
}

// The file `role` tells who has run here. The directory may be older, and of somebody else.
Result<void> check_root_may_start(const std::string& directory, const std::string& role_file) {
  const std::optional<uid_t> owner =
      owner_of(role_file).or_else([&] { return owner_of(directory); });
  if (owner.value_or(0) == 0) return {};
  return of_other_user(directory, directory, *owner);
}

bool is_denied(const std::string& path, int rights) {
  return ::faccessat(AT_FDCWD, path.c_str(), rights, AT_EACCESS) != 0 && errno == EACCES;
}

Result<void> check_usable(const std::string& directory, const std::string& path) {
  if (!is_denied(path, R_OK | W_OK)) return {};
  const std::optional<uid_t> owner = owner_of(path);
  if (!owner) {
    return {Code::invalid, "data directory " + directory + ": the user " + user_text(::geteuid()) +
                               " may not reach " + path +
                               "; give that user the right to enter each directory above it"};
  }
  return *owner == ::geteuid() ? Result<void>() : of_other_user(directory, path, *owner);
}

std::filesystem::path whole_path(const std::string& path) {
  std::error_code unknown;
  return std::filesystem::absolute(path + "/", unknown).lexically_normal().parent_path();
}

// Whether the storage node has had data there, as its other directories tell.
bool is_known_to_node(const std::string& directory, const std::vector<std::string>& all,
                      const std::string& folder) {
  return std::ranges::any_of(all, [&](const std::string& other) {
    const Result<std::string> text = read_whole_file(other + folder + "/identity");
    const Result<storage::Identity> node = text ? storage::parse_identity(*text) : text.error();
    return node && std::ranges::contains(node->siblings | std::views::values,
                                         whole_path(directory + folder), whole_path);
  });
}

// An empty or missing directory that the node knows may be a disk that is not mounted. The node
// goes on without it.
Result<void> check_place(const std::string& directory, bool is_known) {
  std::error_code error;
  const bool is_empty = std::filesystem::is_empty(directory, error);
  const bool is_missing = error == std::errc::no_such_file_or_directory;
  if (is_known && (is_empty || is_missing)) return {};
  if (!is_missing) return check_usable(directory, directory);
  std::filesystem::path above = whole_path(directory);
  while (!owner_of(above) && above.has_relative_path()) above = above.parent_path();
  if (!is_denied(above, W_OK)) return {};
  const std::string own = user_text(::geteuid());
  return {Code::invalid, "data directory " + directory + ": the user " + own +
                             " has no right to make it in " + above.string() +
                             "; run as root: install -d -o " + own + " " + directory};
}

// The file system makes some entries, and root marks a new disk.
bool is_of_daemon(const std::string& name) {
  return name != "lost+found" && !name.starts_with('.') && "/" + name != storage::kNewDiskFile;
}

Result<void> check_tree(const std::string& directory, const std::string& top) {
  std::error_code error;
  for (std::filesystem::recursive_directory_iterator each(top, error), end; each != end;
       each.increment(error)) {
    if (is_of_daemon(each->path().filename())) {
      DFS_CHECK(check_usable(directory, each->path()));
    } else {
      each.disable_recursion_pending();
    }
  }
  return {};
}

}  // namespace

Result<void> check_owners(const std::vector<std::string>& directories) {
  for (const std::string& directory : directories) {
    if (::geteuid() == 0) {
      DFS_CHECK(check_root_may_start(directory, directory + "/role"));
      continue;
    }
    DFS_CHECK(check_place(directory, is_known_to_node(directory, directories, "")));
    DFS_CHECK(check_tree(directory, directory));
  }
  return {};
}

Result<void> check_owners_of_server(const std::vector<std::string>& directories) {
  for (const std::string& directory : directories) {
    const std::string own = directory + kServerFolder;
    if (!check_mounted(own)) continue;
    if (::geteuid() == 0) {
      DFS_CHECK(check_root_may_start(directory, own + "/role"));
      continue;
    }
    const bool is_known = is_known_to_node(directory, directories, server::kNodeFolder);
    if (!owner_of(own)) DFS_CHECK(check_place(directory, is_known));
    for (const char* folder :
         {kServerFolder, server::kKeysFolder, server::kHeadFolder, server::kNodeFolder}) {
      DFS_CHECK(check_usable(directory, directory + folder));
      DFS_CHECK(check_tree(directory, directory + folder));
    }
  }
  return {};
}

}  // namespace dfs::cli
