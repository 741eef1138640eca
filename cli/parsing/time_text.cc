#include "cli/parsing/time_text.h"

#include <algorithm>
#include <array>
#include <cctype>
#include <charconv>
#include <chrono>
#include <cstdio>
#include <ctime>
#include <optional>
#include <string>
#include <vector>

#include "broker/quantities.h"
#include "messages/reasons.h"

namespace dfs::cli {

namespace {

constexpr int64_t kSecond = 1000;
constexpr int64_t kMinute = 60 * kSecond;
constexpr std::array<std::string_view, 12> kMonths = {
    "january", "february", "march",     "april",   "may",      "june",
    "july",    "august",   "september", "october", "november", "december"};
constexpr std::array<std::string_view, 7> kWeekdays = {
    "monday", "tuesday", "wednesday", "thursday", "friday", "saturday", "sunday"};

Error no_time(std::string_view text) {
  return Error{Code::usage,
               "'" + std::string(text) +
                   "' is no time; give an age (90m, 2h, 3 days ago) or a time (10:15, yesterday, "
                   "2026-01-31, \"2026-01-31 10:15:30\", or with a Z behind it in UTC)"};
}

bool all_digits(std::string_view text) {
  return !text.empty() && std::all_of(text.begin(), text.end(),
                                      [](unsigned char c) { return std::isdigit(c) != 0; });
}

// A number of at most `digits` digits at the front of `text`, which moves on.
std::optional<int> take_number(std::string_view& text, size_t digits) {
  size_t end = 0;
  while (end < text.size() && end < digits && std::isdigit(static_cast<unsigned char>(text[end]))) {
    ++end;
  }
  int number = 0;
  if (end == 0) return std::nullopt;
  std::from_chars(text.data(), text.data() + end, number);
  text.remove_prefix(end);
  return number;
}

bool take(std::string_view& text, std::string_view begin) {
  if (!text.starts_with(begin)) return false;
  text.remove_prefix(begin.size());
  return true;
}

// The number from 1 on of a name or its beginning of three letters or more; 0 when it is none.
template <size_t N>
int number_of(const std::array<std::string_view, N>& names, std::string_view word) {
  if (word.ends_with('.')) word.remove_suffix(1);
  if (word.size() < 3) return 0;
  for (size_t i = 0; i < N; ++i) {
    if (names[i].starts_with(word)) return static_cast<int>(i) + 1;
  }
  return 0;
}

struct Date {
  int year = 0;  // 0: the last such day
  int month = 0;
  int day = 0;  // 0: the whole month
};

std::string iso(const Date& date) {
  std::array<char, 48> text{};
  std::snprintf(text.data(), text.size(), "%04d-%02d-%02d", date.year, date.month, date.day);
  return text.data();
}

// What the words of a time say, collected one after the other.
class TimeReader {
 public:
  TimeReader(std::string_view text, int64_t now_ms) : text_(text), now_ms_(now_ms) {}

  Result<TimeSpan> read() {
    std::vector<std::string> words = words_of();
    for (size_t i = 0; i < words.size(); ++i) {
      // "3 pm"
      const bool half = i + 1 < words.size() && (words[i + 1] == "am" || words[i + 1] == "pm");
      if (half) words[i] += words[i + 1];
      DFS_CHECK(read_word(words[i]));
      if (half) ++i;
    }
    return span();
  }

 private:
  // In small letters. A date and a time of day with a T between them are two.
  std::vector<std::string> words_of() const {
    std::vector<std::string> words(1);
    for (size_t i = 0; i < text_.size(); ++i) {
      const char letter = static_cast<char>(std::tolower(static_cast<unsigned char>(text_[i])));
      const bool between = letter == 't' && i > 0 && i + 1 < text_.size() &&
                           std::isdigit(static_cast<unsigned char>(text_[i - 1])) != 0 &&
                           std::isdigit(static_cast<unsigned char>(text_[i + 1])) != 0;
      if (letter == ' ' || letter == ',' || between) {
        if (!words.back().empty()) words.emplace_back();
      } else {
        words.back().push_back(letter);
      }
    }
    if (words.back().empty()) words.pop_back();
    return words;
  }

