#include "actors/storage/storage.h"

#include <algorithm>

#include "actors/common/disk_hang.h"
#include "actors/common/examination.h"
#include "actors/common/node_probe.h"
#include "actors/storage/archive_desk.h"
#include "actors/storage/copies.h"
#include "actors/storage/deletion_prover.h"
#include "actors/storage/disk_desk.h"
#include "actors/storage/disk_watch.h"
#include "actors/storage/filler.h"
#include "actors/storage/grant_checker.h"
#include "actors/storage/membership.h"
#include "actors/storage/pacer.h"
#include "actors/storage/pool_memory.h"
#include "actors/storage/probe_desk.h"
#include "actors/storage/reclaimer.h"
#include "actors/storage/scrubber.h"
#include "actors/storage/uploads.h"
#include "actors/storage/verifier.h"
#include "actors/storage/volumes.h"
#include "actors/storage/whole_reads.h"
#include "actors/storage/whole_writes.h"
#include "messages/cluster.h"
#include "messages/events.h"
#include "messages/grant_keys.h"
#include "messages/rebuild.h"
#include "messages/users.h"

namespace dfs {

using storage::RecoveryReport;
using storage::VolumesStats;

namespace {

// Leaves the owner time to join the threads within its two seconds.
constexpr Duration kStopMax = std::chrono::milliseconds(1500);

// Answers that this node waits for; they may come too late.
constexpr Type kReplies[] = {Type::Error,
                             Pong::kType,
                             WriteBlockReply::kType,
                             PartUnderWay::kType,
                             JoinReply::kType,
                             ClusterMap::kType,
                             ReadBlockReply::kType,
                             ListBlocksReply::kType,
                             DigestList::kType,
                             CheckCopiesReply::kType,
                             HintList::kType,
                             ConfirmSurplusReply::kType,
                             JudgeBlocksReply::kType,
                             GrantKeys::kType,
                             ServerDuty::kType,
                             HeadKeys::kType};

bool is_reply(Type type) {
  return std::ranges::find(kReplies, type) != std::end(kReplies);
}

// A grant or a secret decides on these, or nothing: all else is the inside of this node.
bool is_for_anybody(Type type) {
  return type == Type::WriteBlock || type == Type::ReadBlock || type == Type::AbortBlock ||
         type == Type::Ping || type == ProbeDisk::kType;
}

// What the living cluster must not get from a node that is held (timeline_guard.h).
bool is_about_blocks(Type type) {
  constexpr Type kTypes[] = {Type::WriteBlock, Type::ReadBlock,   Type::ListBlocks,
                             Type::GetDigests, Type::CheckCopies, Type::ReadHints,
                             Type::FillGroup,  Type::FreeBlocks};
  return std::ranges::contains(kTypes, type);
}

bool is_of_archive(Type type) {
  return type >= Type::ListArchive && type <= Type::DropArchive;
}

storage::BlockStoreSettings store_settings(const StorageSettings& settings, size_t directories) {
  storage::BlockStoreSettings out;
  out.segment_bytes = settings.segment_bytes;
  out.capacity_bytes = (settings.capacity_bytes + directories - 1) / directories;
  out.full_percent = settings.full_percent;
  out.reuse_period = settings.reuse_period;
  return out;
}

storage::MembershipSettings membership_settings(const std::vector<storage::Directory>& directories,
                                                const StorageSettings& settings) {
  storage::MembershipSettings out;
  for (const storage::Directory& directory : directories) {
    out.directories.push_back(directory.path);
    if (directory.index == nullptr) out.unusable.insert(directory.path);
  }
  out.host = settings.host;
  out.rack = settings.rack;
  out.heartbeat_period = settings.heartbeat_period;
  out.token = settings.join_token;
  out.read_token = settings.read_join_token;
  out.key = settings.key;
  out.refused = settings.refused;
  out.random_bytes = settings.random_bytes;
  return out;
}

storage::ScrubSettings scrub_settings(const StorageSettings& settings) {
  storage::ScrubSettings out;
  out.period = settings.scrub_period;
  out.bytes_per_second = settings.scrub_bytes_per_second;
  return out;
}

}  // namespace

struct Storage::State {
  State(Bus& b, Disk& disk, const std::vector<storage::Directory>& directories,
        const StorageSettings& s)
      : bus(b),
        settings(s),
        calls(b),
        store(b, disk, directories, store_settings(s, directories.size()),
              [this](std::string topic, std::map<std::string, std::string> fields) {
                publish(std::move(topic), std::move(fields));
              }),
        membership(
            b, calls, disk, membership_settings(directories, s),
            [this](Heartbeat& heartbeat) { vitals(heartbeat); }, [this] { joined(); }),
        grant_checker(b, membership, s.ticket_trust),
        archive(
            b, calls, disk, membership, [this] { return store.usable_paths(); }, s.key,
            s.random_bytes(kArchiveSecretBytesMax)),
        uploads(
            b, calls, store, membership.pack_keys(),
            {.writes_max = s.writes_max,
             .memory_bytes_max = s.memory_bytes_max,
             .upload_idle_max = s.upload_idle_max,
             .forward_deadline = s.forward_deadline},
            [this](GroupId group, Epoch epoch) { return admit(group, epoch); },
            [this](const ChainNode& next) {
              return membership.check_place(next.node, next.endpoint);
            }),
        pools(b, disk, store, membership),
        pacer(b),
        verifier(b, store, pacer),
        copies(
            b, store, membership, pacer, verifier,
            [this](const std::string& by, const BlockView& block) { filler.offered(by, block); }),
        filler(b, calls, store, membership, pacer,
               {.fills_max = s.fills_max, .memory_bytes_max = s.fill_memory_bytes_max},
               [this](GroupId group) { return reclaimer.removing(group); }),
        prover(b, calls, membership, verifier),
        reclaimer(b, store, membership, prover, pacer,
                  {.period = s.reclaim_period, .grace = s.reclaim_grace},
                  [this](std::string topic, std::map<std::string, std::string> fields) {
                    publish(std::move(topic), std::move(fields));
                  }),
        scrubber(
            b, store, scrub_settings(s),
            [this](std::string topic, std::map<std::string, std::string> fields) {
              publish(std::move(topic), std::move(fields));
            },
            [this] { return pacer.busy(); }),
        drain(b, store, membership, archive, pacer),
        disks(b, disk, store, membership, drain, s.server.request != nullptr),
        disk_watch(b, disk, store, s.disk_trial_period),
        probe_desk(b, disk, store, disk_watch,
                   s.server.joined ? s.random_bytes(kProbeBytesMax) : "") {
    calls.set_pass([this] { return membership.pass(); });
    store.place_by([this](GroupId group) { return membership.class_of(group); });
    membership.hold_by([this] { return archive.is_held(); });
    prover.ask_only([this] { return archive.is_held() ? std::string() : own_head(); });
    filler.distrust_below([this] { return archive.mark().foreign_below; });
    // Old writes end first: who asks from here on is told that this node knows the map.
    membership.on_map([this] { uploads.map_changed(); });
    membership.on_map([this] { prover.map_changed(); });
    membership.on_map([this] { reclaimer.map_changed(); });
    membership.on_map([this] { filler.map_changed(); });
    membership.on_map([this] { pools.map_changed(); });
  }

