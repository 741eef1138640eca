// The inside of the Monitor actor: its parts, and the requests that need more than their row of
// operation_table.cc. What a leader does by itself is in the jobs of its Reign.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "actors/common/ticket_checker.h"
#include "actors/monitor/cluster/agents.h"
#include "actors/monitor/cluster/ailing_heads.h"
#include "actors/monitor/cluster/head_finder.h"
#include "actors/monitor/cluster/heard_counts.h"
#include "actors/monitor/cluster/members.h"
#include "actors/monitor/jobs/leader_jobs.h"
#include "actors/monitor/leader/denial_log.h"
#include "actors/monitor/leader/head_choice.h"
#include "actors/monitor/leader/leadership.h"
#include "actors/monitor/leader/membership.h"
#include "actors/monitor/leader/mount_leases.h"
#include "actors/monitor/leader/recalls.h"
#include "actors/monitor/leader/regrouping.h"
#include "actors/monitor/leader/repairs.h"
#include "actors/monitor/leader/space.h"
#include "actors/monitor/leader/uploads.h"
#include "actors/monitor/member_relay.h"
#include "actors/monitor/monitor.h"
#include "actors/monitor/monitor_machine.h"
#include "actors/monitor/operation_table.h"
#include "actors/monitor/recovery/archiving.h"
#include "actors/monitor/recovery/beginning.h"
#include "actors/monitor/secrets/grants.h"
#include "actors/monitor/secrets/pool_keys.h"
#include "actors/monitor/table_questions.h"
#include "actors/replica/identity.h"
#include "actors/replica/service.h"
#include "broker/announcer.h"
#include "broker/calls.h"
#include "broker/task.h"
#include "messages/cluster/holdings.h"
#include "messages/cluster/passes.h"
#include "messages/crypto/hand_over.h"
#include "messages/doors/found_packs.h"
#include "messages/doors/joined.h"
#include "messages/events.h"
#include "messages/grant_keys.h"
#include "messages/heads.h"
#include "messages/pool_keys.h"
#include "messages/rebuild.h"
#include "messages/reclaim.h"
#include "messages/small_files.h"

namespace dfs {

struct Monitor::State : Service {
  // What a leader keeps in memory. It begins afresh with each reign, and ends with it.
  struct Reign {
    explicit Reign(State& state);
    void stop();  // ends timers and flows
    void refuse_waiting(const Error& error);

    std::unique_ptr<Announcer> announcer;
    std::unique_ptr<Repairs> repairs;
    std::unique_ptr<Archiving> archiving;  // while it serves
    JobTimer create_timer;                 // after CreateCluster has failed
    Regrouping regrouping;
    NodeWatch nodes;
    SpaceKeeper space;
    Recalls recalls;
    UploadKeeper uploads;
    MountLeases mounts;
    LeaderJobs jobs;
    DenialLog denials;
    AilmentWatch ailments;
    HeadChoice head_choice;
  };

  State(Bus& bus_, Disk& disk_, Table& table_, MonitorSettings settings_);

  // Life cycle (monitor.cc).
  void start(std::function<void(Result<void>)> ready);
  Task<void> begin();
  void open();
  void report_ready(Result<void> outcome);
  void lead();
  void create_cluster();
  void serve();
  void begin_work();
  void follow();
  void stop(std::function<void()> stopped);

  // Requests (requests.cc).
  void receive(Envelope& envelope);
  void receive_consensus(const Envelope& envelope);
  // Like change(), but the log gets this command in place of the request.
  void change_with(const Envelope& envelope, Type type, std::string body);
  void on(const Envelope& envelope, const Ping& request);
  void on(const Envelope& envelope, const Join& request);
  void on(const Envelope& envelope, const Rename& request);
  void on(const Envelope& envelope, const Remove& request);
  void on(const Envelope& envelope, const SetAttributes& request);
  void on(const Envelope& envelope, const ShowFence& request);
  void on(const Envelope& envelope, const PlanFile& request);
  void on(const Envelope& envelope, const RenewUploads& request);
  void on(const Envelope& envelope, const CommitFiles& request);
  void on(const Envelope& envelope, const CopyFile& request);
  void on(const Envelope& envelope, const CopyFiles& request);
  void on(const Envelope& envelope, const GetSpace& request);
  void on(const Envelope& envelope, const ListAgents& request);
  void on(const Envelope& envelope, const GetCounts& request);
  Result<RoomReply> room(Rows& rows, const GetRoom& request, const Requester& who);