  Error refused() const { return no_time(text_); }

  Result<void> read_word(const std::string& word) {
    if (word == "at" && has_date_) return {};
    if (word == "today" || word == "yesterday")
      return set_date(day_from_now(word == "today" ? 0 : -1));
    if (const int month = number_of(kMonths, word); month != 0 && named_month_ == 0) {
      named_month_ = month;
      return {};
    }
    if (number_of(kWeekdays, word) != 0 && !has_weekday_) {
      has_weekday_ = true;
      return {};
    }
    if (all_digits(word) && word.size() <= 4) return read_number(word);
    if (read_zone(word) || read_clock(word)) return {};
    return read_date(word);
  }

  // The day or the year beside the name of a month.
  Result<void> read_number(const std::string& word) {
    const int number = std::stoi(word);
    int& place = word.size() == 4 ? named_year_ : named_day_;
    if (word.size() == 3 || place != 0 || number == 0) return refused();
    place = number;
    return {};
  }

  // "z", "utc", "+02:00", "+0200", "-5", or the name of the zone here.
  bool read_zone(std::string_view word) {
    if (offset_) return false;
    if (word == "z" || word == "utc" || word == "gmt") {
      offset_ = 0;
      return true;
    }
    const std::string capitals = [&] {
      std::string out(word);
      for (char& c : out) c = static_cast<char>(std::toupper(static_cast<unsigned char>(c)));
      return out;
    }();
    if (clock_ && capitals.size() >= 3 && (capitals == tzname[0] || capitals == tzname[1])) {
      return true;
    }
    const bool west = word.starts_with('-');
    if (!clock_ || (!west && !word.starts_with('+'))) return false;
    word.remove_prefix(1);
    const auto hours = take_number(word, 2);
    take(word, ":");
    const auto minutes = word.empty() ? std::optional<int>(0) : take_number(word, 2);
    if (!hours || !minutes || !word.empty() || *hours > 14 || *minutes > 59) return false;
    offset_ = (west ? -1 : 1) * (*hours * 60 + *minutes) * kMinute;
    return true;
  }

  // "10:15", "10:15:30.25", "3pm", each with a zone right behind it if wanted.
  bool read_clock(std::string_view word) {
    if (clock_) return false;
    Clock clock;
    const auto hour = take_number(word, 2);
    if (!hour) return false;
    clock.hour = *hour;
    if (take(word, ":")) {
      const auto minute = take_number(word, 2);
      if (!minute || *minute > 59) return false;
      clock.minute = *minute;
      if (take(word, ":")) {
        const auto second = take_number(word, 2);
        if (!second || *second > 60) return false;
        clock.second = *second;
        clock.lasts_ms = kSecond;
        if (take(word, ".") && !read_fraction(word, clock)) return false;
      }
    } else if (!word.starts_with("am") && !word.starts_with("pm")) {
      return false;
    }
    const bool afternoon = word.starts_with("pm");
    if (take(word, "am") || take(word, "pm")) {
      if (clock.hour < 1 || clock.hour > 12) return false;
      clock.hour = clock.hour % 12 + (afternoon ? 12 : 0);
    }
    if (clock.hour > 23) return false;
    clock_ = clock;
    if (word.empty() || read_zone(word)) return true;
    clock_.reset();
    return false;
  }

  struct Clock {
    int hour = 0;
    int minute = 0;
    int second = 0;
    int ms = 0;
    uint32_t ns = 0;  // beyond the ms
    int64_t lasts_ms = kMinute;
  };

  static bool read_fraction(std::string_view& word, Clock& clock) {
    const size_t digits = std::min(word.find_first_not_of("0123456789"), word.size());
    if (digits == 0 || digits > 9) return false;
    std::string fraction(word.substr(0, digits));
    fraction.resize(9, '0');
    clock.ms = std::stoi(fraction.substr(0, 3));
    clock.ns = static_cast<uint32_t>(std::stoul(fraction.substr(3)));
    clock.lasts_ms = 1;
    word.remove_prefix(digits);
    return true;
  }