  ~State() { bus.cancel(stop_timer); }

  // While one head alone decides, another leader can only be of another timeline.
  std::string own_head() const {
    const MemberId only = archive.mark().only_voter;
    return only == 0 ? "monitor" : "monitor/" + std::to_string(only);
  }

  // Only the map tells which directories a block may go to.
  Result<void> admit(GroupId group, Epoch epoch) {
    DFS_CHECK(membership.admit(group, epoch));
    const GroupView* const known = membership.group(group);
    if (!store.has_several_classes() || (known != nullptr && known->epoch >= epoch)) return {};
    return Error{Code::busy, "this node does not know that map yet; ask again in a moment", {}, 20};
  }

  void open(std::function<void(Result<void>)> ready) {
    membership.open([this, ready = std::move(ready)](Result<void> opened) {
      if (!opened) return ready(opened);
      const storage::OpenDirectories& directories = membership.directories();
      for (const auto& [path, error] : directories.failures) store.exclude(path, error);
      for (const std::string& path : directories.gone) store.note_gone(path);
      for (size_t number = 0; number < store.size(); ++number) {
        store.set_draining(number, directories.draining.contains(store.path(number)));
        store.set_removed(number, directories.removed.contains(store.path(number)));
      }
      store.open(membership.identity().cluster, [this, ready](Result<RecoveryReport> report) {
        if (!report) return ready(report.error());
        log(*report);
        // A node that was here before knows its number while it joins again; its receipts name it.
        // It serves at once where no grants are needed. Where they are it does when it has joined,
        // for only a head that leads tells their key.
        uploads.set_node(membership.identity().node);
        if (!membership.identity().cluster.empty()) grant_checker.begin();
        is_open = true;
        scrubber.begin();
        disk_watch.begin();
        archive.begin();
        pools.begin();
        begin_drains();
        ready({});
        membership.join();
      });
    });
  }

