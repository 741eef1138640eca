#include "actors/client/transfers/block_reader.h"

#include <algorithm>
#include <tuple>

#include "broker/backoff.h"
#include "messages/encoding/crc32c.h"

namespace dfs {

using std::chrono::milliseconds;

namespace {

constexpr Backoff kReadPauses(milliseconds(50), milliseconds(1000));
constexpr uint32_t kRenewalsMax = 3;                            // of a grant, for one range
constexpr Duration kAnswerDeadline = std::chrono::seconds(10);  // then a late answer is dropped

bool has_no_good_copy(Code code) {
  return code == Code::corrupt || code == Code::no_such_block;
}

// The writer of an unfinished version may change it, and the checksum may be unknown.
std::array<uint64_t, 4> mark_of_content(const InodeInfo& info) {
  const bool is_known = info.crc32c_known || !info.unfinished;
  return {info.ino, info.version, info.size, is_known ? info.crc32c : ~info.object};
}

Error rewritten_meanwhile(const std::string& path) {
  return {Code::conflict, path + " got another format while it was read; get it again"};
}

}  // namespace

void BlockReader::begin(const OpenFileReply& opened) {
  content_ = mark_of_content(opened.info);
  layout_ = opened.layout;
  stored_bytes_ = opened.seal.stored_size(opened.info.size);
  if (opened.seal.cipher != Cipher::none) {
    cipher_ =
        std::make_shared<PartCipher>(opened.seal.cipher, opened.seal.key.bytes,
                                     opened.seal.bound_to(layout_.object), opened.seal.framed);
  }
  grant_ = opened.grant;
  routes_.clear();
  for (const GroupRoute& route : opened.routes) routes_[route.group] = route;
}

void BlockReader::use_cache(std::shared_ptr<CachedObject> cached, CacheFill* fill) {
  cached_ = std::move(cached);
  fill_ = fill;
}

Task<Result<Part>> BlockReader::fetch(BlockRange range, std::shared_ptr<Sink> sink) {
  if (cached_ != nullptr && cached_->has(part_of(range))) {
    Result<Part> part = DFS_AWAIT(from_cache(range, sink));
    if (part || part.code() >= Code::local_io) co_return part;
  }
  const auto race = std::make_shared<Race>();
  const Race::Over over{race};
  Backoff backoff = kReadPauses;
  uint32_t renewals = 0;
  while (true) {
    if (moved_ != nullptr) co_return DFS_AWAIT(moved_->fetch(range, std::move(sink)));
    const uint32_t opens = opens_;
    Result<Part> part = DFS_AWAIT(round(range, race, sink));
    if (part.code() >= Code::local_io) co_return part;
    Result<void> judged;
    if (!race->missing.empty()) judged = DFS_AWAIT(judge_missing(range, race));
    if (part) co_return part;
    if (!judged && !is_retryable(judged.code())) co_return judged.error();
    if (moved_ != nullptr) continue;
    DFS_AWAIT_VALUE(const bool renewed, renew_grant(race, opens, &renewals));
    if (renewed) continue;
    const bool definite =
        !race->failures.empty() &&
        std::all_of(race->failures.begin(), race->failures.end(),
                    [](const auto& f) { return has_no_good_copy(f.second.code); });
    if (opens_ == 1 || reopening_) {
      const Result<void> fresh = DFS_AWAIT(reopen());
      if (!fresh && !is_retryable(fresh.code())) co_return fresh.error();
      if (fresh) continue;
    } else if (definite && opens == opens_) {
      co_return no_good_replica(range, *race);
    }
    if (transfer_.out_of_time()) co_return no_good_replica(range, *race);
    if (transfer_.failed()) co_return transfer_.error();
    DFS_AWAIT(sleep(transfer_.bench.bus, backoff.next()));
  }
}

Task<Result<Part>> BlockReader::fetch_once(BlockRange range) {
  may_be_dead_ = true;
  if (cached_ != nullptr && cached_->has(part_of(range))) {
    Result<Part> part = DFS_AWAIT(from_cache(range, nullptr));
    if (part) co_return part;
  }
  const auto race = std::make_shared<Race>();
  const Race::Over over{race};
  Result<Part> part = DFS_AWAIT(round(range, race, nullptr));
  if (part || part.code() >= Code::local_io) co_return part;
  co_return no_good_replica(range, *race);
}

Task<Result<Part>> BlockReader::round(BlockRange range, RacePointer race,
                                      std::shared_ptr<Sink> sink) {
  return layout_.code.is_set() ? round_of_band(range, std::move(race), std::move(sink))
                               : round_of_copies(range, std::move(race), std::move(sink));
}

// Asks the replicas one after the other, the next one when those before failed or are silent.
// Fails with `unavailable` when none is left to wait for.
Task<Result<Part>> BlockReader::round_of_copies(BlockRange range, RacePointer race,
                                                std::shared_ptr<Sink> sink) {
  const std::vector<GroupMember> order = order_of(range);
  size_t next = 0;
  while (true) {
    while (!race->arrivals.empty()) {
      Arrival arrival = std::move(race->arrivals.front());
      race->arrivals.pop_front();
      const NodeId node = arrival.node;
      Result<Part> part = DFS_AWAIT(accept(range, std::move(arrival), sink));
      if (part && node != race->entries.front().node) ++failed_over_;
      if (part || part.code() >= Code::local_io) co_return part;
      race->failures[node] = part.error();
      report_corrupt(range, node, part.error().text);
    }
    judge_silence(*race);
    while (next < order.size() && race->open_at(order[next].node)) ++next;
    const bool waiting = race->waiting();
    if (next < order.size() && (!waiting || hedge_due(*race))) {
      if (waiting) ++hedged_;
      race->entries.push_back({order[next].node, order[next].endpoint, transfer_.bench.bus.now()});
      transfer_.scope.spawn(ask(range, race, race->entries.size() - 1, order[next]));
      ++next;
      continue;
    }
    if (!waiting) co_return Error{Code::unavailable, "no replica answered"};
    DFS_AWAIT(wait_a_little(race));
  }
}

// Live ones first, of those the complete ones, of those the members that stay, then the one asked
// for, then the least busy, then the node of this process. Replicas of equal merit take turns
// each time the layout repeats: a block's parts come from one disk in order as long as that keeps
// up, and the layout has spread the first members already.
std::vector<GroupMember> BlockReader::order_of(const BlockRange& range) const {
  const auto route = routes_.find(layout_.group_of(range.block));
  if (route == routes_.end()) return {};
  std::vector<GroupMember> members = route->second.members;
  if (transfer_.options.copy != 0) return one_copy(std::move(members));
  if (members.empty()) return {};
  const size_t turn = range.block / layout_.groups.size() % members.size();
  std::rotate(members.begin(), members.begin() + static_cast<std::ptrdiff_t>(turn), members.end());
  // A link within the process has no round trip, and its parts pass no socket.
  std::stable_partition(members.begin(), members.end(), [this](const GroupMember& member) {
    return transfer_.bench.bus.line(member.endpoint).round_trip == Duration::zero();
  });
  const auto merit = [&](const GroupMember& member) {
    const auto asked = asked_.find(member.node);
    const uint32_t busy = asked == asked_.end() ? 0 : asked->second;
    return std::tuple(bad_.contains({range.block, member.node}),
                      transfer_.health.failed(member.node), !member.up, !member.complete,
                      transfer_.health.is_slow(member.node), member.leaving,
                      member.node != transfer_.options.from, busy / transfer_.options.window_parts);
  };
  std::stable_sort(members.begin(), members.end(),
                   [&](const GroupMember& a, const GroupMember& b) { return merit(a) < merit(b); });
  return members;
}

// The copy that was asked for, of those that are to be had.
std::vector<GroupMember> BlockReader::one_copy(std::vector<GroupMember> members) const {
  std::erase_if(members, [](const GroupMember& member) {
    return !member.up || !member.complete || member.leaving;
  });
  if (members.empty()) return members;
  if (layout_.code.is_set()) return without_failed(std::move(members));
  return {members[(transfer_.options.copy - 1) % members.size()]};
}

Task<void> BlockReader::ask(BlockRange range, RacePointer race, size_t entry, GroupMember member) {
  ReadBlock request;
  request.object = layout_.object;
  request.index = range.block;
  request.group = layout_.group_of(range.block) + member.slot;
  request.offset = range.offset;
  request.length = range.length;
  request.grant = grant_;
  CallOptions call;
  call.deadline = kAnswerDeadline + transfer_.bench.bus.line(member.endpoint).stall();
  call.trace = transfer_.options.trace;
  call.reply_bytes = range.length;
  Transfer::OnWay on_way(transfer_);
  call.moving = [this, &on_way, &asked = *race, entry](uint64_t bytes) {
    if (asked.over) return on_way.end();
    on_way.moved(bytes);
    asked.entries[entry].sent = transfer_.bench.bus.now();
    transfer_.health.heard(asked.entries[entry].node);
  };
  ++asked_[member.node];
  Result<Answer<ReadBlock>> answer = DFS_AWAIT(transfer_.bench.calls.call<ReadBlock>(
      member.endpoint, storage_address(member.node), request, std::move(call)));
  --asked_[member.node];
  race->entries[entry].open = false;
  if (answer) {
    on_way.arrived();
    transfer_.health.heard(member.node);
    transfer_.health.forgive(member.node);
    if (!race->over) {
      race->arrivals.push_back(
          {member.node, answer->message.crc32c, std::move(answer->payload), entry});
    }
  } else {
    const Error& error = answer.error();
    race->failures[member.node] = error;
    if (has_no_good_copy(error.code)) {
      transfer_.health.heard(member.node);
      const bool known_to_lack = !member.complete || member.leaving || may_be_dead_;
      if (error.code == Code::no_such_block && known_to_lack) {
        bad_.emplace(range.block, member.node);
      } else if (error.code == Code::no_such_block) {
        if (!bad_.contains({range.block, member.node})) race->missing[member.node] = error.text;
      } else {
        report_corrupt(range, member.node, error.text);
      }
    } else if (error.code == Code::unavailable || error.code == Code::stopping ||
               error.code == Code::timeout) {
      const bool excused = transfer_.excuses_break(member, race->entries[entry].sent);
      if (!excused) transfer_.health.fail(member.node, error.describe());
    }
  }
  race->changed.notify();
}

// What is to become of bytes that arrived, on the pool.
struct BlockReader::Acceptance {
  std::shared_ptr<CachedObject> cached;  // has them, instead of a node
  uint32_t cached_part = 0;
  std::shared_ptr<AlignedBuffer> taken;  // from there
  BlockRange range;
  Payload payload;
  uint32_t crc = 0;
  std::shared_ptr<Sink> sink;
  std::shared_ptr<const PartCipher> cipher;
  std::shared_ptr<AlignedBuffer> content;  // of an encrypted part
  Result<void> outcome = {};

