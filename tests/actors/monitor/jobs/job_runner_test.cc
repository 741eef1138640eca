// The loop, the pause, the limit and the wait after an error, with a job that the test directs.
#include "actors/monitor/jobs/job_runner.h"

#include "actors/monitor/monitor_machine.h"
#include "tests/actors/monitor/test_monitor.h"

namespace dfs {
namespace {

struct DirectedJob final : LeaderJob {
  explicit DirectedJob(Bus& its_bus) : LeaderJob(job::kRepack), bus(its_bus) {}

  JobPace pace() const override {
    return {.rest = 60s, .retry = {1s, 4s}, .lanes_at_once = lanes_at_once};
  }
  std::vector<JobLane> lanes() const override { return its_lanes; }
  Task<Result<JobStep>> step(JobLane lane, JobGate& gate) override {
    steps.push_back(lane);
    if (bytes > 0) (void)DFS_AWAIT(gate.pass(bytes));
    if (hanging.contains(lane)) DFS_AWAIT(sleep(bus, 1h));
    if (failing.contains(lane)) co_return Error{Code::no_space, "no room"};
    if (work[lane] == 0) co_return JobStep();
    co_return JobStep{--work[lane] > 0, 2, 100};
  }

  Bus& bus;
  std::vector<JobLane> its_lanes = {0};
  size_t lanes_at_once = 1;
  uint64_t bytes = 0;  // that each step moves
  std::map<JobLane, int> work;
  std::set<JobLane> failing;
  std::set<JobLane> hanging;
  std::vector<JobLane> steps;
};

struct LeadingService final : Service {
  using Service::Service;
  bool founded() const override { return true; }
};

struct RunnerBench {
  RunnerBench() { service.leading = true; }
  void control(const TaskRow& settings) {
    Batch batch;
    batch.put(keys::task(job::kRepack.id), encode(settings));
    REQUIRE(table.write(batch, Durability::later).ok());
    runner.look_again();
  }
  TaskView view() const { return runner.tasks(true).at(0); }
  size_t steps_within(Duration time) {
    job.steps.clear();
    bus.advance(time);
    return job.steps.size();
  }