  // "2026-12-21", "2026-12", "21.12.2026", "12/21/2026", "21/12"; a zone may follow the first form.
  Result<void> read_date(std::string_view word) {
    std::array<int, 3> parts{};
    size_t count = 0;
    const bool year_first = word.size() > 4 && all_digits(word.substr(0, 4));
    const char separator = word[std::min(word.find_first_not_of("0123456789"), word.size() - 1)];
    if (std::string_view("-/.").find(separator) == std::string_view::npos) return refused();
    bool year_last = false;
    while (count < 3) {
      const size_t before = word.size();
      const auto number = take_number(word, 4);
      if (!number) return refused();
      const size_t digits = before - word.size();
      year_last = digits == 4 && count == 2;
      if (digits > 2 && !year_last && !(year_first && count == 0)) return refused();
      parts[count++] = *number;
      if (word.empty() || word[0] != separator || count == 3) break;
      word.remove_prefix(1);
    }
    if (year_first) {
      if (count < 2 || (!word.empty() && !read_zone_of_date(word))) return refused();
      return set_date({parts[0], parts[1], parts[2]});
    }
    const bool whole = count == 3 ? year_last : separator == '/' && count == 2;
    if (!whole || !word.empty()) return refused();
    return read_day_and_month(parts[0], parts[1], parts[2], separator);
  }

  bool read_zone_of_date(std::string_view word) {
    if (word != "z" || offset_) return false;
    offset_ = 0;
    return true;
  }

  // Europe writes the day first, America the month; with dots there is no doubt.
  Result<void> read_day_and_month(int first, int second, int year, char separator) {
    const Date day_first{year, second, first};
    const Date month_first{year, first, second};
    if (separator == '.' || first > 12 || first == second) return set_date(day_first);
    if (second > 12) return set_date(month_first);
    const auto reading = [&](const Date& date) {
      std::string name(kMonths[static_cast<size_t>(std::clamp(date.month, 1, 12) - 1)]);
      name[0] = static_cast<char>(std::toupper(static_cast<unsigned char>(name[0])));
      const std::string spoken = std::to_string(date.day) + " " + name;
      return spoken + " (" + (year == 0 ? "\"" + spoken + "\"" : iso(date)) + ")";
    };
    return Error{Code::usage,
                 "'" + std::string(text_) + "' may be " + reading(day_first) + " or " +
                     reading(month_first) + "; write one of these",
                 {{"reason", reason::kAmbiguous}}};
  }

  Date day_from_now(int days) const {
    std::tm parts = local_parts(now_ms_);
    parts.tm_mday += days;
    parts.tm_hour = 12;
    parts.tm_isdst = -1;
    std::mktime(&parts);
    return {parts.tm_year + 1900, parts.tm_mon + 1, parts.tm_mday};
  }

  static std::tm local_parts(int64_t ms) {
    const std::time_t seconds = ms / kSecond;
    std::tm parts{};
    localtime_r(&seconds, &parts);
    return parts;
  }

  Result<void> set_date(Date date) {
    if (has_date_) return refused();
    has_date_ = true;
    date_ = date;
    return {};
  }

  // The ms at which the given time of `date` begins; nothing for the 31st of April.
  std::optional<int64_t> begin_of(const Date& date, const Clock& clock) const {
    std::tm parts{};
    parts.tm_year = date.year - 1900;
    parts.tm_mon = date.month - 1;
    parts.tm_mday = std::max(date.day, 1);
    parts.tm_hour = clock.hour;
    parts.tm_min = clock.minute;
    parts.tm_sec = clock.second;
    parts.tm_isdst = -1;  // as it is there at that time
    const std::tm given = parts;
    const std::time_t seconds = offset_ ? timegm(&parts) : std::mktime(&parts);
    const bool leap_second = clock.second == 60;
    if ((given.tm_mday != parts.tm_mday || given.tm_mon != parts.tm_mon) && !leap_second) {
      return std::nullopt;
    }
    return int64_t{seconds} * kSecond + clock.ms - offset_.value_or(0);
  }

