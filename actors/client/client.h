// The client library (libzdfs): files in, files out. Client is an actor; its operations are flows
// to be awaited on its thread. Session (session.h) offers the same to ordinary blocking code.
#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "actors/client/fsck.h"
#include "actors/client/journal.h"
#include "actors/client/locks.h"
#include "actors/client/rate_limit.h"
#include "actors/client/rebuild.h"
#include "actors/client/survey.h"
#include "actors/disk.h"
#include "broker/actor.h"
#include "broker/calls.h"
#include "broker/task.h"
#include "messages/agents.h"
#include "messages/cluster.h"
#include "messages/cluster/maintenance.h"
#include "messages/counts.h"
#include "messages/events.h"
#include "messages/grant_keys.h"
#include "messages/key_wrap.h"
#include "messages/links.h"
#include "messages/namespace.h"
#include "messages/pool_keys.h"
#include "messages/quotas.h"
#include "messages/repair.h"
#include "messages/small_files.h"
#include "messages/snapshots.h"
#include "messages/tasks.h"
#include "messages/user_names.h"
#include "messages/users.h"
#include "messages/xattrs.h"

namespace dfs {

class DiskCache;
struct Question;
struct Workbench;

// Bytes to upload. read() is called on the pool, one call at a time per source unless `seekable`.
class Source {
 public:
  virtual ~Source() = default;
  static constexpr uint64_t kUnknownSize = UINT64_MAX;
  virtual uint64_t size() const = 0;  // kUnknownSize for a stream
  virtual bool seekable() const = 0;  // parts may be read again and in any order
  // Bytes read; fewer than `size` only at the end. A stream is read at ascending offsets.
  virtual Result<size_t> read(uint64_t offset, void* out, size_t size) = 0;
  // The beginning of those bytes, as far as it is to be had without read(), which is then asked for
  // the rest. On the client's thread, so that bytes may come from the cluster.
  virtual Task<Result<std::string>> fetch(uint64_t offset, size_t size);
  // Of a stream: its next bytes in memory that never changes, so that nobody has to copy them;
  // fewer than `size` only at the end. This takes the place of fetch().
  virtual bool lends_memory() const { return false; }
  virtual Task<Result<Payload>> borrow(size_t size);
  // Asked when all was read: `local_changed` when what was read may be a mix of old and new.
  virtual Result<void> unchanged() { return {}; }
  // All bytes, where they are in memory and never change; nullptr where not. The bus sends them
  // without a copy, so one of its threads may be the last owner of the source.
  virtual const std::string* content() const { return nullptr; }
  // These bytes, where they lie in one piece of memory that never changes; else empty.
  virtual Payload shared(uint64_t, size_t) const { return {}; }
  // Tells these bytes from others without reading them; empty where that cannot be told.
  virtual std::string identity() const { return {}; }
};

// Where downloaded bytes go. The pool makes the calls, unless is_quick(). finish() makes the result
// visible (renames NAME.part); a sink destroyed without it leaves nothing behind.
class Sink {
 public:
  virtual ~Sink() = default;
  virtual bool seekable() const = 0;  // false: write() is called at ascending offsets only
  // What the file is whose bytes will come; once, before prepare().
  virtual void describe(const InodeInfo&) {}
  virtual Result<void> prepare(uint64_t size) = 0;
  virtual Result<void> write(uint64_t offset, const void* data, size_t size) = 0;
  // The same, for a sink that keeps the memory in place of a copy.
  virtual Result<void> take(uint64_t offset, Payload part) {
    return write(offset, part.data(), part.size());
  }
  virtual Result<void> finish() = 0;

