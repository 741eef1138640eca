// settings list|get|set|unset|test-webhook

#include <unistd.h>

#include <algorithm>

#include "actors/client/ask.h"
#include "actors/client/cluster_settings.h"
#include "broker/config.h"
#include "broker/text_file.h"
#include "broker/whole_file.h"
#include "cli/commands.h"
#include "cli/terminal/passwords.h"
#include "messages/cluster/health.h"

namespace dfs::cli {

namespace {

struct SettingWords {
  std::vector<std::string> words;
};

struct SettingListOptions {
  bool changed = false;
};

// NAME=VALUE, or NAME and VALUE as two words.
Result<std::vector<SettingChange>> assignments_in(const std::vector<std::string>& words) {
  std::vector<SettingChange> changes;
  for (size_t i = 0; i < words.size(); ++i) {
    const size_t equals = words[i].find('=');
    const std::string name = words[i].substr(0, equals);
    if (equals == std::string::npos && i + 1 == words.size()) {
      return Error{Code::usage, "the last setting has no value; write NAME=VALUE"};
    }
    std::string value = equals == std::string::npos ? words[++i] : words[i].substr(equals + 1);
    auto change = std::ranges::find(changes, name, &SettingChange::name);
    if (change == changes.end()) change = changes.insert(change, SettingChange{name});
    change->values.push_back(std::move(value));
  }
  return changes;
}

// Replaces the paths in the values by the content of the files.
class SettingFiles {
 public:
  Result<void> fill(const SettingView& view, std::string& value) {
    const size_t cut = view.named ? value.find('=') + 1 : 0;
    std::string path = value.substr(cut);
    const bool has_at = path.starts_with('@');
    const bool is_address = view.form == setting_form::kAddress;
    if (view.form == setting_form::kValue || path.empty() || (is_address && !has_at)) return {};
    // The user may have given the secret in place of a path, so the errors do not repeat it.
    if (view.named && !has_at) return {Code::usage, view.name + " is NAME=@FILE"};
    if (has_at) path.erase(0, 1);
    DFS_VALUE(std::string content, read(view.name, path));
    if (is_address) content.resize(std::min(content.find('\n'), content.size()));
    if (content.empty()) return {Code::usage, view.name + ": its file is empty"};
    value = value.substr(0, cut) + content;
    return {};
  }

 private:
  Result<std::string> read(const std::string& setting, const std::string& path) {
    if (path != "-") {
      if (::access(path.c_str(), F_OK) == 0) return read_text_file(path);
      return Error{Code::usage,
                   setting + " names no file of this machine; give a path, or - for stdin"};
    }
    if (std::exchange(has_read_stdin_, true)) {
      return Error{Code::usage, "only one value can come from stdin; put the others into files"};
    }
    if (::isatty(STDIN_FILENO) != 0) return PasswordSource("").next(setting);
    DFS_VALUE(const std::string bytes, read_to_end(STDIN_FILENO, "stdin"));
    return plain_text(bytes);
  }

