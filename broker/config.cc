#include "broker/config.h"

#include <CLI/CLI.hpp>
#include <algorithm>
#include <cctype>
#include <charconv>
#include <cstdlib>
#include <functional>
#include <numeric>
#include <sstream>

#include "broker/text_file.h"
#include "messages/codec.h"

namespace dfs {
namespace {

size_t edit_distance(std::string_view a, std::string_view b) {
  std::vector<size_t> row(b.size() + 1);
  std::iota(row.begin(), row.end(), size_t{0});
  for (size_t i = 1; i <= a.size(); ++i) {
    size_t diagonal = std::exchange(row[0], i);
    for (size_t j = 1; j <= b.size(); ++j) {
      const size_t changed = diagonal + (a[i - 1] == b[j - 1] ? 0 : 1);
      diagonal = row[j];
      row[j] = std::min({row[j] + 1, row[j - 1] + 1, changed});
    }
  }
  return row.back();
}

std::string environment_name(const std::string& name) {
  std::string out = "DFS_";
  for (const char c : name) {
    out += c == '-' ? '_' : static_cast<char>(std::toupper(static_cast<unsigned char>(c)));
  }
  return out;
}

Result<uint64_t> parse_count(std::string_view text, uint64_t max) {
  uint64_t value = 0;
  const char* end = text.data() + text.size();
  const auto [stop, error] = std::from_chars(text.data(), end, value);
  if (error != std::errc() || stop != end || value > max) {
    return Result<uint64_t>(
        Code::usage,
        "`" + std::string(text) + "` is not a whole number between 0 and " + std::to_string(max));
  }
  return value;
}

Result<bool> parse_bool(std::string_view text) {
  for (const char* word : {"true", "yes", "on", "1"}) {
    if (text == word) return true;
  }
  for (const char* word : {"false", "no", "off", "0"}) {
    if (text == word) return false;
  }
  return Result<bool>(Code::usage, "`" + std::string(text) + "` is neither true nor false");
}

std::vector<std::string> split_commas(const std::vector<std::string>& values) {
  std::vector<std::string> out;
  for (std::string_view value : values) {
    while (!value.empty()) {
      const size_t comma = std::min(value.find(','), value.size());
      if (comma > 0) out.emplace_back(value.substr(0, comma));
      value.remove_prefix(std::min(comma + 1, value.size()));
    }
  }
  return out;
}

// CLI11 2.4 takes a backslash for an escape, and 2.1 does not. So neither sees one, except before a
// quote. Plain text has no NUL and no carriage return.
std::vector<CLI::ConfigItem> items_in(std::string text) {
  for (size_t at = 0; at < text.size(); ++at) {
    if (text[at] == '\\' && text[at + 1] != '"') text[at] = '\0';
  }
  std::istringstream in(text);
  CLI::ConfigTOML toml;
  toml.comment('\r');  // there are none any more, and a # may be in a value
  std::vector<CLI::ConfigItem> items = toml.from_config(in);
  for (CLI::ConfigItem& item : items) {
    std::ranges::replace(item.name, '\0', '\\');
    for (std::string& input : item.inputs) std::ranges::replace(input, '\0', '\\');
  }
  return items;
}

Result<std::vector<CLI::ConfigItem>> items_in_file(const std::string& file) {
  const auto text = read_text_file(file, plain_settings);
  if (!text) return Error{Code::usage, "the configuration file " + text.error().text};
  try {
    return items_in(*text);
  } catch (const CLI::Error& error) {
    return Error{Code::usage, file + ": " + error.what()};
  }
}

std::string name_of_item(const CLI::ConfigItem& item) {
  std::string name = item.fullname();
  std::ranges::replace(name, '_', '-');
  return name;
}

// Only the last of several values counts, except for lists.
template <class T>
Result<void> take_parsed(Result<T> parsed, T& value) {
  if (!parsed) return std::move(parsed).error();
  value = std::move(*parsed);
  return {};
}

// "1 to 64", "at least 10ms", "at most 90"; empty: there are none.
template <class T, class Show>
std::string text_of(const Limits<T>& limits, Show show) {
  if (limits.least && limits.most) return show(*limits.least) + " to " + show(*limits.most);
  if (limits.least) return "at least " + show(*limits.least);
  return limits.most ? "at most " + show(*limits.most) : "";
}

template <class T, class Show>
Result<T> within(Result<T> parsed, const Limits<T>& limits, Show show) {
  if (!parsed) return parsed;
  const bool good =
      (!limits.least || *parsed >= *limits.least) && (!limits.most || *parsed <= *limits.most);
  if (good) return parsed;
  return Result<T>(Code::usage, show(*parsed) + " is not " + text_of(limits, show));
}

std::string with_limits(const std::string& help, const std::string& limits) {
  return limits.empty() ? help : help + " (" + limits + ")";
}

// The last cell of its row on the page.
const char* stored_cell(Stored stored) {
  if (stored == Stored::no) return " |";
  if (stored == Stored::value) return " yes |";
  if (stored == Stored::document) return " the file's content |";
  return stored == Stored::address ? " yes, sealed |" : " the file's content, sealed |";
}

std::string number(uint64_t value) {
  return std::to_string(value);
}

}  // namespace

std::string nearest(std::string_view word, const std::vector<std::string>& known) {
  std::string best;
  const size_t letters = word.size() - std::min(word.find_first_not_of('-'), word.size());
  size_t best_distance = std::max<size_t>(2, letters / 2) + 1;  // farther is no suggestion
  for (const std::string& candidate : known) {
    const size_t distance = edit_distance(word, candidate);
    if (distance >= best_distance) continue;
    best = candidate;
    best_distance = distance;
  }
  return best;
}

bool is_secret_name(std::string_view name) {
  std::string lower(name);
  std::transform(lower.begin(), lower.end(), lower.begin(),
                 [](unsigned char c) { return static_cast<char>(std::tolower(c)); });
  if (lower.ends_with("-file") || lower.ends_with("-dir")) return false;
  for (const char* secret : {"ticket", "password", "token", "secret"}) {
    if (lower.find(secret) != std::string::npos) return true;
  }
  return false;
}

struct Settings::State {
  struct Setting {
    std::string name;
    // Takes the values given in one place; fails with `usage`.
    std::function<Result<void>(const std::vector<std::string>&)> set;
    std::function<std::string()> show;  // as a value in the file
    CLI::Option* option = nullptr;
    std::string source = "default";
    std::string help;
    size_t group = 0;
    std::string default_words;  // on the page, in place of the value
    bool secret = false;
    bool list = false;
    std::function<std::vector<std::string>()> texts;  // empty: show() without its quotes
    bool marked = false;
    Stored stored = Stored::no;
    bool named = false;
  };
  struct Group {
    std::string title;
    std::string about;
  };

