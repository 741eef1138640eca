#include "actors/client/transfers/joined_packs.h"

#include <algorithm>

#include "actors/client/transfers/client_packs.h"
#include "actors/client/transfers/pack_writer.h"
#include "messages/doors/buckets.h"

namespace dfs {

namespace {

// A put whose content may move into the pack.
struct PackablePut {
  size_t change = 0;    // its place in the request
  std::string emptied;  // the put without content, encoded
  PackedFile file;
  std::string bytes;

  std::string_view directory() const {
    return std::string_view(file.path).substr(0, file.path.rfind('/'));
  }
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
  if (commit == nullptr || commit->content.bytes.size() <= kTinyBytesMax) return;
  PackedFile file{commit->path, 0, std::exchange(commit->size, 0), std::exchange(commit->crc32c, 0),
                  commit->mode};
  std::string bytes = std::exchange(commit->content.bytes, {});
  puts.push_back({change, encode_sparse(*put), std::move(file), std::move(bytes)});
}

std::vector<PackablePut> packable_puts(const JoinChanges& request) {
  std::vector<PackablePut> puts;
  for (size_t i = 0; i < request.changes.size(); ++i) {
    if (request.changes[i].request.bytes.size() <= kTinyBytesMax) continue;
    add_packable<PutKey>(request, i, puts);
    add_packable<CommitFile>(request, i, puts);
  }
  return puts;
}

// The pack repeats each path. The request must still become smaller.
bool are_worth_a_pack(const std::vector<PackablePut>& puts) {
  size_t bytes = 0;
  size_t path_bytes = 0;
  for (const PackablePut& put : puts) {
    bytes += put.bytes.size();
    path_bytes += put.file.path.size();
  }
  return puts.size() > 1 && bytes >= JoinedPacks::kBytesMin + path_bytes;
}

// A pack must not mix pools. All files of one directory have the same pool.
Task<std::vector<PackablePut>> of_one_pool(ClientPacks& packs, std::vector<PackablePut> puts) {
  const std::string directory(puts.front().directory());
  const auto is_elsewhere = [&](const PackablePut& put) { return put.directory() != directory; };
  if (std::ranges::any_of(puts, is_elsewhere)) {
    const Result<Packing> packing = DFS_AWAIT(packs.ask());
    if (!packing || !packing->on || packing->many_pools) std::erase_if(puts, is_elsewhere);
  }
  co_return puts;
}

Task<Result<void>> keep_written(WrittenPack pack, std::optional<WrittenPack>* written) {
  *written = std::move(pack);
  co_return Result<void>();
}

Task<void> write_for(Transfer* attempt, PackOrder order) {
  const Result<TransferReport> report =
      DFS_AWAIT(write_pack(attempt->bench, std::move(order), attempt->options));
  report ? attempt->changed.notify() : attempt->fail(report.error());
}

Task<void> end_if_slow(Transfer* attempt) {
  DFS_AWAIT(sleep(attempt->bench.bus, JoinedPacks::kWriteMax));
  attempt->fail({Code::unavailable, "the storage nodes are slow"});
}

}  // namespace

Task<JoinChanges> JoinedPacks::pack(JoinChanges request) {
  const Workbench bench = bench_();
  if (bench.bus.now() < pauses_until_) co_return request;
  std::vector<PackablePut> puts = packable_puts(request);
  if (!are_worth_a_pack(puts)) co_return request;
  const Result<bool> on = DFS_AWAIT(bench.packs->are_on());
  if (!on || !*on) co_return request;
  puts = DFS_AWAIT(of_one_pool(*bench.packs, std::move(puts)));
  if (!are_worth_a_pack(puts)) co_return request;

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
  std::optional<WrittenPack> written;
  PackOrder order;
  order.path = items.front().entry.path;
  order.makes_parents = true;
  order.items = std::move(items);
  order.commit = [&written](WrittenPack pack) { return keep_written(std::move(pack), &written); };
  TransferOptions options;
  options.trace = bench_().bus.random();
  Transfer attempt(bench_(), std::move(options));
  attempt.scope.spawn(write_for(&attempt, std::move(order)));
  attempt.scope.spawn(end_if_slow(&attempt));
  DFS_AWAIT(attempt.until([&written] { return written.has_value(); }));
  attempt.scope.clear();
  if (!written) {
    pauses_until_ = attempt.bench.bus.now() + kPause;
    attempt.bench.bus.log(Level::info, "small files go to the heads for a while",
                          {{"why", attempt.error().text}});
  }
  co_return written;
}

}  // namespace dfs
