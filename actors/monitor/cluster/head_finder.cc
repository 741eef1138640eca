#include "actors/monitor/cluster/head_finder.h"

#include <algorithm>

#include "messages/agents.h"

namespace dfs {

namespace {

std::string monitor_address(MemberId head) {
  return "monitor/" + std::to_string(head);
}

Error cloned_head(MemberId head, const std::string& why) {
  return Error{Code::denied,
               "this data directory is a copy of that of head " + std::to_string(head) + ": " +
                   why +
                   "; to make a cloned machine a new head, empty its data directory and start it "
                   "with --join",
               {{"reason", kClone}, {"head", std::to_string(head)}}};
}

Error runs_elsewhere(MemberId head, const std::string& endpoint) {
  return cloned_head(head, "that head runs at " + endpoint);
}

Error greet_again(MemberId head) {
  return Error{Code::busy, "head " + std::to_string(head) + " may still run at its old address"};
}

HeadStatus status_of(const Replica& replica, MemberId id) {
  for (HeadStatus& head : replica.status().heads) {
    if (head.head == id) return std::move(head);
  }
  return {};
}

}  // namespace

HeadFinder::HeadFinder(Bus& bus, Calls& calls, Replica& replica, HeadFinderSettings settings)
    : bus_(bus),
      calls_(calls),
      replica_(replica),
      settings_(std::move(settings)),
      boot_(bus.random()) {}

HeadPlace HeadFinder::own_place() const {
  return {self_.cluster,
          self_.member,
          self_.uuid,
          boot_,
          bus_.endpoint(),
          settings_.broker,
          status_of(replica_, self_.member).match};
}

Task<Result<void>> HeadFinder::check_former(Identity self, std::string former) {
  self_ = std::move(self);
  const bool twin = DFS_AWAIT(has_twin(own_place(), former));
  if (twin) co_return runs_elsewhere(self_.member, former);
  co_return Result<void>();
}

// Another head may have that endpoint by now, or it may be another name of the same process.
Task<bool> HeadFinder::has_twin(HeadPlace place, Link endpoint) {
  CallOptions options;
  options.deadline = kAnswer;
  const Result<Answer<GreetHead>> there = DFS_AWAIT(calls_.call<GreetHead>(
      endpoint, monitor_address(place.head), GreetHead(), std::move(options)));
  co_return there && there->message.uuid == place.uuid && there->message.boot != place.boot;
}

void HeadFinder::begin(Identity self) {
  self_ = std::move(self);
  scope_.spawn(keep_looking());
}

Task<void> HeadFinder::keep_looking() {
  while (!refused_) {
    DFS_AWAIT(sleep(bus_, kPeriod));
    look();
  }
}

// The leader greets a silent member too: that one may send its replies to an old address.
void HeadFinder::look() {
  const std::vector<Member> places = replica_.places();
  const bool moved = std::any_of(places.begin(), places.end(), [&](const Member& head) {
    return head.id == self_.member &&
           (head.endpoint != bus_.endpoint() || head.broker != settings_.broker);
  });
  const bool lost = replica_.leader() == 0 || moved;
  if (lost) greet_everywhere("monitor", {});
  for (const Member& head : places) {
    if (head.id == self_.member) continue;
    const bool silent =
        replica_.leading() &&
        std::chrono::milliseconds(status_of(replica_, head.id).silent_ms) >= kSilent;
    if (lost || silent) greet_everywhere(monitor_address(head.id), head.endpoint);
  }
  complain(places);
}

void HeadFinder::greet_everywhere(const std::string& address, const Link& endpoint) {
  std::vector<Link> links = bus_.brokers();
  links.insert(links.end(), settings_.other_brokers.begin(), settings_.other_brokers.end());
  if (!endpoint.empty()) links.push_back(endpoint);
  for (const Link& link : links) {
    if (greeting_.emplace(link, address).second) scope_.spawn(greet(link, address));
  }
}

Task<void> HeadFinder::greet(Link link, std::string address) {
  CallOptions options;
  options.deadline = kAnswer;
  const Result<Answer<GreetHead>> answer =
      DFS_AWAIT(calls_.call<GreetHead>(link, address, GreetHead{own_place()}, std::move(options)));
  greeting_.erase({link, address});
  if (answer || answer.code() != Code::denied) co_return;
  const Error& error = answer.error();
  const auto reason = error.cause.find("reason");
  if (reason == error.cause.end() || reason->second != kClone) co_return;
  if (std::exchange(refused_, true)) co_return;
  bus_.log(Level::error, "this head is a clone", {{"why", error.text}});
  if (settings_.refused) settings_.refused(error);
}

void HeadFinder::complain(const std::vector<Member>& places) {
  if (replica_.leader() != 0) return complain_at_.reset();
  if (!complain_at_) complain_at_ = bus_.now() + kComplainAfter;
  if (bus_.now() < *complain_at_) return;
  complain_at_ = bus_.now() + kComplainAgain;
  std::string heads;
  for (const Member& head : places) {
    if (head.id == self_.member) continue;
    if (!heads.empty()) heads += ", ";
    heads += "head " + std::to_string(head.id) + " at " + head.endpoint;
  }
  if (heads.empty()) return;
  std::string brokers;
  for (const Link& broker : settings_.other_brokers) {
    brokers += (brokers.empty() ? "" : ", ") + broker;
  }
  bus_.log(Level::warn, "this head reaches no leader",
           {{"calls", heads},
            {"join", brokers},
            {"what_to_do",
             "start the other heads; if their addresses have changed, name their new brokers in "
             "the setting join, and start this head again"}});
}

Result<HeadPlace> HeadFinder::greeted(const GreetHead& greeting) {
  const HeadPlace& claimed = greeting.from;
  if (claimed.head != 0 && claimed.boot != boot_) DFS_CHECK(judge(claimed));
  return own_place();
}

Result<void> HeadFinder::judge(const HeadPlace& claimed) {
  if (claimed.cluster != self_.cluster) {
    return {Code::invalid, "this head belongs to cluster " + self_.cluster};
  }
  const std::vector<Member> places = replica_.places();
  const auto known = std::find_if(places.begin(), places.end(), [&](const Member& head) {
    return head.id == claimed.head && head.uuid == claimed.uuid;
  });
  if (known == places.end()) {
    return {Code::not_found, "this head knows no such head " + std::to_string(claimed.head)};
  }
  if (known->endpoint == claimed.endpoint && known->broker == claimed.broker) return {};
  if (known->endpoint != claimed.endpoint || known->id == self_.member) {
    const Result<void> gone = check_gone(claimed, *known);
    // Only the leader ends a head: two followers may disagree on which one is the clone.
    if (!gone) return replica_.leading() ? gone.error() : greet_again(claimed.head);
  }
  bus_.log(Level::info, "head moved",
           {{"head", claimed.head}, {"from", known->endpoint}, {"to", claimed.endpoint}});
  claims_.erase(claimed.head);
  bus_.add_broker(claimed.broker);
  replica_.moved({claimed.head, claimed.endpoint, claimed.broker, claimed.uuid, known->standing});
  return {};
}

// Whether the head has left the endpoint that is known here.
Result<void> HeadFinder::check_gone(const HeadPlace& claimed, const Member& known) {
  if (known.id == self_.member) return runs_elsewhere(known.id, bus_.endpoint());
  const auto found = claims_.find(known.id);
  if (found != claims_.end() && !found->second.clone) return greet_again(known.id);
  if (found == claims_.end() || found->second.boot != claimed.boot ||
      found->second.former != known.endpoint || bus_.now() - found->second.judged > 2 * kAnswer) {
    claims_[known.id] = {claimed.boot, known.endpoint, std::nullopt, {}};
    scope_.spawn(examine(claimed, known.endpoint));
    return greet_again(known.id);
  }
  if (*found->second.clone) return runs_elsewhere(known.id, known.endpoint);
  if (!replica_.leading()) return {};
  const HeadStatus head = status_of(replica_, known.id);
  // It would vote as if it had never acknowledged the entries that it lacks.
  if (claimed.last < head.match) {
    return cloned_head(known.id, "it lacks changes which that head has stored");
  }
  return {};
}

Task<void> HeadFinder::examine(HeadPlace claimed, Link former) {
  const bool twin = DFS_AWAIT(has_twin(claimed, former));
  const auto found = claims_.find(claimed.head);
  if (found == claims_.end() || found->second.boot != claimed.boot) co_return;
  found->second.clone = twin;
  found->second.judged = bus_.now();
}

}  // namespace dfs
