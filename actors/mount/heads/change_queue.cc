#include "actors/mount/heads/change_queue.h"

#include <algorithm>

#include "actors/client/transfers/client_packs.h"
#include "actors/mount/heads/dependents.h"
#include "messages/reasons.h"

namespace dfs::mount {

namespace {

constexpr size_t kChangeOverhead = 256;
constexpr size_t kAttributesBytes = 768 + 2 * kAclEntriesMax * 32;
constexpr Duration kBatchDelay = std::chrono::milliseconds(250);
constexpr Duration kOpenAgain = std::chrono::seconds(5);
constexpr Duration kDrainLasts = std::chrono::seconds(5);

bool same_user(const Caller& a, const Caller& b) {
  return a.named == b.named && a.uid == b.uid && a.gid == b.gid && a.groups == b.groups;
}

// A restore has taken the stream or one of its batches, or the ticket is another user's.
bool ends_stream(const Error& error) {
  return error.code == Code::expired ||
         (error.code == Code::denied && error.has_reason(reason::kTicket));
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

void ChangeQueue::drain() {
  drains_until_ = bus_.now() + kDrainLasts;
  wanted_ = last_;
  send_if_due();
}

bool ChangeQueue::has_room(const Growth& more, const Allowance& allowance) const {
  if (growth_.bytes + more.bytes > allowance.bytes) return false;
  if (growth_.files + more.files > allowance.files) return false;
  if (empty()) return true;
  return size() < kChangesMax && bytes_ < kBytesMax && bus_.now() - queued_.front().since < kAgeMax;
}

// The heads keep more numbers ready than the queue has places.
Ino ChangeQueue::next_inode() const {
  for (const InodeRange& range : numbers_) {
    if (range.end > last_made_ + 1) return std::max(range.first, last_made_ + 1);
  }
  return 0;
}

void ChangeQueue::count(const Waiting& change, bool arrives) {
  const auto apply = [&](auto& sum, uint64_t part) { sum = arrives ? sum + part : sum - part; };
  apply(bytes_, change.bytes);
  apply(growth_.bytes, change.growth.bytes);
  apply(growth_.files, change.growth.files);
}

void ChangeQueue::add(Waiting change) {
  if (change.change.type == Type::MakeInode) last_made_ = std::max(last_made_, change.change.ino);
  last_ = std::max(last_, change.number);
  for (const Ino ino : change.touched) touched_[ino] = change.number;
  count(change, true);
  queued_.push_back(std::move(change));
}

void ChangeQueue::push(PendingChange change) {
  size_t bytes = kChangeOverhead + change.change.request.bytes.size();
  if (const auto& writes = change.writes) {
    bytes += kChangeOverhead + writes->content.bytes.size() + 32 * writes->ranges.size() +
             8 * writes->as.groups.size();
  }
  const Number number = std::max(last_ + 1, session_.notebook.fresh_number());
  add({std::move(change), number, bus_.now(), bytes});
  note(queued_.back());
  send_if_due();
}

bool ChangeQueue::join(const ChangeInode& change, const PendingChange& alone) {
  if (empty() || queued_.back().number <= sent_ || !queued_.back().writes) return false;
  Waiting& last = queued_.back();
  CommitWrites& writes = *last.writes;
  if (writes.file.in != change.at.in || !same_user(writes.as, change.as) ||
      writes.then.size() == kAttributeChangesMax) {
    return false;
  }
  writes.then.emplace_back(change).as = {};
  writes.then_ms = alone.change.time_ms;
  const bool has_lists = change.given.acl.size() + change.given.default_acl.size() > 3;
  count(last, false);
  last.bytes += has_lists ? kAttributesBytes : 3 * kChangeOverhead;
  last.event_bytes += alone.event_bytes;
  // A quota counts the file once, whoever owns it.
  last.growth = {std::max(last.growth.bytes, alone.growth.bytes),
                 std::max(last.growth.files, alone.growth.files)};
  count(last, true);
  note(last);
  return true;
}

bool ChangeQueue::has_set_times_of(const InodeInfo& inode) const {
  const auto sets_them = [&](const Waiting& each) {
    if (inode.type == FileType::directory) {
      return !each.is_of_inode() && std::ranges::contains(each.touched, inode.ino);
    }
    return each.subject() == inode.ino && (each.writes || each.change.type == Type::MakeInode);
  };
  return touches(inode.ino) && std::any_of(queued_.rbegin(), queued_.rend(), sets_them);
}

ChangeQueue::Number ChangeQueue::needed_for(Ino ino) const {
  const auto found = touched_.find(ino);
  return std::max(before_all_, found == touched_.end() ? 0 : found->second);
}

// Only a stall from now on counts. The user may just have logged in again.
Task<Result<void>> ChangeQueue::reach(Number number) {
  if (empty() || first() > number) co_return Result<void>();
  const uint64_t stalls = stalls_;
  wanted_ = std::max(wanted_, number);
  send_if_due();
  while (!empty() && first() <= number) {
    if (stalls_ != stalls && !stall_) co_return stall_;
    DFS_AWAIT(changed_.wait());
  }
  co_return Result<void>();
}

Task<void> ChangeQueue::await(Number number) {
  while (!empty() && first() <= number) (void)DFS_AWAIT(reach(number));
}

std::vector<std::string> ChangeQueue::troubles() const {
  std::vector<std::string> all;
  if (!stall_) all.push_back("queued changes wait: " + stall_.error().text);
  for (const auto& [pool, failed] : packs_.failures()) {
    all.push_back("the pool " + (pool.empty() ? "default" : pool) +
                  " has not taken the last upload: " + failed.why);
  }
  return all;
}

bool ChangeQueue::is_due() const {
  return !empty() && (wanted_ >= first() || size() >= kBatchChangesMax ||
                      bytes_ >= (has_packs_ ? kPackBytes : kBatchBytesMax) ||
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
    if (bus_.now() - queued_.front().since >= kBatchDelay) ++timed_batches_;
    DFS_AWAIT(send_batch());
    changed_.notify();
  }
  sending_ = false;
  send_if_due();
}

// The heads may have applied an earlier form of the batch, with other changes than the last one.
void ChangeQueue::confirm(const ChangesCommitted& reply, Number last) {
  if (reply.last != 0) last = reply.last;
  ++batches_;
  numbers_ = reply.numbers;
  sent_ = 0;
  batch_changes_ = std::min(2 * batch_changes_, kBatchChangesMax);
  note_stream();
  std::vector<PendingChange> done;
  for (; !empty() && first() <= last; queued_.pop_front()) {
    Waiting& each = queued_.front();
    count(each, false);
    for (const Ino ino : each.touched) {
      const auto found = touched_.find(ino);
      if (found != touched_.end() && found->second == each.number) touched_.erase(found);
    }
    done.push_back(std::move(each));
  }
  on_batch(reply);
  for (const PendingChange& each : done) {
    // The margin is for the time of the writes behind a commit.
    on_applied(each, reply, std::abs(reply.time_ms - each.change.time_ms) < kWriterClockMs / 4 * 3);
  }
}

// A quota refuses the batch as a whole. Smaller batches then find the change that does not fit.
void ChangeQueue::take_refusal(const Batch& batch, std::optional<size_t> culprit,
                               const Error& error) {
  if (culprit) return refuse(*culprit, error);
  if (ends_stream(error)) return refuse_all(error);
  if (batch.changes == 1) return refuse(0, error);
  batch_changes_ = batch.changes / 2;
}

void ChangeQueue::refuse(size_t culprit, const Error& why) {
  Dependents dependents;
  std::vector<PendingChange> lost;
  std::deque<Waiting> all = std::exchange(queued_, {});
  touched_.clear();
  bytes_ = 0;
  growth_ = {};
  for (size_t i = 0; i < all.size(); ++i) {
    if (i != culprit && !dependents.includes(all[i])) {
      add(std::move(all[i]));
      continue;
    }
    dependents.add_lost(all[i]);
    lost.push_back(std::move(all[i]));
  }
  all.clear();
  note_stream();
  on_refused(lost, why);
}

void ChangeQueue::refuse_all(const Error& why) {
  std::vector<PendingChange> lost(std::make_move_iterator(queued_.begin()),
                                  std::make_move_iterator(queued_.end()));
  queued_.clear();
  touched_.clear();
  bytes_ = sent_ = stream_ = 0;
  growth_ = {};
  opens_after_ = {};
  note_stream();
  on_refused(lost, why);
}

void ChangeQueue::give_up(const Error& why) {
  if (empty()) return;
  scope_.clear();
  sending_ = false;
  refuse_all(why);
  changed_.notify();
}

}  // namespace dfs::mount
