#include "actors/accounts/passwords/password_queue.h"

#include "actors/accounts/passwords/password_forms.h"

namespace dfs::lock {

namespace {

// Counts as long as it lives.
struct Counted {
  size_t& count;
  explicit Counted(size_t& c) : count(c) { ++count; }
  ~Counted() { --count; }
  Counted(const Counted&) = delete;
  Counted& operator=(const Counted&) = delete;
};

}  // namespace

template <class T>
Task<Result<T>> PasswordQueue::in_turn(std::string party, std::function<Result<T>()> work) {
  if (running_ >= running_max_) {
    const FairShares::Seat seat = waiting_.take(party, waiting_max_);
    if (!seat) {
      co_return Error{Code::busy, "many log in at this moment; ask again", {}, 500};
    }
    while (running_ >= running_max_) DFS_AWAIT(turn_over_.wait());
  }
  const auto outcome = std::make_shared<Result<T>>(Code::unavailable, "it was not done");
  auto turn = std::make_unique<Counted>(running_);
  const Result<void> ran = DFS_AWAIT(run(bus_, [outcome, work] { *outcome = work(); }));
  turn.reset();
  // Not from here: what whoever is next does may end this flow.
  bus_.cancel(wake_timer_);
  wake_timer_ = bus_.after(Duration::zero(), [this] { turn_over_.notify(); });
  if (!ran) co_return ran.error();
  co_return std::move(*outcome);
}

Task<Result<PasswordHash>> PasswordQueue::hash(std::string password, std::string salt,
                                               PasswordCost cost, std::string party) {
  return in_turn<PasswordHash>(std::move(party),
                               [password = std::move(password), salt = std::move(salt), cost] {
                                 return hash_password(normal_password(password), salt, cost);
                               });
}

Task<Result<bool>> PasswordQueue::fits(std::string password, PasswordHash hash, std::string party) {
  return in_turn<bool>(std::move(party), [password = std::move(password), hash = std::move(hash)] {
    Result<bool> right = false;
    for (const std::string& form : password_forms(password)) {
      right = dfs::fits(form, hash);
      if (!right || *right) break;
    }
    return right;
  });
}

}  // namespace dfs::lock
