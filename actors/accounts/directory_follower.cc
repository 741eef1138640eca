#include "actors/accounts/directory_follower.h"

#include <algorithm>

#include "actors/accounts/teams/admission.h"
#include "messages/reasons.h"

namespace dfs::lock {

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

bool is_witness(const UserRow& user) {
  return user.source == kLdapSource && !user.left && !user.awaited && !user.locked;
}

// Adds the directory's users of one page. Returns the key of the next page, or an empty text.
Result<std::string> scan_followed(Table& table, const std::string& from,
                                  std::vector<FollowedUser>& found) {
  const std::string prefix = keys::user("");
  std::string next;
  size_t seen = 0;
  DFS_CHECK(Rows(table).scan(from, after_prefix(prefix), [&](auto key, auto value) {
    if (++seen > kUsersScannedAtOnce) {
      next = key;
      return false;
    }
    const auto user = decode<UserRow>(value);
    if (!user || user->source != kLdapSource) return true;
    found.push_back(
        {std::string(key.substr(prefix.size())), is_witness(*user) ? user->login_ms + 1 : 0});
    return true;
  }));
  return next;
}

void choose_witnesses(std::vector<FollowedUser>& users, Witnesses& witnesses) {
  const size_t count = std::min(users.size(), Witnesses::kMax);
  std::ranges::partial_sort(users, users.begin() + static_cast<ptrdiff_t>(count), std::greater(),
                            &FollowedUser::login_ms);
  for (size_t i = count; i-- > 0;) {
    if (users[i].login_ms != 0) witnesses.add(users[i].name);
  }
}

// One question to the directory, with the rows as they were before it.
struct Inquiry {
  std::vector<UserRow> rows;
  std::vector<Sought> users;
  std::vector<Sought> witnesses;
  Findings findings;
};

Result<Inquiry> inquiry_about(Table& table, const std::vector<std::string>& names,
                              const Witnesses& witnesses) {
  Rows rows(table);
  Inquiry inquiry;
  for (const std::string& name : names) {
    DFS_VALUE(auto user, rows.get<UserRow>(keys::user(name)));
    if (!user || user->source != kLdapSource) continue;
    inquiry.users.push_back({name, user->subject, user->left || user->awaited});
    inquiry.rows.push_back(std::move(*user));
  }
  for (const std::string& name : witnesses.names()) {
    DFS_VALUE(const auto user, rows.get<UserRow>(keys::user(name)));
    if (user && is_witness(*user)) inquiry.witnesses.push_back({name, user->subject});
  }
  return inquiry;
}

Result<bool> is_news(Table& table, const Command& entry, const FollowPerson& command) {
  PendingRows trial(table, entry, 1, kActor);
  DFS_CHECK(follow_person(trial, command));
  Batch changes;
  trial.commit(changes);
  return !changes.changes().empty();
}

Task<void> pass_outcome(Task<Result<void>> flow, std::function<void(Result<void>)> then) {
  Result<void> outcome = DFS_AWAIT(std::move(flow));
  then(std::move(outcome));
}

}  // namespace

bool DirectoryFollower::may_follow() const {
  return service_.serving() && !stopping_ && replica_.level() >= kServersLevel &&
         !(host_.is_recovering && host_.is_recovering());
}

void DirectoryFollower::follow_directory_after(Duration pause) {
  cancel_timer();
  if (stopping_ || !settings_.outside.directory) return;
  follow_timer_ = bus_.after(pause, [this] {
    may_follow() ? scope_.spawn(follow_directory()) : follow_directory_after(kFollowSoon);
  });
}

Task<void> DirectoryFollower::follow_directory() {
  const uint64_t in = service_.reigns;
  std::vector<FollowedUser> users;
  for (std::string from = keys::user(""); !from.empty();) {
    const Result<std::string> next = scan_followed(table_, from, users);
    from = next ? *next : "";
    DFS_AWAIT(sleep(bus_, Duration::zero()));
    if (in != service_.reigns) co_return;
  }
  choose_witnesses(users, witnesses_);
  std::optional<Error> failure;
  size_t absences = 0;
  for (size_t at = 0; at < users.size() && absences < kAbsencesOfRound && may_follow();) {
    std::vector<std::string> names;
    while (at < users.size() && names.size() < kUsersAskedAtOnce) names.push_back(users[at++].name);
    const Result<void> followed = DFS_AWAIT(follow_users(names));
    if (in != service_.reigns) co_return;
    absences = !followed && followed.error().has_reason(reason::kProviderAway) ? absences + 1 : 0;
    if (!followed && absences == 0) failure = followed.error();
  }
  if (failure) {
    bus_.log(Level::warn, "some users do not follow the directory", {{"error", failure->text}});
  }
  follow_directory_after(settings_.outside.follow_period);
}