  void begin_drains() {
    for (size_t number = 0; number < store.size(); ++number) {
      if (store.is_draining(number)) drain.begin(number);
      if (!store.is_removed(number)) continue;
      bus.log(Level::warn, "this data directory was removed, and stays unused; start without it",
              {{"directory", store.path(number)}});
    }
  }

  void log(const RecoveryReport& report) {
    const bool loss = report.segments_missing + report.lost + report.unreadable != 0;
    bus.log(loss ? Level::error : Level::info, "storage recovered",
            {{"segments", report.segments},
             {"blocks", report.blocks},
             {"bytes", report.bytes},
             {"scanned_bytes", report.scanned_bytes},
             {"found", report.found},
             {"dropped", report.dropped},
             {"frees_finished", report.frees_finished},
             {"segments_removed", report.segments_removed},
             {"segments_missing", report.segments_missing},
             {"bad", report.bad},
             {"lost", report.lost}});
    if (report.dropped + report.segments_missing + report.lost + report.unreadable == 0) return;
    publish("storage-recovered", {{"found", std::to_string(report.found)},
                                  {"dropped", std::to_string(report.dropped)},
                                  {"segments_missing", std::to_string(report.segments_missing)},
                                  {"blocks_lost", std::to_string(report.lost)},
                                  {"unreadable", std::to_string(report.unreadable)}});
  }

  void joined() {
    store.set_cluster(membership.identity().cluster);
    uploads.set_node(membership.identity().node);
    grant_checker.begin();
    if (!is_stopping) reclaimer.begin();
    if (!is_stopping && settings.probes) probe.begin();
    if (settings.server.joined)
      settings.server.joined({bus.endpoint(), bus.address(), probe_desk.secret()});
    if (settings.server.request && duty.size() == 0) {
      duty.spawn(storage::watch_duty(bus, calls, membership, settings.server));
    }
  }

