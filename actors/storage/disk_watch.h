// Finds data directories that store little or nothing, although no call fails (copies.md).
#pragma once

#include <cstdint>
#include <memory>
#include <vector>

#include "actors/storage/volumes.h"

namespace dfs::storage {

class DiskWatch {
 public:
  // Once in `trial_period`, a probe is a trial: it also reads its bytes back, and removes them.
  DiskWatch(Bus& bus, Disk& disk, Volumes& store, Duration trial_period = {})
      : bus_(bus),
        disk_(disk),
        store_(store),
        trial_period_(trial_period),
        watched_(store.size()) {}
  ~DiskWatch() { stop(); }
  DiskWatch(const DiskWatch&) = delete;
  DiskWatch& operator=(const DiskWatch&) = delete;

  void begin();
  void stop() { bus_.cancel(timer_); }
  // Whether a directory hangs that the node still counts on.
  bool any_hangs() const;
  bool any_is_slow() const;
  bool hangs(size_t number) const { return watched_[number].hanging > 0; }
  bool is_slow(size_t number) const { return watched_[number].slowness > 0; }
  bool is_well(size_t number) const {
    return !hangs(number) && !is_slow(number) && watched_[number].failed_trials == 0;
  }
  // Why a directory in use has failed two trials in a row; empty: none has.
  std::string failed_trial() const;

 private:
  // Times count ticks of a second. So a pause of the whole process blames no disk.
  struct Watched {
    uint64_t syncs = 0;         // of the store, at the last tick
    uint32_t quiet = 0;         // since the last sync, or since a probe began or ended
    uint32_t hanging = 0;       // 0: it works
    uint32_t quick_probes = 0;  // in a row, since it hangs
    uint32_t unproven = 0;      // since it was last seen to be quick, or a probe began or ended
    bool has_synced = false;    // before the last tick
    uint32_t slowness = 0;      // signs of speed that it must still give; 0: it is not slow
    bool probes = false;
    uint32_t untried = 0;        // since its last trial began
    uint32_t failed_trials = 0;  // in a row
    std::string failure = {};    // of the last of them
  };
  void look_at(size_t number);
  void judge_speed(size_t number, uint64_t new_syncs);
  void probe(size_t number);
  void probed(size_t number);
  bool is_trial_due(const Watched& its) const;
  void tried(size_t number, const Result<void>& outcome);
  bool another_works() const;

  Bus& bus_;
  Disk& disk_;
  Volumes& store_;
  const Duration trial_period_;
  std::vector<Watched> watched_;
  Bus::TimerId timer_ = 0;
  std::shared_ptr<bool> alive_ = std::make_shared<bool>(true);  // outcomes that come too late
};

}  // namespace dfs::storage
