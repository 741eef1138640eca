#include "broker/quantities.h"
#include "messages/reasons.h"

#include <algorithm>
#include <cctype>
#include <charconv>
#include <cmath>
#include <optional>

namespace dfs {

namespace {

struct Unit {
  const char* name;
  uint64_t factor;
};
constexpr Unit kDurationUnits[] = {{"ns", 1},
                                   {"us", 1'000},
                                   {"ms", 1'000'000},
                                   {"s", 1'000'000'000},
                                   {"m", 60'000'000'000},
                                   {"h", 3'600'000'000'000},
                                   {"d", 86'400'000'000'000}};
constexpr Unit kSizeUnits[] = {{"", 1},           {"K", 1ull << 10}, {"M", 1ull << 20},
                               {"G", 1ull << 30}, {"T", 1ull << 40}, {"P", 1ull << 50},
                               {"E", 1ull << 60}};

constexpr uint64_t kDay = 86'400'000'000'000;
// Besides those above, in small letters; an s may follow the long ones.
constexpr Unit kDurationWords[] = {{"µs", 1'000},
                                   {"sec", 1'000'000'000},
                                   {"second", 1'000'000'000},
                                   {"min", 60'000'000'000},
                                   {"minute", 60'000'000'000},
                                   {"hr", 3'600'000'000'000},
                                   {"hour", 3'600'000'000'000},
                                   {"day", kDay},
                                   {"w", 7 * kDay},
                                   {"wk", 7 * kDay},
                                   {"week", 7 * kDay},
                                   {"mo", 30 * kDay},
                                   {"month", 30 * kDay},
                                   {"y", 365 * kDay},
                                   {"yr", 365 * kDay},
                                   {"year", 365 * kDay}};

std::string small_letters(std::string_view text) {
  std::string out(text);
  std::transform(out.begin(), out.end(), out.begin(),
                 [](unsigned char c) { return static_cast<char>(std::tolower(c)); });
  return out;
}

// A number, perhaps with a fraction, and the unit behind it.
struct Amount {
  uint64_t whole = 0;
  double fraction = 0;
  std::string_view unit;
};

// Takes the next one off `text`; a blank may stand before the unit, and behind it.
std::optional<Amount> take_amount(std::string_view& text) {
  Amount amount;
  const auto [stop, error] = std::from_chars(text.data(), text.data() + text.size(), amount.whole);
  if (error != std::errc()) return std::nullopt;
  text.remove_prefix(static_cast<size_t>(stop - text.data()));
  if (text.starts_with('.')) {
    text.remove_prefix(1);
    size_t digits = 0;
    for (double scale = 0.1;
         digits < text.size() && std::isdigit(static_cast<unsigned char>(text[digits])) != 0;
         ++digits, scale /= 10) {
      amount.fraction += scale * (text[digits] - '0');
    }
    if (digits == 0) return std::nullopt;
    text.remove_prefix(digits);
  }
  if (text.starts_with(' ')) text.remove_prefix(1);
  const size_t end = std::min(text.find_first_of(" 0123456789"), text.size());
  amount.unit = text.substr(0, end);
  text.remove_prefix(end);
  if (!text.empty() && text[0] == ' ') {
    text.remove_prefix(1);
    if (text.empty()) return std::nullopt;  // a blank at the end
  }
  return amount;
}

// whole.fraction × factor, or false when it is over `max`.
bool scale(const Amount& amount, uint64_t factor, uint64_t max, uint64_t& out) {
  if (amount.whole > max / factor) return false;
  // At most a factor, which is an integer of 64 bits.
  const auto part =
      static_cast<uint64_t>(std::round(amount.fraction * static_cast<double>(factor)));
  out = amount.whole * factor;
  if (part > max - out) return false;
  out += part;
  return true;
}

// Exact in the largest unit that divides it.
template <size_t N>
std::string in_units(uint64_t value, const Unit (&units)[N]) {
  for (size_t i = N; i-- > 0;) {
    if (value != 0 && value % units[i].factor == 0) {
      return std::to_string(value / units[i].factor) + units[i].name;
    }
  }
  return "0";
}

// 0: none.
uint64_t size_factor(std::string_view unit) {
  const std::string given = small_letters(unit);
  if (given == "byte" || given == "bytes") return 1;
  for (const Unit& known : kSizeUnits) {
    const std::string name = small_letters(known.name);
    if (given == name || given == name + "b" || (!name.empty() && given == name + "ib")) {
      return known.factor;
    }
  }
  return 0;
}

uint64_t duration_factor(std::string_view unit) {
  const std::string given = small_letters(unit);
  for (const Unit& known : kDurationUnits) {
    if (given == known.name) return known.factor;
  }
  for (const Unit& known : kDurationWords) {
    const std::string_view name = known.name;
    const bool may_be_many = name.size() > 1 && name != "µs" && name != "mo";
    if (given == name || (may_be_many && given == std::string(name) + "s")) return known.factor;
  }
  return 0;
}

Error no_duration(std::string_view text, const std::string& why) {
  return Error{Code::usage, "`" + std::string(text) + "` " + why};
}

Error minutes_or_months(std::string_view text) {
  const std::string number(text.substr(0, text.find_first_not_of("0123456789.")));
  Error error =
      no_duration(text, "may be minutes or months; write " + number + "m or " + number + "mo");
  error.cause["reason"] = reason::kAmbiguous;
  return error;
}

}  // namespace

Result<uint64_t> parse_size(std::string_view text) {
  using R = Result<uint64_t>;
  std::string_view rest = text;
  const std::optional<Amount> amount = take_amount(rest);
  const uint64_t factor = amount && rest.empty() ? size_factor(amount->unit) : 0;
  if (factor == 0 || (factor == 1 && amount->fraction != 0)) {
    return R(Code::usage, "`" + std::string(text) +
                              "` is not a size; write bytes or a number with K, M, G, T, P or E, "
                              "like 16M or 1.5 GiB (powers of 1024)");
  }
  uint64_t bytes = 0;
  if (scale(*amount, factor, UINT64_MAX, bytes)) return bytes;
  return R(Code::usage, "`" + std::string(text) + "` is too large for a size");
}

Result<Duration> parse_duration(std::string_view text) {
  constexpr uint64_t kMax = INT64_MAX;
  uint64_t all = 0;
  uint64_t last_factor = UINT64_MAX;
  std::string_view rest = text;
  do {
    const std::optional<Amount> amount = take_amount(rest);
    const bool is_bare =
        amount && amount->unit.empty() && rest.empty() && last_factor == UINT64_MAX;
    if (is_bare && amount->whole == 0 && amount->fraction == 0) return Duration::zero();
    if (amount && amount->unit == "M") return minutes_or_months(text);
    const uint64_t factor = amount ? duration_factor(amount->unit) : 0;
    if (factor == 0 || factor >= last_factor) {
      return no_duration(text,
                         "is not a duration; write a number with ns, us, ms, s, m, h, d or w, like "
                         "500ms, 3s or 2 hours");
    }
    uint64_t part = 0;
    if (!scale(*amount, factor, kMax - all, part)) {
      return no_duration(text, "is too long for a duration");
    }
    all += part;
    last_factor = factor;
  } while (!rest.empty());
  return Duration(static_cast<int64_t>(all));
}

std::string format_size(uint64_t bytes) {
  return in_units(bytes, kSizeUnits);
}

std::string format_duration(Duration duration) {
  return in_units(static_cast<uint64_t>(std::max<int64_t>(duration.count(), 0)), kDurationUnits);
}

}  // namespace dfs
