// Applies a batch of a write-back mount (messages/doors/batches.h). Each change is one of the usual
// operations, so rights, quotas and events work as without a batch.
#include "actors/monitor/content/applier.h"
#include "actors/monitor/mounts/allowances.h"
#include "actors/monitor/mounts/callers.h"
#include "actors/monitor/mounts/late_changes.h"
#include "actors/monitor/mounts/mount_sessions.h"
#include "actors/monitor/mounts/operations.h"
#include "actors/monitor/mounts/streams.h"
#include "actors/monitor/rows/lease_guard.h"

namespace dfs {

namespace {

constexpr size_t kEventOverhead = 64;

Error not_queued() {
  return {Code::invalid, "a batch cannot have this kind of change"};
}

Error changed_meanwhile(const std::string& name) {
  return {Code::conflict, "another client has changed " + shown(name) + " meanwhile"};
}

bool is_one_name(const At& at) {
  return at.path.size() > 1 && at.path.find('/', 1) == std::string::npos;
}

class BatchRun {
 public:
  BatchRun(VersionedRows& rows, StreamRow& stream, ChangesCommitted& reply, MountId carrier,
           bool is_late, Applier& applier)
      : rows_(rows),
        sender_(rows.requester()),
        stream_(stream),
        reply_(reply),
        carrier_(carrier),
        is_late_(is_late),
        applier_(applier) {}

  Result<void> apply(const QueuedChange& change) {
    rows_.act_as(sender_);
    const bool makes = change.type == Type::MakeInode;
    rows_.begin_step(change.time_ms, makes ? change.ino : 0);
    DFS_CHECK(dispatch_change(change));
    DFS_CHECK(rows_.end_step());
    return count_events();
  }

  bool is_part(const QueuedChange& change) const {
    return change.is_part && rows_.level() >= kServersLevel;
  }

 private:
  template <Message M>
  Result<void> run(const QueuedChange& change) {
    DFS_VALUE(const M request, decode<M>(change.request.bytes));
    if (request.as.holder.mount != 0) return not_queued();  // the batch names it
    DFS_CHECK(admit_origin(rows_, request.as.origin, carrier_));
    return run(request, change);
  }

  Result<void> dispatch_change(const QueuedChange& change) {
    switch (change.type) {
      case Type::MakeInode:
        return run<MakeInode>(change);
      case Type::AddName:
        return run<AddName>(change);
      case Type::RemoveName:
        return run<RemoveName>(change);
      case Type::MoveName:
        return run<MoveName>(change);
      case Type::ChangeInode:
        return run<ChangeInode>(change);
      case Type::CommitWrites:
        return run<CommitWrites>(change);
      default:
        return not_queued();
    }
  }

  Result<void> run(const MakeInode& request, const QueuedChange& change) {
    if (request.nameless) return not_queued();
    if (!stream_.take(change.ino)) {
      return Error{Code::invalid, "the stream does not have the number of the new inode"};
    }
    DFS_VALUE(InodesChanged made, make_inode(rows_, request));
    if (made.permit.mount != 0) reply_.permits.push_back(std::move(made.permit));
    return {};
  }

  Result<void> run(const AddName& request, const QueuedChange&) {
    DFS_CHECK(add_name(rows_, request));
    return {};
  }

  Result<void> run(const ChangeInode& request, const QueuedChange& change) {
    DFS_CHECK(check_unchanged(request.at.in, request, change));
    DFS_CHECK(change_inode(rows_, request));
    return {};
  }

  Result<void> run(const CommitWrites& request, const QueuedChange& change) {
    const bool is_plain =
        request.edit == Edit::write || request.edit == Edit::append || request.edit == Edit::resize;
    if (!is_plain || !request.objects.empty()) return not_queued();
    if (!request.then.empty()) DFS_CHECK(check_unchanged(request.file.in, request.then[0], change));
    DFS_CHECK(commit_writes_of_batch(rows_, request, {&applier_, is_part(change)}));
    return {};
  }

  Result<void> run(const RemoveName& request, const QueuedChange& change) {
    if (!is_one_name(request.at)) return not_queued();
    return replace_victim(request.at, change, [&] { return remove_name(rows_, request); });
  }

  Result<void> run(const MoveName& request, const QueuedChange& change) {
    if (request.exchange || request.whiteout) return not_queued();
    if (!is_one_name(request.from) || !is_one_name(request.to)) return not_queued();
    DFS_VALUE(const EntryRow moved, entry_at(request.from));
    if (moved.type == FileType::directory) return not_queued();
    DFS_CHECK(replace_victim(request.to, change, [&] { return move_name(rows_, request); }));
    return moved.ino == change.ino ? Result<void>()
                                   : changed_meanwhile(request.from.path.substr(1));
  }

