// Short links for other people (messages/doors/shares.h): what their owners and their visitors ask.
#include "actors/client/ask.h"
#include "actors/gateway/common/paths.h"
#include "actors/gateway/rest/handlers.h"
#include "actors/gateway/rest/views.h"
#include "messages/crypto/ticket_text.h"
#include "messages/doors/shares.h"
#include "messages/path_text.h"

namespace dfs::gateway {

namespace {

constexpr std::string_view kVisitCookie = "zdfs-visit";

LinkView link_view(const SharedLink& link) {
  return {std::to_string(link.session),
          "/s/" + link.code,
          link.path,
          link.made_ms,
          link.expires_ms,
          link.has_password,
          link.visits,
          link.visits_max};
}

Error no_such_link() {
  return Error{Code::not_found, "this link has ended, or its address is not complete"};
}

struct Visit {
  Call call;  // with the session of the link, and the path in the cluster
  int64_t expires_ms = 0;
  std::string cookie = {};  // the value of Set-Cookie, if the visit is new
};

// The code of a link that share_entry() made is its ticket.
Task<Result<Visit>> begin_visit(Call call, std::string password) {
  Visit visit{call};
  std::string ticket = call.name;
  if (call.name.size() == kShareCodeBytes) {
    const Result<std::string> proof = ticket_of_text(call.request->cookie(kVisitCookie));
    OpenShare request{call.name, Blob{std::move(password)}, Blob{proof ? *proof : ""}};
    if (const auto basic = call.request->credentials()) request.password.bytes = basic->second;
    if (const char* why = request.invalid()) co_return Error{Code::invalid, why};
    DFS_AWAIT_VALUE(const OpenedShare opened,
                    ask_within(call.sessions->guest()->client, request, Duration::zero()));
    ticket = ticket_text(opened.ticket.bytes);
    visit.expires_ms = opened.expires_ms;
    visit.cookie = std::string(kVisitCookie) + "=" + ticket_text(opened.visit.bytes) +
                   "; Path=/s/" + encoded(call.name) +
                   "; HttpOnly; SameSite=Lax; Max-Age=" + std::to_string(kVisitMs / 1000) +
                   (call.secure ? "; Secure" : "");
  }
  const Result<std::string> bytes = ticket_of_text(ticket);
  const Result<Ticket> known = bytes ? unverified_ticket(*bytes) : bytes.error();
  if (!known || known->below.empty()) co_return no_such_link();
  DFS_CO_VALUE(visit.call.session, call.sessions->of_ticket(ticket));
  if (visit.expires_ms == 0) visit.expires_ms = known->expires_ms;
  visit.call.visitor = true;
  visit.call.path =
      call.path.size() <= 1 ? known->below : join_path(known->below, call.path.substr(1));
  co_return visit;
}

// The errors of the cluster name paths, users and addresses. A visitor gets only their meaning.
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

// Runs `flow` with the session of the link.
Answered as_visitor(Call call, Answered (*flow)(Visit), std::string password = {}) {
  const Result<Visit> visit = DFS_AWAIT(begin_visit(call, std::move(password)));
  if (!visit) {
    const bool for_visitor = visit.code() == Code::not_found || visit.code() == Code::denied ||
                             visit.code() == Code::expired || visit.code() == Code::busy;
    const Error told{visit.code(), visit.error().text, {}, visit.error().retry_after_ms};
    if (for_visitor) co_return told;
    co_return discreet(told);
  }
  if (call.path.ends_with(kPartialSuffix)) co_return discreet(HttpResponse{404});
  HttpResponse response = discreet(DFS_AWAIT(flow(*visit)));
  if (!visit->cookie.empty()) response.headers.emplace_back("Set-Cookie", visit->cookie);
  co_return response;
}

VisitedEntry visited_entry(std::string name, const InodeInfo& info) {
  return {std::move(name), type_word(info.type), info.size, info.modified_ms};
}

Answered describe_visited(Visit visit) {
  DFS_AWAIT_VALUE(const InodeInfo info, visit.call.client().stat(visit.call.path));
  co_return json_response(
      VisitView{visited_entry(name_in(visit.call.path), info), visit.expires_ms});
}

Answered list_visited(Visit visit) {
  DFS_CO_VALUE(const std::string after, path_of_text(visit.call.request->parameter("after")));
  DFS_AWAIT_VALUE(const ListReply page, visit.call.client().list(List{visit.call.path, after}));
  VisitedList list;
  for (const ListEntry& entry : page.entries) {
    if (entry.name.ends_with(kPartialSuffix)) continue;
    list.entries.push_back(visited_entry(entry.name, entry.info));
  }
  if (page.more && !page.entries.empty()) list.next = page.entries.back().name;
  co_return json_response(list);
}

// A link shows what is there now, and nothing of the past.
Call without_moment(Call call) {
  call.request->query.erase("at");
  return call;
}

}  // namespace

Answered make_link(Call call) {
  DFS_AWAIT_VALUE(const LinkOrder order, body_as<LinkOrder>(call));
  DFS_AWAIT_VALUE(const std::string path, call.client().resolve(ResolvePath{call.path}));
  DFS_AWAIT_OK(call.client().stat(path));
  const AddShare request{ticket_text(secure_random(kShareCodeBytes * 6 / 8)), path,
                         order.expires_ms - call.session->bus.wall_ms(), Blob{order.password},
                         order.visits_max};
  if (const char* why = request.invalid()) co_return Error{Code::invalid, why};
  DFS_AWAIT_VALUE(const SharedLink link, ask_within(call.client(), request, Duration::zero()));
  co_return json_response(link_view(link), 201);
}

Answered list_links(Call call) {
  DFS_AWAIT_VALUE(const ShareList list, ask_within(call.client(), ListShares(), Duration::zero()));
  LinksView view;
  for (const SharedLink& link : list.links) view.links.push_back(link_view(link));
  co_return json_response(view);
}

Answered end_link(Call call) {
  DFS_CO_VALUE(const uint64_t session, number_in(call.name, "id", UINT64_MAX));
  co_return answer_of(DFS_AWAIT(call.client().end_session(session)));
}

Answered visit_link(Call call) {
  DFS_AWAIT_VALUE(const VisitOrder order, body_as<VisitOrder>(call));
  co_return DFS_AWAIT(as_visitor(call, describe_visited, order.password));
}

Answered list_in_link(Call call) {
  return as_visitor(std::move(call), list_visited);
}

Answered get_file_in_link(Call call) {
  return as_visitor(without_moment(std::move(call)),
                    [](Visit visit) { return get_file(visit.call); });
}

Answered get_zip_in_link(Call call) {
  return as_visitor(without_moment(std::move(call)),
                    [](Visit visit) { return get_zip(visit.call); });
}

}  // namespace dfs::gateway
