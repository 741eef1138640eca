// signup login logout passwd whoami

#include "cli/commands.h"
#include "cli/commands/users/homes.h"
#include "cli/commands/with_code.h"
#include "cli/local/ticket_store.h"
#include "cli/terminal/passwords.h"
#include "cli/views/tokens_view.h"
#include "messages/ticket.h"

namespace dfs::cli {

namespace {

struct LoginOptions {
  std::string user;
  std::string password_file;
  bool print_ticket = false;
  bool everywhere = false;
};

// Says who is logged in now; `home` is the directory that was made for them, if any.
int greet(Context& context, const TicketReply& session, bool print_ticket,
          const std::string& home) {
  if (print_ticket) {
    context.print(ticket_text(session.ticket.bytes));
    return context.status();
  }
  if (context.json()) {
    JsonLine line;
    line.add("command", context.command).add("user", session.user);
    line.add("role", name_of(session.role)).add("expires_ms", session.expires_ms);
    if (!home.empty()) line.add("home", home);
    if (!session.ended.empty()) line.raw("ended", ended_json(session.ended));
    context.print(line.add("must_change", session.must_change).str());
    return context.status();
  }
  context.print("logged in as " + session.user + " (" + name_of(session.role) + ") until " +
                human_time(session.expires_ms) +
                (session.must_change
                     ? "; this password is a first one, choose your own with: dfsctl passwd"
                     : ""));
  if (!home.empty()) context.print("your directory is " + home);
  return context.status();
}

int take(Context& context, const TicketReply& session, bool print_ticket,
         const std::string& home = {}) {
  if (!print_ticket) {
    if (auto kept = context.keep_ticket(session); !kept) return context.fail("", kept.error());
  }
  return greet(context, session, print_ticket, home);
}

// Runs a flow with the ticket of this session.
template <class T>
Result<T> run_as(Context& context, const TicketReply& session,
                 std::function<Task<Result<T>>(Client&)> flow) {
  const auto show = [&](const std::string& ticket) {
    context.session().post([ticket](Client& client) { client.set_ticket(ticket); });
  };
  const std::string before = context.ticket();
  show(session.ticket.bytes);
  Result<T> result = context.session().run<T>(std::move(flow));
  show(before);
  return result;
}

Result<Home> own_home(Context& context, const TicketReply& session) {
  return run_as<Home>(context, session,
                      [&](Client& client) { return claim_home(client, session.user); });
}

// The name is taken. If an earlier signup took it and made no home, this one finishes that.
int finish_sign_up(Context& context, const LoginOptions& options, const Blob& password,
                   const Error& taken) {
  const auto session = context.session().run<TicketReply>([&](Client& client) {
    return client.log_in({options.user, password});
  });
  if (!session) return context.fail("", taken);
  const Result<Home> home = own_home(context, *session);
  if (home) return take(context, *session, options.print_ticket, home->path);
  if (is_passing(home.error())) return fail_without_home(context, options.user, home.error());
  (void)run_as<LogOutReply>(context, *session,
                            [](Client& client) { return client.log_out(false); });
  return context.fail("", taken);
}

// Without a home the user is logged in all the same.
int welcome(Context& context, const LoginOptions& options, const TicketReply& session) {
  const Result<Home> home = own_home(context, session);
  take(context, session, options.print_ticket, home ? home->path : std::string());
  if (home) return context.status();
  if (is_passing(home.error())) return fail_without_home(context, options.user, home.error());
  context.say(why_no_home(session.user, home.error()));
  return context.status();
}

int log_in(Context& context, const LoginOptions& options, bool sign_up) {
  PasswordSource source(options.password_file);
  const std::string prompt = "password of " + options.user;
  auto password = sign_up ? source.next_new(prompt) : source.next(prompt);
  if (!password) return context.fail("", password.error());
  const Blob secret{*password};
  const char* const why =
      sign_up ? SignUp{options.user, secret}.invalid() : LogIn{options.user, secret}.invalid();
  if (why != nullptr) return context.fail("", Error{Code::usage, why});
  const auto enrol = [&](Client& client) { return client.sign_up({options.user, secret}); };
  auto session = sign_up ? context.session().run<TicketReply>(enrol)
                         : log_in_with_code(context, source, {options.user, secret});
  if (sign_up && session.code() == Code::exists) {
    return finish_sign_up(context, options, secret, session.error());
  }
  if (!session) return context.fail("", session.error());
  if (sign_up) return welcome(context, options, *session);
  if (session->source.empty()) return take(context, *session, options.print_ticket);
  const auto home = run_as<std::string>(
      context, *session, [&](Client& client) { return claim_missing_home(client, *session); });
  if (!home) context.say(why_no_home(session->user, home.error()));
  return take(context, *session, options.print_ticket, home ? *home : std::string());
}

int log_out(Context& context, const LoginOptions& options) {
  auto ended = context.session().run<LogOutReply>(
      [&](Client& client) { return client.log_out(options.everywhere); });
  // A session that is over is what was wanted.
  const bool over = ended || ended.code() == Code::login_needed;
  if (auto dropped = context.drop_ticket(); !dropped) return context.fail("", dropped.error());
  if (!over) return context.fail("", ended.error());
  if (context.json()) {
    context.print(JsonLine().add("command", context.command).str());
  } else {
    context.print("logged out");
  }
  return context.status();
}

int change_password(Context& context, const LoginOptions& options) {
  PasswordSource source(options.password_file);
  auto old_password = source.next("present password");
  if (!old_password) return context.fail("", old_password.error());
  auto new_password = source.next_new("new password");
  if (!new_password) return context.fail("", new_password.error());
  const ChangePassword request{Blob{*old_password}, Blob{*new_password}};
  if (const char* why = request.invalid()) {
    return context.fail("", Error{Code::usage, why});
  }
  auto session = with_code(source, request, [&](const ChangePassword& whole) {
    return context.session().run<TicketReply>(
        [&](Client& client) { return client.change_password(whole); });
  });
  if (!session) return context.fail("", session.error());
  if (!context.json()) {
    for (const std::string& line : ended_lines(session->ended)) context.say(line);
  }
  return take(context, *session, options.print_ticket);
}

int who_am_i(Context& context) {
  const std::string bytes = context.ticket();
  if (bytes.empty()) {
    return context.fail(
        "", Error{Code::login_needed, "nobody is logged in; log in with: dfsctl login USER"});
  }
  auto ticket = unverified_ticket(bytes);
  if (!ticket) return context.fail("", ticket.error());
  std::vector<std::string> groups;
  groups.reserve(ticket->groups.size());
  for (const uint32_t gid : ticket->groups) groups.push_back(context.users().group(gid));
  if (context.json()) {
    std::string fields = to_json(*ticket);
    context.print(fields.insert(fields.size() - 1, ",\"group_names\":" + json_texts(groups)));
    return context.status();
  }
  std::string line = ticket->user + ", " + name_of(ticket->role) + ", uid " +
                     std::to_string(ticket->uid) + ", gid " + std::to_string(ticket->gid);
  if (!groups.empty()) line += ", in " + printable(comma_list(groups));
  if (!ticket->below.empty()) line += ", only below " + Context::shown(ticket->below);
  if (ticket->read_only) line += ", only to read";
  context.print(line + ", until " + human_time(ticket->expires_ms));
  return context.status();
}

void add_login_options(Command command, bool sign_up) {
  LoginOptions& options = command.runs(log_in, sign_up);
  command.option("user", options.user, "the name").required();
  command.option("--password-file", options.password_file,
                 "file with the password, - for stdin; else it is asked for");
  command.flag("--print-ticket", options.print_ticket,
               "print the ticket, for DFS_TICKET, and keep it nowhere");
}

void declare_login_commands(Command dfsctl) {
  add_login_options(
      dfsctl.add("signup", "become a user, if sign-up is open", {"dfsctl signup ada"}), true);
  add_login_options(dfsctl.add("login", "say who you are, for the commands after it",
                               {"dfsctl login ada", "dfsctl login ada --password-file - < secret"}),
                    false);
  Command logout = dfsctl.add("logout", "end the session", {"dfsctl logout"});
  logout.flag("--everywhere", logout.runs(log_out).everywhere, "end all sessions of this user");
  Command passwd = dfsctl.add("passwd", "choose another password", {"dfsctl passwd"});
  passwd.option("--password-file", passwd.runs(change_password).password_file,
                "file with two lines, the present and the new one; - for stdin");
  dfsctl.add("whoami", "who is logged in, by the ticket here", {"dfsctl whoami"}).runs(who_am_i);
}
const Registration kLoginCommands(Section::access,
                                  {"signup", "login", "logout", "passwd", "whoami"},
                                  declare_login_commands);

}  // namespace

}  // namespace dfs::cli
