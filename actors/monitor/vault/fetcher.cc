#include "actors/monitor/vault/fetcher.h"

#include "actors/monitor/cluster/pool_room.h"
#include "actors/monitor/jobs/proposal.h"
#include "actors/monitor/rows/object_kinds.h"
#include "actors/monitor/rows/predecessor_rows.h"
#include "actors/monitor/vault/predecessor_fetch.h"
#include "actors/monitor/vault/shapes.h"
#include "messages/feature_levels.h"

namespace dfs {

namespace {

// Each kind of fetches takes two large objects at once. Readers have room for more
// small ones beside those.
constexpr size_t kFetchesAtOnce = 8;
constexpr uint64_t kBackgroundBytes = 2 * ChunkWindow::memory_for(UINT64_MAX);
constexpr uint64_t kAwaitedBytes = kBackgroundBytes + vault::kChunkBytes;
constexpr size_t kFetchPageRows = 1024;
constexpr size_t kFetchFailuresMax = 1024;
constexpr Duration kFetchAgain = std::chrono::seconds(2);
constexpr Duration kFetcherIdle = std::chrono::hours(1);  // entries of the log wake it
constexpr Backoff kFetcherRetry(std::chrono::milliseconds(500), std::chrono::seconds(10));
constexpr Duration kOtherFetchLooks = std::chrono::milliseconds(50);

// The flow of another job may end at any wait.
class FetchMark {
 public:
  FetchMark(std::map<ObjectId, bool>& under_way, ObjectId id, bool is_awaited)
      : under_way_(under_way), id_(id) {
    under_way_[id] = is_awaited;
  }
  ~FetchMark() { under_way_.erase(id_); }
  FetchMark(const FetchMark&) = delete;
  FetchMark& operator=(const FetchMark&) = delete;