  // Of a sink that can seek, for those who resume or verify. What was written; fewer bytes than
  // `size` only at the end.
  virtual Result<size_t> read(uint64_t, void*, size_t) { return size_t{0}; }
  // What read() gives from now on comes from the disk and not from memory, as far as that goes.
  virtual Result<void> settle() { return {}; }
  // Whether what was written stays when finish() is not reached. From any thread.
  virtual void keep(bool) {}
  // True if no call waits or takes long for a content of this size. The client's thread may then
  // make the calls, which saves two switches of threads for each.
  virtual bool is_quick(uint64_t) const { return false; }
};

struct Progress {
  uint64_t done_bytes = 0;
  uint64_t total_bytes = 0;  // Source::kUnknownSize for a stream
};

// With how few copies of each block on stable storage a put may report success. Every block goes to
// all live members of its group, whatever the level, and no level goes below the pool's min_copies.
enum class CopyLevel : uint8_t {
  standard = 0,  // the pool's min_copies
  one = 1,       // the same, said aloud
  quorum = 2,    // more than half of the pool's replicas
  all = 3,       // every replica
};

// Bytes of a file, as far as it has them.
struct ByteRange {
  uint64_t offset = 0;
  uint64_t length = UINT64_MAX;
};

// Going on where another transfer of the same file was interrupted. Only a put of a file and a get
// to a sink that can seek note what is done, and only from kResumableBytesMin on; encrypted files
// are always put as a whole.
struct ResumeOptions {
  std::shared_ptr<Journal> journal =
      {};               // of this file, from here to there; none: nothing is noted
  bool wanted = false;  // go on with what is noted there
  // Called on the client's thread, when that is wanted and something is noted: how many bytes need
  // not be moved again, or why all must.
  std::function<void(uint64_t bytes, const std::string& why_none)> told = {};
};

// What a get has to do with the cache of ClientSettings, if there is one.
enum class CacheUse : uint8_t {
  fill = 0,  // takes from it what is there, and keeps there what was fetched
  read = 1,  // only takes
  none = 2,
  pin = 3,  // keeps all of the file there until it is unpinned; fails when that cannot be
};

struct TransferOptions {
  uint32_t jobs = 4;          // blocks under way at once, 1…64
  uint64_t block_bytes = 0;   // put; 0: the cluster's choice
  uint32_t window_parts = 4;  // parts unacknowledged per block stream
  NodeId from = 0;            // get: read from this node where it has a replica; 0: automatic
  uint64_t expected_version = UINT64_MAX;  // put: see CommitFile; get: `conflict` if it is another
  uint32_t mode = 0644;
  CopyLevel copies = CopyLevel::standard;  // put
  bool stale = false;                      // get: any head may tell where the file is
  Moment at = {};                          // get: what was then
  ByteRange range = {};                    // get; a part of the file comes in order
  CacheUse cache = CacheUse::fill;         // get; one `from` a node uses none
  uint32_t copy = 0;  // get: from the first, second, … good copy of each block alone; 0: any
  // put: then every copy is read back and compared with the source, byte by byte. get: the file is
  // read back from its disk, and appears when its checksum is right.
  bool verify = false;
  ResumeOptions resume = {};
  std::shared_ptr<RateLimit> rate = {};                   // none: as fast as it goes
  Duration deadline = std::chrono::seconds(60);           // without any progress
  Duration hedge_after = std::chrono::milliseconds(400);  // get: then another replica is asked too
  Duration part_deadline = std::chrono::milliseconds(1500);  // then the replica is given up
  std::function<void(const Progress&)> progress;             // on the client's thread, per part
  uint64_t trace = 0;
  LockOptions lock = {};       // put: exclusive; get: shared
  GivenAttributes given = {};  // put, append and truncate: what the file gets besides its content
  Ino expected_ino = 0;        // put: see CommitFile
  bool edits = false;          // put: see CommitFile
  // put and append: whether the server key (seal.h) must encrypt the bytes, also in a plain pool.
  // It is asked again for the path that a symbolic link leads to.
  std::function<Task<Result<bool>>(std::string path)> needs_server_key = {};
};

// What a put or get did and what the system promises about it.
struct TransferReport {
  InodeInfo info;
  Receipt receipt;      // put
  Freshness freshness;  // get: of what was told about the file
  uint64_t bytes = 0;
  uint64_t bytes_resumed = 0;  // of those: moved by an earlier transfer
  uint32_t blocks = 0;
  uint32_t copies_min = 0;         // fewest durable copies of any block
  uint32_t copies_wanted = 0;      // put: the pool's replicas; fewer copies are to be completed
  uint32_t blocks_resent = 0;      // to other nodes, after a failure
  uint32_t reads_hedged = 0;       // asked of a second replica
  uint32_t reads_failed_over = 0;  // answered by another replica than the first
  uint64_t bytes_cached = 0;       // get: as stored, taken from the cache and not from nodes
  Duration longest_stall{0};       // longest time without progress
  Duration elapsed{0};
  uint32_t left_out = 0;  // put: of TransferOptions::given (attributes.h)
};

// Where one block is, as the nodes themselves say.
struct BlockLocation {
  uint32_t index = 0;
  GroupId group = 0;
  uint64_t length = 0;
  std::vector<NodeId> nodes;   // hold it, checksum equal
  ObjectId pack = 0;           // not 0: the block is this pack, which other files share
  ErasureCode code = {};       // with it, `nodes` have shards
  uint32_t copies = 0;         // what they are worth
  uint64_t stored_length = 0;  // on each of them
};

// What an operation does about symbolic links in its way. Refused, with `is_link`, they lead nobody
// out of a tree whose directories may be replaced by links meanwhile.
enum class Links : uint8_t { followed, refused };

// What truncate() makes of the size of a file.
struct Resize {
  enum class How : uint8_t { to = 1, larger_by = 2, smaller_by = 3 };
  How how = How::to;
  uint64_t bytes = 0;
};

struct ClientSettings {
  Duration deadline = std::chrono::seconds(30);  // of one namespace request, retries included
  // Shown with every request to a service; empty: nobody is logged in. It is renewed when half of
  // its time has passed, for as long as the client lives; who wants to keep it is told then.
  std::string ticket = {};
  std::function<void(const TicketReply&)> ticket_renewed = {};
  RandomBytes random_bytes = secure_random;  // of which keys are made
  std::shared_ptr<DiskCache> cache = {};     // of what gets read (disk_cache.h); null: none
  // A get of what was opened before asks nobody, until an event says that something changed there.
  // What others changed is then seen when the event of it arrives, and not at once.
  bool trusts_events = false;
  // Sends stats, lists and opens to all heads in turn. The answers stay linearizable.
  bool spreads_reads = false;
  // Puts and deletions of keys that wait at the same time share a log entry.
  bool joins_changes = false;
  // In a cluster with packs, small files go into packs. Else each one above 4 KiB is an object.
  bool writes_packs = false;
};

class Client : public Actor {
 public:
  Client(Bus& bus, ClientSettings settings);
  ~Client() override;

