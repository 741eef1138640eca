// Log-ins by LDAP and by OpenID Connect. The leader asks the outside server; the log gets the
// result.
#include <charconv>

#include "actors/accounts/outside/name_forms.h"
#include "actors/accounts/teams/admission.h"
#include "actors/lock/lock_state.h"
#include "messages/crypto/hashes.h"
#include "messages/crypto/ticket_text.h"
#include "messages/doors/relayed.h"
#include "messages/reasons.h"

namespace dfs {

namespace {

constexpr int64_t kOidcLogInMs = 600'000;  // from the begin to the provider's answer
constexpr size_t kBrowserSecretBytes = 32;

// The same for a request and its repetitions.
template <Message M>
std::string repetition_key(const Envelope& origin, const M& request) {
  const Header& header = origin.header;
  return hash_bytes(HashKind::sha256,
                    header.from + " " + std::to_string(header.request) + " " + encode(request));
}

// The ties follow from the browser's secret, the time and a key that all heads have. So a leader
// stores nothing for a log-in that has only begun, and the next leader can finish it.
Result<lock::OidcTies> oidc_ties(Table& table, const std::string& secret, int64_t begun_ms) {
  Rows rows(table);
  DFS_VALUE(const auto all, rows.require<lock::UsersRow>(lock::keys::users()));
  DFS_VALUE(const auto signing, rows.require<lock::KeyRow>(lock::keys::ticket_key(all.key)));
  const std::string key = hmac_sha256(signing.secret.bytes, "zdfs oidc 1");
  const std::string begun = std::to_string(begun_ms);
  const auto tie = [&](const std::string& name) {
    return ticket_text(hmac_sha256(key, name + " " + begun + " " + secret));
  };
  return lock::OidcTies{begun + "." + tie("state"), tie("nonce"), tie("verifier")};
}

Error no_provider() {
  return Error{Code::not_found,
               "this cluster has no log-in by OpenID Connect; log in with a password"};
}

}  // namespace

bool Lock::State::asks_directory(const std::string& user) {
  if (!settings.outside.directory) return false;
  const auto row = Rows(table).get<lock::UserRow>(lock::keys::user(user));
  return row && (!*row || (*row)->source == kLdapSource);
}

Task<lock::Vouched> Lock::State::ask_outside(Envelope origin, std::string user,
                                             lock::OutsideServer& server,
                                             std::function<lock::Vouched()> question) {
  if (replica.level() < lock::kTeamsLevel) {
    co_return lock::outside_refusal(reason::kProviderAway,
                                    "some heads run an earlier version, which has only local "
                                    "users; upgrade all heads");
  }
  const lock::RelayedLogIn who{source_of(origin.header), relayed_client(origin.header.from), user};
  const bool relayed = !who.client.empty();
  const Instant began = bus.now();
  if (relayed) {
    const Duration wait = reign.relayed.wait(who, began);
    if (wait > Duration::zero()) co_return relayed_must_wait(wait);
    reign.relayed.attempt(who, began);
  } else {
    const Duration wait =
        std::max(reign.users.wait(user, began), reign.sources.wait(who.gateway, began));
    if (wait > Duration::zero()) co_return must_wait(wait);
    if (!user.empty()) reign.users.attempt(user, began);
    reign.sources.attempt(who.gateway, began);
  }
  const auto person = std::make_shared<lock::Person>();
  Result<void> asked = DFS_AWAIT(server.ask([person, question]() -> Result<void> {
    DFS_VALUE(*person, question());
    return {};
  }));
  if (asked && person->left) {
    const char* const source = &server == &directory_server ? kLdapSource : kOidcSource;
    DFS_AWAIT(follow_leaver(lock::normal_person(*person, source, settings.outside)));
    asked = lock::outside_refusal(reason::kIdentity, person->remark + "; ask an administrator");
  }
  // A server that is away says nothing about the user, so that attempt does not count.
  if (asked.code() == Code::denied && !asked.error().has_reason(reason::kProviderAway)) {
    reign.denials.add("login-failed", user,
                      relayed ? who.client + " via " + who.gateway : who.gateway, "log-in");
    note_denials();
  } else if (relayed) {
    reign.relayed.succeeded(who, bus.now());
  } else {
    asked ? reign.users.succeeded(user) : reign.users.give_back(user, began);
    reign.sources.give_back(who.gateway, began);
  }
  if (!asked) co_return asked.error();
  co_return std::move(*person);
}

void Lock::State::admit(const Envelope& origin, const lock::Vouched& person, const char* source,
                        uint64_t answer_number) {
  if (!person) return refuse(origin, person.error());
  if (!serving()) return refuse(origin, not_serving());
  lock::log_gaps(bus, *person);
  const lock::Person normal = lock::normal_person(*person, source, settings.outside);
  Rows rows(table);
  Result<lock::AdmitUser> admission = replica.level() >= lock::kPeopleLevel
                                          ? lock::admission_of(rows, normal)
                                          : lock::admission_by_name(rows, normal);
  if (!admission) return refuse(origin, admission.error());
  lock::AdmitUser& command = *admission;
  const auto row = rows.get<lock::UserRow>(lock::keys::user(command.user));
  if (row && !*row && host.prepare_user) {
    if (auto ready = host.prepare_user(); !ready) return refuse(origin, ready.error());
  }
  if (normal.source == kLdapSource) reign.witnesses.add(command.user);
  command.source = source;
  command.answer = answer_number;
  command.session = fresh_session();
  command.lasts_ms = ticket_ms();
  command.renewed_ms = settings.outside.log_in_lasts / std::chrono::milliseconds(1);
  command.from = source_of(origin.header);
  command.now_ms = replica.time_ms();
  propose_grant(origin, command.user, command.kType, encode(command));
}

Task<void> Lock::State::log_in_by_directory(Envelope origin, LogIn request) {
  const lock::RelayedLogIn who{source_of(origin.header), relayed_client(origin.header.from),
                               lock::normal_outside_name(request.user)};
  // A file manager repeats an old password. The directory gets that once a minute, or it would lock
  // the account.
  if (reign.guess_salt.empty()) reign.guess_salt = settings.random_bytes(kSaltBytes);
  const auto minute = bus.now().time_since_epoch() / std::chrono::minutes(1);
  const std::string guess = hmac_sha256(
      reign.guess_salt, "ldap " + std::to_string(minute) + " " + request.password.bytes);
  if (!who.client.empty() && reign.relayed.has_failed(who, guess)) {
    refuse(origin, wrong_password());
    co_return;
  }
  const std::function<lock::Vouched()> question = [directory = settings.outside.directory,
                                                   request] {
    return directory->check(request.user, request.password.bytes);
  };
  lock::Vouched person = DFS_AWAIT(repeated.once(
      repetition_key(origin, request), ask_outside(origin, who.user, directory_server, question)));
  if (!person && person.error().has_reason(reason::kPassword)) {
    if (!who.client.empty()) reign.relayed.failed(who, guess);
    // The refusal takes as long as that of a local user.
    (void)DFS_AWAIT(hash_of(request.password.bytes));
    person = wrong_password();
  }
  admit(origin, person, kLdapSource);
}

void Lock::State::on(const Envelope& envelope, const BeginOidcLogIn&) {
  if (!settings.outside.provider) return refuse(envelope, no_provider());
  scope.spawn(begin_oidc(origin_of(envelope)));
}

Task<void> Lock::State::begin_oidc(Envelope origin) {
  const auto begun = std::make_shared<OidcLogInBegun>();
  begun->console = settings.outside.console;
  begun->secret = ticket_text(settings.random_bytes(kBrowserSecretBytes));
  const Result<lock::OidcTies> ties = oidc_ties(table, begun->secret, replica.time_ms());
  if (!ties) {
    refuse(origin, ties.error());
    co_return;
  }
  const std::function<Result<void>()> question = [begun, provider = settings.outside.provider,
                                                  ties]() -> Result<void> {
    DFS_VALUE(begun->url, provider->address(*ties));
    return {};
  };
  const Result<void> asked = DFS_AWAIT(provider_server.ask(question));
  answer_with(origin, asked ? Result<OidcLogInBegun>(*begun) : asked.error());
}

void Lock::State::on(const Envelope& envelope, const FinishOidcLogIn& request) {
  if (!settings.outside.provider) return refuse(envelope, no_provider());
  scope.spawn(finish_oidc(origin_of(envelope), request));
}

Task<lock::Vouched> Lock::State::ask_provider(Envelope origin, FinishOidcLogIn request) {
  int64_t begun_ms = 0;
  std::from_chars(request.state.data(), request.state.data() + request.state.size(), begun_ms);
  DFS_CO_VALUE(const lock::OidcTies ties, oidc_ties(table, request.secret, begun_ms));
  if (!same_secret(ties.state, request.state)) {
    deny(origin, {}, "an answer of OpenID Connect with a wrong state");
    co_return lock::outside_refusal(
        reason::kAnswer, "this answer belongs to no log-in that this browser began; log in again");
  }
  const int64_t now_ms = replica.time_ms();
  if (now_ms - begun_ms > kOidcLogInMs) {
    co_return lock::outside_refusal(reason::kAnswer,
                                    "the log-in began more than ten minutes ago; log in again");
  }
  const std::function<lock::Vouched()> question = [provider = settings.outside.provider, request,
                                                   ties, now_ms] {
    return provider->redeem(request.code, ties, now_ms);
  };
  co_return DFS_AWAIT(ask_outside(origin, {}, provider_server, question));
}

Task<void> Lock::State::finish_oidc(Envelope origin, FinishOidcLogIn request) {
  const lock::Vouched person =
      DFS_AWAIT(repeated.once(repetition_key(origin, request), ask_provider(origin, request)));
  admit(origin, person, kOidcSource, read_u64(hash_bytes(HashKind::sha256, request.state), 0) | 1);
}

}  // namespace dfs
