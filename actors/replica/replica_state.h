// The inside of a Replica, shared by its source files; each says what it holds.
#pragma once

#include <deque>
#include <list>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "actors/raft/raft.h"
#include "actors/replica/jobs.h"
#include "actors/replica/log_queue.h"
#include "actors/replica/members_copy.h"
#include "actors/replica/peers.h"
#include "actors/replica/proposals.h"
#include "actors/replica/replica.h"
#include "actors/replica/replica_rows.h"
#include "actors/replica/replies.h"
#include "actors/replica/snapshot_fetch.h"
#include "actors/replica/snapshot_source.h"
#include "broker/calls.h"

namespace dfs {

struct Replica::State : std::enable_shared_from_this<State> {
  enum class Phase { created, opening, open, failed, closing, closed, gone };
  using Done = Proposals::Done;
  using Go = std::function<void(Result<void>)>;
  struct SaveJob;

  State(Bus& bus_, Disk& disk_, Table& table_, StateMachine& machine_, ReplicaSettings settings_);

  // recovery.cc
  void open(Identity identity, std::string endpoint, std::string broker, bool founder, Go done);
  void recovered(std::shared_ptr<LogStore> store, bool founder,
                 const std::optional<MembersCopy>& copy);
  Result<void> load_rows();
  Result<void> check_log(const LogStore& store) const;
  void found(std::shared_ptr<LogStore> store);
  void start_core(std::shared_ptr<LogStore> store);
  void opened(Result<void> outcome);

  // pump.cc
  bool running() const { return phase == Phase::open; }
  raft::Time now() const { return bus.now().time_since_epoch(); }
  bool receive(const Envelope& envelope);
  template <Message M>
  bool receive_as(const Envelope& envelope);
  bool listens() const;
  void step(const Envelope& envelope, raft::Message message);
  void pump();
  bool gathers();
  void start_save();
  void write(std::shared_ptr<SaveJob> save);
  void wrote(std::shared_ptr<SaveJob> save);
  void out_of_space(const Error& why, SaveJob& save);
  void send_messages();
  void start_fetches();
  void set_timer();
  void notice_leadership();
  void notice_contact();
  void lose_leadership();

  // requests.cc
  Result<void> refusal() const;
  void propose(Command command, Done done);
  void read(Go go);
  void answer_reads();
  Error not_leader() const;
  static Error many_reads();
  void answer_all(const Error& error);

  // follower_reads.cc
  void read_anywhere(Go go);
  void ask_read_index();
  void on(const AskReadIndex& question);
  void on(const ReadIndex& answer);
  void answer_follower_reads();
  void refuse_follower_reads(const Error& error);
  std::vector<Go> end_question();

  // apply.cc
  void apply_committed();
  void apply_from_disk();
  void apply_later(Duration pause = Duration::zero());
  void apply_all(const LogEntries& entries);
  bool apply_one(const LogEntry& entry);
  void applied_members(const LogEntry& entry);
  void applied_leader(const LogEntry& entry);
  std::optional<ChangeMembers> members_after(LogIndex index) const;
  void trim();
  void flushed(Result<void> outcome, LogIndex index);
  void cut_log();

  // catch_up.cc
  void begin_catch_up(MemberId member, LogIndex after);
  void follow_catch_up();
  LogIndex log_needed_from() const;

  // mending.cc
  void notice_damage();
  void found_damage(const Error& why);
  void table_failed(const Error& why);
  bool applies() const;
  bool has_stand_in() const;
  void consider_table(InstallSnapshot offer);
  void mend();
  void make_room_for(uint64_t snapshot_bytes);
  void copy_members();
  bool go_on_without_table(const LogStore& store, const std::optional<MembersCopy>& copy);

  // space.cc
  void look_at_space();
  void measure_space();
  void looked_at_space(const DiskSpace& found);
  void fit_log();
  void count_written(uint64_t bytes);
  uint64_t least_room() const;
  uint64_t reserve_bytes() const;
  uint64_t usable_bytes() const;
  uint64_t room_with_log() const;
  uint64_t room_of_majority() const;
  void tell_room();
  raft::Room room() const;
  Result<void> room_for(const Command& command) const;

  // install.cc
  void offer_snapshots();
  void start_install();
  void start_fetch(InstallSnapshot offer);
  void fetched(Result<void> outcome);
  void install();
  void replace_table();
  void installed(Result<void> outcome);
  void give_up_install(const Error& why);

  // lending.cc
  void read_log(LogIndex from, size_t bytes_max, std::function<void(Result<LogEntries>)> done);
  void lend_checkpoint(std::function<void(Result<std::shared_ptr<const Checkpoint>>)> done);
  void take_back(std::string directory);

  // membership.cc
  void add_member(Member wanted, std::function<void(Result<MemberId>)> done);
  void remove_member(MemberId id, Go done);
  void transfer(const TransferLead& request, std::function<void(Result<MemberId>)> done);
  Result<void> leader_refusal() const;
  void change_members(std::vector<Member> wanted, MemberId last_id,
                      std::function<bool(const ChangeMembers&)> reached, Go done);
  void await_members(std::function<bool(const ChangeMembers&)> reached, Go done);
  Result<void> removable(MemberId id) const;
  void answer_members();
  void tend_members();
  bool needs_tending() const;
  Member placed(const Member& logged) const;
  bool has_moved(const Member& logged) const;
  void moved(const Member& member);
  bool in_contact(MemberId id) const;
  bool others_vote() const;
  void notice_transfer();
  void end_transfer(Result<MemberId> outcome);

