// tls status|on|off|authority|new-authority|set|unset|challenge|webroot

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <set>

#include "actors/client/ask.h"
#include "actors/client/cluster_settings.h"
#include "broker/config.h"
#include "broker/text_file.h"
#include "cli/commands.h"
#include "cli/terminal/programs.h"

namespace dfs::cli {

namespace {

struct TlsChoice {
  std::vector<std::string> names;
  std::string lasts;
  std::string chain;
  std::string key;
  std::string challenge;
  std::string webroot;
  std::vector<std::string> program;
};

std::string hook_variable(const char* name) {
  const char* const value = std::getenv(name);
  return value != nullptr ? value : "";
}

const char* tls_source_text(const std::string& source) {
  if (source == tls_source::kNone) return "off";
  return source == tls_source::kStored ? "on, with the stored certificate"
                                       : "on, with the authority of the cluster";
}

int print_tls_status(Context& context) {
  const auto status = context.session().run<TlsStatus>(
      [](Client& client) { return ask_monitor(client, GetTls()); });
  if (!status) return context.fail("", status.error());
  if (context.json()) {
    context.print(to_json(*status));
    return context.status();
  }
  context.print(std::string("tls        ") + tls_source_text(status->source));
  if (!status->fingerprint.empty()) context.print("authority  SHA-256 " + status->fingerprint);
  if (!status->names.empty()) context.print("names      " + comma_list(status->names));
  TextTable table({{"GATEWAY"}, {"CERTIFICATE"}, {"ENDS"}, {"NAMES"}});
  for (const TlsOfGateway& each : status->gateways) {
    table.add({printable(each.gateway), each.source,
               each.ends_ms == 0 ? "-" : human_time(each.ends_ms),
               each.names.empty() ? "-" : comma_list(each.names)});
  }
  const std::string text = table.str();
  context.print(text.substr(0, text.size() - 1));
  return context.status();
}

int print_tls_authority(Context& context) {
  const auto authority = context.session().run<TlsAuthority>(
      [](Client& client) { return ask_monitor(client, GetTlsAuthority()); });
  if (!authority) return context.fail("", authority.error());
  const std::string& pem = authority->certificate;
  context.print(context.json() ? to_json(*authority) : pem.substr(0, pem.rfind('\n')));
  return context.status();
}

int send_tls_change(Context& context, const ChangeTls& request, const std::string& done) {
  const auto remarks = context.session().run<std::vector<std::string>>(
      [&](Client& client) { return change_tls(client, request); });
  if (!remarks) return context.fail("", remarks.error());
  JsonLine line;
  line.add("command", context.command).raw("warnings", json_texts(*remarks));
  context.summary(context.json() ? line.str() : done);
  for (const std::string& remark : *remarks) context.warn(printable(remark));
  return context.status();
}

int turn_tls_on(Context& context, const TlsChoice& choice) {
  ChangeTls request{"on", choice.names};
  if (!choice.lasts.empty()) {
    const Result<Duration> lasts = parse_duration(choice.lasts);
    if (!lasts) return context.fail("--lasts", {Code::usage, lasts.error().text});
    request.lasts_ms =
        std::max<uint64_t>(1, static_cast<uint64_t>(*lasts / std::chrono::milliseconds(1)));
  }
  return send_tls_change(
      context, request,
      "the gateways speak HTTPS; for clients: dfsctl tls authority > zdfs-ca.crt");
}

Result<ChangeTls> read_tls_pair(TlsChoice choice) {
  if (choice.chain.empty()) {
    const std::string lineage = hook_variable("RENEWED_LINEAGE");
    choice.chain = lineage.empty() ? hook_variable("LEGO_CERT_PATH") : lineage + "/fullchain.pem";
    choice.key = lineage.empty() ? hook_variable("LEGO_CERT_KEY_PATH") : lineage + "/privkey.pem";
  }
  if (choice.chain.empty() || choice.key.empty())
    return Error{Code::usage, "give two files: the certificate with its chain, and its key"};
  ChangeTls request{"set"};
  DFS_VALUE(request.chain, read_text_file(choice.chain));
  DFS_VALUE(request.key.bytes, read_text_file(choice.key));
  return request;
}

int store_tls_pair(Context& context, const TlsChoice& choice) {
  const Result<ChangeTls> request = read_tls_pair(choice);
  if (!request) return context.fail("", request.error());
  return send_tls_change(context, *request, "the gateways serve the stored certificate");
}

int store_tls_challenge(Context& context, const TlsChoice& choice) {
  ChangeTls request{"challenge"};
  request.challenge =
      choice.challenge.empty() ? hook_variable("CERTBOT_VALIDATION") : choice.challenge;
  return send_tls_change(context, request, "the gateways answer the challenge for one hour");
}

// A gateway waits some seconds for a challenge that it does not know. So this is soon enough.
int watch_tls_webroot(Context& context, const TlsChoice& choice) {
  const auto allowed = context.session().run<TlsStatus>(
      [](Client& client) { return ask_monitor(client, GetTls()); });
  if (!allowed) return context.fail("", allowed.error());
  const std::string folder = choice.webroot + "/.well-known/acme-challenge";
  std::error_code failed;
  std::filesystem::create_directories(folder, failed);
  if (failed) return context.fail(folder, {Code::local_io, failed.message()});
  const Result<pid_t> child = start_program(choice.program);
  if (!child) return context.fail("", child.error());
  std::set<std::string> sent;
  const int status = wait_for_program(*child, [&] {
    for (const auto& entry : std::filesystem::directory_iterator(folder, failed)) {
      const Result<std::string> text = read_text_file(entry.path());
      const bool is_answer = text && text->starts_with(entry.path().filename().string() + ".");
      if (!is_answer || !sent.insert(*text).second) continue;
      const ChangeTls request{.action = "challenge",
                              .challenge = text->substr(0, text->find('\n'))};
      const auto stored = context.session().run<SettingsChanged>(
          [&](Client& client) { return ask_monitor(client, request); });
      if (!stored) context.fail(entry.path().string(), stored.error());
    }
    return context.interrupted();
  });
  return status != 0 ? status : context.status();
}

void declare_tls_commands(Command dfsctl) {
  Command tls = dfsctl.add_group("tls", "HTTPS for the console, REST, WebDAV and S3",
                                 {"dfsctl tls on", "dfsctl tls status"});
  const auto add_plain = [&](const std::string& action, const char* summary, const char* done) {
    tls.add(action, summary, {"dfsctl tls " + action}).runs([action, done](Context& context) {
      return send_tls_change(context, ChangeTls{action}, done);
    });
  };
  tls.add("status", "the certificate of each gateway", {"dfsctl tls status"})
      .runs(print_tls_status);
  Command on = tls.add("on", "let all gateways speak HTTPS, with certificates of the cluster",
                       {"dfsctl tls on", "dfsctl tls on --name files.example.org"});
  TlsChoice& own = on.runs(turn_tls_on);
  on.option("--name", own.names, "a further name or address; replaces each earlier --name")
      .repeatable();
  on.option("--lasts", own.lasts, "the life of each certificate; at first 30d");
  add_plain("off", "go back to plain HTTP", "the gateways speak plain HTTP");
  tls.add("authority", "print the certificate that clients must trust",
          {"dfsctl tls authority > zdfs-ca.crt"})
      .runs(print_tls_authority);
  add_plain("new-authority", "replace the authority; each client must trust the new one",
            "the cluster has a new authority; replace the old one on each client");
  Command set = tls.add("set", "store a certificate for all gateways, and turn TLS on",
                        {"dfsctl tls set fullchain.pem privkey.pem"});
  set.notes("As a hook of certbot or lego, it needs no arguments.");
  TlsChoice& pair = set.runs(store_tls_pair);
  set.option("CHAIN", pair.chain, "PEM file with the certificate and its chain");
  set.option("KEY", pair.key, "PEM file with its key");
  add_plain("unset", "remove the stored certificate; the cluster signs its own again",
            "the cluster stores no certificate");
  Command challenge = tls.add("challenge", "let all gateways answer a challenge of ACME (http-01)",
                              {"dfsctl tls challenge -- TOKEN.THUMBPRINT"});
  challenge.notes("As the --manual-auth-hook of certbot, it needs no argument.");
  challenge.option("ANSWER", challenge.runs(store_tls_challenge).challenge, "TOKEN.THUMBPRINT");
  Command webroot =
      tls.add("webroot", "run an ACME client; all gateways answer the challenges in its folder",
              {"dfsctl tls webroot acme -- lego -d example.org --http --http.webroot acme run"});
  TlsChoice& client = webroot.runs(watch_tls_webroot);
  webroot.option("FOLDER", client.webroot, "the local webroot of that client").required();
  webroot.option("COMMAND", client.program, "the client and its arguments, after --").required();
}
const Registration kTlsCommands(Section::cluster, {"tls"}, declare_tls_commands);

}  // namespace

}  // namespace dfs::cli