  void start(std::function<void(Result<void>)> ready) override;
  void receive(Envelope envelope) override;
  void observe(const std::string& topic, Envelope envelope) override;
  void link_down(const Link& link) override;
  void stop(std::function<void()> stopped) override;

  Task<Result<TransferReport>> put(std::shared_ptr<Source> source, std::string path,
                                   TransferOptions options);
  // Puts up to kFilesPerCommitMax files of at most kInlineBytesMax bytes in one step, which costs
  // little more than one of them: all or, when one cannot be put, none. Then each may be put by
  // itself, which also follows links and waits for locks. `crc32c` need not be set.
  Task<Result<std::vector<TransferReport>>> put_small(std::vector<SmallFile> files,
                                                      LockOptions lock);
  // The same for up to kPackedFilesMax files of one pool, as one pack (messages/doors/packs.h). No
  // file is empty, and all together have about kPackBytes.
  Task<Result<std::vector<TransferReport>>> put_packed(std::vector<SmallFile> files,
                                                       TransferOptions options);
  Task<Result<TransferReport>> get(std::string path, std::shared_ptr<Sink> sink,
                                   TransferOptions options);
  // Both make a new version, at once and whole, out of the one that is there, or of nothing.
  // Up to 4 MiB of old content pass through this client, so that a small file stays one object. A
  // larger file keeps its objects (messages/doors/slices.h). If another client changes the file
  // meanwhile, the operation starts again, up to kRewritesMax times, and then fails with
  // `conflict`; with `expected_version` it fails at once. The sources, whose sizes must be known,
  // are added in their order.
  Task<Result<TransferReport>> append(std::vector<std::shared_ptr<Source>> sources,
                                      std::string path, TransferOptions options);
  // What a larger file has more are zeros. A size that it has already makes no new version.
  Task<Result<TransferReport>> truncate(std::string path, Resize resize, TransferOptions options);
  static constexpr uint32_t kRewritesMax = 64;
  Task<Result<InodeInfo>> stat(std::string path);
  Task<Result<ListReply>> list(std::string path, std::string after, uint32_t limit);
  Task<Result<MakeDirReply>> make_dir(std::string path, bool parents);
  Task<Result<MakeDirReply>> make_dir(MakeDir request, Links links = Links::followed);
  Task<Result<RenameReply>> rename(std::string from, std::string to, bool replace);
  Task<Result<RemoveReply>> remove(std::string path, bool recursive);
  Task<Result<OpenFileReply>> open(std::string path);
  // The same with all that the request can say. One that may be `stale` is answered by any head,
  // also while none leads.
  Task<Result<StatReply>> stat(Stat request);
  Task<Result<ListReply>> list(List request, Links links = Links::followed);
  Task<Result<OpenFileReply>> open(OpenFile request);
  Task<Result<HistoryList>> history(GetHistory request);
  // Symbolic links (links.h). Operations follow them on the way to what they work on; stat, rename,
  // remove and history do not follow one at the end. resolve() tells where that leads.
  Task<Result<MakeLinkReply>> make_link(std::string path, std::string target);
  Task<Result<MakeLinkReply>> make_link(MakeLink request, Links links = Links::followed);
  Task<Result<std::string>> resolve(ResolvePath request);
  // Extended attributes (xattrs.h).
  Task<Result<SetXattrReply>> set_xattr(SetXattr request);
  Task<Result<XattrList>> xattrs(GetXattrs request);
  // What the nodes hold of this file, copy by copy.
  Task<Result<FileSurvey>> survey(std::string path, bool stale = false);
  // Compares the namespace below a path with what the nodes hold (fsck.h). Changes nothing.
  Task<Result<FsckSummary>> fsck(FsckOptions options);
  // Gives a cluster that lost all its heads its files back (rebuild.h).
  Task<Result<RebuildSummary>> rebuild(RebuildOptions options);
  Task<Result<Assembled>> inventory(InventoryOptions options);  // of the nodes' blocks
  // Which nodes have a good copy of each block of this file.
  Task<Result<std::vector<BlockLocation>>> locate(std::string path, bool stale = false);
  Task<Result<ClusterMap>> map();
  // Here and below, a deadline of 0 is that of the settings.
  Task<Result<ClusterStatus>> status(bool stale = false, Duration deadline = Duration::zero());

