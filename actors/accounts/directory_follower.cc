// The leader asks the directory about its users again: in rounds, and before it makes a token.
// Only news go into the log. An answer that is missing or in doubt changes nothing.
#include <algorithm>

#include "actors/accounts/teams/admission.h"
#include "actors/lock/lock_state.h"
#include "messages/reasons.h"

namespace dfs {

namespace {

constexpr size_t kUsersScannedAtOnce = 1000;
constexpr size_t kUsersAskedAtOnce = 16;
constexpr size_t kAbsencesOfRound = 3;  // in a row; then the round ends
constexpr Duration kFollowSoon = std::chrono::milliseconds(200);
// A client waits 10 s for its token. A later answer still takes effect.
constexpr Duration kConfirmPatience = std::chrono::seconds(5);

struct FollowedUser {
  std::string name;
  int64_t login_ms = 0;  // 0 for one who cannot be a witness
};

bool is_witness(const lock::UserRow& user) {
  return user.source == kLdapSource && !user.left && !user.awaited && !user.locked;
}

// Adds the directory's users of one page. Returns the key of the next page, or an empty text.
Result<std::string> scan_followed(Table& table, const std::string& from,
                                  std::vector<FollowedUser>& found) {
  const std::string prefix = lock::keys::user("");
  std::string next;
  size_t seen = 0;
  DFS_CHECK(Rows(table).scan(from, after_prefix(prefix), [&](auto key, auto value) {
    if (++seen > kUsersScannedAtOnce) {
      next = key;
      return false;
    }
    const auto user = decode<lock::UserRow>(value);
    if (!user || user->source != kLdapSource) return true;
    found.push_back(
        {std::string(key.substr(prefix.size())), is_witness(*user) ? user->login_ms + 1 : 0});
    return true;
  }));
  return next;
}

void choose_witnesses(std::vector<FollowedUser>& users, lock::Witnesses& witnesses) {
  const size_t count = std::min(users.size(), lock::Witnesses::kMax);
  std::ranges::partial_sort(users, users.begin() + static_cast<ptrdiff_t>(count), std::greater(),
                            &FollowedUser::login_ms);
  for (size_t i = count; i-- > 0;) {
    if (users[i].login_ms != 0) witnesses.add(users[i].name);
  }
}

// One question to the directory, with the rows as they were before it.
struct Inquiry {
  std::vector<lock::UserRow> rows;
  std::vector<lock::Sought> users;
  std::vector<lock::Sought> witnesses;
  lock::Findings findings;
};

Result<Inquiry> inquiry_about(Table& table, const std::vector<std::string>& names,
                              const lock::Witnesses& witnesses) {
  Rows rows(table);
  Inquiry inquiry;
  for (const std::string& name : names) {
    DFS_VALUE(auto user, rows.get<lock::UserRow>(lock::keys::user(name)));
    if (!user || user->source != kLdapSource) continue;
    inquiry.users.push_back({name, user->subject, user->left || user->awaited});
    inquiry.rows.push_back(std::move(*user));
  }
  for (const std::string& name : witnesses.names()) {
    DFS_VALUE(const auto user, rows.get<lock::UserRow>(lock::keys::user(name)));
    if (user && is_witness(*user)) inquiry.witnesses.push_back({name, user->subject});
  }
  return inquiry;
}

Result<bool> is_news(Table& table, const Command& entry, const lock::FollowPerson& command) {
  PendingRows trial(table, entry, 1, lock::kActor);
  DFS_CHECK(lock::follow_person(trial, command));
  Batch changes;
  trial.commit(changes);
  return !changes.changes().empty();
}

Task<void> pass_outcome(Task<Result<void>> flow, std::function<void(Result<void>)> then) {
  Result<void> outcome = DFS_AWAIT(std::move(flow));
  then(std::move(outcome));
}

}  // namespace

bool Lock::State::may_follow() const {
  return serving() && !stopping && replica.level() >= lock::kPeopleLevel &&
         !(host.is_recovering && host.is_recovering());
}

void Lock::State::follow_directory_after(Duration pause) {
  if (stopping) return;
  reign.follow_timer = bus.after(pause, [this] {
    may_follow() ? scope.spawn(follow_directory()) : follow_directory_after(kFollowSoon);
  });
}

Task<void> Lock::State::follow_directory() {
  const uint64_t in = reigns;
  std::vector<FollowedUser> users;
  for (std::string from = lock::keys::user(""); !from.empty();) {
    const Result<std::string> next = scan_followed(table, from, users);
    from = next ? *next : "";
    DFS_AWAIT(sleep(bus, Duration::zero()));
    if (in != reigns) co_return;
  }
  choose_witnesses(users, reign.witnesses);
  std::optional<Error> failure;
  size_t absences = 0;
  for (size_t at = 0; at < users.size() && absences < kAbsencesOfRound && may_follow();) {
    std::vector<std::string> names;
    while (at < users.size() && names.size() < kUsersAskedAtOnce) names.push_back(users[at++].name);
    const Result<void> followed = DFS_AWAIT(follow_users(names));
    if (in != reigns) co_return;
    absences = !followed && followed.error().has_reason(reason::kProviderAway) ? absences + 1 : 0;
    if (!followed && absences == 0) failure = followed.error();
  }
  if (failure) {
    bus.log(Level::warn, "some users do not follow the directory", {{"error", failure->text}});
  }
  follow_directory_after(settings.outside.follow_period);
}

// It goes on after a failure with one user, and returns that failure in the end.
Task<Result<void>> Lock::State::follow_users(std::vector<std::string> names) {
  const auto inquiry = std::make_shared<Inquiry>();
  DFS_CO_VALUE(*inquiry, inquiry_about(table, names, reign.witnesses));
  if (inquiry->users.empty()) co_return Result<void>();
  const std::function<Result<void>()> question =
      [inquiry, directory = settings.outside.directory]() -> Result<void> {
    DFS_VALUE(inquiry->findings, directory->look_up(inquiry->users, inquiry->witnesses));
    return {};
  };
  DFS_AWAIT_OK(directory_server.ask(question));
  Result<void> outcome;
  for (size_t i = 0; i < inquiry->users.size(); ++i) {
    const Result<lock::Person>& found = inquiry->findings[i];
    const std::string& name = inquiry->users[i].name;
    if (found.code() == Code::not_found) {
      outcome = lock::outside_refusal(reason::kIdentity, name + ": " + found.error().text);
    }
    if (!found) continue;
    // A part of an answer brings nobody back.
    if (inquiry->rows[i].left && !found->lack.empty() && !found->knows_groups) continue;
    Rows rows(table);
    DFS_CO_VALUE(const lock::FollowPerson news,
                 lock::news_of(rows, name, inquiry->rows[i],
                               lock::normal_person(*found, kLdapSource, settings.outside)));
    const Result<void> logged = DFS_AWAIT(log_if_news(news));
    if (!logged) outcome = logged;
  }
  co_return outcome;
}

Task<Result<void>> Lock::State::log_if_news(lock::FollowPerson command) {
  if (!may_follow()) co_return not_serving();
  Command entry;
  entry.type = command.kType;
  entry.body = encode(command);
  DFS_CO_VALUE(const bool changes, is_news(table, entry, command));
  if (!changes) co_return Result<void>();
  Completion<Result<Outcome>> applied;
  replica.propose(std::move(entry), applied.fire());
  const Result<Outcome> outcome = co_await applied;
  if (!outcome) co_return outcome.error();
  if (outcome->type != Type::Error) co_return Result<void>();
  DFS_CO_VALUE(const ErrorReply refusal, decode<ErrorReply>(outcome->body));
  co_return refusal.to_error();
}

// A log-in has shown that the person may no longer come in.
Task<void> Lock::State::follow_leaver(lock::Person person) {
  Rows rows(table);
  const auto name = lock::known_user(rows, person);
  if (!name || !*name) co_return;
  if (person.source == kLdapSource) {
    // The directory may have lost the group of all users, so the witnesses have a say.
    const std::vector<std::string> names(1, **name);
    (void)DFS_AWAIT(confirm_users(names));
    co_return;
  }
  const auto user = rows.require<lock::UserRow>(lock::keys::user(**name));
  if (!user) co_return;
  const auto news = lock::news_of(rows, **name, *user, std::move(person));
  if (news) (void)DFS_AWAIT(log_if_news(*news));
}

Task<Result<void>> Lock::State::confirm_users(std::vector<std::string> names) {
  if (!settings.outside.directory || !may_follow()) co_return Result<void>();
  Completion<Result<void>> first;
  const Bus::TimerId patience =
      bus.after(kConfirmPatience, [fire = first.fire()] { fire(Result<void>()); });
  scope.spawn(pass_outcome(follow_users(names), first.fire()));
  const Result<void> followed = co_await first;
  bus.cancel(patience);
  if (!followed && !followed.error().has_reason(reason::kProviderAway)) co_return followed;
  for (const std::string& name : names) {
    DFS_CO_VALUE(const auto user, Rows(table).get<lock::UserRow>(lock::keys::user(name)));
    if (!user || !user->left) continue;
    co_return lock::outside_refusal(
        reason::kIdentity, name + " has left " + user->source + ", and gets no token, key or link");
  }
  co_return Result<void>();
}

void Lock::State::when_confirmed(const Envelope& envelope, const lock::IssueToken& token,
                                 std::function<void(const Envelope&)> then) {
  std::vector<std::string> names(1, token.origin.user);
  if (token.user != token.origin.user) names.push_back(token.user);
  scope.spawn(pass_outcome(
      confirm_users(std::move(names)),
      [this, origin = origin_of(envelope), then = std::move(then)](const Result<void>& confirmed) {
        confirmed ? then(origin) : refuse(origin, confirmed.error());
      }));
}

}  // namespace dfs
