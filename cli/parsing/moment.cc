#include "cli/parsing/moment.h"

#include <algorithm>
#include <array>
#include <cctype>
#include <charconv>

#include "cli/terminal/output.h"
#include "cli/terminal/words.h"
#include "messages/snapshots.h"

namespace dfs::cli {

namespace {

constexpr std::string_view kTime = "time:";
constexpr std::string_view kEntry = "entry:";
constexpr std::string_view kSnapshot = "snapshot:";

Error not_a_moment(std::string_view text) {
  return Error{
      Code::usage,
      "'" + std::string(text) +
          "' is no moment; give a log entry (4711), an age (90m, 2h, 3 days ago), a time "
          "(10:15, yesterday, 2026-01-31, \"2026-01-31 10:15:30\", or with a Z behind it in "
          "UTC) or snapshot:NAME"};
}

bool is_number(std::string_view text) {
  return !text.empty() && text.find_first_not_of("0123456789") == std::string_view::npos;
}

Result<Moment> entry_of(std::string_view digits, std::string_view text) {
  Moment moment;
  const char* const behind = digits.data() + digits.size();
  const auto [end, error] = std::from_chars(digits.data(), behind, moment.index);
  if (error != std::errc() || end != behind || moment.index == 0) return not_a_moment(text);
  return moment;
}

}  // namespace

Result<Moment> parse_moment(std::string_view text, int64_t now_ms) {
  std::string_view rest = text;
  if (rest.starts_with(kEntry)) return entry_of(rest.substr(kEntry.size()), text);
  if (rest.starts_with(kTime)) {
    rest.remove_prefix(kTime.size());
  } else if (is_number(rest)) {
    return entry_of(rest, text);
  }
  const auto time = parse_time(rest, now_ms);
  if (!time) return time.error().cause.contains("reason") ? time.error() : not_a_moment(text);
  if (time->last_ms <= 0) return not_a_moment(text);
  if (time->first_ms > now_ms) {
    return Error{Code::usage, "'" + std::string(text) + "' is still to come"};
  }
  Moment moment;
  moment.time_ms = time->last_ms;
  return moment;
}

Result<Moment> parse_moment_or_snapshot(std::string_view text, int64_t now_ms) {
  std::string_view name = text;
  if (name.starts_with(kSnapshot)) {
    name.remove_prefix(kSnapshot.size());
  } else {
    const auto moment = parse_moment(text, now_ms);
    const bool marked = text.starts_with(kTime) || text.starts_with(kEntry);
    const bool could_be = !text.empty() && (text[0] & 0x80 || std::isalpha(text[0]));
    if (moment || !could_be || marked || moment.error().cause.contains("reason")) return moment;
  }
  const std::string snapshot(name);
  if (const char* why = bad_snapshot_name(snapshot)) return Result<Moment>(Code::usage, why);
  return Moment{0, 0, snapshot};
}

bool may_be_snapshot(std::string_view text, const Moment& moment) {
  const bool marked = text.starts_with(kTime) || text.starts_with(kEntry);
  return !marked && !moment.is_now() && moment.snapshot.empty() &&
         bad_snapshot_name(std::string(text)) == nullptr;
}

std::string typed_snapshot(const std::string& name, int64_t now_ms) {
  const auto moment = parse_moment_or_snapshot(name, now_ms);
  const bool plain = moment && moment->snapshot == name;
  return typed_word(plain ? name : std::string(kSnapshot) + name);
}

std::string shown(const Moment& moment) {
  if (!moment.snapshot.empty()) return "of snapshot " + printable(moment.snapshot);
  if (moment.index != 0) return "after log entry " + std::to_string(moment.index);
  return "of " + human_time(moment.time_ms);
}

}  // namespace dfs::cli
