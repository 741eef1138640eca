#include "actors/client/transfers/pack_writer.h"

#include "actors/client/transfers/upload.h"
#include "actors/client/trees/local/on_pool.h"

namespace dfs {

namespace {

// The upload sends its parts without a copy.
class PackSource : public Source {
 public:
  explicit PackSource(std::string bytes) : bytes_(Payload::of(std::move(bytes))) {}

  uint64_t size() const override { return bytes_.size(); }
  bool seekable() const override { return true; }
  Payload shared(uint64_t offset, size_t size) const override { return bytes_.slice(offset, size); }
  Result<size_t> read(uint64_t offset, void* out, size_t size) override {
    return bytes_.view().copy(static_cast<char*>(out), size, offset);
  }

 private:
  const Payload bytes_;
};

}  // namespace

Task<Result<TransferReport>> write_pack(Workbench bench, PackOrder order, TransferOptions options) {
  const std::string key = bench.random_bytes(kKeyBytes);
  const auto items = std::make_shared<std::vector<PackItem>>(std::move(order.items));
  const auto seal = [key, items]() -> Result<SealedPack> { return seal_pack(key, *items); };
  DFS_AWAIT_VALUE(SealedPack pack, trees::on_pool<SealedPack>(bench.bus, seal));
  items->clear();
  options.lock = {};
  options.resume = {};
  options.block_bytes = kPackBytesMax;
  Upload upload(bench, std::make_shared<PackSource>(std::move(pack.bytes)), order.path,
                std::move(options));
  upload.make_pack({Blob{key}, order.directory, order.pool}, [&](CommitFile stored) {
    const StoredObject object{stored.layout, stored.writes, stored.copies, stored.grant, {}};
    return order.commit({{object, stored.size, stored.crc32c, upload.pack_key()}, pack.offsets});
  });
  co_return DFS_AWAIT(upload.run());
}

}  // namespace dfs
