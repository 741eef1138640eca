#include "cli/daemon/directory_classes.h"

#include <sys/stat.h>
#include <sys/sysmacros.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <set>

#include "cli/local/mount_table.h"
#include "messages/disk_classes.h"

namespace dfs::cli {

namespace {

constexpr const char* kRotating = "hdd";
constexpr const char* kSolid = "ssd";
constexpr const char* kNoDevice = "other";

// Absolute, and with a slash at its end.
std::string as_prefix(const std::string& directory) {
  std::error_code unknown;
  return (std::filesystem::absolute(directory, unknown) / "").lexically_normal().string();
}

struct ClassChoice {
  std::string prefix;  // empty: all directories
  std::string name;

  explicit ClassChoice(const std::string& text) : name(text) {
    const size_t equals = text.rfind('=');
    if (equals == std::string::npos || equals == 0) return;
    prefix = as_prefix(text.substr(0, equals));
    name = text.substr(equals + 1);
  }
  bool fits(const std::string& directory) const { return as_prefix(directory).starts_with(prefix); }
};

// The source of the nearest mount at or above the directory.
std::string source_below(const std::string& directory) {
  std::error_code unknown;
  std::filesystem::path place = std::filesystem::canonical(directory, unknown);
  while (place.has_relative_path() && source_of_mount(place).empty()) place = place.parent_path();
  return source_of_mount(place);
}

// 0 if there is none. Btrfs gives its files a number that is no device; its mount names one.
dev_t block_device_of(const std::string& directory) {
  struct stat found = {};
  if (::stat(directory.c_str(), &found) != 0) return 0;
  if (major(found.st_dev) != 0) return found.st_dev;
  const std::string source = source_below(directory);
  const bool is_device =
      source.starts_with("/dev/") && ::stat(source.c_str(), &found) == 0 && S_ISBLK(found.st_mode);
  return is_device ? found.st_rdev : 0;
}

}  // namespace

Result<void> check_class_choices(const std::vector<std::string>& choices,
                                 const std::vector<std::string>& directories) {
  std::set<std::string> prefixes;
  for (const std::string& text : choices) {
    const ClassChoice choice(text);
    const auto refused = [&](const std::string& why) {
      return Result<void>(Code::usage, "--class " + text + ": " + why);
    };
    if (const char* why = bad_class(choice.name)) return refused(why);
    if (!prefixes.insert(choice.prefix).second) {
      return refused("these directories have a class already; give each one as DIR=CLASS");
    }
    if (std::none_of(directories.begin(), directories.end(),
                     [&](const std::string& directory) { return choice.fits(directory); })) {
      return refused("no data directory is there; name it as --data does");
    }
  }
  return {};
}

std::string chosen_class(const std::vector<std::string>& choices, const std::string& directory) {
  std::string name;
  size_t longest = 0;
  for (const std::string& text : choices) {
    const ClassChoice choice(text);
    if (!choice.fits(directory) || choice.prefix.size() < longest) continue;
    name = choice.name;
    longest = choice.prefix.size();
  }
  return name;
}

std::string class_of_device(const std::string& folder) {
  std::error_code unknown;
  std::filesystem::path device = std::filesystem::canonical(folder, unknown);
  if (unknown) return kNoDevice;
  if (std::filesystem::exists(device / "partition", unknown)) device = device.parent_path();
  std::set<std::string> below;
  for (const auto& part : std::filesystem::directory_iterator(device / "slaves", unknown)) {
    below.insert(class_of_device(part.path()));
  }
  if (below.contains(kRotating)) return kRotating;
  if (below.contains(kSolid)) return kSolid;
  int rotates = 0;
  std::ifstream flag(device / "queue" / "rotational");
  if (!(flag >> rotates)) return kNoDevice;
  return rotates != 0 ? kRotating : kSolid;
}

std::string class_of_directory(const std::vector<std::string>& choices,
                               const std::string& directory) {
  if (std::string chosen = chosen_class(choices, directory); !chosen.empty()) return chosen;
  const dev_t device = block_device_of(directory);
  if (device == 0) return kNoDevice;
  return class_of_device("/sys/dev/block/" + std::to_string(major(device)) + ":" +
                         std::to_string(minor(device)));
}

}  // namespace dfs::cli