  FakeBus bus{"monitor"};
  sim::SimDisk disk;
  MemTable table;
  MonitorMachine machine{table};
  Replica replica{bus, disk, table, machine, {}};
  LeadingService service{bus, replica, table};
  Calls calls{bus};
  ClusterView cluster;
  Members members;
  MonitorSettings settings;
  bool stopping = false;
  Leadership head{bus, calls, table, replica, service, cluster, members, settings, stopping};
  DirectedJob job{bus};
  JobRunner runner{head};
};

}  // namespace

TEST_SUITE("monitor") {
  TEST_CASE("jobs: a command that meets a handover gives a warning, and a failed disk an error") {
    RunnerBench bench;
    bench.head.command_failed("DeclareDead", {Code::busy, "leadership is being handed over"});
    CHECK(bench.bus.logged.back().level == Level::warn);
    bench.head.command_failed("DeclareDead", {Code::io_error, "the disk has failed"});
    CHECK(bench.bus.logged.back().level == Level::error);
  }

  TEST_CASE("jobs: a pass takes its steps, is counted, and then rests until it is woken") {
    RunnerBench bench;
    bench.job.work[0] = 3;
    bench.runner.run(bench.job);
    CHECK(bench.runner.tasks(false).size() == 1);
    CHECK(bench.view().last_pass_ms == 0);
    CHECK(bench.steps_within(59s) == 2);
    CHECK(bench.runner.tasks(false).empty());
    CHECK(bench.view().idle);
    CHECK(bench.view().last_pass_ms > 0);
    CHECK(bench.view().deleted == 6);
    CHECK(bench.view().deleted_bytes == 300);
    CHECK(bench.steps_within(2s) == 1);
    bench.runner.wake(job::kRepack);
    CHECK(bench.job.steps.size() == 2);
    bench.runner.stop();
    CHECK(bench.steps_within(1h) == 0);
  }

  TEST_CASE("jobs: the wait after a failure doubles up to its limit, and the list says why") {
    RunnerBench bench;
    bench.job.failing = {0};
    bench.runner.run(bench.job);
    CHECK(bench.steps_within(14'500ms) == 4);  // after 1, 3, 7 and 11 s
    CHECK(bench.view().failures == 5);
    CHECK(bench.runner.tasks(false).at(0).text == "no room");
    CHECK(bench.runner.trouble_of(job::kRepack, 0) == "no room");
    CHECK(bench.steps_within(1s) == 1);
    bench.job.failing.clear();
    bench.runner.look_again();
    CHECK(bench.steps_within(1s) == 1);
    CHECK(bench.view().idle);
  }

  TEST_CASE("jobs: one that fails for ten minutes is a symptom, until a pass succeeds") {
    RunnerBench bench;
    bench.job.failing = {0};
    bench.runner.run(bench.job);
    bench.bus.advance(9min);
    CHECK(bench.runner.failing().empty());
    bench.bus.advance(2min);
    CHECK(bench.runner.failing().at(0).text == "the job repack keeps failing: no room");
    bench.job.failing.clear();
    bench.bus.advance(2min);
    CHECK(bench.runner.failing().empty());
  }

  TEST_CASE("jobs: a lane that fails or hangs delays no other") {
    RunnerBench bench;
    bench.job.its_lanes = {0, 1, 2};
    bench.job.lanes_at_once = 2;
    bench.job.hanging = {0};
    bench.job.failing = {1};
    bench.job.work[2] = 5;
    bench.runner.run(bench.job);
    bench.bus.advance(100ms);
    CHECK(bench.job.work[2] == 0);
    CHECK(bench.runner.trouble_of(job::kRepack, 2).empty());
  }

  TEST_CASE("jobs: a pass keeps its place, unless a more urgent lane comes") {
    RunnerBench bench;
    bench.job.its_lanes = {1, 2};
    bench.job.work = {{0, 2}, {1, 3}, {2, 1}};
    bench.runner.run(bench.job);
    bench.job.its_lanes = {0, 1, 2};
    bench.runner.wake(job::kRepack, 0);
    bench.bus.advance(1s);
    CHECK(bench.job.steps == std::vector<JobLane>{1, 0, 0, 1, 1, 2});
  }

  TEST_CASE("jobs: a paused job takes no step, and a limit paces its bytes") {
    RunnerBench bench;
    bench.job.work[0] = 100;
    bench.job.bytes = 1000;
    bench.control({.paused = true});
    bench.runner.run(bench.job);
    CHECK(bench.steps_within(1h) == 0);
    CHECK(bench.runner.tasks(false).at(0).state == TaskState::paused);
    bench.control({.bytes_per_second = 500});
    bench.bus.advance(9s);
    CHECK(bench.view().bytes_done == 5000);
    bench.control({.paused = true});
    bench.bus.advance(1min);
    CHECK(bench.view().bytes_done == 5000);
    bench.control({});
    bench.bus.advance(2s);
    CHECK(bench.job.work[0] == 0);
  }

  TEST_CASE("jobs: the leader lists every job, and an administrator can pause each") {
    TestMonitor test;
    test.pass(2min);
    CHECK(test.ask(ListTasks())->tasks.empty());
    const std::vector<TaskView> all = test.ask(ListTasks{.idle = true})->tasks;
    REQUIRE(all.size() == job::kAll.size());
    for (const TaskView& task : all) {
      CAPTURE(task.id);
      CHECK(task.last_pass_ms > 0);
      CHECK(test.ask(ControlTask{task.id, TaskAction::pause}).ok());
      const Code limit = test.ask(ControlTask{task.id, TaskAction::limit, 1}).code();
      CHECK(limit == (job::named(task.id)->moves_bytes ? Code::ok : Code::invalid));
      CHECK(test.ask(ControlTask{task.id, TaskAction::start}).code() == Code::invalid);
    }
    CHECK(test.ask(ListTasks())->tasks.size() == all.size());
  }
}

}  // namespace dfs
