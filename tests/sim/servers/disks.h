// The disks of a simulated server. Each has a directory of the node and a state, and one has the
// head and its keys. The processes of the head and the node hold their parts of them.
#pragma once

#include <optional>
#include <vector>

#include "actors/server/home.h"
#include "messages/crypto/saved_keys.h"
#include "tests/sim/process.h"

namespace dfs::sim::servers {

// What only the server itself keeps.
struct HomeFiles {
  std::vector<std::optional<server::State>> states;  // by disk
  std::optional<HeadKeys> keys = {};
  size_t home = 0;
};

struct MachineImage {
  HomeFiles files;
  DiskImage head;
  DiskImage node;
};

class Disks : public server::Home {
 public:
  Disks(Process& head, Process& node);

  static std::string directory_of(size_t disk);  // of the node
  size_t count() const { return files_.states.size(); }
  size_t home() const { return files_.home; }
  bool is_missing(size_t disk) const { return missing_ == disk; }
  NodeId node_id() const;
  server::DiskFacts facts() const;

  MachineImage image();
  // For these, the machine must be off.
  void return_to(const MachineImage& image, size_t disk);
  void replace(size_t disk);  // by an empty one, with `dfsd new-disk`
  void lose_head() { head_.replace_disk(); }
  void unplug(size_t disk);
  void plug_in();

  server::HeadFiles head_files() const override;
  Result<void> save(server::State state) override;
  Result<void> install(const HeadKeys& keys) override;
  Result<void> give_up_head(bool keeps_data) override;
  Result<void> store_sealing_keys(SealingKeys keys);
  Result<void> delete_head_keys() override;
  Result<void> delete_node_keys() override { return {}; }  // simulated links have no keys

 private:
  void empty(size_t disk);
  std::optional<server::State> newest_state() const;
  std::pair<std::string, NodeId> node_identity() const;

  Process& head_;
  Process& node_;
  HomeFiles files_;
  std::optional<size_t> missing_;
  MachineImage unplugged_;
};

}  // namespace dfs::sim::servers
