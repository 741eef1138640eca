#include "cli/local/client_file.h"

#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <sstream>

#include "actors/disk/posix_disk.h"
#include "broker/text_file.h"

namespace dfs::cli {

namespace {

std::string list_line(const std::string& name, const std::vector<std::string>& values) {
  std::string line = name + " = [";
  for (const std::string& value : values)
    line += (line.ends_with('[') ? "" : ", ") + json_quote(value);
  return line + "]\n";
}

bool names_cluster(std::string line) {
  line = line.substr(0, line.find('='));
  std::erase_if(line, [](char letter) { return letter == ' ' || letter == '\t'; });
  std::replace(line.begin(), line.end(), '_', '-');
  return line == "broker" || line == "cluster-key" || line == "insecure" || line == "find-heads";
}

std::string other_lines(const std::string& text) {
  std::string kept;
  std::istringstream lines(text);
  ptrdiff_t open = 0;  // brackets of a list that goes over several lines
  for (std::string line; std::getline(lines, line);) {
    if (open <= 0 && !names_cluster(line)) {
      kept += line + "\n";
      continue;
    }
    open += std::count(line.begin(), line.end(), '[') - std::count(line.begin(), line.end(), ']');
  }
  return kept;
}

}  // namespace

std::string user_client_file() {
  const char* const config = std::getenv("XDG_CONFIG_HOME");
  if (config != nullptr && config[0] == '/') return std::string(config) + "/zdfs/client.conf";
  const char* const home = std::getenv("HOME");
  if (home != nullptr && home[0] == '/') return std::string(home) + "/.config/zdfs/client.conf";
  return {};
}

Result<void> complete_client_settings(Settings& settings) {
  DFS_CHECK(settings.complete());
  if (!settings.file().empty()) return {};
  for (const std::string& file : {user_client_file(), std::string(kSystemClientFile)}) {
    if (settings.source_of("cluster-key") != "default" ||
        settings.source_of("insecure") != "default")
      break;
    if (::access(file.c_str(), F_OK) == 0) DFS_CHECK(settings.complete_from(file));
  }
  return {};
}

std::string file_of_brokers(const Settings& settings) {
  const std::string source = settings.source_of("broker");
  return source.starts_with("file ") ? source.substr(source.find(' ') + 1) : "";
}

Result<ClusterCard> read_client_file(const std::string& path) {
  ClusterCard card;
  DFS_VALUE(card.brokers, values_in_file(path, "broker"));
  DFS_VALUE(card.cluster_keys, values_in_file(path, "cluster-key"));
  return card;
}

Result<void> write_client_file(const std::string& path, const ClusterCard& card,
                               const std::string& comment) {
  namespace fs = std::filesystem;
  std::string before;
  if (::access(path.c_str(), F_OK) == 0) {
    DFS_VALUE(before, read_text_file(path));
  }
  std::string text = before.empty() ? comment + "\n" : other_lines(before);
  text += list_line("broker", card.brokers);
  text +=
      card.cluster_keys.empty() ? "insecure = true\n" : list_line("cluster-key", card.cluster_keys);
  text += "find-heads = true\n";
  if (text == before) return {};
  constexpr auto kReadable = fs::perms::group_read | fs::perms::others_read;
  constexpr auto kSearchable = kReadable | fs::perms::group_exec | fs::perms::others_exec;
  std::error_code ignored;  // the write tells why it fails
  const fs::path directory = fs::absolute(path, ignored).parent_path();
  if (fs::create_directories(directory, ignored)) {
    fs::permissions(directory, kSearchable, fs::perm_options::add, ignored);
  }
  const Result<void> written = write_file_atomically(*make_posix_disk(), path, text);
  if (!written) return Error{Code::local_io, "cannot write " + path + ": " + written.error().text};
  // The user may have added a ticket to a file that exists.
  if (!text.contains("ticket")) {
    fs::permissions(path, kReadable, fs::perm_options::add, ignored);
  } else {
    fs::permissions(path, fs::perms::owner_read | fs::perms::owner_write, ignored);
  }
  return {};
}

}  // namespace dfs::cli
