#include "actors/gateway/rest/visitors.h"

#include "actors/gateway/rest/views.h"
#include "messages/crypto/ticket_text.h"

namespace dfs::gateway {

namespace {

Error no_such_link() {
  return Error{Code::not_found, "this link has ended, or its address is not complete"};
}

}  // namespace

Result<Call> call_of_visitor(Call call, const std::string& ticket) {
  const Result<std::string> bytes = ticket_of_text(ticket);
  const Result<Ticket> known = bytes ? unverified_ticket(*bytes) : bytes.error();
  if (!known || known->below.empty()) return no_such_link();
  if (is_hidden_from_visitors(call.path)) return Error{Code::not_found, "this is no longer there"};
  DFS_VALUE(call.session, call.sessions->of_ticket(ticket));
  call.visitor = true;
  call.path = call.path.size() <= 1 ? known->below : join_path(known->below, call.path.substr(1));
  call.request->query.erase("at");
  return call;
}

bool is_hidden_from_visitors(const std::string& path) {
  return (path + "/").contains(std::string(kPartialSuffix) + "/");
}

HttpResponse discreet(Result<HttpResponse> answer) {
  HttpResponse response = response_of(std::move(answer));
  const auto instead = [](Code code, const char* text) { return error_response({code, text}); };
  if (response.status < 400) return response;
  if (response.status == 401) return error_response(no_such_link());
  if (response.status == 403) return instead(Code::denied, "the link does not open this");
  if (response.status == 404) return instead(Code::not_found, "this is no longer there");
  if (response.status == 503) return instead(Code::unavailable, "the server is busy; try again");
  response.body = to_json(ErrorView{"invalid", "the link cannot answer this request", {}}) + "\n";
  return response;
}

}  // namespace dfs::gateway
