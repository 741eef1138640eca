#include "actors/monitor/retrieval/member_fetch.h"

#include "actors/archive/pool.h"
#include "actors/monitor/jobs/proposal.h"
#include "actors/monitor/retrieval/vault_object.h"

namespace dfs::retrieval {

Result<void> MemberFetch::add(const PointObject& member, RetrievedObject wanted) {
  std::string key = member.pack_key.bytes;
  if (member.has_pool_key()) {
    DFS_VALUE(key, context_.pools->open(object_key_purpose(member.row.pack), key));
  }
  FormerPack& pack = packs_[{wanted.pool, member.row.pack}];
  pack.saved = member.saved.value_or(SavedRow());
  pack.key = std::move(key);
  wanted.pack_offset = member.row.pack_offset;
  wanted.entry.length = member.row.size;
  wanted.entry.frames = member.row.frames;
  pack.members.push_back(std::move(wanted));
  return {};
}

Task<Result<void>> MemberFetch::flush() {
  for (auto& each : packs_) DFS_AWAIT_OK(unpack(each.first.second, std::move(each.second)));
  packs_.clear();
  co_return DFS_AWAIT(write());
}

Task<Result<void>> MemberFetch::unpack(ObjectId id, FormerPack pack) {
  uint64_t needed = bytes_;
  for (const RetrievedObject& each : pack.members) needed += each.entry.length;
  DFS_CO_CHECK(check_pool_room(context_.head, pack.members.front().pool, needed));
  VaultObject source(context_, id, pack.saved);
  const FileRange whole{0, pack.saved.size};
  Result<std::string> bytes = DFS_AWAIT(source.read(whole));
  if (!bytes && bytes.code() != Code::corrupt) co_return bytes.error();
  auto open_all = [pack, bytes = std::move(bytes)] {
    std::vector<Result<std::string>> all;
    all.reserve(pack.members.size());
    for (const RetrievedObject& each : pack.members) {
      const PackMember member =
          member_at(pack.key, each.pack_offset, each.entry.length, each.entry.frames);
      all.push_back(bytes
                        ? open_member(member, bytes->substr(member.offset, member.stored().length))
                        : bytes);
    }
    return all;
  };
  auto opened = DFS_AWAIT(archive::on_pool(context_.head.bus, std::move(open_all)));
  for (size_t i = 0; i < opened.size(); ++i) {
    RetrievedObject& member = pack.members[i];
    if (!opened[i]) {
      damages_[member.former] = opened[i].error().text;
      continue;
    }
    if (!has_room_for(member)) DFS_AWAIT_OK(write());
    bytes_ += member.entry.length;
    path_bytes_ += member.entry.path.size();
    items_.push_back({member.entry, std::move(*opened[i])});
    member.entry.path.clear();
    member.entry.frames.clear();
    members_.push_back(std::move(member));
  }
  co_return Result<void>();
}

bool MemberFetch::has_room_for(const RetrievedObject& member) const {
  return bytes_ < kPackBytes && members_.size() < kPackMembersMax &&
         path_bytes_ + member.entry.path.size() <= kPackPathBytesMax &&
         (members_.empty() || members_.front().pool == member.pool);
}

Task<Result<void>> MemberFetch::write() {
  if (members_.empty()) co_return Result<void>();
  PackOrder order{.items = std::exchange(items_, {}), .pool = members_.front().pool};
  const PoolId pool = context_.head.cluster.pool_or_default(order.pool).id;
  order.commit = std::bind_front(&MemberFetch::commit, this);
  order.failed = [this, pool](ObjectId pack) { context_.uploads.give_up(pack, pool); };
  DFS_AWAIT_OK(context_.nodes.write(std::move(order)));
  members_.clear();
  bytes_ = path_bytes_ = 0;
  co_return Result<void>();
}

Task<Result<void>> MemberFetch::commit(WrittenPack pack) {
  KeepRetrieved command{context_.number, members_};
  for (size_t i = 0; i < members_.size(); ++i) command.objects[i].pack_offset = pack.offsets[i];
  pack.stored.object.grant = {};
  DFS_CO_CHECK(end_transit(context_.head.settings.transit_keys(), pack.stored));
  command.packs.push_back(pack.stored);
  DFS_AWAIT_OK(apply_command(context_.head, std::move(command)));
  context_.uploads.end_own_upload(pack.stored.object.layout.object);
  co_return Result<void>();
}

}  // namespace dfs::retrieval