  void vitals(Heartbeat& heartbeat) {
    if (is_open) store.refresh_space();
    const VolumesStats all = store.stats();
    const storage::BlockStoreStats& stats = all.sum;
    heartbeat.blocks_bad = stats.bad;
    heartbeat.blocks_stranded = reclaimer.blocks_stranded();
    heartbeat.directories = all.directories;
    heartbeat.directories_failed = all.failed;
    heartbeat.losses = store.losses();
    heartbeat.total_bytes = stats.total_bytes;
    heartbeat.used_bytes = stats.used_bytes;
    heartbeat.kept = stats.kept;
    heartbeat.classes = all.classes;
    heartbeat.blocks = stats.blocks;
    heartbeat.jobs_queued = stats.jobs;
    heartbeat.bytes_written = stats.bytes_written;
    heartbeat.bytes_read = stats.bytes_read;
    heartbeat.accepts_writes = stats.accepts_writes && !is_stopping;
    heartbeat.denied = grant_checker.denied();
    heartbeat.jobs = {scrubber.job(), reclaimer.job()};
    if (const std::optional<NodeJob> job = drain.job()) heartbeat.jobs.push_back(*job);
    if (disk_watch.any_hangs()) heartbeat.jobs.push_back({kHangingDiskJob, "waiting"});
    if (disk_watch.any_is_slow()) heartbeat.jobs.push_back({kSlowDiskJob, "waiting"});
    heartbeat.unreached = probe.unreached();
    heartbeat.version = settings.version;
    heartbeat.uptime_ms =
        static_cast<uint64_t>((bus.now() - started) / std::chrono::milliseconds(1));
    for (size_t number = 0; is_open && number < store.size(); ++number) {
      if (!store.is_removed(number)) heartbeat.disks.push_back(disk_of(number));
    }
    if (settings.server.closed_door) heartbeat.closed_door = settings.server.closed_door();
    heartbeat.probe_failure = disk_watch.failed_trial();
  }

  MachineDisk disk_of(size_t number) {
    const NodeDisk view = disks.view_of(number);
    const char* state = view.state == DiskState::in_use ? "ok" : "draining";
    if (disk_watch.is_slow(number)) state = "slow";
    if (disk_watch.hangs(number)) state = "hanging";
    if (view.state == DiskState::failed) state = "failed";
    return {membership.identity().node,
            view.path.substr(0, kNameBytesMax),
            state,
            view.disk_class,
            view.total_bytes,
            view.used_bytes};
  }

  void publish(std::string topic, std::map<std::string, std::string> fields) {
    Event event;
    event.topic = topic;
    event.time_ms = bus.wall_ms();
    event.actor = bus.address();
    event.fields = std::move(fields);
    event.fields["node"] = std::to_string(membership.identity().node);
    bus.publish(kEventTopic + topic, envelope_of(event));
  }

  // Block by block, what a grant is for.
  template <Request R>
  bool is_granted(const Envelope& request, const R& wanted, BlockRight right,
                  std::optional<uint32_t>* uid = nullptr) {
    const auto granted = grant_checker.check_block(wanted.object, right, wanted.grant);
    if (!granted) refuse(request, granted.error());
    if (granted && uid != nullptr) *uid = *granted;
    return granted.ok();
  }
  void on(const Envelope& request, const WriteBlock& part) {
    std::optional<uint32_t> uid;
    if (!is_granted(request, part, BlockRight::write, &uid)) return;
    pacer.foreground();
    if (is_whole_band(part.group)) return whole_writes.on(request, part, uid);
    prover.touch(part.group, part.object);
    uploads.on(request, part, uid);
  }
  void on(const Envelope& request, const AbortBlock& abort) {
    if (!is_granted(request, abort, BlockRight::write)) return;
    is_whole_band(abort.group) ? whole_writes.on(request, abort) : uploads.on(request, abort);
  }
  void on(const Envelope& request, const ReadBlock& read) {
    if (!is_granted(request, read, BlockRight::read)) return;
    is_whole_band(read.group) ? whole_reads.on(request, read) : copies.on(request, read);
  }
  void on(const Envelope& request, const ListBlocks& list) { copies.on(request, list); }
  void on(const Envelope& request, const GetDigests& wanted) {
    // Until its Join, the heads may call this node complete although its disks are old.
    if (!membership.joined() && request.header.from.starts_with("storage/")) {
      return refuse(request, {Code::unavailable, "this node has not joined yet", {}, 100});
    }
    copies.on(request, wanted);
  }
  void on(const Envelope& request, const CheckCopies& check) { copies.on(request, check); }
  void on(const Envelope& request, const ReadHints& wanted) {
    copies.on(request, wanted, wanted.pools ? pools.hints() : std::vector<PoolHint>());
  }

