#include "actors/monitor/retrieval/member_fetch.h"

#include "actors/archive/pool.h"
#include "actors/monitor/jobs/proposal.h"
#include "actors/monitor/mounts/operations.h"
#include "actors/monitor/retrieval/vault_object.h"

namespace dfs::retrieval {

namespace {

// Only the leader's copy of a point has such rows.
constexpr const char* kNotedMembers = "retrieval-noted/";

}  // namespace

Result<void> MemberFetch::add(const PointObject& member, RetrievedObject wanted) {
  std::string key = member.pack_key.bytes;
  if (member.has_pool_key()) {
    DFS_VALUE(key, context_.pools->open(object_key_purpose(member.row.pack), key));
  }
  FormerPack& pack = packs_[member.row.pack];
  pack.saved = member.saved.value_or(SavedRow());
  pack.key = std::move(key);
  wanted.pack_offset = member.row.pack_offset;
  wanted.entry.length = member.row.size;
  wanted.entry.frames = member.row.frames;
  const FormerObject former = wanted.former;
  pack.members.emplace(former, std::move(wanted));
  return {};
}

Task<Result<void>> MemberFetch::copy(ObjectId living, RetrievedObject wanted) {
  Rows rows(context_.head.table);
  DFS_CO_VALUE(const ObjectRow row, rows.require<ObjectRow>(keys::object(living)));
  DFS_AWAIT(context_.pass_gate(row.size));
  DFS_CO_CHECK(check_pool_room(context_.head, wanted.pool, next_[wanted.pool].bytes + row.size));
  Found file;
  file.inode.size = row.size;
  file.inode.slices.push_back({0, row.size, living, 0});
  const FileRange all{0, row.size};
  DFS_CO_VALUE(SliceList list, slices_of(rows, context_.head.cluster, file, all,
                                         context_.pool_keys.unwrapper(rows)));
  list.path = "object " + std::to_string(living);
  for (ObjectView& pack : list.objects)
    pack.grant =
        context_.grants.make(pack.layout.object, BlockRight::read, superuser(), list.routes);
  DFS_AWAIT_VALUE(const std::vector<Payload> pieces, context_.nodes.read(std::move(list), all));
  std::string content;
  for (const Payload& piece : pieces) content += piece.view();
  wanted.entry.length = row.size;
  co_return DFS_AWAIT(append(std::move(wanted), std::move(content)));
}

Task<Result<void>> MemberFetch::note_for_later() {
  const auto batch = std::make_shared<Batch>();
  for (const auto& [id, pack] : std::exchange(packs_, {})) {
    for (const auto& [former, member] : pack.members) {
      batch->put(key_in(kNotedMembers, context_.number, id) + encode_row(former),
                 encode_row(member));
    }
  }
  const auto write_rows = [batch](Table& point) -> Result<void> {
    DFS_CHECK(point.write(*batch));
    return point.keeps_up() ? Result<void>() : point.flush();
  };
  co_return DFS_AWAIT(context_.point->read(write_rows));
}

Task<Result<void>> MemberFetch::add_noted(ObjectId id, FormerPack* pack) {
  const auto read = [prefix = key_in(kNotedMembers, context_.number, id)](Table& point) {
    Rows rows(point);
    return rows_with_prefix<RetrievedObject>(rows, prefix);
  };
  DFS_AWAIT_VALUE(const std::vector<RetrievedObject> noted, context_.point->read(read));
  for (const RetrievedObject& each : noted) {
    DFS_CO_VALUE(const auto held, context_.head.table.get(held_key(context_.number, each.former)));
    if (!held) pack->members.emplace(each.former, each);
  }
  co_return Result<void>();
}

Task<Result<void>> MemberFetch::flush() {
  for (auto& each : packs_) DFS_AWAIT_OK(unpack(each.first, std::move(each.second)));
  packs_.clear();
  for (auto& each : next_) DFS_AWAIT_OK(write(std::move(each.second)));
  next_.clear();
  co_return Result<void>();
}

Result<void> MemberFetch::check_room(const FormerPack& pack) {
  std::map<std::string, uint64_t> needed;
  for (const auto& [former, member] : pack.members) needed[member.pool] += member.entry.length;
  for (const auto& [pool, bytes] : needed)
    DFS_CHECK(check_pool_room(context_.head, pool, next_[pool].bytes + bytes));
  return {};
}

Task<Result<void>> MemberFetch::unpack(ObjectId id, FormerPack pack) {
  DFS_AWAIT_OK(add_noted(id, &pack));
  DFS_CO_CHECK(check_room(pack));
  VaultObject source(context_, id, pack.saved);
  const FileRange whole{0, pack.saved.size};
  Result<std::string> bytes = DFS_AWAIT(source.read(whole));
  if (!bytes && bytes.code() != Code::corrupt) co_return bytes.error();
  auto open_all = [pack, bytes = std::move(bytes)] {
    std::map<FormerObject, Result<std::string>> all;
    for (const auto& [former, each] : pack.members) {
      const PackMember member =
          member_at(pack.key, each.pack_offset, each.entry.length, each.entry.frames);
      all.emplace(former,
                  bytes ? open_member(member, bytes->substr(member.offset, member.stored().length))
                        : bytes);
    }
    return all;
  };
  auto opened = DFS_AWAIT(archive::on_pool(context_.head.bus, std::move(open_all)));
  for (auto& each : pack.members) {
    RetrievedObject& member = each.second;
    Result<std::string>& content = opened.at(member.former);
    if (!content) {
      damages_[member.former] = content.error().text;
      continue;
    }
    DFS_AWAIT_OK(append(std::move(member), std::move(*content)));
  }
  co_return Result<void>();
}

Task<Result<void>> MemberFetch::append(RetrievedObject member, std::string content) {
  NextPack& next = next_[member.pool];
  while (!next.has_room_for(member)) DFS_AWAIT_OK(write(std::exchange(next, {})));
  next.bytes += member.entry.length;
  next.path_bytes += member.entry.path.size();
  next.items.push_back({member.entry, std::move(content)});
  member.entry.path.clear();
  member.entry.frames.clear();
  next.members.push_back(std::move(member));
  co_return Result<void>();
}

bool MemberFetch::NextPack::has_room_for(const RetrievedObject& member) const {
  return bytes < kPackBytes && members.size() < kPackMembersMax &&
         path_bytes + member.entry.path.size() <= kPackPathBytesMax;
}

Task<Result<void>> MemberFetch::write(NextPack next) {
  if (next.members.empty()) co_return Result<void>();
  PackOrder order{.items = std::move(next.items), .pool = next.members.front().pool};
  const PoolId pool = context_.head.cluster.pool_or_default(order.pool).id;
  order.commit = std::bind_front(&MemberFetch::commit, this, &next);
  order.failed = [this, pool](ObjectId pack) { context_.uploads.give_up(pack, pool); };
  co_return DFS_AWAIT(context_.nodes.write(std::move(order)));
}

Task<Result<void>> MemberFetch::commit(const NextPack* next, WrittenPack pack) {
  KeepRetrieved command{context_.number, next->members};
  for (size_t i = 0; i < command.objects.size(); ++i)
    command.objects[i].pack_offset = pack.offsets[i];
  pack.stored.object.grant = {};
  DFS_CO_CHECK(end_transit(context_.head.settings.transit_keys(), pack.stored));
  command.packs.push_back(pack.stored);
  DFS_AWAIT_OK(apply_command(context_.head, std::move(command)));
  context_.uploads.end_own_upload(pack.stored.object.layout.object);
  co_return Result<void>();
}

}  // namespace dfs::retrieval