 private:
  std::map<ObjectId, bool>& under_way_;
  const ObjectId id_;
};

}  // namespace

Fetcher::Fetcher(const VaultWorld& world, VaultConnection& connection)
    : LeaderJob(job::kFetch),
      world_(world),
      head_(world.head),
      connection_(connection),
      healings_(head_.bus, kFetchesAtOnce, kBackgroundBytes),
      background_(head_.bus, kFetchesAtOnce, kBackgroundBytes),
      awaited_(head_.bus, kFetchesAtOnce, kAwaitedBytes) {}

void Fetcher::stop() {
  healings_.clear();
  background_.clear();
  awaited_.clear();
}

// A rehearsal fetches only what is read.
ObjectCount Fetcher::work_left() const {
  Rows rows(head_.table);
  const Result<VaultRow> vault = require_vault(rows);
  return vault && vault->role != VaultRole::rehearsal ? vault->away : ObjectCount();
}

JobPace Fetcher::pace() const {
  return {
      .rest = has_vault() ? kFetchAgain : kFetcherIdle, .retry = kFetcherRetry, .lanes_at_once = 3};
}

JobState Fetcher::state() const {
  const ObjectCount left = work_left();
  if (left.objects == 0 && !under_way_.empty()) return {true, "content from the vault"};
  return {left.objects > 0, left.objects > 0 ? "content from the vault" : "", left.bytes};
}

Task<Result<JobStep>> Fetcher::step(JobLane lane, JobGate& gate) {
  if (lane == kShapes) co_return DFS_AWAIT(regain_shapes());
  if (lane == kLosses) co_return DFS_AWAIT(heal_page(&gate));
  if (work_left().objects > 0 && !head_.cluster.map().nodes.empty()) {
    co_return DFS_AWAIT(fetch_page(&gate));
  }
  next_ = 0;
  trouble_.clear();
  co_return JobStep();
}

Task<Result<JobStep>> Fetcher::regain_shapes() {
  Rows rows(head_.table);
  DFS_CO_VALUE(const ShapesRow shapes, shapes_of(rows));
  JobStep done;
  for (const WantedShape& wanted : shapes.wanted) {
    if (!can_regain(head_.cluster, wanted)) continue;
    const RegainShape command{wanted.name};
    const Result<void> regained = DFS_AWAIT(apply_command(head_, command));
    if (!regained) done.outcome = regained;
  }
  co_return done;
}

std::optional<ObjectRow> Fetcher::in_vault(ObjectId id) const {
  auto row = Rows(head_.table).get<ObjectRow>(keys::object(id));
  if (!row || !*row || (*row)->state != ObjectState::live) return std::nullopt;
  return (*row)->absence == Absence::in_vault ? std::move(*row) : std::nullopt;
}

Result<std::vector<ObjectId>> Fetcher::next_page() {
  std::vector<ObjectId> page;
  DFS_CHECK(
      head_.table.scan(keys::object(next_), keys::object(kSmallObjectBit), [&](auto key, auto) {
        page.push_back(read_u64(key, 1));
        return page.size() < kFetchPageRows;
      }));
  return page;
}

// After a failure it goes on behind that object, so one object never stops the others.
Task<Result<JobStep>> Fetcher::fetch_page(JobGate* gate) {
  DFS_CO_VALUE(const std::vector<ObjectId> page, next_page());
  for (const ObjectId id : page) {
    std::optional<ObjectRow> row = in_vault(id);
    const uint64_t memory = row ? ChunkWindow::memory_for(row->size) : 0;
    if (row) DFS_AWAIT(background_.await_room(memory));
    if (background_.has_failed()) break;
    next_ = id + 1;
    if (row) row = in_vault(id);
    if (row && !joins(id)) background_.start(fetch(id, *row, gate), memory);
  }
  Result<void> outcome = background_.take_outcome();
  if (page.empty()) {
    next_ = 0;
    const Result<void> rest = DFS_AWAIT(background_.join());
    if (outcome) outcome = rest;
  }
  trouble_ = outcome ? "" : outcome.error().text;
  co_return JobStep{.more = outcome && !page.empty(), .outcome = outcome};
}

bool Fetcher::has_vault() const {
  Rows rows(head_.table);
  return require_vault(rows).ok();
}

// One object that does not come stops no other one.
Task<Result<JobStep>> Fetcher::heal_page(JobGate* gate) {
  if (!has_vault() || head_.cluster.level() < kFencingLevel || world_.may_be_outdated())
    co_return JobStep();
  DFS_CO_VALUE(const bool is_due, losses_.is_due());
  std::optional<std::vector<ObjectId>> suspects;
  if (is_due) {
    DFS_CO_VALUE(suspects, losses_.next_suspects());
  }
  if (!suspects) {
    const NoteHealed note{std::exchange(healed_, 0)};
    if (note.objects > 0) DFS_AWAIT_OK(apply_command(head_, note));
    co_return JobStep();
  }
  Result<void> searched;
  for (const ObjectId id : *suspects) {
    const Result<std::optional<ObjectRow>> lost = DFS_AWAIT(losses_.find_loss(id));
    if (!lost) searched = lost.error();
    if (!lost || !*lost) continue;
    const uint64_t memory = ChunkWindow::memory_for((*lost)->size);
    DFS_AWAIT(healings_.await_room(memory));
    if (!joins(id)) healings_.start(bring(id, **lost, gate), memory);
  }
  const Result<void> healed = DFS_AWAIT(healings_.join());
  if (!healed || !searched) losses_.repeat_soon();
  co_return JobStep{.more = true, .outcome = healed ? searched : healed};
}

// Whether the object is under way. The pause of the job that fetches it then stops it no longer.
bool Fetcher::joins(ObjectId id) {
  const auto known = under_way_.find(id);
  if (known != under_way_.end()) known->second = true;
  return known != under_way_.end();
}

Task<Result<void>> Fetcher::bring_for(ObjectId id, JobGate* gate, std::function<bool()> has_ended) {
  if (joins(id)) {
    while (joins(id)) DFS_AWAIT(sleep(head_.bus, kOtherFetchLooks));
    co_return Result<void>();
  }
  std::optional<ObjectRow> row = in_vault(id);
  if (!row && !world_.may_be_outdated()) {
    DFS_CO_VALUE(row, healable_object(head_.table, id));
  }
  if (!row) co_return Result<void>();
  co_return DFS_AWAIT(bring(id, std::move(*row), gate, std::move(has_ended)));
}

Result<void> Fetcher::want(const std::vector<ObjectId>& objects) {
  (void)awaited_.take_outcome();  // `failures_` has it too
  std::string trouble = connection_.trouble();
  for (const ObjectId id : objects) {
    if (const auto failed = failures_.find(id); failed != failures_.end()) {
      trouble = failed->second.text;
      if (head_.bus.now() < failed->second.again) continue;
    }
    if (joins(id)) continue;
    if (const std::optional<ObjectRow> row = in_vault(id)) {
      const uint64_t memory = ChunkWindow::memory_for(row->size);
      if (awaited_.has_room(memory)) awaited_.start(fetch(id, *row, nullptr), memory);
    }
  }
  if (trouble.empty()) return {};
  return Error{Code::io_error, trouble};
}

// Without a gate, a reader waits for the object.
Task<Result<void>> Fetcher::fetch(ObjectId id, ObjectRow row, JobGate* gate) {
  const Result<void> brought = DFS_AWAIT(bring(id, std::move(row), gate));
  failures_.erase(id);
  if (brought || !in_vault(id)) co_return Result<void>();
  if (failures_.size() == kFetchFailuresMax) failures_.erase(failures_.begin());
  failures_[id] = {brought.error().text, head_.bus.now() + kFetchAgain};
  co_return brought;
}

Task<void> Fetcher::pass_gate(ObjectId id, JobGate* gate, std::function<bool()> has_ended,
                              uint64_t bytes) {
  if (gate == nullptr) co_return;
  const std::function<bool()> is_awaited = [this, id, has_ended] {
    return under_way_.at(id) || (has_ended && has_ended());
  };
  (void)DFS_AWAIT(gate->pass(bytes, is_awaited));
}

Result<ObjectLabel> Fetcher::label_for(ObjectId id, const ObjectRow& row,
                                       const std::string& stored) const {
  DFS_VALUE(ObjectLabel label, decode<ObjectLabel>(stored));
  label.hint.size = row.size;
  label.hint.block_bytes = row.block_bytes;
  if (label.hint.written_ms == 0) label.hint.written_ms = row.created_ms;
  DFS_VALUE(const auto pack, Rows(head_.table).get<PackRow>(keys::pack(id)));
  if (!pack) return label;
  const std::string transit_key = head_.settings.transit_key();
  label.hint.sealed_path =
      pack->is_encrypted() || transit_key.empty()
          ? pack->key
          : into_transit(transit_key, id, pack->key, head_.settings.random_bytes);
  return label;
}

// The row keeps its layout until the commit, so readers still get the blocks that are left.
Task<Result<void>> Fetcher::bring(ObjectId id, ObjectRow row, JobGate* gate,
                                  std::function<bool()> has_ended) {
  const FetchMark mark(under_way_, id, gate == nullptr);
  Rows rows(head_.table);
  DFS_CO_VALUE(const PoolId pool, meant_pool(rows, row.groups.front()));
  const Result<void> fits =
      PoolRoom(head_.cluster, head_.members, head_.cluster.pool(pool), false).check_fits(row.size);
  if (fits.code() == Code::no_space) co_return fits;

  const ChunkWindow::Gate before_bytes =
      std::bind_front(&Fetcher::pass_gate, this, id, gate, std::move(has_ended));
  DFS_CO_VALUE(auto saved, sent_object(rows, id));
  if (row.absence != Absence::none) {
    DFS_CO_VALUE(saved, rows.require<SavedRow>(keys::saved(id)));
  }
  std::optional<Error> damage;
  if (saved) {
    DFS_AWAIT_VALUE(damage, bring_own(id, row, *saved, before_bytes));
  }
  bool has_come = saved && !damage;
  if (!has_come) {
    DFS_AWAIT_VALUE(has_come, heal_from_predecessors(&world_, &connection_, id, before_bytes));
    DFS_AWAIT_VALUE(const bool is_in_point, world_.heal_from_points(id, before_bytes));
    has_come = has_come || is_in_point;
  }
  if (has_come && row.absence == Absence::none) ++healed_;
  // A pack stays in the vault if no predecessor has some of its members.
  if (damage && (!has_come || in_vault(id))) DFS_AWAIT_OK(give_up(id, *damage));
  co_return Result<void>();
}

// Returns the damage if the keys of the object are bad.
Task<Result<std::optional<Error>>> Fetcher::bring_own(ObjectId id, ObjectRow row, SavedRow saved,
                                                      ChunkWindow::Gate gate) {
  Rows rows(head_.table);
  DFS_CO_VALUE(const PoolId pool, meant_pool(rows, row.groups.front()));
  ChunkWindow window(head_.bus, connection_, id, saved, std::move(gate));
  Result<vault::Chunk> first = DFS_AWAIT(window.chunk(0));
  if (window.damage()) co_return window.damage();
  DFS_CO_CHECK(first);
  ObjectArrival order{id,
                      {},
                      head_.cluster.pool(pool).name,
                      world_.grants.make(id, BlockRight::write, superuser())};
  DFS_CO_VALUE(order.label, label_for(id, row, first->label));
  first->bytes = {};  // the window decides how long they stay
  order.read = std::bind_front(&ChunkWindow::read, &window);
  bool has_other_bytes = false;
  order.commit = [this, &row, &has_other_bytes](CommitFile copy) {
    has_other_bytes = copy.crc32c != row.crc32c;
    StoredObject stored{std::move(copy.layout), std::move(copy.writes), copy.copies};
    FinishFetch finish{std::move(stored), copy.size, copy.crc32c};
    if (row.absence == Absence::none) finish.lost_groups = row.groups;
    return apply_command(head_, std::move(finish));
  };
  const Result<void> stored = DFS_AWAIT(world_.nodes.store(std::move(order)));
  if (stored) co_return std::optional<Error>();
  if (!window.damage() && !has_other_bytes) co_return stored.error();
  co_return std::optional(window.damage().value_or(stored.error()));
}

Task<Result<void>> Fetcher::give_up(ObjectId id, Error why) {
  head_.bus.log(Level::error, "the vault lacks an object", {{"object", id}, {"why", why.text}});
  if (in_vault(id)) {
    NoteLost command;
    command.lost.push_back(id);
    co_return DFS_AWAIT(apply_command(head_, command));
  }
  // A healing has met the bad key. From now on the status says that the vault lacks the object.
  DFS_CO_VALUE(const OpenVault open, connection_.open());
  DFS_CO_VALUE(const auto saved, Rows(head_.table).get<SavedRow>(keys::saved(id)));
  DFS_CO_VALUE(const auto row, Rows(head_.table).get<ObjectRow>(keys::object(id)));
  if (!saved || !saved->is_whole() || !row || row->absence != Absence::none)
    co_return Result<void>();
  NoteChecked command{open.settings.token};
  command.resend.push_back({id, 0, saved->size});
  co_return DFS_AWAIT(apply_command(head_, command));
}

}  // namespace dfs
