// The monitor's state machine with one session of a mount.
#pragma once

#include "actors/monitor/mounts/operations.h"
#include "tests/actors/monitor/machine.h"
#include "tests/sim/mounts/audit.h"

namespace dfs {

struct MountedMachine : TestMachine {
  explicit MountedMachine(uint32_t level = kFeatureLevel) {
    raise_level(level);
    session = open_session();
  }
  void raise_level(uint32_t level) {
    REQUIRE(tell(ChangeMembers{{Member{1, "", "", ""}}, 1, level}).ok());
  }
  template <Message M>
  void repeat(const M& step) {
    for (bool more = true; more;) more = tell<Pruned>(step)->more;
  }
  MountId open_session() {
    const MountId opened = ask(OpenMount{})->mount;
    if (opened != 0) return opened;
    repeat(IndexNames{2});
    return ask(OpenMount{})->mount;
  }
  static At at(const std::string& path) { return {kRootIno, path}; }
  Ino make(const std::string& path) { return ask(MakeInode{at(path)})->inodes.front().ino; }
  Code link(const std::string& of, const std::string& path) {
    return ask(AddName{at(of), at(path)}).code();
  }
  // For a limit that requests would take long to reach.
  template <class Row, class Value>
  void force(const std::string& key, Value Row::*field, std::type_identity_t<Value> value) {
    Row row = *Rows(*table).require<Row>(key);
    row.*field = value;
    Batch batch;
    batch.put(key, encode(row));
    REQUIRE(table->write(batch, Durability::later).ok());
  }
  void act_as(uint32_t uid) {
    who = superuser();
    who->user = "user-" + std::to_string(uid);
    who->uid = who->gid = uid;
    who->admin = false;
  }

  Result<CommitWritesReply> commit(CommitWrites request) {
    request.mount = session;
    request.unfinished = true;
    request.amends = last_version;
    auto reply = ask(request);
    if (reply) last_version = reply->info.version;
    return reply;
  }
  Code write(Ino ino, uint64_t offset, const std::string& bytes) {
    return commit({{ino}, {}, Edit::write, {{offset, bytes.size()}}, {bytes}}).code();
  }
  // The content, or the name of the error.
  std::string read(Ino ino) {
    Rows rows(*table);
    std::string content;
    for (uint64_t from = 0; from < kFileBytesMax;) {
      const ReadSlices request{{ino}, {}, {from, kFileBytesMax - from}};
      const auto list = read_slices(rows, machine.cluster(), request, asker(), {});
      if (!list) return name_of(list.code());
      content.resize(list->info.size);
      for (const SliceView& slice : list->slices) {
        content.replace(slice.range.offset, slice.range.length, slice.bytes.bytes);
      }
      from = list->until;
    }
    return content;
  }

  // Drops all history, and checks the counts. Returns the small objects that are left.
  size_t collect(int64_t until_ms = INT64_MAX) {
    prune();
    repeat(ClearMounts{});
    repeat(ExpireHistory{until_ms, 1000});
    repeat(ReleaseIndexes{});
    CHECK(sim::audit(*table) == "");
    return sim::count_rows(*table, "B");
  }

  MountId session = 0;
  uint64_t last_version = 0;
};

}  // namespace dfs
