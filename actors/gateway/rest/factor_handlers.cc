#include "actors/gateway/rest/factor_handlers.h"

#include "actors/client/ask.h"
#include "messages/reasons.h"
#include "messages/teams/second_factor.h"

namespace dfs::gateway {

namespace {

Task<Result<FactorState>> ask_about_factor(Call call, FactorAction action) {
  ManageFactor request{action, call.name};
  if (request.takes_password()) {
    DFS_AWAIT_VALUE(const FactorOrder order, body_as<FactorOrder>(call));
    request = {action, order.user, {order.password}, order.code, order.secret};
    call.session = call.sessions->guest();
  }
  if (const char* why = request.invalid()) co_return Error{Code::invalid, why};
  Result<FactorState> state = DFS_AWAIT(ask_monitor(call.client(), request));
  if (!state && state.error().has_reason(reason::kThrottled)) state.error().code = Code::busy;
  co_return state;
}

Answered answer_with_factor(Call call, FactorAction action) {
  DFS_AWAIT_VALUE(const FactorState state, ask_about_factor(call, action));
  co_return json_response(FactorView{state.on, state.recovery_left, state.demanded});
}

}  // namespace

Answered begin_factor(Call call) {
  DFS_AWAIT_VALUE(const FactorState state, ask_about_factor(call, FactorAction::begin));
  co_return json_response(FactorOfferView{state.secret, state.uri, state.picture});
}

// The codes for recovery come only once, so they come even if no session can begin here.
Answered confirm_factor(Call call) {
  DFS_AWAIT_VALUE(const FactorState state, ask_about_factor(call, FactorAction::confirm));
  NewFactorView view{state.recovery, "", state.log_in.must_change};
  const Result<std::string> cookie = call.sessions->begin(state.log_in);
  if (!cookie) co_return json_response(view);
  view.csrf = call.sessions->of_cookie(*cookie)->csrf;
  HttpResponse response = json_response(view);
  response.headers.emplace_back("Set-Cookie", session_cookie(*cookie, *call.request));
  co_return response;
}

Answered show_factor(Call call) {
  return answer_with_factor(std::move(call), FactorAction::show);
}

Answered remove_factor(Call call) {
  return answer_with_factor(std::move(call), FactorAction::remove);
}

Answered reset_factor(Call call) {
  return answer_with_factor(std::move(call), FactorAction::reset);
}

Answered demand_factor(Call call) {
  return answer_with_factor(std::move(call), FactorAction::demand);
}

Answered waive_factor(Call call) {
  return answer_with_factor(std::move(call), FactorAction::waive);
}

}  // namespace dfs::gateway
