// A machine with a mount, and programs that use it: alone on their files and trees, and together on
// four files.
#pragma once

#include "tests/sim/mounts/tree_program.h"
#include "tests/sim/options.h"

namespace dfs::sim {

class MountWorker {
 public:
  MountWorker(Process& process, const Options& options, Random random, MountPromises& promises,
              MountStage& stage)
      : process_(process),
        options_(options),
        random_(random),
        promises_(promises),
        stage_(stage),
        findings_(stage.findings) {}

  void assign(uint32_t operations) { left_ = operations; }
  void poll();  // mounts again after a kill
  bool done() const { return left_ == 0; }
  bool strict = false;  // no call may fail

 private:
  using Done = Task<Result<void>>;
  // All of it dies with the process.
  struct Mounted {
    SystemCalls system;
    Opened counter = {};  // these stay open, so their caches can go out of date
    Opened slots = {};
    PromisedFile* own = nullptr;
    PromisedTree* tree = nullptr;
  };

  Task<void> run(Client& client);
  Done one_program(Mounted& mounted);
  Done work_in_tree(Mounted& mounted);
  Done visit_tree(Mounted& mounted);
  Done work_alone(Mounted& mounted);
  Done change(OpenedFile& handle, PromisedFile& file, std::string& now);
  Done change_once(Mounted& mounted);
  Done one_change(Mounted& mounted, OpenedFile& file, At at);
  Done use_slot(Mounted& mounted);
  Done use_flag(Mounted& mounted);
  Done count_under_lock(Mounted& mounted);
  Done append_line(Mounted& mounted);
  std::string unique_word();

  Process& process_;
  const Options& options_;
  Random random_;
  MountPromises& promises_;
  MountStage& stage_;
  Findings& findings_;
  uint32_t left_ = 0;
  uint64_t incarnation_ = 0;
  uint64_t words_ = 0;
};

}  // namespace dfs::sim
