#include "actors/client/operations/verify_put.h"

#include <algorithm>

#include "actors/client/transfers/download.h"

namespace dfs {

namespace {

// Compares what it gets with the source at the same place.
class ComparingSink : public Sink {
 public:
  explicit ComparingSink(std::shared_ptr<Source> source) : source_(std::move(source)) {}

  bool seekable() const override { return true; }
  Result<void> prepare(uint64_t size) override {
    if (size == source_->size()) return {};
    return differs(std::min(size, source_->size()));
  }
  Result<void> write(uint64_t offset, const void* data, size_t size) override {
    const std::string_view stored(static_cast<const char*>(data), size);
    std::string bytes(size, '\0');
    const Result<size_t> got = source_->read(offset, bytes.data(), size);
    if (!got) return got.error();
    const auto [here, there] = std::mismatch(bytes.begin(), bytes.end(), stored.begin());
    if (*got == size && here == bytes.end()) return {};
    return differs(offset + std::min<size_t>(*got, static_cast<size_t>(here - bytes.begin())));
  }
  Result<void> finish() override { return source_->unchanged(); }

 private:
  // Of this side, so that it does not count as the fault of a node, whose checksum was right.
  Result<void> differs(uint64_t place) {
    DFS_CHECK(source_->unchanged());
    return Error{Code::local_io, "", {{"differs_at", std::to_string(place)}}};
  }

  std::shared_ptr<Source> source_;
};

Error explained(const Error& error, const std::string& path, const std::string& copy) {
  const std::string where = copy + " of " + path;
  const auto place = error.cause.find("differs_at");
  if (place != error.cause.end()) {
    return Error{Code::corrupt,
                 where + " differs from the local file at byte " + place->second +
                     "; put it again, and look for bad memory on this machine",
                 {{"path", path}, {"byte", place->second}}};
  }
  Error whole = error;
  if (error.code != Code::local_changed) {
    whole.text = "the file was put, but " + where + " could not be compared: " + error.text;
  }
  return whole;
}

}  // namespace

Task<Result<void>> verify_put(Workbench bench, std::shared_ptr<Source> source, std::string path,
                              TransferOptions options, TransferReport report) {
  options.expected_version = report.info.version;
  options.lock = {};
  options.resume = {};
  options.verify = false;
  // What travels inside the namespace is the same on all heads that have it.
  const uint32_t copies = report.blocks == 0 ? 1 : std::max(1u, report.copies_min);
  for (uint32_t copy = 1; copy <= copies; ++copy) {
    options.copy = copy;
    Download reading(bench, path, std::make_shared<ComparingSink>(source), options);
    const Result<TransferReport> read = DFS_AWAIT(reading.run());
    if (read) continue;
    const std::string name = "copy " + std::to_string(copy) + " of " + std::to_string(copies);
    co_return explained(read.error(), path, name);
  }
  co_return Result<void>();
}

}  // namespace dfs
