#include "cli/daemon/server.h"

#include <unistd.h>

#include <atomic>
#include <iostream>
#include <mutex>

#include "cli/daemon/greeter.h"
#include "cli/daemon/marker.h"
#include "cli/daemon/mounts.h"
#include "cli/daemon/new_disk.h"
#include "cli/daemon/roles.h"
#include "cli/daemon/server_clients.h"
#include "cli/daemon/server_founding.h"
#include "cli/daemon/server_options.h"
#include "cli/daemon/server_plan.h"
#include "cli/daemon/start_gateway.h"
#include "cli/local/ticket_store.h"
#include "cli/parsing/endpoints.h"
#include "cli/terminal/output.h"

namespace dfs::cli {

namespace {

constexpr Duration kTryHeadAgain = std::chrono::seconds(10);

std::string shape_text(const ServerDuty& duty) {
  std::string text = "the cluster has " + counted(duty.heads, "head") + " and keeps " +
                     counted(duty.replicas, "copy") + " of each block";
  if (duty.replicas == 1) return text + "; a second machine brings two copies, a third three heads";
  return duty.heads < kGrownHeads ? text + "; it gets three heads when three machines may be heads"
                                  : text;
}

// It runs on the main thread. The actors reach it through Process::post().
class OneServer {
 public:
  explicit OneServer(ServerPlan plan)
      : options_(std::move(plan.options)),
        home_(std::move(plan.home)),
        token_(std::move(plan.token)),
        is_newly_invited_(plan.is_newly_invited),
        process_(settings()) {}

  Result<void> start();
  int run();

 private:
  ProcessSettings settings() const;
  Result<void> start_head(bool founds);
  Result<void> start_node();
  Result<void> open_doors();
  Result<void> tell_welcome(const std::string& console, const std::string& s3);
  void stop_for(Error why);
  void tell_client_file(const TicketReply* log_in);
  void lose_node(Error why);
  Result<void> follow(const ServerDuty& duty, const HeadKeys& keys);
  void become_head(const ServerDuty& duty, const HeadKeys& keys);
  void learn(const ClusterCard& card);
  std::string url_of(const std::string& address) const;
  std::string own_broker() const { return announced(options_, options_.listen); }

