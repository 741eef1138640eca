#include "actors/monitor/reign.h"

#include <utility>

namespace dfs {

Reign::Reign(const World& world)
    : create_timer(world.head.bus),
      regrouping(
          world.head, [this] { return uploads.any(); },
          [this](const Result<Outcome>& outcome) {
            outcome ? uploads.retry_waiting_plans() : uploads.refuse_waiting_plans(outcome.error());
          }),
      growth(world.head, [this] { jobs.spread(); }),
      nodes(world.head, world.members, world.grants, regrouping,
            {[this, watch_ailments = world.watch_ailments] {
               watch_ailments();
               head_keeper.look();
               if (repairs) growth.look();
             },
             [this] {
               if (repairs) repairs->give_up_nodes();
             }}),
      space(world.head, [this](uint64_t former_bytes) { return jobs.make_room(former_bytes); }),
      recalls(world.head, world.machine.leases(), world.machine.ways(), world.lease_counts,
              [this](MountId mount) { mounts.answer_renewal(mount); }),
      uploads(world.head, world.grants, world.pool_keys, world.machine.lock(), regrouping, space,
              recalls, growth),
      mounts(world.head, recalls, world.ask_room, world.check_queue),
      vault({world.head, world.disk, world.pack_store, world.grants, world.pool_keys, uploads,
             [this] { return jobs.is_short_of_space(); },
             [this] { return !archiving || archiving->is_outdated() || archiving->awaits_nodes(); },
             machinery_of(world.head.settings),
             [this](ObjectId lost, ChunkWindow::Gate gate) {
               return retriever.healer().heal(lost, std::move(gate));
             }}),
      retriever({world.head, world.disk, world.pack_store, world.grants, world.pool_keys, uploads,
                 vault.connection(), vault.fetcher()}),
      jobs({world.head, world.pack_store, world.grants, world.pool_keys, uploads, space, mounts,
            growth, std::bind_front(&Fetcher::bring_for, &vault.fetcher())}),
      denials(world.head),
      head_keeper(world.head),
      arrivals(world.head),
      census(world.head),
      head_(world.head) {}

void Reign::begin_work() {
  archiving->begin_work();
  uploads.reserve_objects();
  regrouping.soon();
  begin_repairs();
  census.begin();
  space.begin();
  jobs.begin_work(vault.is_rehearsal());
  vault.begin(jobs.runner());
  retriever.begin(jobs.runner());
}

void Reign::begin_repairs() {
  Repairs::World world{
      head_.bus, head_.calls, head_.table, head_.cluster, head_.members, head_.settings, {}, {},
      {},        {},          {}};
  world.applied = [this] { return head_.replica.applied(); };
  world.propose = [this, in = head_.service.reigns](Command command,
                                                    std::function<void(Result<Outcome>)> done) {
    // The outcome may come when this reign has ended.
    const Service& service = head_.service;
    head_.replica.propose(std::move(command),
                          [this, &service, in, done = std::move(done)](auto outcome) {
                            if (in == service.reigns && repairs) done(std::move(outcome));
                          });
  };
  world.groups = [this] { return regrouping.groups_to_place(); };
  world.regroup = [this] { regrouping.soon(); };
  world.regrouping = [this] { return regrouping.is_pending(); };
  world.is_maintained = [this](NodeId node) {
    return head_.cluster.is_maintained(node, head_.replica.time_ms());
  };
  world.measured = std::bind_front(&PoolGrowth::measured, &growth);
  repairs = std::make_unique<Repairs>(std::move(world));
  repairs->begin();
}

void Reign::applied(const MonitorMachine::Change& change) {
  uploads.applied(change.command);
  mounts.applied(change.command);
  jobs.applied(change.command, change.events);
  vault.applied(change.command);
  retriever.applied(change.command);
  const Type type = change.command.type;
  if (type == Type::EndRebuild && !repairs && !head_.stopping) begin_work();
  if (type == Type::SetPool || type == Type::GrowPool || type == Type::SetStanding ||
      type == Type::RetirePool || type == Type::RegainShape) {
    regrouping.soon();
  }
  if (change.map_changed) nodes.map_changed();
}

void Reign::refuse_waiting(const Error& error) {
  uploads.refuse_waiting_plans(error);
  space.refuse_waiting(error);
  mounts.refuse_waiting(error);
}

void Reign::stop() {
  announcer.reset();
  repairs.reset();
  space.stop();
  archiving.reset();
  create_timer.cancel();
  regrouping.stop();
  nodes.stop();
  uploads.stop();
  recalls.stop();
  mounts.stop();
  vault.stop();
  jobs.stop();
  retriever.stop();
  census.stop();
  denials.stop();
}

}  // namespace dfs
