#include "actors/server/server.h"

#include "actors/server/ports.h"

namespace dfs::server {

namespace {

constexpr Duration kTick = std::chrono::seconds(1);
constexpr Duration kErrandLasts = std::chrono::seconds(3);
constexpr Duration kFoundingLasts = std::chrono::seconds(30);

Result<void> change_home(Home& home, Step step, const State& state, const HeadKeys& keys) {
  if (step == Step::save) return home.save(state);
  if (step == Step::install_keys || step == Step::change_keys) return home.install(keys);
  if (step == Step::delete_head_keys) return home.delete_head_keys();
  if (step == Step::delete_node_keys) return home.delete_node_keys();
  DFS_ASSERT(step == Step::delete_head || step == Step::set_head_aside);
  return home.give_up_head(step == Step::set_head_aside);
}

template <class T>
Roles::Done keep_value(Task<Result<T>> flow, std::shared_ptr<T> value) {
  Result<T> outcome = co_await flow;
  DFS_CO_VALUE(*value, std::move(outcome));
  co_return Result<void>();
}

template <class T>
Task<Result<T>> as_head(Roles& roles, std::vector<std::string> brokers, Duration deadline,
                        std::function<Task<Result<T>>(Client&)> flow) {
  const auto value = std::make_shared<T>();
  DFS_AWAIT_OK(roles.as_head(brokers, deadline, [flow, value](Client& client) {
    return keep_value(flow(client), value);
  }));
  co_return std::move(*value);
}

}  // namespace

Server::Server(Bus& bus, Life& life, Home& home, Roles& roles, std::string s3_root)
    : bus_(bus),
      life_(life),
      home_(home),
      roles_(roles),
      s3_root_(std::move(s3_root)),
      calls_(bus),
      search_(bus, calls_, life) {}

void Server::start(std::function<void(Result<void>)> ready) {
  scope_.spawn(take_steps());
  scope_.spawn(keep_time());
  scope_.spawn(follow_heads());
  if (life_.follows_network()) scope_.spawn(follow_network());
  ready({});
}

void Server::receive(Envelope envelope) {
  if (envelope.header.type == DescribeCluster::kType) {
    (void)bus_.reply(reply_to(envelope, life_.greeting()));
  } else if (envelope.header.type != FindServers::kType) {
    (void)calls_.receive(envelope);
  } else if (const Result<FindServers> request = decode<FindServers>(envelope.body)) {
    (void)bus_.reply(reply_to(envelope, search_.answer(*request)));
  }
}

void Server::hear(const Result<ServerDuty>& duty, HeadKeys keys) {
  if (duty) {
    search_.heard_leader();
    life_.hear_duty(*duty, std::move(keys));
  }
  // A broker says `denied` too, in the moment before it knows this node.
  if (duty.code() == Code::denied && duty.error().cause.contains("reason"))
    life_.lose_node(duty.error());
  changed_.notify();
}

void Server::tell(const std::function<void(Life&)>& news) {
  news(life_);
  changed_.notify();
}

Task<void> Server::take_steps() {
  while (true) {
    const std::optional<Step> step = life_.next();
    pass_on();
    if (step == Step::stop) co_return roles_.stop();
    if (!step) {
      DFS_AWAIT(changed_.wait());
      continue;
    }
    const Result<void> outcome = DFS_AWAIT(take(*step));
    if (step == Step::start_head || step == Step::install_keys || step == Step::delete_head_keys)
      DFS_AWAIT(look_at_files());
    life_.done(*step, outcome);
  }
}

void Server::pass_on() {
  roles_.offer(life_.offer());
  for (const Notice& notice : life_.take_notices()) {
    if (notice.level == Level::info) {
      roles_.say(notice.text);
    } else if (notice.what_to_do.empty()) {
      bus_.log(notice.level, notice.text, {{"why", notice.why}});
    } else {
      bus_.log(notice.level, notice.text, {{"why", notice.why}, {"what_to_do", notice.what_to_do}});
    }
  }
}

Roles::Done Server::take(Step step) {
  switch (step) {
    case Step::start_head:
      return roles_.start_head(life_.card(), life_.founds());
    case Step::start_node:
      return roles_.start_node(life_.card(), life_.token());
    case Step::open_doors:
      return roles_.open_doors(life_.card(), life_.state().gateway_key);
    case Step::announce_restore:
      return roles_.announce_restore(life_.card());
    case Step::welcome:
      return roles_.welcome(std::exchange(founded_, std::nullopt));
    case Step::announce_ready:
      return roles_.announce_ready(life_.card());
    case Step::publish_card:
      return roles_.publish(life_.card());
    case Step::forget_flags:
      return roles_.forget_flags();
    case Step::prepare_cluster:
    case Step::invite_node:
    case Step::check_restore:
    case Step::check_listing:
    case Step::retire_head:
      return ask_cluster(step);
    default:
      return change_files(step);
  }
}

// Most errands ask only its own head. A former head would answer that there is nothing to restore.
Roles::Done Server::ask_cluster(Step step) {
  const std::vector<std::string> own(1, life_.broker());
  if (step == Step::prepare_cluster) {
    const auto prepare = [root = s3_root_,
                          rebuilds = !life_.state().rebuilds.empty()](Client& client) {
      return prepare_new_cluster(client, root, rebuilds);
    };
    DFS_AWAIT_VALUE(founded_, as_head<FoundedCluster>(roles_, own, kFoundingLasts, prepare));
    life_.take_token(founded_->own_token);
  } else if (step == Step::invite_node) {
    const auto invite = [](Client& client) { return invite_machines(client, {}); };
    DFS_AWAIT_VALUE(const auto made, as_head<MadeInvitation>(roles_, own, kErrandLasts, invite));
    life_.take_token(made.invitation.token);
  } else if (step == Step::check_restore) {
    DFS_AWAIT_VALUE(const auto phase,
                    as_head<RestorePhase>(roles_, own, kErrandLasts, restore_phase));
    DFS_AWAIT(look_at_files());  // a restore gives the head a new identity
    life_.hear_restore(phase);
  } else if (step == Step::retire_head) {
    const auto retire = [endpoint = port_beside(life_.broker(), kLogPort),
                         id = life_.offer().has_head, request = life_.retirement()](
                            Client& client) { return retire_head(client, endpoint, id, request); };
    life_.hear_retirement(DFS_AWAIT(as_head<HeadRetired>(roles_, own, kErrandLasts, retire)));
  } else {
    const auto ask = [id = life_.offer().has_head](Client& client) {
      return is_listed(client, id);
    };
    const Result<bool> listed = DFS_AWAIT(
        as_head<bool>(roles_, known_brokers(own, life_.card().brokers, {}), kErrandLasts, ask));
    life_.hear_listing(!listed || *listed);
  }
  co_return Result<void>();
}

Roles::Done Server::change_files(Step step) {
  const auto outcome = std::make_shared<Result<void>>();
  DFS_AWAIT_OK(
      run(bus_, [outcome, &home = home_, step, state = life_.state(), keys = life_.given_keys()] {
        *outcome = change_home(home, step, state, keys);
      }));
  co_return *outcome;
}

Task<void> Server::look_at_files() {
  const auto files = std::make_shared<HeadFiles>();
  const Result<void> ran =
      DFS_AWAIT(run(bus_, [files, &home = home_] { *files = home.head_files(); }));
  if (ran) life_.see_files(std::move(*files));
}

Task<void> Server::keep_time() {
  while (true) {
    DFS_AWAIT(sleep(bus_, kTick));
    tell(&Life::tick);
  }
}

Task<void> Server::follow_network() {
  while (true) {
    DFS_AWAIT(sleep(bus_, kTick));
    const auto place = std::make_shared<OwnPlace>();
    (void)DFS_AWAIT(run(bus_, [place, &roles = roles_, state = life_.state()] {
      *place = place_for(roles.network(), state);
    }));
    tell([&](Life& life) { life.see_address(place->host); });
  }
}

Task<void> Server::follow_heads() {
  while (true) {
    DFS_AWAIT(sleep(bus_, kTick));
    const std::vector<std::string> found = DFS_AWAIT(search_.search());
    if (!found.empty()) tell([&](Life& life) { life.find_heads(found); });
  }
}

void finish_life(Life& life, Home& home) {
  life.see_files(home.head_files());
  life.roles_have_stopped();
  while (const std::optional<Step> step = life.next())
    life.done(*step, change_home(home, *step, life.state(), {}));
}

OwnPlace place_for(const LocalNetwork& network, const State& state) {
  return choose_address(network, {state.address, state.interface}, state.card.brokers,
                        state.is_alone);
}

}  // namespace dfs::server