  explicit State(CLI::App& a) : app(a) {}

  CLI::App& app;
  std::vector<std::unique_ptr<Setting>> settings;
  std::vector<Group> groups = {{}};
  std::string named_file;
  bool print = false;
  bool print_page = false;

  // Declares a setting that takes one value; the last one given counts.
  template <class Parse, class Show>
  Setting& add_value(const std::string& name, const std::string& type, const std::string& help,
                     Parse parse, Show show) {
    Setting& setting = add(name, help, std::move(show));
    setting.set = [parse](const std::vector<std::string>& values) -> Result<void> {
      if (values.empty()) return {Code::usage, "a value is missing"};
      return parse(values.back());
    };
    setting.option = app.add_option(
        "--" + name, [&setting](const CLI::results_t& values) { return given(setting, values); },
        help);
    setting.option->type_name(type)->multi_option_policy(CLI::MultiOptionPolicy::TakeLast);
    join_group(setting);
    return setting;
  }

  Setting& add(const std::string& name, const std::string& help,
               std::function<std::string()> show) {
    settings.push_back(std::make_unique<Setting>());
    Setting& setting = *settings.back();
    setting.name = name;
    setting.show = std::move(show);
    setting.help = help;
    setting.group = groups.size() - 1;
    return setting;
  }

