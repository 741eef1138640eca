// The changes of a mount: into the queue, or to the heads after it.
#include <algorithm>

#include "actors/mount/heads/heads.h"
#include "actors/mount/heads/own_changes.h"
#include "messages/reasons.h"

namespace dfs::mount {

namespace {

constexpr size_t kQueueLoadsMax = 256;
constexpr int64_t kCoarseClockMs = 50;
constexpr int64_t kJustMadeMs = 500;

// Until the heads have answered, a change may or may not apply.
class Doubt {
 public:
  explicit Doubt(HeldLeases& leases) : leases_(&leases) {}
  ~Doubt() {
    if (leases_ != nullptr) leases_->doubt();
  }
  Doubt(const Doubt&) = delete;
  Doubt& operator=(const Doubt&) = delete;
  void end() { leases_ = nullptr; }

 private:
  HeldLeases* leases_;
};

// The leases whose way a change would alter. The heads would recall them, which takes longer.
template <Request R>
std::vector<Ino> leases_in_the_way(const HeldLeases& leases, const R& request) {
  const auto alters = [&](const CachedName& step) {
    const auto names = [&](const At& at) {
      return at.in == step.directory && std::string_view(at.path).substr(1) == step.name;
    };
    if constexpr (std::is_same_v<R, RemoveName>) return names(request.at);
    if constexpr (std::is_same_v<R, MoveName>) return names(request.from) || names(request.to);
    if constexpr (std::is_same_v<R, ChangeInode>) {
      const GivenAttributes& given = request.given;
      return request.at.in == step.directory &&
             (given.set_mode || given.set_owner || given.set_group || given.set_acl);
    }
    (void)names;
    return false;
  };
  std::vector<Ino> found;
  for (const auto& [ino, held] : leases.all()) {
    if (std::ranges::any_of(held.way, alters)) found.push_back(ino);
  }
  return found;
}

SliceList slices_with(std::string content) {
  SliceList list{.info = {}, .until = UINT64_MAX};
  const FileRange all{0, content.size()};
  if (all.length > 0) list.slices.push_back({all, 0, 0, Blob{std::move(content)}});
  return list;
}

}  // namespace

template <Request R>
void Heads::enqueue(const R& request, Foreseen<typename R::Reply>& foreseen, HeldLease& lease,
                    Cause cause) {
  lease.written = memory.bus.now();
  PendingChange& pending = foreseen.pending;
  const Ino ino = pending.touched.front();
  const CachedInode* const before = tree.find(ino);
  InodeLists lists =
      before && before->extras ? before->extras->lists.value_or(InodeLists()) : InodeLists();
  OwnChange(memory).apply(request, foreseen.reply);
  CachedInode* const inode = tree.find(ino);
  if (inode != nullptr && (foreseen.attributes || foreseen.content)) {
    tree.change_extras(*inode, [&](InodeExtras& extras) {
      if (foreseen.content) {
        extras.content = std::make_unique<SliceList>(slices_with(std::move(*foreseen.content)));
      } else {
        extras.lists = {foreseen.attributes->acl, foreseen.attributes->default_acl, lists.xattrs};
      }
    });
  }
  once.applied(cause, foreseen.reply);
  if constexpr (std::is_same_v<R, ChangeInode>) {
    if (queue.join(request, pending)) return;
  }
  queue.push(std::move(pending));
  if (foreseen.precedes_all) queue.precede_all();
}

// Each wait may change everything, so the check begins again after it.
template <Request R>
Task<std::optional<typename R::Reply>> Heads::try_to_queue(const R& request, Cause cause) {
  std::optional<Lack> last;
  for (size_t loads = 0; loads < kQueueLoadsMax && queue.takes_changes();) {
    if (queue.empty() && !last) tree.trim();
    Inquiry inquiry(memory, request.as, LeaseKind::write);
    if (!queue.is_open() && leases.best_kind() == LeaseKind::write)
      inquiry.lack({Lack::Kind::stream});
    R queued = request;
    auto foreseen = queue.is_open() ? Foresight(inquiry, is_open).of(queued) : std::nullopt;
    if (!foreseen) {
      const std::optional<Lack> lack = inquiry.lacks();
      if (!lack || (lack == last && lack->kind != Lack::Kind::page)) break;
      last = lack;
      ++loads;
      const bool helps = DFS_AWAIT(loader_.load(*lack, request.as));
      if (!helps) break;
    } else if (!foreseen->pending.is_of_inode() &&
               losses.guards_name_of(foreseen->pending.subject(), std::is_same_v<R, RemoveName>)) {
      break;
    } else if (!queue.has_room(foreseen->pending.growth, *inquiry.lease().allowance)) {
      (void)DFS_AWAIT(queue.make_room());
    } else if (tree.is_full() && !queue.empty()) {
      (void)DFS_AWAIT(barrier());
    } else if (!turns_.may_queue()) {
      DFS_AWAIT(turns_.wait_to_queue());
    } else {
      enqueue(queued, *foreseen, inquiry.lease(), cause);
      co_return std::move(foreseen->reply);
    }
  }
  co_return std::nullopt;
}

// The change goes alone, so the queue has not checked whether it depends on a lost one.
template <Request R>
Task<Result<void>> Heads::check_after_losses(const R& request, uint64_t losses_seen) {
  if constexpr (std::is_same_v<R, CommitWrites>) {
    if (losses.events() != losses_seen && losses.is_spoiled(request.file.in)) {
      co_return losses.state();
    }
  } else if constexpr (std::is_same_v<R, AddName>) {
    co_return losses.pass_guard(request.of.in, false);
  } else if constexpr (std::is_same_v<R, MoveName> || std::is_same_v<R, RemoveName>) {
    if (!losses.guards_names()) co_return Result<void>();
    const NameIn name = subjects_of(request).front();
    const LookUp subject{{name.directory, "/" + name.name}, request.as};
    const Result<StatReply> found = DFS_AWAIT(memory.session.ask(subject));
    if (found) co_return losses.pass_guard(found->info.ino, std::is_same_v<R, RemoveName>);
  }
  co_return Result<void>();
}

void Heads::note_upload(const CommitWrites& request) {
  Inquiry inquiry(memory, request.as, LeaseKind::write);
  if (request.objects.empty() || inquiry.inode(request.file.in) == nullptr) return;
  if (const auto& allowance = inquiry.lease().allowance) queue.note_upload(allowance->pool);
}

template <Request R>
Task<Result<typename R::Reply>> Heads::send(R request, Cause cause, Duration deadline,
                                            uint64_t number, uint64_t losses_seen) {
  DFS_AWAIT_OK(leases.give_back(leases_in_the_way(leases, request)));
  DFS_AWAIT(turns_.wait_to_ask());
  const Turns::Turn turn = turns_.asking();
  DFS_AWAIT_OK(barrier());
  request.as.holder = leases.holder();
  if (!losses.state()) DFS_AWAIT_OK(check_after_losses(request, losses_seen));
  if constexpr (std::is_same_v<R, CommitWrites>) {
    add_permit(request.file.in, request.as);
    note_upload(request);
  }
  if constexpr (std::is_same_v<R, MakeInode>) {
    if (request.type == FileType::directory) request.lease = wishes_.kind_for_child(request.at.in);
  }
  const TreeCache::Marks marks(tree, subjects_of(request));
  OwnChange own(memory);
  Doubt doubt(leases);
  if (number == 0) number = memory.session.fresh_request();
  const Note sent = once.sending(cause, request, number);
  Result<typename R::Reply> reply = DFS_AWAIT(memory.session.ask(request, deadline, number));
  if (!is_retryable(reply.code()) || reply.code() == Code::stale_map) {
    doubt.end();
    once.forget(cause);
  }
  if (!reply) co_return reply;
  once.applied(cause, *reply);
  last_change_ = std::max(last_change_, reply->receipt.index);
  own.apply(request, *reply);
  co_return reply;
}

template <Request R>
Task<Result<typename R::Reply>> Heads::change(R request, Cause cause, Duration deadline,
                                              uint64_t number, bool may_queue) {
  if constexpr (!std::is_same_v<R, CommitWrites>) {
    if (std::optional<InodesChanged> reply = once.reply_to(cause)) co_return std::move(*reply);
  }
  MountSession& session = memory.session;
  ChangeOrigin& origin = request.as.origin;
  origin = once.origin_of(cause).value_or(origin.writer != 0 ? origin : session.origin());
  const uint64_t losses_seen = losses.events();
  if constexpr (!std::is_same_v<R, ChangeXattr>) {
    if (may_queue && session.settings().write_back && !leases.all().empty() &&
        session.lives(origin.session)) {
      std::optional<typename R::Reply> reply = DFS_AWAIT(try_to_queue(request, cause));
      if (reply) co_return std::move(*reply);
    }
  }
  if constexpr (std::is_same_v<R, CommitWrites>) {
    if (request.content.bytes.size() > kSmallWriteBytesMax) {
      co_return Error{Code::stale_map, "the queue did not take these bytes; upload them"};
    }
  }
  const NameIn subject = subjects_of(request).front();
  wishes_.note(subject.directory, !subject.name.empty(), request.as);
  // The caller replaces a session that the request itself names.
  if constexpr (requires { request.mount; }) {
    if (request.mount != 0) {
      co_return DFS_AWAIT(send(std::move(request), cause, deadline, number, losses_seen));
    }
  }
  for (;; number = 0) {
    const MountId carrier = session.id();
    auto reply = DFS_AWAIT(send(request, cause, deadline, number, losses_seen));
    if (reply || !reply.error().has_reason(reason::kSession)) co_return reply;
    DFS_AWAIT_OK(session.replace(carrier));
  }
}

Task<Result<InodesChanged>> Heads::ask(MakeInode request, Cause cause) {
  return change(std::move(request), cause);
}
Task<Result<InodesChanged>> Heads::ask(AddName request, Cause cause) {
  return change(std::move(request), cause);
}
Task<Result<InodesChanged>> Heads::ask(RemoveName request, Cause cause) {
  return change(std::move(request), cause);
}
Task<Result<InodesChanged>> Heads::ask(MoveName request, Cause cause) {
  return change(std::move(request), cause);
}
Task<Result<InodesChanged>> Heads::ask(ChangeInode request, Cause cause) {
  if (std::optional<InodesChanged> reply = find_needless(request)) co_return std::move(*reply);
  co_return DFS_AWAIT(change(std::move(request), cause));
}
Task<Result<InodesChanged>> Heads::ask(ChangeXattr request, Cause cause) {
  return change(std::move(request), cause);
}

Task<Result<CommitWritesReply>> Heads::commit(CommitWrites request, Duration deadline,
                                              uint64_t number, bool may_queue, Cause cause) {
  return change(std::move(request), cause, deadline, number, may_queue);
}

// tar(1) gives each directory the owner that it has already. That would only renew the time of a
// change that is just over. A local disk has a coarse clock too.
std::optional<InodesChanged> Heads::find_needless(ChangeInode request) {
  Inquiry inquiry(memory, request.as, LeaseKind::read);
  CachedInode* const inode = request.at.path == "/" ? inquiry.inode(request.at.in) : nullptr;
  if (inode == nullptr || inode->info.has_acl || tree.has_marked_names(request.at.in) ||
      std::abs(memory.bus.wall_ms() - inode->info.changed_ms) > kCoarseClockMs ||
      !inquiry.confirms(request.as)) {
    return std::nullopt;
  }
  const InodeInfo& info = inode->info;
  const bool sets_times = request.set_accessed || request.given.set_modified;
  const auto after = foresee_attributes(inquiry.who(), {info}, request, info.changed_ms);
  if (sets_times || !after || !same<InodeInfo>(*after, info)) return std::nullopt;
  return InodesChanged{{info}, {memory.session.known_index()}};
}

// Only under a lease does the mount know that no other client has written meanwhile.
bool Heads::is_just_made(Ino ino, const Caller& as) {
  Inquiry inquiry(memory, as, LeaseKind::read);
  const CachedInode* const inode = inquiry.inode(ino);
  if (inode == nullptr) return false;
  const InodeInfo& file = inode->info;
  const bool is_plain = !file.has_xattrs && (file.mode & (kSetUid | kSetGid)) == 0;
  return is_plain && file.size == 0 && file.version == 1 && file.modified_ms == file.created_ms &&
         std::abs(memory.bus.wall_ms() - file.created_ms) < kJustMadeMs;
}

std::optional<InodeInfo> Heads::foresee(ChangeInode& change, const InodeInfo& file) {
  if (Inquiry(memory, change.as, LeaseKind::write).inode(file.ino) != nullptr) return std::nullopt;
  Inquiry inquiry(memory, change.as, LeaseKind::read);
  if (file.has_acl || inquiry.inode(file.ino) == nullptr || !inquiry.confirms(change.as)) {
    return std::nullopt;
  }
  const auto after = foresee_attributes(inquiry.who(), {file}, change, memory.bus.wall_ms());
  if (!after || after->has_acl || (after->mode & (kSetUid | kSetGid)) != 0) return std::nullopt;
  return InodeInfo(*after);
}

}  // namespace dfs::mount
