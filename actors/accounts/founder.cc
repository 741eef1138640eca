#include "actors/accounts/founder.h"

#include "actors/accounts/machine/commands.h"
#include "actors/accounts/passwords/first_password.h"

namespace dfs::lock {

namespace {

constexpr Duration kFoundAgain = std::chrono::seconds(1);
constexpr Duration kLookAgain = std::chrono::milliseconds(200);
constexpr Duration kTellAgain = std::chrono::minutes(1);

}  // namespace

void Founder::begin() {
  if (service_.founded()) return serve_();
  if (has_taken_over_() || host_.is_new()) {
    scope_.spawn(found());
    return;
  }
  if (!told_waiting_ || bus_.now() - *told_waiting_ >= kTellAgain) {
    told_waiting_ = bus_.now();
    bus_.log(Level::info,
             "waiting for the users and locks of the earlier version: start its heads with this "
             "one; where `dfsd lock` has a process of its own, start that, too");
  }
  timer_ = bus_.after(kLookAgain, [this] { begin(); });
}

// The first leader of a new cluster does this; should it end before, the next one.
Task<void> Founder::found() {
  const uint64_t in = service_.reigns;
  founding_ = true;
  if (first_password_.empty()) {
    first_password_ = new_first_password(settings_.random_bytes);
    // Told before it is of any use: should this head die in between, it founds again with another.
    if (settings_.founding) settings_.founding(first_password_);
  }
  Result<PasswordHash> hash = DFS_AWAIT(passwords_.hash_of(first_password_));
  if (in != service_.reigns) co_return;
  if (!hash) {
    found_later(hash.error());
    co_return;
  }
  const SignKeys keys = make_sign_keys(settings_.random_bytes(kSeedBytes));
  FoundUsers command;
  command.cluster = host_.cluster();
  command.secret.bytes = keys.secret;
  command.verify_key.bytes = keys.verify_key;
  command.password = std::move(*hash);
  command.sign_up = settings_.sign_up;
  service_.propose(command, [this, cluster = command.cluster](const Result<Outcome>& outcome) {
    if (!outcome) return found_later(outcome.error());
    first_password_.clear();
    bus_.log(Level::info, "users founded", {{"cluster", cluster}});
    serve_();
    end_founding();
  });
}

void Founder::found_later(const Error& why) {
  command_failed("FoundUsers", why);
  timer_ = bus_.after(kFoundAgain, [this] {
    end_founding();
    if (!stopping_) scope_.spawn(found());
  });
}

void Founder::end_founding() {
  founding_ = false;
  for (const auto& then : std::exchange(after_founding_, {})) then();
}

void Founder::after_founding(std::function<void()> then) {
  if (!founding_) return then();
  after_founding_.push_back(std::move(then));
}

void Founder::reset() {
  cancel_timer();
  timer_ = 0;
  told_waiting_.reset();
}

}  // namespace dfs::lock