  // What the actors of the cluster were asked for, and how long their answers took (counts.h).
  Task<Result<CountsList>> counts(GetCounts request, Duration deadline = Duration::zero());
  // Whether any head answers, which it does without looking at a ticket.
  Task<Result<Pong>> ping(Duration deadline);

  Task<Result<HeadList>> heads(bool stale = false, Duration deadline = Duration::zero());
  // Asks each of these heads directly; in the order of their numbers, those that answer in time.
  Task<Result<std::vector<HeadList>>> ask_heads(std::vector<HeadStatus> heads, Duration deadline);
  Task<Result<AddHeadReply>> add_head(std::string endpoint, std::string broker);
  Task<Result<RemoveHeadReply>> remove_head(MemberId head);
  Task<Result<TransferLeadReply>> transfer_lead(MemberId to);  // 0: to whoever is furthest

  // Nodes, pools and tasks (tasks.h).
  Task<Result<TaskList>> tasks();
  Task<Result<TaskList>> tasks_and_idle_jobs();
  Task<Result<ControlTaskReply>> control_task(ControlTask request);
  Task<Result<ChangeNodeReply>> change_node(NodeId node, NodeAction action);
  Task<Result<ChangeNodeReply>> change_node(ChangeNode request);
  Task<Result<SetPoolReply>> set_pool(SetPool request);
  Task<Result<RotatePoolKeyReply>> rotate_pool_key(std::string pool);
  Task<Result<PoolKeyList>> export_pool_keys(std::string pool);
  Task<Result<ImportPoolKeysReply>> import_pool_keys(std::vector<PoolKeyView> keys);
  Task<Result<SetAttributesReply>> set_attributes(SetAttributes request,
                                                  Links links = Links::followed);

  // Snapshots and quotas (snapshots.h, quotas.h).
  Task<Result<CreateSnapshotReply>> create_snapshot(std::string name, std::string path);
  Task<Result<DeleteSnapshotReply>> delete_snapshot(std::string name);
  Task<Result<SnapshotList>> snapshots(LogIndex after);
  Task<Result<SetQuotaReply>> set_quota(SetQuota request);
  Task<Result<QuotaList>> quotas(ListQuotas request);
  // Of one storage node, asked directly.
  Task<Result<ScrubStatus>> control_scrub(NodeView node, ScrubAction action);
  Task<Result<NodeDisks>> control_disk(NodeView node, ControlDisk request);
  Task<Result<DigestList>> digests(NodeView node, GetDigests request, Duration deadline);

