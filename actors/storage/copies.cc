#include "actors/storage/copies.h"

#include <algorithm>

namespace dfs::storage {

void Copies::on(const Envelope& request, const ReadBlock& wanted) {
  Envelope asker = origin_of(request);
  if (!wanted.background) {
    pacer_.foreground();
    return read(std::move(asker), wanted, foreground_);
  }
  if (waiting_.size() >= kWaitingMax) {
    const Error busy{
        Code::busy, "this node has as many reads for repair waiting as it may", {}, 100};
    (void)bus_.reply(reply_to(request, busy));
    return;
  }
  waiting_.push_back({std::move(asker), wanted, bus_.now()});
  serve_background();
}

void Copies::read(Envelope asker, const ReadBlock& wanted, size_t& count) {
  ++count;
  store_.read({wanted.object, wanted.index, wanted.group}, wanted.offset, wanted.length,
              [this, asker = std::move(asker), &count](Result<ReadOutcome> outcome) {
                --count;
                if (!outcome) {
                  (void)bus_.reply(reply_to(asker, outcome.error()));
                } else {
                  const ReadBlockReply reply{outcome->crc32c, outcome->block_length};
                  Payload bytes = std::move(outcome->payload);
                  const bool is_in_process = asker.header.source.empty();
                  if (is_in_process) bytes = BufferPool::hand_over(std::move(bytes));
                  (void)bus_.reply(reply_to(asker, reply, std::move(bytes)));
                }
                serve_background();
              });
}

void Copies::serve_background() {
  while (!waiting_.empty()) {
    const Instant now = bus_.now();
    const Waiting& first = waiting_.front();
    const Duration deadline = std::chrono::milliseconds(first.asker.header.deadline_ms);
    if (deadline != Duration::zero() && now - first.since >= deadline) {
      waiting_.pop_front();  // the asker has given it up
      continue;
    }
    if (background_ >= kBackgroundMax) return;  // one of them will come back here
    const Instant turn = std::max(first.since, served_) + kPatience;
    if (foreground_ > kForegroundFew && now < turn) {
      if (timer_ != 0) return;
      timer_ = bus_.after(turn - now, [this] {
        timer_ = 0;
        serve_background();
      });
      return;
    }
    const Waiting next = std::move(waiting_.front());
    waiting_.pop_front();
    served_ = now;
    read(next.asker, next.read, background_);
  }
}

void Copies::on(const Envelope& request, const ListBlocks& list) {
  const auto reply = store_.list(list);
  (void)bus_.reply(reply ? reply_to(request, *reply) : reply_to(request, reply.error()));
}

void Copies::on(const Envelope& request, const GetDigests& wanted) {
  const std::vector<GroupId> groups = wanted.groups.empty() ? store_.groups() : wanted.groups;
  if (groups.size() > kBatchMax) {
    const Error error{Code::too_large, "this node holds blocks of " +
                                           std::to_string(groups.size()) +
                                           " groups; ask for some of them by their numbers"};
    (void)bus_.reply(reply_to(request, error));
    return;
  }
  DigestList list;
  list.epoch = membership_.epoch();
  list.boot = membership_.boot();
  list.losses = store_.losses();
  // The leader takes all used space beyond the digests for data of other programs.
  const VolumesStats stats = store_.stats(Transit::left_out);
  list.damaged = stats.sum.bad;
  if (wanted.groups.empty()) {
    list.space = stats.classes;
    list.space.push_back({"", stats.sum.total_bytes, stats.sum.used_bytes});
  }
  for (const GroupId group : groups) list.digests.push_back(store_.digest(group));
  (void)bus_.reply(reply_to(request, list));
}

void Copies::on(const Envelope& request, const CheckCopies& check) {
  if (scope_.size() >= kChecksMax) {
    const Error busy{
        Code::busy, "this node is asked for as many proofs of copies as it may be", {}, 1000};
    (void)bus_.reply(reply_to(request, busy));
    return;
  }
  scope_.spawn(vouch(origin_of(request), check));
}

// One copy after the other, so that one request does not keep the disk from another's.
Task<void> Copies::vouch(Envelope asker, CheckCopies check) {
  const Duration deadline = std::chrono::milliseconds(asker.header.deadline_ms);
  const Instant until = deadline == Duration::zero() ? Instant::max() : bus_.now() + deadline;
  // Of the map under which the copies are looked at: a newer one would promise too much.
  CheckCopiesReply reply;
  reply.epoch = membership_.epoch();
  for (size_t i = 0; i < check.copies.size(); ++i) {
    const bool right = DFS_AWAIT(verifier_.vouch(check, i, until));
    if (bus_.now() >= until) co_return;  // nobody waits for the answer any more
    reply.good.push_back(right ? 1 : 0);
  }
  (void)bus_.reply(reply_to(asker, reply));
  if (check.shards) co_return;  // the asker has no shard to offer
  for (size_t i = 0; i < reply.good.size(); ++i) {
    const CopyCheck& copy = check.copies[i];
    if (reply.good[i] == 1) continue;
    offered_(asker.header.from, {.group = check.group,
                                 .object = copy.object,
                                 .index = copy.index,
                                 .length = copy.length,
                                 .crc32c = copy.crc32c});
  }
}

void Copies::on(const Envelope& request, const ReadHints& wanted, std::vector<PoolHint> pools) {
  std::vector<BlockKey> keys;
  for (const BlockName& block : wanted.blocks) {
    keys.push_back({block.object, block.index, block.group});
  }
  store_.headers(keys, [this, asker = origin_of(request), keys, knows_frames = wanted.frames,
                        pools = std::move(pools)](Volumes::Headers headers) {
    HintList list{{}, pools};
    for (size_t i = 0; i < keys.size(); ++i) {
      HintView& hint = list.hints.emplace_back();
      hint.object = keys[i].object;
      hint.index = keys[i].index;
      hint.group = keys[i].group;
      hint.found = headers[i].has_value();
      if (!hint.found) continue;
      if (!knows_frames && headers[i]->file_hint.has_frames()) {
        // After `unsupported`, an older node would copy the block without its hint.
        const Error old{Code::invalid,
                        "this node has content that is compressed or has frames, and this program "
                        "is too old for it; use a newer version"};
        return (void)bus_.reply(reply_to(asker, ErrorReply::of(old)));
      }
      hint.path = std::move(headers[i]->path_hint);
      Result<FileHint> file =
          membership_.pack_keys().for_network(hint.object, headers[i]->file_hint);
      if (!file) return (void)bus_.reply(reply_to(asker, ErrorReply::of(file.error())));
      hint.file = std::move(*file);
      hint.epoch = headers[i]->epoch;
      hint.shard = std::move(headers[i]->shard);
    }
    (void)bus_.reply(reply_to(asker, list));
  });
}

}  // namespace dfs::storage
