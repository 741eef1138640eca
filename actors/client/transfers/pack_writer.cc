#include "actors/client/transfers/pack_writer.h"

#include "actors/client/transfers/upload.h"

namespace dfs {

namespace {

constexpr size_t kSealedHereBytes = 512 << 10;     // the way to the pool and back would take longer
constexpr size_t kCompressedHereBytes = 64 << 10;  // likewise
constexpr size_t kLikelyEntryBytes = 100;          // in the table, without the path

// The plan tells the format. Until then, the size is about that of a plain pack. The upload sends
// one part without a copy.
class PackSource : public Source {
 public:
  PackSource(std::string key, std::vector<PackItem> items)
      : key_(std::move(key)), items_(std::move(items)) {
    for (const PackItem& item : items_)
      size_ += item.bytes.size() + kTagBytes + kLikelyEntryBytes + item.entry.path.size();
  }

  uint64_t size() const override { return size_; }
  bool seekable() const override { return true; }
  const std::string* content() const override { return &pack_.bytes; }
  Result<size_t> read(uint64_t offset, void* out, size_t size) override {
    return pack_.bytes.copy(static_cast<char*>(out), size, offset);
  }

  void seal(PackFormat format) {
    pack_ = seal_pack(key_, std::exchange(items_, {}), format);
    size_ = pack_.bytes.size();
    is_compressed_ = format == PackFormat::compressed;
  }
  bool has_frames() const { return !pack_.framed.empty(); }
  WrittenPack written(const CommitFile& stored, const Blob& key) const {
    const StoredObject object{stored.layout, stored.writes, stored.copies, stored.grant, {}};
    return {{object, stored.size, stored.crc32c, key, pack_.framed, is_compressed_}, pack_.offsets};
  }

 private:
  const std::string key_;
  std::vector<PackItem> items_;
  uint64_t size_ = kPackHeaderBytes + kTagBytes;
  SealedPack pack_;
  bool is_compressed_ = false;
};

PackFormat pack_format_of(const PlanFileReply& plan) {
  if (plan.compress) return PackFormat::compressed;
  return plan.frames ? PackFormat::framed : PackFormat::plain;
}

Task<Result<bool>> seal_source(Workbench bench, std::shared_ptr<PackSource> pack,
                               PackFormat format) {
  const std::function<void()> work = [pack, format] { pack->seal(format); };
  if (pack->size() <=
      (format == PackFormat::compressed ? kCompressedHereBytes : kSealedHereBytes)) {
    work();
  } else {
    Transfer transfer(std::move(bench), {});
    DFS_AWAIT_OK(transfer.on_pool(work));
  }
  co_return pack->has_frames();
}

}  // namespace

Task<Result<TransferReport>> write_pack(Workbench bench, PackOrder order, TransferOptions options) {
  const std::string key =
      order.makes_parents ? bench.spare_plan.key_for_pack() : bench.random_bytes(kKeyBytes);
  const auto pack = std::make_shared<PackSource>(key, std::move(order.items));
  options.lock = {};
  options.resume = {};
  options.block_bytes = kPackBytesMax;
  Upload upload(bench, pack, order.path, std::move(options));
  if (order.makes_parents) upload.make_key(order.path, {});
  if (order.replaces) upload.make_replacement(order.frees);
  upload.make_pack(
      {Blob{key}, order.directory, order.pool, order.pool_key},
      [&](const PlanFileReply& plan) { return seal_source(bench, pack, pack_format_of(plan)); },
      [&](const CommitFile& stored) {
        return order.commit(pack->written(stored, upload.pack_key()));
      });
  Result<TransferReport> report = DFS_AWAIT(upload.run());
  if (!report && order.failed && upload.object() != 0) order.failed(upload.object());
  co_return report;
}

}  // namespace dfs
