// Snapshots that one client makes of its home and reads again, however long ago that was: what is
// in them is whole until they are deleted.
#pragma once

#include <string>
#include <vector>

#include "actors/client/client.h"
#include "tests/sim/findings.h"
#include "tests/sim/model.h"
#include "tests/sim/random.h"

namespace dfs::sim {

class Snapshots {
 public:
  // `disks_fill`: a harm may fill the disks of the heads.
  Snapshots(std::string prefix, bool disks_fill, Findings& findings)
      : prefix_(std::move(prefix)), disks_fill_(disks_fill), findings_(findings) {}

  // Makes one of what the model holds, reads a file in one, or deletes one. `strict`: it must have
  // its outcome.
  Task<void> operate(Client* client, Random* random, const Model* model, bool strict);
  // Every file of every snapshot.
  Task<void> read_all(Client* client);

 private:
  struct Taken {
    std::string name;
    Tree tree;
    std::vector<std::string> files;  // with known state
  };

  Task<void> create(Client* client, const Model* model, bool strict);
  Task<void> read(Client* client, std::string snapshot, std::string path, Content content,
                  bool strict);
  Task<void> remove(Client* client, size_t which, bool strict);

  const std::string prefix_;
  const bool disks_fill_;
  Findings& findings_;
  std::vector<Taken> taken_;
  uint64_t names_ = 0;
};

}  // namespace dfs::sim
