#include "actors/replica/install.h"

#include <memory>
#include <string>

#include "actors/replica/install_marker.h"

namespace dfs {

namespace {

constexpr Duration kInstallRetry = std::chrono::seconds(1);
constexpr Duration kRoomRetry = std::chrono::milliseconds(200);

}  // namespace

void SnapshotInstaller::start_install() {
  if (installation_.replacing || installation_.fetched) return;
  auto offer = seat_.core().take_install();
  if (!offer) return;
  if (seat_.now() < install_after_ || seat_.leaving() || installation_.fetch) {
    return seat_.core().install_failed();
  }
  installation_.mending = false;
  start_fetch(std::move(*offer));
}

void SnapshotInstaller::consider_table(InstallSnapshot offer) {
  if (offer.to != seat_.id() || offer.term != seat_.core().term()) return;
  if (seat_.core().has_given_up()) return;  // its log goes too
  world_.health.await_snapshot();
  if (installation_.fetch || installation_.replacing || seat_.now() < install_after_ ||
      seat_.leaving()) {
    return;
  }
  if (offer.index < world_.applied.index() || offer.index > seat_.core().commit()) return;
  if (seat_.core().log().term_at(offer.index) != offer.index_term) return;
  installation_.mending = true;
  start_fetch(std::move(offer));
}

void SnapshotInstaller::drop_fetch() {
  if (installation_.replacing) return;
  installation_.fetch.reset();
  installation_.fetched = false;
}

void SnapshotInstaller::start_fetch(InstallSnapshot offer) {
  SnapshotFetch::Settings fetch_settings;
  fetch_settings.directory = tools_.snapshots + "/received-" + std::to_string(offer.snapshot);
  fetch_settings.link = [this, from = offer.from] {
    return tools_.peers.link(from, seat_.core().members());
  };
  fetch_settings.to = tools_.peers.address(offer.from);
  fetch_settings.has_other_source = [this, from = offer.from] {
    const MemberId leader = seat_.core().leader();
    return leader != 0 && leader != from;
  };
  fetch_settings.parts_in_flight = tools_.settings.snapshot_parts_in_flight;
  fetch_settings.part_bytes = tools_.settings.snapshot_part_bytes;
  tools_.bus.log(Level::info, "fetching a snapshot",
                 {{"index", offer.index}, {"from", offer.from}});
  installation_.fetch = std::make_unique<SnapshotFetch>(
      tools_.bus, tools_.calls, tools_.disk, std::move(offer), std::move(fetch_settings));
  installation_.fetch->start([this, weak = tools_.loop.weak_from_this()](Result<void> outcome) {
    if (const auto alive = weak.lock(); alive && seat_.running()) fetched(std::move(outcome));
  });
}

void SnapshotInstaller::fetched(Result<void> outcome) {
  if (!outcome) {
    const auto alive = tools_.loop.shared_from_this();
    if (outcome.code() == Code::no_space) make_room_for(installation_.fetch->bytes());
    if (seat_.running()) give_up_install(outcome.error());
    return;
  }
  installation_.fetched = true;
  install();
}

// A snapshot did not fit beside the table. That table is damaged or outdated, and the leader has a
// better one. So it goes, if the snapshot fits then.
void SnapshotInstaller::make_room_for(uint64_t snapshot_bytes) {
  if (!world_.space.fits_only_without_table(snapshot_bytes) || !world_.applied.members_copied()) {
    return;
  }
  if (!seat_.others_vote() || seat_.core().role() != raft::Role::follower) return;
  if (world_.table_is_used() || seat_.core().has_given_up()) return;
  world_.health.table_failed(
      {Code::corrupt, "the table was removed to make room for the table of the leader"});
  if (!seat_.running()) return;
  installation_.replacing = true;
  world_.space.table_removed();
  auto outcome = std::make_shared<Result<void>>();
  tools_.jobs.run(
      [outcome, &disk = tools_.disk, &table = tools_.table] { *outcome = table.discard(disk); },
      [this, outcome] {
        installation_.replacing = false;
        if (!seat_.running()) return tools_.loop.close_when_idle();
        if (!*outcome) return tools_.loop.fail(outcome->error());
        tools_.loop.pump();
      });
}

// The table and the log are replaced while nobody else uses them.
void SnapshotInstaller::install() {
  if (!installation_.fetched || installation_.replacing || !seat_.running()) return;
  if (installation_.mending) return mend();
  const InstallSnapshot& snapshot = installation_.fetch->offer();
  if (seat_.core().commit() >= snapshot.index && !seat_.core().has_given_up()) {
    return give_up_install({Code::conflict, "the log brought what the snapshot has"});
  }
  if (world_.writer.saving() || world_.table_is_used() || !tools_.log.idle()) return;
  installation_.replacing = true;
  world_.staleness.forget_all();
  world_.applied.forget_copy();
  replace_table();
}

void SnapshotInstaller::replace_table() {
  struct Job {
    Result<void> outcome;
    bool intact = false;
  };
  auto job = std::make_shared<Job>();
  tools_.log.run(
      [job, &disk = tools_.disk, &table = tools_.table, snapshots = tools_.snapshots,
       snapshot = installation_.fetch->offer(), directory = installation_.fetch->directory(),
       home = tools_.settings.directory, copies = tools_.settings.starts_without_table,
       given_up = seat_.core().has_given_up()](LogStore& store) {
        // The new log will not tell how the members have changed since the copy.
        if (copies) job->outcome = remove_members_copy(disk, home);
        if (!job->outcome) return;
        job->outcome = install_snapshot(disk, table, store, snapshots, directory, snapshot,
                                        given_up, job->intact);
      },
      [this, job] {
        if (!seat_.running()) {
          installation_.replacing = false;
          return tools_.loop.close_when_idle();
        }
        if (!job->outcome && job->intact) {
          installation_.replacing = false;
          return give_up_install(job->outcome.error());
        }
        if (job->outcome.code() == Code::no_space) {
          // There is no way back. Nothing else happens to this member until there is room.
          tools_.bus.log(Level::error, "no space for the log",
                         {{"why", job->outcome.error().text}});
          tools_.jobs.after(kRoomRetry, [this] {
            if (seat_.running()) return replace_table();
            installation_.replacing = false;
            tools_.loop.close_when_idle();
          });
          return;
        }
        installed(job->outcome);
      });
}

// The log has the snapshot's entry, so a crash leaves a table that fits it, the old or the new.
void SnapshotInstaller::mend() {
  if (world_.table_is_used()) return;
  if (world_.applied.index() > installation_.fetch->offer().index) {
    return give_up_install({Code::conflict, "the table has more than the snapshot"});
  }
  installation_.replacing = true;
  auto outcome = std::make_shared<Result<void>>();
  tools_.jobs.run(
      [outcome, &disk = tools_.disk, &table = tools_.table,
       directory = installation_.fetch->directory()] { *outcome = table.restore(disk, directory); },
      [this, outcome] {
        const Code code = outcome->code();
        const bool intact = code == Code::corrupt || code == Code::no_space;
        if (seat_.running() && !intact) return installed(*outcome);
        installation_.replacing = false;
        if (!seat_.running()) return tools_.loop.close_when_idle();
        give_up_install(outcome->error());
      });
}

void SnapshotInstaller::installed(Result<void> outcome) {
  const auto alive = tools_.loop.shared_from_this();
  installation_.replacing = false;
  if (!outcome) return tools_.loop.fail(outcome.error());
  const InstallSnapshot snapshot = installation_.fetch->offer();
  installation_.fetch.reset();
  installation_.fetched = false;
  Result<void> loaded = world_.applied.load();
  if (loaded && (world_.applied.index() != snapshot.index ||
                 world_.applied.row().term != snapshot.index_term)) {
    return tools_.loop.fail({Code::corrupt, "the snapshot is not of the entry that was said"});
  }
  if (loaded) loaded = tools_.machine.loaded(tools_.table);
  if (!loaded) {
    // The leader's files have rotted. The next snapshot must not be older than the log.
    world_.applied.assume({snapshot.index, snapshot.index_term, snapshot.time_ms, 0},
                          snapshot.members);
  }
  const bool was_damaged = world_.health.table_replaced();
  world_.table_replaced();
  world_.space.set_table_full(false);
  world_.trimmer.set_flush_wanted(false);
  world_.space.tell_room();
  installation_.mending ? seat_.core().applied(snapshot.index)
                        : seat_.core().installed(seat_.now(), snapshot);
  world_.applied.copy_members();
  if (!loaded) {
    world_.health.table_failed(loaded.error());
    return tools_.loop.pump();
  }
  tools_.bus.log(Level::info, "snapshot installed",
                 {{"index", world_.applied.index()}, {"from", snapshot.from}});
  if (was_damaged && tools_.watcher.damaged) tools_.watcher.damaged({});
  if (seat_.running() && tools_.watcher.restored) tools_.watcher.restored();
  if (seat_.running() && tools_.watcher.members_changed) tools_.watcher.members_changed();
  tools_.loop.pump();
}

void SnapshotInstaller::give_up_install(const Error& why) {
  tools_.bus.log(Level::warn, "snapshot not installed",
                 {{"why", why.text}, {"index", installation_.fetch->offer().index}});
  auto removed = std::make_shared<Result<void>>();
  tools_.jobs.run(
      [removed, &disk = tools_.disk, directory = installation_.fetch->directory()] {
        *removed = disk.remove_tree(directory);
      },
      [] {});
  installation_.fetch.reset();
  installation_.fetched = false;
  install_after_ = seat_.now() + kInstallRetry;
  if (!installation_.mending) seat_.core().install_failed();
  tools_.loop.pump();
}

}  // namespace dfs
