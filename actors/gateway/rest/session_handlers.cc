// Logging in and out.
#include "actors/client/ask.h"
#include "actors/client/homes.h"
#include "actors/gateway/rest/handlers.h"
#include "actors/gateway/rest/views.h"
#include "messages/crypto/ticket_text.h"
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

// Empty if the user has none.
Task<std::string> find_home(std::shared_ptr<Session> session) {
  const std::string home = home_of(session->user);
  const Result<InodeInfo> info = DFS_AWAIT(session->client.stat(home));
  co_return info && info->type == FileType::directory ? home : "";
}

// Begins a session here for whoever got that ticket.
Answered let_in(Call call, TicketReply ticket) {
  DFS_CO_VALUE(const std::string cookie, call.sessions->begin(ticket));
  const std::shared_ptr<Session> session = call.sessions->of_cookie(cookie);
  SessionView view = view_of(*session);
  view.must_change = ticket.must_change;
  view.source = ticket.source;
  if (!view.must_change) view.home = DFS_AWAIT(find_home(session));
  HttpResponse response = json_response(view);
  response.headers.emplace_back("Set-Cookie", session_cookie(cookie, *call.request));
  co_return response;
}

// The cluster is asked, since nothing is known of a ticket but what it says itself.
Task<Result<SessionView>> check_session(Call call) {
  SessionView view = view_of(*call.session);
  if (call.session == call.sessions->guest()) {
    DFS_AWAIT_OK(call.sessions->check_guests());
    view.insecure = view.admin = true;
  } else {
    DFS_AWAIT_VALUE(const std::optional<UserView> own, find_user(call.client(), view.user));
    if (own) view.source = own->source;
    view.home = DFS_AWAIT(find_home(call.session));
  }
  co_return view;
}

// A directory for whoever signed up. Where there can be none all is well too: an administrator
// decides where users may write.
Task<void> make_home(const Call& call, const TicketReply& ticket) {
  const auto session = call.sessions->of_ticket(ticket_text(ticket.ticket.bytes));
  if (!session) co_return;
  (void)DFS_AWAIT(claim_home((*session)->client, ticket.user));
  call.sessions->end(*session);
}

}  // namespace

Answered log_in(Call call) {
  DFS_AWAIT_VALUE(const Credentials who, body_as<Credentials>(call));
  const LogIn request{who.user, Blob{who.password}, who.code};
  DFS_AWAIT_VALUE(const TicketReply ticket, call.sessions->log_in(call.request->source, request));
  co_return DFS_AWAIT(let_in(call, ticket));
}

Answered begin_oidc(Call call) {
  Client& guest = call.sessions->guest()->client;
  co_return answer_of(unavailable_if_away(DFS_AWAIT(ask_monitor(guest, BeginOidcLogIn()))));
}

Answered finish_oidc(Call call) {
  DFS_AWAIT_VALUE(const FinishOidcLogIn answer, body_as<FinishOidcLogIn>(call));
  DFS_AWAIT_VALUE(const TicketReply ticket,
                  call.sessions->finish_oidc(call.request->source, answer));
  co_return DFS_AWAIT(let_in(call, ticket));
}

// All other sessions of the user end with it; here a new one begins.
Answered change_password(Call call) {
  DFS_AWAIT_VALUE(const NewPassword wanted, body_as<NewPassword>(call));
  const ChangePassword request{Blob{wanted.old_password}, Blob{wanted.new_password}, wanted.code};
  if (const char* why = request.invalid()) co_return Error{Code::invalid, why};
  DFS_AWAIT_VALUE(const TicketReply ticket, call.client().change_password(request));
  call.sessions->end(call.session);
  co_return DFS_AWAIT(let_in(call, ticket));
}

Answered sign_up(Call call) {
  DFS_AWAIT_VALUE(const Credentials who, body_as<Credentials>(call));
  const SignUp request{who.user, Blob{who.password}};
  if (const char* why = request.invalid()) co_return Error{Code::invalid, why};
  DFS_AWAIT_VALUE(const TicketReply ticket, call.sessions->sign_up(call.request->source, request));
  DFS_AWAIT(make_home(call, ticket));
  co_return DFS_AWAIT(let_in(call, ticket));
}

Answered show_session(Call call) {
  co_return answer_of(DFS_AWAIT(check_session(call)));
}

// A person waits for this answer, so it says soon that no head answers.
Answered show_welcome(Call call) {
  constexpr Duration kPatience = std::chrono::milliseconds(1500);
  const Result<SignUpState> sign_up =
      DFS_AWAIT(ask_within(call.sessions->guest()->client, GetSignUp(), kPatience));
  if (!sign_up && is_retryable(sign_up.code())) {
    co_return Error{Code::unavailable, "the cluster does not answer at the moment"};
  }
  WelcomeView view;
  view.sign_up = !sign_up || sign_up->open;  // older heads do not tell
  if (sign_up) view.provider = sign_up->provider;
  const Result<SessionView> session = DFS_AWAIT(check_session(call));
  if (!session && is_retryable(session.code())) co_return session.error();
  view.logged_in = session.ok();
  if (session) view.session = *session;
  co_return json_response(view);
}

Answered log_out(Call call) {
  HttpResponse response{204};
  if (call.session != call.sessions->guest()) {
    const Result<LogOutReply> reply = DFS_AWAIT(call.client().log_out(false));
    call.sessions->end(call.session);
    if (!reply && reply.code() != Code::login_needed) response = error_response(reply.error());
  }
  // Also after a failure: the ticket in the cookie would begin the session again.
  response.headers.emplace_back("Set-Cookie", session_cookie("", *call.request));
  co_return response;
}

}  // namespace dfs::gateway
