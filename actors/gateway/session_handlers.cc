// Logging in and out.
#include "actors/gateway/handlers.h"
#include "actors/gateway/views.h"
#include "messages/ticket_text.h"
#include "messages/users.h"

namespace dfs::gateway {

namespace {

SessionView view_of(const Session& session) {
  SessionView view;
  view.user = session.user;
  view.admin = session.admin;
  view.uid = session.uid;
  view.csrf = session.csrf;
  view.expires = session.expires_ms;
  return view;
}

// Begins a session here for whoever got that ticket.
HttpResponse welcome(Call& call, const Result<TicketReply>& ticket) {
  if (!ticket) return error_response(ticket.error());
  const Result<std::string> cookie = call.sessions->begin(*ticket);
  if (!cookie) return error_response(cookie.error());
  SessionView view = view_of(*call.sessions->of_cookie(*cookie));
  view.must_change = ticket->must_change;
  HttpResponse response = json_response(view);
  const std::string secure = call.secure ? "; Secure" : "";
  response.headers.emplace_back("Set-Cookie",
                                "zdfs=" + *cookie + "; Path=/; HttpOnly; SameSite=Strict" + secure);
  return response;
}

// A directory for whoever signed up. Where there can be none all is well too: an administrator
// decides where users may write.
Task<void> make_home(const Call& call, const TicketReply& ticket) {
  const auto session = call.sessions->of_ticket(ticket_text(ticket.ticket.bytes));
  if (!session) co_return;
  (void)DFS_AWAIT((*session)->client.make_home(ticket.user));
  call.sessions->end(*session);
}

}  // namespace

Task<HttpResponse> log_in(Call call) {
  Result<Credentials> who = DFS_AWAIT(body_as<Credentials>(call));
  if (!who) co_return error_response(who.error());
  const Result<TicketReply> ticket =
      DFS_AWAIT(call.sessions->guest()->client.log_in(LogIn{who->user, Blob{who->password}}));
  co_return welcome(call, ticket);
}

// All other sessions of the user end with it; here a new one begins.
Task<HttpResponse> change_password(Call call) {
  const Result<NewPassword> wanted = DFS_AWAIT(body_as<NewPassword>(call));
  if (!wanted) co_return error_response(wanted.error());
  const ChangePassword request{Blob{wanted->old_password}, Blob{wanted->new_password}};
  if (const char* why = request.invalid()) {
    co_return error_response(Error{Code::invalid, why});
  }
  const Result<TicketReply> ticket = DFS_AWAIT(call.client().change_password(request));
  if (ticket) call.sessions->end(call.session);
  co_return welcome(call, ticket);
}

Task<HttpResponse> sign_up(Call call) {
  Result<Credentials> who = DFS_AWAIT(body_as<Credentials>(call));
  if (!who) co_return error_response(who.error());
  const SignUp request{who->user, Blob{who->password}};
  if (const char* why = request.invalid()) {
    co_return error_response(Error{Code::invalid, why});
  }
  const Result<TicketReply> ticket = DFS_AWAIT(call.sessions->guest()->client.sign_up(request));
  if (ticket) DFS_AWAIT(make_home(call, *ticket));
  co_return welcome(call, ticket);
}

// The cluster is asked, since nothing is known of a ticket but what it says itself.
Task<HttpResponse> show_session(Call call) {
  SessionView view = view_of(*call.session);
  if (call.session == call.sessions->guest()) {
    // Asked until that is known, for each refusal is an entry in the audit.
    std::optional<Error>& refusal = call.sessions->refusal_of_guests;
    if (refusal) co_return error_response(*refusal);
    const Result<ClusterStatus> status = DFS_AWAIT(call.client().status());
    if (status.code() == Code::login_needed) refusal = status.error();
    if (!status) co_return error_response(status.error());
    view.insecure = !status->authentication;
    view.admin = view.insecure;
  } else {
    const Result<UserList> self = DFS_AWAIT(call.client().users(ListUsers{"", 1}));
    if (!self) co_return error_response(self.error());
  }
  co_return json_response(view);
}

Task<HttpResponse> log_out(Call call) {
  if (call.session != call.sessions->guest()) {
    const Result<LogOutReply> reply = DFS_AWAIT(call.client().log_out(false));
    call.sessions->end(call.session);
    if (!reply && reply.code() != Code::login_needed) co_return error_response(reply.error());
  }
  HttpResponse response;
  response.status = 204;
  response.headers = {{"Set-Cookie", "zdfs=; Path=/; HttpOnly; SameSite=Strict; Max-Age=0"}};
  co_return response;
}

}  // namespace dfs::gateway
