#include "cli/local/mount_table.h"

#include <cstring>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <sstream>

namespace dfs::cli {

namespace {

// The kernel writes a space as \040.
std::string without_octal_escapes(const std::string& field) {
  std::string text;
  for (size_t at = 0; at < field.size(); ++at) {
    const bool escape = field[at] == '\\' && at + 3 < field.size();
    text += escape ? static_cast<char>(std::strtol(field.substr(at + 1, 3).c_str(), nullptr, 8))
                   : field[at];
    if (escape) at += 3;
  }
  return text;
}

// Empty if nothing is mounted there. The last of several mounts at one place hides the others.
std::vector<std::string> fields_of_mount(const std::string& mount_point) {
  std::vector<std::string> last;
  std::ifstream table("/proc/self/mountinfo");
  for (std::string line; std::getline(table, line);) {
    std::istringstream words(line);
    const std::vector<std::string> fields(std::istream_iterator<std::string>(words), {});
    if (fields.size() >= 10 && without_octal_escapes(fields[4]) == mount_point) last = fields;
  }
  return last;
}

}  // namespace

std::string path_of_source(const std::string& source) {
  return source.starts_with(kSourceMark) ? source.substr(std::strlen(kSourceMark)) : source;
}

std::vector<LocalMount> local_mounts() {
  std::vector<LocalMount> mounts;
  std::ifstream table("/proc/self/mountinfo");
  for (std::string line; std::getline(table, line);) {
    std::istringstream words(line);
    const std::vector<std::string> fields(std::istream_iterator<std::string>(words), {});
    if (fields.size() < 10) continue;
    const std::string& type = fields[fields.size() - 3];
    if (type != "fuse.zdfs" && type != "fuse.mount.zdfs") continue;  // see mount_point.cc
    const auto lacks = [&](const char* flag) { return fields[5].find(flag) == std::string::npos; };
    mounts.push_back({path_of_source(without_octal_escapes(fields[fields.size() - 2])),
                      without_octal_escapes(fields[4]), fields[2], lacks("nosuid"), lacks("nodev"),
                      fields[5].starts_with("ro")});
  }
  return mounts;
}

bool is_whole_file_system(const std::string& mount_point) {
  const std::vector<std::string> fields = fields_of_mount(mount_point);
  return !fields.empty() && fields[3] == "/";
}

std::string source_of_mount(const std::string& mount_point) {
  const std::vector<std::string> fields = fields_of_mount(mount_point);
  return fields.empty() ? "" : without_octal_escapes(fields[fields.size() - 2]);
}

std::optional<LocalMount> mount_at(const std::string& directory) {
  namespace fs = std::filesystem;
  std::error_code error;
  fs::path path = fs::absolute(directory, error).lexically_normal();
  if (!path.has_filename()) path = path.parent_path();
  path = fs::weakly_canonical(path.parent_path(), error) / path.filename();
  std::optional<LocalMount> top;
  for (LocalMount& mount : local_mounts()) {
    if (mount.directory == path.string()) top = std::move(mount);
  }
  return top;
}

}  // namespace dfs::cli
