#include "actors/monitor/retrieval/restore_run.h"

#include "actors/monitor/jobs/proposal.h"
#include "actors/monitor/retrieval/fates.h"
#include "actors/monitor/retrieval/point_walk.h"
#include "actors/monitor/rows/object_kinds.h"
#include "actors/monitor/tree/quotas.h"

namespace dfs::retrieval {

namespace {

constexpr size_t kWhyBytesMax = 1024;

// A new quota counts what was there before its log entry. The other versions of a key would see
// the former row of a mended one.
bool needs_own_entry(const RetrievedItem& item) {
  if (item.kind == RetrievedKind::version) return item.mends;
  return item.kind == RetrievedKind::leave && !item.row.bytes.empty();
}

size_t size_of_batch(std::span<const RetrievedItem> items, const OrderRow& order) {
  if (needs_own_entry(items.front())) return 1;
  size_t count = 0;
  for (size_t bytes = 0; count < std::min(items.size(), kEntryItemsMax); ++count) {
    if (bytes >= kEntryItemBytes || needs_own_entry(items[count])) break;
    bytes += encode(items[count]).size() + order.view.to.size();  // its event has the target
  }
  return count;
}

bool has_inode_of_file(const RetrievedItem& item) {
  return (item.kind == RetrievedKind::file || item.kind == RetrievedKind::version) && item.ino != 0;
}

bool may_have_members(const RetrievedItem& item) {
  const Result<Found> file = file_of(item);
  return file && std::ranges::any_of(file->inode.slices, [](const Slice& slice) {
           return is_small_object(slice.object) || is_index(slice.object);
         });
}

// The living file or version that has the content of the item, and stays.
Result<std::optional<Found>> kept_for(Rows& rows, const OrderRow& order,
                                      const RetrievedItem& item) {
  if (item.kind == RetrievedKind::file) {
    DFS_VALUE(FileFate fate, fate_of_file(rows, order, item));
    return std::move(fate.kept);
  }
  KeyVersion kept;
  DFS_CHECK(fate_of_version(rows, order, item, &kept));
  return std::move(kept.file);
}

}  // namespace

Task<Result<void>> RestoreRun::step() {
  DFS_CO_VALUE(order_, context_.order());
  // The objects that it holds may be lost.
  if (order_.incarnation != context_.head.cluster.incarnation()) {
    co_return DFS_AWAIT(end("the cluster itself was restored meanwhile; begin again"));
  }
  if (!context_.pools) {
    const Result<void> opened = DFS_AWAIT(open_point());
    if (opened.code() == Code::corrupt) co_return DFS_AWAIT(end(opened.error().text));
    co_return opened;
  }
  const auto read_page = [order = order_](Table& point) { return next_items(point, order); };
  DFS_AWAIT_VALUE(std::vector<RetrievedItem> items, context_.point->read(read_page));
  if (items.empty()) co_return DFS_AWAIT(end(""));
  DFS_AWAIT_OK(make_directories(items));
  std::erase_if(items, [](const RetrievedItem& each) { return each.kind == RetrievedKind::enter; });
  proof_.begin_page();
  if (damages_.size() > kRememberedObjectsMax) damages_.clear();
  if (const Result<void> gathered = DFS_AWAIT(gather(items, false)); !gathered) {
    proof_.doubt_all();
    co_return gathered;
  }
  co_return DFS_AWAIT(place(items));
}

// Pruning waits for the order, and deletes a point before its content. So a point that is still
// there now stays whole.
Task<Result<void>> RestoreRun::open_point() {
  DFS_CO_VALUE(const OpenVault open, context_.connection.open());
  DFS_AWAIT_VALUE(context_.point, points_.load(open, order_.view.point));
  DFS_AWAIT_OK(confirm_point(open, order_.view.point));
  context_.is_own_point = order_.is_own_point;
  context_.is_in_place = order_.is_in_place();
  if (!order_.is_own_point) DFS_AWAIT_OK(find_strangers());
  const auto load = [master = context_.head.settings.key_of_keys,
                     lacks = context_.point->lacks_objects()](Table& point) {
    return PointPools::load(point, master, lacks);
  };
  DFS_AWAIT_VALUE(PointPools pools, context_.point->read(load));
  context_.pools = std::make_shared<PointPools>(std::move(pools));
  co_return Result<void>();
}

Task<Result<void>> RestoreRun::find_strangers() {
  DFS_AWAIT_VALUE(const std::vector<IdHolder> holders, context_.point->read(&id_holders));
  Rows rows(context_.head.table);
  for (const IdHolder& holder : holders) {
    DFS_AWAIT_OK(yield_sometimes());
    DFS_CO_CHECK(strangers_.judge(rows, holder));
  }
  co_return Result<void>();
}

// They come first, because they say which pools and quotas the files have.
Task<Result<void>> RestoreRun::make_directories(Items items) {
  std::vector<RetrievedItem> directories;
  for (RetrievedItem& item : items) {
    DFS_AWAIT_OK(yield_sometimes());
    DFS_CO_CHECK(strangers_.remove_from(item));
    if (item.kind == RetrievedKind::enter)
      DFS_CO_CHECK(choose_pool(directories.emplace_back(item)));
  }
  co_return DFS_AWAIT(place(directories));
}

Result<void> RestoreRun::choose_pool(RetrievedItem& directory) const {
  DFS_VALUE(InodeRow inode, decode<InodeRow>(directory.inode.bytes));
  if (inode.pool.empty()) return {};
  const ClusterView& cluster = context_.head.cluster;
  const PoolView* const present = cluster.pool_named(inode.pool);
  const bool encrypted =
      context_.pools->was_encrypted(inode.pool) || (present != nullptr && present->encrypted);
  const Result<PoolView> pool = fitting_pool(cluster, inode.pool, encrypted);
  if (pool && pool->name == inode.pool) return {};
  directory.notes.push_back(
      "the pool " + inode.pool + " is gone; directories that this restore makes have " +
      (pool ? "the pool " + pool->name : "no pool of their own") + "; see dfsctl setattr --pool");
  inode.pool = pool ? pool->name : "";
  directory.inode.bytes = encode_row(inode);
  return {};
}

// prepare() tells why an item has no fate.
Task<Result<void>> RestoreRun::prove_kept(Items items) {
  vault::Parallel proofs(context_.head.bus, ReadProof::kReadsAtOnce);
  for (RetrievedItem& item : items) {
    if (!has_inode_of_file(item)) continue;
    DFS_AWAIT_OK(yield_sometimes());
    DFS_AWAIT(proofs.await_room());
    if (proofs.has_failed()) break;
    Rows rows(context_.head.table);
    const Result<std::optional<Found>> kept = kept_for(rows, order_, item);
    if (kept && *kept) proofs.start(prove(&item, (*kept)->inode.slices));
  }
  co_return DFS_AWAIT(proofs.join());
}

Task<Result<void>> RestoreRun::prove(RetrievedItem* item, std::vector<Slice> slices) {
  DFS_AWAIT_VALUE(const bool is_readable, proof_.can_read_all(std::move(slices)));
  if (is_readable) co_return Result<void>();
  item->mends = order_.proves;
  if (!order_.proves) item->missed = "it cannot be read; upgrade all heads, and restore it again";
  co_return Result<void>();
}

// One pack may have files of all pages. So before the first pack comes, the restore goes through
// the rest of its items, and notes which members they need.
Task<Result<void>> RestoreRun::survey() {
  for (OrderRow ahead = order_; !has_surveyed_;) {
    const auto read_page = [ahead](Table& point) { return next_items(point, ahead); };
    DFS_AWAIT_VALUE(std::vector<RetrievedItem> items, context_.point->read(read_page));
    has_surveyed_ = items.empty();
    if (has_surveyed_) break;
    const bool has_directories = same(ahead.cursor, order_.cursor);
    ahead.cursor = cursor_behind(items.back());
    std::erase_if(items, [has_directories](const RetrievedItem& each) {
      if (each.kind == RetrievedKind::enter) return has_directories;
      return !has_inode_of_file(each) || !may_have_members(each);
    });
    DFS_AWAIT_OK(make_directories(items));
    proof_.begin_page();
    DFS_AWAIT_OK(gather(items, true));
  }
  co_return Result<void>();
}

Task<Result<void>> RestoreRun::gather(Items items, bool surveys) {
  DFS_AWAIT_OK(prove_kept(items));
  Gatherer::Survey before_packs;
  if (!surveys) before_packs = std::bind_front(&RestoreRun::survey, this);
  Gatherer gatherer(context_, proof_, damages_, std::move(before_packs));
  std::vector<std::pair<RetrievedItem*, std::vector<Slice>>> wanted;
  for (RetrievedItem& item : items) {
    if (!has_inode_of_file(item)) continue;
    DFS_AWAIT_OK(yield_sometimes());
    const Result<std::optional<Recipient>> recipient = prepare(item, gatherer);
    if (!recipient) item.missed = recipient.error().text.substr(0, kWhyBytesMax);
    if (!recipient || !*recipient) continue;
    DFS_CO_VALUE(const Found file, file_of(item));
    wanted.emplace_back(&item, file.inode.slices);
    DFS_AWAIT_OK(gatherer.add(file.inode.slices, &**recipient));
  }
  DFS_AWAIT_OK(gatherer.flush());
  for (const auto& [item, slices] : wanted)
    item->missed = gatherer.damage_of(slices, item->sealed, item->pool);
  co_return Result<void>();
}

Result<bool> RestoreRun::needs_content(Rows& rows, const RetrievedItem& item,
                                       const InodeRow& inode) const {
  if (item.mends) return true;
  if (item.kind == RetrievedKind::version) {
    DFS_VALUE(const VersionFate fate, fate_of_version(rows, order_, item));
    // The survey meets versions before their bucket has its settings.
    if (fate == VersionFate::no_bucket) return order_.cursor.phase == RetrievalPhase::tree;
    return fate != VersionFate::is_there;
  }
  DFS_VALUE(const FileFate fate, fate_of_file(rows, order_, item));
  if (fate.stays || fate.twin) return false;
  if (!fate.place.entry) DFS_CHECK(check_room(rows, fate.place.parent, inode.uid, usage_of(inode)));
  return true;
}

// Gives the item the form for its pool. Nothing: it needs no objects.
Result<std::optional<Recipient>> RestoreRun::prepare(RetrievedItem& item,
                                                     const Gatherer& gatherer) const {
  const Leadership& head = context_.head;
  Rows rows(head.table);
  DFS_VALUE(InodeRow inode, decode<InodeRow>(item.inode.bytes));
  DFS_VALUE(const bool is_needed, needs_content(rows, item, inode));
  if (inode.type != FileType::file) return std::optional<Recipient>();
  const std::string path = path_of_item(item);
  Result<std::string> name = pool_for(rows, first_missing(rows, order_.target(path)));
  // A file may have taken the name of a directory above a former version.
  if (!name) name = pool_for(rows, name.error().cause["at"]);
  DFS_CHECK(name);
  const PoolView& usual = head.cluster.pool_or_default(*name);
  item.sealed = usual.encrypted;
  if (order_.proves) item.pool = usual.name;
  if (!inode.content.bytes.empty()) {
    const PointObject content{.id = kSmallObjectBit, .bytes = {inode.content, inode.encrypted}};
    DFS_VALUE(const PoolView pool, gatherer.pool_for_object(content, usual));
    DFS_VALUE(const SmallBytesRow bytes, gatherer.rewrap(content.bytes, pool));
    inode.content = bytes.bytes;
  }
  if (item.sealed && (!inode.content.bytes.empty() || !inode.slices.empty()))
    inode.encrypted = true;
  item.inode.bytes = encode_row(inode);
  if (!is_needed) return std::optional<Recipient>();
  const int64_t written_ms =
      item.kind == RetrievedKind::file ? head.bus.wall_ms() : inode.content_ms();
  const Ino ino = order_.is_in_place() && order_.is_own_point ? item.ino : 0;
  return std::optional(Recipient{
      usual, {inode.size, order_.final_path(path), ino, inode.mode, written_ms}, item.pool});
}

Task<Result<void>> RestoreRun::place(Items items) {
  while (!items.empty()) {
    DFS_AWAIT(context_.pass_gate(0));
    const size_t count = size_of_batch(items, order_);
    DFS_AWAIT_OK(place_batch(items.first(count)));
    items = items.subspan(count);
  }
  co_return Result<void>();
}

// One refused item refuses its whole entry. Halving finds it.
Task<Result<void>> RestoreRun::place_batch(Items items) {
  DFS_CO_VALUE(const OrderRow order, context_.order());
  PlaceRetrieved command{context_.number, order.batches};
  command.items.assign(items.begin(), items.end());
  const Proposal proposal(context_.head, std::move(command));
  DFS_AWAIT_VALUE(const Outcome outcome, proposal.outcome());
  if (outcome.type != Type::Error) co_return Result<void>();
  DFS_CO_VALUE(const ErrorReply reply, decode<ErrorReply>(outcome.body));
  const Error refusal = reply.to_error();
  if (outcome.is_transient) co_return refusal;
  if (items.size() > 1) {
    DFS_AWAIT_OK(place_batch(items.first(items.size() / 2)));
    co_return DFS_AWAIT(place_batch(items.subspan(items.size() / 2)));
  }
  RetrievedItem& item = items.front();
  if (is_retryable(refusal.code) || !item.missed.empty()) co_return refusal;
  const bool enters = item.kind == RetrievedKind::enter;
  if (item.kind == RetrievedKind::publish || (enters && is_within(order.view.path, item.path))) {
    DFS_AWAIT_OK(end(refusal.text));
    co_return refusal;
  }
  if (enters) co_return Result<void>();  // its `leave` names it
  item.missed = refusal.text.substr(0, kWhyBytesMax);
  co_return DFS_AWAIT(place_batch(items));
}

Task<Result<void>> RestoreRun::end(std::string failure) {
  failure.resize(std::min(failure.size(), kWhyBytesMax));
  return apply_command(context_.head, EndRetrieval{context_.number, std::move(failure)});
}

// Lets the actor serve others. It fails when the restore has ended.
Task<Result<void>> RestoreRun::yield_sometimes() {
  if (++looks_ % kEntryItemsMax != 0) co_return Result<void>();
  DFS_AWAIT(sleep(context_.head.bus, std::chrono::milliseconds(1)));
  DFS_CO_CHECK(context_.order());
  co_return Result<void>();
}

}  // namespace dfs::retrieval
