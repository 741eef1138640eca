#include "tests/sim/servers/disks.h"

#include "actors/storage/directories.h"

namespace dfs::sim::servers {

Disks::Disks(Process& head, Process& node) : head_(head), node_(node) {
  files_.states.resize(node.tables());
}

std::string Disks::directory_of(size_t disk) {
  return "/disk-" + std::to_string(disk + 1) + server::kNodeFolder;
}

std::pair<std::string, NodeId> Disks::node_identity() const {
  for (size_t disk = 0; disk < count(); ++disk) {
    const Result<std::string> text = read_file(node_.disk(), directory_of(disk) + "/identity");
    const Result<storage::Identity> node = text ? storage::parse_identity(*text) : text.error();
    if (node && !node->cluster.empty()) return {node->cluster, node->node};
  }
  return {};
}

NodeId Disks::node_id() const {
  return node_identity().second;
}

std::optional<server::State> Disks::newest_state() const {
  std::optional<server::State> newest;
  for (const std::optional<server::State>& state : files_.states) {
    if (state && (!newest || state->saves > newest->saves)) newest = state;
  }
  return newest;
}

server::DiskFacts Disks::facts() const {
  server::DiskFacts facts{"/data", newest_state(), head_files(), node_identity().first};
  if (facts.head.has_head || !facts.cluster_of_node.empty()) facts.used_directory = facts.home;
  return facts;
}

server::HeadFiles Disks::head_files() const {
  server::HeadFiles files{.has_keys = files_.keys.has_value()};
  if (files_.keys) files.keys = *files_.keys;
  const Result<std::optional<Identity>> head = load_identity(head_.disk(), server::kHeadFolder);
  files.has_head = head && *head;
  if (files.has_head) files.identity = **head;
  return files;
}

Result<void> Disks::save(server::State state) {
  state.saves = newest_state().value_or(server::State()).saves + 1;
  for (size_t disk = 0; disk < count(); ++disk) {
    if (!is_missing(disk)) files_.states[disk] = state;
  }
  return {};
}

Result<void> Disks::install(const HeadKeys& keys) {
  if (!files_.keys) files_.home = is_missing(0) ? 1 : 0;
  const SealingKeys own = sealing_keys_of(files_.keys.value_or(keys));
  files_.keys = keys;
  return own.has_all_of(sealing_keys_of(keys)) ? store_sealing_keys(own) : Result<void>();
}

Result<void> Disks::store_sealing_keys(SealingKeys keys) {
  if (!files_.keys) return {Code::not_found, "the folder keys is gone"};
  keys.learn(sealing_keys_of(*files_.keys));
  set_sealing_keys(*files_.keys, keys);
  return {};
}

Result<void> Disks::give_up_head(bool) {
  lose_head();
  return {};
}

Result<void> Disks::delete_head_keys() {
  DFS_ASSERT(!head_files().has_head);
  files_.keys.reset();
  return {};
}

MachineImage Disks::image() {
  return {files_, head_.image(), node_.image()};
}

void Disks::empty(size_t disk) {
  node_.lose_directory(directory_of(disk), disk);
  files_.states[disk].reset();
  if (disk != files_.home) return;
  lose_head();
  files_.keys.reset();
}

// A head on another disk is the newer one, so it stays the head of this server.
void Disks::return_to(const MachineImage& image, size_t disk) {
  empty(disk);
  node_.return_to(image.node, directory_of(disk), disk);
  files_.states[disk] = image.files.states[disk];
  if (disk != image.files.home || head_files().has_head) return;
  head_.return_to(image.head);
  files_.keys = image.files.keys;
  files_.home = disk;
}

void Disks::replace(size_t disk) {
  empty(disk);
  const std::string directory = directory_of(disk);
  DFS_ASSERT(node_.disk().make_directories(directory).ok());
  DFS_ASSERT(write_file_atomically(node_.disk(), directory + storage::kNewDiskFile, "").ok());
}

void Disks::unplug(size_t disk) {
  unplugged_ = image();
  empty(disk);
  missing_ = disk;
}

void Disks::plug_in() {
  return_to(unplugged_, *std::exchange(missing_, std::nullopt));
}

}  // namespace dfs::sim::servers
