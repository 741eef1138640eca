// The life of a server from one start of its roles to their stop, as a state machine without I/O.
// The roles keep their address, their keys and their head for that time. To change one of these,
// the server begins anew.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "actors/server/address_choice.h"
#include "actors/server/boot.h"
#include "broker/bus.h"
#include "messages/cluster/backup.h"
#include "messages/cluster/rescue.h"

namespace dfs::server {

// Of several that are due, the first in this list runs first.
enum class Step : uint8_t {
  delete_head,
  set_head_aside,
  delete_head_keys,
  delete_node_keys,
  save,
  stop,
  prepare_cluster,
  announce_restore,
  invite_node,
  start_node,
  open_doors,
  welcome,
  forget_flags,
  announce_ready,
  publish_card,
  install_keys,
  change_keys,
  start_head,
  retire_head,
  check_restore,
  check_listing,
};

// With the level `info` a line for the operator, else one for the log.
struct Notice {
  std::string text;
  Level level = Level::info;
  std::string why = {};
  std::string what_to_do = {};
};

class Life {
 public:
  static constexpr int kLooksToBeSure = 3;
  static constexpr int kTicksBetweenHeadTries = 10;
  static constexpr int kTriesToRetire = 10;  // then a head that does not answer keeps its data

  // `files` are those after write_plan().
  Life(BootPlan plan, std::string home, HeadFiles files, bool follows_network);

  // One step at a time: done() comes before the next one.
  std::optional<Step> next();
  void done(Step step, const Result<void>& outcome);
  std::vector<Notice> take_notices() { return std::exchange(notices_, {}); }

  // What a step has found. These come before its done().
  void see_files(HeadFiles files) { files_ = std::move(files); }
  void take_token(std::string token) { plan_.token = std::move(token); }
  void hear_restore(RestorePhase phase);
  void hear_listing(bool is_listed);
  void hear_retirement(const Result<HeadRetired>& answer);

  // These may come at any time.
  void tick();  // once a second
  void hear_duty(ServerDuty duty, HeadKeys keys);
  void lose_node(Error why);
  void fail(Error why);
  void see_address(const std::string& host);
  // A machine wants to join, and reaches this server only there.
  void hear_reached_at(const OwnPlace& place);
  void find_heads(const std::vector<std::string>& brokers);
  void hear_call(const std::vector<std::string>& brokers);  // see CallHead
  // After this, next() gives only steps that change files.
  void roles_have_stopped();

  // What the steps need.
  const State& state() const { return plan_.state; }
  const ClusterCard& card() const { return card_; }
  const std::string& broker() const { return plan_.broker; }
  const std::string& token() const { return plan_.token; }
  const HeadKeys& given_keys() const { return given_keys_; }
  RetireHead retirement() const { return {incarnation_, card_.brokers}; }
  bool founds() const { return state().founding && !files_.has_head; }
  bool runs_head() const { return head_ == Head::running || head_ == Head::restoring; }
  bool follows_network() const { return follows_network_; }
  GetServerDuty offer() const;
  ClusterCard greeting() const;

  // How it has ended.
  const std::optional<Error>& failure() const { return failure_; }
  bool begins_anew() const { return begins_anew_; }
  bool has_arrived() const { return has_arrived_; }  // the flags of this start have done their work

 private:
  enum class Phase : uint8_t { starting, serving, stopping, stopped };
  enum class Head : uint8_t { none, booting, restoring, running };
  enum class Node : uint8_t { waiting, running, refused, removed };

  void want(Step step);
  void begin_anew(const std::string& why);
  void arrive();
  void start_node();
  void on_saved(const Result<void>& outcome);
  void on_head(const Result<void>& outcome);
  void on_doors(const Result<void>& outcome);
  void on_keys_deleted(const Result<void>& outcome);
  void follow(const ServerDuty& duty);
  void remember(const ServerDuty& duty);
  void give_up_head(bool keeps_data);
  void become_head(const ServerDuty& duty);
  void follow_keys(const ServerDuty& duty);
  void obey(const KeyOrder& order);
  void on_keys_changed(const Result<void>& outcome);
  MemberId head_id() const { return head_ == Head::running ? files_.identity.member : 0; }

  BootPlan plan_;  // with the present state
  const std::string home_;
  const bool follows_network_;
  const std::vector<std::string> public_keys_;  // with which the roles run
  HeadFiles files_;
  ClusterCard card_;
  Phase phase_ = Phase::starting;
  Head head_ = Head::none;
  Node node_ = Node::waiting;
  std::set<Step> due_;
  std::set<Step> after_stop_;
  std::vector<Notice> notices_;

  std::string saved_;  // the state of the last try to save it, encoded
  bool has_save_failed_ = false;
  std::string anew_when_saved_;                           // why
  std::optional<std::pair<ServerDuty, HeadKeys>> heard_;  // it waits until no step is due
  HeadKeys given_keys_;
  bool changes_keys_ = false;
  MemberId listed_head_ = 0;  // for this server
  uint64_t incarnation_ = 0;  // of the cluster
  int failed_retirements_ = 0;
  Blob door_key_;  // with which its gateway has started
  std::string door_trouble_;
  std::string shape_;
  std::string told_shape_;
  int head_pause_ = 0;  // ticks
  int looks_at_other_address_ = 0;
  int looks_without_listing_ = 0;
  size_t looks_at_other_keys_ = 0;

  Error node_refusal_;
  std::optional<Error> failure_;
  bool begins_anew_ = false;
  bool has_arrived_ = false;
};

}  // namespace dfs::server
