// Makes, grows and removes volumes. The records are its only lasting state. So each call may be
// repeated, also by another process after a kill at any step.
#pragma once

#include <map>
#include <memory>
#include <set>
#include <string>

#include "actors/client/trees/tracker.h"
#include "actors/volumes/volume_record.h"

namespace dfs::volumes {

// No caller has asked for a volume that is unfinished and unchanged for so long.
inline constexpr Duration kAbandonedAfter = std::chrono::hours(24);

struct Order {
  std::string name;
  Record record;
  uint64_t bytes_max =
      UINT64_MAX;  // a volume that exists may be larger than the record, up to this
};

struct FullVolume {
  std::string handle;
  Record record;
};

// It runs on the client's thread. A shared pointer must own it, because its copies go on in the
// background. Each call fails with `busy` while another one works on the same volume.
class Provisioner : public std::enable_shared_from_this<Provisioner> {
 public:
  Provisioner(Client& client, Places places) : client_(client), places_(std::move(places)) {}

  // Returns the size when the volume is whole. Errors: `busy`, its copy goes on, so ask again;
  // `exists`, the name has another volume; `not_found`, the origin is missing; `too_large`, the
  // origin does not fit; `invalid`. After the last three, nothing stays behind.
  Task<Result<uint64_t>> create(Order order);
  // Returns the size, which never shrinks. Errors: `not_found`; `exists`, it has no record.
  Task<Result<uint64_t>> expand(std::string handle, uint64_t bytes);
  // It succeeds if there is no such volume. Its snapshots stay. `exists`: it has no record.
  Task<Result<void>> remove(std::string handle);
  // Removes the abandoned volumes, and returns their number.
  Task<Result<uint64_t>> sweep();
  // The volumes that have used up nearly all of their quota.
  Task<Result<std::vector<FullVolume>>> full_volumes();

 private:
  class Turn;
  struct Filling {
    trees::Tracker tracker;
    std::optional<Result<void>> outcome;
  };

  Task<Result<Record>> open_home(const Order& order);
  Task<Result<void>> finish(const std::string& name, uint64_t bytes);
  Task<Result<void>> await_filling(std::string name, Record record);
  static Task<void> fill_behind(std::shared_ptr<Provisioner> self, std::string name, Record record,
                                std::shared_ptr<Filling> filling);
  Task<Result<void>> fill(const std::string& name, const Record& record, trees::Tracker& tracker);
  Task<Result<void>> copy_origin(const std::string& name, const Record& record,
                                 trees::Tracker& tracker);
  Task<Result<void>> clear_parts(const std::string& name);
  Task<Result<void>> erase(const std::string& name);
  bool is_filling(const std::string& name) const;

  Client& client_;
  const Places places_;
  std::set<std::string> at_work_;
  std::map<std::string, std::shared_ptr<Filling>> fillings_;  // until a caller has the outcome
};

// A few writes would fill the rest.
bool is_nearly_full(uint64_t bytes, uint64_t bytes_free);

}  // namespace dfs::volumes