  void on(const Envelope& request, const FillGroup& wanted) {
    if (is_stopping) return refuse(request, {Code::stopping, "this node is shutting down"});
    prover.touch(wanted.group, 0);
    filler.on(request, wanted);
  }

  void on(const Envelope& request, const FreeBlocks& wanted) { reclaimer.on(request, wanted); }

  void on(const Envelope& request, const LeaveTimeline& wanted) {
    if (wanted.head != archive.mark().only_voter || is_stopping)
      return refuse(request, {is_stopping ? Code::stopping : Code::conflict,
                              "this node does not follow that head"});
    if (!archive.is_held())
      return refuse(request, {Code::busy, "this node has not heard of the loss"});
    if (wanted.is_last) return archive.leave_timeline(request, wanted.foreign_below);
    reclaimer.remove_foreign(
        wanted.objects, [this, origin = origin_of(request)](Result<void> done) {
          (void)bus.reply(done ? reply_to(origin, RescueNoted()) : reply_to(origin, done.error()));
        });
  }

  void on(const Envelope& request, const ControlScrub& wanted) {
    ScrubStatus status = scrubber.control(wanted.action);
    status.node = membership.identity().node;
    (void)bus.reply(reply_to(request, status));
  }

  void on(const Envelope& request, const ControlDisk& wanted) {
    if (is_stopping) return refuse(request, {Code::stopping, "this node is shutting down"});
    disks.on(request, wanted);
  }

  void on(const Envelope& request, const ExamineMachine& wanted) {
    answer_examination(bus, settings.examiner, request, wanted);
  }

  void on(const Envelope& request, const ProbeDisk& wanted) {
    if (is_stopping) return refuse(request, {Code::stopping, "this node is shutting down"});
    if (const auto taken = probe_desk.take(request, wanted); !taken) refuse(request, taken.error());
  }

  void on(const Envelope& request, const Ping& ping) {
    (void)bus.reply(reply_to(request, Pong{ping.nonce, bus.address()}));
  }

  // An only voter from the past may have answered the Join. The cluster would then not know of this
  // start, and would take the blocks of this node for complete.
  void hear_mark(const Envelope& envelope) {
    archive.observe(envelope);
    if (joined_by.empty() || membership.is_joining() || archive.is_held()) return;
    const Result<HeadsMark> mark = reply_as<HeadsMark>(envelope);
    if (!mark || mark->only_voter != 0 || mark->reign != archive.mark().reign) return;
    if (std::exchange(joined_by, {}) != envelope.header.from)
      membership.join_again("another head leads than that which let this node in", false);
  }

  void receive(Envelope& envelope) {
    if (envelope.header.type == Type::JoinReply) joined_by = envelope.header.from;
    if (calls.receive(envelope) || envelope.header.type == Type::Pong) return;
    if (!is_open) return refuse(envelope, {Code::unavailable, "this node is starting", {}, 100});
    if (const std::string& to = envelope.header.to; is_another_node(to)) {
      return refuse(envelope, {Code::unavailable, to + " is gone: another node has its endpoint"});
    }
    if (archive.is_held() && is_about_blocks(envelope.header.type) &&
        (envelope.header.type != Type::ReadBlock || envelope.header.from != own_head())) {
      return refuse(
          envelope,
          {Code::unavailable, "a head rescues files from this node; ask another", {}, 250});
    }
    if (!is_for_anybody(envelope.header.type) && !archive.shows_secret(envelope)) {
      if (is_reply(envelope.header.type)) return;  // a late one is no attempt to get in
      const Result<void> allowed = grant_checker.check_inside(envelope);
      if (!allowed) return refuse(envelope, allowed.error());
    }
    const auto handled =
        is_of_archive(envelope.header.type)
            ? dispatch<ListArchive, ReadArchive, WriteArchive, DropArchive>(archive, envelope)
            : dispatch<WriteBlock, ReadBlock, AbortBlock, ListBlocks, GetDigests, CheckCopies,
                       ReadHints, FillGroup, ControlScrub, ControlDisk, FreeBlocks, ExamineMachine,
                       ProbeDisk, LeaveTimeline, Ping>(*this, envelope);
    if (!handled) refuse(envelope, handled.error());
  }

