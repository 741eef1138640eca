// Who may come in: asked of the lock actor.
#include <utility>

#include "actors/client/homes.h"
#include "actors/client/operations/client_state.h"

namespace dfs {

namespace {
constexpr const char* kHomes = "/home";
}

std::string home_of(const std::string& user) {
  return std::string(kHomes) + "/" + user;
}

void Client::set_ticket(std::string ticket) {
  // The pass for the nodes was given to whoever was logged in before.
  state_->bus.cancel(std::exchange(state_->pass_timer, 0));
  state_->pass.clear();
  // So were the files.
  if (state_->opened) state_->opened->forget_all();
  state_->take_ticket(std::move(ticket));
}

Task<Result<std::string>> Client::make_home(std::string user) {
  MakeDir request;
  request.path = home_of(user);
  request.mode = 0700;
  Result<MakeDirReply> made = DFS_AWAIT(state_->ask(request));
  if (made.code() == Code::not_found) {
    request.parents = true;  // the first home of the cluster
    made = DFS_AWAIT(state_->ask(request));
  }
  if (!made) co_return made.error();
  co_return std::move(request.path);
}

Task<Result<std::string>> Client::give_home(UserView user) {
  DFS_AWAIT_OK(make_dir(kHomes, true));
  MakeDir own{home_of(user.user), false, 0700};
  own.given.set_owner = own.given.set_group = true;
  own.given.uid = user.uid;
  own.given.gid = user.gid;
  const Result<MakeDirReply> made = DFS_AWAIT(make_dir(own));
  if (made) co_return own.path;
  if (made.code() != Code::exists) co_return made.error();
  DFS_AWAIT_VALUE(const InodeInfo there, stat(own.path));
  if (there.uid == user.uid) co_return own.path;
  co_return Error{Code::exists, made.error().text, {{"owner", std::to_string(there.uid)}}};
}

Task<Result<TicketReply>> Client::sign_up(SignUp request) {
  return state_->ask_service(kLockService, std::move(request));
}
Task<Result<TicketReply>> Client::log_in(LogIn request) {
  co_return unavailable_if_away(DFS_AWAIT(state_->ask_service(kLockService, std::move(request))));
}
Task<Result<TicketReply>> Client::renew_ticket() {
  return state_->ask_service(kLockService, RenewTicket{});
}
Task<Result<TicketReply>> Client::change_password(ChangePassword request) {
  return state_->ask_service(kLockService, std::move(request));
}
Task<Result<TicketReply>> Client::add_service_token(AddServiceToken request) {
  return state_->ask_service(kLockService, std::move(request));
}
Task<Result<LogOutReply>> Client::log_out(bool everywhere) {
  return state_->ask_service(kLockService, LogOut{everywhere});
}
Task<Result<LogOutReply>> Client::end_session(uint64_t session) {
  return state_->ask_service(kLockService, EndSession{session});
}
Task<Result<RotateTicketKeyReply>> Client::rotate_ticket_key(bool at_once) {
  return state_->ask_service(kLockService, RotateTicketKey{at_once});
}
Task<Result<RotateGrantKeyReply>> Client::rotate_grant_key() {
  return state_->ask(RotateGrantKey());
}
Task<Result<SessionList>> Client::sessions(ListSessions request) {
  return state_->ask_service(kLockService, std::move(request));
}

Task<Result<UserReply>> Client::add_user(AddUser request) {
  return state_->ask_service(kLockService, std::move(request));
}
Task<Result<UserReply>> Client::change_user(ChangeUser request) {
  return state_->ask_service(kLockService, std::move(request));
}
Task<Result<UserReply>> Client::remove_user(std::string user) {
  return state_->ask_service(kLockService, RemoveUser{std::move(user)});
}
Task<Result<UserList>> Client::users(ListUsers request) {
  return state_->ask_service(kLockService, std::move(request));
}
Task<Result<UserNames>> Client::user_names(GetUserNames request, Duration deadline) {
  return state_->ask_service(kLockService, std::move(request), deadline);
}
Task<Result<SetSignUpReply>> Client::set_sign_up(bool open) {
  Result<SetSignUpReply> reply = DFS_AWAIT(state_->ask_service(kLockService, SetSignUp{open}));
  if (!reply || !open) co_return reply;
  const Result<MakeDirReply> made = DFS_AWAIT(state_->ask(MakeDir{kHomes, false, 0755}));
  if (!made && made.code() != Code::exists) co_return made.error();
  co_return reply;
}

Task<Result<ReadEventsReply>> Client::audit(ReadEvents request) {
  return state_->ask_service(kLockService, std::move(request));
}
Task<Result<ReadEventsReply>> Client::read_events(ReadEvents request) {
  return state_->ask(std::move(request));
}

}  // namespace dfs
