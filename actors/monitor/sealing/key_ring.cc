#include "actors/monitor/sealing/key_ring.h"

#include "actors/archive/pool.h"
#include "actors/monitor/rows/sealing_row.h"
#include "messages/reasons.h"

namespace dfs {

namespace {

constexpr Duration kRingLookPeriod = std::chrono::seconds(1);
constexpr Duration kRingSharedWithin = std::chrono::seconds(2);
constexpr size_t kRingAnswersMax = 16;

}  // namespace

void KeyRing::begin() {
  if (can_change()) scope_.spawn(keep_following());
}

void KeyRing::take(const SealingKeys& keys) {
  if (keys == settings_.key_of_keys) return;
  settings_.seal_with(keys);
  changed_();
}

// A key that the table does not know is newer than the table, or it replaces a lost one.
bool KeyRing::refresh() {
  if (keys().empty()) return true;
  const auto row = Rows(head_.table).get<SealingRow>(keys::kSealing);
  if (!row || !*row || (*row)->find_retired(sealing_id_of(keys().present())) == nullptr)
    return true;
  SealingKeys next = keys();
  const auto named = std::ranges::find(next.all(), (*row)->id, sealing_id_of);
  if (named == next.all().end()) return false;
  next.use(*named);
  take(next);
  return true;
}

bool KeyRing::is_table_readable() const {
  return head_.replica.leading() || head_.replica.staleness().has_value();
}

Task<void> KeyRing::keep_following() {
  while (true) {
    DFS_AWAIT(sleep(head_.bus, kRingLookPeriod));
    if (is_table_readable() && !refresh()) DFS_AWAIT(fetch());
    // After a failure, the table still names the right key at the next start.
    if (keys() != stored_) (void)DFS_AWAIT(learn(keys()));
  }
}

Task<void> KeyRing::fetch() {
  std::string why = "no other head has it";
  for (const MemberId head : other_heads()) {
    const Result<std::string> shared = DFS_AWAIT(share_with(head));
    if (!is_table_readable() || refresh()) co_return;
    if (!shared) why = shared.error().text;
  }
  if (std::exchange(has_told_lack_, true)) co_return;
  head_.bus.log(Level::error, "this head lacks the present sealing key, so it cannot lead",
                {{"why", why},
                 {"what_to_do",
                  "start another head, or restore the heads with the keys that dfsctl cluster "
                  "change-sealing-key has saved"}});
}

Task<Result<void>> KeyRing::learn(SealingKeys more) {
  SealingKeys all = keys();
  all.learn(more);
  if (all.all().size() > kSealingKeysMax) {
    co_return Error{Code::too_large, "a cluster can have only 64 sealing keys"};
  }
  const auto store = [all, store_keys = settings_.store_sealing_keys] { return store_keys(all); };
  DFS_AWAIT_OK(archive::on_pool(head_.bus, store));
  stored_ = all;
  all = keys();  // the log may have named another key meanwhile
  all.learn(more);
  take(all);
  co_return Result<void>();
}

std::vector<MemberId> KeyRing::other_heads() const {
  std::vector<MemberId> heads;
  for (const Member& head : head_.replica.members().members) {
    if (head.id != head_.replica.id()) heads.push_back(head.id);
  }
  return heads;
}

Task<Result<std::string>> KeyRing::share_with(MemberId head) {
  CallOptions options;
  options.deadline = kRingSharedWithin;
  const ShareSealingKeys request{{keys().present()}, keys().ring()};
  const std::string address = "monitor/" + std::to_string(head);
  DFS_AWAIT_VALUE(const auto answer, head_.calls.ask(address, request, options));
  const SealingKeys theirs(answer.message.secret.bytes, answer.message.ring);
  if (!keys().has_all_of(theirs)) DFS_AWAIT_OK(learn(theirs));
  co_return theirs.present();
}

// An administrator gets the keys only with ExportKeys, which the audit records.
void KeyRing::on(const Envelope& envelope, const ShareSealingKeys& request) {
  if (!envelope.header.from.starts_with("monitor/")) {
    return head_.service.refuse(
        envelope, {Code::denied, "only heads ask this of each other", {{"reason", reason::kRole}}});
  }
  if (!can_change())
    return head_.service.refuse(envelope, {Code::invalid, "it has no sealing.key"});
  if (scope_.size() > kRingAnswersMax) {
    return head_.service.refuse(envelope, {Code::busy, "its disk is slow", {}, 100});
  }
  scope_.spawn(answer(origin_of(envelope), {request.secret.bytes, request.ring}));
}

Task<void> KeyRing::answer(Envelope origin, SealingKeys told) {
  const Result<void> learned = DFS_AWAIT(learn(told));
  if (!learned) co_return head_.service.refuse(origin, learned.error());
  const SharedSealingKeys own{{stored_.present()}, stored_.ring()};
  head_.service.answer_with(origin, Result<SharedSealingKeys>(own));
}

}  // namespace dfs