  void join_group(const Setting& setting) const {
    const std::string& title = groups[setting.group].title;
    if (!title.empty()) setting.option->group(title);
  }

  static bool given(Setting& setting, std::vector<std::string> values) {
    // CLI11 2.4 adds "%%" to a single "{}", to say that it is a text and no empty list.
    if (values == std::vector<std::string>{"{}", "%%"}) values.pop_back();
    const Result<void> set = setting.set(values);
    if (!set) throw CLI::ValidationError("--" + setting.name, set.error().text);
    setting.source = "flag --" + setting.name;
    return true;
  }

  std::string page() const;

  Setting* find(const std::string& name) {
    for (const auto& setting : settings) {
      if (setting->name == name) return setting.get();
    }
    return nullptr;
  }

  Result<void> take(Setting& setting, const std::vector<std::string>& values,
                    const std::string& source) {
    Result<void> set = setting.set(values);
    if (!set) {
      set.error().text = source + ": " + setting.name + ": " + set.error().text;
      return set;
    }
    setting.source = source;
    return {};
  }

  Result<void> take_environment() {
    for (const auto& setting : settings) {
      const std::string variable = environment_name(setting->name);
      const char* value = std::getenv(variable.c_str());
      if (setting->source != "default" || value == nullptr) continue;
      DFS_CHECK(take(*setting, {value}, "environment " + variable));
    }
    return {};
  }

  Result<void> take_file(const std::string& file) {
    if (file.empty()) return {};
    DFS_VALUE(const std::vector<CLI::ConfigItem> items, items_in_file(file));
    for (const CLI::ConfigItem& item : items) {
      // CLI11 marks the begin and the end of a section by items of these names.
      if (item.name == "++" || item.name == "--") continue;
      Setting* setting = find(name_of_item(item));
      if (setting == nullptr) return unknown_key(file, item.fullname());
      if (setting->source != "default" && setting->source != "file " + file) continue;
      // `10 GB` without quotes is one value all the same.
      std::string value;
      for (const std::string& word : item.inputs) value += (value.empty() ? "" : " ") + word;
      const bool one = !setting->list && item.inputs.size() > 1;
      DFS_CHECK(take(*setting, one ? std::vector{value} : item.inputs, "file " + file));
    }
    return {};
  }

