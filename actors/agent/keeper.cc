#include "actors/agent/keeper.h"

#include <algorithm>

#include "broker/backoff.h"

namespace dfs::agent {

namespace {

constexpr Duration kLookWhileStarting = std::chrono::milliseconds(50);
// A node that was started so often in a row without lasting is worth an event of its own.
constexpr uint32_t kTriesToTell = 5;

std::string seconds_text(Duration duration) {
  return std::to_string(std::chrono::ceil<std::chrono::seconds>(duration).count()) + " s";
}

}  // namespace

Keeper::Keeper(Tools tools, KeeperSettings settings, std::string name, std::string folder,
               NodeRecord record, Tell tell)
    : tools_(std::move(tools)),
      settings_(std::move(settings)),
      tell_(std::move(tell)),
      record_(std::move(record)) {
  view_.name = std::move(name);
  view_.folder = std::move(folder);
  view_.node = record_.node;
}

void Keeper::begin(std::string token) {
  token_ = std::move(token);
  failure_.reset();
  scope_.clear();
  enter(AgentNodeState::starting);
  scope_.spawn(keep());
}

bool Keeper::is_unused() const {
  return record_.node == 0 && view_.state == AgentNodeState::failed;
}

void Keeper::enter(AgentNodeState state, std::string text) {
  view_.state = state;
  view_.text = std::move(text);
  changed_.notify();
}

void Keeper::give_up(Error error) {
  tools_.bus.log(Level::error, "node given up", {{"node", view_.name}, {"why", error.text}});
  tell_("node-given-up", {{"name", view_.name}, {"why", error.text}});
  failure_ = error;
  view_.pid = 0;
  enter(AgentNodeState::failed, std::move(error.text));
}

Task<void> Keeper::keep() {
  uint32_t tries = 0;
  Backoff backoff(settings_.pause_min, settings_.pause_max);
  while (true) {
    const Instant begun = tools_.bus.now();
    const Result<NodeProcess> process =
        DFS_AWAIT(start_node(tools_, settings_.program, view_.folder, token_));
    Error error;
    bool final = false;
    if (process) {
      const NodeSight sight = DFS_AWAIT(watch(*process));
      error = not_started(view_.folder, sight);
      if (record_.node != 0) error.text = ended_text(sight);
      final = sight.process.status && is_final(*sight.process.status);
    } else {
      error = process.error();
    }
    view_.pid = 0;
    // One that never joined is not started again: whoever asked for it hears why, and decides.
    if (final || record_.node == 0) {
      give_up(std::move(error));
      co_return;
    }
    if (tools_.bus.now() - begun >= settings_.calm_after) {
      tries = 0;
      backoff.reset();
    }
    const Duration pause = backoff.next();
    ++tries;
    tools_.bus.log(Level::warn, "node ended", {{"node", view_.name}, {"why", error.text}});
    if (tries == kTriesToTell) {
      tell_("node-failing", {{"name", view_.name}, {"why", error.text}});
    }
    enter(AgentNodeState::waiting, error.text + "; it is started again in " + seconds_text(pause));
    DFS_AWAIT(sleep(tools_.bus, pause));
    ++view_.restarts;
    enter(AgentNodeState::starting);
  }
}

// Returns when the process has ended.
Task<NodeSight> Keeper::watch(NodeProcess process) {
  view_.pid = static_cast<uint64_t>(process.id.pid);
  tools_.bus.log(Level::info, process.adopted ? "node found running" : "node started",
                 {{"node", view_.name}, {"pid", view_.pid}});
  bool joined = false;
  while (true) {
    const Result<NodeSight> sight = DFS_AWAIT(look_at_node(tools_, view_.folder, process));
    if (sight && !sight->process.running) co_return *sight;
    if (sight && !joined && !sight->endpoint.empty()) {
      const NodeId node = DFS_AWAIT(ask_number(tools_, sight->endpoint));
      if (node != 0) {
        joined = true;
        view_.endpoint = sight->endpoint;
        DFS_AWAIT(note_joined(node));
      }
    }
    DFS_AWAIT(sleep(tools_.bus, joined ? settings_.check_period : kLookWhileStarting));
  }
}

Task<void> Keeper::note_joined(NodeId node) {
  view_.node = node;
  token_.clear();  // it is spent, and would hide one that node.conf names
  if (record_.node != node) {
    record_.node = node;
    const Result<bool> saved = DFS_AWAIT(on_pool<bool>(
        tools_.bus,
        [disk = tools_.disk, folder = view_.folder, record = record_]() -> Result<bool> {
          DFS_CHECK(save_record(*disk, folder, record));
          return true;
        }));
    // The node will tell its number again to the next agent; only an unused folder is told by it.
    if (!saved) {
      tools_.bus.log(Level::warn, "record not written", {{"why", saved.error().describe()}});
    }
  }
  enter(AgentNodeState::running);
}

}  // namespace dfs::agent