  // status.cc
  std::optional<Duration> staleness() const;
  HeadList status() const;

  // replica.cc
  void fail(const Error& error);
  void close(std::function<void()> done);
  void hand_over_and_close();
  void close_when_idle();
  bool idle() const;

  // A callback that does nothing once the replica is gone.
  template <class F>
  auto guarded(F act) {
    return [self = weak_from_this(), act = std::move(act)]() mutable {
      const auto state = self.lock();
      if (state && state->phase != Phase::gone) act(*state);
    };
  }

  Bus& bus;
  Disk& disk;
  Table& table;
  StateMachine& machine;
  const ReplicaSettings settings;
  const std::string snapshots;  // the directory
  Watcher watcher;
  Identity self;
  std::string endpoint;
  std::string broker;
  std::string group;  // "<cluster>/<name>"; empty before open()

  Phase phase = Phase::created;
  Go ready;
  std::vector<std::function<void()>> closed;
  Error failure;
  raft::Time opened_at{};
  int64_t left_off_ms = 0;  // time of the last entry then; 0: there was none

  Jobs jobs;
  Peers peers;
  Calls calls;
  LogQueue log;
  std::unique_ptr<raft::Raft> core;
  Bus::TimerId timer = 0;
  raft::Time timer_at{};
  bool pumping = false;
  bool pump_again = false;

  bool saving = false;
  Instant save_begun;
  Duration save_time{0};  // of all saves
  std::optional<raft::Time> gathering_until;
  bool gather_timer = false;
  DiskSpace space;          // as seen last; zeros: never
  bool tight = false;       // there is less than settings.room_bytes
  bool full = false;        // the last attempt to save found no space
  bool table_full = false;  // likewise to flush the table
  raft::Time free_again{};  // Disk::free_removed() is not called before
  TableUse table_use;       // as seen last
  bool measuring = false;
  bool has_reserve = false;
  raft::Time reserve_helps_until{};  // it was released a moment before
  raft::Time gives_way_until{};      // changes without room wait, and are not refused
  uint64_t unmeasured = 0;           // bytes of entries and rows since `space` was seen
  uint64_t unmeasured_max = UINT64_MAX;

  // The table.
  AppliedRow applied;
  ChangeMembers members;  // after `applied`
  // What was applied lately of those, so that a checkpoint finds its own.
  std::deque<std::pair<LogIndex, ChangeMembers>> members_log;
  Replies replies;
  bool applying_later = false;  // a turn is due
  bool reading_log = false;     // for what is to be applied
  bool flushing = false;
  bool flush_wanted = false;  // the table holds as much in memory as it may
  raft::Time flush_after{};   // not again before, when there was no space
  LogIndex flushed_to = 0;
  uint64_t log_kept;     // settings.log_bytes_kept, or less when the disk is small or nearly full
  uint64_t trim_at;      // bytes of log above which it is cut
  std::string damage;    // why the table cannot be trusted; empty: it can
  bool stalled = false;  // it cannot even apply the next entry
  raft::Time applies_after{};
  raft::Time hand_over_after{};
  bool members_copied = false;

  // Those who wait.
  uint64_t leading_term = 0;  // not 0: this member leads, and said so
  Proposals proposals;
  std::map<uint64_t, Go> asked_reads;         // a majority is asked
  std::multimap<LogIndex, Go> waiting_reads;  // for the entry to be applied
  struct FollowerReads {
    std::vector<Go> asked;  // the question to the leader is for these
    std::vector<Go> next;   // these arrived after it was sent
    uint64_t question = 0;
    LogIndex index = 0;  // the answer; 0: none yet
    Bus::TimerId timer = 0;
  } follower_reads;
  struct MemberWait {
    std::function<bool(const ChangeMembers&)> reached;
    Go done;
  };
  std::list<MemberWait> member_waits;
  std::function<void(Result<MemberId>)> transfer_done;
  uint64_t transfer_number = 0;
  bool handing_over = false;  // on close()

  // When this member was surely up to date, and when it will have been once the entry is applied.
  std::optional<raft::Time> fresh_at;
  std::optional<std::pair<LogIndex, raft::Time>> fresh_after;

  struct Lent {
    size_t making = 0;  // checkpoints; the table must not be replaced meanwhile
    uint64_t made = 0;
    std::optional<LogIndex> log_after;
  } lent;

  SnapshotSource source;
  std::unique_ptr<SnapshotFetch> fetch;
  bool fetch_ended = false;  // waits for its turn to be installed
  bool installing = false;   // the table is being replaced
  bool mending = false;      // the fetch is for the table alone; the log stays
  raft::Time install_after{};
  struct CatchUp {
    LogIndex has = 0;  // or will have, by the snapshot
    raft::Time moved{};
  };
  std::map<MemberId, CatchUp> catching_up;  // members that got an offer, until they lack little
};

}  // namespace dfs
