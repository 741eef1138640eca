// What a watched path has been through, as the command that watches it is told. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "messages/events.h"

namespace dfs::cli {

inline constexpr const char* kPathMark = "{}";  // in the words of a command

// What a command is run for: the last change, and how many there were since the last run.
struct WatchedChange {
  Event event;
  uint64_t count = 1;
};

// The path that an event is about: of a renaming the new one, or the former one when it left
// `watched`.
std::string path_of(const Event& event, const std::string& watched);

// The words of the command, with the path in place of each mark.
std::vector<std::string> command_for(const std::vector<std::string>& words,
                                     const std::string& path);

// DFS_EVENT_TOPIC, _PATH, _INDEX and _COUNT, and _FROM of what had another name.
std::map<std::string, std::string> variables_for(const WatchedChange& change,
                                                 const std::string& watched);

}  // namespace dfs::cli
