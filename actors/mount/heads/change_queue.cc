#include "actors/mount/heads/change_queue.h"

#include <algorithm>
#include <set>

#include "actors/client/transfers/client_packs.h"

namespace dfs::mount {

namespace {

constexpr size_t kChangeOverhead = 256;
constexpr size_t kAttributesBytes = 512 + 2 * kAclEntriesMax * 32;
constexpr Duration kBatchDelay = std::chrono::milliseconds(250);
constexpr Duration kOpenAgain = std::chrono::seconds(5);
constexpr Duration kTicketPause = std::chrono::seconds(1);
constexpr size_t kLostPathsLogged = 1024;

bool same_user(const Caller& a, const Caller& b) {
  return a.named == b.named && a.uid == b.uid && a.gid == b.gid && a.groups == b.groups;
}

}  // namespace

Task<bool> ChangeQueue::open() {
  if (bus_.now() < opens_after_) co_return is_open();
  opens_after_ = bus_.now() + kOpenAgain;
  const Result<bool> packs = DFS_AWAIT(session_.client().workbench().packs->are_on());
  has_packs_ = packs && *packs;
  const Result<ChangesCommitted> reply = DFS_AWAIT(session_.ask(CommitChanges{holder()}));
  if (reply && !is_open()) {
    stream_ = reply->stream;
    batches_ = last_made_ = 0;
    numbers_ = reply->numbers;
    note_stream();
  }
  co_return is_open();
}

// The heads forget an idle stream a day after its session.
void ChangeQueue::session_ended() {
  if (empty()) stream_ = 0;
  note_stream();
}

bool ChangeQueue::has_room() const {
  if (empty()) return true;
  return size() < kChangesMax && bytes_ < kBytesMax && bus_.now() - queued_.front().since < kAgeMax;
}

Task<void> ChangeQueue::make_room() {
  while (!has_room()) DFS_AWAIT(reach(applied() + 1));
}

// The heads keep more numbers ready than the queue has places.
Ino ChangeQueue::next_inode() const {
  for (const InodeRange& range : numbers_) {
    if (range.end > last_made_ + 1) return std::max(range.first, last_made_ + 1);
  }
  return 0;
}

void ChangeQueue::push(PendingChange change) {
  if (change.change.type == Type::MakeInode) last_made_ = change.change.ino;
  ++last_;
  for (const Ino ino : change.touched) touched_[ino] = last_;
  size_t bytes = kChangeOverhead + change.change.request.bytes.size();
  if (const auto& writes = change.writes) {
    bytes += kChangeOverhead + writes->content.bytes.size() + 32 * writes->ranges.size() +
             8 * writes->as.groups.size();
  }
  bytes_ += bytes;
  queued_.push_back({std::move(change), bus_.now(), bytes});
  note(queued_.back());
  send_if_due();
}

bool ChangeQueue::join(const ChangeInode& change, int64_t time_ms, size_t event_bytes) {
  if (size() == sent_ || !queued_.back().writes) return false;
  Waiting& last = queued_.back();
  CommitWrites& writes = *last.writes;
  if (writes.file.in != change.at.in || !same_user(writes.as, change.as) ||
      writes.then.size() == kAttributeChangesMax) {
    return false;
  }
  writes.then.emplace_back(change).as = {};
  writes.then_ms = time_ms;
  const bool has_lists = change.given.acl.size() + change.given.default_acl.size() > 3;
  const size_t bytes = has_lists ? kAttributesBytes : 2 * kChangeOverhead;
  last.bytes += bytes;
  bytes_ += bytes;
  last.event_bytes += event_bytes;
  note(last);
  return true;
}

ChangeQueue::Number ChangeQueue::needed_for(Ino ino) const {
  const auto found = touched_.find(ino);
  return std::max(before_all_, found == touched_.end() ? 0 : found->second);
}

Task<void> ChangeQueue::reach(Number number) {
  if (applied() >= number) co_return;
  wanted_ = std::max(wanted_, number);
  send_if_due();
  while (applied() < number) DFS_AWAIT(changed_.wait());
}

bool ChangeQueue::is_due() const {
  return !empty() && (wanted_ > applied() || size() >= kBatchChangesMax ||
                      bytes_ >= (makes_packs() ? kPackBytes : kBatchBytesMax) ||
                      bus_.now() - queued_.front().since >= kBatchDelay);
}

void ChangeQueue::send_if_due() {
  if (sending_ || empty()) return;
  if (is_due()) return scope_.spawn(send());
  if (timer_ != 0) return;
  timer_ = bus_.after(queued_.front().since + kBatchDelay - bus_.now(), [this] {
    timer_ = 0;
    send_if_due();
  });
}

Task<void> ChangeQueue::send() {
  sending_ = true;
  while (is_due()) {
    const Result<ChangesCommitted> reply = DFS_AWAIT(send_batch());
    reply ? confirm(*reply) : lose_all(reply.error());
    changed_.notify();
  }
  sending_ = false;
  send_if_due();
}

// Only the word of the heads on the batch itself ends this. A new ticket may come at any time.
Task<Result<ChangesCommitted>> ChangeQueue::commit(CommitChanges batch) {
  while (true) {
    batch.holder = holder();
    Result<ChangesCommitted> reply = DFS_AWAIT(session_.ask(batch, {}, sent_as_));
    if (reply.code() == Code::login_needed) {
      DFS_AWAIT(sleep(bus_, kTicketPause));
    } else if (!is_retryable(reply.code()) ||
               (reply.code() == Code::stale_map && !batch.packs.empty())) {
      co_return reply;
    }
  }
}

void ChangeQueue::confirm(const ChangesCommitted& reply) {
  ++batches_;
  numbers_ = reply.numbers;
  std::set<Ino> changed;
  for (size_t i = 0; i < size(); ++i) {
    Waiting& each = queued_[i];
    if (i < sent_) {
      changed.insert(each.touched.begin(), each.touched.end());
    } else if (each.is_of_inode() && changed.contains(each.touched.front())) {
      each.change.victim_version = reply.receipt.index;
      note(each);
    }
  }
  for (; sent_ > 0; --sent_) {
    const Waiting done = std::move(queued_.front());
    queued_.pop_front();
    bytes_ -= done.bytes;
    for (const Ino ino : done.touched) {
      const auto found = touched_.find(ino);
      if (found != touched_.end() && found->second == applied()) touched_.erase(found);
    }
    // The margin is for the time of the writes behind a commit.
    on_applied(done, reply, std::abs(reply.time_ms - done.change.time_ms) < kWriterClockMs / 4 * 3);
  }
  note_stream();
}

void ChangeQueue::lose_all(const Error& error) {
  bus_.log(Level::error,
           "the heads refused queued changes; this mount takes no change until dfsctl mount resume",
           {{"changes", size()}, {"why", error.describe()}});
  for (size_t i = 0; i < size() && i < kLostPathsLogged; ++i) {
    bus_.log(Level::error, "a change was lost", {{"path", queued_[i].path}});
  }
  state_ = Error{Code::io_error, "queued changes were lost: " + error.describe()};
  std::vector<Ino> touched;
  for (const auto& [ino, number] : std::exchange(touched_, {})) touched.push_back(ino);
  queued_.clear();
  bytes_ = sent_ = 0;
  stream_ = 0;
  opens_after_ = {};
  note_stream();
  on_lost(touched);
}

}  // namespace dfs::mount
