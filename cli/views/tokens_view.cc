#include "cli/views/tokens_view.h"

#include <algorithm>

#include "cli/terminal/output.h"

namespace dfs::cli {

namespace {

std::string label_text(const std::string& label) {
  return label.empty() ? "" : " \"" + printable(label) + "\"";
}

std::string token_kind(const SessionView& one) {
  if (one.share) return "shared link to " + printable(one.below);
  if (one.gateway) return "gateway credential";
  if (!one.access_key.empty()) return "access key " + one.access_key;
  return one.others == ForOthers::none ? "token" : "mount token";
}

}  // namespace

std::vector<std::string> ended_lines(const std::vector<SessionView>& ended) {
  std::vector<std::string> lines;
  for (const SessionView& one : ended) {
    lines.push_back("ended: " + token_kind(one) + label_text(one.label) + ", made " +
                    human_time(one.began_ms));
  }
  if (std::ranges::any_of(ended, [](const SessionView& one) { return !one.share; })) {
    lines.emplace_back(
        "programs that used these need new ones: dfsctl token create. The tokens of a service "
        "user (dfsctl user add --service) outlive the passwords of people.");
  }
  return lines;
}

std::string ended_json(const std::vector<SessionView>& ended) {
  std::string json;
  for (const SessionView& one : ended) json += (json.empty() ? "" : ",") + to_json(one);
  return "[" + json + "]";
}

std::string end_text(int64_t expires_ms) {
  return expires_ms == kNoEndMs ? "removed" : human_time(expires_ms);
}

std::string ending_text(const Ending& ending, int64_t now_ms) {
  const std::string when =
      (ending.ends_ms > now_ms ? " ends in " + span_text(ending.ends_ms - now_ms) + ", at "
                               : " ended at ") +
      human_time(ending.ends_ms);
  if (ending.session == 0) {
    return "the TLS certificate of the gateway at " + printable(ending.name) + when + "; renew it";
  }
  return (ending.kind == "token" ? "the token" : "the access key") + label_text(ending.name) +
         " of " + ending.user + when + "; replace it, then run: dfsctl token remove " +
         std::to_string(ending.session);
}

}  // namespace dfs::cli