  // Calls `heard` on the client's thread for each event that is published from now on.
  void listen(std::function<void(const Event&)> heard);
  // Reads the events of the log after `query.since`, page after page, and when all are read waits
  // for more, until `heard` returns false. Each event comes once and in order, whichever heads
  // answer; once the first page was there, the heads may be away for any time. Fails with what
  // kept the first page away, or when events are gone that should come next (`expired`).
  Task<Result<void>> follow(ReadEvents query, std::function<bool(const ReadEventsReply&)> heard);
  Task<Result<void>> follow(ReadChanges query, std::function<bool(const ReadEventsReply&)> heard);
  Task<Result<FindEntryReply>> find_entry(FindEntry request);

  // Agents and who may join (agents.h).
  Task<Result<AgentList>> agents();
  Task<Result<CreateNodeReply>> create_node(std::string host, CreateNode request);
  Task<Result<AddJoinTokenReply>> add_join_token(AddJoinToken request);
  Task<Result<SetJoinRuleReply>> set_join_rule(JoinRule rule);
  Task<Result<JoinTokenList>> join_tokens();

  // Locks (messages/locks.h). Of rename and remove: exclusive, on all that they touch; of copy, on
  // the target.
  Task<Result<RenameReply>> rename(Rename request, LockOptions lock);
  Task<Result<RemoveReply>> remove(Remove request, LockOptions lock);
  Task<Result<CopyFileReply>> copy(CopyFile request, LockOptions lock);
  // Copies up to kCopiesPerCommitMax files in one step: all or, when one cannot be copied, none. Of
  // locks it only asks whether another has one, as put_small() does.
  Task<Result<CopyFilesReply>> copy_files(CopyFiles request, LockOptions lock);
  Task<Result<LockList>> list_locks(ListLocks request);
  Task<Result<ReleaseLockReply>> break_lock(LockId lock);
  Task<Result<ReleaseLockReply>> release_lock(LockId lock, std::string owner);
  Locks& locks();

  // Users (users.h). Whoever got a ticket by one of these uses it with set_ticket().
  void set_ticket(std::string ticket);
  // By the ticket. Without one, the client acts as an administrator where the cluster lets it.
  bool is_administrator() const;
  // Makes the home of a user who just signed up, and is logged in; returns its path. `exists` when
  // there is something of that name.
  Task<Result<std::string>> make_home(std::string user);
  // The same by an administrator for another user. A home that the user owns already is no error.
  Task<Result<std::string>> give_home(UserView user);
  Task<Result<TicketReply>> sign_up(SignUp request);
  Task<Result<TicketReply>> log_in(LogIn request);
  Task<Result<TicketReply>> renew_ticket();
  Task<Result<TicketReply>> change_password(ChangePassword request);
  Task<Result<TicketReply>> add_service_token(AddServiceToken request);
  Task<Result<LogOutReply>> log_out(bool everywhere);
  Task<Result<LogOutReply>> end_session(uint64_t session);
  Task<Result<RotateTicketKeyReply>> rotate_ticket_key(bool at_once);
  Task<Result<RotateGrantKeyReply>> rotate_grant_key();
  Task<Result<SessionList>> sessions(ListSessions request);
  Task<Result<UserReply>> add_user(AddUser request);
  Task<Result<UserReply>> change_user(ChangeUser request);
  Task<Result<UserReply>> remove_user(std::string user);
  Task<Result<UserList>> users(ListUsers request);
  Task<Result<UserNames>> user_names(GetUserNames request, Duration deadline = Duration::zero());
  Task<Result<SetSignUpReply>> set_sign_up(bool open);
  // A page of the events of the lock actor's log.
  Task<Result<ReadEventsReply>> audit(ReadEvents request);
  Task<Result<ReadEventsReply>> read_events(ReadEvents request);  // likewise of the monitor's

  // For flows of the owner (Session, tests): run until done, ended with the client.
  TaskScope& scope();
  Bus& bus();
  Calls& calls();
  Workbench workbench();                             // transfer.h
  Task<Result<void>> ask(const Question& question);  // for the functions of ask.h

 private:
  struct State;
  std::unique_ptr<State> state_;
};

// "/home/ada"
std::string home_of(const std::string& user);

// The starting assignment of `blocks` blocks to `streams` streams: contiguous, sizes differ by at
// most one, the larger first (18 over 4: 5, 5, 4, 4). Element i is the first block of stream i;
// one more element is the end.
std::vector<uint32_t> even_plan(uint32_t blocks, uint32_t streams);

}  // namespace dfs
