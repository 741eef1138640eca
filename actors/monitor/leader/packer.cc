#include "actors/monitor/leader/packer.h"

#include <algorithm>

#include "actors/monitor/leader/proposal.h"

namespace dfs {

namespace {

constexpr Duration kPackerLooksMin = std::chrono::milliseconds(20);
constexpr Duration kPackerLooksMax = std::chrono::seconds(1);
constexpr Duration kPackerPauses = std::chrono::seconds(5);  // after a failure
constexpr uint32_t kWritersPauseMs = 50;

}  // namespace

void Packer::stop() {
  timer_.cancel();
  search_.stop();
  scope_.clear();
}

// If the table cannot be read, there is nothing that the packer could do.
Packing Packer::state() const {
  Rows rows(head_.table);
  const Result<PackingRow> row = packing_of(rows);
  return row ? row->state : Packing();
}

TaskRow Packer::repack_settings() const {
  const auto row = Rows(head_.table).get<TaskRow>(keys::task(kRepackTask));
  return row ? row->value_or(TaskRow()) : TaskRow();
}

int64_t Packer::due_ms() const {
  return head_.replica.time_ms() - head_.settings.pack_after / std::chrono::milliseconds(1);
}

Result<void> Packer::check_room() const {
  if (state().waiting_bytes < head_.settings.unpacked_bytes_max) return {};
  return Error{Code::busy,
               "the heads hold too many small files that wait for a pack; see dfsctl tasks" +
                   (packing_.trouble.empty() ? "" : "; " + packing_.trouble),
               {},
               kWritersPauseMs};
}

std::vector<TaskView> Packer::tasks() const {
  const Packing now = state();
  std::vector<TaskView> views;
  const auto add = [&](const char* id, const Work& work, std::string text) -> TaskView& {
    TaskView& view = views.emplace_back();
    view.id = view.kind = id;
    view.bytes_done = work.bytes_done;
    view.state = work.running && work.trouble.empty() ? TaskState::running : TaskState::waiting;
    view.text = work.trouble.empty() ? std::move(text) : work.trouble;
    return view;
  };
  const bool is_behind = now.waiting_bytes >= head_.settings.unpacked_bytes_max / 2;
  if (now.searching || is_behind || (now.waiting > 0 && !packing_.trouble.empty())) {
    add("pack", packing_, "small files on the heads: " + std::to_string(now.waiting)).bytes_total =
        packing_.bytes_done + now.waiting_bytes;
  }
  const TaskRow settings = repack_settings();
  if (now.to_rewrite > 0 || settings.paused) {
    TaskView& view =
        add(kRepackTask, rewriting_, "packs to rewrite: " + std::to_string(now.to_rewrite));
    view.limit = settings.bytes_per_second;
    if (settings.paused) view.state = TaskState::paused;
  }
  return views;
}

void Packer::look() {
  timer_.set(std::clamp(head_.settings.pack_after / 4, kPackerLooksMin, kPackerLooksMax),
             [this] { look(); });
  if (!head_.works() || head_.replica.level() < kPacksLevel) return;
  const Packing now = state();
  const auto is_free = [&](const Work& work) {
    return !work.running && head_.bus.now() >= work.pauses_until;
  };
  // The search must not make the writers wait.
  const bool has_room = now.waiting_bytes < head_.settings.unpacked_bytes_max / 4;
  if (now.searching && has_room && !search_.running()) search_.propose(QueueSmallObjects{});
  if (now.waiting > 0 && is_free(packing_)) scope_.spawn(run(&packing_, pack_waiting()));
  if (now.to_rewrite > 0 && is_free(rewriting_)) scope_.spawn(run(&rewriting_, rewrite_marked()));
}

Task<void> Packer::run(Work* work, Task<Result<void>> pass) {
  work->running = true;
  const Result<void> done = DFS_AWAIT(std::move(pass));
  work->running = false;
  if (!done && work->trouble.empty()) {
    head_.bus.log(Level::warn, "a pack was not written", {{"why", done.error().describe()}});
  }
  work->trouble = done ? "" : done.error().text;
  if (!done) work->pauses_until = head_.bus.now() + kPackerPauses;
}

// A pool that fails must not hold up the others.
Task<Result<void>> Packer::pack_waiting() {
  std::vector<PoolId> pools;
  for (const PoolView& pool : head_.cluster.map().pools) pools.push_back(pool.id);
  Result<void> outcome;
  for (const PoolId pool : pools) {
    const Result<void> packed = DFS_AWAIT(pack_waiting_in(pool));
    if (!packed) outcome = packed;
  }
  co_return outcome;
}

// A busy pool gives way to the others after some packs.
Task<Result<void>> Packer::pack_waiting_in(PoolId pool) {
  constexpr size_t kPacksInOnePass = 256;
  ObjectId next = 0;
  for (size_t i = 0; i < kPacksInOnePass; ++i) {
    const bool hurries = state().waiting_bytes >= head_.settings.unpacked_bytes_max / 8;
    const int64_t due = hurries ? INT64_MAX : due_ms();
    Rows rows(head_.table);
    DFS_CO_VALUE(PackDraft draft,
                 draft_of_waiting(rows, pool, next, due, pool_keys_.unwrapper(rows)));
    if (draft.moves.empty()) break;
    const uint64_t bytes = draft.bytes;
    DFS_AWAIT_OK(store(std::move(draft)));
    packing_.bytes_done += bytes;
    packing_.trouble.clear();
  }
  co_return Result<void>();
}

Task<Result<void>> Packer::rewrite_marked() {
  Result<void> outcome;
  for (ObjectId next = 0; !repack_settings().paused;) {
    Rows rows(head_.table);
    DFS_CO_VALUE(std::vector<OldPack> packs, packs_to_rewrite(rows, next, due_ms()));
    if (packs.empty()) break;
    const Instant begun = head_.bus.now();
    const uint64_t before = rewriting_.bytes_done;
    const Result<void> rewritten = DFS_AWAIT(rewrite(std::move(packs), false));
    if (!rewritten) outcome = rewritten;
    // An administrator may change the limit during the wait.
    for (uint64_t limit = 0; (limit = repack_settings().bytes_per_second) != 0;) {
      const auto due = std::chrono::milliseconds((rewriting_.bytes_done - before) * 1000 / limit);
      const Duration left = begun + due - head_.bus.now();
      if (left <= Duration::zero()) break;
      DFS_AWAIT(sleep(head_.bus, std::min(left, kPackerLooksMax)));
    }
  }
  co_return outcome;
}

Task<Result<void>> Packer::move_members(PoolId pool, std::vector<ObjectId> members) {
  Rows rows(head_.table);
  DFS_CO_VALUE(std::vector<OldPack> packs, packs_of_members(rows, members, pool));
  if (packs.empty()) co_return Result<void>();
  co_return DFS_AWAIT(rewrite(std::move(packs), true));
}

// A pack that cannot be read stays marked. The others go on without it.
Task<Result<void>> Packer::rewrite(std::vector<OldPack> packs, bool changes_pool) {
  const auto draft = std::make_shared<PackDraft>(PackDraft{packs.front().pool});
  draft->changes_pool = changes_pool;
  Result<void> outcome;
  for (OldPack& old : packs) {
    const Result<void> read = DFS_AWAIT(read_into(draft, std::move(old)));
    if (!read) outcome = read;
  }
  if (!draft->moves.empty()) DFS_AWAIT_OK(store(std::move(*draft)));
  co_return outcome;
}

Task<Result<void>> Packer::read_into(std::shared_ptr<PackDraft> draft, OldPack old) {
  Rows rows(head_.table);
  const ObjectId id = old.id;
  DFS_CO_VALUE(const auto row, rows.get<PackRow>(keys::pack(id)));
  if (!row) co_return Result<void>();  // its last member has died meanwhile
  DFS_CO_VALUE(std::string key, key_of_pack(rows, id, pool_keys_.unwrapper(rows)));
  DFS_CO_VALUE(SliceList whole, slices_of_pack(rows, head_.cluster, id));
  whole.objects.front().grant = grants_.make(id, BlockRight::read, superuser());
  DFS_AWAIT_VALUE(std::string bytes, store_.read(std::move(whole)));
  if (!draft->changes_pool) rewriting_.bytes_done += bytes.size();
  const auto opens_all = std::make_shared<bool>();
  std::function<void()> open = [=, old = std::move(old), key = std::move(key),
                                bytes = std::move(bytes)] {
    *opens_all = add_members(*draft, old, key, bytes);
  };
  DFS_AWAIT_OK(dfs::run(head_.bus, std::move(open)));
  if (*opens_all) co_return Result<void>();
  co_return Error{Code::corrupt, "the key of pack " + std::to_string(id) +
                                     " does not open all its members; dfsctl fsck names the files"};
}

Task<Result<void>> Packer::store(PackDraft draft) {
  Rows rows(head_.table);
  refresh_paths(rows, draft);
  PackOrder order{.items = std::move(draft.items), .pool = head_.cluster.pool(draft.pool).name};
  order.replaces = true;
  order.commit = [this, &draft](WrittenPack pack) { return commit(draft, std::move(pack)); };
  co_return DFS_AWAIT(store_.write(std::move(order)));
}

Task<Result<void>> Packer::commit(const PackDraft& draft, WrittenPack pack) {
  PackObjects command{std::move(pack.stored), draft.moves, draft.changes_pool};
  for (size_t i = 0; i < command.moves.size(); ++i) command.moves[i].pack_offset = pack.offsets[i];
  command.pack.object.grant = {};
  return apply_command(head_, std::move(command));
}

}  // namespace dfs
