#include <set>

#include "actors/monitor/content/member_secret.h"
#include "actors/monitor/content/table_objects.h"
#include "actors/monitor/recovery/holdings.h"
#include "messages/packs/pack_format.h"

namespace dfs {

namespace {

constexpr size_t kFactsBytesMax = kBodyBytesMax / 2;

// A restore that begins again must take a pack that it was importing for unknown.
Result<std::optional<ObjectFacts>> facts_of(Rows& rows, const ClusterView& cluster,
                                            std::string_view secret, ObjectId id) {
  const std::optional<ObjectFacts> none;
  DFS_VALUE(const auto row, rows.get<ObjectRow>(keys::object(id)));
  if (!row || row->state != ObjectState::live) return none;
  ObjectFacts facts{id, row->size, row->crc32c};
  if (!is_index(id)) facts.proof = proof_of_member(secret, id);
  if (is_small_object(id)) {
    facts.pack = row->pack;
  } else if (is_index(id) || is_forwarder(id, *row)) {
    const std::set<ObjectId> parts = objects_in(row->slices);
    facts.parts.assign(parts.begin(), parts.end());
  } else {
    DFS_VALUE(const auto importing, rows.get<FoundPackRow>(keys::found_pack(id)));
    if (importing && cluster.rebuilding()) return none;
    facts.layout = row->layout(id);
    facts.in_vault = row->absence == Absence::in_vault;
  }
  return std::optional(std::move(facts));
}

bool is_one_small_object(const InodeRow& file) {
  if (file.crc32c_unknown || file.slices.size() != 1) return false;
  const Slice& slice = file.slices.front();
  return is_small_object(slice.object) && slice.object_offset == 0 && slice.length == file.size;
}

}  // namespace

Result<ObjectFactsList> describe_objects(Rows& rows, const ClusterView& cluster,
                                         std::string_view archive_secret,
                                         const DescribeObjects& request) {
  DFS_VALUE(const std::string secret, member_secret(rows, std::string(archive_secret)));
  ObjectFactsList list;
  for (const Ino ino : request.files) {
    DFS_VALUE(const auto file, rows.get<InodeRow>(keys::inode(ino)));
    if (!file || !is_one_small_object(*file)) continue;
    DFS_VALUE(auto facts, facts_of(rows, cluster, secret, file->slices.front().object));
    if (!facts || facts->size != file->size) continue;
    facts->crc32c = file->crc32c;
    facts->ino = ino;
    list.objects.push_back(std::move(*facts));
  }
  std::set<GroupId> routed;
  for (size_t bytes = 0; list.answered < request.objects.size() && bytes < kFactsBytesMax;) {
    DFS_VALUE(auto facts, facts_of(rows, cluster, secret, request.objects[list.answered++]));
    if (!facts) continue;
    for (const GroupId group : facts->layout.named_groups()) {
      if (!routed.insert(group).second) continue;
      bytes += encode(list.routes.emplace_back(cluster.route(group))).size();
    }
    bytes += encode(list.objects.emplace_back(std::move(*facts))).size();
  }
  return list;
}

}  // namespace dfs
