#include "cli/kube/common/key_folder.h"

#include <filesystem>
#include <sstream>

#include "broker/text_file.h"
#include "cli/kube/common/credentials.h"
#include "messages/codec.h"

namespace dfs::kube {

Result<SecretData> read_key_folder(const std::string& folder) {
  SecretData keys;
  std::error_code error;
  for (std::filesystem::directory_iterator each(folder, error), end; !error && each != end;
       each.increment(error)) {
    const std::string name = each->path().filename();
    if (name.starts_with('.')) continue;  // kubelet's own
    DFS_VALUE(const std::string text, read_text_file(each->path()));
    keys[name] = text.substr(0, text.find_last_not_of('\n') + 1);
  }
  return keys;
}

std::string settings_text(const SecretData& keys, const std::string& folder) {
  std::string text;
  for (const auto& [name, value] : keys) {
    if (name.contains('.')) continue;
    std::vector<std::string> values;
    std::istringstream lines(name.ends_with("-file") ? folder + "/" + name : value);
    for (std::string line; std::getline(lines, line);) values.push_back(json_quote(line));
    if (values.empty()) values.push_back(json_quote(""));
    text +=
        name + " = " + (values.size() == 1 ? values[0] : "[" + with_commas(values) + "]") + "\n";
  }
  return text;
}

}  // namespace dfs::kube
