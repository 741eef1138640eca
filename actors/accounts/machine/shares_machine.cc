// What commands about shared links do to the rows.
#include "actors/accounts/machine/operations.h"

namespace dfs::lock {

Error no_such_share() {
  return Error{Code::not_found, "this link has ended, or its address is not complete"};
}

Result<AccessKeyReply> issue_share(PendingRows& rows, const IssueShare& command) {
  DFS_VALUE(const AccessKeyReply reply, issue_access_key(rows, command.key));
  DFS_VALUE(SessionRow session, rows.require<SessionRow>(keys::session(reply.session)));
  session.share = {{command.password, command.visits_max}};
  rows.put(keys::session(reply.session), session);
  return reply;
}

Result<Noted> count_visit(PendingRows& rows, const CountVisit& command) {
  DFS_VALUE(auto session, rows.get<SessionRow>(keys::session(command.session)));
  if (!session || session->share.empty()) return no_such_share();
  ShareTerms& terms = session->share.front();
  if (terms.visits_max != 0 && terms.visits >= terms.visits_max) {
    return Error{Code::expired, "this link was opened as often as its owner allowed"};
  }
  if (terms.visits < UINT32_MAX) ++terms.visits;
  rows.put(keys::session(command.session), *session);
  return Noted();
}

}  // namespace dfs::lock
