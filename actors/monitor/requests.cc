#include "actors/monitor/monitor_state.h"
#include "actors/monitor/reads.h"
#include "actors/replica/event_rows.h"

namespace dfs {

namespace {

constexpr Duration kForeignAgain = std::chrono::minutes(1);

// What every message between members of a group begins with.
struct GroupName {
  std::string group;
  DFS_FIELDS(group)
};

bool is_for_any_head(Type type) {
  const RequestRule* const rule = rule_of(type);
  return rule != nullptr && rule->answered_by == AnsweredBy::any_head;
}

}  // namespace

void Monitor::State::receive(Envelope& envelope) {
  const Type type = envelope.header.type;
  if (is_of_consensus(type)) return receive_consensus(envelope);
  if (calls.pending() > 0 && calls.receive(envelope)) return;
  if (type == Type::HeadPlace || type == Type::Pong) return;  // came too late
  // An error is somebody's answer; answering it could go on for ever.
  if (type == Type::Error) {
    if (begun) (void)replica.receive(envelope);
    return;
  }
  if (type == Type::ArchiveFiles || type == Type::ArchiveBytes || type == Type::ArchiveChanged) {
    return;  // an answer that came too late
  }
  if (restorer && !begun) return restorer->receive(envelope);
  if (!is_of_own_incarnation(envelope)) return;
  if (lock && Lock::is_addressed(envelope)) {
    if (!is_refused_for_old_copy(envelope)) lock->receive(std::move(envelope));
    return;
  }
  if (stopping) {
    return refuse(envelope, Error{Code::stopping, "the monitor is shutting down; ask again"});
  }
  if (!serving() && !is_for_any_head(type) && !reads_locally(envelope)) {
    return refuse(envelope, not_serving());
  }
  if (!is_let_in(envelope)) return;
  if (serving() && is_refused_for_rebuild(envelope)) return;
  const auto hand_over = [&]<class... Row>(const Row&...) {
    return dispatch<typename Row::Command...>(*this, envelope);
  };
  const Result<void> understood = std::apply(hand_over, kRequests);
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

void Monitor::State::on(const Envelope& envelope, const Stat& request) {
  read(envelope, request, [this, who = asker](Rows&, const Stat& asked) {
    WalkedRows now(table, machine.ways());
    return answer_at(now, asked.at, asked.path, replica.applied(),
                     [&](Rows& then) { return stat(then, asked, who); });
  });
}

void Monitor::State::on(const Envelope& envelope, const List& request) {
  read(envelope, request, [this, who = asker](Rows&, const List& asked) {
    WalkedRows now(table, machine.ways());
    return answer_at(now, asked.at, asked.path, replica.applied(),
                     [&](Rows& then) { return list(then, asked, who); });
  });
}

void Monitor::State::on(const Envelope& envelope, const ResolvePath& request) {
  read(envelope, request, [this, who = asker](Rows& rows, const ResolvePath& asked) {
    return answer_at(rows, asked.at, asked.path, replica.applied(),
                     [&](Rows& then) { return resolve_path(then, asked, who); });
  });
}

void Monitor::State::on(const Envelope& envelope, const GetXattrs& request) {
  read(envelope, request, [this, who = asker](Rows&, const GetXattrs& asked) {
    WalkedRows now(table, machine.ways());
    return answer_at(now, asked.at, asked.path, replica.applied(),
                     [&](Rows& then) { return get_xattrs(then, asked, who); });
  });
}

void Monitor::State::on(const Envelope& envelope, const GetHistory& request) {
  read(envelope, request, [this, who = asker](Rows& rows, const GetHistory& asked) {
    return answer_at(rows, asked.at, asked.path, replica.applied(),
                     [&](Rows& then) { return history(rows, then, asked, who); });
  });
}

void Monitor::State::on(const Envelope& envelope, const OpenFile& request) {
  read(envelope, request, [this, who = asker](Rows& rows, const OpenFile& asked) {
    WalkedRows now(table, machine.ways());
    auto reply = answer_at(now, asked.at, asked.path, replica.applied(),
                           [&](Rows& then) { return open_file(then, cluster(), asked, who); });
    if (!reply) return reply;
    const Result<void> opened = reply->info.sliced ? open_sliced(rows, asked, who, *reply)
                                                   : unwrap_content(rows, asked.path, *reply);
    if (!opened) return Result<OpenFileReply>(opened.error());
    reply->grant = grant_for(reply->info.object, BlockRight::read, who);
    return reply;
  });
}

void Monitor::State::on(const Envelope& envelope, const GetMap& request) {
  read(envelope, request,
       [this](Rows&, const GetMap&) { return Result<ClusterMap>(cluster().map()); });
}

void Monitor::State::on(const Envelope& envelope, const GetStatus& request) {
  read(envelope, request, [this](Rows& rows, const GetStatus&) { return status(rows); });
}

void Monitor::State::on(const Envelope& envelope, const ReadEvents& request) {
  read(envelope, request, [this](Rows& rows, const ReadEvents& asked) {
    return read_events(rows, replica.applied(), asked);
  });
}

void Monitor::State::on(const Envelope& envelope, const ReadChanges& request) {
  read(envelope, request, [this, who = asker](Rows& rows, const ReadChanges& asked) {
    return read_changes(rows, replica.applied(), asked, who);
  });
}

void Monitor::State::on(const Envelope& envelope, const FindEntry& request) {
  read(envelope, request, [this](Rows& rows, const FindEntry& asked) {
    return find_entry(rows, replica.applied(), asked);
  });
}

// Linearizable like any read: a leader that was deposed without its knowledge renews nothing.
void Monitor::State::on(const Envelope& envelope, const RenewUploads& request) {
  read(envelope, request, [this, who = asker](Rows& rows, const RenewUploads& asked) {
    return renew_uploads(rows, asked, who);
  });
}

void Monitor::State::on(const Envelope& envelope, const ListTasks& request) {
  read(envelope, request, [this](Rows&, const ListTasks&) { return list_tasks(); });
}

void Monitor::State::on(const Envelope& envelope, const ListJoinTokens& request) {
  read(envelope, request,
       [this](Rows& rows, const ListJoinTokens&) { return list_join_tokens(rows); });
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
void Monitor::State::on(const Envelope& envelope, const CommitFile& request) {
  if (!has_fence(envelope, request.path, request.fence, request.fence_proof)) return;
  const ObjectId object = request.layout.object;
  if (object != 0) {
    const Result<void> theirs = check_upload_of(asker, object, request.grant);
    if (!theirs) return refuse(envelope, theirs.error());
  }
  commit(envelope, request);
}

void Monitor::State::on(const Envelope& envelope, const CommitFiles& request) {
  for (const SmallFile& file : request.files) {
    if (!has_fence(envelope, file.path, request.fence, request.fence_proof)) return;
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

void Monitor::State::on(const Envelope& envelope, const SetAttributes& request) {
  const Result<void> possible = check_retention(request);
  possible ? change(envelope) : refuse(envelope, possible.error());
}
void Monitor::State::on(const Envelope& envelope, const ListSnapshots& request) {
  read(envelope, request, [this, who = asker](Rows& rows, const ListSnapshots& asked) {
    return list_snapshots(rows, asked, replica.applied(), who);
  });
}
void Monitor::State::on(const Envelope& envelope, const ListQuotas& request) {
  read(envelope, request, [who = asker](Rows& rows, const ListQuotas& asked) {
    return list_quotas(rows, asked, who);
  });
}

void Monitor::State::on(const Envelope& envelope, const GetRebuild& request) {
  read(envelope, request, [this](Rows& rows, const GetRebuild&) { return rebuild_status(rows); });
}

void Monitor::State::on(const Envelope& envelope, const Ping& request) {
  answer_with(envelope, Result<Pong>(Pong{request.nonce, bus.address()}));
}

}  // namespace dfs
