// Cuts a mount off beyond its session, with one change of each kind on its way. Another client
// changes some of the same files meanwhile. That work must stay when the mount is back, and the
// changes of the other files must arrive.
#pragma once

#include <deque>

#include "actors/mount/file_system.h"
#include "tests/sim/everything/stage.h"

namespace dfs::sim::everything {

class Exile {
 public:
  Exile(Stage& stage, Random random) : stage_(stage), random_(random) {}

  // `companion` is cut off too. It may be null.
  void begin(Process& machine, Process* companion);
  bool is_under_way() const { return phase_ != Phase::none && phase_ != Phase::over; }
  void poll();
  void end();
  Done judge();

 private:
  enum class Phase { none, waiting, preparing, cut_off, back, over };
  enum class Act { write, upload, append, truncate, chmod, set_xattr, remove, rename_over, count };
  struct Subject {
    Act act = Act::write;
    std::string name;  // with a slash before it
    bool is_contested = false;
    Ino ino = 0;
    std::optional<std::string> state = {};  // as the other client has left it; nothing: in doubt
    std::optional<Result<void>> outcome = {};
  };

  Task<void> live();
  Done work_on(mount::FileSystem& system);
  Task<Result<mount::HandlePointer>> make_file(mount::FileSystem& system, std::string name);
  Done perform(mount::FileSystem& system, const Subject& subject, mount::HandlePointer file);
  static Task<void> keep_outcome(Subject& subject, Done change);

  Task<void> succeed(MountId session);
  Done change_meanwhile(const Subject& subject);
  Task<Result<std::string>> state_of(const Subject& subject);
  void set_cut(bool is_cut);

  Stage& stage_;
  Random random_;
  Phase phase_ = Phase::none;
  std::vector<Process*> machines_;
  uint64_t incarnation_ = 0;  // of the first of them
  std::string path_;
  Ino directory_ = 0;
  std::deque<Subject> subjects_;
  bool has_returned_ = false;
};

}  // namespace dfs::sim::everything
