// A room with servers and their operator: what all parts of one run share.
#pragma once

#include <list>

#include "actors/client/ask.h"
#include "tests/sim/findings.h"
#include "tests/sim/servers/machine.h"

namespace dfs::sim::servers {

class Site {
 public:
  explicit Site(const Scenario& drawn);
  ~Site();

  // It is off and empty, and it is no member.
  Machine& buy_machine();
  std::string free_address();
  // Gives the machine an invitation, and makes it a member.
  Result<void> invite(Machine& machine);
  Machine& any_member() { return *random.pick(members); }
  // Half of the time, that is the machine of the leader.
  Machine& victim();
  Machine& other_than(const Machine& machine);
  void take_snapshots();  // of all members

  // The operator's client and that of the users. They know all addresses of the room.
  Client& client() { return static_cast<Client&>(operator_.actor()); }
  Client& users_client() { return static_cast<Client&>(users_.actor()); }
  Result<void> log_in(const std::string& its_password);
  // A new program on that machine. It knows only the server there, and has not logged in.
  Process& start_local_client(const Machine& machine);

  template <class T>
  Result<T> await(Task<Result<T>> flow) {
    const auto outcome = std::make_shared<std::optional<Result<T>>>();
    client().scope().spawn(deliver(std::move(flow), outcome));
    world.run_until([&] { return outcome->has_value(); }, std::chrono::minutes(15));
    return outcome->value_or(Error{Code::timeout, "it does not end"});
  }
  template <Request R>
  Result<typename R::Reply> ask(R request) {
    return await(ask_monitor(client(), std::move(request)));
  }
  // Tries each second, until `attempt` succeeds.
  Result<void> within(Duration limit, const std::string& what,
                      const std::function<Result<void>()>& attempt);
  void pass(Duration least, Duration most) { world.run_for(random.between(least, most)); }
  // Waits until each member serves with all its roles, and the health is ok.
  Result<void> settle();
  Result<void> check_settled();
  void tell(const std::string& what);
  // The operator reads and mutes the finding. `not_found` if the cluster does not have it.
  Result<void> mute(const std::string& finding);

  const Scenario scenario;
  Findings findings;
  World world;
  Random random = world.random().fork();
  SimBucket bucket;
  std::vector<Machine*> members;
  std::string password;
  SavedKeys saved_keys;
  std::string last_event = "the founding";

 private:
  template <class T>
  static Task<void> deliver(Task<Result<T>> flow, std::shared_ptr<std::optional<Result<T>>> to) {
    Result<T> result = co_await flow;
    to->emplace(std::move(result));
  }
  Process& add_client(const std::string& name, const Machine* machine = nullptr);

  std::list<Machine> machines_;
  Process& operator_ = add_client("operator");
  Process& users_ = add_client("users");
};

}  // namespace dfs::sim::servers