  Error unknown_key(const std::string& file, const std::string& key) const {
    std::vector<std::string> known;
    for (const auto& setting : settings) known.push_back(setting->name);
    const std::string near = nearest(key, known);
    const std::string hint =
        near.empty() ? "; --help lists the known ones" : "; did you mean `" + near + "`?";
    return {Code::usage,
            file + ": unknown key `" + key + "`" + hint,
            {{"file", file}, {"key", key}, {"nearest", near}}};
  }
};

Result<std::vector<std::string>> values_in_file(const std::string& file, const std::string& name) {
  DFS_VALUE(const std::vector<CLI::ConfigItem> items, items_in_file(file));
  std::vector<std::string> values;
  for (const CLI::ConfigItem& item : items) {
    if (name_of_item(item) == name) values = split_commas(item.inputs);
  }
  return values;
}

Settings::Settings(CLI::App& app, const std::string& file_variable)
    : state_(std::make_unique<State>(app)) {
  app.add_option("--config", state_->named_file,
                 "File with settings, `key = value` per line (TOML)")
      ->type_name("FILE")
      ->envname(file_variable);
  app.add_flag("--print-config", state_->print,
               "Print the effective settings and where each comes from, then exit");
  app.add_flag("--print-settings", state_->print_page)->group("");
}

Settings::~Settings() = default;

void Settings::add(const std::string& name, std::string& value, const std::string& help) {
  State::Setting& setting = state_->add_value(
      name, "TEXT", help,
      [&value](const std::string& text) {
        value = text;
        return Result<void>();
      },
      [&value] { return json_quote(value); });
  setting.secret = is_secret_name(name);
  setting.texts = [&value] { return std::vector{value}; };
}

void Settings::add(const std::string& name, bool& value, const std::string& help) {
  State::Setting& setting = state_->add(name, help, [&value] { return value ? "true" : "false"; });
  setting.set = [&value](const std::vector<std::string>& values) {
    return take_parsed(parse_bool(values.empty() ? "true" : values.back()), value);
  };
  const auto flagged = [&setting](int64_t count) {
    State::given(setting, {count > 0 ? "true" : "false"});
  };
  setting.option = state_->app.add_flag_function("--" + name, flagged, help);
  setting.option->check([](const std::string& text) {
    const Result<bool> parsed = parse_bool(text);
    return parsed ? std::string() : parsed.error().text;
  });
  state_->join_group(setting);
}

void Settings::add(const std::string& name, uint32_t& value, const std::string& help,
                   Limits<uint64_t> limits) {
  state_->add_value(
      name, "N", with_limits(help, text_of(limits, number)),
      [&value, limits](const std::string& text) -> Result<void> {
        const auto count = within(parse_count(text, UINT32_MAX), limits, number);
        if (!count) return count.error();
        value = static_cast<uint32_t>(*count);
        return {};
      },
      [&value] { return std::to_string(value); });
}

void Settings::add(const std::string& name, uint64_t& value, const std::string& help,
                   Limits<uint64_t> limits) {
  state_->add_value(
      name, "N", with_limits(help, text_of(limits, number)),
      [&value, limits](const std::string& text) {
        return take_parsed(within(parse_count(text, UINT64_MAX), limits, number), value);
      },
      [&value] { return std::to_string(value); });
}

void Settings::add(const std::string& name, std::vector<std::string>& value,
                   const std::string& help) {
  State::Setting& setting = state_->add_value(
      name, "TEXT,…", help, [](const std::string&) { return Result<void>(); },
      [&value] {
        std::string out = "[";
        for (const std::string& element : value) {
          out += (out.size() > 1 ? ", " : "") + json_quote(element);
        }
        return out + "]";
      });
  setting.set = [&value](const std::vector<std::string>& values) {
    value = split_commas(values);
    return Result<void>();
  };
  setting.option->multi_option_policy(CLI::MultiOptionPolicy::TakeAll);
  setting.secret = is_secret_name(name);
  setting.list = true;
  setting.texts = [&value] { return value; };
}

void Settings::add_size(const std::string& name, uint64_t& value, const std::string& help,
                        Limits<uint64_t> limits) {
  state_->add_value(
      name, "SIZE", with_limits(help, text_of(limits, format_size)),
      [&value, limits](const std::string& text) {
        return take_parsed(within(parse_size(text), limits, format_size), value);
      },
      [&value] { return json_quote(format_size(value)); });
}

void Settings::add_duration(const std::string& name, Duration& value, const std::string& help,
                            Limits<Duration> limits) {
  state_->add_value(
      name, "TIME", with_limits(help, text_of(limits, format_duration)),
      [&value, limits](const std::string& text) {
        return take_parsed(within(parse_duration(text), limits, format_duration), value);
      },
      [&value] { return json_quote(format_duration(value)); });
}

void Settings::add_choice(const std::string& name, std::string& value,
                          std::vector<std::string> choices, const std::string& help) {
  std::string listed;
  for (const std::string& choice : choices) listed += (listed.empty() ? "" : "|") + choice;
  state_->add_value(
      name, listed, help,
      [&value, choices, listed](const std::string& text) -> Result<void> {
        if (std::find(choices.begin(), choices.end(), text) == choices.end()) {
          return {Code::usage, "`" + text + "` is none of " + listed};
        }
        value = text;
        return {};
      },
      [&value] { return json_quote(value); });
}

void Settings::group(const std::string& title, const std::string& about) {
  state_->groups.push_back({title, about});
}

void Settings::default_in_words(const std::string& words) {
  state_->settings.back()->default_words = words;
}

void Settings::take_several_words() {
  state_->settings.back()->option->expected(1, -1)->allow_extra_args();
}

void Settings::secret() {
  state_->settings.back()->secret = true;
}

void Settings::storable(Stored as) {
  State::Setting& setting = *state_->settings.back();
  setting.marked = true;
  setting.stored = as;
  if (as == Stored::address) secret();
}

void Settings::storable_by_name(Stored as) {
  storable(as);
  state_->settings.back()->named = true;
}

void Settings::alike() {
  storable(Stored::no);
}

std::vector<MarkedSetting> Settings::marked() const {
  std::vector<MarkedSetting> found;
  for (const auto& setting : state_->settings) {
    if (!setting->marked) continue;
    std::string shown = setting->show();
    std::erase(shown, '"');
    found.push_back({setting->name, setting->help, setting->source,
                     setting->texts ? setting->texts() : std::vector{shown}, setting->stored,
                     setting->list, setting->named});
  }
  return found;
}

Result<void> Settings::assign(const std::string& name, const std::vector<std::string>& values) {
  const State::Setting* const setting = state_->find(name);
  if (setting == nullptr) return {Code::usage, "there is no such setting"};
  return setting->set(values);
}

Result<void> Settings::complete() {
  DFS_CHECK(state_->take_environment());
  return state_->take_file(state_->named_file);
}

Result<void> Settings::complete_from(const std::string& file) {
  return state_->take_file(file);
}

const std::string& Settings::file() const {
  return state_->named_file;
}

std::string Settings::State::page() const {
  std::string out;
  size_t group = SIZE_MAX;
  bool has_storable = false;  // the group
  for (const auto& setting : settings) {
    if (std::exchange(group, setting->group) != setting->group) {
      const auto& [title, about] = groups[group];
      if (!out.empty()) out += "\n";
      if (!title.empty()) out += "**" + title + ".**" + (about.empty() ? "" : " " + about) + "\n\n";
      has_storable = std::ranges::any_of(settings, [&](const auto& each) {
        return each->group == group && each->stored != Stored::no;
      });
      out += has_storable
                 ? "| setting | default | meaning | the cluster can store it |\n|---|---|---|---|\n"
                 : "| setting | default | meaning |\n|---|---|---|\n";
    }
    std::string value = setting->show();
    std::erase_if(value, [](char c) { return c == '"' || c == '[' || c == ']'; });
    for (size_t at = 0; (at = value.find('|', at)) != std::string::npos; at += 2) {
      value.insert(at, 1, '\\');  // a bare one would end the cell
    }
    if (!value.empty()) value = "`" + value + "` ";
    if (!setting->default_words.empty()) value = setting->default_words + " ";
    out += "| `" + setting->name + "` | " + value + "| " + setting->help + " |" +
           (has_storable ? stored_cell(setting->stored) : "") + "\n";
  }
  return out;
}

bool Settings::print_requested() const {
  return state_->print || state_->print_page;
}

std::string Settings::print() const {
  if (state_->print_page) return state_->page();
  std::string out;
  for (const auto& setting : state_->settings) {
    std::string value = setting->show();
    const bool harmless = value == "\"\"" || value == "[]" || value.starts_with("\"@");
    if (setting->secret && !harmless) value = "\"***\"";
    out += setting->name + " = " + value + "  # " + setting->source + "\n";
  }
  return out;
}

std::string Settings::given() const {
  std::string out;
  for (const auto& setting : state_->settings) {
    if (setting->source != "default") out += setting->name + " = " + setting->show() + "\n";
  }
  return out;
}

std::string Settings::source_of(const std::string& name) const {
  const State::Setting* setting = state_->find(name);
  return setting == nullptr ? "" : setting->source;
}

}  // namespace dfs
