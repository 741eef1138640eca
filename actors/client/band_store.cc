#include "actors/client/band_store.h"

#include "actors/client/transfers/bare_bench.h"
#include "actors/client/transfers/block_reader.h"
#include "actors/client/transfers/block_writer.h"

namespace dfs {

namespace {

constexpr Duration kSilentNodeAvoided = std::chrono::seconds(5);

// The flows of a transfer must end before the reader or writer that they use.
struct FlowsEnd {
  Transfer& transfer;
  ~FlowsEnd() { transfer.scope.clear(); }
};

// An object that ends with this block.
OpenFileReply object_around(const CodedRoute& band, uint64_t block_length, const ReadBlock& range) {
  OpenFileReply object;
  object.layout = {range.object, kBlockBytesMax, {band.route.group}, {}, band.code};
  object.info.size = range.index * uint64_t{kBlockBytesMax} + block_length;
  object.routes = {band.route};
  object.grant = range.grant;
  return object;
}

Task<Result<Part>> part_from(const BandStore::NextPart* next) {
  DFS_AWAIT_VALUE(BandStore::Bytes bytes, (*next)());
  co_return Part{std::move(bytes.payload), bytes.crc32c};
}

}  // namespace

BandStore::BandStore(Bus& bus, Calls& calls, const RandomBytes& random_bytes)
    : bus_(bus), tools_(new BareBench{bus, calls, random_bytes}) {}

BandStore::~BandStore() = default;

Task<Result<BandStore::Bytes>> BandStore::read(CodedRoute band, uint64_t block_length,
                                               ReadBlock range, uint64_t trace) {
  std::erase_if(avoided_until_, [this](const auto& each) { return each.second <= bus_.now(); });
  for (GroupMember& member : band.route.members) {
    member.up = member.up && !avoided_until_.contains(member.node);
  }
  TransferOptions options;
  options.trace = trace;
  options.copy = range.restores ? 2 : 0;
  Transfer transfer(tools_->bench(), std::move(options));
  BlockReader reader(transfer, "object " + std::to_string(range.object));
  const FlowsEnd end{transfer};
  reader.begin(object_around(band, block_length, range));
  const BlockRange wanted{range.index, range.offset, range.length};
  Result<Part> part = DFS_AWAIT(reader.fetch_once(wanted));
  DFS_AWAIT(sleep(bus_, Duration::zero()));  // not on the stack of a flow of the transfer
  for (const GroupMember& member : band.route.members) {
    if (transfer.health.failed(member.node) || transfer.health.is_slow(member.node)) {
      avoided_until_[member.node] = bus_.now() + kSilentNodeAvoided;
    }
  }
  if (!part) co_return part.error();
  co_return Bytes{std::move(part->payload), part->crc};
}

Task<Result<WriteBlockReply>> BandStore::write(CodedRoute band, WriteBlock first, NextPart next,
                                               uint64_t trace) {
  TransferOptions options;
  options.trace = trace;
  options.window_parts = kRowsUnderWay;
  Transfer transfer(tools_->bench(), std::move(options));
  BlockWriter writer(transfer, [parts = &next](const std::shared_ptr<Block>&, uint64_t) {
    return part_from(parts);
  });
  const FlowsEnd end{transfer};
  transfer.scope.spawn(writer.watch());
  const auto block = std::make_shared<Block>();
  block->index = first.index;
  block->length = first.capacity;
  const BlockTarget target{band.route.group, band.route.epoch, band.route.members, band.code};
  const ObjectToWrite object{first.object, first.grant};
  const FileName name{first.path_hint, first.file_hint};
  Result<WriteBlockReply> receipt = DFS_AWAIT(writer.write(block, target, object, name));
  DFS_AWAIT(sleep(bus_, Duration::zero()));  // not on the stack of a flow of the transfer
  const std::vector<NodeId> failed = transfer.health.failed_nodes();
  if (!receipt && !failed.empty()) receipt.error().cause["node"] = std::to_string(failed.front());
  co_return receipt;
}

}  // namespace dfs
