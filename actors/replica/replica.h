// One member of a group that keeps a state machine together: the shell around the Raft core
// (actors/raft). It owns the log, applies what is committed to the table, feeds members that are
// behind, and answers. README.md tells how the parts work together.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "actors/disk.h"
#include "actors/replica/identity.h"
#include "actors/replica/replica_rows.h"
#include "actors/replica/state_machine.h"
#include "actors/table.h"
#include "broker/bus.h"
#include "messages/heads.h"
#include "messages/raft.h"

namespace dfs {

namespace raft {
class Raft;
}

struct ReplicaSettings {
  std::string directory;  // of the log; of snapshots too, so on the file system of the table
  std::string group = "monitor";  // members are the actors "<group>/<member>"
  // Members bring the numbers they have elsewhere, where none is ever given twice.
  bool numbers_given = false;
  size_t proposals_max = 4096;             // waiting; more are refused as `busy`. Reads likewise
  size_t unsaved_bytes_max = 32 << 20;     // proposed and not on disk; likewise
  uint64_t segment_bytes = 16 << 20;       // of one file of the log
  uint64_t log_bytes_kept = 256ull << 20;  // above this the log is cut up to the flushed index
  uint64_t flush_entries = 50'000;         // after so many the table is flushed: a restart replays
                                           // no more than about these
  // Remembered for exactly-once retries; the same on every member of a group.
  uint64_t replies_max = 64 * 1024;
  int64_t reply_ms_max = 10 * 60 * 1000;  // by logged time
  // See raft::Settings.
  Duration heartbeat = std::chrono::milliseconds(100);
  Duration election_min = std::chrono::milliseconds(500);
  Duration election_max = std::chrono::milliseconds(1000);
  double clock_drift_max = 0.1;
  Duration standby_delay = std::chrono::milliseconds(5);
  // A follower waits this long for the leader's read index and its entries. Then it refuses.
  Duration follower_read_patience = std::chrono::milliseconds(250);
  // With less free space on its disk than this, or a 16th of the disk, a member takes only what
  // makes room, and leads only if no other can; 0: it takes what it can write.
  uint64_t room_bytes = 0;
  // With `room_bytes`: so much, at most an 8th of the disk, is kept for a full disk (reserve.h).
  uint64_t reserve_bytes = 0;
  // If the table cannot be read at the start, the member waits for that of a leader.
  bool starts_without_table = false;
  uint32_t level = kFeatureLevel;  // of this member (messages/raft.h)
  size_t snapshot_parts_in_flight = 4;
  uint64_t snapshot_part_bytes = kPartBytes;
};

// The files of the table after one entry. They are removed when the last pointer to this is gone.
struct Checkpoint {
  std::string directory;
  AppliedRow at;
};

// Why a member has given up its table (timelines.md).
struct TableLoss {
  std::string why;
  bool was_alone = false;    // it has led as the only voter
  uint64_t incarnation = 0;  // not 0: the cluster was restored without it, and has this one now
  MemberId member = 0;       // that it was then
  DFS_FIELDS(why, was_alone, incarnation, member)
};
inline constexpr const char* kWasAlone = "it has returned to the time when it was the only head";
inline constexpr const char* kHasOtherEntries = "it has changes that the other heads never had";
inline constexpr const char* kHasOtherRows = "its table is not that of the other heads";

enum class LogReader { archive, vault };

// Everything it is given must outlive it, and the table and disk also its jobs on the pool. All of
// it is called, and calls back, on the actor's thread. Callbacks may call the replica again, and
// may destroy it.
class Replica {
 public:
  // Each may be empty.
  struct Watcher {
    // This member leads, has applied all that was committed before, and may propose and read.
    std::function<void()> leading;
    // It no longer does; only after `leading`.
    std::function<void()> following;
    // A committed change of the members was applied; also after open and after a snapshot.
    std::function<void()> members_changed;
    // The table was replaced by a snapshot; StateMachine::loaded() was called before.
    std::function<void()> restored;
    // The table is damaged; with an empty text: a good one has replaced it.
    std::function<void(const std::string& why)> damaged = {};
    // This member has stopped for good, after open() had succeeded.
    std::function<void(const Error& why)> failed = {};
    // This member has given up its table, and sets it aside (lost_tables.h).
    std::function<void()> table_lost = {};
  };

  Replica(Bus& bus, Disk& disk, Table& table, StateMachine& machine, ReplicaSettings settings);
  ~Replica();
  Replica(const Replica&) = delete;
  Replica& operator=(const Replica&) = delete;

  void watch(Watcher watcher);  // before open()

  // Recovers: cuts a torn tail, finishes the installation of a snapshot. `founder`: when log and
  // table are empty, begins a group whose only voter is this member; otherwise an empty log waits
  // for a leader to fill it. `ready` is called when that is done; the member leads, if it does,
  // later. Errors: `corrupt` when a synced part of the log does not check out, or when log and
  // table do not belong together; `busy` when another process has the directory.
  void open(Identity self, std::string endpoint, std::string broker, bool founder,
            std::function<void(Result<void>)> ready);

  // `done` gets the outcome once the entry is committed and applied here. A (client, request) that
  // was applied before is answered from memory, without a new entry, perhaps before propose()
  // returns; one that is under way right now is answered with it. After these errors this call has
  // done nothing, but another call with the same request may be under way: `busy`, `stopping`,
  // `too_large`, `no_space`, `unavailable` (not open, or just elected).
  // `unavailable` also while some members do not know that kind of entry.
  // `not_leader` (cause `leader`: the address of the leader, when known; `group`): also when the
  // leader changed while the entry was under way, so it may yet be applied; the same (client,
  // request), sent to the new leader, is applied once. After `io_error` the outcome is unknown, and
  // the replica takes nothing more. A replica that is destroyed calls nobody.
  void propose(Command command, std::function<void(Result<Outcome>)> done);
  // The outcome that propose() would give from memory. It puts nothing into the log.
  std::optional<Outcome> remembered(const Command& command) const;

