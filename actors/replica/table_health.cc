#include "actors/replica/table_health.h"

#include <optional>

namespace dfs {

namespace {

// A follower applies nothing for so long after it found damage or got an offer. The leader's
// snapshot must not be older than the table that it replaces.
constexpr Duration kOfferPatience = std::chrono::seconds(30);
constexpr Duration kHandOverAgain = std::chrono::seconds(2);

}  // namespace

void TableHealth::notice_damage() {
  if (installation_.replacing) return;
  if (damage_.empty()) {
    if (const std::optional<Error> found = tools_.table.damage()) found_damage(*found);
  }
  // The core hands over only to a member that is well. Any is better than one that cannot apply.
  if (!stalled_ || !seat_.running() || !seat_.core().established() || seat_.core().transferring()) {
    return;
  }
  if (seat_.now() < hand_over_after_) return;
  hand_over_after_ = seat_.now() + kHandOverAgain;
  (void)seat_.core().transfer(seat_.now(), 0);
}

void TableHealth::found_damage(const Error& why) {
  if (!damage_.empty()) return;
  damage_ = why.text.substr(0, why.text.find("; "));  // its advice is for a member that is alone
  await_snapshot();
  tools_.bus.log(Level::error, "the table is damaged",
                 {{"why", damage_}, {"applied", applied_.index()}});
  listener_.damaged();
}

void TableHealth::table_failed(const Error& why) {
  const bool rotted = why.code == Code::corrupt || tools_.table.damage();
  if (!rotted || !seat_.others_vote()) return tools_.loop.fail(why);
  const auto alive = tools_.loop.shared_from_this();
  stalled_ = true;
  seat_.core().applied(applied_.index());
  found_damage(why);
  if (seat_.running() && seat_.leads()) listener_.cannot_lead();
}

void TableHealth::give_up(const std::string& why) {
  stalled_ = true;
  damage_ = why;
  listener_.damaged();
}

void TableHealth::await_snapshot() {
  applies_after_ = seat_.now() + kOfferPatience;
}

bool TableHealth::table_replaced() {
  stalled_ = false;
  return !std::exchange(damage_, {}).empty();
}

bool TableHealth::applies() const {
  if (damage_.empty()) return true;
  if (stalled_ || installation_.fetch) return false;
  return seat_.core().role() == raft::Role::leader || seat_.now() >= applies_after_;
}

}  // namespace dfs
