#include "actors/monitor/archive_requests.h"

#include <algorithm>

#include "actors/monitor/recovery/holdings.h"

namespace dfs {

namespace {

// Until a restore has taken what it finds, any block may be the last one of some file.
Result<JudgeBlocksReply> condemning_none(Result<JudgeBlocksReply> reply) {
  if (!reply) return reply;
  for (BlockVerdict& each : reply->verdicts) {
    if (each.verdict != Verdict::live) each = {};
  }
  return reply;
}

// The point under way may need an object that has died since its entry. The node asks again later.
Result<JudgeBlocksReply> sparing_held(const VaultJobs& vault, const JudgeBlocks& request,
                                      Result<JudgeBlocksReply> reply) {
  for (size_t i = 0; reply && i < reply->verdicts.size(); ++i) {
    BlockVerdict& each = reply->verdicts[i];
    if (each.verdict == Verdict::dead && vault.holds(request.blocks[i].object)) each = {};
    if (each.verdict != Verdict::live && vault.fetches(request.blocks[i].object)) each = {};
  }
  return reply;
}

}  // namespace

void ArchiveRequests::on(const Envelope&, const NodeReport& report) {
  guard_.heard(report.mark);
  if (!reign_->archiving) return;  // that mark has ended the lead
  reign_->archiving->on(report);
  if (!reign_->archiving || !reign_->archiving->is_outdated()) return;
  reign_->repairs.reset();
  reign_->space.stop_freeing();
}

void ArchiveRequests::on(const Envelope& envelope, const ReadBackup& request) {
  Result<Answer<ReadBackup>> part = reign_->archiving->read_backup(request);
  if (!part) return head_.service.refuse(envelope, part.error());
  (void)head_.bus.reply(reply_to(envelope, part->message, std::move(part->payload)));
}

void ArchiveRequests::on(const Envelope& envelope, const CheckArchive& request) {
  head_.service.answer_with(envelope, reign_->archiving->check(request));
}

void ArchiveRequests::on(const Envelope& envelope, const RestoreHeads&) {
  if (reign_->archiving->is_outdated()) {
    return head_.service.refuse(envelope, guard_.recovery_refusal());
  }
  RestoreState state;
  if (head_.cluster.recovery() == Recovery::restore) {
    if (head_start_.restorer() != nullptr) state = head_start_.restorer()->state();
    state.phase = RestorePhase::loaded;
    state.incarnation = guard_.incarnation();
  }
  head_.service.answer_with(envelope, Result<RestoreState>(std::move(state)));
}

// A node deletes blocks for this answer, if `deletes` says so.
template <class Make, class Deletes>
void ArchiveRequests::answer_for_deletion(const Envelope& envelope, Make make, Deletes deletes) {
  head_.replica.read([this, origin = origin_of(envelope), make, deletes](const Result<void>& may) {
    if (!may) return head_.service.refuse(origin, may.error());
    auto reply = make();
    if (!reply || !deletes(*reply)) return head_.service.answer_with(origin, reply);
    if (!reign_->archiving) return head_.service.refuse(origin, head_.service.not_serving());
    reign_->archiving->when_deletable([this, origin, reply](const Result<void>& archived) {
      archived ? head_.service.answer_with(origin, reply)
               : head_.service.refuse(origin, archived.error());
    });
  });
}

void ArchiveRequests::on(const Envelope& envelope, const JudgeBlocks& request) {
  const auto judge = [this, request] {
    Rows rows(head_.table);
    if (request.node == 0) return reign_->uploads.judge_blocks(rows, request);
    if (!head_.cluster.rebuilding()) {
      return sparing_held(reign_->vault, request, reign_->uploads.judge_blocks(rows, request));
    }
    return condemning_none(reign_->uploads.judge_blocks(rows, {0, request.blocks}));
  };
  answer_for_deletion(envelope, judge, [node = request.node](const JudgeBlocksReply& reply) {
    return node != 0 && std::ranges::any_of(reply.verdicts, [](const BlockVerdict& each) {
             return each.verdict != Verdict::live && each.verdict != Verdict::pending;
           });
  });
}

// What is confirmed here is a part of the proof that a copy may be removed: it must not be the
// belief of a leader that was deposed.
void ArchiveRequests::on(const Envelope& envelope, const ConfirmSurplus& request) {
  answer_for_deletion(
      envelope, [this, request] { return confirm_surplus(request); },
      [](const ConfirmSurplusReply&) { return true; });
}

Result<ConfirmSurplusReply> ArchiveRequests::confirm_surplus(const ConfirmSurplus& request) const {
  const std::string name = "group " + std::to_string(request.group);
  const GroupView* const group = head_.cluster.group(request.group);
  if (group == nullptr) return Error{Code::not_found, "there is no " + name};
  if (group->holds(request.node)) {
    return Error{Code::invalid, "storage/" + std::to_string(request.node) + " is needed in " +
                                    name + "; it must keep what it holds"};
  }
  const uint32_t wanted = head_.cluster.pool_of(*group).redundancy().group_members();
  if (head_.cluster.rebuilding()) {
    return Error{Code::busy, "the cluster is being rebuilt; ask again later", {}, 10'000};
  }
  const auto wait = [&](const std::string& why) {
    return Error{Code::busy, name + " is not whole: " + why + "; ask again later", {}, 10'000};
  };
  if (group->members.size() < wanted) {
    return wait("it has " + std::to_string(group->members.size()) + " of " +
                std::to_string(wanted) + " members");
  }
  ConfirmSurplusReply reply{group->epoch, wanted, {}};
  for (const NodeId member : group->members) {
    const std::string its = "storage/" + std::to_string(member);
    const NodeView* const node = head_.cluster.node(member);
    if (node == nullptr || node->state != NodeState::up) return wait(its + " is down");
    if (group->lacks(member)) return wait(its + " is being filled");
    reply.members.push_back({member, node->endpoint, true});
  }
  return reply;
}

Result<FormerList> ArchiveRequests::former_files(Rows& rows, const ListFormer& request,
                                                 const Requester&) const {
  return list_former(rows, head_.replica.applied(), request);
}

Result<ObjectFactsList> ArchiveRequests::object_facts(Rows& rows, const DescribeObjects& request,
                                                      const Requester&) const {
  return describe_objects(rows, head_.cluster, head_.settings.archive.secret.first(), request);
}

Result<RebuildStatus> ArchiveRequests::rebuild_status(Rows& rows, const GetRebuild&,
                                                      const Requester&) const {
  auto row = rows.get<RebuildRow>(keys::rebuild());
  if (!row) return row.error();
  const RebuildRow rebuild = row->value_or(RebuildRow());
  const size_t archives = reign_->archiving ? reign_->archiving->nodes_with_archive() : 0;
  return RebuildStatus{rebuild.active && rebuild.kind == Recovery::rebuild,
                       head_.cluster.map().cluster,
                       rebuild.groups,
                       rebuild.files,
                       rebuild.lost,
                       static_cast<uint32_t>(archives)};
}

}  // namespace dfs
