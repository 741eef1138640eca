#include "actors/client/transfers/member_read.h"

#include "messages/packs/pack_format.h"

namespace dfs {

MemberRead::MemberRead(Bus& bus, PartCache& parts, const std::shared_ptr<RemoteObject>& pack,
                       PackMember member, FileRange wanted, bool whole_parts)
    : bus_(bus), parts_(parts), member_(std::move(member)), wanted_(wanted) {
  const FileRange all = stored_range(member_, wanted_);
  for (uint64_t at = all.offset; at < all.end(); at = pieces_.back().first.end()) {
    const FileRange range{at, std::min(all.end(), pack->part_at(at).end()) - at};
    pieces_.emplace_back(range, parts.fetch(pack, range, whole_parts));
    pieces_.back().second->consumed = true;  // so the oldest part goes first
  }
}

Task<Result<Payload>> MemberRead::content() {
  std::string stored;
  for (const auto& piece : pieces_) {
    PartCache::Fetch& fetch = *piece.second;
    if (!fetch.outcome) {
      while (!fetch.outcome) DFS_AWAIT(fetch.done.wait());
      // A flow of the cache is on the stack now, and the caller may end the cache next.
      DFS_AWAIT(sleep(bus_, Duration::zero()));
    }
    if (!*fetch.outcome) co_return fetch.outcome->error();
    const FileRange& range = piece.first;
    stored += (*fetch.outcome)->view().substr(range.offset - fetch.range.offset, range.length);
  }
  Result<std::string> content = open_member(member_, wanted_, stored);
  if (content) co_return Payload::of(std::move(*content));
  for (const auto& piece : pieces_) parts_.drop(piece.second);
  co_return content.error();
}

}  // namespace dfs
