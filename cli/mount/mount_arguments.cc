#include "cli/mount/mount_arguments.h"

#include <mntent.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <fstream>
#include <map>
#include <set>

#include "broker/proc_folder.h"

namespace dfs::cli {

namespace {

struct FlagChange {
  uint64_t set = 0;
  uint64_t cleared = 0;
};

const std::map<std::string, FlagChange> kFlagOptions = {{"ro", {MS_RDONLY}},
                                                        {"rw", {0, MS_RDONLY}},
                                                        {"nosuid", {MS_NOSUID}},
                                                        {"suid", {0, MS_NOSUID}},
                                                        {"nodev", {MS_NODEV}},
                                                        {"dev", {0, MS_NODEV}},
                                                        {"noexec", {MS_NOEXEC}},
                                                        {"exec", {0, MS_NOEXEC}},
                                                        {"sync", {MS_SYNCHRONOUS}},
                                                        {"async", {0, MS_SYNCHRONOUS}},
                                                        {"dirsync", {MS_DIRSYNC}},
                                                        {"nosymfollow", {MS_NOSYMFOLLOW}},
                                                        {"symfollow", {0, MS_NOSYMFOLLOW}}};

// Each mount does what these ask for, or they are not meant for it.
const std::set<std::string> kFulfilledOptions = {
    // For mount(8) and systemd.
    "", "defaults", "auto", "noauto", "_netdev", "nofail", "user", "nouser", "users", "nousers",
    "owner", "noowner", "group", "nogroup", "comment", "helper", "uhelper", "silent", "loud",
    // A remount repeats these from the mount table.
    "user_id", "group_id", "rootmode", "seclabel",
    // Of the kernel.
    "noatime", "norelatime", "nostrictatime", "nodiratime", "nolazytime", "noiversion", "nomand",
    // Other FUSE file systems need these.
    "acl", "user_xattr", "nonempty", "use_ino", "readdir_ino", "hard_remove", "big_writes",
    "large_read", "async_read", "no_splice_read", "no_splice_write", "no_splice_move", "auto_cache",
    "reconnect"};

constexpr const char* kNoAccessTimes = "reads never set the access time";
constexpr const char* kTunesItself = "the mount tunes that itself";
// With the reason.
const std::map<std::string, const char*> kIgnoredOptions = {
    {"atime", kNoAccessTimes},
    {"diratime", kNoAccessTimes},
    {"relatime", kNoAccessTimes},
    {"strictatime", kNoAccessTimes},
    {"lazytime", "each new time is stored with its change"},
    {"iversion", "FUSE does not have it"},
    {"mand", "all locks are advisory"},
    {"auto_unmount", "a dead mount stays until you unmount it"},
    {"fsname", "the mount table shows zdfs:/PATH"},
    {"subtype", "the mount table shows fuse.zdfs"},
    {"intr", "only a signal that ends the program ends its call"},
    {"nointr", "a signal that ends the program ends its call"},
    {"atomic_o_trunc", kTunesItself},
    {"blksize", kTunesItself},
    {"congestion_threshold", kTunesItself},
    {"kernel_cache", kTunesItself},
    {"max_background", kTunesItself},
    {"max_read", kTunesItself},
    {"max_readahead", kTunesItself},
    {"max_write", kTunesItself},
    {"noauto_cache", kTunesItself},
    {"splice_move", kTunesItself},
    {"splice_read", kTunesItself},
    {"splice_write", kTunesItself},
    {"sync_read", kTunesItself}};

const std::set<std::string> kLabelOptions = {"context", "fscontext", "defcontext", "rootcontext"};
const std::set<std::string> kOwnerOptions = {"uid", "gid", "umask", "fmask", "dmask"};
const std::set<std::string> kTimeoutOptions = {"attr_timeout", "entry_timeout", "negative_timeout"};

// A label of SELinux has its commas in quotes.
std::vector<std::string> split_options(const std::string& list) {
  std::vector<std::string> options(1);
  bool quoted = false;
  for (const char letter : list) {
    quoted = quoted != (letter == '"');
    if (letter == ',' && !quoted) {
      options.emplace_back();
    } else {
      options.back() += letter;
    }
  }
  return options;
}

bool add_kernel_option(const std::string& option, KernelOptions& kernel) {
  if (const auto flag = kFlagOptions.find(option); flag != kFlagOptions.end()) {
    kernel.flags = (kernel.flags & ~flag->second.cleared) | flag->second.set;
    kernel.named |= flag->second.cleared | flag->second.set;
  } else if (option == "allow_other") {
    kernel.allow_other = true;
  } else if (option == "allow_root") {
    kernel.allow_root = true;
  } else if (option == "default_permissions") {
    kernel.default_permissions = true;
  } else if (kLabelOptions.contains(option.substr(0, option.find('=')))) {
    kernel.labels.push_back(option);
  } else {
    return false;
  }
  return true;
}

Result<void> add_mount_option(std::string option, MountArguments& arguments) {
  const std::string name = option.substr(0, option.find('='));
  if (kFulfilledOptions.contains(name) || name.starts_with("x-") || name.starts_with("X-") ||
      add_kernel_option(option, arguments.kernel)) {
    return {};
  }
  // A job that removes unused files would remove those in use.
  if (name == "strictatime" && !arguments.sloppy) {
    return Error{Code::usage, std::string("strictatime does not work: ") + kNoAccessTimes +
                                  "; leave it out, and let programs call touch -a"};
  }
  if (const auto ignored = kIgnoredOptions.find(name); ignored != kIgnoredOptions.end()) {
    arguments.ignored.push_back(name + ": " + ignored->second);
    return {};
  }
  if (option == "remount") {
    arguments.remount = true;
    return {};
  }
  if (kOwnerOptions.contains(name) && !arguments.sloppy) {
    return Error{Code::usage, "the option " + name +
                                  " has no meaning here, because each file has its own owner and "
                                  "mode; leave it out, and use chown or chmod"};
  }
  std::replace(option.data(), option.data() + name.size(), '_', '-');
  arguments.settings.push_back("--" + option);
  return {};
}

// libfuse has three timeouts in seconds, where a mount has one. The shortest counts.
Result<void> add_mount_options(const std::vector<std::string>& options, MountArguments& arguments) {
  std::set<uint64_t> timeouts_ms;
  for (const std::string& option : options) {
    const std::string name = option.substr(0, option.find('='));
    if (!kTimeoutOptions.contains(name)) {
      DFS_CHECK(add_mount_option(option, arguments));
      continue;
    }
    const char* const text = option.c_str() + std::min(name.size() + 1, option.size());
    char* end = nullptr;
    const double seconds = std::strtod(text, &end);
    if (end == text || *end != '\0' || !(seconds >= 0)) {
      return Error{Code::usage, name + " needs a number of seconds, as in " + name + "=1"};
    }
    timeouts_ms.insert(static_cast<uint64_t>(std::min(seconds, 3600.0) * 1000));
  }
  const auto is_own = [](const std::string& flag) { return flag.starts_with("--attributes-last"); };
  if (!timeouts_ms.empty() && std::ranges::none_of(arguments.settings, is_own)) {
    arguments.settings.push_back("--attributes-last=" + std::to_string(*timeouts_ms.begin()) +
                                 "ms");
  }
  return {};
}

// The values of one option of mount(8): "-o a", "-vo a", "-oa", "--options a", "--options=a".
std::vector<std::string> values_in(const std::vector<std::string>& command, char letter,
                                   const std::string& name) {
  std::vector<std::string> values;
  for (size_t i = 1; i < command.size() && command[i] != "--"; ++i) {
    const std::string& word = command[i];
    const size_t at = word.find_first_not_of("acfFilnrsvw", 1);
    const bool is_short = word.starts_with('-') && at != word.npos && word[at] == letter;
    if (word.starts_with(name + "=")) {
      values.push_back(word.substr(name.size() + 1));
    } else if (is_short && at + 1 < word.size()) {
      values.push_back(word.substr(at + 1));
    } else if ((is_short || word == name) && i + 1 < command.size()) {
      values.push_back(command[++i]);
    }
  }
  return values;
}

std::string options_in_fstab(const std::string& fstab, const std::string& directory) {
  FILE* const file = ::setmntent(fstab.c_str(), "re");
  if (file == nullptr) return {};
  std::string options;
  mntent line{};
  std::array<char, 16384> buffer{};
  while (options.empty() && ::getmntent_r(file, &line, buffer.data(), buffer.size()) != nullptr) {
    const std::string_view type = line.mnt_type;
    if (type != "zdfs" && type != "fuse.zdfs") continue;
    std::error_code error;
    if (line.mnt_dir == directory || std::filesystem::canonical(line.mnt_dir, error) == directory) {
      options = line.mnt_opts;
    }
  }
  ::endmntent(file);
  return options;
}

}  // namespace

Result<MountArguments> read_mount_arguments(const std::vector<std::string>& words) {
  MountArguments arguments;
  std::vector<std::string> options;
  for (auto word = words.begin(); word != words.end(); ++word) {
    if (!word->starts_with('-')) {
      arguments.places.push_back(*word);
    } else if (word->starts_with("-o")) {
      const bool joined = word->size() > 2;
      if (!joined && ++word == words.end()) return Error{Code::usage, "-o needs a list of options"};
      for (std::string& option : split_options(joined ? word->substr(2) : *word)) {
        options.push_back(std::move(option));
      }
    } else if (*word == "-t") {
      if (++word == words.end()) return Error{Code::usage, "-t needs a type, such as zdfs"};
    } else if (*word == "-N") {
      return Error{Code::usage, "a mount cannot enter another namespace; run it under nsenter"};
    } else if (word->find_first_not_of("fnsv", 1) == std::string::npos) {
      arguments.fake = arguments.fake || word->contains('f');
      arguments.sloppy = arguments.sloppy || word->contains('s');
    } else {
      arguments.settings.push_back(*word);
    }
  }
  arguments.sloppy = std::erase(options, "sloppy") > 0 || arguments.sloppy;
  DFS_CHECK(add_mount_options(options, arguments));
  return arguments;
}

void recover_trust(const std::vector<std::string>& command, const std::string& directory,
                   MountArguments& arguments) {
  if (command.empty()) return;
  KernelOptions& options = arguments.kernel;
  std::vector<std::string> lists = values_in(command, 'o', "--options");
  // With a type and a source of its own, mount(8) reads no fstab.
  const bool typed = !values_in(command, 't', "--types").empty();
  if (!typed || !std::ranges::contains(command, arguments.places.at(0))) {
    const std::vector<std::string> tables = values_in(command, 'T', "--fstab");
    const std::string fstab = tables.empty() ? "/etc/fstab" : tables.back();
    lists.insert(lists.begin(), options_in_fstab(fstab, directory));
  }
  KernelOptions meant;
  for (const std::string& list : lists) {
    for (const std::string& option : split_options(list)) add_kernel_option(option, meant);
  }
  const uint64_t lost = meant.named & ~meant.flags & ~options.named & kDistrustFlags;
  options.flags &= ~lost;
  options.named |= lost;
}

std::vector<std::string> calling_mount_command() {
  const std::string parent = proc_folder_of(::getppid());
  if (parent.empty()) return {};
  std::ifstream file(parent + "/cmdline");
  std::vector<std::string> command;
  for (std::string word; std::getline(file, word, '\0');) command.push_back(word);
  if (command.empty() || std::filesystem::path(command[0]).filename() != "mount") return {};
  return command;
}

}  // namespace dfs::cli