  // A node with a new disk has a new number, and often the endpoint of the old node. If it answered
  // for both, proofs and repairs would count its copies twice.
  bool is_another_node(const std::string& address) const {
    return address.starts_with("storage/") && address != bus.address() &&
           address != "storage/" + std::to_string(membership.identity().node);
  }

  // Late replies and one-way news carry no wish for an answer; an answer to an error would be
  // answered by an error, for ever.
  void refuse(const Envelope& envelope, const Error& error) {
    if (is_reply(envelope.header.type) || envelope.header.request == 0) return;
    (void)bus.reply(reply_to(envelope, error));
  }

  void stop(std::function<void()> stopped) {
    is_stopping = true;
    duty.clear();
    whole_reads.stop();
    whole_writes.stop();
    disks.stop();
    disk_watch.stop();
    probe_desk.stop();
    drain.stop();
    probe.stop();
    filler.stop();
    reclaimer.stop();
    archive.stop();
    pools.stop();
    if (!is_open) return stopped();
    scrubber.stop();
    const auto flush = [this, stopped = std::move(stopped), begun = std::make_shared<bool>()] {
      if (std::exchange(*begun, true)) return;
      store.flush(stopped);
    };
    stop_timer = bus.after(kStopMax, flush);
    uploads.stop(flush);
  }

  Bus& bus;
  const StorageSettings settings;
  Calls calls;
  storage::Volumes store;
  storage::Membership membership;
  storage::GrantChecker grant_checker;
  storage::ArchiveDesk archive;
  storage::Uploads uploads;
  storage::PoolMemory pools;
  storage::Pacer pacer;
  storage::Verifier verifier;
  storage::Copies copies;
  storage::Filler filler;
  storage::DeletionProver prover;
  storage::Reclaimer reclaimer;
  storage::Scrubber scrubber;
  BandStore bands{bus, calls, settings.random_bytes};
  storage::WholeReads whole_reads{bus, store, membership, bands};
  storage::WholeWrites whole_writes{bus, membership, bands, settings.upload_idle_max};
  storage::DiskDrain drain;
  storage::DiskDesk disks;
  storage::DiskWatch disk_watch;
  storage::ProbeDesk probe_desk;
  NodeProbe probe{bus, calls,
                  [this] { return neighbours_of(membership.map(), membership.identity().node); }};
  const Instant started = bus.now();
  bool is_open = false;
  std::string joined_by;  // a head, until a leader with other voters is heard
  bool is_stopping = false;
  Bus::TimerId stop_timer = 0;
  TaskScope duty;  // last: its flow uses the above
};

Storage::Storage(Bus& bus, Disk& disk, Table& index, StorageSettings settings)
    : Storage(bus, disk, {{settings.directory, &index, std::nullopt}}, settings) {}

Storage::Storage(Bus& bus, Disk& disk, std::vector<storage::Directory> directories,
                 StorageSettings settings)
    : state_(std::make_unique<State>(bus, disk, directories, settings)) {}

Storage::~Storage() = default;

void Storage::start(std::function<void(Result<void>)> ready) {
  state_->open(std::move(ready));
}

void Storage::receive(Envelope envelope) {
  state_->receive(envelope);
}

void Storage::observe(const std::string& topic, Envelope envelope) {
  if (topic == kTicketsTopic) return state_->grant_checker.observe(envelope);
  if (topic == kHeadsMarkTopic) return state_->hear_mark(envelope);
  state_->membership.observe(topic, envelope);
}

void Storage::link_down(const Link& link) {
  state_->calls.link_down(link);
  state_->uploads.link_down(link);
  state_->whole_writes.link_down(link);
}

void Storage::stop(std::function<void()> stopped) {
  state_->stop(std::move(stopped));
}

}  // namespace dfs
