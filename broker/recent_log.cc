#include "broker/recent_log.h"

#include <algorithm>
#include <array>
#include <ctime>

#include "broker/log.h"

namespace dfs {

namespace {

constexpr std::string_view kPublicNumbers[] = {"applied",     "available_bytes",
                                               "bad",         "blocks",
                                               "bytes",       "committed",
                                               "count",       "dropped",
                                               "entry",       "epoch",
                                               "free_bytes",  "group",
                                               "groups",      "head",
                                               "incarnation", "index",
                                               "last",        "leader",
                                               "log_bytes",   "losses",
                                               "lost",        "node",
                                               "object",      "own_incarnation",
                                               "replicas",    "restarts",
                                               "rows",        "segment",
                                               "segments",    "term"};

constexpr std::string_view kPublicFailures[] = {"Address already in use",
                                                "Cannot allocate memory",
                                                "Connection refused",
                                                "Connection timed out",
                                                "Disk quota exceeded",
                                                "Input/output error",
                                                "No route to host",
                                                "No space left on device",
                                                "No such file or directory",
                                                "Permission denied",
                                                "Read-only file system",
                                                "Too many open files",
                                                "certificate",
                                                "checksum",
                                                "corrupt",
                                                "denied",
                                                "no_space",
                                                "not_leader",
                                                "stale_map",
                                                "timeout",
                                                "unavailable"};

std::string public_value(const LogField& field) {
  if (std::ranges::contains(kPublicNumbers, field.key) &&
      field.value.find_first_not_of("0123456789") == std::string::npos) {
    return field.value;
  }
  if (field.key != "why" && field.key != "error") return "-";
  for (const std::string_view words : kPublicFailures) {
    if (field.value.contains(words)) return json_quote(words);
  }
  return "-";
}

std::string utc_now_text() {
  const std::time_t now = std::time(nullptr);
  std::tm parts{};
  gmtime_r(&now, &parts);
  std::array<char, 32> text{};
  return {text.data(), std::strftime(text.data(), text.size(), "%FT%TZ", &parts)};
}

}  // namespace

void RecentLog::add(Level level, std::string_view module, std::string_view event,
                    std::initializer_list<LogField> fields) {
  if (level == Level::debug) return;
  std::string line = utc_now_text() + " " + format_event(level, module, event, {});
  for (const LogField& field : fields)
    line.append(" ").append(field.key).append("=").append(public_value(field));
  const std::lock_guard lock(guard_);
  Lines& kept = level == Level::info ? routine_ : troubles_;
  if (kept.size() == kLinesMax) kept.pop_front();
  kept.emplace_back(++count_, std::move(line));
}

std::vector<std::string> RecentLog::lines() const {
  const std::lock_guard lock(guard_);
  Lines all;
  std::ranges::merge(routine_, troubles_, std::back_inserter(all));
  std::vector<std::string> texts;
  texts.reserve(all.size());
  for (auto& [number, line] : all) texts.push_back(std::move(line));
  return texts;
}

RecentLog& recent_log() {
  static RecentLog& only = *new RecentLog;  // threads may log while the process ends
  return only;
}

}  // namespace dfs
