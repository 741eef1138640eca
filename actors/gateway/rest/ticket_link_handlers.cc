// Links whose address is a ticket. Programs use them; the console makes those of link_handlers.cc.
#include "actors/gateway/common/paths.h"
#include "actors/gateway/rest/handlers.h"
#include "actors/gateway/rest/strict_body.h"
#include "actors/gateway/rest/views.h"
#include "actors/gateway/rest/visitors.h"
#include "messages/crypto/ticket_text.h"
#include "messages/users.h"

namespace dfs::gateway {

namespace {

// A page of links, without a script, for those who were given one to a directory.
Answered shared_directory(Call call, std::string address) {
  std::string rows;
  std::string after;
  while (true) {
    DFS_AWAIT_VALUE(const ListReply page, call.client().list(List{call.path, after}));
    for (const ListEntry& entry : page.entries) {
      after = entry.name;
      if (is_hidden_from_visitors(entry.name)) continue;
      std::string name;
      for (const char c : entry.name) {
        name += c == '<' ? "&lt;" : c == '&' ? "&amp;" : std::string(1, c);
      }
      rows += "<li><a href=\"" + address + "/" + encoded(entry.name) + "\">" + name + "</a></li>\n";
    }
    if (!page.more || page.entries.empty()) break;
  }
  HttpResponse response;
  response.headers = {{"Content-Type", "text/html; charset=utf-8"}, {"Cache-Control", "no-store"}};
  response.body =
      "<!doctype html>\n<meta charset=\"utf-8\"><title>ZDFS</title>\n<ul>\n" + rows + "</ul>\n";
  co_return response;
}

Answered show_shared(Call call, std::string ticket, std::string address) {
  DFS_CO_VALUE(call, call_of_visitor(call, ticket));
  DFS_AWAIT_VALUE(const InodeInfo info, call.client().stat(call.path));
  co_return DFS_AWAIT(info.type == FileType::directory ? shared_directory(call, address)
                                                       : get_file(call));
}

}  // namespace

// The link holds a ticket for this one thing, so that it works wherever a gateway is, until it ends
// or `dfsctl token remove` ends it.
Answered share_entry(Call call) {
  DFS_AWAIT_VALUE(const ShareOrder order, strict_body_as<ShareOrder>(call));
  const int64_t lasts_ms = order.expires_ms - call.session->bus.wall_ms();
  const AddServiceToken request{"", kLinkTokenLabel + name_in(call.path), call.path, true,
                                lasts_ms};
  if (const char* why = request.invalid()) co_return Error{Code::invalid, why};
  DFS_AWAIT_OK(call.client().stat(call.path));
  DFS_AWAIT_VALUE(const TicketReply token, call.client().add_service_token(request));
  const std::string name = call.path == "/" ? "files" : encoded(name_in(call.path));
  co_return json_response(
      ShareView{call.request->prefix + "/share/" + ticket_text(token.ticket.bytes) + "/" + name,
                token.expires_ms},
      201);
}

// "TOKEN/NAME/…": NAME is what was shared.
Answered get_shared(Call call) {
  std::string link = call.path;
  if (link.ends_with('/')) link.pop_back();
  const std::string token = link.substr(0, link.find('/'));
  const size_t inside = link.find('/', std::min(token.size() + 1, link.size()));
  const std::string below = inside == link.npos ? "" : link.substr(inside);
  // A person who opens the link in a browser gets its page.
  const bool for_person = call.request->header("accept").starts_with("text/html") &&
                          call.request->headers.contains("upgrade-insecure-requests");
  if (for_person && !token.empty() && !call.request->flag("download")) {
    const std::string place = below.empty() ? "" : "#/link" + encoded_path(below);
    co_return HttpResponse{303,
                           {{"Location", call.request->prefix + "/s/" + encoded(token) + place}}};
  }
  call.path = below;
  const std::string address = call.request->prefix + "/share/" + encoded_path(link);
  co_return discreet(DFS_AWAIT(show_shared(call, token, address)));
}

}  // namespace dfs::gateway
