#include <algorithm>
#include <map>
#include <set>
#include <span>

#include "actors/monitor/cluster/band_rows.h"
#include "actors/monitor/cluster/holders.h"
#include "actors/monitor/content/applier.h"
#include "actors/monitor/content/file_target.h"
#include "actors/monitor/content/joined_pack.h"
#include "actors/monitor/content/operations.h"
#include "actors/monitor/content/packs.h"
#include "actors/monitor/rows/read_ahead.h"
#include "actors/monitor/tree/operations.h"
#include "actors/monitor/tree/under_locks.h"

namespace dfs {

namespace {

Error invalid_layout(const CommitFile& request, const std::string& why) {
  return Error{Code::invalid,
               "the layout of " + shown(request.path) + " makes no sense: " + why,
               {{"path", request.path}}};
}

uint64_t stored_bytes(const CommitFile& request) {
  return request.seal.stored_size(request.size);
}

// The groups that hold at least one block of the file.
Result<std::set<GroupId>> groups_written(const CommitFile& request) {
  const Layout& layout = request.layout;
  const uint64_t blocks = (stored_bytes(request) + layout.block_bytes - 1) / layout.block_bytes;
  const size_t width = layout.groups.size();
  std::vector<uint64_t> overridden(width);
  std::set<GroupId> groups;
  for (size_t i = 0; i < layout.overrides.size(); ++i) {
    const Override& override = layout.overrides[i];
    if (override.index >= blocks) return invalid_layout(request, "an override is past the end");
    if (i > 0 && layout.overrides[i - 1].index == override.index) {
      return invalid_layout(request, "a block is overridden twice");
    }
    ++overridden[override.index % width];
    groups.insert(override.group);
  }
  for (size_t i = 0; i < width && i < blocks; ++i) {
    const uint64_t own_blocks = (blocks - i + width - 1) / width;
    if (overridden[i] < own_blocks) groups.insert(layout.groups[i]);
  }
  return groups;
}

Error stale(const CommitFile& request, GroupId id, const GroupRow& group, const std::string& why) {
  return Error{Code::stale_map,
               "group " + std::to_string(id) + " changed while " + shown(request.path) +
                   " was written: " + why + "; its blocks must be written again",
               {{"path", request.path},
                {"groups", std::to_string(id)},
                {"epoch", std::to_string(group.epoch)}}};
}

// One answer names all groups whose blocks must be written again: after an outage they are many.
void add_refusal(std::optional<Error>& refused, Error error) {
  if (refused) {
    refused->cause["groups"] += " " + error.cause["groups"];
  } else {
    refused = std::move(error);
  }
}

bool is_bare(const CommitFile& request) {
  return request.seal.cipher == Cipher::none && !request.content_wrapped && request.size != 0;
}

Error must_be_sealed(const CommitFile& request) {
  return Error{Code::conflict,
               shown(request.path) +
                   " is not encrypted, and goes where files are: its pool was changed meanwhile; "
                   "put it again",
               {{"path", request.path}}};
}

// Accepts the blocks of one group when enough of the nodes that acknowledged them still count.
// Those that are leaving do: they stay until the members have all that they have.
Result<void> check_group(const CommitFile& request, const GroupWrites& writes,
                         const GroupRow& group, const PoolRow& pool) {
  if (writes.epoch < group.fenced || writes.epoch > group.epoch) {
    return stale(request, writes.group, group,
                 "it is at epoch " + std::to_string(group.epoch) + ", the blocks were written at " +
                     std::to_string(writes.epoch));
  }
  const std::vector<NodeId> all = holders(group);
  const auto copies = std::count_if(all.begin(), all.end(),
                                    [&](NodeId node) { return includes(writes.nodes, node); });
  const uint32_t needed = std::max(pool.min_copies, request.copies);
  if (static_cast<uint64_t>(copies) < needed) {
    return stale(request, writes.group, group,
                 std::to_string(copies) + " of its members have the blocks, " +
                     (request.copies > pool.min_copies ? "the writer wants " : "the pool needs ") +
                     std::to_string(needed));
  }
  return {};
}

// Holders that did not acknowledge the blocks lack them from now on. True when one of them was
// complete before: everybody is to hear of that.
bool mark_lacking(VersionedRows& rows, const GroupWrites& writes, GroupRow& group) {
  bool news = false;
  for (const NodeId node : holders(group)) {
    if (includes(writes.nodes, node)) continue;
    news = become_lacking(group, node, rows.index()) || news;
  }
  return news;
}

// The slots of a band count as the members of a group do. One that does not count lacks the blocks.
Result<bool> use_band(VersionedRows& rows, const CommitFile& request, const GroupWrites& writes,
                      const GroupRow& first, const PoolRow& pool) {
  DFS_VALUE(std::vector<GroupRow> band, band_of(rows, writes.group, first));
  if (writes.nodes.size() != band.size()) {
    return invalid_layout(request, "it does not name one node for each slot of a band");
  }
  const Epoch newest = std::ranges::max(band, {}, &GroupRow::epoch).epoch;
  const auto counts = [&](const GroupRow& slot) {
    return writes.epoch >= slot.fenced && writes.epoch <= newest &&
           is_holder(slot, writes.nodes[slot.slot]);
  };
  const auto shards = static_cast<uint32_t>(std::ranges::count_if(band, counts));
  const uint32_t needed = pool.redundancy().nodes_for(std::max(pool.min_copies, request.copies));
  if (shards < needed) {
    return stale(request, writes.group, first,
                 std::to_string(shards) + " slots of its band have the shards, and " +
                     std::to_string(needed) + " are needed");
  }
  bool news = false;
  for (GroupRow& slot : band) {
    GroupWrites own{writes.group + slot.slot, writes.epoch, {}};
    if (counts(slot)) own.nodes.push_back(writes.nodes[slot.slot]);
    news = mark_lacking(rows, own, slot) || news;
    slot.used = true;
    slot.unwritten = false;
    rows.put(keys::group(own.group), slot);
  }
  return news;
}

// True when a holder lacks blocks that was complete before.
Result<bool> use_group(VersionedRows& rows, const CommitFile& request, const GroupWrites& writes,
                       GroupRow group, const PoolRow& pool) {
  if (pool.code.is_set()) return use_band(rows, request, writes, group, pool);
  DFS_CHECK(check_group(request, writes, group, pool));
  const bool news = mark_lacking(rows, writes, group);
  group.used = true;
  group.unwritten = false;
  rows.put(keys::group(writes.group), std::move(group));
  return news;
}

// Pools are stored by name. Most groups are in the default pool, which needs no scan.
Result<PoolRow> pool_of_group(VersionedRows& rows, const GroupRow& group) {
  DFS_VALUE(auto usual, rows.get<PoolRow>(keys::pool(kDefaultPool)));
  if (usual && usual->id == group.pool) return std::move(*usual);
  return pool_of(rows, group.pool);
}

Result<void> check_and_use_groups(VersionedRows& rows, const CommitFile& request) {
  auto groups = groups_written(request);
  if (!groups) return groups.error();
  std::map<GroupId, const GroupWrites*> writes;
  // What else it says of groups without blocks, and of nodes that are no holders, changes nothing.
  for (const GroupWrites& write : request.writes) {
    if (writes.emplace(write.group, &write).second) continue;
    return invalid_layout(request,
                          "it tells twice who wrote to group " + std::to_string(write.group));
  }
  bool news = false;
  std::optional<Error> refused;
  std::optional<PoolRow> pool;  // of the group before; a layout seldom has several
  for (const GroupId id : *groups) {
    auto row = rows.get<GroupRow>(keys::group(id));
    if (!row) return row.error();
    const std::string name = "group " + std::to_string(id);
    if (!*row) return invalid_layout(request, name + " does not exist");
    GroupRow& group = **row;
    const auto write = writes.find(id);
    if (write == writes.end()) return invalid_layout(request, "nobody wrote to " + name);
    if (!pool || pool->id != group.pool) {
      auto its = pool_of_group(rows, group);
      if (!its) return its.error();
      pool = std::move(*its);
    }
    if (pool->key != 0 && is_bare(request)) return must_be_sealed(request);
    if (pool->code != code_of(rows, request.layout) || group.slot != 0) {
      return invalid_layout(request, name + " does not suit its code");
    }
    const Result<bool> lacks = use_group(rows, request, *write->second, std::move(group), *pool);
    if (!lacks && lacks.code() != Code::stale_map) return lacks.error();
    if (!lacks) add_refusal(refused, lacks.error());
    news = news || (lacks && *lacks);
  }
  if (refused) return *refused;
  for (const GroupId id : request.layout.groups) {
    if (groups->contains(id)) continue;
    auto group = rows.get<GroupRow>(keys::group(id));
    if (!group) return group.error();
    if (!*group) return invalid_layout(request, "it names a group that does not exist");
  }
  if (!news) return {};
  auto grown = grow_map_epoch(rows);
  if (!grown) return grown.error();
  return {};
}

// An object becomes content once, if ever, and only while it lives.
Result<void> check_object(VersionedRows& rows, const CommitFile& request) {
  const ObjectId id = request.layout.object;
  auto cluster = rows.require<ClusterRow>(keys::cluster());
  if (!cluster) return cluster.error();
  if (id >= cluster->next_object) {
    return invalid_layout(request, "object " + std::to_string(id) + " was never handed out");
  }
  auto object = rows.get<ObjectRow>(keys::object(id));
  if (!object) return object.error();
  auto content = rows.get<ContentRow>(keys::content());
  if (!content) return content.error();
  const ContentRow counts = content->value_or(ContentRow());
  const bool settled = id < std::max(counts.settled, counts.unknown_below);
  if (!*object && !settled) return {};
  if (!*object || (*object)->state == ObjectState::dead) {
    return Error{Code::expired,
                 "the upload of " + shown(request.path) +
                     " took too long and its blocks were given up; upload it again",
                 {{"path", request.path}, {"object", std::to_string(id)}}};
  }
  return invalid_layout(request,
                        "object " + std::to_string(id) + " is the content of a file already");
}

Result<void> put_object(VersionedRows& rows, const CommitFile& request, Ino ino) {
  ObjectRow object;
  object.ino = ino;
  object.size = stored_bytes(request);
  object.crc32c = request.crc32c;
  if (request.seal.changes_bytes()) {
    object.crc32c = request.seal.crc32c;
    object.seal = {request.seal.cipher, request.seal.key,        0, 0,
                   request.seal.framed, request.seal.compression};
  }
  object.created_ms = rows.time_ms();
  return add_object(rows, request.layout, std::move(object));
}

template <class File>
CommitFile commit_of(const File& file, const UnderLocks& under) {
  CommitFile one;
  one.path = file.path;
  one.crc32c = file.crc32c;
  one.mode = file.mode;
  one.given = file.given;
  one.under = under;
  return one;
}

// One command that gives files their content.
class FileCommits {
 public:
  FileCommits(VersionedRows& rows, Applier& applier) : rows_(rows), applier_(applier) {}

