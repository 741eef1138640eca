#include "actors/monitor/rescue_requests.h"

#include "actors/accounts/machine/lost_sessions.h"

namespace dfs {

// The node of this server may know the keys of no other timeline. So the server looks for the
// living cluster only after the rescue, or when that does not get on.
void RescueRequests::on(const Envelope&, const CallHead& call) {
  if (!guard_.is_left_behind_by(call.mark)) return;
  rescuer_.learn_brokers(call.brokers);
  if (!head_.settings.server.found_heads) return;
  if (!rescuer_.is_busy() || rescuer_.is_stuck()) head_.settings.server.found_heads(call.brokers);
}

void RescueRequests::on(const Envelope& envelope, const RetireHead& request) {
  if (!head_.service.opened) return head_.service.refuse(envelope, head_.service.not_serving());
  guard_.retire(request.incarnation);
  if (rescuer_.is_busy()) rescuer_.learn_brokers(request.brokers);
  head_.service.answer_with(
      envelope, Result<HeadRetired>(HeadRetired{rescuer_.is_busy(), rescuer_.keeps_table()}));
}

void RescueRequests::on(const Envelope& envelope, const EndLostSessions& request) {
  const lock::RevokeLostSessions command{request.sessions};
  head_.service.change_with(envelope, lock::RevokeLostSessions::kType, encode(command));
}

Result<RescueCompared> RescueRequests::compare(Rows& rows, const CompareRescue& request,
                                               const Requester& who) {
  DFS_VALUE(RescueCompared reply, rescue::compare_rescue(rows, request));
  for (const ObjectId object : request.grants) {
    reply.grants.push_back(
        grants_.make(object, object == 0 ? BlockRight::inside : BlockRight::read, who));
  }
  return reply;
}

}  // namespace dfs
