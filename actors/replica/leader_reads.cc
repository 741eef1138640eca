#include "actors/replica/leader_reads.h"

#include <utility>

namespace dfs {

Error LeaderReads::many_reads() {
  return {Code::busy, "many reads are waiting already; ask again shortly", {}, 10};
}

void LeaderReads::read(Go go) {
  if (const auto refused = seat_.refusal(); !refused) return go(refused);
  if (const auto index = seat_.core().lease_read(seat_.now());
      index && *index <= applied_.index()) {
    return go({});
  }
  if (waiting() >= tools_.settings.proposals_max) return go(many_reads());
  const auto id = seat_.core().begin_read(seat_.now());
  if (!id) return go(id.error());
  asked_.emplace(*id, std::move(go));
  tools_.loop.pump();
}

void LeaderReads::answer() {
  for (const raft::Read& read : seat_.core().take_reads()) {
    const auto asked = asked_.extract(read.id);
    if (asked.empty()) continue;
    if (read.confirmed) {
      confirmed_.emplace(read.index, std::move(asked.mapped()));
    } else {
      asked.mapped()(seat_.not_leader());
      if (!seat_.running()) return;
    }
  }
  while (!confirmed_.empty() && confirmed_.begin()->first <= applied_.index()) {
    const auto ready_read = confirmed_.extract(confirmed_.begin());
    ready_read.mapped()({});
    if (!seat_.running()) return;
  }
}

std::vector<LeaderReads::Go> LeaderReads::take_all() {
  std::vector<Go> all;
  for (auto& [id, go] : asked_) all.push_back(std::move(go));
  for (auto& [index, go] : confirmed_) all.push_back(std::move(go));
  asked_.clear();
  confirmed_.clear();
  return all;
}

}  // namespace dfs