  // Leases of mounts (lease_requests.cc).
  void on(const Envelope& envelope, const RenewMount& request);
  void on(const Envelope& envelope, const TakeLease& request);
  void on(const Envelope& envelope, const MakeInode& request);
  void on(const Envelope& envelope, const SetFileLock& request);
  Result<void> check_room_for_queue(Ino directory);
  bool has_allowance(MountId mount);  // and it is the asker's
  Result<LeaseList> list_leases(Rows& rows, const ListLeases& request, const Requester& who) const;

  // Commits of content (commit_requests.cc).
  void on(const Envelope& envelope, const CommitFile& request);
  void on(const Envelope& envelope, const CommitWrites& request);
  void on(const Envelope& envelope, const PutKey& request);
  void on(const Envelope& envelope, const CommitChanges& request);
  void on(const Envelope& envelope, const CommitPack& request);
  Result<void> check_packs_on();
  // Checks the pack. Returns whether it has changed its key into the form for the log.
  Result<bool> prepare_pack(StoredPack& pack);
  Result<void> check_inline(const CommitFile& request, const std::string& path,
                            const std::string& pool = {});
  Result<void> check_room_for(const std::string& path, const std::string& pool = {});
  Result<void> check_room_for(const At& file);
  // These return the request as the log is to have it; empty when that is just as it came.
  Result<std::string> prepare_file(const CommitFile& request);
  Result<std::string> prepare_writes(const CommitWrites& request);
  Result<std::string> prepare_changes(const CommitChanges& request);
  Result<std::string> prepare_packed_files(CommitPack request);
  Result<std::string> prepare_put(const PutKey& request);
  void commit(const Envelope& envelope, Result<std::string> prepared);

  // Several changes in one log entry (joined_requests.cc).
  void on(const Envelope& envelope, const JoinChanges& request);

  // Who may ask (authority.cc).
  bool authenticates() const { return cluster().authentication() == Authentication::required; }
  // Finds out who asks; false when that was refused.
  bool is_let_in(const Envelope& envelope, const OperationRow& row);
  Result<void> judge_asker(const Envelope& envelope, const OperationRow& row);
  // Names the asker in the log.
  void stamp(Command& command) const override;
  // The lock actor gave this fence to the asker. Answers when it did not.
  bool has_fence(const Envelope& envelope, const std::string& path, uint64_t fence,
                 const Blob& proof, bool subtree = false);
  // Counts what was refused for want of a right or a ticket, and tells of it.
  void refused(const Envelope& request, const Error& error) override;

  // Passes and keys (key_requests.cc).
  void on(const Envelope& envelope, const GetNodePass& request);
  void on(const Envelope& envelope, const OpenPack& request);
  void on(const Envelope& envelope, const ImportPack& request);
  void on(const Envelope& envelope, const GetGrantKeys& request);
  void on(const Envelope& envelope, const RotateGrantKey& request);
  void on(const Envelope& envelope, const SetPool& request);
  void on(const Envelope& envelope, const RotatePoolKey& request);
  void on(const Envelope& envelope, const ExportPoolKeys& request);
  void on(const Envelope& envelope, const ImportPoolKeys& request);
  void on(const Envelope& envelope, const ImportGroups& request);

  // Servers, and the examination of machines (server_requests.cc).
  void on(const Envelope& envelope, const AddJoinToken& request);
  void on(const Envelope& envelope, const GetServerDuty& request);
  void on(const Envelope& envelope, const TakeHeadKeys& request);
  void on(const Envelope& envelope, const ExamineMachine& request);
  void on(const Envelope& envelope, const ExamineCluster& request);
  Result<ClusterCard> describe_cluster(Rows& rows, const DescribeCluster& request,
                                       const Requester& who) const;
  bool is_server_gateway(const std::string& shown) const;  // the key that a gateway shows
  Task<void> examine_cluster();