  Result<CommitFileReply> commit(const CommitFiles& request, const SmallFile& file) {
    CommitFile one = commit_of(file, request.under);
    one.size = file.content.bytes.size();
    one.content = file.content;
    one.fence = request.fence;
    return commit(one);
  }

  Result<CommitFileReply> commit(const CommitPack& request, const PackedFile& file) {
    CommitFile one = commit_of(file, request.under);
    one.size = file.size;
    one.content_wrapped = applier_.is_encrypted();
    return commit(one, file.pack_offset);
  }

  // `pack_offset`: the content is this member of the pack.
  Result<CommitFileReply> commit(const CommitFile& request, uint64_t pack_offset = 0) {
    DFS_VALUE(const uint64_t fence,
              pass_locks(rows_, request.under, {{request.path}}, request.fence));
    DFS_VALUE(FileTarget target, find_target(rows_, request.path, fence, request.expected_version,
                                             request.expected_ino));
    DFS_CHECK(check_pool(request, target.place.parent));
    if (request.layout.object != 0) {
      DFS_CHECK(check_object(rows_, request));
      DFS_CHECK(check_and_use_groups(rows_, request));
    }
    const bool created = target.is_new();
    DFS_VALUE(FileContent content, content_for(rows_, request));
    const uint64_t size = content.size;
    Reasons reasons(rows_);
    if (applier_.has_pack()) {
      DFS_CHECK(applier_.make_content(reasons, {pack_offset, request.size}, content));
    }
    DFS_VALUE(const ObjectId spilled, spill_content(rows_, reasons, content));
    if (content.sliced) reasons.add(content.slices);
    DFS_VALUE(const FileVersion made, set_content(rows_, std::move(target), std::move(content),
                                                  request.mode, request.given, fence));
    DFS_CHECK(queue_whole_file(rows_, spilled, request.path, made.ino));
    DFS_CHECK(reasons.settle());
    if (request.layout.object != 0) DFS_CHECK(put_object(rows_, request, made.ino));
    rows_.note("file-committed", {{"path", request.path},
                                  {"ino", std::to_string(made.ino)},
                                  {"size", std::to_string(size)},
                                  {"version", std::to_string(made.version)}});
    return CommitFileReply{made.ino, made.version, created, rows_.receipt(), made.left_out};
  }

