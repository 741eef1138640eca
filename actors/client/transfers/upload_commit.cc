// The end of an upload: the commit, and sending blocks again whose groups changed meanwhile.
#include <algorithm>
#include <sstream>

#include "actors/client/transfers/upload.h"
#include "messages/encoding/crc32c.h"
#include "messages/reasons.h"

namespace dfs {

using std::chrono::milliseconds;

namespace {
constexpr uint32_t kCommitRoundsMax = 5;

// They may share a disk with nodes that are making room.
bool heads_are_full(const Error& error) {
  return error.code == Code::no_space && error.has_reason(reason::kHeadsFull);
}
}  // namespace

Task<Result<TransferReport>> Upload::finish() {
  DFS_AWAIT_OK(check_source());
  Error last;
  for (uint32_t round = 0; round < kCommitRoundsMax; ++round) {
    std::set<GroupId> again = thin_groups();
    if (again.empty()) {
      CommitFile request = commit_request();
      const Layout layout = request.layout;
      InodeInfo info;
      info.size = request.size;
      info.crc32c = request.crc32c;
      info.object = layout.object;
      info.block_bytes = layout.block_bytes;
      const Result<Answer<CommitFile>> answer = DFS_AWAIT(commit(std::move(request)));
      if (answer) co_return report_of(answer->message, info);
      // What was sent is worth a wait, unless it is little.
      if (heads_are_full(answer.error()) && size_ > kPartBytes && round + 1 < kCommitRoundsMax) {
        const Result<void> room = DFS_AWAIT(placement_.wait_for_room(answer.error()));
        if (room) continue;
      }
      if (answer.code() != Code::stale_map) co_return answer.error();
      last = answer.error();
      again = groups_refused(last);
    } else {
      last = {Code::stale_map, "too few nodes hold all blocks of a group"};
    }
    if (!seekable_) break;
    for (const GroupId group : again) placement_.mark_stale(group);
    std::vector<uint32_t> blocks = blocks_in(again);
    blocks_resent_ += static_cast<uint32_t>(blocks.size());
    DFS_AWAIT_OK(send_blocks(std::move(blocks)));
  }
  last.text = path_ + " was not changed: the cluster's groups changed during the upload (" +
              last.text + "); put it again";
  co_return last;
}

// Tells whoever leads that this upload is under way, until it ends. The source may be silent for
// any time, and a leader that does not hear of an upload gives its blocks up.
Task<void> Upload::keep_lease() {
  Duration pause = placement_.lease() / 3;
  while (pause > Duration::zero()) {
    DFS_AWAIT(sleep(transfer_.bench.bus, pause));
    const Result<RenewUploadsReply> answer =
        DFS_AWAIT(renew(placement_.object(), placement_.grant()));
    if (!answer) {
      pause = placement_.lease() / 12;  // the rest of the lease may suffice
      continue;
    }
    pause = milliseconds(answer->lease_ms) / 3;
    if (!answer->grants.empty() && !answer->grants.front().bytes.empty()) {
      placement_.renew_grant(answer->grants.front());
    }
    if (answer->lost.empty()) continue;
    transfer_.fail(Error{Code::expired,
                         "the cluster gave the upload of " + path_ +
                             " up, for it did not hear of it in time; what is there at " + path_ +
                             " was not changed: put it again",
                         {{"path", path_}}});
    co_return;
  }
}

LockWish Upload::lock_wish() const {
  LockWish wish;
  wish.target.path = path_;
  wish.wait = transfer_.options.lock.wait;
  wish.label = "put";
  wish.waiting = transfer_.options.lock.waiting;
  return wish;
}

Task<void> Upload::take_lock() {
  const Result<LockReply> reply = DFS_AWAIT(owner_.acquire(lock_wish()));
  if (!reply) {
    transfer_.fail(reply.error());
    co_return;
  }
  held_ = *reply;
  transfer_.changed.notify();
}

void Upload::begin_locking() {
  if (!std::exchange(locking_, true)) transfer_.scope.spawn(take_lock());
}

// Nothing waits for a lock that nobody else wants.
Task<Result<void>> Upload::pass_lock() {
  if (!locking_) co_return Result<void>();
  DFS_AWAIT(transfer_.until([this] { return held_.has_value(); }));
  co_return held_ ? Result<void>() : transfer_.error();
}

// The entry of the commit sees whether somebody has a lock. Then the upload takes its turn for one.
Task<Result<Answer<CommitFile>>> Upload::commit(CommitFile request) {
  if (commit_) {
    DFS_AWAIT_OK(commit_(std::move(request)));
    co_return Answer<CommitFile>();
  }
  const LockOptions& options = transfer_.options.lock;
  while (true) {
    DFS_AWAIT_OK(pass_lock());
    if (options.take) request.under = {true, owner_.name(), {}};
    if (held_) request.under.locks = {held_->lock};
    Result<Answer<CommitFile>> answer = DFS_AWAIT(transfer_.ask_monitor(request));
    const bool in_turn = answer.code() == Code::locked && options.wait > Duration::zero();
    if (!in_turn || locking_) co_return answer;
    begin_locking();
  }
}

CommitFile Upload::commit_request() const {
  CommitFile request;
  request.path = path_;
  request.size = compressor_ ? compressor_->content_bytes() : content_size_;
  request.mode = transfer_.options.mode;
  request.given = transfer_.options.given;
  request.expected_version = transfer_.options.expected_version;
  request.expected_ino = transfer_.options.expected_ino;
  request.edits = transfer_.options.edits;
  request.copies = placement_.copies_asked();
  request.grant = placement_.grant();
  request.layout.object = placement_.object();
  request.layout.block_bytes = placement_.block_bytes();
  request.layout.groups = placement_.home_groups();
  request.layout.code = placement_.plan().code;
  for (uint32_t i = 0; i < stored_.size(); ++i) {
    request.crc32c = crc32c_combine(request.crc32c, stored_[i].crc, stored_[i].length);
    if (stored_[i].group != placement_.home(i)) {
      request.layout.overrides.push_back({i, stored_[i].group});
    }
  }
  request.seal = seal();
  if (request.seal.changes_bytes()) {
    const uint32_t crc = compressor_ ? compressor_->content_crc() : sealed_->content_crc();
    // A checksum would give short content away to those who lack the customer's key.
    request.seal.crc32c = std::exchange(request.crc32c, customer_key_ ? 0 : crc);
  }
  request.writes = writes();
  return request;
}

// Per group: the nodes that hold every one of its blocks, and the oldest epoch that was written
// under, which is the one the monitor must still be content with.
std::vector<GroupWrites> Upload::writes() const {
  std::map<GroupId, GroupWrites> by_group;
  for (const Stored& block : stored_) {
    auto [found, first] = by_group.try_emplace(block.group);
    GroupWrites& writes = found->second;
    if (first) {
      writes = {block.group, block.epoch, block.nodes};
      continue;
    }
    writes.epoch = std::min(writes.epoch, block.epoch);
    if (placement_.plan().code.is_set()) {
      for (size_t slot = 0; slot < writes.nodes.size(); ++slot) {
        if (writes.nodes[slot] != block.nodes[slot]) writes.nodes[slot] = 0;
      }
      continue;
    }
    std::erase_if(writes.nodes, [&](NodeId node) {
      return std::find(block.nodes.begin(), block.nodes.end(), node) == block.nodes.end();
    });
  }
  std::vector<GroupWrites> all;
  for (auto& [group, writes] : by_group) all.push_back(std::move(writes));
  return all;
}

// Groups whose blocks were written to different members, so that too few hold all of them.
std::set<GroupId> Upload::thin_groups() const {
  std::set<GroupId> thin;
  for (const GroupWrites& writes : writes()) {
    if (placement_.copies_on(writes.nodes) < placement_.min_copies()) thin.insert(writes.group);
  }
  return thin;
}

// The groups a refused commit names in its cause; all of the file's when it names none of them.
std::set<GroupId> Upload::groups_refused(const Error& error) const {
  std::set<GroupId> groups;
  for (const Stored& block : stored_) groups.insert(block.group);
  const auto cause = error.cause.find("groups");
  if (cause == error.cause.end()) return groups;
  std::set<GroupId> named;
  std::istringstream list(cause->second);
  for (GroupId group = 0; list >> group;) {
    if (groups.contains(group)) named.insert(group);
  }
  return named.empty() ? groups : named;
}

std::vector<uint32_t> Upload::blocks_in(const std::set<GroupId>& groups) const {
  std::vector<uint32_t> blocks;
  for (uint32_t i = 0; i < stored_.size(); ++i) {
    if (groups.contains(stored_[i].group)) blocks.push_back(i);
  }
  return blocks;
}

TransferReport Upload::report_of(const CommitFileReply& reply, InodeInfo info) {
  TransferReport report = transfer_.report();
  report.info = info;
  report.info.ino = reply.ino;
  report.info.version = reply.version;
  report.info.mode = transfer_.options.mode;
  report.receipt = reply.receipt;
  report.left_out = reply.left_out;
  report.bytes = info.size;
  report.bytes_resumed = bytes_resumed_;
  report.blocks = static_cast<uint32_t>(stored_.size());
  report.blocks_resent = blocks_resent_;
  report.copies_min = reply.receipt.replicas;  // of inline content, which is metadata
  report.copies_wanted = stored_.empty() ? reply.receipt.replicas : placement_.replicas();
  for (size_t i = 0; i < stored_.size(); ++i) {
    const uint32_t copies = placement_.copies_on(stored_[i].nodes);
    report.copies_min = i == 0 ? copies : std::min(report.copies_min, copies);
  }
  return report;
}

}  // namespace dfs
