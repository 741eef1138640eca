#include "cli/parsing/watch.h"

#include <string_view>

namespace dfs::cli {

namespace {

std::string field_of(const Event& event, const char* name) {
  const auto found = event.fields.find(name);
  return found == event.fields.end() ? std::string() : found->second;
}

}  // namespace

std::string path_of(const Event& event, const std::string& watched) {
  const std::string from = field_of(event, "from");
  const std::string to = field_of(event, "to");
  if (from.empty() && to.empty()) return field_of(event, "path");
  const std::string below = watched == "/" ? watched : watched + "/";
  const bool stays = from.empty() || (to + "/").starts_with(below);
  return stays ? to : from;
}

std::vector<std::string> command_for(const std::vector<std::string>& words,
                                     const std::string& path) {
  constexpr std::string_view kMark = kPathMark;
  std::vector<std::string> command = words;
  for (std::string& word : command) {
    for (size_t at = word.find(kMark); at != std::string::npos;
         at = word.find(kMark, at + path.size())) {
      word.replace(at, kMark.size(), path);
    }
  }
  return command;
}

std::map<std::string, std::string> variables_for(const WatchedChange& change,
                                                 const std::string& watched) {
  return {{"DFS_EVENT_TOPIC", change.event.topic},
          {"DFS_EVENT_PATH", path_of(change.event, watched)},
          {"DFS_EVENT_FROM", field_of(change.event, "from")},
          {"DFS_EVENT_INDEX", std::to_string(change.event.index)},
          {"DFS_EVENT_COUNT", std::to_string(change.count)}};
}

}  // namespace dfs::cli
