// factor status|add|confirm|remove|reset|demand|waive

#include <unistd.h>

#include "actors/client/ask.h"
#include "cli/commands.h"
#include "cli/commands/with_code.h"
#include "messages/teams/second_factor.h"

namespace dfs::cli {

namespace {

constexpr int kFirstCodeTries = 3;

struct FactorOptions {
  std::string user;
  std::string password_file;
};

Result<FactorState> send_factor(Context& context, const ManageFactor& request) {
  if (const char* why = request.invalid()) return Error{Code::usage, why};
  return context.session().run<FactorState>(
      [&](Client& client) { return ask_monitor(client, request); });
}

// Each line has two rows. A terminal gets black on white, whatever its own colours are.
void print_qr_picture(Context& context, const std::vector<std::string>& rows) {
  constexpr const char* kBlocks[] = {" ", "▀", "▄", "█"};
  const auto is_dark = [&](size_t y, size_t x) {
    return y < rows.size() && x < rows[y].size() && rows[y][x] == '1';
  };
  for (size_t y = 0; y < rows.size(); y += 2) {
    std::string line;
    for (size_t x = 0; x < rows[y].size(); ++x) {
      line += kBlocks[(is_dark(y, x) ? 1 : 0) + (is_dark(y + 1, x) ? 2 : 0)];
    }
    context.print(::isatty(STDOUT_FILENO) != 0 ? "\x1b[30;107m" + line + "\x1b[0m" : line);
  }
}

void print_factor_offer(Context& context, const FactorState& offer) {
  if (context.json()) {
    JsonLine line;
    line.add("command", context.command).add("secret", offer.secret).add("uri", offer.uri);
    context.print(line.str());
    return;
  }
  print_qr_picture(context, offer.picture);
  context.print("scan the picture with an authenticator app, or type this secret: " + offer.secret);
}

int tell_factor(Context& context, const Result<FactorState>& state) {
  if (!state) return context.fail("", state.error());
  if (context.json()) {
    JsonLine line;
    line.add("command", context.command).add("on", state->on).add("demanded", state->demanded);
    if (!state->recovery.empty()) line.raw("recovery", json_texts(state->recovery));
    context.print(line.add("recovery_left", uint64_t{state->recovery_left}).str());
    return context.status();
  }
  const std::string left = std::to_string(state->recovery_left);
  context.print(state->on ? "the second factor is on; codes for recovery: " + left
                          : "the second factor is off");
  for (const std::string& code : state->recovery) context.print("  " + code);
  if (!state->recovery.empty()) context.say("they are shown only now; each works once");
  context.print(state->demanded ? "administrators need one" : "administrators need none");
  return context.status();
}

int take_factor(Context& context, const Result<FactorState>& state) {
  const int status = tell_factor(context, state);
  if (!state) return status;
  const Result<void> kept = context.keep_ticket(state->log_in);
  return kept ? status : context.fail("", kept.error());
}

Result<FactorState> confirm_with(Context& context, PasswordSource& source, ManageFactor request) {
  request.action = FactorAction::confirm;
  DFS_VALUE(request.code, source.next("code of the app"));
  return send_factor(context, request);
}

int add_own_factor(Context& context, PasswordSource& source, ManageFactor request, bool asks) {
  const Result<FactorState> offer = send_factor(context, request);
  if (!offer) return context.fail("", offer.error());
  print_factor_offer(context, *offer);
  if (!asks) {
    context.say("the factor is not on yet; go on with: dfsctl factor confirm " + request.user);
    return context.status();
  }
  request.secret = offer->secret;
  for (int tries = 1;; ++tries) {
    const Result<FactorState> state = confirm_with(context, source, request);
    const bool is_wrong = !state && state.error().has_reason(reason::kCode);
    if (!is_wrong || tries == kFirstCodeTries) return take_factor(context, state);
    context.say(state.error().text);
  }
}

int manage_factor(Context& context, const FactorOptions& options, FactorAction action) {
  ManageFactor request{action, options.user};
  const auto send = [&](const ManageFactor& whole) { return send_factor(context, whole); };
  if (!request.takes_password()) return tell_factor(context, send(request));
  PasswordSource source(options.password_file);
  const Result<std::string> password = source.next("password of " + options.user);
  if (!password) return context.fail("", password.error());
  request.password.bytes = *password;
  if (action == FactorAction::remove) return tell_factor(context, with_code(source, request, send));
  if (action == FactorAction::begin) {
    return add_own_factor(context, source, request, options.password_file.empty());
  }
  const Result<std::string> secret = source.next("secret");
  if (!secret) return context.fail("", secret.error());
  request.secret = *secret;
  return take_factor(context, confirm_with(context, source, request));
}

void declare_factor_commands(Command dfsctl) {
  Command factor =
      dfsctl.add_group("factor", "a second factor for log-ins", {"dfsctl factor add ada"});
  const auto add = [&](const std::string& name, FactorAction action, const char* summary,
                       const std::string& lines = "") {
    const bool has_user = !lines.empty() || action == FactorAction::reset;
    Command command =
        factor.add(name, summary, {"dfsctl factor " + name + (has_user ? " ada" : "")});
    FactorOptions& options = command.runs(manage_factor, action);
    if (has_user) command.option("user", options.user, "the name").required();
    if (lines.empty()) return;
    command.option("--password-file", options.password_file,
                   "file with " + lines + "; - for stdin");
  };
  add("status", FactorAction::show, "whether you have one");
  add("add", FactorAction::begin, "show a QR code for your app, and turn it on", "the password");
  add("confirm", FactorAction::confirm, "turn it on, after add with a file",
      "three lines: password, secret, code");
  add("remove", FactorAction::remove, "remove your own", "two lines: password, code");
  add("reset", FactorAction::reset, "remove that of another user, as an administrator");
  add("demand", FactorAction::demand, "let no local administrator log in without one");
  add("waive", FactorAction::waive, "demand it no longer");
}
const Registration kFactorCommands(Section::access, {"factor"}, declare_factor_commands);

}  // namespace

}  // namespace dfs::cli
