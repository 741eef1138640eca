#include "actors/client/transfers/joined_packs.h"

#include <algorithm>

#include "actors/client/transfers/client_packs.h"
#include "messages/doors/buckets.h"

namespace dfs {

namespace {

// A put whose content may move into the pack. The heads keep smaller ones, and serve them faster.
struct PackablePut {
  size_t change = 0;    // its place in the request
  std::string emptied;  // the put without content, encoded
  PackedFile file;
  std::string bytes;

  PackCandidate candidate() const { return {bytes.size(), file.path}; }
};

CommitFile* commit_in(CommitFile& put) {
  return &put;
}
CommitFile* commit_in(PutKey& put) {
  return put.stored.empty() ? nullptr : &put.stored.front();
}

template <Request R>
void add_packable(const JoinChanges& request, size_t change, std::vector<PackablePut>& puts) {
  if (request.changes[change].type != R::kType) return;
  Result<R> put = decode<R>(request.changes[change].request.bytes);
  CommitFile* const commit = put ? commit_in(*put) : nullptr;
  const size_t size = commit != nullptr ? commit->content.bytes.size() : 0;
  if (size <= kResidentBytesMax || !PackSender::may_be_member(size)) return;
  PackedFile file{commit->path, 0, std::exchange(commit->size, 0), std::exchange(commit->crc32c, 0),
                  commit->mode};
  std::string bytes = std::exchange(commit->content.bytes, {});
  puts.push_back({change, encode_sparse(*put), std::move(file), std::move(bytes)});
}

std::vector<PackablePut> packable_puts(const JoinChanges& request) {
  std::vector<PackablePut> puts;
  for (size_t i = 0; i < request.changes.size(); ++i) {
    if (request.changes[i].request.bytes.size() <= kResidentBytesMax) continue;
    add_packable<PutKey>(request, i, puts);
    add_packable<CommitFile>(request, i, puts);
  }
  return puts;
}

PackSender::Fill fill_of(const std::vector<PackablePut>& puts) {
  PackSender::Fill fill;
  for (const PackablePut& put : puts) fill.add(put.candidate());
  return fill;
}

// Keeps the puts that may share a pack with the first one.
Task<std::vector<PackablePut>> of_one_pool(ClientPacks& packs, std::vector<PackablePut> puts) {
  PackSender::Fill first(/*by_directory=*/true);
  first.add(puts.front().candidate());
  const auto is_elsewhere = [&](const PackablePut& put) {
    return !first.is_same_pool(put.candidate());
  };
  if (std::ranges::any_of(puts, is_elsewhere)) {
    const Result<Packing> packing = DFS_AWAIT(packs.ask());
    if (PackSender::keeps_directories_apart(packing)) std::erase_if(puts, is_elsewhere);
  }
  co_return puts;
}

}  // namespace

Task<JoinChanges> JoinedPacks::pack(JoinChanges request) {
  const Workbench bench = bench_();
  if (sender_.is_paused({}, bench.bus.now())) co_return request;
  std::vector<PackablePut> puts = packable_puts(request);
  if (!sender_.pays(fill_of(puts))) co_return request;
  const Result<bool> on = DFS_AWAIT(bench.packs->are_on());
  if (!on || !*on) co_return request;
  puts = DFS_AWAIT(of_one_pool(*bench.packs, std::move(puts)));
  if (!sender_.pays(fill_of(puts))) co_return request;

  std::vector<PackItem> items;
  for (PackablePut& put : puts) {
    PackEntry entry{.path = put.file.path, .mode = put.file.mode};
    entry.written_ms = bench.bus.wall_ms();
    items.push_back({std::move(entry), std::move(put.bytes)});
  }
  std::optional<WrittenPack> written = DFS_AWAIT(write(std::move(items)));
  if (!written) co_return request;

  CommitPack commit{std::move(written->stored)};
  for (size_t i = 0; i < puts.size(); ++i) {
    request.changes[puts[i].change].request.bytes = std::move(puts[i].emptied);
    commit.files.push_back(std::move(puts[i].file));
    commit.files.back().pack_offset = written->offsets[i];
  }
  request.changes.push_back({Type::CommitPack, {encode(commit)}, request.changes.front().trace});
  co_return request;
}

// The upload ends before the commit. If the heads refuse the pack, each put goes again alone.
Task<std::optional<WrittenPack>> JoinedPacks::write(std::vector<PackItem> items) {
  const Workbench bench = bench_();
  PackOrder order;
  order.path = items.front().entry.path;
  order.makes_parents = true;
  order.items = std::move(items);
  Result<WrittenPack> written = DFS_AWAIT(sender_.store(bench, std::move(order)));
  if (written) co_return std::move(*written);
  sender_.note_failure({}, written.error(), bench.bus.now());
  bench.bus.log(Level::info, "small files go to the heads for a while",
                {{"why", written.error().text}});
  co_return std::nullopt;
}

}  // namespace dfs
