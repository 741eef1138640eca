#include "actors/monitor/head_requests.h"

#include <utility>

#include "messages/agents.h"

namespace dfs {

namespace {

constexpr Duration kForeignAgain = std::chrono::minutes(1);

// What every message between members of a group begins with.
struct NameOfGroup {
  std::string group;
  DFS_FIELDS(group)
};

}  // namespace

void HeadRequests::on(const Envelope& envelope, const Ping& request) {
  head_.service.answer_with(envelope, Result<Pong>(Pong{request.nonce, head_.bus.address()}));
}

// A request to join may come late, when the head that made it was removed already.
Result<void> HeadRequests::check_not_removed(const std::string& uuid) {
  if (uuid.empty()) return {};
  Rows rows(head_.table);
  auto removed = rows.get<RemovedHeadRow>(keys::removed_head(uuid));
  if (!removed) return removed.error();
  if (!*removed) return {};
  return Error{Code::denied,
               "this was head " + std::to_string((*removed)->head) +
                   ", which was removed; to use the machine again, empty its directory and "
                   "join anew",
               {{"reason", kNodeRemoved}}};
}

void HeadRequests::on(const Envelope& envelope, const AddHead& request) {
  if (const Result<void> good = check_not_removed(request.uuid); !good) {
    return head_.service.refuse(envelope, good.error());
  }
  if (!request.uuid.empty() && request.level < head_.replica.level()) {
    return head_.service.refuse(
        envelope, Error{Code::unsupported,
                        "the cluster runs a newer version than this head; install the "
                        "newer version there"});
  }
  Member wanted;
  wanted.endpoint = request.endpoint;
  wanted.broker = request.broker;
  wanted.uuid = request.uuid;
  wanted.standing = Standing::learner;
  Envelope origin = origin_of(envelope);
  head_.replica.add_member(
      std::move(wanted), [this, origin = std::move(origin)](const Result<MemberId>& head) {
        if (!head) return head_.service.refuse(origin, head.error());
        AddHeadReply reply{identity_.cluster, *head, identity_.incarnation};
        head_.service.answer_with(origin, Result<AddHeadReply>(std::move(reply)));
      });
}

void HeadRequests::on(const Envelope& envelope, const GreetHead& request) {
  head_.service.answer_with(envelope, finder_.greeted(request));
}

// The mark keeps the leader from making the same server a head again at once. Heads with full disks
// refuse the mark, and must remove the head all the same.
void HeadRequests::on(const Envelope& envelope, const RemoveHead& request) {
  const NodeId node = head_.cluster.server_of(request.head);
  if (node == 0 || head_.cluster.server(node).dismissed) return remove_head(envelope, request.head);
  head_.service.propose_for(
      envelope, SetServerHead::kType, encode(SetServerHead{node, request.head, true}),
      [this, head = request.head](const Envelope& origin, const Result<Outcome>&) {
        remove_head(origin, head);
      });
}

void HeadRequests::remove_head(const Envelope& envelope, MemberId head) {
  Envelope origin = origin_of(envelope);
  head_.replica.remove_member(
      head, [this, origin = std::move(origin)](const Result<void>& removed) {
        if (!removed) return head_.service.refuse(origin, removed.error());
        head_.service.answer_with(origin, Result<RemoveHeadReply>(RemoveHeadReply()));
      });
}

void HeadRequests::on(const Envelope& envelope, const TransferLead& request) {
  Envelope origin = origin_of(envelope);
  head_.replica.transfer(
      request, [this, origin = std::move(origin)](const Result<MemberId>& leader) {
        if (!leader) return head_.service.refuse(origin, leader.error());
        head_.service.answer_with(origin, Result<TransferLeadReply>(TransferLeadReply{*leader}));
      });
}

void HeadRequests::on(const Envelope& envelope, const ListHeads& request) {
  if (!request.stale && !head_.service.serving()) {
    return head_.service.refuse(envelope, head_.service.not_serving());
  }
  HeadList list = head_.replica.status();
  list.authentication = head_.service.founded() && authority_.authenticates();
  head_.service.answer_with(envelope, Result<HeadList>(std::move(list)));
}

void HeadRequests::on(const Envelope& envelope, const HandOver&) {
  head_.service.change(envelope);
}

// The brokers of all heads are this head's too: whoever leads must be found through each of them.
void HeadRequests::heads_changed() {
  if (head_.settings.map_changed) head_.settings.map_changed(head_.cluster.map());
  bool member = false;
  for (const Member& head : head_.replica.members().members) {
    member = member || head.id == identity_.member;
    if (head.broker != head_.settings.broker && !head.broker.empty()) {
      head_.bus.add_broker(head.broker);
    }
  }
  // One that just joined reads of members from before its time.
  const bool was_member = head_.replica.members().last_id >= identity_.member;
  if (member || !was_member || std::exchange(told_removed_, true)) return;
  head_.bus.log(
      Level::warn,
      "this head was removed from its cluster; stop it, and empty its directory before it joins "
      "anew",
      {{"cluster", identity_.cluster}});
}

void HeadRequests::notice_foreign(const Envelope& envelope) {
  if (told_foreign_ && head_.bus.now() - *told_foreign_ < kForeignAgain) return;
  const auto name = decode<NameOfGroup>(envelope.body);
  if (!name || name->group.empty() || name->group.starts_with(identity_.cluster)) return;
  told_foreign_ = head_.bus.now();
  head_.bus.log(Level::warn,
                "a head of another cluster speaks to this one; check the addresses of both",
                {{"from", envelope.header.from}, {"its", name->group}, {"own", identity_.cluster}});
}

}  // namespace dfs
