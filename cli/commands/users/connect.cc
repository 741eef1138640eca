// connect

#include <unistd.h>

#include <cstdlib>
#include <iostream>

#include "broker/head_book.h"
#include "cli/commands.h"
#include "cli/commands/with_code.h"
#include "cli/local/broker_doors.h"
#include "cli/local/client_file.h"
#include "cli/local/introduction.h"
#include "cli/parsing/endpoints.h"
#include "cli/terminal/passwords.h"

namespace dfs::cli {

namespace {

constexpr int kUsualBrokerPort = 7000;
constexpr Duration kGreetingMax = std::chrono::seconds(10);

struct ConnectChoice {
  std::string address;
  std::string user;
  std::string password_file;
  std::string fingerprint;
  std::string key;
  bool system = false;
};

bool can_ask(const Context& context) {
  return isatty(STDIN_FILENO) != 0 && !context.json();
}

std::string answer_to(const std::string& question) {
  std::cerr << question << std::flush;
  std::string answer;
  std::getline(std::cin, answer);
  return answer;
}

Result<std::string> key_with_fingerprint(const std::vector<std::string>& keys,
                                         const std::string& fingerprint) {
  for (const std::string& key : keys) {
    if (has_fingerprint(key, fingerprint)) return key;
  }
  return Error{Code::denied,
               "the cluster's key has the fingerprint " + fingerprint_of(keys.front()) + ", not " +
                   fingerprint +
                   "; this is another cluster, or a forged answer. Check the address"};
}

Result<std::string> confirmed_key(const Context& context, const std::string& key) {
  const std::string fingerprint = fingerprint_of(key);
  if (!can_ask(context)) {
    return Error{
        Code::usage,
        "the cluster's key has the fingerprint " + fingerprint +
            "; compare it with the one that the server prints, and give it as --fingerprint"};
  }
  std::cerr << "The cluster's key has the fingerprint " << fingerprint << ".\n";
  const std::string answer = answer_to("Does the server print the same? [yes/no] ");
  if (answer == "yes" || answer == "y") return key;
  return Error{Code::denied, "you did not confirm the key, so nothing was changed"};
}

// Returns what the cluster says of itself, after it has proved a key that the user trusts.
Result<ClusterCard> find_cluster(const Context& context, const ConnectChoice& choice) {
  ClusterCard known;
  DescribeCluster question;
  bool is_trusted = true;
  if (choice.address.starts_with(kInvitationPrefix) || choice.address.starts_with('@')) {
    DFS_VALUE(const Invitation invitation, read_invitation(choice.address));
    known = {invitation.brokers, invitation.cluster_keys};
    question.token = invitation.token;
  } else if (const Endpoint broker = parse_address(choice.address, kUsualBrokerPort);
             broker.port < 1) {
    return Error{Code::usage,
                 "give HOST or HOST:PORT of a server, or an invitation; the port is that of the "
                 "setting listen, not that of the console"};
  } else if (!choice.key.empty()) {
    known = {{broker.text()}, {choice.key}};
  } else {
    DFS_VALUE(known, ask_greeter(broker.text(), std::min(context.options.timeout, kGreetingMax)));
    is_trusted = false;
  }
  if (!choice.fingerprint.empty() || !is_trusted) {
    DFS_VALUE(const std::string key,
              choice.fingerprint.empty()
                  ? confirmed_key(context, known.cluster_keys.front())
                  : key_with_fingerprint(known.cluster_keys, choice.fingerprint));
    known.cluster_keys = {key};
  }
  DFS_VALUE(ClusterCard card, describe_cluster(known, question, context.options.timeout));
  if (any_accepts(card.brokers, std::min(context.options.timeout, kGreetingMax))) return card;
  return Error{
      Code::unavailable,
      "this machine reaches the cluster, but not the address that the cluster announces, " +
          card.brokers.front() + "; use that network, or give the servers --advertise"};
}

Result<TicketReply> log_in_at(Context& context, const ClusterCard& card,
                              const ConnectChoice& choice) {
  std::string user = choice.user;
  if (user.empty() && can_ask(context)) user = answer_to("user [admin]: ");
  if (user.empty()) user = kAdminName;
  PasswordSource source(choice.password_file);
  DFS_VALUE(const std::string password, source.next("password of " + user));
  const LogIn request{user, {password}};
  if (const char* why = request.invalid()) return Error{Code::usage, why};
  context.options.brokers = card.brokers;
  context.options.security_options = {false, card.cluster_keys};
  DFS_VALUE(context.options.security, client_security(context.options.security_options));
  // A restore may have brought back a key that this client had stopped trusting.
  open_head_book(card.brokers, context.options.security.get(), {context.options.ticket_directory})
      ->forget_keys();
  return log_in_with_code(context, source, request);
}

int connect_client(Context& context, const ConnectChoice& choice) {
  if (context.in_shell)
    return context.fail("", {Code::usage, "leave the shell first; it stays with its cluster"});
  const std::string file = choice.system ? kSystemClientFile : user_client_file();
  if (file.empty())
    return context.fail("", {Code::usage, "HOME is not set; set it, or give --system"});
  const Result<ClusterCard> card = find_cluster(context, choice);
  if (!card) return context.fail("", card.error());
  const Result<TicketReply> session = log_in_at(context, *card, choice);
  if (!session) return context.fail("", session.error());
  Result<void> kept = write_client_file(file, *card, "# The settings of dfsctl and of mounts.");
  if (kept) kept = context.keep_ticket(*session);
  if (!kept) return context.fail("", kept.error());
  const std::string fingerprint = fingerprint_of(card->cluster_keys.front());
  if (context.json()) {
    JsonLine line;
    line.add("command", context.command).add("user", session->user).add("settings", file);
    context.print(
        line.add("fingerprint", fingerprint).add("must_change", session->must_change).str());
  } else {
    context.print("connected to the cluster with the fingerprint " + fingerprint +
                  "\nlogged in as " + session->user + "; the settings are in " + file);
  }
  if (session->must_change)
    context.say("this password is a first one; choose your own with: dfsctl passwd");
  if (std::getenv("DFS_CONFIG") != nullptr)
    context.warn("DFS_CONFIG has priority over these settings; run: unset DFS_CONFIG");
  return context.status();
}

void declare_connect_command(Command dfsctl) {
  Command command =
      dfsctl.add("connect", "set up this client for a cluster, and log in",
                 {"dfsctl connect 192.168.1.10", "dfsctl connect zdfs1-… --user ada"});
  ConnectChoice& choice = command.local().runs(connect_client);
  command
      .option("ADDRESS", choice.address,
              "HOST[:PORT] of a server, an invitation, or @FILE with one")
      .required();
  command.option("--user", choice.user, "who logs in; else it asks, or takes admin");
  command.option("--password-file", choice.password_file,
                 "file with the password, - for stdin; else it is asked for");
  command.option("--fingerprint", choice.fingerprint,
                 "of the cluster's key; else it asks you to confirm it");
  command.option("--key", choice.key, "the cluster's key itself, from cluster.pub");
  command.flag("--system", choice.system, "write /etc/zdfs/client.conf, for all users");
}
const Registration kConnectCommand(Section::access, {"connect"}, declare_connect_command);

}  // namespace

}  // namespace dfs::cli