 private:
  // Content that comes bare stays out of encrypted pools: that of the path, and those of its blocks
  // (check_and_use_groups). The plan may be of a time when the pool was another one.
  Result<void> check_pool(const CommitFile& request, Ino directory) {
    if ((!applier_.has_pack() && !is_bare(request)) || checked_.contains(directory)) return {};
    if (applier_.has_pack()) {
      DFS_CHECK(check_pool_of_pack(rows_, request.path, applier_.pool()));
    } else {
      DFS_VALUE(const bool encrypted, goes_to_encrypted_pool(rows_, request.path));
      if (encrypted) return must_be_sealed(request);
    }
    checked_.insert(directory);
    return {};
  }

  VersionedRows& rows_;
  Applier& applier_;
  std::set<Ino> checked_;  // the directories that have passed check_pool()
};

template <class File>
std::string_view directory_of(const File& file) {
  return std::string_view(file.path).substr(0, std::max(file.path.rfind('/'), size_t{1}));
}

// Each file needs its entry and its fence. Two scans fetch them for all `files` of one directory.
template <class File>
Result<void> read_siblings_ahead(VersionedRows& rows, std::span<const File> files) {
  if (files.size() < kWorthReadingAhead) return {};
  const auto [first, last] = std::ranges::minmax_element(files, {}, &File::path);
  const size_t slash = first->path.rfind('/');
  const auto directory = find_place(rows, std::string(directory_of(*first)), rows.requester());
  if (!directory || !directory->is_directory()) return {};  // the first commit tells why
  DFS_CHECK(read_entries_ahead(rows, directory->entry->ino, first->path.substr(slash + 1),
                               last->path.substr(slash + 1), files.size()));
  return rows.read_ahead(keys::fence(first->path), keys::fence(last->path) + '\0', files.size());
}

template <class File>
Result<void> read_files_ahead(VersionedRows& rows, std::span<const File> files) {
  while (!files.empty()) {
    size_t count = 1;
    while (count < files.size() && directory_of(files[count]) == directory_of(files[0])) ++count;
    DFS_CHECK(read_siblings_ahead(rows, files.first(count)));
    files = files.subspan(count);
  }
  return {};
}

// Each file of the request is a step.
template <class Files>
Result<CommitFilesReply> commit_each_file(VersionedRows& rows, const Files& request,
                                          const StoredPack* pack) {
  DFS_CHECK(read_files_ahead(rows, std::span(request.files)));
  Applier applier(rows, pack);
  FileCommits commits(rows, applier);
  CommitFilesReply reply{{}, rows.receipt()};
  const auto commit = [&](size_t i) -> Result<void> {
    DFS_VALUE(const CommitFileReply made, commits.commit(request, request.files[i]));
    reply.files.push_back({made.ino, made.version, made.created, made.left_out});
    return {};
  };
  DFS_CHECK(applier.run(request.files.size(), commit));
  return reply;
}

}  // namespace

Result<void> accept_object(VersionedRows& rows, const CommitFile& upload, Ino ino) {
  DFS_CHECK(check_object(rows, upload));
  DFS_CHECK(check_and_use_groups(rows, upload));
  return put_object(rows, upload, ino);
}

Result<void> accept_blocks(VersionedRows& rows, const CommitFile& upload) {
  return check_and_use_groups(rows, upload);
}

Result<CommitFileReply> commit_file(VersionedRows& rows, const CommitFile& request) {
  Applier without_pack(rows);
  return FileCommits(rows, without_pack).commit(request);
}

Result<CommitFilesReply> commit_files(VersionedRows& rows, const CommitFiles& request) {
  return commit_each_file(rows, request, nullptr);
}

Result<CommitFilesReply> commit_pack(VersionedRows& rows, const CommitPack& request) {
  return commit_each_file(rows, request, &request.pack);
}

}  // namespace dfs
