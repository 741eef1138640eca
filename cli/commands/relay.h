// Runs a flow over a tree, and brings what it tells to the thread of the command.
//
// The flow runs on the client's thread, which must not wait for a terminal or a pipe. So its
// callbacks only queue their work, and the flow pauses while the queue is long.
#pragma once

#include <condition_variable>
#include <functional>
#include <mutex>
#include <vector>

#include "actors/client/trees/tracker.h"
#include "cli/commands.h"

namespace dfs::cli {

class Relay {
 public:
  using Flow = std::function<Task<Result<void>>(Client&)>;
  static constexpr size_t kWaitingMax = 4096;

  explicit Relay(Context& context);

  // Returns when the flow has ended and all that it posted is done. Each failure is told by then.
  void run(const Flow& flow);
  // From the flow: the thread of the command does `work`, in order.
  void post(std::function<void()> work);

  // The command must begin nothing more.
  bool over() const { return tracker.away || context_.interrupted(); }
  // Warns of what the flows have left out, one line for each kind.
  void tell_left_out();

  trees::Tracker tracker;
  // These are called on the thread of the command. `failed` is Context::fail() at first.
  std::function<void(const std::string& path, const Error&)> failed;
  std::function<void(const trees::Step&)> did;
  std::function<void(const Progress&)> moved;

 private:
  Context& context_;
  bool told_failure_ = false;

  std::mutex mutex_;  // of what follows
  std::condition_variable changed_;
  std::vector<std::function<void()>> waiting_;
  std::optional<Progress> progress_;
  bool ended_ = false;
};

}  // namespace dfs::cli
