#include "actors/client/transfers/pack_writer.h"

#include "actors/client/transfers/upload.h"

namespace dfs {

namespace {

constexpr size_t kSealedHereBytes = 512 << 10;  // the way to the pool and back would take longer

// The upload sends its one part without a copy.
class PackSource : public Source {
 public:
  explicit PackSource(std::string bytes) : bytes_(std::move(bytes)) {}

  uint64_t size() const override { return bytes_.size(); }
  bool seekable() const override { return true; }
  const std::string* content() const override { return &bytes_; }
  Result<size_t> read(uint64_t offset, void* out, size_t size) override {
    return bytes_.copy(static_cast<char*>(out), size, offset);
  }

 private:
  const std::string bytes_;
};

Task<Result<SealedPack>> seal(Workbench bench, std::string key, std::vector<PackItem> items) {
  size_t bytes = 0;
  for (const PackItem& item : items) bytes += item.bytes.size();
  if (bytes <= kSealedHereBytes) co_return seal_pack(key, items);
  struct Job {
    std::string key;
    std::vector<PackItem> items;
    SealedPack pack = {};
  };
  const auto job = std::make_shared<Job>(Job{std::move(key), std::move(items)});
  Transfer transfer(std::move(bench), {});
  DFS_AWAIT_OK(transfer.on_pool([job] { job->pack = seal_pack(job->key, job->items); }));
  co_return std::move(job->pack);
}

}  // namespace

Task<Result<TransferReport>> write_pack(Workbench bench, PackOrder order, TransferOptions options) {
  const std::string key =
      order.makes_parents ? bench.spare_plan.key_for_pack() : bench.random_bytes(kKeyBytes);
  DFS_AWAIT_VALUE(SealedPack pack, seal(bench, key, std::move(order.items)));
  options.lock = {};
  options.resume = {};
  options.block_bytes = kPackBytesMax;
  Upload upload(bench, std::make_shared<PackSource>(std::move(pack.bytes)), order.path,
                std::move(options));
  if (order.makes_parents) upload.make_key(order.path, {});
  if (order.replaces) upload.make_replacement(order.frees);
  upload.make_pack({Blob{key}, order.directory, order.pool, order.pool_key}, [&](CommitFile
                                                                                     stored) {
    const StoredObject object{stored.layout, stored.writes, stored.copies, stored.grant, {}};
    return order.commit({{object, stored.size, stored.crc32c, upload.pack_key()}, pack.offsets});
  });
  Result<TransferReport> report = DFS_AWAIT(upload.run());
  if (!report && order.failed && upload.object() != 0) order.failed(upload.object());
  co_return report;
}

}  // namespace dfs
