#include "actors/monitor/recovery/beginning.h"

#include <cstdio>
#include <map>

#include "messages/agents.h"

namespace dfs {

namespace {

std::string beginning_path(const std::string& directory) {
  return directory + "/beginning";
}

Result<Beginning> load_beginning(Disk& disk, const std::string& directory) {
  auto there = disk.exists(beginning_path(directory));
  if (!there) return there.error();
  if (!*there) return Beginning();
  auto bytes = read_file(disk, beginning_path(directory));
  if (!bytes) return bytes.error();
  auto beginning = decode<Beginning>(*bytes);
  if (!beginning) {
    return Error{Code::corrupt,
                 beginning_path(directory) +
                     " cannot be read; this head never began, so its directory may be emptied"};
  }
  return std::move(*beginning);
}

std::string random_uuid(Bus& bus) {
  char text[33];
  std::snprintf(text, sizeof text, "%016llx%016llx", static_cast<unsigned long long>(bus.random()),
                static_cast<unsigned long long>(bus.random()));
  return text;
}

Error founds_again(const std::string& directory, const Identity& identity) {
  return Error{Code::exists,
               directory + " is that of head " + std::to_string(identity.member) + " of cluster " +
                   identity.cluster +
                   "; start it without --bootstrap, or found the new cluster in an empty directory",
               {{"cluster", identity.cluster}, {"head", std::to_string(identity.member)}}};
}

constexpr Duration kNeighbourDeadline = std::chrono::milliseconds(500);

// To which clusters the brokers belong that this head was told of.
struct Neighbours {
  std::map<Link, std::string> clusters;  // of those that answered
  size_t over = 0;
  Signal step;
};

Task<void> ask_neighbour(Calls* calls, Link broker, Neighbours* neighbours) {
  CallOptions options;
  options.deadline = kNeighbourDeadline;
  const Result<Answer<GetStatus>> answer = DFS_AWAIT(
      calls->call<GetStatus>(broker, "monitor-replica", GetStatus{true}, std::move(options)));
  if (answer) neighbours->clusters.emplace(broker, answer->message.cluster);
  ++neighbours->over;
  neighbours->step.notify();
}

// All brokers at once.
Task<void> ask_neighbours(Bus* bus, Calls* calls, Neighbours* neighbours) {
  TaskScope asking;
  const std::vector<Link> brokers = bus->brokers();
  for (const Link& broker : brokers) asking.spawn(ask_neighbour(calls, broker, neighbours));
  while (neighbours->over < brokers.size()) DFS_AWAIT(neighbours->step.wait());
  // Not on the stack of the flow that is about to be destroyed.
  DFS_AWAIT(sleep(*bus, Duration::zero()));
}

Error is_not_gone(const Link& broker, const std::string& cluster) {
  return Error{
      Code::exists,
      "the broker " + broker + " answers for cluster " + cluster +
          ", so some of its heads live: a cluster is rebuilt or restored only when none of "
          "them runs. If that has happened already, start without the flag. A new head becomes "
          "part of it with --join",
      {{"cluster", cluster}, {"broker", broker}}};
}

Error is_foreign(const std::string& directory, const Identity& identity, const Link& broker,
                 const std::string& cluster) {
  return Error{Code::invalid,
               directory + " is that of head " + std::to_string(identity.member) + " of cluster " +
                   identity.cluster + ", but the broker " + broker + " belongs to cluster " +
                   cluster +
                   "; start it with brokers of its own cluster, or give it an empty directory to "
                   "join the other",
               {{"cluster", identity.cluster}, {"foreign", cluster}}};
}

Error wants_to_know(const std::string& directory) {
  return Error{
      Code::invalid,
      directory +
          " is empty. To become part of a cluster, start its head with --join and the address "
          "of a broker. If the cluster has lost all its heads, use --restore and its id. Use "
          "--bootstrap only to found a new cluster without files"};
}

}  // namespace

Task<Result<void>> HeadStart::begin() {
  DFS_AWAIT_VALUE(const bool is_founder, take_identity());
  DFS_AWAIT_OK(take_place());
  founds_ = is_founder;
  co_return Result<void>();
}

// The file `place` has the endpoint of the last start. A clone finds its original there before it
// does any harm, also when there is no other head to refuse it.
Task<Result<void>> HeadStart::take_place() {
  const std::string path = world_.settings.directory + "/place";
  const auto former = std::make_shared<std::string>();
  DFS_AWAIT_OK(run(world_.bus, [former, path, &disk = world_.disk] {
    if (auto read = read_file(disk, path)) *former = std::move(*read);
  }));
  if (*former == world_.bus.endpoint()) co_return Result<void>();
  if (!former->empty()) DFS_AWAIT_OK(world_.finder.check_former(world_.identity, *former));
  const auto written = std::make_shared<Result<void>>();
  DFS_AWAIT_OK(
      run(world_.bus, [written, path, endpoint = world_.bus.endpoint(), &disk = world_.disk] {
        *written = write_file_atomically(disk, path, endpoint);
      }));
  // A full disk must not keep the head from starting. The next start tries again.
  if (!*written) {
    world_.bus.log(Level::warn, "place not noted", {{"why", written->error().describe()}});
  }
  co_return Result<void>();
}

// True when this head founds its cluster, or was about to when it was interrupted.
Task<Result<bool>> HeadStart::take_identity() {
  if (!world_.settings.restore.empty() || !world_.settings.restore_from.empty()) {
    co_return DFS_AWAIT(restore());
  }
  struct There {
    Result<std::optional<Identity>> identity{std::optional<Identity>()};
    Result<Beginning> beginning{Beginning()};
    Result<void> whole;
  };
  const auto there = std::make_shared<There>();
  DFS_AWAIT_OK(run(world_.bus, [there, &disk = world_.disk, directory = world_.settings.directory] {
    there->identity = load_identity(disk, directory);
    there->beginning = load_beginning(disk, directory);
    there->whole = check_no_restore_began(disk, directory);
  }));
  DFS_CO_CHECK(there->whole);
  if (!there->identity) co_return there->identity.error();
  if (!there->beginning) co_return there->beginning.error();
  const Beginning unfinished = *there->beginning;
  if (*there->identity) {
    world_.identity = **there->identity;
    const bool founds = unfinished.founds && unfinished.uuid == world_.identity.uuid;
    rebuilds_ = unfinished.rebuilds;
    if (world_.settings.found && !founds)
      co_return founds_again(world_.settings.directory, world_.identity);
    DFS_AWAIT_OK(look_around());
    co_return founds;
  }
  if (world_.settings.found == world_.settings.join) {
    co_return wants_to_know(world_.settings.directory);
  }
  co_return DFS_AWAIT(world_.settings.found ? found(unfinished) : join(unfinished));
}

// A head that announced itself to the brokers of another cluster would be taken for one of its
// heads by the clients there. Brokers that do not answer are let pass: all may be starting.
Task<Result<void>> HeadStart::look_around() {
  world_.bus.set_address("head/" + world_.identity.uuid.substr(0, 16));
  Neighbours neighbours;
  DFS_AWAIT(ask_neighbours(&world_.bus, &world_.calls, &neighbours));
  for (const auto& [broker, cluster] : neighbours.clusters) {
    if (cluster.empty() || cluster == world_.identity.cluster) continue;
    co_return is_foreign(world_.settings.directory, world_.identity, broker, cluster);
  }
  co_return Result<void>();
}

// Two sets of heads with one cluster's id would each take its nodes for theirs.
Task<Result<void>> HeadStart::check_cluster_is_gone(std::string gone) {
  world_.bus.set_address("head/" + random_uuid(world_.bus).substr(0, 16));
  Neighbours neighbours;
  DFS_AWAIT(ask_neighbours(&world_.bus, &world_.calls, &neighbours));
  for (const auto& [broker, cluster] : neighbours.clusters) {
    if (cluster == gone) co_return is_not_gone(broker, cluster);
  }
  co_return Result<void>();
}

Task<Result<bool>> HeadStart::found(Beginning unfinished) {
  const bool again = unfinished.founds && !unfinished.uuid.empty();
  Beginning begun = unfinished;
  if (!again) {
    begun.founds = true;
    begun.rebuilds = !world_.settings.rebuild.empty();
    begun.cluster = begun.rebuilds ? world_.settings.rebuild : random_uuid(world_.bus);
    begun.uuid = random_uuid(world_.bus);
  }
  if (begun.rebuilds) DFS_AWAIT_OK(check_cluster_is_gone(world_.settings.rebuild));
  rebuilds_ = begun.rebuilds;
  DFS_AWAIT_OK(settle(begun, Identity{begun.cluster, 1, begun.uuid}));
  co_return true;
}

// The head is ready as soon as it can be asked. It opens its replica when the restore has loaded.
Task<Result<bool>> HeadStart::restore() {
  auto prepared =
      std::make_unique<Restorer>(world_.bus, world_.disk, world_.table, world_.calls,
                                 world_.settings, world_.machinery, random_uuid(world_.bus));
  DFS_AWAIT_VALUE(const std::string gone, prepared->prepare());
  DFS_AWAIT_OK(check_cluster_is_gone(gone));
  restorer_ = std::move(prepared);
  world_.awaits_restore();
  world_.identity = DFS_AWAIT(restorer_->serve());
  co_return false;
}

Task<Result<bool>> HeadStart::join(Beginning unfinished) {
  const bool again = !unfinished.founds && !unfinished.uuid.empty();
  const Beginning begun = again ? unfinished : Beginning{false, {}, random_uuid(world_.bus), false};
  const AddHead request{begun.uuid, world_.bus.endpoint(), world_.settings.broker,
                        world_.settings.replica.level};
  if (const char* why = request.invalid()) {
    co_return Error{Code::invalid, std::string("this head cannot join: its ") + why};
  }
  // The others will know this uuid before this head knows its number.
  DFS_AWAIT_OK(settle(begun, std::nullopt));
  world_.bus.set_address("head/" + begun.uuid.substr(0, 16));
  CallOptions options;
  options.deadline = world_.settings.join_deadline;
  const Result<Answer<AddHead>> answer =
      DFS_AWAIT(world_.calls.ask<AddHead>("monitor", request, std::move(options)));
  if (!answer) {
    Error error = answer.error();
    // It never had a number, so it has forgotten no vote.
    if (again && error.has_reason(kNodeRemoved)) co_return DFS_AWAIT(join(Beginning()));
    error.text = "this head could not join: " + error.text;
    if (error.code == Code::timeout) error.code = Code::unavailable;
    co_return error;
  }
  const AddHeadReply& reply = answer->message;
  world_.bus.log(Level::info, "joining", {{"cluster", reply.cluster}, {"head", reply.head}});
  DFS_AWAIT_OK(
      settle(Beginning(), Identity{reply.cluster, reply.head, begun.uuid, reply.incarnation}));
  co_return false;
}

// Makes durable what this head is about to become, and who it is, as far as that is known.
Task<Result<void>> HeadStart::settle(Beginning beginning, std::optional<Identity> who) {
  const auto outcome = std::make_shared<Result<void>>();
  const auto work = [beginning, who, &disk = world_.disk,
                     directory = world_.settings.directory]() -> Result<void> {
    DFS_CHECK(disk.make_directories(directory));
    if (!beginning.uuid.empty()) {
      DFS_CHECK(write_file_atomically(disk, beginning_path(directory), encode(beginning)));
    }
    if (who) DFS_CHECK(save_identity(disk, directory, *who));
    if (who && beginning.uuid.empty()) DFS_CHECK(disk.remove(beginning_path(directory)));
    return {};
  };
  DFS_AWAIT_OK(run(world_.bus, [outcome, work] { *outcome = work(); }));
  if (*outcome && who) world_.identity = *who;
  co_return *outcome;
}

Task<void> HeadStart::forget_beginning() {
  if (!std::exchange(founds_, false)) co_return;
  const auto outcome = std::make_shared<Result<void>>();
  const auto work = [outcome, &disk = world_.disk, directory = world_.settings.directory] {
    *outcome = disk.remove(beginning_path(directory));
    if (*outcome) *outcome = disk.sync_directory(directory);
  };
  const Result<void> ran = DFS_AWAIT(run(world_.bus, work));
  if (ran && *outcome) co_return;
  // The next start sees the file and the cluster, and tries again.
  world_.bus.log(Level::warn, "beginning not forgotten",
                 {{"why", (ran ? *outcome : ran).error().describe()}});
}

}  // namespace dfs
