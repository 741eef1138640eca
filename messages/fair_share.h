// Many limits are for a whole gateway or cluster. No single party may use one up. A party is a
// user, or else a role, a pool or the address of a client.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>

namespace dfs {

// Whether a party that has `own` of `all` may take more. It may have three times as much as is
// still free. So the first party gets three quarters of `most`, and the next one three quarters of
// the rest.
constexpr bool has_fair_share(uint64_t own, uint64_t all, uint64_t most) {
  return all < most && own / 3 < most - all;
}

// Counts what each party has of one limit. Neither it nor its seats are thread-safe.
class FairShares {
 public:
  // It counts as long as a copy of it lives. It may outlive the FairShares.
  using Seat = std::shared_ptr<const void>;

  uint64_t all() const { return counts_->all; }
  uint64_t of(const std::string& party) const {
    const auto found = counts_->by_party.find(party);
    return found == counts_->by_party.end() ? 0 : found->second;
  }

  // Checks no limit. `amount` is above 0.
  Seat count(const std::string& party, uint64_t amount = 1) {
    return std::make_shared<const Counted>(counts_, party, amount);
  }
  // Null if the party has its share of `most`.
  Seat take(const std::string& party, uint64_t most) {
    return has_fair_share(of(party), all(), most) ? count(party) : nullptr;
  }
  // For a queue on a hot path. Its first eighth is free: it gives null seats, and does not call
  // `find_party`. That eighth then counts against each party. Nothing if the party has its share.
  template <class FindParty>
  std::optional<Seat> join_queue(uint64_t length, uint64_t most, FindParty find_party) {
    if (length < most / 8) return Seat();
    const std::string party = find_party();
    const uint64_t own = of(party);
    if (!has_fair_share(own == 0 ? 0 : own + most / 8, length, most)) return std::nullopt;
    return count(party);
  }

 private:
  using ByParty = std::map<std::string, uint64_t>;
  struct Counts {
    ByParty by_party;
    uint64_t all = 0;
  };

  class Counted {
   public:
    Counted(std::shared_ptr<Counts> counts, const std::string& party, uint64_t amount)
        : counts_(std::move(counts)),
          own_(counts_->by_party.try_emplace(party).first),
          amount_(amount) {
      own_->second += amount_;
      counts_->all += amount_;
    }
    ~Counted() {
      counts_->all -= amount_;
      own_->second -= amount_;
      if (own_->second == 0) counts_->by_party.erase(own_);
    }
    Counted(const Counted&) = delete;
    Counted& operator=(const Counted&) = delete;

   private:
    const std::shared_ptr<Counts> counts_;
    const ByParty::iterator own_;
    const uint64_t amount_;
  };

  std::shared_ptr<Counts> counts_ = std::make_shared<Counts>();
};

}  // namespace dfs
