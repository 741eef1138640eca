#include "cli/daemon/server.h"

#include <unistd.h>

#include <atomic>
#include <iostream>
#include <mutex>
#include <thread>

#include "cli/daemon/chore.h"
#include "cli/daemon/greeter.h"
#include "cli/daemon/marker.h"
#include "cli/daemon/mounts.h"
#include "cli/daemon/new_disk.h"
#include "cli/daemon/one_time.h"
#include "cli/daemon/own_address.h"
#include "cli/daemon/own_head.h"
#include "cli/daemon/roles.h"
#include "cli/daemon/server_clients.h"
#include "cli/daemon/server_founding.h"
#include "cli/daemon/server_from_vault.h"
#include "cli/daemon/server_options.h"
#include "cli/daemon/server_plan.h"
#include "cli/daemon/server_search.h"
#include "cli/daemon/settledness.h"
#include "cli/daemon/start_gateway.h"
#include "cli/local/key_copy.h"
#include "cli/parsing/endpoints.h"
#include "cli/terminal/output.h"

namespace dfs::cli {

namespace {

constexpr Duration kTryHeadAgain = std::chrono::seconds(10);
constexpr Duration kNameAwaited = std::chrono::minutes(2);
constexpr int kLooksToBeSure = 3;  // one each second
constexpr size_t kAliasesMax = 8;

std::string shape_text(const ServerDuty& duty) {
  std::string text = "the cluster has " + counted(duty.heads, "head") + " and keeps " +
                     counted(duty.replicas, "copy") + " of each block";
  if (duty.replicas == 1) return text + "; a second machine brings two copies, a third three heads";
  return duty.heads < kGrownHeads ? text + "; it gets three heads when three machines may be heads"
                                  : text;
}

std::string broker_at(DaemonOptions options, std::string host) {
  options.advertise = std::move(host);
  return announced(options, options.listen);
}

// The broker of a server that listens on all addresses, at those that it does not announce.
std::vector<std::string> aliases_of(const DaemonOptions& options) {
  std::vector<std::string> aliases;
  for (const InterfaceAddress& own : look_at_network().addresses) {
    if (own.has_carrier && own.host != options.advertise && aliases.size() < kAliasesMax)
      aliases.push_back(broker_at(options, own.host));
  }
  return aliases;
}

// The roles of a server, from one start of them to their stop. They keep their address, their keys
// and their head for that time. To change one of these, the server begins anew.
//
// It runs on the main thread. The actors and the chores reach it through Process::post().
class OneServer {
 public:
  explicit OneServer(ServerPlan plan)
      : options_(std::move(plan.options)),
        home_(std::move(plan.home)),
        token_(std::move(plan.token)),
        welcome_(std::move(plan.welcome)),
        is_newly_invited_(plan.is_newly_invited),
        has_new_keys_(plan.keys.has_value()),
        follows_network_(plan.follows_network),
        is_restoring_(restores(options_)),
        search_(own_broker()),
        process_(settings()) {}

  Result<void> start();
  // The exit status; nothing: the server shall begin anew.
  std::optional<int> run();
  // The flags of this start have done their work.
  bool has_arrived() const { return has_arrived_; }

 private:
  ProcessSettings settings() const;
  Result<void> start_head(bool founds);
  Result<void> start_node();
  void start_chores();
  void add_chore(std::function<bool(const std::stop_token&)> step);
  Result<void> open_doors();
  Result<void> tell(const std::string& text) const;
  Result<void> tell_welcome(const std::string& console, const std::string& s3);
  void tell_client_file(const TicketReply* log_in);
  void stop_for(Error why);
  void begin_anew(const std::string& why);
  Result<void> leave();
  void lose_node(Error why);
  void arrive();
  bool keep(ServerState state);
  void learn(const ClusterCard& card);
  Result<void> follow(const ServerDuty& duty, const HeadKeys& keys);
  void follow_keys(const ServerDuty& duty);
  void follow_network();
  void follow_restore();
  void announce(const std::string& broker);
  void take_heads(const std::vector<std::string>& brokers);
  void become_head(const ServerDuty& duty, const HeadKeys& keys);
  std::string url_of(const std::string& address) const;
  std::string own_broker() const { return announced(options_, options_.listen); }