  void run() {
    outcome = cached != nullptr ? take() : Result<void>();
    if (outcome) outcome = cipher == nullptr ? check() : decrypt();
    if (outcome && sink != nullptr) {
      outcome = sink->write(range.file_offset, payload.data(), payload.size());
    }
  }
  Result<void> take() {
    DFS_CHECK(cached->read(cached_part, taken->data()));
    payload = Payload(taken, taken->data(), range.length);
    crc = cached->crc_of(cached_part);
    return {};
  }
  Result<void> check() const {
    if (crc32c(payload.view()) == crc) return {};
    return Result<void>(Code::corrupt, "sent bytes that do not match their checksum");
  }
  Result<void> decrypt() {
    const PartPlace place{range.block, static_cast<uint32_t>(range.offset / kPartBytes),
                          static_cast<uint32_t>(range.offset % kPartBytes / cipher->unit())};
    if (!cipher->open(place, payload.data(), payload.size(), content->data())) {
      return Result<void>(Code::corrupt,
                          "sent other bytes than were encrypted there, their tag is "
                          "wrong: part " +
                              std::to_string(place.part));
    }
    const uint8_t* const data = content->data();
    payload = Payload(content, data, content_bytes(payload.size(), cipher->unit()));
    crc = crc32c(payload.view());
    return {};
  }
};

uint32_t BlockReader::part_of(const BlockRange& range) const {
  return static_cast<uint32_t>((range.block * layout_.block_bytes + range.offset) / kPartBytes);
}

// What the cache has is checked as if a node had sent it. What is no good is fetched, and kept
// anew.
Task<Result<Part>> BlockReader::from_cache(BlockRange range, std::shared_ptr<Sink> sink) {
  auto job = std::make_shared<Acceptance>();
  job->cached = cached_;
  job->cached_part = part_of(range);
  job->taken = transfer_.bench.buffers.take();
  job->range = range;
  job->sink = std::move(sink);
  job->cipher = cipher_;
  if (cipher_ != nullptr) job->content = transfer_.bench.buffers.take();
  if (cached_->bytes_of(job->cached_part) != range.length) {
    co_return Error{Code::corrupt, "the cache has a part of another length"};
  }
  const Result<void> ran = DFS_AWAIT(transfer_.on_pool([job] { job->run(); }));
  if (!ran) co_return Error{Code::local_io, ran.error().text};
  if (!job->outcome) co_return job->outcome.error();
  bytes_cached_ += range.length;
  co_return Part{std::move(job->payload), job->crc};
}

// Checks the bytes, decrypts them if need be, and writes them, in one job.
Task<Result<Part>> BlockReader::accept(BlockRange range, Arrival arrival,
                                       std::shared_ptr<Sink> sink) {
  if (arrival.payload.size() != range.length) {
    co_return Error{Code::corrupt, "sent " + std::to_string(arrival.payload.size()) +
                                       " bytes instead of " + std::to_string(range.length)};
  }
  auto job = std::make_shared<Acceptance>();
  job->range = range;
  job->payload = arrival.payload;
  job->crc = arrival.crc;
  job->sink = std::move(sink);
  job->cipher = cipher_;
  if (cipher_ != nullptr) job->content = transfer_.bench.buffers.take();
  // The checksum of a part costs less than a job of the pool. So does the cipher of some frames.
  if (job->sink == nullptr && (cipher_ == nullptr || range.length <= kFrameBytes)) {
    job->run();
    // ask() is still on the stack, and our caller may end the transfer that it belongs to.
    DFS_AWAIT(sleep(transfer_.bench.bus, Duration::zero()));
  } else {
    const Result<void> ran = DFS_AWAIT(transfer_.on_pool([job] { job->run(); }));
    if (!ran) co_return Error{Code::local_io, ran.error().text};
  }
  if (!job->outcome) co_return job->outcome.error();
  if (fill_ != nullptr) {
    DFS_AWAIT(fill_->add(part_of(range), std::move(arrival.payload), arrival.crc));
  }
  co_return Part{std::move(job->payload), job->crc};
}

Task<void> BlockReader::wait_a_little(RacePointer race) {
  Bus& bus = transfer_.bench.bus;
  struct Timer {
    Bus& bus;
    Bus::TimerId id;
    ~Timer() { bus.cancel(id); }
  } timer{bus, bus.after(transfer_.options.hedge_after / 4, [race] { race->changed.notify(); })};
  DFS_AWAIT(race->changed.wait());
}

// Slow is not dead: a replica counts as silent only when nothing at all came from it meanwhile.
void BlockReader::judge_silence(Race& race) {
  const Instant now = transfer_.bench.bus.now();
  for (Race::Entry& entry : race.entries) {
    if (!entry.open || entry.given_up) continue;
    const Instant since = std::max(entry.sent, transfer_.health.last_heard(entry.node));
    if (transfer_.line_may_stall(entry.link, since)) continue;
    const Duration silence = now - since - transfer_.patience(entry.link);
    if (silence < transfer_.options.hedge_after) continue;
    const auto ms = std::chrono::duration_cast<milliseconds>(silence).count();
    const Error error{Code::timeout, "no answer for " + std::to_string(ms) + " ms"};
    if (transfer_.health.slow(entry.node, error.describe())) {
      transfer_.scope.spawn(confirm_silence(entry.node, entry.link));
    }
    if (silence < transfer_.options.part_deadline) continue;
    entry.given_up = true;
    race.failures[entry.node] = error;
  }
}

// The range that found a node slow is soon served by another, so this goes on looking. The node has
// a request to answer; nothing from it by the deadline means that it has failed. The line may show
// its congestion only during this wait.
Task<void> BlockReader::confirm_silence(NodeId node, Link link) {
  const Duration deadline = transfer_.options.part_deadline + transfer_.patience(link);
  const Duration pause =
      std::max<Duration>(deadline - transfer_.options.hedge_after, milliseconds(1));
  const Instant heard = transfer_.health.last_heard(node);
  const Instant since = transfer_.bench.bus.now() - transfer_.options.hedge_after;
  do {
    DFS_AWAIT(sleep(transfer_.bench.bus, pause));
    if (transfer_.health.last_heard(node) != heard) co_return;
  } while (transfer_.line_may_stall(link, since));
  const auto ms = (transfer_.bench.bus.now() - since) / milliseconds(1);
  const Error error{Code::timeout, "no answer for " + std::to_string(ms) + " ms"};
  transfer_.health.fail(node, error.describe());
}

bool BlockReader::hedge_due(const Race& race) const {
  return std::all_of(race.entries.begin(), race.entries.end(),
                     [&](const Race::Entry& entry) { return !entry.open || is_overdue(entry); });
}

bool BlockReader::is_overdue(const Race::Entry& entry) const {
  const Instant now = transfer_.bench.bus.now();
  const Instant heard = std::max(entry.sent, transfer_.health.last_heard(entry.node));
  const Duration hedge_after = transfer_.options.hedge_after + transfer_.patience(entry.link);
  return now - heard >= hedge_after || now - entry.sent >= 2 * hedge_after;
}

void BlockReader::report_corrupt(const BlockRange& range, NodeId node, const std::string& why) {
  // Once per block and node, not for each part of it.
  if (!bad_.emplace(range.block, node).second) return;
  Bus& bus = transfer_.bench.bus;
  const std::string block = to_string(BlockId{layout_.object, range.block});
  bus.log(Level::warn, "bad replica of a block, using another",
          {{"block", block},
           {"node", storage_address(node)},
           {"why", why},
           {"path", path_},
           {"trace", transfer_.options.trace}});
  Event event;
  event.topic = "block-corrupt";
  event.time_ms = bus.wall_ms();
  event.actor = bus.address();
  event.trace = transfer_.options.trace;
  event.fields = {{"block", block}, {"node", storage_address(node)}, {"why", why}};
  bus.publish(kEventTopic + event.topic, envelope_of(event));
}

// The members of the groups may have changed since the file was opened; its object has not, unless
// the file was replaced.
// A long download outlives its grant: then the file is opened again. True when another round, with
// another grant, is worth it.
Task<Result<bool>> BlockReader::renew_grant(RacePointer race, uint32_t opens, uint32_t* renewals) {
  std::optional<Error> denied;
  for (auto failure = race->failures.begin(); failure != race->failures.end();) {
    if (failure->second.code == Code::denied) {
      denied = failure->second;
      failure = race->failures.erase(failure);
    } else {
      ++failure;
    }
  }
  if (!denied) co_return false;
  if (++*renewals > kRenewalsMax) co_return std::move(*denied);
  if (opens == opens_ || reopening_) {
    const Result<void> fresh = DFS_AWAIT(reopen());
    if (!fresh && !is_retryable(fresh.code())) co_return fresh.error();
    if (!fresh) co_return false;
  }
  co_return true;
}

// A missing block is no damage if its object has moved.
Task<Result<void>> BlockReader::judge_missing(BlockRange range, RacePointer race) {
  Result<void> fresh;
  if (moved_ == nullptr) fresh = DFS_AWAIT(reopen());
  for (const auto& [node, why] : std::exchange(race->missing, {})) {
    if (fresh && moved_ == nullptr) report_corrupt(range, node, why);
  }
  co_return fresh;
}

void BlockReader::follow(const OpenFileReply& opened) {
  if (same(opened.layout, layout_)) return begin(opened);
  if (moved_ != nullptr) return;
  moved_ = std::make_unique<BlockReader>(transfer_, path_);
  moved_->begin(opened);
  moved_->use_cache(cached_, fill_);
}

Task<Result<void>> BlockReader::reopen() {
  if (reopening_) {
    while (reopening_) DFS_AWAIT(reopened_.wait());
    if (is_rewritten_) co_return rewritten_meanwhile(path_);
    co_return Result<void>();  // the caller looks again
  }
  reopening_ = true;
  ++opens_;
  OpenFile request{path_, transfer_.options.stale, transfer_.options.at};
  request.slices = request.packs = request.codes = request.frames = true;
  const Result<Answer<OpenFile>> answer = DFS_AWAIT(transfer_.ask_monitor(request));
  reopening_ = false;
  if (answer && answer->message.layout.object == layout_.object) {
    follow(answer->message);
  } else if (answer && answer->message.layout.object != 0) {
    is_rewritten_ = is_rewritten_ || mark_of_content(answer->message.info) == content_;
  }
  reopened_.notify();
  if (is_rewritten_) co_return rewritten_meanwhile(path_);
  if (!answer) co_return answer.error();
  if (answer->message.layout.object != layout_.object) {
    co_return Error{Code::conflict, path_ + " was replaced while it was read; get it again"};
  }
  co_return Result<void>();
}

Error BlockReader::no_good_replica(const BlockRange& range, const Race& race) const {
  Error error{Code::unavailable, ""};
  bool all_bad = !race.failures.empty();
  std::string nodes;
  for (const auto& [node, failure] : race.failures) {
    all_bad = all_bad && has_no_good_copy(failure.code);
    nodes += (nodes.empty() ? "" : ", ") + storage_address(node) + " (" + failure.describe() + ")";
  }
  if (all_bad) error.code = Code::corrupt;
  if (nodes.empty()) nodes = "its group has no members";
  error.text = "block " + std::to_string(range.block) + " of " + path_ +
               (layout_.code.is_set() ? " has too few good shards: " : " has no good replica: ") +
               nodes +
               (all_bad ? "; restore it from another copy of the file"
                        : "; start these nodes, or see `cluster status`");
  error.cause = {{"block", to_string(BlockId{layout_.object, range.block})}};
  return error;
}

}  // namespace dfs
