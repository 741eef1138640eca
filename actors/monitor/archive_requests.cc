// The requests about the archive, and the answers that wait for it.
#include "actors/archive/marks.h"
#include "actors/monitor/monitor_state.h"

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

}  // namespace

uint64_t Monitor::State::incarnation() const {
  return std::max(identity.incarnation, cluster().incarnation());
}

// A head from before a restore must not even answer reads. It steps back from the brokers.
void Monitor::State::heard(const HeadsMark& mark) {
  if (superseded || !mark.restored || mark.incarnation <= incarnation()) return;
  if (mark.cluster != identity.cluster || cluster().recovery() == Recovery::rebuild) return;
  if (!archive::is_proven(key_of_archive(settings.archive.secret), mark)) return;
  superseded = true;
  announcer.reset();
  reign->announcer.reset();
  bus.log(Level::error,
          "the cluster was restored without this head; stop it, and empty its directory before it "
          "joins anew",
          {{"own_incarnation", incarnation()}, {"incarnation", mark.incarnation}});
}

// The answer gets the incarnation of this head through reply_to().
bool Monitor::State::is_of_own_incarnation(Envelope& envelope) {
  const uint64_t seen = std::exchange(envelope.header.incarnation, incarnation());
  if (!superseded && seen <= incarnation()) return true;
  refuse(envelope, {Code::unavailable,
                    "this head is from before the restore of its cluster; ask another, and empty "
                    "its directory"});
  return false;
}

void Monitor::State::on(const Envelope&, const NodeReport& report) {
  heard(report.mark);
  reign->archiving->on(report);
  if (!reign->archiving || !reign->archiving->is_outdated()) return;
  reign->repairs.reset();
  reign->space.stop_freeing();
}

void Monitor::State::on(const Envelope& envelope, const ReadBackup& request) {
  Result<Answer<ReadBackup>> part = reign->archiving->read_backup(request);
  if (!part) return refuse(envelope, part.error());
  (void)bus.reply(reply_to(envelope, part->message, std::move(part->payload)));
}

void Monitor::State::on(const Envelope& envelope, const CheckArchive& request) {
  answer_with(envelope, reign->archiving->check(request));
}

void Monitor::State::on(const Envelope& envelope, const RestoreHeads&) {
  if (reign->archiving->is_outdated()) return refuse(envelope, recovery_refusal());
  RestoreState state;
  if (cluster().recovery() == Recovery::restore) {
    if (head_start.restorer() != nullptr) state = head_start.restorer()->state();
    state.phase = RestorePhase::loaded;
    state.incarnation = incarnation();
  }
  answer_with(envelope, Result<RestoreState>(std::move(state)));
}

// A node deletes blocks for this answer, if `deletes` says so.
template <class Make, class Deletes>
void Monitor::State::answer_for_deletion(const Envelope& envelope, Make make, Deletes deletes) {
  replica.read([this, origin = origin_of(envelope), make, deletes](const Result<void>& may) {
    if (!may) return refuse(origin, may.error());
    auto reply = make();
    if (!reply || !deletes(*reply)) return answer_with(origin, reply);
    if (!reign->archiving) return refuse(origin, not_serving());
    reign->archiving->when_deletable([this, origin, reply](const Result<void>& archived) {
      archived ? answer_with(origin, reply) : refuse(origin, archived.error());
    });
  });
}

void Monitor::State::on(const Envelope& envelope, const JudgeBlocks& request) {
  const auto judge = [this, request] {
    Rows rows(table);
    if (request.node == 0 || !cluster().rebuilding()) {
      return reign->uploads.judge_blocks(rows, request);
    }
    return condemning_none(reign->uploads.judge_blocks(rows, {0, request.blocks}));
  };
  answer_for_deletion(envelope, judge, [node = request.node](const JudgeBlocksReply& reply) {
    return node != 0 && std::ranges::any_of(reply.verdicts, [](const BlockVerdict& each) {
             return each.verdict != Verdict::live && each.verdict != Verdict::pending;
           });
  });
}

// What is confirmed here is a part of the proof that a copy may be removed: it must not be the
// belief of a leader that was deposed.
void Monitor::State::on(const Envelope& envelope, const ConfirmSurplus& request) {
  answer_for_deletion(
      envelope, [this, request] { return confirm_surplus(request); },
      [](const ConfirmSurplusReply&) { return true; });
}

}  // namespace dfs
