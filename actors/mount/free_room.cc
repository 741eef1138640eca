#include "actors/mount/free_room.h"

namespace dfs::mount {

namespace {
constexpr Duration kWatchedFor = std::chrono::minutes(1);
}

bool FreeRoom::is_watched(const GetRoom& question) const {
  return watched_ && watched_->question.ino == question.ino &&
         watched_->question.as.uid == question.as.uid;
}

bool FreeRoom::is_fresh() const {
  return common_.bus.now() - watched_->told < common_.settings.attributes_last &&
         watched_->index >= common_.heads.last_change() && common_.heads.queue.empty();
}

Task<RoomReply> FreeRoom::of(Who who, Ino ino, Duration deadline) {
  const GetRoom question{ino, who.as};
  const bool may_watch = !common_.settings.is_exact() && common_.heads.leases.waits_for_news();
  SystemCall call = SystemCall::other;
  if (may_watch && who.pid != 0) call = DFS_AWAIT(common_.kernel.call_of(who.pid));
  const Instant asked = common_.bus.now();
  if (call == SystemCall::fstatfs && is_watched(question) && is_fresh() &&
      common_.heads.covered(ino) != nullptr) {
    watched_->asked = asked;
    co_return watched_->room;
  }
  const LogIndex index = common_.session.known_index();
  const Result<RoomReply> reply = DFS_AWAIT(common_.session.ask(question, deadline));
  if (!reply) co_return last_;
  if (ino == common_.session.opened().root.ino) last_ = *reply;
  if (call == SystemCall::fstatfs) watched_ = {question, *reply, asked, asked, index};
  co_return *reply;
}

void FreeRoom::prepare(RenewMount& request) {
  if (watched_ && common_.bus.now() - watched_->asked > kWatchedFor) watched_.reset();
  if (watched_) request.room = {watched_->question};
}

void FreeRoom::hear(const RenewMount& request, const RenewMountReply& reply) {
  if (request.room.empty() || reply.room.empty() || !is_watched(request.room.front())) return;
  watched_->room = reply.room.front();
  watched_->told = common_.bus.now();
  watched_->index = reply.index;
}

}  // namespace dfs::mount
