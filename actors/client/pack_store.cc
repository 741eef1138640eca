#include "actors/client/pack_store.h"

#include "actors/client/transfers/bare_bench.h"
#include "actors/client/transfers/pack_writer.h"
#include "actors/client/transfers/slice_reader.h"

namespace dfs {

namespace {

Task<Result<SliceList>> no_more_slices() {
  co_return Error{Code::unavailable, "the list of slices is not complete"};
}

}  // namespace

PackStore::PackStore(Bus& bus, Calls& calls, const RandomBytes& random_bytes)
    : tools_(new BareBench{bus, calls, random_bytes}) {}

PackStore::~PackStore() = default;

Task<Result<void>> PackStore::write(PackOrder order) {
  TransferOptions options;
  options.deadline = BareBench::kDeadline;
  DFS_AWAIT_OK(write_pack(tools_->bench(), std::move(order), std::move(options)));
  co_return Result<void>();
}

Task<Result<void>> PackStore::copy(ObjectCopy order) {
  return copy_object(tools_->bench(), std::move(order));
}

Task<Result<void>> PackStore::store(ObjectArrival order) {
  return store_object(tools_->bench(), std::move(order));
}

Task<Result<void>> PackStore::store(ContentArrival order) {
  return store_content(tools_->bench(), std::move(order));
}

Task<Result<std::vector<Payload>>> PackStore::read(SliceList file, FileRange range) {
  TransferOptions options;
  options.deadline = Duration::zero();  // each copy gets one try
  ReadMemory memory(tools_->bus, kPartBytes);
  SliceReader reader(tools_->bench(), std::move(options), memory,
                     [](FileRange) { return no_more_slices(); });
  reader.learn(0, std::move(file));
  Result<std::vector<Payload>> pieces = DFS_AWAIT(reader.read(range, false));
  DFS_AWAIT(sleep(tools_->bus, Duration::zero()));  // not on the stack of a flow of `memory`
  co_return pieces;
}

Task<Result<std::string>> PackStore::read(SliceList file) {
  const FileRange all{0, file.info.size};
  DFS_AWAIT_VALUE(const std::vector<Payload> pieces, read(std::move(file), all));
  std::string bytes;
  bytes.reserve(all.length);
  for (const Payload& piece : pieces) bytes += piece.view();
  co_return bytes;
}

}  // namespace dfs