  DaemonOptions options_;
  ServerHome home_;
  std::string token_;
  const bool is_newly_invited_;
  std::optional<FoundedCluster> founded_;  // until it is told
  const std::shared_ptr<KnownKeys> known_ = std::make_shared<KnownKeys>();
  std::atomic<bool> has_head_ = false;
  std::atomic<bool> has_lost_node_ = false;
  Instant next_head_try_;
  BrokerAdder add_broker_;  // empty: the gateway does not run yet
  std::string told_shape_;
  std::mutex shared_;  // guards the next two
  ClusterCard card_;
  std::optional<Error> failure_;
  Marker pid_;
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
  if (!options_.pid_file.empty())
    DFS_CHECK(pid_.write(options_.pid_file, std::to_string(getpid())));
  const bool restores = !options_.monitor.restore.empty() || !options_.monitor.restore_from.empty();
  const bool founding = home_.state().founding;
  if (founding || restores || home_.has_head())
    DFS_CHECK(start_head(founding && !home_.has_head()));
  if (founding) {
    DaemonOptions head = head_options(options_, home_.path());
    DFS_VALUE(head.security, head_security(head.security_options));
    DFS_VALUE(founded_, prepare_new_cluster(head));
    token_ = founded_->own_token;
  }
  learn({options_.brokers, options_.security_options.cluster_keys});
  if (restores) tell_client_file(nullptr);  // for dfsctl restore-heads
  DFS_CHECK(start_greeter(process_, options_.listen, [this] {
    const std::lock_guard lock(shared_);
    return card_;
  }));
  DFS_CHECK(start_node());
  // A node that joins anew gets another key for the gateway.
  const bool has_joined =
      !founding && !is_newly_invited_ && !home_.state().gateway_key.bytes.empty();
  return has_joined ? open_doors() : Result<void>();
}

int OneServer::run() {
  const int ended = process_.run();
  return failure_ ? fail_daemon(Role::server, *failure_) : ended;
}

void OneServer::stop_for(Error why) {
  const std::lock_guard lock(shared_);
  if (!failure_) failure_ = std::move(why);
  process_.request_stop();
}

// The cluster may need the head, also to make the invitation that brings the node back.
void OneServer::lose_node(Error why) {
  // The node's own text has advice for dfsd storage.
  const std::string reason = why.cause["reason"];
  const std::string rejoin =
      "start the server with --join and a new invitation of dfsctl cluster invite";
  if (reason == kNodeRemoved) {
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
}

Result<void> OneServer::start_head(bool founds) {
  DaemonOptions head = head_options(options_, home_.path());
  head.bootstrap = founds;
  head.lock.founding = [](const std::string&) {};  // prepare_new_cluster() replaces this password
  head.monitor.failed = [this](const Error& why) {
    stop_for({why.code, "its head stops: " + why.text});
  };
  DFS_VALUE(head.security, head_security(head.security_options, known_));
  DFS_CHECK(process_.start_all_or_none([&]() -> Result<void> {
    DFS_CHECK(start_role(process_, Role::head, head, std::bind_front(&OneServer::stop_for, this)));
    return {};
  }));
  has_head_ = true;
  return {};
}

Result<void> OneServer::start_node() {
  DaemonOptions node = node_options(options_);
  node.join_token = token_;
  node.storage.server.request = [this, broker = own_broker()] {
    return GetServerDuty{broker, !has_head_};
  };
  node.storage.server.heard = [this](const Result<ServerDuty>& duty, const HeadKeys& keys) {
    // A broker says `denied` too, in the moment before it knows this node.
    if (duty.code() == Code::denied && duty.error().cause.contains("reason"))
      lose_node(duty.error());
    if (!duty) return;
    process_.post([this, duty = *duty, keys] {
      if (const Result<void> done = follow(duty, keys); !done) stop_for(done.error());
    });
  };
  DFS_VALUE(const std::vector<std::string> mounted, mounted_of(node.directories));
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

// The state changes last. So a crash before that gives a new password, and not an unknown one.
Result<void> OneServer::tell_welcome(const std::string& console, const std::string& s3) {
  if (!founded_) return {};
  const ServerOptions& wanted = options_.server;
  if (!wanted.invitation_file.empty()) {
    DFS_CHECK(write_private(wanted.invitation_file,
                            invitation_text(founded_->invited.invitation) + "\n"));
  }
  const std::string text = welcome_text(*founded_, console, s3);
  if (wanted.welcome_file.empty()) {
    std::cout << text << std::endl;
  } else {
    DFS_CHECK(write_private(wanted.welcome_file, text));
  }
  founded_.reset();
  ServerState state = home_.state();
  state.founding = false;
  return home_.save(std::move(state));
}

void OneServer::learn(const ClusterCard& card) {
  options_.brokers = card.brokers;
  const std::lock_guard lock(shared_);
  card_ = card;
}

Result<void> OneServer::follow(const ServerDuty& duty, const HeadKeys& keys) {
  ServerState state = home_.state();
  const bool has_other_key = add_broker_ && state.gateway_key != duty.gateway_key;
  state.card = duty.card;
  state.gateway_key = duty.gateway_key;
  state.is_only_head = has_head_ && duty.head != 0 && duty.card.brokers.size() == 1;
  if (encode(card_) != encode(duty.card)) {
    learn(duty.card);
    for (const std::string& broker : duty.card.brokers) {
      if (add_broker_) add_broker_(broker);
    }
    if (add_broker_) publish_client_settings(options_, home_.path(), card_, nullptr);
  }
  if (encode(state) != encode(home_.state())) {
    // A full disk must not stop a server that runs.
    const Result<void> saved = home_.save(std::move(state));
    if (!saved) log_event(Level::warn, "server", "state not saved", {{"why", saved.error().text}});
  }
  if (has_other_key)
    log_event(Level::warn, "server", "the key of the gateway has changed; restart this server");
  if (!add_broker_) DFS_CHECK(open_doors());
  if (!has_head_) become_head(duty, keys);
  if (const std::string shape = shape_text(duty); std::exchange(told_shape_, shape) != shape) {
    std::cout << shape << std::endl;
  }
  return {};
}

// If the cluster lists a head at this address, an earlier try may have been interrupted.
void OneServer::become_head(const ServerDuty& duty, const HeadKeys& keys) {
  if ((!duty.be_head && duty.head == 0) || steady_now() < next_head_try_) return;
  Result<void> started;
  if (duty.be_head) started = home_.install(keys);
  if (started)
    started =
        home_.has_keys() ? start_head(false) : Result<void>(Code::not_found, "it has no keys");
  if (started) {
    std::cout << "this server is a head now" << std::endl;
    return;
  }
  next_head_try_ = steady_now() + kTryHeadAgain;
  log_event(
      Level::warn, "server", "its head did not start; it tries again",
      {{"why", started.error().text},
       {"what_to_do", duty.head == 0 ? std::string("see dfsctl doctor")
                                     : "if it has lost the data of its head: dfsctl head remove " +
                                           std::to_string(duty.head)}});
}

}  // namespace

int run_server(DaemonOptions options) {
  Result<ServerPlan> plan = plan_server(std::move(options));
  const Result<void> begun = plan ? begin_plan(*plan) : plan.error();
  if (!begun) return fail_daemon(Role::server, begun.error());
  OneServer server(std::move(*plan));
  const Result<void> started = server.start();
  return started ? server.run() : fail_daemon(Role::server, started.error());
}

}  // namespace dfs::cli