  // A day may have 23 or 25 hours, and a month 28 to 31 days.
  int64_t end_of(const Date& date) const {
    std::tm parts{};
    parts.tm_year = date.year - 1900;
    parts.tm_mon = date.month - 1 + (date.day == 0 ? 1 : 0);
    parts.tm_mday = date.day + 1;
    parts.tm_isdst = -1;
    const std::time_t seconds = offset_ ? timegm(&parts) : std::mktime(&parts);
    return int64_t{seconds} * kSecond - offset_.value_or(0) - 1;
  }

  Result<TimeSpan> span() {
    if (named_month_ != 0) {
      DFS_CHECK(set_date({named_year_, named_month_, named_day_}));
      if (named_day_ == 0 && (named_year_ == 0 || has_weekday_)) return refused();
    } else if (named_day_ != 0 || named_year_ != 0 || (has_weekday_ && !has_date_)) {
      return refused();
    }
    if (!has_date_ && !clock_) return refused();
    if (!has_date_) date_ = today();
    if (date_.month < 1 || date_.month > 12 || date_.day < 0 || date_.day > 31) return refused();
    if (date_.day == 0 && clock_) return refused();
    const Clock clock = clock_.value_or(Clock());
    const auto fits = [&] { return begin_of(date_, clock); };
    auto first = std::optional<int64_t>();
    if (date_.year != 0) {
      first = fits();
    } else {
      // The last one; the 29th of February is up to eight years ago.
      date_.year = today().year;
      for (int tries = 0; tries <= 8 && (!first || *first > now_ms_); ++tries, --date_.year) {
        first = fits();
      }
      ++date_.year;
    }
    if (!first) return refused();
    return TimeSpan{*first, clock_ ? *first + clock.lasts_ms - 1 : end_of(date_), clock.ns};
  }

  // In the zone that was given, if any.
  Date today() const {
    if (!offset_) return day_from_now(0);
    const std::time_t seconds = (now_ms_ + *offset_) / kSecond;
    std::tm parts{};
    gmtime_r(&seconds, &parts);
    return {parts.tm_year + 1900, parts.tm_mon + 1, parts.tm_mday};
  }

  const std::string_view text_;
  const int64_t now_ms_;
  bool has_date_ = false;
  Date date_;
  int named_month_ = 0;  // as in "21 Dec 2026"
  int named_day_ = 0;
  int named_year_ = 0;
  bool has_weekday_ = false;  // which says nothing new
  std::optional<Clock> clock_;
  std::optional<int64_t> offset_;  // from UTC, in ms; none: local
};

// "@1797617630", as date(1) reads it.
std::optional<TimeSpan> unix_time(std::string_view text) {
  if (!take(text, "@") || text.size() > 11 || !all_digits(text)) return std::nullopt;
  const int64_t first = std::stoll(std::string(text)) * kSecond;
  return TimeSpan{first, first + kSecond - 1};
}

// "NOW" and "5 Min Ago", as phones write them. "5M" is for parse_duration() to refuse.
std::string in_small_letters(std::string_view text) {
  std::string small(text);
  for (char& c : small) c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
  return small;
}

Result<Duration> age_of(std::string_view text) {
  if (text.ends_with(" ago")) text.remove_suffix(4);
  for (const std::string_view one : {"a ", "an "}) {
    if (text.starts_with(one)) return parse_duration("1 " + std::string(text.substr(one.size())));
  }
  return parse_duration(text);
}

}  // namespace

int64_t wall_ms() {
  return std::chrono::system_clock::now().time_since_epoch() / std::chrono::milliseconds(1);
}

Result<TimeSpan> parse_time(std::string_view text, int64_t now_ms) {
  if (text.empty() || text.front() == ' ' || text.back() == ' ') return no_time(text);
  const std::string small = in_small_letters(text);
  if (small == "now") return TimeSpan{now_ms, now_ms};
  if (const auto time = unix_time(text)) return *time;
  auto age = age_of(text);
  if (!age && !age.error().cause.contains("reason")) age = age_of(small);
  if (age) {
    const int64_t then = std::max<int64_t>(now_ms - *age / std::chrono::milliseconds(1), 1);
    return TimeSpan{then, then};
  }
  if (age.error().cause.contains("reason")) return age.error();
  tzset();
  return TimeReader(text, now_ms).read();
}

}  // namespace dfs::cli
