// The calls that wait for their answer. A program cannot even die before its call is answered, so
// this class ends the calls that must not wait longer.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <vector>

#include "broker/task.h"
#include "messages/ids.h"

namespace dfs::mount {

enum class ProgramState : uint8_t {
  running,  // also with a signal that it handles and lives on after: a timer, a child that ended
  told_to_end,
  exiting,  // it closes its files, and no signal reaches it any more
  unknown,
};

class WaitingCalls {
 public:
  static constexpr Duration kGrace = std::chrono::seconds(1);  // for a program that is told to end
  static constexpr Duration kExitGrace = std::chrono::seconds(10);
  // Further calls fail with EAGAIN.
  static constexpr size_t kCallsMax = 16 * 1024;
  static constexpr size_t kCallsOfUserMax = kCallsMax / 4 * 3;
  static constexpr size_t kCallsOfInodeMax = kCallsMax / 2;

  struct WaitingCall {
    const char* what = "";
    uint32_t pid = 0;
    Ino ino = 0;
    std::function<void(int)> fail;  // answers with an errno
    uint32_t uid = 0;
    bool of_mapping = false;  // a refusal would lose its bytes, so only the kernel limits these
    Instant since = {};
    bool interrupted = false;
    bool sleeps = false;  // for a lock: any signal ends that, and no patience does
    // Answers without the flow, if it can. It is tried while the call waits.
    std::function<bool()> stand_in = {};
  };

  WaitingCalls(Bus& bus, Duration patience, std::function<ProgramState(uint32_t pid)> state_of);
  ~WaitingCalls() { bus_.cancel(timer_); }

  // The flow answers by itself, or returns the error to answer with.
  void start(uint64_t id, WaitingCall call, Task<Result<void>> flow);
  void interrupt(uint64_t id);
  void set_sleeps(uint64_t id, bool sleeps);
  void set_stand_in(uint64_t id, std::function<bool()> stand_in);
  // Runs a further flow of the call. It ends with the call.
  void add_flow(uint64_t id, Task<void> flow) { calls_.at(id)->scope.spawn(std::move(flow)); }
  void look_soon() { look_after(Duration::zero()); }  // at the stand-ins
  void fail_all(int error);
  std::vector<WaitingCall> list() const;

 private:
  struct RunningCall : WaitingCall {
    Instant next_look = {};  // at its program
    TaskScope scope;
  };
  bool has_room_for(const WaitingCall& call) const;
  std::unique_ptr<RunningCall> take(uint64_t id);
  Task<void> run(uint64_t id, Task<Result<void>> flow);
  int reason_to_end(RunningCall& call) const;
  void end(uint64_t id, int error);
  void look();
  void look_after(Duration delay);

  Bus& bus_;
  const Duration patience_;
  const std::function<ProgramState(uint32_t)> state_of_;
  std::map<uint64_t, std::unique_ptr<RunningCall>> calls_;
  std::vector<std::unique_ptr<RunningCall>> ended_;  // a flow cannot destroy its own scope
  std::map<uint64_t, size_t> calls_of_user_;
  std::map<uint64_t, size_t> calls_of_inode_;
  Bus::TimerId timer_ = 0;
};

}  // namespace dfs::mount
