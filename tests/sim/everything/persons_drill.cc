#include "tests/sim/everything/persons_drill.h"

#include "actors/accounts/passwords/one_time_codes.h"
#include "actors/client/ask.h"
#include "messages/doors/named_policies.h"
#include "messages/doors/shares.h"
#include "messages/teams/second_factor.h"

namespace dfs::sim::everything {

namespace {

constexpr const char* kGuardedSecret = "GEZDGNBVGY3TQOJQGEZDGNBVGY3TQOJQ";
constexpr const char* kLinkedPath = "/linked";

LogIn guarded_log_in(size_t recovery) {
  return {"guarded", {"a guarded password"}, lock::recovery_codes(kGuardedSecret).at(recovery)};
}

OpenShare linked_visit() {
  return {std::string(kShareCodeBytes, 'l')};
}

constexpr const char* kDrilledPolicy = R"({"Statement": []})";

// A holder gets another name, and a new user takes the former one.
Done prepare_holder(Client& client) {
  const AddUser user{"holder", {"a holder's password"}};
  DFS_AWAIT_OK(client.add_user(user));
  const ChangePolicy policy{"drilled", kDrilledPolicy};
  DFS_AWAIT_OK(ask_monitor(client, policy));
  ChangeHolder change{.kind = kUserHolder, .name = user.user, .only = "yes"};
  change.attach.push_back(policy.name);
  DFS_AWAIT_OK(ask_monitor(client, change));
  ChangeUser renaming;
  renaming.user = user.user;
  renaming.new_name = "renamed-holder";
  DFS_AWAIT_OK(client.change_user(renaming));
  DFS_AWAIT_OK(client.add_user(user));
  co_return Result<void>();
}

Done judge_holder(Client& client) {
  GetHeldPolicies question{"renamed-holder"};
  DFS_AWAIT_VALUE(const HeldPolicies held, ask_monitor(client, question));
  if (!held.only || held.policies.size() != 1 || held.policies[0].text != kDrilledPolicy) {
    co_return Error{Code::corrupt, "a holder has lost a named policy"};
  }
  question.user = held.username;
  DFS_AWAIT_VALUE(const HeldPolicies other, ask_monitor(client, question));
  if (!other.have_a_say() && other.username.empty()) co_return Result<void>();
  co_return Error{Code::corrupt, "a namesake has the policy or the username of a holder"};
}

// A restore may lose the changes of the last seconds.
Done await_archive(Client& client) {
  DFS_AWAIT_VALUE(const ClusterStatus before, client.status());
  while (true) {
    DFS_AWAIT_VALUE(const ClusterStatus now, client.status());
    if (now.archive.index >= before.applied) co_return Result<void>();
    DFS_AWAIT(sleep(client.bus(), std::chrono::milliseconds(200)));
  }
}

}  // namespace

Done prepare_persons(Stage& stage) {
  if (!stage.options.log_ins) co_return Result<void>();
  Client& client = stage.client();
  DFS_AWAIT_OK(prepare_holder(client));
  const LogIn who = guarded_log_in(0);
  const AddUser user{who.user, who.password};
  DFS_AWAIT_OK(client.add_user(user));
  DFS_AWAIT_VALUE(const HeadsTime time, ask_monitor(client, GetHeadsTime()));
  const ManageFactor factor{FactorAction::confirm, who.user, who.password,
                            lock::code_at(kGuardedSecret, time.now_ms), kGuardedSecret};
  DFS_AWAIT_OK(ask_monitor(client, factor));
  DFS_AWAIT_OK(client.log_in(who));
  const MakeDir directory{kLinkedPath};
  DFS_AWAIT_OK(client.make_dir(directory));
  const AddShare link{linked_visit().code, kLinkedPath, 300 * 86'400'000LL};
  DFS_AWAIT_OK(ask_within(client, link, Duration::zero()));
  DFS_AWAIT_OK(ask_monitor(client, linked_visit()));
  DFS_AWAIT_OK(client.remove(kLinkedPath, false));
  if (!stage.scenario.rescues.empty()) DFS_AWAIT_OK(await_archive(client));
  co_return Result<void>();
}

Done judge_persons(Stage& stage) {
  if (!stage.options.log_ins) co_return Result<void>();
  Client& client = stage.client();
  DFS_AWAIT_OK(judge_holder(client));
  const Result<TicketReply> again = DFS_AWAIT(client.log_in(guarded_log_in(0)));
  if (again.code() != Code::denied) co_return Error{Code::corrupt, "a used code is not refused"};
  DFS_AWAIT_OK(client.log_in(guarded_log_in(1)));
  const MakeDir directory{kLinkedPath};
  DFS_AWAIT_OK(client.make_dir(directory));
  const Result<OpenedShare> visit = DFS_AWAIT(ask_monitor(client, linked_visit()));
  if (visit.code() != Code::not_found) co_return Error{Code::corrupt, "a link opens a successor"};
  DFS_AWAIT_OK(client.remove(kLinkedPath, false));
  co_return Result<void>();
}

}  // namespace dfs::sim::everything
