// A cluster with a vault, packs and an encrypted pool. It knows the bytes of its files.
#pragma once

#include <map>
#include <set>

#include "actors/monitor/content/forwarders.h"
#include "actors/monitor/tree/pool_safety.h"
#include "messages/cluster/moves.h"
#include "messages/cluster/space.h"
#include "messages/encoding/crc32c.h"
#include "messages/encoding/json.h"
#include "tests/shrinking.h"
#include "tests/sim/everything/folder_drill.h"
#include "tests/sim/everything/vault_rig.h"
#include "tests/sim/mounts/audit.h"

namespace dfs::sim::everything {

struct ProofRig : VaultRig {
  explicit ProofRig(Duration history = 24h) : VaultRig(history) {
    site.ask(StartPacking{});
    site.use_pool({.name = "secret", .encrypted = true}, "/secret");
  }

  Client& client() { return site.stage.client(); }
  Process& head() { return *site.stage.cluster.monitors().front(); }
  void wait(Duration time) { site.stage.world.run_for(time); }
  void steer(const char* job, TaskAction action, uint64_t limit = 0) {
    site.ask(ControlTask{job, action, limit});
  }
  size_t rows_with(std::string_view prefix) {
    return Rows(head().table()).first_keys(std::string(prefix), SIZE_MAX)->size();
  }

  // Small content goes to the heads, and from there into a pack.
  void store(const std::string& path, size_t size) {
    const std::string& bytes = files[path] = shrinking(noise_of(++seeds, size));
    if (size > kSmallWriteBytesMax) return site.put(path, bytes);
    CommitFile file;
    file.path = path;
    file.size = size;
    file.crc32c = crc32c(bytes);
    file.content.bytes = bytes;
    site.ask(file);
  }
  void store_each_kind() {
    for (const std::string top : {"/", "/secret/"}) {
      store(top + "large", 200'000);
      for (const char* name : {"a", "b", "c"}) store(top + name, 9000);
    }
    wait(3s);
  }
  // The file has no checksum afterwards.
  void write_inside(const std::string& path, char byte) {
    CommitWrites write{{kRootIno, path}};
    write.ranges.push_back({100, 50});
    write.content.bytes = std::string(50, byte);
    write.crc32c = crc32c(write.content.bytes);
    site.ask(write);
    site.ask(SetAttributes{.path = path, .set_modified = true, .modified_ns = 1'000'000'000});
  }
  void set_compression(PoolSwitch to) {
    for (const char* name : {"default", "secret"}) site.ask(SetPool{.name = name, .compress = to});
  }
  void rewrite_all(PoolSwitch to) {
    set_compression(to);
    site.ask(MovePath{"/"});
    wait(8s);
    REQUIRE(site.ask(ListMoves{}).orders.back().state == MoveState::done);
  }
  // The pack of the other two is then half dead.
  void repack() {
    for (const char* path : {"/a", "/b", "/secret/a", "/secret/b"}) {
      site.remove(path);
      files.erase(path);
    }
    site.ask(ForgetHistory{"/"});
    wait(10s);
  }
  // The names of the pools that have content of the file.
  std::set<std::string> pools_of(const std::string& path) {
    Rows rows(head().table());
    const SafePools pools = *SafePools::load(rows);
    std::set<std::string> names;
    const auto note = [&](ObjectId id, const ObjectRow& row) -> Result<bool> {
      DFS_VALUE(const auto pool, pool_of_object(rows, id, row));
      if (pool) names.insert(pools.numbered(*pool).name);
      return true;
    };
    const InodeRow file = *rows.require<InodeRow>(keys::inode(site.ask(Stat{path}).info.ino));
    size_t looks = SIZE_MAX;
    REQUIRE(all_objects(rows, file.slices, looks, note));
    return names;
  }
  // Of a file with one object.
  Seal seal_of(const std::string& path) {
    Rows rows(head().table());
    return follow_forwarder(rows, site.ask(Stat{path}).info.object)->row.seal;
  }
  void copy(const std::string& from, const std::string& to) {
    CopyFile request;
    request.from = from;
    request.to = to;
    site.ask(request);
    files[to] = files.at(from);
  }
  void lose_all_blocks() { site.drill.lose_blocks(site.stage.cluster.storages().size()); }
  void check_files() {
    for (const auto& file : files) {
      CAPTURE(file.first);
      CHECK(site.has(file.first, file.second));
    }
    CHECK(audit(head().table()) == "");
  }
  VaultRestoreList restore(const RestoreFromVault& wish, const std::string& state = kRestoreDone) {
    const VaultRestoreList list = site.must(await_restore(client(), site.ask(wish).number));
    REQUIRE_MESSAGE(list.restores.front().state == state, to_json(list));
    return list;
  }
  void check_each_key_came_once() {
    std::map<std::string, int> gets;
    for (const std::string& request : bucket.requests) {
      if (request.starts_with("GET objects/")) CHECK_MESSAGE(++gets[request] == 1, request);
    }
    CHECK(!gets.empty());
  }

  std::map<std::string, std::string> files;
  uint64_t seeds = 0;
};

}  // namespace dfs::sim::everything