  // Calls `go` at once, or a little later, when rows of the table may be read so that the answer is
  // linearizable. Errors: `not_leader`, `unavailable`, `busy`, `stopping`, `io_error`.
  void read(std::function<void(Result<void>)> go);
  // The same on any member. A follower asks the leader first. It answers `not_leader` when it does
  // not hear the leader or is far behind, and `busy` when it has applied more than the leader.
  void read_anywhere(std::function<void(Result<void>)> go);

  // For stale reads: how long ago this member was up to date with a leader, for all it knows; 0 for
  // a leader with its lease. One that has heard none since it was started goes by the wall clock
  // and the time of the entry applied last. Nothing while the table may not be read: not open,
  // empty, or a snapshot is being installed.
  std::optional<Duration> staleness() const;

  // True when the envelope was a message of this replica's group, or the answer to a request of its
  // own; it has been dealt with. False for those of another group, and for everything else.
  bool receive(const Envelope& envelope);
  void link_down(const Link& link);

  // Membership, on the leader (`not_leader` otherwise). `busy` while another change is under way.
  // A learner that has caught up becomes a voter by itself.

  // `wanted.id` 0: chosen. Called back when the change is committed; a member that is there already
  // is answered at once. `exists`: the endpoint is that of a member with another uuid.
  void add_member(Member wanted, std::function<void(Result<MemberId>)> done);
  // Called back when the final members are committed; one that was removed before is answered at
  // once. A leader that is to remove itself hands over first, and answers `not_leader`: its
  // successor does it. Errors: `not_found`, `invalid` (the last voter, or those left would have no
  // majority in contact).
  void remove_member(MemberId id, std::function<void(Result<void>)> done);
  // Called back with the new leader. Errors: `not_found`, `invalid` (a learner, or out of contact),
  // `timeout`.
  void transfer(const TransferLead& request, std::function<void(Result<MemberId>)> done);

  // For the archive and the vault, on the leader. `done` is never called from inside these
  // functions.

  // Applied entries from `from` on: at least one. Error `expired`: the log no longer has it.
  void read_log(LogIndex from, size_t bytes_max, std::function<void(Result<LogEntries>)> done);
  // The log keeps the entries after this one too, up to a few times its usual size.
  void keep_log_after(LogReader reader, std::optional<LogIndex> index);
  void lend_checkpoint(std::function<void(Result<std::shared_ptr<const Checkpoint>>)> done);

  // The table is not that of the group. The member sets it aside, and answers nothing until a
  // leader has sent another one. `incarnation` is as in TableLoss.
  void give_up_table(std::string why, uint64_t incarnation);
  std::optional<TableLoss> setting_aside() const;  // until that is durable
  bool has_given_up() const;                       // and has no other table yet
  bool is_alone() const;                           // it is the only voter

  // On any member: another member has these addresses now. The leader writes them into the log.
  void moved(const Member& member);
  // The newest members of the log, also if their entry is not committed. The others have the
  // addresses of moved(), this member has those of the log. Empty while the replica does not run.
  std::vector<Member> places() const;

  bool leading() const;
  uint32_t level() const;  // the feature level that all members have
  MemberId id() const;
  MemberId leader() const;             // 0: unknown
  std::string leader_address() const;  // "monitor/3"; empty: unknown
  uint64_t term() const;
  LogIndex applied() const;
  LogIndex commit() const;
  int64_t logged_ms() const;  // time of the entry applied last
  // The time of the group, by which everything that it keeps begins and ends; what this member's
  // own clock says matters only while it knows of no other. May jump.
  int64_t time_ms() const;
  // The end of what storage nodes judge by their own clocks is reckoned from this: time_ms(), or
  // what most heads' clocks show when they were all set forward and the time does not follow yet.
  int64_t latest_ms() const;
  // time_ms() without the steps forward of the last `within`: what cannot be undone goes by this.
  int64_t steady_ms(Duration within) const;
  // The time may be far ahead of the real one: this member's clock says less, or it has just
  // started, long after the last entry by its clock. A clock that is wrong at a start is soon put
  // right, as a rule, so what is given up because it is old waits meanwhile.
  bool doubts_time() const;
  size_t waiting() const;                // proposals and reads
  size_t waiting_max() const;            // of each kind
  const ChangeMembers& members() const;  // as of applied()
  // Chained over all that was ever applied: equal on all members at the same applied().
  uint64_t state_hash() const;
  HeadList status() const;
  // After a read that failed: whether the table is damaged, and another member will answer instead.
  bool passes_reads_on() const;
  // The bytes that each member can still take. Nothing if this one does not measure its disk.
  std::optional<uint64_t> room_bytes() const;
  // Whether a majority has no room for changes, and the rows themselves fill this member's disk.
  bool is_filled_by_rows() const;
  // How much of its reserve this member has left, in percent. Work that writes rows before it frees
  // any must slow down below 100.
  uint32_t reserve_percent() const;
  const raft::Raft* core() const;  // for checkers and tests; nullptr when it does not run

  // Refuses new proposals; hands leadership over when another voter is in contact (at most 1 s);
  // finishes what is under way, flushes the table, then calls `closed`.
  void close(std::function<void()> closed);

 private:
  struct State;
  std::shared_ptr<State> state_;
};

}  // namespace dfs