  bool has_read_stdin_ = false;
};

std::string local_source_text(const SettingState& state) {
  std::vector<std::pair<std::string, std::vector<std::string>>> groups;
  for (const LocalSetting& local : state.local) {
    const bool shows_value = state.source == "cluster" || state.differs;
    const std::string text = (shows_value ? printable(local.value) + " from " : "") + local.source;
    const auto same = [&](const auto& group) { return group.first == text; };
    auto group = std::ranges::find_if(groups, same);
    if (group == groups.end()) group = groups.insert(group, {text, {}});
    group->second.push_back(local.daemon);
  }
  std::string text;
  for (const auto& [what, daemons] : groups) {
    text += (text.empty() ? "" : "; ") + what + " of " + comma_list(daemons);
  }
  return printable(text);
}

std::string setting_source_text(const SettingState& state) {
  if (state.source == "default") return state.source;
  const std::string local = local_source_text(state);
  if (state.source == "local") return (state.differs ? "the daemons differ: " : "") + local;
  return "cluster, " + (state.by.empty() ? "" : "by " + printable(state.by) + " ") + "at " +
         human_time(state.changed_ms) + (local.empty() ? "" : "; it overrides " + local);
}

int show_settings(Context& context, const SettingListOptions& options) {
  const auto list = context.session().run<SettingList>(list_settings);
  if (!list) return context.fail("", list.error());
  TextTable table({{"SETTING"}, {"VALUE"}, {"SOURCE"}});
  for (const SettingState& state : setting_states(*list)) {
    if (options.changed && state.source == "default") continue;
    if (context.json()) context.print(to_json(state));
    table.add({state.name, state.value.empty() ? "-" : printable(state.value),
               setting_source_text(state)});
  }
  const std::string text = table.str();
  if (!context.json()) context.print(text.substr(0, text.size() - 1));
  return context.status();
}

int get_settings(Context& context, const SettingWords& options) {
  const auto list = context.session().run<SettingList>(list_settings);
  if (!list) return context.fail("", list.error());
  const std::vector<SettingState> states = setting_states(*list);
  std::vector<std::string> known;
  for (const SettingState& state : states) known.push_back(state.name);
  for (const std::string& name : options.words) {
    const auto state = std::ranges::find(states, name, &SettingState::name);
    if (state == states.end()) {
      const std::string near = nearest(name, known);
      context.fail(name, {Code::usage, "the cluster stores no such setting; " +
                                           (near.empty() ? "see dfsctl settings list"
                                                         : "did you mean " + near + "?")});
      continue;
    }
    context.print(context.json() ? to_json(*state) : Context::shown(state->value));
    if (state->differs) context.warn(name + ": " + setting_source_text(*state));
  }
  return context.status();
}

int store_settings(Context& context, const std::vector<SettingChange>& changes, const char* done) {
  const auto remarks = context.session().run<std::vector<std::string>>(
      [&](Client& client) { return change_settings(client, changes); });
  if (!remarks) return context.fail("", remarks.error());
  std::vector<std::string> names;
  names.reserve(changes.size());
  for (const SettingChange& change : changes) names.push_back(change.name);
  JsonLine line;
  line.add("command", context.command).raw("settings", json_texts(names));
  line.raw("warnings", json_texts(*remarks));
  context.summary(context.json() ? line.str() : done + comma_list(names));
  for (const std::string& remark : *remarks) context.warn(printable(remark));
  return context.status();
}

int set_settings(Context& context, const SettingWords& options) {
  Result<std::vector<SettingChange>> changes = assignments_in(options.words);
  if (!changes) return context.fail("", changes.error());
  const auto list = context.session().run<SettingList>(list_settings);
  if (!list) return context.fail("", list.error());
  SettingFiles files;
  for (SettingChange& change : *changes) {
    const auto view = std::ranges::find(list->settings, change.name, &SettingView::name);
    if (view == list->settings.end()) continue;  // the heads say why
    for (std::string& value : change.values) {
      const Result<void> filled = files.fill(*view, value);
      if (!filled) return context.fail("", filled.error());
    }
  }
  return store_settings(context, *changes, "the cluster has stored ");
}

int unset_settings(Context& context, const SettingWords& options) {
  const auto list = context.session().run<SettingList>(list_settings);
  if (!list) return context.fail("", list.error());
  std::vector<SettingChange> changes;
  for (const std::string& word : options.words) {
    if (word.ends_with('*')) {
      const size_t before = changes.size();
      for (const SettingView& view : list->settings) {
        const bool fits = view.stored && view.name.starts_with(word.substr(0, word.size() - 1));
        if (fits) changes.push_back({view.name, {}, true});
      }
      if (changes.size() > before) continue;
      return context.fail(
          word, {Code::not_found, "the cluster stores no such setting; see dfsctl settings list"});
    }
    const size_t equals = word.find('=');
    changes.push_back({word.substr(0, equals), {}, true});
    if (equals != std::string::npos) changes.back().values.push_back(word.substr(equals + 1));
  }
  return store_settings(context, changes, "the cluster has unset ");
}

int test_health_webhook(Context& context) {
  const auto tested = context.session().run<WebhookTested>(
      [](Client& client) { return ask_monitor(client, TestHealthWebhook()); });
  if (!tested) return context.fail("", tested.error());
  const std::string head = "head " + std::to_string(tested->head);
  if (!tested->failure.empty()) {
    return context.fail(
        "", {Code::invalid, "the webhook does not take the call of " + head + ": " +
                                tested->failure + "; check its address, token and certificates"});
  }
  JsonLine line;
  line.add("command", context.command).add("head", tested->head);
  context.summary(context.json() ? line.str() : "the webhook has taken a test call of " + head);
  return context.status();
}

void declare_setting_commands(Command dfsctl) {
  Command settings = dfsctl.add_group("settings", "the settings that the cluster stores",
                                      {"dfsctl settings list"});
  Command list = settings.add("list", "each setting, its value, and where that comes from",
                              {"dfsctl settings list --changed"});
  list.flag("--changed", list.runs(show_settings).changed, "leave out the defaults");
  Command get = settings.add("get", "the value of a setting; never a secret",
                             {"dfsctl settings get history-retention"});
  get.option("NAME", get.runs(get_settings).words, "the settings").required();
  Command set = settings.add(
      "set", "store settings for all heads and gateways",
      {"dfsctl settings set history-retention=7d events-kept-for=30d",
       "dfsctl settings set ldap-bind-password-file=-", "dfsctl settings set health-webhook=@url"});
  set.notes(
      "It stores all settings, or none. They count at once, and override flags and files.\n"
      "For a setting that names a file, it stores the content of the file; - is stdin.\n"
      "The address of a webhook may come from @FILE. Repeat the name of a list for each value.");
  set.option("SETTING", set.runs(set_settings).words, "NAME=VALUE, or NAME VALUE").required();
  Command unset =
      settings.add("unset", "let each daemon use its own value again",
                   {"dfsctl settings unset history-retention", "dfsctl settings unset 'ldap-*'",
                    "dfsctl settings unset s3-webhook=thumbs"});
  unset.option("NAME", unset.runs(unset_settings).words, "the settings").required();
  settings
      .add("test-webhook", "call the webhook of the health once", {"dfsctl settings test-webhook"})
      .runs(test_health_webhook);
}
const Registration kSettingCommands(Section::cluster, {"settings"}, declare_setting_commands);

}  // namespace

}  // namespace dfs::cli
