#include "actors/mount/snapshot_names.h"

#include <array>
#include <charconv>
#include <ctime>

namespace dfs::mount {

namespace {
constexpr std::string_view kEntryMark = "entry:";
constexpr const char* kTimeNameForm = "@GMT-%Y.%m.%d-%H.%M.%S";
}  // namespace

std::string file_name_of(const FoundSnapshot& snapshot) {
  const bool fits = bad_name(snapshot.name) == nullptr && snapshot.name != kByTimeName &&
                    entry_in_name(snapshot.name) == 0;
  return fits ? snapshot.name : std::string(kEntryMark) + std::to_string(snapshot.index);
}

LogIndex entry_in_name(const std::string& name) {
  if (!name.starts_with(kEntryMark)) return 0;
  LogIndex index = 0;
  std::from_chars(&name[kEntryMark.size()], name.data() + name.size(), index);
  return name.substr(kEntryMark.size()) == std::to_string(index) ? index : 0;
}

std::string time_name_of(int64_t second) {
  const std::time_t unix_time = second;
  std::tm parts{};
  gmtime_r(&unix_time, &parts);
  std::array<char, 64> text{};
  return {text.data(), std::strftime(text.data(), text.size(), kTimeNameForm, &parts)};
}

int64_t second_in_name(const std::string& name) {
  std::tm parts{};
  if (strptime(name.c_str(), kTimeNameForm, &parts) == nullptr) return 0;
  const int64_t second = timegm(&parts);
  return time_name_of(second) == name ? second : 0;
}

}  // namespace dfs::mount
