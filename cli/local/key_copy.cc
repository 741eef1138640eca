#include "cli/local/key_copy.h"

#include <fcntl.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <filesystem>

#include "actors/client/descriptor.h"
#include "broker/text_file.h"
#include "cli/local/mount_table.h"
#include "cli/local/security_options.h"
#include "messages/crypto/saved_keys.h"

namespace dfs::cli {

namespace {

std::filesystem::path real_path_of(const std::string& path) {
  std::error_code unknown;
  return std::filesystem::weakly_canonical(std::filesystem::absolute(path, unknown), unknown);
}

}  // namespace

Result<void> write_secret_file(const std::string& path, const std::string& text) {
  const std::string fresh = path + ".new";
  const auto failure = [&] {
    return Error{Code::local_io, "cannot write " + path + ": " + std::strerror(errno)};
  };
  (void)::unlink(fresh.c_str());
  const Descriptor file(::open(fresh.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600));
  if (file.get() < 0) return failure();
  if (::write(file.get(), text.data(), text.size()) != std::ssize(text) ||
      ::fsync(file.get()) != 0 || ::rename(fresh.c_str(), path.c_str()) != 0) {
    const Error error = failure();
    (void)::unlink(fresh.c_str());
    return error;
  }
  const std::string folder = real_path_of(path).parent_path();
  const Descriptor directory(::open(folder.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  return directory.get() >= 0 && ::fsync(directory.get()) == 0 ? Result<void>() : failure();
}

Result<SavedKeys> read_key_copy(const std::string& path) {
  std::error_code unknown;
  if (std::filesystem::is_directory(path, unknown)) {
    DFS_VALUE(HeadKeys keys, head_keys({.keys = path}));
    return SavedKeys{{}, {}, {}, std::move(keys)};
  }
  DFS_VALUE(const std::string text, read_text_file(path));
  Result<SavedKeys> saved = parse_saved_keys(text);
  if (!saved) saved.error().text.insert(0, path + ": ");
  return saved;
}

Result<void> check_place_of_key_copy(const std::string& path) {
  std::error_code unknown;
  const std::vector<LocalMount> mounts = local_mounts();
  for (std::filesystem::path place = real_path_of(path); place.has_relative_path();
       place = place.parent_path()) {
    const bool is_mount = std::ranges::contains(mounts, place.string(), &LocalMount::directory);
    if (!is_mount && !std::filesystem::exists(place / "server/state", unknown)) continue;
    return {Code::invalid,
            place.string() + (is_mount ? " is a mount of ZDFS" : " is the data of a server") +
                ", so a copy there may be lost with the cluster; choose another place"};
  }
  return {};
}

Result<void> write_key_copy(const std::string& path, const SavedKeys& saved) {
  std::error_code unknown;
  if (std::filesystem::exists(std::filesystem::symlink_status(path, unknown))) {
    const Result<SavedKeys> former = read_key_copy(path);
    if (!former || former->cluster != saved.cluster ||
        !sealing_keys_of(saved.keys).has_all_of(sealing_keys_of(former->keys))) {
      return {Code::exists,
              path + " exists, and is no copy of these keys; give the name of a new file"};
    }
  }
  return write_secret_file(path, saved_keys_text(saved));
}

}  // namespace dfs::cli