  // Late attributes must not undo what another client has done since the end of the lease. The
  // operation itself checks those that tell what they have seen.
  Result<void> check_unchanged(Ino ino, const ChangeInode& request, const QueuedChange& change) {
    if (!is_late_ || (!request.seen.empty() && rows_.level() >= kServersLevel)) return {};
    DFS_VALUE(const auto stored, Rows(rows_.table()).get<InodeRow>(keys::inode(ino)));
    if (!stored || stored->since <= change.victim_version) return {};
    return changed_meanwhile("inode " + std::to_string(ino));
  }

  Result<EntryRow> entry_at(const At& at) {
    DFS_VALUE(const auto entry, rows_.get<EntryRow>(keys::entry(at.in, at.path.substr(1))));
    return entry.value_or(EntryRow());
  }

  // The operation runs first, because it checks the rights. A failure undoes it like all others.
  template <class Operation>
  Result<void> replace_victim(const At& at, const QueuedChange& change, Operation operation) {
    DFS_VALUE(const EntryRow entry, entry_at(at));
    const std::string key = keys::inode(entry.ino);
    DFS_VALUE(const auto victim, rows_.get<InodeRow>(key));
    DFS_CHECK(operation());
    if (entry.ino != change.victim || (victim && victim->version != change.victim_version)) {
      return changed_meanwhile(at.path.substr(1));
    }
    if (!victim || victim->links != 1 || !rows_.has_new_content(key)) return {};
    Reasons reasons(rows_);
    reasons.drop(victim->slices);
    return reasons.settle();
  }

  // All events of an entry must fit into one answer.
  Result<void> count_events() {
    for (; events_counted_ < rows_.events().size(); ++events_counted_) {
      event_bytes_ += kEventOverhead;
      for (const auto& field : rows_.events()[events_counted_].fields) {
        event_bytes_ += field.second.size();
      }
    }
    if (event_bytes_ <= kBatchEventBytesMax) return {};
    return Error{Code::too_large, "the paths of the batch have more than 384 KiB"};
  }

  VersionedRows& rows_;
  const Requester sender_;
  StreamRow& stream_;
  ChangesCommitted& reply_;
  const MountId carrier_;
  const bool is_late_;  // the heads have broken the leases of the sender, or ended its session
  Applier& applier_;
  size_t events_counted_ = 0;
  size_t event_bytes_ = 0;
};

// A part leaves the version as it is. So the rest of its commit must follow in the same entry.
bool is_continued(const std::vector<QueuedChange>& changes, size_t part) {
  if (part + 1 == changes.size() || changes[part + 1].type != Type::CommitWrites) return false;
  const auto first = decode<CommitWrites>(changes[part].request.bytes);
  const auto next = decode<CommitWrites>(changes[part + 1].request.bytes);
  return first && next && same(first->file, next->file) && first->file.path == "/" &&
         first->then.empty();
}

Result<void> apply_all(VersionedRows& rows, const CommitChanges& request, StreamRow& stream,
                       ChangesCommitted& reply) {
  if (request.number != stream.applied + 1) {
    return Error{Code::expired, "the heads have lost an earlier batch of this mount"};
  }
  DFS_VALUE(const auto session, rows.get<MountRow>(mount_key(stream.mount)));
  const bool has_pack = !request.packs.empty() && rows.level() >= kPacksLevel;
  Applier applier(rows, has_pack ? &request.packs.front() : nullptr);
  BatchRun batch(rows, stream, reply, request.holder.mount,
                 !session || rows.time_ms() < session->barred_until_ms, applier);
  const auto apply = [&](size_t i) {
    const bool is_cut_off = batch.is_part(request.changes[i]) && !is_continued(request.changes, i);
    Result<void> applied = is_cut_off ? not_queued() : batch.apply(request.changes[i]);
    if (!applied) applied.error().cause["change"] = std::to_string(i);
    return applied;
  };
  DFS_CHECK(applier.run(request.changes.size(), apply));
  stream.applied = request.number;
  if (rows.level() >= kServersLevel) stream.last = request.last;
  if (request.holder.mount != 0) stream.mount = request.holder.mount;
  return {};
}

}  // namespace

Result<ChangesCommitted> commit_changes(VersionedRows& rows, const CommitChanges& request) {
  const bool begins = request.stream == 0;
  ChangesCommitted reply{
      begins ? rows.index() : request.stream, {}, {}, rows.time_ms(), rows.receipt()};
  DFS_CHECK(admit_holder(rows, rows.requester(), request.holder));
  if (LeaseGuard* const guard = LeaseGuard::of(rows)) guard->use_own_room();
  DFS_VALUE(StreamRow stream, begins ? begin_stream(rows, request.holder.mount)
                                     : stream_of(rows, request.stream, rows.requester()));
  if (!begins && request.number > stream.applied)
    DFS_CHECK(apply_all(rows, request, stream, reply));
  DFS_CHECK(store_stream(rows, reply.stream, stream));
  reply.numbers = std::move(stream.numbers);
  reply.last = stream.last;
  DFS_VALUE(reply.exhausted, exhausted_leases(rows, request.holder.mount));
  return reply;
}

}  // namespace dfs