  // Tasks and nodes (administration.cc).
  void on(const Envelope& envelope, const ControlTask& request);
  void on(const Envelope& envelope, const ChangeNode& request);
  Error with_advice(Error refusal, NodeId number);
  Result<void> check_others_undamaged(NodeId node) const;
  Result<ConfirmSurplusReply> confirm_surplus(const ConfirmSurplus& request) const;
  Result<TaskList> list_tasks(Rows& rows, const ListTasks& request, const Requester& who) const;
  void begin_repairs();

  // Rebuilding (rebuild.cc).
  Result<FormerList> former_files(Rows& rows, const ListFormer& request, const Requester&) const;
  Result<ObjectFactsList> object_facts(Rows& rows, const DescribeObjects& request,
                                       const Requester&) const;
  Result<RebuildStatus> rebuild_status(Rows& rows, const GetRebuild& request,
                                       const Requester& who) const;
  bool is_refused_for_rebuild(const Envelope& envelope);
  bool is_refused_for_old_copy(const Envelope& envelope);  // of the lock actor
  bool is_refused_as_doubtful(const Envelope& envelope);
  std::string recovery_text() const;
  Error recovery_refusal() const;
  Result<std::string> missing_text(Rows& rows) const;

  // The archive (archive_requests.cc).
  uint64_t incarnation() const;
  void heard(const HeadsMark& mark);
  bool is_of_own_incarnation(Envelope& envelope);
  void on(const Envelope& envelope, const NodeReport& report);
  void on(const Envelope& envelope, const ReadBackup& request);
  void on(const Envelope& envelope, const CheckArchive& request);
  void on(const Envelope& envelope, const RestoreHeads& request);
  void on(const Envelope& envelope, const JudgeBlocks& request);
  void on(const Envelope& envelope, const ConfirmSurplus& request);
  template <class Make, class Deletes>
  void answer_for_deletion(const Envelope& envelope, Make make, Deletes deletes);

  // Heads (heads.cc).
  Result<void> check_not_removed(const std::string& uuid);
  void on(const Envelope& envelope, const AddHead& request);
  void on(const Envelope& envelope, const GreetHead& request);
  void on(const Envelope& envelope, const RemoveHead& request);
  void on(const Envelope& envelope, const TransferLead& request);
  void on(const Envelope& envelope, const ListHeads& request);
  void on(const Envelope& envelope, const HandOver& request);
  void heads_changed();

  // Status (status.cc).
  Result<ClusterStatus> status(Rows& rows, const GetStatus& request, const Requester& who);
  void list_nodes(ClusterStatus& status);
  std::string health(ClusterStatus& status) const;
  void watch_ailments();
  void tell_damage(const std::string& why);

  // News (news.cc).
  void applied(const MonitorMachine::Change& change);
  void publish_event(const Event& event);

  const ClusterView& cluster() const { return machine.cluster(); }
  bool founded() const override { return cluster().exists(); }

  Bus& bus;
  Disk& disk;
  Table& table;
  const MonitorSettings settings;
  MonitorMachine machine;
  Replica replica;
  Calls calls;
  HeadFinder finder;
  TicketChecker ticket_checker;
  std::unique_ptr<Lock> lock;     // on the same log; null without settings.lock
  Requester asker = superuser();  // of the request that is being received
  bool asker_is_cluster = true;   // one of its nodes or heads
  uint64_t denied = 0;            // requests refused for want of a right, or a ticket
  LeaseCounts lease_counts;
  Identity identity;
  std::function<void(Result<void>)> ready;  // until it was called
  bool begun = false;                       // replica.open() was called
  bool stopping = false;
  Instant started;
  std::optional<Announcer> announcer;  // that it serves whoever can do with a replica
  bool told_removed = false;
  bool superseded = false;  // the cluster was restored without this head
  std::optional<Instant> told_foreign;
  std::optional<Event> leader_event;  // the last, of any leader
  Members members;
  Agents agents;
  HeardCounts counts;
  std::vector<Envelope> examination_askers;  // they share the one that is under way
  Grants grants;
  PoolKeys pool_keys;
  PackStore pack_store;
  MemberRelay relay;
  TableQuestions questions;
  HeadStart head_start;
  const Leadership leadership;
  // Never empty; on a follower its jobs are idle. Each reign is built in the same place, so the
  // answer to a request that outlives its reign finds the jobs of the present one.
  std::optional<Reign> reign;

  TaskScope scope;  // last: its flows use all of the above
};

}  // namespace dfs
