#include "cli/mount_arguments.h"

#include <algorithm>
#include <set>
#include <sstream>

namespace dfs::cli {

namespace {

void add_mount_option(std::string option, MountArguments& arguments) {
  static const std::set<std::string> kOfKernel = {
      "ro", "rw", "suid", "nosuid", "dev", "nodev", "exec", "noexec", "sync", "async", "dirsync"};
  static const std::set<std::string> kIgnored = {
      "",      "defaults", "auto",  "noauto",  "_netdev", "nofail",  "user",     "nouser",
      "users", "owner",    "group", "comment", "atime",   "noatime", "relatime", "nodiratime"};
  const std::string name = option.substr(0, option.find('='));
  if (kIgnored.contains(name) || name.starts_with("x-") || name.starts_with("X-")) return;
  if (kOfKernel.contains(option)) {
    arguments.kernel_options += (arguments.kernel_options.empty() ? "" : ",") + option;
    return;
  }
  std::replace(option.data(), option.data() + name.size(), '_', '-');
  arguments.settings.push_back("--" + option);
}

}  // namespace

Result<MountArguments> read_mount_arguments(const std::vector<std::string>& words) {
  MountArguments arguments;
  for (auto word = words.begin(); word != words.end(); ++word) {
    if (!word->starts_with('-')) {
      arguments.places.push_back(*word);
    } else if (word->starts_with("-o")) {
      const bool joined = word->size() > 2;
      if (!joined && ++word == words.end()) return Error{Code::usage, "-o needs a list of options"};
      std::istringstream list(joined ? word->substr(2) : *word);
      for (std::string option; std::getline(list, option, ',');)
        add_mount_option(option, arguments);
    } else if (word->find_first_not_of("fnsv", 1) == std::string::npos) {
      arguments.fake = arguments.fake || word->find('f') != std::string::npos;
    } else {
      arguments.settings.push_back(*word);
    }
  }
  return arguments;
}

}  // namespace dfs::cli
