#include "actors/server/life.h"

#include <algorithm>

#include "actors/server/ports.h"
#include "messages/agents.h"
#include "messages/crypto/succession.h"
#include "messages/encoding/crc32c.h"

namespace dfs::server {

namespace {

std::string shape_text(const ServerDuty& duty) {
  std::string text = "the cluster has " + std::to_string(duty.heads) +
                     (duty.heads == 1 ? " head" : " heads") + " and keeps " +
                     std::to_string(duty.replicas) + (duty.replicas == 1 ? " copy" : " copies") +
                     " of each block";
  if (duty.replicas == 1 && duty.nodes.empty())
    return text + "; a second machine brings two copies, a third three heads";
  return duty.heads < kGrownHeads ? text + "; it gets three heads when three machines may be heads"
                                  : text;
}

}  // namespace

Life::Life(BootPlan plan, std::string home, HeadFiles files, bool follows_network)
    : plan_(std::move(plan)),
      home_(std::move(home)),
      follows_network_(follows_network),
      public_keys_(state().card.cluster_keys),
      files_(std::move(files)),
      card_{plan_.brokers, public_keys_},
      saved_(encode(state())) {
  if (state().founding || plan_.restores || files_.has_head) {
    head_ = Head::booting;
    plan_.state.was_head = true;
    want(Step::start_head);
  } else {
    start_node();
  }
}

// ---- steps

void Life::want(Step step) {
  if (phase_ < Phase::stopping) due_.insert(step);
}

std::optional<Step> Life::next() {
  if (due_.empty() && phase_ == Phase::serving && std::exchange(told_shape_, shape_) != shape_)
    notices_.push_back({shape_});
  // A step may change what a duty means. So no step of a former duty may be left.
  if (due_.empty() && heard_ && phase_ < Phase::stopping) {
    given_keys_ = heard_->second;
    follow(std::exchange(heard_, std::nullopt)->first);
  }
  if (encode(state()) != saved_) due_.insert(Step::save);
  if (!anew_when_saved_.empty() && !due_.contains(Step::save) && !has_save_failed_)
    begin_anew(std::exchange(anew_when_saved_, {}));
  if (due_.empty()) return std::nullopt;
  const Step step = due_.extract(due_.begin()).value();
  if (step == Step::save) saved_ = encode(state());
  if (step == Step::open_doors && door_key_.bytes.empty()) door_key_ = state().gateway_key;
  return step;
}

void Life::done(Step step, const Result<void>& outcome) {
  switch (step) {
    case Step::save:
      return on_saved(outcome);
    case Step::install_keys:
      return outcome ? want(Step::start_head) : on_head(outcome);
    case Step::change_keys:
      return on_keys_changed(outcome);
    case Step::start_head:
      return on_head(outcome);
    case Step::open_doors:
      return on_doors(outcome);
    case Step::delete_head_keys:
      return on_keys_deleted(outcome);
    case Step::invite_node:
      if (outcome) start_node();
      return;
    case Step::check_restore:
    case Step::check_listing:
    case Step::retire_head:
      return;  // the next tick asks again
    default:
      break;
  }
  if (!outcome) return fail(outcome.error());
  if (step == Step::prepare_cluster) start_node();
  if (step == Step::delete_node_keys) plan_.state.gateway_key = {};
  // The state changes last. So a crash before that gives a new password, and not an unknown one.
  if (step == Step::welcome) {
    plan_.state.founding = false;
    plan_.state.rebuilds.clear();
  }
}

void Life::tick() {
  if (head_pause_ > 0) --head_pause_;
  if (has_save_failed_) want(Step::save);
  if (!door_trouble_.empty()) want(Step::open_doors);
  // A new node can join only when the restore has ended. It must not take the number of a lost one.
  const bool awaits_token = runs_head() && node_ == Node::waiting && !state().founding;
  if (head_ == Head::restoring || awaits_token) want(Step::check_restore);
  // Without a node it gets no duty. So it asks by itself whether its head is removed too.
  if (node_ == Node::removed) want(Step::check_listing);
}

// A full disk must not stop a server that runs.
void Life::on_saved(const Result<void>& outcome) {
  if (!outcome && !has_save_failed_)
    notices_.push_back({"state not saved", Level::warn, outcome.error().text});
  has_save_failed_ = !outcome;
}

void Life::start_node() {
  node_ = Node::running;
  want(Step::start_node);
  // A node that joins anew gets another key for the gateway.
  if (!state().founding && !plan_.is_newly_invited && !state().gateway_key.bytes.empty())
    want(Step::open_doors);
}

void Life::on_head(const Result<void>& outcome) {
  const bool boots = head_ == Head::booting;
  if (outcome) head_ = boots && plan_.restores ? Head::restoring : Head::running;
  if (outcome && !boots) return notices_.push_back({"this server is a head now"});
  if (!boots) {
    head_pause_ = kTicksBetweenHeadTries;
    return notices_.push_back(
        {"its head did not start; it tries again", Level::warn, outcome.error().text,
         listed_head_ == 0 ? "see dfsctl doctor"
                           : "if the head with this address was on this machine, and its data is "
                             "lost: dfsctl head remove " +
                                 std::to_string(listed_head_)});
  }
  if (!outcome) {
    // The cluster lives, so this machine must not keep the keys that it was given.
    if (outcome.code() == Code::exists && plan_.keys && !files_.has_head)
      after_stop_.insert(Step::delete_head_keys);
    return fail(outcome.error());
  }
  if (plan_.restores) want(Step::announce_restore);
  if (state().founding) return want(Step::prepare_cluster);
  if (!state().invites_itself || !token().empty()) start_node();
}

// Mounts, dfsctl and the other servers need only the head and the node.
void Life::on_doors(const Result<void>& outcome) {
  const std::string trouble = outcome ? "" : outcome.error().text;
  if (phase_ == Phase::starting) {
    phase_ = Phase::serving;
    want(Step::welcome);
    want(Step::announce_ready);
  }
  if (std::exchange(door_trouble_, trouble) == trouble) return;
  want(Step::announce_ready);
  if (outcome) return notices_.push_back({"all doors of this server are open now"});
  notices_.push_back({"a door is closed; head and node go on", Level::error, trouble,
                      "correct that; the server tries again each second"});
}

void Life::on_keys_deleted(const Result<void>& outcome) {
  if (outcome) {
    plan_.state.was_head = plan_.state.is_only_head = false;
  } else if (phase_ == Phase::stopped) {
    fail(outcome.error());
  } else {
    notices_.push_back({"keys not deleted", Level::warn, outcome.error().text});
  }
}

void Life::hear_restore(RestorePhase phase) {
  if (phase != RestorePhase::loaded && phase != RestorePhase::none) return;
  head_ = Head::running;
  arrive();
  if (node_ == Node::waiting && phase == RestorePhase::none) want(Step::invite_node);
}

void Life::arrive() {
  if (!std::exchange(has_arrived_, true)) want(Step::forget_flags);
}

// ---- the duty

GetServerDuty Life::offer() const {
  const bool replaces = plan_.replaces && !state().new_at.empty();
  GetServerDuty request{broker(), !runs_head(), head_id(), replaces, !follows_network_};
  if (!runs_head() || !files_.keys) return request;
  request.holder_word.bytes = holder_word_of(*files_.keys);
  if (!changes_keys_ && phase_ == Phase::serving) request.head_keys = files_.keys->cluster_keys;
  return request;
}

ClusterCard Life::greeting() const {
  ClusterCard told = card_;
  if (files_.keys) told.endorsements = files_.keys->endorsements;
  return told;
}

void Life::hear_duty(ServerDuty duty, HeadKeys keys) {
  heard_.emplace(std::move(duty), std::move(keys));
}

void Life::follow(const ServerDuty& duty) {
  if (phase_ == Phase::starting) {
    want(Step::open_doors);
  } else {
    if (encode(card_) != encode(duty.card)) want(Step::publish_card);
    if (door_key_ != duty.gateway_key &&
        !std::ranges::contains(duty.former_gateway_keys, door_key_))
      anew_when_saved_ = "the gateway of this server has a new key";
  }
  remember(duty);
  if (head_ != Head::restoring) arrive();
  if (duty.former_head != 0 && duty.former_head == head_id()) want(Step::retire_head);
  if (runs_head()) return obey(duty.key_order);
  become_head(duty);
  follow_keys(duty);
}

void Life::remember(const ServerDuty& duty) {
  State& kept = plan_.state;
  kept.card = card_ = duty.card;
  kept.gateway_key = duty.gateway_key;
  kept.is_only_head = runs_head() && duty.head != 0 && duty.card.brokers.size() == 1;
  kept.is_alone = kept.is_only_head && duty.nodes.empty();
  kept.invites_itself = false;
  kept.servers.resize(duty.nodes.size());
  std::ranges::transform(duty.nodes, kept.servers.begin(), broker_beside);
  if (!duty.has_predecessor) kept.new_at.clear();
  listed_head_ = duty.head;
  incarnation_ = duty.incarnation;
  shape_ = shape_text(duty);
}

// The head first rescues the files that only it has.
void Life::hear_retirement(const Result<HeadRetired>& answer) {
  failed_retirements_ = answer ? 0 : failed_retirements_ + 1;
  if (answer ? answer->rescues : failed_retirements_ < kTriesToRetire) return;
  give_up_head(!answer || answer->keeps || files_.identity.incarnation != incarnation_);
}

// A head from before a restore may have further changes than files, which the archive lacked.
void Life::give_up_head(bool keeps_data) {
  after_stop_.insert(
      {keeps_data ? Step::set_head_aside : Step::delete_head, Step::delete_head_keys});
  begin_anew("this server is no head any more; it deletes the keys of the heads");
  if (!keeps_data) return;
  notices_.push_back({"the cluster has gone on without this head", Level::warn,
                      "the head may have changes that the cluster lacks",
                      "see dfsctl health, and then delete " + home_ + kHeadFolder + ".former"});
}

// If the cluster lists a head for this server, an earlier try may have been interrupted.
void Life::become_head(const ServerDuty& duty) {
  if ((!duty.be_head && duty.head == 0) || head_pause_ > 0) return;
  if (duty.be_head || files_.has_keys) {
    plan_.state.was_head = true;
    want(duty.be_head ? Step::install_keys : Step::start_head);
  } else if (!offer().replaces) {  // else the leader removes the head of the predecessor
    on_head({Code::not_found, "it has no keys"});
  }
}

// Of a server without a head.
void Life::follow_keys(const ServerDuty& duty) {
  if (state().was_head && !files_.has_head && duty.head == 0 && !duty.be_head)
    want(Step::delete_head_keys);
  const bool are_same = std::ranges::is_permutation(duty.card.cluster_keys, public_keys_);
  looks_at_other_keys_ = are_same || files_.has_keys ? 0 : looks_at_other_keys_ + 1;
  // The servers do not all pause in the same second.
  constexpr size_t kSpreadSeconds = 5;
  if (looks_at_other_keys_ > crc32c(broker()) % kSpreadSeconds)
    anew_when_saved_ = "the public keys of the cluster have changed";
}

void Life::obey(const KeyOrder& order) {
  if (order.keys.empty() || !files_.keys || order.keys == files_.keys->cluster_keys) return;
  Result<HeadKeys> keys = keys_after(*files_.keys, order);
  if (!keys) return on_keys_changed(keys.error());
  given_keys_ = std::move(*keys);
  changes_keys_ = true;
  want(Step::change_keys);
}

// After a failure the head goes on with its keys, and the leader repeats the order.
void Life::on_keys_changed(const Result<void>& outcome) {
  if (outcome) return begin_anew("the head of this server takes other keys");
  changes_keys_ = false;
  notices_.push_back({"keys not changed", Level::warn, outcome.error().text});
}

// ---- addresses

void Life::see_address(const std::string& host) {
  const bool is_other = !host.empty() && host != state().address;
  looks_at_other_address_ = is_other ? looks_at_other_address_ + 1 : 0;
  if (looks_at_other_address_ >= kLooksToBeSure)
    begin_anew("this machine has the address " + host + " now");
}

void Life::hear_reached_at(const OwnPlace& place) {
  if (!state().is_alone || place.host == state().address) return;
  plan_.state.address = place.host;
  plan_.state.interface = place.interface;
  anew_when_saved_ = "a new server reaches this one only at " + place.host;
}

void Life::find_heads(const std::vector<std::string>& brokers) {
  if (head_ == Head::restoring || head_ == Head::booting) return;
  std::vector<std::string>& known = plan_.state.card.brokers;
  known = known_brokers(brokers, known, {});
  known.resize(std::min(known.size(), kListedServersMax));
  anew_when_saved_ = "this server has found a head at " + brokers.front();
}

void Life::hear_call(const std::vector<std::string>& brokers) {
  const auto is_known = [this](const std::string& each) {
    return std::ranges::contains(state().card.brokers, each);
  };
  if (!std::ranges::all_of(brokers, is_known)) find_heads(brokers);
}

// ---- the end

// The cluster may need the head, also to make the invitation that brings the node back.
void Life::lose_node(Error why) {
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
  const Node lost = reason == kNodeRemoved ? Node::removed : Node::refused;
  if (node_ >= lost) return;
  node_ = lost;
  if (!runs_head()) return fail(std::move(why));
  notices_.push_back({"the cluster refuses its node; its head goes on", Level::error, why.text});
  node_refusal_ = std::move(why);
}

void Life::hear_listing(bool is_listed) {
  looks_without_listing_ = is_listed ? 0 : looks_without_listing_ + 1;
  if (looks_without_listing_ < kLooksToBeSure) return;
  after_stop_.insert(Step::delete_head);
  fail(node_refusal_);
}

void Life::fail(Error why) {
  if (!failure_ || phase_ == Phase::stopped) failure_ = std::move(why);
  if (phase_ == Phase::stopped) return due_.clear();
  phase_ = Phase::stopping;
  due_ = {Step::stop};
}

void Life::begin_anew(const std::string& why) {
  if (phase_ >= Phase::stopping) return;
  notices_.push_back({why});
  begins_anew_ = true;
  phase_ = Phase::stopping;
  due_ = {Step::stop};
}

// It deletes the secrets that the cluster no longer trusts this machine with.
void Life::roles_have_stopped() {
  phase_ = Phase::stopped;
  due_ = std::exchange(after_stop_, {});
  const bool keeps_head =
      files_.has_head && !due_.contains(Step::delete_head) && !due_.contains(Step::set_head_aside);
  if (node_ != Node::removed || keeps_head) return;
  if (state().was_head) due_.insert(Step::delete_head_keys);
  due_.insert(Step::delete_node_keys);
}

}  // namespace dfs::server
