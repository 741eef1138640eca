#include <algorithm>

#include "actors/monitor/cluster/class_view.h"
#include "actors/monitor/monitor_state.h"
#include "actors/monitor/mounts/operations.h"

namespace dfs {

namespace {

constexpr Duration kForeignAgain = std::chrono::minutes(1);

// What every message between members of a group begins with.
struct GroupName {
  std::string group;
  DFS_FIELDS(group)
};

// The head has asked for it, and has given up.
bool is_late_answer(Type type) {
  constexpr Type kAnswers[] = {
      Type::HeadPlace,       Type::Pong,           Type::MachineFacts,  Type::ArchiveFiles,
      Type::ArchiveBytes,    Type::ArchiveChanged, Type::PlanFileReply, Type::RenewUploadsReply,
      Type::WriteBlockReply, Type::ReadBlockReply, Type::PartUnderWay,  Type::HintList};
  return std::ranges::find(kAnswers, type) != std::end(kAnswers);
}

}  // namespace

void Monitor::State::receive(Envelope& envelope) {
  const Type type = envelope.header.type;
  if (is_of_consensus(type)) return receive_consensus(envelope);
  const OperationRow* const row = request_row(type);
  // The packer asks its own head. Such a request has the number of a pending call.
  if (row == nullptr && calls.pending() > 0 && calls.receive(envelope)) return;
  if (is_late_answer(type)) return;
  // An error is somebody's answer; answering it could go on for ever.
  if (type == Type::Error) {
    if (begun) (void)replica.receive(envelope);
    return;
  }
  if (head_start.restorer() != nullptr && !begun) return head_start.restorer()->receive(envelope);
  if (!is_of_own_incarnation(envelope)) return;
  if (lock && Lock::is_addressed(envelope)) {
    if (!is_refused_for_old_copy(envelope)) lock->receive(std::move(envelope));
    return;
  }
  if (stopping) {
    return refuse(envelope, Error{Code::stopping, "the monitor is shutting down; ask again"});
  }
  const bool is_for_any_head = row != nullptr && row->has(kAnyHead);
  if (!serving() && !is_for_any_head && !reads_locally(envelope)) {
    return refuse(envelope, not_serving());
  }
  if (row == nullptr) {
    const std::string number = std::to_string(static_cast<int>(type));
    return refuse(envelope,
                  Error{Code::unsupported, "message type " + number + " is not understood here"});
  }
  if (!is_let_in(envelope, *row)) return;
  if (serving() && !row->has(kWhileRebuilding) && is_refused_for_rebuild(envelope)) return;
  const Result<void> understood = row->serve(*this, envelope);
  if (!understood) refuse(envelope, understood.error());
}

void Monitor::State::receive_consensus(const Envelope& envelope) {
  if (!begun || replica.receive(envelope)) return;
  if (told_foreign && bus.now() - *told_foreign < kForeignAgain) return;
  const auto name = decode<GroupName>(envelope.body);
  if (!name || name->group.empty() || name->group.starts_with(identity.cluster)) return;
  told_foreign = bus.now();
  bus.log(Level::warn, "a head of another cluster speaks to this one; check the addresses of both",
          {{"from", envelope.header.from}, {"its", name->group}, {"own", identity.cluster}});
}

void Monitor::State::change_with(const Envelope& envelope, Type type, std::string body) {
  propose_for(
      envelope, type, std::move(body),
      [this](const Envelope& origin, const Result<Outcome>& outcome) { answer(origin, outcome); });
}

void Monitor::State::on(const Envelope& envelope, const Join& request) {
  reign->nodes.join(envelope, request);
}

void Monitor::State::on(const Envelope& envelope, const PlanFile& request) {
  reign->uploads.plan(envelope, request, asker);
}

void Monitor::State::on(const Envelope& envelope, const RenewUploads& request) {
  read(envelope, request, [this, who = asker](Rows& rows, const RenewUploads& asked) {
    return reign->uploads.renew(rows, asked, who);
  });
}

void Monitor::State::on(const Envelope& envelope, const GetSpace&) {
  reign->space.tell_report(envelope);
}

Result<RoomReply> Monitor::State::room(Rows& rows, const GetRoom& request, const Requester& who) {
  const auto raw_room = [this](const std::string& disk_class) {
    const ClassView disks(cluster(), members, disk_class);
    RoomReply raw;
    for (const NodeView& node : cluster().map().nodes) {
      const std::optional<ClassSpace> space = disks.space(node.node);
      if (node.state != NodeState::up || !space) continue;
      raw.bytes += space->total_bytes;
      const uint64_t kept = space->kept.for_repairs + space->kept.for_node;
      raw.bytes_free += space->free_bytes() - std::min(space->free_bytes(), kept);
    }
    return raw;
  };
  return get_room(rows, request, who, raw_room, replica.status());
}

// Agents are in no log, and whoever leads has heard the same of them as any other head.
void Monitor::State::on(const Envelope& envelope, const ListAgents&) {
  answer_with(envelope, Result<AgentList>(agents.list(bus.now())));
}

void Monitor::State::on(const Envelope& envelope, const GetCounts& request) {
  answer_with(envelope, Result<CountsList>(counts.list(request.after, bus.now())));
}

void Monitor::State::on(const Envelope& envelope, const Rename& request) {
  if (has_fence(envelope, request.from, request.fence, request.fence_proof) &&
      has_fence(envelope, request.to, request.to_fence, request.to_fence_proof)) {
    change(envelope);
  }
}
void Monitor::State::on(const Envelope& envelope, const Remove& request) {
  if (has_fence(envelope, request.path, request.fence, request.fence_proof)) change(envelope);
}
void Monitor::State::on(const Envelope& envelope, const ShowFence& request) {
  const bool subtree = request.subtree;
  if (has_fence(envelope, request.path, request.fence, request.fence_proof, subtree)) {
    change(envelope);
  }
}
void Monitor::State::on(const Envelope& envelope, const CommitFiles& request) {
  for (const SmallFile& file : request.files) {
    if (!has_fence(envelope, file.path, request.fence, request.fence_proof)) return;
    if (file.content.bytes.size() <= kTinyBytesMax) continue;
    if (const Result<void> room = check_room_for(file.path); !room) {
      return refuse(envelope, room.error());
    }
  }
  change(envelope);
}

void Monitor::State::on(const Envelope& envelope, const CopyFile& request) {
  if (has_fence(envelope, request.to, request.fence, request.fence_proof)) change(envelope);
}

void Monitor::State::on(const Envelope& envelope, const CopyFiles& request) {
  for (const FileCopy& copy : request.copies) {
    if (!has_fence(envelope, copy.to, request.fence, request.fence_proof)) return;
  }
  change(envelope);
}

// Whatever a directory says, what happened is forgotten after the setting of the heads.
void Monitor::State::on(const Envelope& envelope, const SetAttributes& request) {
  const auto most =
      static_cast<uint64_t>(settings.history_retention / std::chrono::milliseconds(1));
  if (!request.set_retention || request.retention_ms <= most) return change(envelope);
  const std::string seconds = std::to_string(most / 1000);
  refuse(envelope,
         Error{Code::invalid,
               "the heads keep what was for " + seconds +
                   " s, and a directory cannot have it kept for longer; raise their setting "
                   "history-retention first",
               {{"path", request.path}, {"limit_ms", std::to_string(most)}}});
}

void Monitor::State::on(const Envelope& envelope, const Ping& request) {
  answer_with(envelope, Result<Pong>(Pong{request.nonce, bus.address()}));
}

}  // namespace dfs