// It goes on after a failure with one user, and returns that failure in the end.
Task<Result<void>> DirectoryFollower::follow_users(std::vector<std::string> names) {
  const auto inquiry = std::make_shared<Inquiry>();
  DFS_CO_VALUE(*inquiry, inquiry_about(table_, names, witnesses_));
  if (inquiry->users.empty() || !settings_.outside.directory) co_return Result<void>();
  const std::function<Result<void>()> question =
      [inquiry, directory = settings_.outside.directory]() -> Result<void> {
    DFS_VALUE(inquiry->findings, directory->look_up(inquiry->users, inquiry->witnesses));
    return {};
  };
  DFS_AWAIT_OK(server_.ask(question));
  Result<void> outcome;
  for (size_t i = 0; i < inquiry->users.size(); ++i) {
    const Result<Person>& found = inquiry->findings[i];
    const std::string& name = inquiry->users[i].name;
    if (found.code() == Code::not_found) {
      outcome = outside_refusal(reason::kIdentity, name + ": " + found.error().text);
    }
    if (!found) continue;
    // A part of an answer brings nobody back.
    if (inquiry->rows[i].left && !found->lack.empty() && !found->knows_groups) continue;
    Rows rows(table_);
    DFS_CO_VALUE(const FollowPerson news,
                 news_of(rows, name, inquiry->rows[i],
                         normal_person(*found, kLdapSource, settings_.outside)));
    const Result<void> logged = DFS_AWAIT(log_if_news(news));
    if (!logged) outcome = logged;
  }
  co_return outcome;
}

Task<Result<void>> DirectoryFollower::log_if_news(FollowPerson command) {
  if (!may_follow()) co_return service_.not_serving();
  Command entry;
  entry.type = command.kType;
  entry.body = encode(command);
  DFS_CO_VALUE(const bool changes, is_news(table_, entry, command));
  if (!changes) co_return Result<void>();
  Completion<Result<Outcome>> applied;
  replica_.propose(std::move(entry), applied.fire());
  const Result<Outcome> outcome = co_await applied;
  if (!outcome) co_return outcome.error();
  if (outcome->type != Type::Error) co_return Result<void>();
  DFS_CO_VALUE(const ErrorReply refusal, decode<ErrorReply>(outcome->body));
  co_return refusal.to_error();
}

// A log-in has shown that the person may no longer come in.
Task<void> DirectoryFollower::follow_leaver(Person person) {
  Rows rows(table_);
  const auto name = known_user(rows, person);
  if (!name || !*name) co_return;
  if (person.source == kLdapSource) {
    // The directory may have lost the group of all users, so the witnesses have a say.
    const std::vector<std::string> names(1, **name);
    (void)DFS_AWAIT(confirm_users(names));
    co_return;
  }
  const auto user = rows.require<UserRow>(keys::user(**name));
  if (!user) co_return;
  const auto news = news_of(rows, **name, *user, std::move(person));
  if (news) (void)DFS_AWAIT(log_if_news(*news));
}

Task<Result<void>> DirectoryFollower::confirm_users(std::vector<std::string> names) {
  if (!settings_.outside.directory || !may_follow()) co_return Result<void>();
  Completion<Result<void>> first;
  const Bus::TimerId patience =
      bus_.after(kConfirmPatience, [fire = first.fire()] { fire(Result<void>()); });
  scope_.spawn(pass_outcome(follow_users(names), first.fire()));
  const Result<void> followed = co_await first;
  bus_.cancel(patience);
  if (!followed && !followed.error().has_reason(reason::kProviderAway)) co_return followed;
  for (const std::string& name : names) {
    DFS_CO_VALUE(const auto user, Rows(table_).get<UserRow>(keys::user(name)));
    if (!user || !user->left) continue;
    co_return outside_refusal(
        reason::kIdentity, name + " has left " + user->source + ", and gets no token, key or link");
  }
  co_return Result<void>();
}

void DirectoryFollower::when_confirmed(const Envelope& envelope, const IssueToken& token,
                                       std::function<void(const Envelope&)> then) {
  std::vector<std::string> names(1, token.origin.user);
  if (token.user != token.origin.user) names.push_back(token.user);
  scope_.spawn(pass_outcome(
      confirm_users(std::move(names)),
      [this, origin = origin_of(envelope), then = std::move(then)](const Result<void>& confirmed) {
        confirmed ? then(origin) : service_.refuse(origin, confirmed.error());
      }));
}

void DirectoryFollower::reset() {
  cancel_timer();
  follow_timer_ = 0;
  witnesses_ = Witnesses();
}

}  // namespace dfs::lock
