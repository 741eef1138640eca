// The programs on the write-back mount. They make random changes, and remember the bytes of each
// file that they have closed without an error.
#pragma once

#include <map>
#include <set>

#include "tests/sim/foresight/landlord.h"
#include "tests/sim/mounts/page_cache.h"

namespace dfs::sim::foresight {

class Tenant {
 public:
  Tenant(Stage& stage, Client& client, ForOthers others, Random random);

  Done start();
  // A refusal at the call is no fault.
  Task<void> step();
  Done sync() { return system_.sync_directory(system_.root()); }

  const std::map<Ino, std::string>& closed_files() const { return closed_; }

 private:
  Done change_something();
  Task<Result<std::vector<ListEntry>>> list(Ino directory);
  Done wander();
  At new_name() { return {directory_, "/n" + std::to_string(++names_)}; }
  std::string some_bytes(bool may_be_large);
  Done create();
  Done write(ListEntry entry);
  Done fill_and_close(mount::FileHandle& handle, std::optional<std::string> before, bool is_empty);
  Done change_attributes(Ino ino);
  Done move(ListEntry entry);
  Done remove(ListEntry entry);

  Stage& stage_;
  const ForOthers others_;
  Random random_;
  PageCache kernel_;
  mount::FileSystem system_;
  mount::Who who_;
  Ino directory_ = 0;         // where the programs work now
  Ino former_directory_ = 0;  // and before
  uint64_t names_ = 0;
  std::map<Ino, std::string> closed_;
  std::set<Ino> given_up_;  // the landlord may replace their content
};

}  // namespace dfs::sim::foresight
