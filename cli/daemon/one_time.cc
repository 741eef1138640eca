#include "cli/daemon/one_time.h"

#include <sys/stat.h>

#include <algorithm>
#include <array>
#include <filesystem>

#include "actors/disk/posix_disk.h"
#include "cli/daemon/server_options.h"
#include "cli/local/key_copy.h"
#include "messages/crypto/saved_keys.h"

namespace dfs::cli {

namespace {

constexpr const char* kOnceFlagsFile = "/flags";
constexpr const char* kOnceKeysFile = "/keys";
constexpr const char* kOnceBackupFile = "/backup";

// The file is this struct in msgpack.
struct OneTimeFlags {
  std::string join;
  std::string found;
  std::vector<std::string> others;
  std::string restore;
  std::string restore_from;
  std::string rebuild;
  std::vector<VaultOrder> from_vault;
  DFS_FIELDS(join, found, others, restore, restore_from, rebuild, from_vault)
};

// `named` may be the id of a cluster, which stays.
Result<void> copy_keys_into(const std::string& folder, std::string& named) {
  if (named.empty() || is_cluster_id(named)) return {};
  DFS_VALUE(const SavedKeys saved, read_key_copy(named));
  named = folder + kOnceKeysFile;
  return write_file_atomically(*make_posix_disk(), named, saved_keys_text(saved));
}

}  // namespace

bool is_one_time_setting(std::string_view name) {
  constexpr std::array<std::string_view, 10> kNames = {
      "join",    "found",      "broker",          "restore", "restore-from",
      "rebuild", "from-vault", "passphrase-file", "at",      "rehearse"};
  return std::ranges::contains(kNames, name) || name.starts_with("vault-");
}

void forget_one_time_flags(DaemonOptions& options) {
  options.server.join.clear();
  options.server.found = "no";
  options.server.others.clear();
  options.server.from_vault = {};
  options.monitor.restore = options.monitor.restore_from = options.monitor.rebuild = "";
}

Result<void> leave_one_time_flags(const std::string& folder, const DaemonOptions& options) {
  OneTimeFlags flags{options.server.join,
                     options.server.found,
                     options.server.others,
                     options.monitor.restore,
                     options.monitor.restore_from,
                     options.monitor.rebuild,
                     options.server.from_vault.order};
  const std::shared_ptr<Disk> disk = make_posix_disk();
  std::error_code error;
  std::filesystem::remove_all(folder, error);
  if (::mkdir(folder.c_str(), 0700) != 0) return {Code::local_io, "cannot make " + folder};
  DFS_CHECK(copy_keys_into(folder, flags.restore));
  DFS_CHECK(copy_keys_into(folder, flags.rebuild));
  if (!flags.restore_from.empty()) {
    if (!std::filesystem::copy_file(flags.restore_from, folder + kOnceBackupFile, error)) {
      return {Code::local_io,
              "cannot copy " + flags.restore_from + " to " + folder + ": " + error.message()};
    }
    flags.restore_from = folder + kOnceBackupFile;
  }
  return write_file_atomically(*disk, folder + kOnceFlagsFile, encode(flags));
}

Result<void> take_one_time_flags(DaemonOptions& options) {
  if (options.server.once.empty()) return {};
  const std::string path = options.server.once + kOnceFlagsFile;
  const Result<std::string> bytes = read_file(*make_posix_disk(), path);
  if (!bytes) return bytes.code() == Code::not_found ? Result<void>() : bytes.error();
  Result<OneTimeFlags> flags = decode<OneTimeFlags>(*bytes);
  if (!flags) return {Code::corrupt, path + " is damaged; run dfsd setup again"};
  options.server.join = std::move(flags->join);
  options.server.found = std::move(flags->found);
  options.server.others = std::move(flags->others);
  options.monitor.restore = std::move(flags->restore);
  options.monitor.restore_from = std::move(flags->restore_from);
  options.monitor.rebuild = std::move(flags->rebuild);
  options.server.from_vault.order = std::move(flags->from_vault);
  return {};
}

void delete_one_time_flags(const std::string& folder) {
  if (folder.empty()) return;
  std::error_code ignored;
  if (!std::filesystem::remove(folder + kOnceFlagsFile, ignored)) return;
  (void)make_posix_disk()->sync_directory(folder);
  for (const char* name : {kOnceKeysFile, kOnceBackupFile, ""})
    std::filesystem::remove(folder + name, ignored);
}

}  // namespace dfs::cli
