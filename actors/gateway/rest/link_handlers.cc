// Short links for other people (messages/doors/shares.h): what their owners and their visitors ask.
#include "actors/client/ask.h"
#include "actors/gateway/common/paths.h"
#include "actors/gateway/rest/handlers.h"
#include "actors/gateway/rest/strict_body.h"
#include "actors/gateway/rest/views.h"
#include "actors/gateway/rest/visitors.h"
#include "messages/crypto/ticket_text.h"
#include "messages/doors/shares.h"
#include "messages/path_text.h"

namespace dfs::gateway {

namespace {

constexpr std::string_view kVisitCookie = "zdfs-visit";

LinkView link_view(const Call& call, const SharedLink& link) {
  return {std::to_string(link.session),
          call.request->prefix + "/s/" + link.code,
          link.path,
          link.made_ms,
          link.expires_ms,
          link.has_password,
          link.visits,
          link.visits_max};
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
    DFS_AWAIT_VALUE(const OpenedShare opened, ask_within(call.guest(), request, Duration::zero()));
    ticket = ticket_text(opened.ticket.bytes);
    visit.expires_ms = opened.expires_ms;
    visit.cookie = std::string(kVisitCookie) + "=" + ticket_text(opened.visit.bytes) +
                   "; Path=" + call.request->prefix + "/s/" + encoded(call.name) +
                   "; HttpOnly; SameSite=Lax; Max-Age=" + std::to_string(kVisitMs / 1000) +
                   (call.secure ? "; Secure" : "");
  }
  DFS_CO_VALUE(visit.call, call_of_visitor(call, ticket));
  if (visit.expires_ms == 0) visit.expires_ms = visit.call.session->expires_ms;
  co_return visit;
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
    if (is_hidden_from_visitors(entry.name)) continue;
    list.entries.push_back(visited_entry(entry.name, entry.info));
  }
  if (page.more && !page.entries.empty()) list.next = page.entries.back().name;
  co_return json_response(list);
}

}  // namespace

Answered make_link(Call call) {
  DFS_AWAIT_VALUE(const LinkOrder order, strict_body_as<LinkOrder>(call, "password visits_max"));
  DFS_AWAIT_VALUE(const std::string path, call.client().resolve(ResolvePath{call.path}));
  DFS_AWAIT_OK(call.client().stat(path));
  const AddShare request{ticket_text(secure_random(kShareCodeBytes * 6 / 8)), path,
                         order.expires_ms - call.session->bus.wall_ms(), Blob{order.password},
                         order.visits_max};
  if (const char* why = request.invalid()) co_return Error{Code::invalid, why};
  DFS_AWAIT_VALUE(const SharedLink link, ask_within(call.client(), request, Duration::zero()));
  co_return json_response(link_view(call, link), 201);
}

Answered list_links(Call call) {
  DFS_AWAIT_VALUE(const ShareList list, ask_within(call.client(), ListShares(), Duration::zero()));
  LinksView view;
  for (const SharedLink& link : list.links) view.links.push_back(link_view(call, link));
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
  return as_visitor(std::move(call), [](Visit visit) { return get_file(visit.call); });
}

Answered get_zip_in_link(Call call) {
  return as_visitor(std::move(call), [](Visit visit) { return get_zip(visit.call); });
}

}  // namespace dfs::gateway
