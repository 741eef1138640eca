#include "actors/mount/heads/heads.h"

#include "actors/mount/heads/answers.h"
#include "actors/mount/heads/dependents.h"
#include "actors/mount/heads/own_changes.h"

namespace dfs::mount {

namespace {

constexpr size_t kLoadsMax = 256;  // for one question: the pages of the directories on its way

template <Request R>
R for_repetition(R request) {
  const Caller& as = request.as;
  request.as = {as.named, as.uid, as.gid, as.groups, as.checked};
  if constexpr (std::is_same_v<R, ReadSlices>) request.range = {};
  return request;
}

}  // namespace

Heads::Heads(Bus& bus, MountSession& session)
    : tree(session.settings().memory_bytes / 4),
      queue(bus, session),
      leases(bus, session, tree, queue),
      memory{bus, session, tree, leases, queue},
      once(bus, session),
      losses(bus, session.notebook),
      rescuer(bus, session, losses),
      turns_(bus),
      loader_(memory, turns_),
      wishes_(memory) {
  queue.holder = [this] { return leases.holder(); };
  queue.on_applied = [this](const auto& change, const auto& reply, bool has_own_time) {
    note_applied(change, reply, has_own_time);
  };
  queue.on_batch = [this](const ChangesCommitted& reply) { leases.exhaust(reply); };
  queue.on_refused = [this](const auto& lost, const Error& why) { note_refused(lost, why); };
}

Task<Result<void>> Heads::barrier() {
  DFS_AWAIT_OK(queue.reach(queue.last()));
  co_return memory.session.standing();
}

void Heads::tick() {
  leases.tick();
  if (queue.empty()) tree.trim();
}

// Nothing if only the heads can answer. A lack that comes twice was not to be mended, unless it
// takes several pages.
template <Request R>
Task<std::optional<Result<typename R::Reply>>> Heads::recall(const R& request) {
  std::optional<Lack> last;
  for (size_t loads = 0; loads < kLoadsMax && !leases.all().empty(); ++loads) {
    if (loads == 0 && queue.empty()) tree.trim();
    Inquiry inquiry(memory, request.as, LeaseKind::read);
    if (Recalled<R> reply = answer_from_memory(inquiry, request)) co_return reply;
    const std::optional<Lack> lack = inquiry.lacks();
    if (!lack || (lack == last && lack->kind != Lack::Kind::page)) break;
    last = lack;
    const bool helps = DFS_AWAIT(loader_.load(*lack, request.as));
    if (!helps) break;
  }
  co_return std::nullopt;
}

// A permit comes only with the answer of the heads.
template <Request R>
Task<void> Heads::repeat(R request) {
  const auto reply = DFS_AWAIT(recall(request));
  if constexpr (requires { request.mount; }) {
    if (!reply && request.mount != 0) (void)DFS_AWAIT(loader_.ask(request, 0));
  }
}

template <Request R>
Task<Result<typename R::Reply>> Heads::answer(R request, Ino subject, bool is_directory) {
  std::optional<Result<typename R::Reply>> reply = DFS_AWAIT(recall(request));
  if (reply) co_return std::move(*reply);
  if (leases.best_kind() != LeaseKind::none) {
    wishes_.note(subject, is_directory, request.as,
                 [this, again = for_repetition(request)] { return repeat(again); });
  }
  co_return DFS_AWAIT(loader_.ask(std::move(request), subject));
}

// Only a directory is opened by a look-up.
Task<Result<StatReply>> Heads::ask(LookUp request) {
  const Ino subject = request.at.in;
  const bool is_directory = request.at.path != "/" || request.mount != 0;
  return answer(std::move(request), subject, is_directory);
}

Task<Result<ListReply>> Heads::ask(ReadDirectory request) {
  const Ino subject = request.ino;
  return answer(std::move(request), subject, true);
}

Task<Result<XattrList>> Heads::ask(ReadXattrs request) {
  const Ino subject = request.ino;
  return answer(std::move(request), subject, false);
}

Task<Result<SliceList>> Heads::ask(ReadSlices request) {
  const Ino subject = request.file.in;
  return answer(std::move(request), subject, false);
}

Task<Result<StatReply>> Heads::ask_briefly(LookUp request, Duration deadline) {
  const auto from_memory = [&] {
    Inquiry inquiry(memory, request.as, LeaseKind::read);
    return answer_from_memory(inquiry, request);
  };
  if (Recalled<LookUp> known = from_memory()) co_return std::move(*known);
  request.as.holder = leases.holder();
  const bool was_queued = queue.touches(request.at.in);
  Result<StatReply> reply = DFS_AWAIT(memory.session.ask(request, deadline));
  if (Recalled<LookUp> known = from_memory()) co_return std::move(*known);
  if (!reply || !(was_queued || queue.touches(request.at.in))) co_return reply;
  co_return DFS_AWAIT(ask(std::move(request)));  // the heads do answer
}

Task<Result<FileLockReply>> Heads::ask(TestFileLock request) {
  return loader_.ask(std::move(request), Loader::kEverything);
}

Task<Result<MountChanged>> Heads::ask(KeepFile request) {
  return loader_.ask(std::move(request), Loader::kEverything);
}

Task<Result<FileLockReply>> Heads::ask_until_answered(SetFileLock request) {
  const uint64_t number = memory.session.fresh_request();
  request.as.holder = leases.holder();
  const Note sent = once.sending(0, request, number);
  while (true) {
    Result<FileLockReply> reply = DFS_AWAIT(loader_.ask(request, Loader::kEverything, number));
    if (!is_retryable(reply.code())) co_return reply;
  }
}

Task<Result<RenewMountReply>> Heads::renew(RenewMount request, Duration deadline, bool is_idle) {
  std::erase_if(request.open, [this](const OpenVersion& open) { return queue.touches(open.ino); });
  const HeldLeases::Sent sent = leases.prepare(request, is_idle);
  Result<RenewMountReply> reply = DFS_AWAIT(memory.session.ask(std::move(request), deadline));
  if (reply) leases.hear(*reply, sent);
  if (reply.code() == Code::fenced) (void)DFS_AWAIT(memory.session.replace(sent.mount));
  co_return reply;
}

// Memory has these changes, so it is wrong now.
void Heads::note_refused(const std::vector<PendingChange>& lost, const Error& why) {
  losses.add(lost, why);
  rescuer.take(lost);
  leases.doubt();
  Dependents found;
  std::set<Ino> touched;
  for (const PendingChange& change : lost) {
    found.add_lost(change);
    touched.insert(change.touched.begin(), change.touched.end());
  }
  for (const Ino ino : touched) on_lost(ino, found.spoiled().contains(ino));
}

void Heads::note_applied(const PendingChange& change, const ChangesCommitted& reply,
                         bool has_own_time) {
  last_change_ = std::max(last_change_, reply.receipt.index);
  if (!has_own_time) leases.doubt();
  const Ino ino = change.touched.front();
  const auto found = change.change.type != Type::MakeInode
                         ? reply.permits.end()
                         : std::ranges::find(reply.permits, ino, &OpenPermit::ino);
  const OpenPermit permit = found != reply.permits.end() ? *found : OpenPermit();
  keep_permit(tree, permit, change.acting_uid);
  CachedInode* const inode = tree.find(ino);
  if (inode != nullptr && inode->content() != nullptr && !queue.touches(ino)) {
    tree.change_extras(*inode, [](InodeExtras& extras) { extras.content.reset(); });
  }
  on_applied(ino, reply.receipt.index, change.uid, permit);
}

}  // namespace dfs::mount