  // What becomes of the folder `head` when the roles have stopped.
  enum class HeadFate { stays, set_aside, deleted };

  DaemonOptions options_;
  ServerHome home_;
  std::string token_;
  std::string welcome_;  // after a restore from the vault
  const bool is_newly_invited_;
  const bool has_new_keys_;
  const bool follows_network_;
  bool is_restoring_;  // its head has not loaded the state yet
  bool has_arrived_ = false;
  bool begins_anew_ = false;
  HeadFate head_fate_ = HeadFate::stays;
  std::optional<FoundedCluster> founded_;  // until it is told
  const std::shared_ptr<KnownKeys> known_ = std::make_shared<KnownKeys>();
  std::atomic<bool> has_head_ = false;
  std::atomic<MemberId> head_id_ = 0;
  std::atomic<bool> has_lost_node_ = false;
  std::atomic<bool> is_node_removed_ = false;
  Instant next_head_try_;
  int looks_at_other_address_ = 0;
  size_t looks_at_other_keys_ = 0;
  BrokerAdder add_broker_;  // empty: the gateway does not run yet
  std::string told_shape_;
  ClusterCard card_;
  ServerSearch search_;
  Settledness settledness_;
  std::mutex failing_;  // guards the next one
  std::optional<Error> failure_;
  Marker ready_;
  Process process_;  // last: its actors use all of the above
};

ProcessSettings OneServer::settings() const {
  ProcessSettings settings = process_settings(Role::server, options_);
  settings.known_keys = known_;
  settings.stop_deadline *= 2;  // the roles stop one after the other
  return settings;
}

Result<void> OneServer::start() {
  const bool founding = home_.state().founding;
  if (founding || is_restoring_ || home_.has_head()) {
    const Result<void> started = start_head(founding && !home_.has_head());
    // The cluster lives, so this machine must not keep the keys that it was given.
    if (started.code() == Code::exists && has_new_keys_ && !home_.has_head())
      DFS_CHECK(home_.delete_head_keys());
    DFS_CHECK(started);
  }
  if (founding) {
    DFS_VALUE(founded_, prepare_new_cluster(head_options(options_, home_.path())));
    token_ = founded_->own_token;
  }
  learn({options_.brokers, options_.security_options.cluster_keys});
  if (is_restoring_) {
    tell_client_file(nullptr);
    DFS_CHECK(
        tell("This server waits to restore the heads of its cluster. Leave the other servers "
             "running, and run here:\n  dfsctl restore-heads --nodes N\n"
             "If no restore is needed, start it without --restore.\n"));
  }
  DFS_CHECK(start_greeter(process_, options_.listen, std::bind_front(&ServerSearch::card, &search_),
                          std::bind_front(&ServerSearch::answer, &search_)));
  start_chores();
  if (has_head_ && home_.state().invites_itself && token_.empty()) return {};
  DFS_CHECK(start_node());
  // A node that joins anew gets another key for the gateway.
  const bool has_joined =
      !founding && !is_newly_invited_ && !home_.state().gateway_key.bytes.empty();
  return has_joined ? open_doors() : Result<void>();
}

void OneServer::add_chore(std::function<bool(const std::stop_token&)> step) {
  process_.keep(std::make_unique<Chore>(std::move(step)));
}

void OneServer::start_chores() {
  add_chore([this](const std::stop_token& stop) {
    if (follows_network_) process_.post([this] { follow_network(); });
    if (const std::vector<std::string> found = search_.search(stop); !found.empty())
      process_.post([this, found] { take_heads(found); });
    return true;
  });
  if (has_head_ && (is_restoring_ || home_.state().invites_itself)) follow_restore();
}

std::optional<int> OneServer::run() {
  const int ended = process_.run();
  if (const Result<void> left = leave(); !left) return fail_daemon(Role::server, left.error());
  if (failure_) return fail_daemon(Role::server, *failure_);
  return begins_anew_ && !process_.was_signalled() ? std::nullopt : std::optional(ended);
}

// Deletes the secrets that the cluster no longer trusts this machine with.
Result<void> OneServer::leave() {
  if (head_fate_ != HeadFate::stays)
    DFS_CHECK(home_.give_up_head(head_fate_ == HeadFate::set_aside));
  const bool is_out = head_fate_ != HeadFate::stays || is_node_removed_;
  if (!is_out || home_.has_head()) return {};
  if (home_.state().was_head) DFS_CHECK(home_.delete_head_keys());
  return is_node_removed_ ? home_.delete_node_keys() : Result<void>();
}

void OneServer::stop_for(Error why) {
  const std::lock_guard lock(failing_);
  if (!failure_) failure_ = std::move(why);
  process_.request_stop();
}

void OneServer::begin_anew(const std::string& why) {
  if (!std::exchange(begins_anew_, true)) std::cout << why << std::endl;
  process_.request_stop();
}

void OneServer::arrive() {
  if (!std::exchange(has_arrived_, true)) delete_one_time_flags(options_.server.once);
}

// A full disk must not stop a server that runs.
bool OneServer::keep(ServerState state) {
  if (encode(state) == encode(home_.state())) return true;
  const Result<void> saved = home_.save(std::move(state));
  if (!saved) log_event(Level::warn, "server", "state not saved", {{"why", saved.error().text}});
  return saved.ok();
}

// The cluster may need the head, also to make the invitation that brings the node back.
void OneServer::lose_node(Error why) {
  // The node's own text has advice for dfsd storage.
  const std::string reason = why.cause["reason"];
  const std::string rejoin =
      "start the server with --join and a new invitation of dfsctl cluster invite";
  if (reason == kNodeRemoved) {
    is_node_removed_ = true;
    why.text =
        "its storage node was removed from the cluster; to use the disks again, delete each folder "
        "storage, and " +
        rejoin;
  } else if (reason.starts_with("token_")) {
    why.text = "its storage node is new and has no valid invitation; " + rejoin;
  }
  if (!has_head_) return stop_for(std::move(why));
  if (has_lost_node_.exchange(true)) return;
  log_event(Level::error, "server", "the cluster refuses its node; its head goes on",
            {{"why", why.text}});
  if (reason != kNodeRemoved) return;
  // Without a node it gets no duty. So it asks by itself whether its head is removed too.
  process_.post([this, why] {
    add_chore([this, why, head = head_options(options_, home_.path()),
               misses = 0](const std::stop_token&) mutable {
      const Result<bool> listed = is_listed(head, head_id_);
      misses = listed && !*listed ? misses + 1 : 0;
      if (misses < kLooksToBeSure) return true;
      process_.post([this, why] {
        head_fate_ = HeadFate::deleted;
        stop_for(why);
      });
      return false;
    });
  });
}

Result<void> OneServer::start_head(bool founds) {
  DaemonOptions head = head_options(options_, home_.path());
  head.bootstrap = founds;
  if (!founds) head.monitor.rebuild.clear();
  head.lock.founding = [](const std::string&) {};  // prepare_new_cluster() replaces this password
  head.monitor.failed = [this](const Error& why) {
    stop_for({why.code, "its head stops: " + why.text});
  };
  if (follows_network_) {
    head.monitor.server.aliases = std::bind_front(aliases_of, options_);
    head.monitor.server.reached_at = [this](const std::string& broker) {
      process_.post([this, broker] { announce(broker); });
    };
  }
  ServerState state = home_.state();
  state.was_head = true;
  keep(std::move(state));
  DFS_VALUE(head.security, head_security(head.security_options, known_));
  DFS_CHECK(process_.start_all_or_none([&]() -> Result<void> {
    DFS_CHECK(start_role(process_, Role::head, head, std::bind_front(&OneServer::stop_for, this)));
    return {};
  }));
  has_head_ = true;
  if (!is_restoring_) head_id_ = home_.head_identity().value_or(Identity()).member;
  return {};
}

Result<void> OneServer::start_node() {
  DaemonOptions node = node_options(options_);
  node.join_token = token_;
  node.storage.server.request = [this, broker = own_broker()] {
    return GetServerDuty{broker, !has_head_, head_id_, options_.server.replaces};
  };
  node.storage.server.heard = [this](const Result<ServerDuty>& duty, const HeadKeys& keys) {
    // A broker says `denied` too, in the moment before it knows this node.
    if (duty.code() == Code::denied && duty.error().cause.contains("reason"))
      lose_node(duty.error());
    if (!duty) return;
    search_.heard_leader();
    settledness_.hear(duty->unsettled);
    process_.post([this, duty = *duty, keys] {
      if (const Result<void> done = follow(duty, keys); !done) stop_for(done.error());
    });
  };
  DFS_VALUE(const std::vector<std::string> mounted, mounted_of(node.directories));
  accept_new_disks_of_server(options_.directories);
  accept_new_disks(mounted);
  DFS_VALUE(node.security, node_security(node.security_options, mounted));
  DFS_CHECK(
      start_role(process_, Role::storage, node, std::bind_front(&OneServer::lose_node, this)));
  return {};
}

// `address` is where the gateway listens, as "http://0.0.0.0:8080".
std::string OneServer::url_of(const std::string& address) const {
  const size_t host = address.find("://") + 3;
  const size_t port = address.rfind(':');
  if (address.empty() || !is_wildcard("tcp://" + address.substr(host))) return address;
  const std::string own = parse_endpoint(own_broker()).host;
  return address.substr(0, host) + own.substr(own.find("://") + 3) + address.substr(port);
}

Result<void> OneServer::open_doors() {
  DaemonOptions gateway = gateway_options(options_);
  gateway.server.unsettled = std::bind_front(&Settledness::lack, &settledness_);
  if (gateway.s3.ticket.empty()) gateway.s3.ticket = home_.state().gateway_key.bytes;
  DFS_VALUE(gateway.security, client_security(gateway.security_options));
  DFS_VALUE(const std::string addresses, start_gateway(process_, gateway, &add_broker_));
  const size_t mark = addresses.find(" s3=");
  const std::string console = url_of(addresses.substr(0, mark));
  const std::string s3 = mark == std::string::npos ? "" : url_of(addresses.substr(mark + 4));
  const std::optional<TicketReply> log_in =
      founded_ ? std::optional(founded_->log_in) : std::nullopt;
  DFS_CHECK(tell_welcome(console, s3));
  tell_client_file(log_in ? &*log_in : nullptr);
  const std::string line = "ready role=server listen=" + own_broker() + " console=" + console +
                           (s3.empty() ? "" : " s3=" + s3) +
                           " fingerprint=" + fingerprint_of(card_.cluster_keys.front());
  std::cout << line << std::endl;
  return options_.ready_file.empty() ? Result<void>() : ready_.write(options_.ready_file, line);
}

void OneServer::tell_client_file(const TicketReply* log_in) {
  const std::string file = publish_client_settings(options_, home_.path(), card_, log_in);
  if (!file.empty())
    std::cout << "dfsctl on this machine needs: export DFS_CONFIG=" << file << std::endl;
}

Result<void> OneServer::tell(const std::string& text) const {
  if (!options_.server.welcome_file.empty())
    return write_secret_file(options_.server.welcome_file, text);
  std::cout << text << std::endl;
  return {};
}

// The state changes last. So a crash before that gives a new password, and not an unknown one.
Result<void> OneServer::tell_welcome(const std::string& console, const std::string& s3) {
  if (!welcome_.empty()) return tell(std::exchange(welcome_, {}) + "The console is at " + console);
  if (!founded_) return {};
  const ServerOptions& wanted = options_.server;
  if (!wanted.invitation_file.empty()) {
    DFS_CHECK(write_secret_file(wanted.invitation_file,
                                invitation_text(founded_->invited.invitation) + "\n"));
  }
  DFS_CHECK(tell(welcome_text(*founded_, console, s3, home_.path() + kServerKeysFolder)));
  founded_.reset();
  ServerState state = home_.state();
  state.founding = false;
  state.rebuilds.clear();
  return home_.save(std::move(state));
}

void OneServer::learn(const ClusterCard& card) {
  options_.brokers = card.brokers;
  card_ = card;
  search_.learn(card, home_.state().servers, has_head_);
}

Result<void> OneServer::follow(const ServerDuty& duty, const HeadKeys& keys) {
  if (begins_anew_) return {};
  ServerState state = home_.state();
  const bool has_other_key = add_broker_ && state.gateway_key != duty.gateway_key;
  const bool has_other_card = encode(card_) != encode(duty.card);
  state.card = duty.card;
  state.gateway_key = duty.gateway_key;
  state.is_only_head = has_head_ && duty.head != 0 && duty.card.brokers.size() == 1;
  state.is_alone = state.is_only_head && duty.nodes.empty();
  state.invites_itself = false;
  state.servers.resize(duty.nodes.size());
  std::ranges::transform(duty.nodes, state.servers.begin(), broker_beside);
  const bool is_kept = keep(std::move(state));
  learn(duty.card);
  if (has_other_card && add_broker_) {
    for (const std::string& broker : duty.card.brokers) add_broker_(broker);
    publish_client_settings(options_, home_.path(), card_, nullptr);
  }
  if (!add_broker_) DFS_CHECK(open_doors());
  if (!is_restoring_) arrive();
  if (has_other_key && is_kept) begin_anew("the gateway of this server has a new key");
  if (duty.former_head != 0 && duty.former_head == head_id_) {
    // A head from before a restore may have the last changes, which the archive lacked.
    const bool is_replaced =
        home_.head_identity().value_or(Identity()).incarnation == duty.incarnation;
    head_fate_ = is_replaced ? HeadFate::deleted : HeadFate::set_aside;
    begin_anew("this server is no head any more; it deletes the keys of the heads");
    if (!is_replaced) {
      log_event(Level::warn, "server",
                "the cluster was restored without this head; what only it knew is lost",
                {{"its_data", home_.path() + kServerHeadFolder + ".former"}});
    }
  }
  if (!has_head_) become_head(duty, keys);
  if (!has_head_) follow_keys(duty);
  if (const std::string shape = shape_text(duty); std::exchange(told_shape_, shape) != shape) {
    std::cout << shape << std::endl;
  }
  return {};
}

// Of a server without a head.
void OneServer::follow_keys(const ServerDuty& duty) {
  if (home_.state().was_head && duty.head == 0 && !duty.be_head) {
    if (const Result<void> deleted = home_.delete_head_keys(); !deleted)
      log_event(Level::warn, "server", "keys not deleted", {{"why", deleted.error().text}});
  }
  const bool are_same =
      std::ranges::is_permutation(duty.card.cluster_keys, options_.security_options.cluster_keys);
  looks_at_other_keys_ = are_same || home_.has_keys() ? 0 : looks_at_other_keys_ + 1;
  // The servers do not all pause in the same second.
  constexpr size_t kSpreadSeconds = 5;
  if (looks_at_other_keys_ > std::hash<std::string>()(own_broker()) % kSpreadSeconds)
    begin_anew("the public keys of the cluster have changed");
}

void OneServer::follow_network() {
  const std::string host = place_for(home_.state()).host;
  const bool is_other = !host.empty() && host != options_.advertise;
  looks_at_other_address_ = is_other ? looks_at_other_address_ + 1 : 0;
  if (looks_at_other_address_ >= kLooksToBeSure)
    begin_anew("this machine has the address " + host + " now");
}

// A machine wants to join, and reaches this server only at `broker`.
void OneServer::announce(const std::string& broker) {
  ServerState state = home_.state();
  if (!state.is_alone || broker == own_broker()) return;
  for (const InterfaceAddress& own : look_at_network().addresses) {
    if (broker_at(options_, own.host) != broker) continue;
    state.address = own.host;
    state.interface = own.interface;
    if (keep(state)) begin_anew("a new server reaches this one only at " + own.host);
  }
}

void OneServer::take_heads(const std::vector<std::string>& brokers) {
  if (is_restoring_) return;
  ServerState state = home_.state();
  std::vector<std::string>& known = state.card.brokers;
  known = known_brokers(brokers, known, {});
  known.resize(std::min(known.size(), kListedServersMax));
  if (keep(std::move(state))) begin_anew("this server has found a head at " + brokers.front());
}

// A new node can join only when the restore has ended. It must not take the number of a lost node.
void OneServer::follow_restore() {
  const bool invites = home_.state().invites_itself && token_.empty();
  add_chore([this, invites, head = head_options(options_, home_.path())](const std::stop_token&) {
    const Result<RestorePhase> phase = restore_phase(head);
    if (!phase || (*phase != RestorePhase::loaded && *phase != RestorePhase::none)) return true;
    process_.post([this] {
      is_restoring_ = false;
      head_id_ = home_.head_identity().value_or(Identity()).member;
      arrive();
    });
    if (!invites) return false;
    if (*phase == RestorePhase::loaded) return true;
    const Result<std::string> token = invite_own_node(head);
    if (!token) return true;
    process_.post([this, token] {
      token_ = *token;
      if (const Result<void> started = start_node(); !started) stop_for(started.error());
    });
    return false;
  });
}

// If the cluster lists a head at this address, an earlier try may have been interrupted.
void OneServer::become_head(const ServerDuty& duty, const HeadKeys& keys) {
  if ((!duty.be_head && duty.head == 0) || steady_now() < next_head_try_) return;
  // The leader removes the head of a predecessor.
  if (!duty.be_head && options_.server.replaces && !home_.has_keys()) return;
  Result<void> started;
  if (duty.be_head) started = home_.install(keys);
  if (started)
    started =
        home_.has_keys() ? start_head(false) : Result<void>(Code::not_found, "it has no keys");
  if (started) {
    learn(card_);
    std::cout << "this server is a head now" << std::endl;
    return;
  }
  next_head_try_ = steady_now() + kTryHeadAgain;
  log_event(Level::warn, "server", "its head did not start; it tries again",
            {{"why", started.error().text},
             {"what_to_do", duty.head == 0 ? std::string("see dfsctl doctor")
                                           : "if the head with this address was on this machine, "
                                             "and its data is lost: dfsctl head remove " +
                                                 std::to_string(duty.head)}});
}

// A network may come at any time. But a name that stays unknown is most likely wrong.
Result<ServerPlan> plan_with_network(const DaemonOptions& options) {
  const Instant begun = steady_now();
  for (bool is_told = false;; is_told = true) {
    Result<ServerPlan> plan = plan_server(options);
    if (plan) return plan;
    const bool awaits_name =
        plan.error().has_reason(kNameAstray) && steady_now() - begun < kNameAwaited;
    if (!awaits_name && !plan.error().has_reason(kNoNetwork)) return plan;
    if (!is_told) {
      std::cout << plan.error().text << "; the server waits "
                << (awaits_name ? "2 min for the name" : "for one") << std::endl;
    }
    std::this_thread::sleep_for(std::chrono::milliseconds(500));
  }
}

}  // namespace

int run_server(DaemonOptions options) {
  const auto refuse = std::bind_front(fail_daemon, Role::server);
  if (const Result<void> taken = take_one_time_flags(options); !taken) return refuse(taken.error());
  Marker pid;
  while (true) {
    Result<ServerPlan> plan = plan_with_network(options);
    Result<void> begun = plan ? begin_plan(*plan) : plan.error();
    if (begun && !options.pid_file.empty())
      begun = pid.write(options.pid_file, std::to_string(getpid()));
    if (begun) begun = load_from_vault(*plan);
    if (!begun) return refuse(begun.error());
    OneServer server(std::move(*plan));
    if (const Result<void> started = server.start(); !started) return refuse(started.error());
    if (const std::optional<int> status = server.run()) return *status;
    if (server.has_arrived()) forget_one_time_flags(options);
  }
}

}  // namespace dfs::cli
