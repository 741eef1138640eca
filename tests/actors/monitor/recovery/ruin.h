// A state machine in the midst of a rebuild.
#pragma once

#include "actors/monitor/cluster/holders.h"
#include "actors/monitor/rows/pack_rows.h"
#include "messages/doors/found_packs.h"
#include "messages/rebuild.h"
#include "tests/actors/monitor/machine.h"

namespace dfs {

inline std::unique_ptr<Table> rebuilding_table() {
  auto table = std::make_unique<MemTable>();
  CreateCluster create;
  create.cluster = std::string(32, 'c');
  create.groups = 8;
  create.rebuild = true;
  MonitorMachine machine(*table);
  Command command;
  command.index = 1;
  command.term = 1;
  command.time_ms = 1;
  command.type = CreateCluster::kType;
  command.body = encode(create);
  Batch batch;
  machine.apply(command, *table, batch);
  REQUIRE(table->write(batch, Durability::later).ok());
  return table;
}

// A state machine in the midst of a rebuild, with three nodes.
struct Ruin {
  Ruin() : table(rebuilding_table()), machine(*table) {
    REQUIRE(machine.loaded(*table).ok());
    for (const char uuid : {'1', '2', '3'}) join(uuid, 0);
  }

  template <Message M>
  Outcome apply(const M& message) {
    Command command;
    command.index = ++index;
    command.term = 1;
    command.time_ms = 1'700'000'000'000 + static_cast<int64_t>(index);
    command.type = M::kType;
    command.body = encode(message);
    Batch batch;
    Outcome outcome = machine.apply(command, *table, batch);
    REQUIRE(table->write(batch, Durability::later).ok());
    machine.applied(command, outcome);
    return outcome;
  }
  template <class Reply, Message M>
  Result<Reply> tell(const M& command) {
    const Outcome outcome = apply(command);
    if (outcome.type == Type::Error) return decode<ErrorReply>(outcome.body)->to_error();
    return decode<Reply>(outcome.body);
  }
  template <Request R>
  Result<typename R::Reply> ask(const R& request) {
    return tell<typename R::Reply>(request);
  }
  NodeId join(char uuid, NodeId number) {
    RegisterNode node;
    node.uuid = std::string(32, uuid);
    node.endpoint = std::string("tcp://host:") + uuid;
    node.number = number;
    auto reply = tell<JoinReply>(node);
    REQUIRE(reply.ok());
    return reply->node;
  }
  Result<ImportGroupsReply> import(GroupId group, std::vector<GroupHolder> holders,
                                   Epoch above = 0) {
    ImportGroups request;
    request.groups.push_back({group, std::move(holders)});
    request.above = above;
    return ask(request);
  }
  static FoundFile file(const std::string& path, ObjectId object, GroupId group = 3) {
    FoundFile found;
    found.path = path;
    found.name = path.substr(path.rfind('/') + 1);
    found.size = 5000;
    found.crc32c = 77;
    found.mode = 0640;
    found.written_ms = 1'600'000'000'000;
    found.layout = {object, kBlockBytesMin, {group}, {}};
    return found;
  }
  Result<ImportFilesReply> import(std::vector<FoundFile> files) {
    ImportFiles request;
    request.files = std::move(files);
    return ask(request);
  }
  Result<OpenFileReply> open(const std::string& path) {
    Rows rows(*table);
    return open_file(rows, machine.cluster(), OpenFile{path}, superuser());
  }
  const GroupView& group(GroupId id) { return *machine.cluster().group(id); }
  ClusterRow cluster() {
    Rows rows(*table);
    return *rows.require<ClusterRow>(keys::cluster());
  }
  std::optional<ObjectRow> object(ObjectId id) {
    Rows rows(*table);
    return *rows.get<ObjectRow>(keys::object(id));
  }
  TreeRow tree() {
    Rows rows(*table);
    return *rows.require<TreeRow>(keys::tree());
  }

  std::unique_ptr<Table> table;
  MonitorMachine machine;
  LogIndex index = 1;
};

}  // namespace dfs
