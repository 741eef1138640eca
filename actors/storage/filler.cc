#include "actors/storage/filler.h"

#include <algorithm>

#include "actors/storage/deletion_prover.h"
#include "actors/storage/filler_flight.h"

namespace dfs::storage {

namespace {

constexpr Duration kFillWatchPeriod = std::chrono::milliseconds(500);
constexpr Duration kMapPause = std::chrono::milliseconds(20);
// What a client writes meanwhile may be on a source and not here, so that no comparison finds
// nothing missing. Whatever was acknowledged when the fill began is here after the first round.
constexpr int kRoundsMax = 3;
constexpr size_t kUnreadableMax = 10'000;
constexpr uint64_t kShareBesideClients = 8;  // of the memory

}  // namespace

Filler::Filler(Bus& bus, Calls& calls, Volumes& store, Membership& membership, Pacer& pacer,
               FillSettings settings, Removing removing)
    : bus_(bus),
      calls_(calls),
      store_(store),
      membership_(membership),
      pacer_(pacer),
      settings_(settings),
      removing_(std::move(removing)) {}

Filler::~Filler() {
  stop();
}

void Filler::stop() {
  bus_.cancel(watch_timer_);
  watch_timer_ = 0;
  offered_.clear();
  // A fill that ends lets others go on; none is there any more then.
  const auto fills = std::exchange(fills_, {});
  for (const auto& [group, fill] : fills) {
    fill->failure = Error{Code::stopping, "this node is shutting down"};
  }
}

// Beside clients not only the rate goes down: what is on its way has a place in every queue.
uint64_t Filler::memory_bytes_max() const {
  return pacer_.busy() ? settings_.memory_bytes_max / kShareBesideClients
                       : settings_.memory_bytes_max;
}

size_t Filler::running() const {
  return static_cast<size_t>(std::count_if(fills_.begin(), fills_.end(), [](const auto& entry) {
    return entry.second->progress.state == FillState::running;
  }));
}

bool Filler::begins_anew(const Fill& fill, const FillGroup& wanted) {
  if (wanted.epoch != fill.request.epoch) return true;
  const auto places = [](const FillGroup& request) {
    std::set<std::tuple<NodeId, std::string, uint32_t>> places;
    for (const auto* holders : {&request.sources, &request.siblings}) {
      for (const FillSource& its : *holders) places.emplace(its.node, its.endpoint, its.slot);
    }
    return places;
  };
  if (places(wanted) != places(fill.request)) return true;
  if (fill.progress.state == FillState::failed) return fill.told;
  return fill.progress.state == FillState::done && wanted.as_of > fill.progress.as_of;
}

void Filler::on(const Envelope& request, const FillGroup& wanted) {
  auto found = fills_.find(wanted.group);
  if (found != fills_.end() && wanted.epoch < found->second->request.epoch) {
    const Error stale{Code::stale_map,
                      "group " + std::to_string(wanted.group) + " is being filled under epoch " +
                          std::to_string(found->second->request.epoch),
                      {{"epoch", std::to_string(found->second->request.epoch)}}};
    (void)bus_.reply(reply_to(request, stale));
    return;
  }
  pacer_.set_limit(wanted.bytes_per_second);
  if (found != fills_.end() && begins_anew(*found->second, wanted)) {
    answer(*found->second);
    const auto old = std::move(found->second);  // ends here, after it is out of the map
    fills_.erase(found);
    found = fills_.end();
  }
  if (found == fills_.end()) {
    auto fill = std::make_unique<Fill>();
    fill->request = wanted;
    fill->number = ++last_number_;
    fill->progress.group = wanted.group;
    fill->progress.epoch = wanted.epoch;
    fill->progress.as_of = wanted.as_of;
    found = fills_.emplace(wanted.group, std::move(fill)).first;
    begin_waiting();
    if (watch_timer_ == 0) watch_timer_ = bus_.after(kFillWatchPeriod, [this] { watch(); });
  }
  Fill& fill = *found->second;
  fill.polled = bus_.now();
  answer_later(fill, request, wanted);
}

// One asker at a time waits: whoever asks next knows what the one before was to learn.
void Filler::answer_later(Fill& fill, const Envelope& request, const FillGroup& wanted) {
  answer(fill);
  // Not origin_of(): this request waits on purpose, so its time stays out of the counts.
  fill.asker = Envelope{request.header, {}, {}, request.link};
  const bool ended =
      fill.progress.state == FillState::done || fill.progress.state == FillState::failed;
  if (ended || wanted.wait_ms == 0) return answer(fill);
  fill.answer_timer = bus_.after(std::chrono::milliseconds(wanted.wait_ms),
                                 [this, group = wanted.group, number = fill.number] {
                                   const auto found = fills_.find(group);
                                   if (found == fills_.end()) return;
                                   if (found->second->number == number) answer(*found->second);
                                 });
}

void Filler::answer(Fill& fill) {
  bus_.cancel(std::exchange(fill.answer_timer, 0));
  if (!fill.asker) return;
  fill.told = fill.progress.state == FillState::failed;
  const Envelope asker = std::move(*std::exchange(fill.asker, std::nullopt));
  (void)bus_.reply(reply_to(asker, fill.progress));
}

void Filler::begin_waiting() {
  while (running() < settings_.fills_max) {
    Fill* next = nullptr;
    for (const auto& [group, fill] : fills_) {
      if (fill->progress.state != FillState::queued) continue;
      if (next == nullptr || fill->number < next->number) next = fill.get();
    }
    if (next == nullptr) return;
    next->progress.state = FillState::running;
    next->scope.spawn(run(*next));
  }
}

void Filler::watch() {
  watch_timer_ = 0;
  const Instant now = bus_.now();
  std::vector<std::unique_ptr<Fill>> over;
  for (auto it = fills_.begin(); it != fills_.end();) {
    if (now - it->second->polled <= settings_.unpolled_max) {
      ++it;
      continue;
    }
    if (it->second->progress.state == FillState::running) {
      bus_.log(Level::info, "fill given up: nobody asks for it any more",
               {{"group", uint64_t{it->first}}});
    }
    over.push_back(std::move(it->second));
    it = fills_.erase(it);
  }
  over.clear();
  begin_waiting();
  if (!fills_.empty()) watch_timer_ = bus_.after(kFillWatchPeriod, [this] { watch(); });
}

Task<void> Filler::run(Fill& fill) {
  const Result<void> filled = DFS_AWAIT(fill_group(fill));
  fill.progress.state = filled ? FillState::done : FillState::failed;
  if (!filled) fill.progress.why = filled.error().describe();
  bus_.log(filled ? Level::debug : Level::warn, filled ? "group filled" : "fill failed",
           {{"group", uint64_t{fill.request.group}},
            {"blocks", fill.progress.blocks_done},
            {"bytes", fill.progress.bytes_done},
            {"why", fill.progress.why}});
  answer(fill);
  begin_waiting();
}

// To copy a shard costs less than to compute it.
Task<Result<void>> Filler::fill_group(Fill& fill) {
  DFS_AWAIT_OK(wait_for_map(fill));
  const Result<void> copied = DFS_AWAIT(copy_from_sources(fill));
  const bool has_all =
      fill.unreadable.empty() && std::ranges::any_of(fill.request.sources, &FillSource::complete);
  if (has_all || fill.request.siblings.empty() || (!copied && !fill.unsettled)) co_return copied;
  DFS_AWAIT_OK(restore_from_siblings(fill));
  if (fill.unsettled && !fill.unreadable.empty()) co_return *fill.unsettled;
  co_return Result<void>();
}

Task<Result<void>> Filler::copy_from_sources(Fill& fill) {
  using R = Result<void>;
  for (int round = 1; round <= kRoundsMax; ++round) {
    uint64_t missing = 0;
    fill.vanished = 0;
    for (size_t i = 0; i < fill.request.sources.size(); ++i) {
      DFS_AWAIT_VALUE(const uint64_t found, compare(fill, i));
      missing += found;
    }
    if (fill.unsettled) co_return *fill.unsettled;
    if (missing == 0 || (round == kRoundsMax && fill.vanished == 0)) co_return R();
  }
  co_return R(Code::busy, std::to_string(fill.vanished) + " blocks were listed and then not there");
}

// Until this node knows the epoch it is asked to fill for: from then on it acknowledges nothing of
// an older one, so that no block slips in unseen.
Task<Result<void>> Filler::wait_for_map(Fill& fill) {
  using R = Result<void>;
  const Instant began = bus_.now();
  const GroupId group = fill.request.group;
  while (true) {
    // They may have moved a moment ago: where they are is waited for as the epoch is.
    const Result<void> known = check_sources(fill);
    const bool behind = membership_.epoch() < fill.request.epoch;
    if (known && !behind && !removing_(group)) break;
    if (bus_.now() - began > settings_.map_deadline) {
      if (!known && !behind) co_return known;
      co_return R(Code::timeout,
                  "the map of epoch " + std::to_string(fill.request.epoch) + " does not come");
    }
    if (behind) membership_.want_map();
    DFS_AWAIT(sleep(bus_, kMapPause));
  }
  const Result<void> same = check_epoch(fill);
  if (!same) co_return same;
  if (!membership_.holds(group)) {
    co_return R(Code::invalid, "this node is no part of group " + std::to_string(group));
  }
  co_return R();
}

// Nobody makes this node pull from where no node is, whatever pass they show.
Result<void> Filler::check_sources(const Fill& fill) const {
  for (const auto* holders : {&fill.request.sources, &fill.request.siblings}) {
    for (const FillSource& its : *holders)
      DFS_CHECK(membership_.check_place(its.node, its.endpoint));
  }
  return {};
}

Result<void> Filler::check_epoch(const Fill& fill) const {
  if (fill.failure) return *fill.failure;
  const GroupView* const group = membership_.group(fill.request.group);
  const Epoch known = group == nullptr ? 0 : group->epoch;
  if (known == fill.request.epoch) return {};
  return {Code::stale_map, "group " + std::to_string(fill.request.group) + " is at epoch " +
                               std::to_string(known) + ", the fill is for epoch " +
                               std::to_string(fill.request.epoch)};
}

// What the source holds, once it knows the epoch as well.
Task<Result<DigestList>> Filler::digest_of(Fill& fill, FillSource source, GroupId group) {
  using R = Result<DigestList>;
  const Instant began = bus_.now();
  while (true) {
    CallOptions options;
    options.deadline = settings_.source_deadline;
    GetDigests request;
    request.groups = {group};
    Result<Answer<GetDigests>> answer = DFS_AWAIT(calls_.call<GetDigests>(
        source.endpoint, name_of(source), std::move(request), std::move(options)));
    if (!answer) {
      Error error = answer.error();
      error.text = "source " + name_of(source) + " does not tell its digest: " + error.text;
      co_return error;
    }
    const DigestList& list = answer->message;
    if (list.digests.size() != 1 || list.digests[0].group != group) {
      co_return R(Code::malformed, name_of(source) + " told the digest of something else");
    }
    if (list.epoch >= fill.request.epoch) co_return list;
    if (bus_.now() - began > settings_.map_deadline) {
      co_return R(Code::timeout, "source " + name_of(source) + " knows no newer map than that of " +
                                     "epoch " + std::to_string(list.epoch));
    }
    DFS_AWAIT(sleep(bus_, kMapPause));
  }
}

// How many blocks of a source were missing here. Those that could be had are here afterwards.
Task<Result<uint64_t>> Filler::compare(Fill& fill, size_t source) {
  DFS_AWAIT_VALUE(const DigestList told,
                  digest_of(fill, fill.request.sources[source], fill.request.group));
  const Digest& theirs = told.digests.front();
  const Result<void> same = check_epoch(fill);
  if (!same) co_return same.error();
  // A digest leaves out damaged blocks. Only the list tells them from those that were deleted.
  const bool all_came = fill.progress.blocks_done >= fill.progress.blocks_total;
  if (all_came && told.damaged == 0 && store_.digest(fill.request.group) == theirs) {
    if (fill.progress.blocks_total == 0) fill.progress.blocks_same = theirs.blocks;
    co_return uint64_t{0};
  }
  Result<uint64_t> missing = DFS_AWAIT(compare_lists(fill, source));
  while (fill.pulling > 0) DFS_AWAIT(landed_.wait());
  if (fill.failure) co_return *fill.failure;
  co_return missing;
}

Task<Result<uint64_t>> Filler::compare_lists(Fill& fill, size_t source) {
  uint64_t missing = 0;
  uint64_t same = 0;
  ListBlocks request;
  request.group = fill.request.group;
  while (true) {
    DFS_AWAIT_VALUE(const ListBlocksReply page, list(fill.request.sources[source], request));
    for (const BlockView& block : page.blocks) {
      const Result<void> unchanged = check_epoch(fill);
      if (!unchanged) co_return unchanged.error();
      const BlockKey key{block.object, block.index, block.group};
      if (store_.has_good(key, block.length, block.crc32c)) {
        ++same;
        continue;
      }
      if (fill.unreadable.contains(key)) continue;
      const bool may_be_foreign = foreign_below_ && block.object < foreign_below_();
      if (may_be_foreign && !block.bad && fill.request.sources[source].complete)
        DFS_AWAIT_OK(remove_if_foreign(block));
      ++missing;
      while (!has_room_for(Flight::cost(block.length))) DFS_AWAIT(landed_.wait());
      if (fill.failure) co_return *fill.failure;
      ++fill.progress.blocks_total;
      fill.progress.bytes_total += block.length;
      fill.scope.spawn(pull(fill, block, source));
    }
    if (!page.more || page.blocks.empty()) break;
    go_behind(page.blocks.back(), request);
  }
  if (fill.progress.blocks_done == 0) fill.progress.blocks_same = same;
  co_return missing;
}

// A complete holder has the bytes that the cluster means by this number.
Task<Result<void>> Filler::remove_if_foreign(BlockView wanted) {
  DFS_CO_VALUE(const auto own, store_.find({wanted.object, wanted.index, wanted.group}));
  if (!own || (own->length == wanted.length && own->crc32c == wanted.crc32c))
    co_return Result<void>();
  const DeletionProver::Proven proven = DeletionProver::foreign({wanted});
  Completion<Result<void>> completion;
  store_.remove(proven.keys, proven.proof, completion.fire());
  Result<void> removed = co_await completion;
  co_return removed;
}

Task<Result<ListBlocksReply>> Filler::list(FillSource source, ListBlocks request) {
  using R = Result<ListBlocksReply>;
  CallOptions options;
  options.deadline = settings_.source_deadline;
  const BlockKey after{request.after_object, request.after_index, request.after_group};
  const bool first = request.after_index == UINT32_MAX;
  const GroupId group = request.group;
  Result<Answer<ListBlocks>> answer = DFS_AWAIT(calls_.call<ListBlocks>(
      source.endpoint, name_of(source), std::move(request), std::move(options)));
  if (!answer) {
    Error error = answer.error();
    error.text = "source " + name_of(source) + " does not list its blocks: " + error.text;
    co_return error;
  }
  // A list that does not go on would be read for ever.
  BlockKey last = after;
  bool any = !first;
  for (const BlockView& block : answer->message.blocks) {
    const BlockKey key{block.object, block.index, block.group};
    if (block.group != group || (any && key <= last) || block.length > kBlockBytesMax) {
      co_return R(Code::malformed, name_of(source) + " lists blocks out of order");
    }
    last = key;
    any = true;
  }
  co_return std::move(answer->message);
}

// The lister first or in turn with those that must have everything, then all others.
std::vector<size_t> Filler::order_of_sources(Fill& fill, size_t lister) const {
  const std::vector<FillSource>& sources = fill.request.sources;
  std::vector<size_t> likely;
  std::vector<size_t> rest;
  for (size_t i = 0; i < sources.size(); ++i) {
    (i == lister || sources[i].complete ? likely : rest).push_back(i);
  }
  std::rotate(likely.begin(), likely.begin() + static_cast<long>(fill.turn++ % likely.size()),
              likely.end());
  likely.insert(likely.end(), rest.begin(), rest.end());
  return likely;
}

// Nobody gave a good copy: because it is gone everywhere, because a source is gone, because all
// copies are damaged, or for another reason that may be over when the fill is tried again.
void Filler::conclude(Fill& fill, const BlockView& block, const std::vector<Error>& errors) {
  const BlockKey key{block.object, block.index, block.group};
  const auto gone = std::find_if(errors.begin(), errors.end(), [](const Error& error) {
    return is_retryable(error.code) || error.code == Code::timeout || error.code == Code::stopping;
  });
  const bool vanished = std::all_of(errors.begin(), errors.end(), [](const Error& error) {
    return error.code == Code::no_such_block;
  });
  if (vanished && !block.bad) {  // a source does not find a block whose header is damaged
    ++fill.vanished;
  } else if (gone != errors.end()) {
    fill.failure = *gone;
  } else if (fill.unreadable.insert(key).second) {
    fill.progress.blocks_unreadable = static_cast<uint32_t>(fill.unreadable.size());
    bus_.log(Level::error, "no good copy of a block at any source",
             {{"block", to_string(key)}, {"error", errors.front().describe()}});
    fill.progress.why = std::to_string(fill.unreadable.size()) +
                        " blocks have no good copy at any source, as block " +
                        to_string(*fill.unreadable.begin());
    const auto other = std::find_if(errors.begin(), errors.end(), [](const Error& error) {
      return error.code != Code::corrupt && error.code != Code::no_such_block;
    });
    if (other != errors.end()) fill.unsettled = *other;
    if (fill.unreadable.size() >= kUnreadableMax) {
      fill.failure = Error{Code::corrupt, "too many blocks have no good copy"};
    }
  }
}

}  // namespace dfs::storage
