#include "actors/monitor/server_requests.h"

#include <charconv>

#include "actors/common/examination.h"
#include "actors/monitor/cluster/operations.h"
#include "actors/monitor/leader/examining.h"
#include "actors/monitor/rows/sealing_row.h"
#include "messages/crypto/hashes.h"
#include "messages/crypto/join_token.h"
#include "messages/crypto/saved_keys.h"
#include "messages/crypto/succession.h"
#include "messages/reasons.h"

namespace dfs {

namespace {

struct Server {
  NodeId node = 0;
  NodeRow row;
};

// `name` is "storage/N". Without keys every peer could claim that name.
Result<Server> find_server(Rows& rows, const MonitorSettings& settings, std::string_view name) {
  constexpr std::string_view kPrefix = "storage/";
  NodeId node = 0;
  if (name.starts_with(kPrefix)) {
    std::from_chars(name.data() + kPrefix.size(), name.data() + name.size(), node);
  }
  DFS_VALUE(const auto row, rows.get<NodeRow>(keys::node(node)));
  // A `reason` would end the server before its next join tells it that its node was removed.
  if (!row) return Error{Code::denied, "the cluster does not have this storage node"};
  const bool has_keys = !settings.head_keys.cluster_keys.empty();
  if (has_keys && row->welcome != Welcome::node) return Server{node, *row};
  return Error{Code::denied,
               "this storage node did not join with an invitation, so it is no server",
               {{"reason", reason::kRole}}};
}

// No row has this key. So it needs no owner, and it ends when the node is removed.
Blob gateway_key_by(const std::string& secret, const Server& server) {
  return {"storage/" + std::to_string(server.node) + ":" +
          to_hex(hmac_sha256(secret, "zdfs gateway of a server 1 " + server.row.key))};
}

Blob gateway_key_of(const Server& server, const HeadKeys& keys) {
  const Blob& secret =
      keys.sealing_secret.bytes.empty() ? keys.cluster_secret : keys.sealing_secret;
  return gateway_key_by(secret.bytes, server);
}

// These count until the cluster's key changes too, which restarts each server. Until then a thief
// counts as a head anyway.
Result<std::vector<Blob>> former_gateway_keys(Rows& rows, const Server& server,
                                              const HeadKeys& keys) {
  std::vector<Blob> valid;
  DFS_VALUE(const auto row, rows.get<SealingRow>(keys::kSealing));
  for (const std::string& secret : sealing_keys_of(keys).others()) {
    const RetiredSealingKey* const retired =
        row ? row->find_retired(sealing_id_of(secret)) : nullptr;
    if (retired == nullptr || std::ranges::contains(keys.cluster_keys, retired->cluster_key))
      valid.push_back(gateway_key_by(secret, server));
  }
  return valid;
}

ClusterCard card_of(const std::vector<Member>& heads, const HeadKeys& keys) {
  ClusterCard card{{}, keys.cluster_keys};
  for (const Member& head : heads) card.brokers.push_back(head.broker);
  return card;
}

std::vector<std::string> nodes_beside(NodeId own, const ClusterMap& map) {
  std::vector<std::string> endpoints;
  for (const NodeView& node : map.nodes) {
    if (node.node == own || endpoints.size() == kListedServersMax) continue;
    endpoints.push_back(node.endpoint.substr(0, node.endpoint.find('#')));
  }
  return endpoints;
}

Error has_no_keys() {
  return Error{Code::invalid, "this cluster has no keys, so there is nothing to save"};
}

}  // namespace

void ServerRequests::on(const Envelope& envelope, const AddJoinToken& request) {
  if (request.lasts_ms == kNoEndMs && head_.replica.level() < kServersLevel) {
    return head_.service.refuse(
        envelope,
        Error{Code::unsupported,
              "some heads are too old for tokens without an end; upgrade all heads first"});
  }
  if (request.welcome == Welcome::node) return head_.service.change(envelope);
  if (head_.settings.head_keys.cluster_keys.empty()) {
    return head_.service.refuse(
        envelope,
        Error{Code::invalid,
              "this cluster has no keys, and servers need them; add nodes with: dfsd storage"});
  }
  if (head_.replica.level() >= kInvitationsLevel) return head_.service.change(envelope);
  head_.service.refuse(
      envelope,
      Error{Code::invalid, "some heads are too old for invitations; upgrade all heads first"});
}

Result<ClusterCard> ServerRequests::describe_cluster(Rows& rows, const DescribeCluster& request,
                                                     const Requester&) const {
  if (!request.token.empty()) {
    DFS_CHECK(check_invitation(rows, hash_of_token(request.token), request.joins,
                               head_.replica.time_ms()));
  }
  const ServerHooks& server = head_.settings.server;
  const bool is_invited = !request.token.empty() && request.joins;
  if (is_invited && !request.reached_at.empty() && server.reached_at)
    server.reached_at(request.reached_at);
  ClusterCard card = card_of(head_.replica.members().members, head_.settings.head_keys);
  card.cluster = head_.cluster.map().cluster;
  if (server.aliases) card.aliases = server.aliases();
  return card;
}

void ServerRequests::on(const Envelope& envelope, const GetServerDuty& request) {
  // The first answer lets the founder say that it is ready. By then the groups must have its node.
  const ClusterMap& map = head_.cluster.map();
  if (map.nodes.size() == 1 && map.groups.front().members.empty()) {
    reign_->regrouping.hurry();
    if (reign_->regrouping.proposing()) {
      return head_.service.refuse(envelope,
                                  Error{Code::busy, "the groups are getting their nodes", {}, 20});
    }
  }
  head_.service.read(envelope, request,
                     [this, name = envelope.header.from](
                         Rows& rows, const GetServerDuty& asked) -> Result<ServerDuty> {
                       DFS_VALUE(const Server server, find_server(rows, head_.settings, name));
                       const std::vector<Member>& heads = head_.replica.members().members;
                       ServerDuty duty{card_of(heads, head_.settings.head_keys),
                                       gateway_key_of(server, head_.settings.head_keys)};
                       DFS_VALUE(duty.former_gateway_keys,
                                 former_gateway_keys(rows, server, head_.settings.head_keys));
                       for (const Member& head : heads) {
                         if (head.standing == Standing::voter) ++duty.heads;
                       }
                       reign_->head_keeper.hear(server.node, asked, duty);
                       reign_->arrivals.hear(server.node, server.row, asked, duty);
                       duty.replicas = head_.cluster.map().pools.front().replicas;
                       duty.nodes = nodes_beside(server.node, head_.cluster.map());
                       duty.incarnation = head_.cluster.incarnation();
                       duty.key_order = key_order_for(asked, duty);
                       return duty;
                     });
}

// The log gets the note first, so the keys never leave without a trace.
void ServerRequests::on(const Envelope& envelope, const TakeHeadKeys&) {
  Rows rows(head_.table);
  const Result<Server> server = find_server(rows, head_.settings, envelope.header.from);
  if (!server) return head_.service.refuse(envelope, server.error());
  if (!reign_->head_keeper.is_chosen(server->node)) {
    return head_.service.refuse(envelope, Error{Code::denied,
                                                "the cluster does not want this server as a head",
                                                {{"reason", reason::kRole}}});
  }
  head_.service.propose_for(
      envelope, NoteKeysGiven::kType, encode(NoteKeysGiven{server->node, envelope.header.source}),
      [this](const Envelope& origin, const Result<Outcome>& outcome) {
        if (!outcome || outcome->type == Type::Error) return head_.service.answer(origin, outcome);
        head_.service.answer_with(origin, Result<HeadKeys>(head_.settings.head_keys));
      });
}

void ServerRequests::on(const Envelope& envelope, const ExportKeys&) {
  const HeadKeys& keys = head_.settings.head_keys;
  if (keys.cluster_keys.empty()) return head_.service.refuse(envelope, has_no_keys());
  head_.service.propose_for(
      envelope, ExportKeys::kType, envelope.body,
      [this, &keys](const Envelope& origin, const Result<Outcome>& outcome) {
        if (!outcome || outcome->type == Type::Error) return head_.service.answer(origin, outcome);
        const ClusterMap& map = head_.cluster.map();
        SavedKeys saved{map.cluster, card_of(head_.replica.members().members, keys).brokers,
                        nodes_beside(0, map), keys};
        head_.service.answer_with(origin, Result<SavedKeys>(std::move(saved)));
      });
}

void ServerRequests::on(const Envelope& envelope, const ConfirmKeys& request) {
  const HeadKeys& keys = head_.settings.head_keys;
  if (keys.cluster_keys.empty()) return head_.service.refuse(envelope, has_no_keys());
  if (same_secret(request.digest, digest_of(keys))) return head_.service.change(envelope);
  head_.service.refuse(
      envelope, Error{Code::invalid,
                      "these are not the keys that the heads have now; make a new copy with: "
                      "dfsctl cluster save-keys FILE"});
}

// An order may have the new secret. So it goes only to a server that has the keys of the heads.
KeyOrder ServerRequests::key_order_for(const GetServerDuty& asked, const ServerDuty& duty) {
  if (duty.head == 0 || asked.has_head != duty.head ||
      !same_secret(asked.holder_word.bytes, holder_word_of(head_.settings.head_keys))) {
    return {};
  }
  return reign_->key_rounds.hear(duty.head, asked.head_keys, duty.unsettled, head_.bus.now());
}

Result<KeyChange> ServerRequests::advance_keys(const ChangeKeys& request) {
  const HeadKeys& own = head_.settings.head_keys;
  const std::string by_hand = "; change the keys in three steps, and begin with: dfsd init --next";
  if (own.cluster_keys.empty())
    return Error{Code::invalid, "this cluster has no keys, so there is nothing to change"};
  if (head_.cluster.level() < kFencingLevel)
    return Error{Code::unsupported, "some heads are too old; upgrade all heads first"};
  if (own.sealing_public.empty())
    return Error{Code::invalid, "the heads have no sealing.key" + by_hand};
  std::vector<MemberId> heads;
  for (const Member& head : head_.replica.members().members) {
    heads.push_back(head.id);
    if (head_.cluster.server_of(head.id) != 0) continue;
    // The log names the server of a new head a moment later.
    return Error{head_.cluster.servers().empty() ? Code::invalid : Code::conflict,
                 "head " + std::to_string(head.id) + " is no part of a server" + by_hand};
  }
  if (head_.cluster.maintenance(head_.replica.time_ms()) != nullptr)
    return Error{Code::conflict, "a machine is in maintenance; end that first"};
  // A node that has restarted would never finish comparing its blocks.
  DFS_VALUE(const auto repair, Rows(head_.table).get<TaskRow>(keys::task("repair")));
  if (repair && repair->paused)
    return Error{Code::conflict, "the repair is paused; run dfsctl tasks resume repair"};
  return reign_->key_rounds.advance(request.secret, heads, head_.bus.now());
}

void ServerRequests::on(const Envelope& envelope, const ChangeKeys& request) {
  const Result<KeyChange> step = advance_keys(request);
  if (!step || !reign_->key_rounds.awaits_audit()) return head_.service.answer_with(envelope, step);
  const NoteKeyChange note{step->head, step->round, reign_->key_rounds.new_key()};
  head_.service.propose_for(
      envelope, NoteKeyChange::kType, encode(note),
      [this, step, note](const Envelope& origin, const Result<Outcome>& outcome) {
        if (!outcome || outcome->type == Type::Error) return head_.service.answer(origin, outcome);
        reign_->key_rounds.audited(*step, note.key);
        head_.service.answer_with(origin, step);
      });
}

bool ServerRequests::is_server_gateway(const std::string& shown) const {
  Rows rows(head_.table);
  const Result<Server> server = find_server(rows, head_.settings, shown);
  if (!server) return false;
  const auto is_shown = [&](const Blob& key) { return same_secret(key.bytes, shown); };
  if (is_shown(gateway_key_of(*server, head_.settings.head_keys))) return true;
  const auto former = former_gateway_keys(rows, *server, head_.settings.head_keys);
  return former && std::ranges::any_of(*former, is_shown);
}

void ServerRequests::on(const Envelope& envelope, const ExamineMachine& request) {
  answer_examination(head_.bus, head_.settings.examiner, envelope, request);
}

void ServerRequests::on(const Envelope& envelope, const ExamineCluster&) {
  constexpr size_t kExaminersMax = 64;
  if (examination_askers_.size() >= kExaminersMax) {
    return head_.service.refuse(envelope,
                                Error{Code::busy, "too many requests wait for the examination"});
  }
  examination_askers_.push_back(origin_of(envelope));
  if (examination_askers_.size() == 1) scope_.spawn(examine_cluster());
}

// Without a leader, a node soon believes no pass of a user. So the head asks it.
void ServerRequests::on(const Envelope& envelope, const GetMachineLog& request) {
  constexpr size_t kFetchesMax = 64;
  if (request.node == 0) return on(envelope, ExamineMachine{{}, true});
  const NodeView* const node = head_.cluster.node(request.node);
  if (node == nullptr) {
    return head_.service.refuse(
        envelope, Error{Code::not_found, "there is no such node; see dfsctl node list"});
  }
  if (scope_.size() >= kFetchesMax) {
    return head_.service.refuse(envelope, Error{Code::busy, "too many requests wait for logs"});
  }
  scope_.spawn(fetch_log(origin_of(envelope), *node));
}

Task<void> ServerRequests::fetch_log(Envelope origin, NodeView node) {
  CallOptions options;
  options.deadline = std::chrono::seconds(5);
  Result<Answer<ExamineMachine>> answer = DFS_AWAIT(head_.calls.call(
      node.endpoint, "storage/" + std::to_string(node.node), ExamineMachine{{}, true}, options));
  if (!answer) co_return head_.service.refuse(origin, answer.error());
  head_.service.answer_with(origin, Result<MachineFacts>(std::move(answer->message)));
}

Task<void> ServerRequests::examine_cluster() {
  const Examination all =
      DFS_AWAIT(examine_machines(head_.bus, head_.calls, head_.settings.examiner,
                                 head_.replica.members().members, head_.cluster.map().nodes));
  for (const Envelope& origin : std::exchange(examination_askers_, {})) {
    head_.service.answer_with(origin, Result<Examination>(all));
  }
}

}  // namespace dfs
