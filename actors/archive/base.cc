#include "actors/archive/base.h"

#include "actors/archive/pool.h"

namespace dfs::archive {

namespace {
constexpr size_t kChunkBytes = 960 << 10;  // with its seal it fits into one message
}

struct BaseWriter::Progress {
  Result<std::string> next();

  Disk& disk;
  const std::string directory;
  const RecordHead first;
  Sealer sealer;
  bool begun = false;
  bool ended = false;
  std::vector<std::string> left = {};  // the last one is being read
  uint64_t offset = 0;
};

Result<std::string> BaseWriter::Progress::next() {
  if (!std::exchange(begun, true)) {
    DFS_VALUE(left, disk.list(directory));
    return sealer.seal({first});
  }
  ended = left.empty();
  if (ended) return sealer.seal({{.kind = RecordKind::end}});
  Record record{{.kind = RecordKind::file, .name = left.back()}, std::string(kChunkBytes, '\0')};
  DFS_VALUE(const auto file, disk.open(directory + "/" + left.back(), {.read_only = true}));
  DFS_VALUE(const size_t length, file->read_at(offset, record.bytes.data(), kChunkBytes));
  record.bytes.resize(length);
  offset += length;
  if (length < kChunkBytes) {
    left.pop_back();
    offset = 0;
  }
  return sealer.seal(record);
}

Task<Result<void>> BaseWriter::begin(Replica& replica) {
  Completion<Result<std::shared_ptr<const Checkpoint>>> lent;
  replica.lend_checkpoint(lent.fire());
  Result<std::shared_ptr<const Checkpoint>> checkpoint = co_await lent;
  DFS_CO_VALUE(checkpoint_, std::move(checkpoint));
  const RecordHead first{RecordKind::base, tools_.cluster, incarnation_, checkpoint_->at};
  progress_ = std::make_shared<Progress>(
      Progress{tools_.disk, checkpoint_->directory, first, Sealer(tools_.key(), tools_.random)});
  co_return Result<void>();
}

Task<Result<std::string>> BaseWriter::next() {
  const auto read = [progress = progress_] { return progress->next(); };
  DFS_AWAIT_VALUE(std::string bytes, on_pool(tools_.bus, read));
  ended_ = progress_->ended;
  co_return bytes;
}

Result<void> BaseUnpacker::add(const Record& record) {
  if (record.head.kind == RecordKind::base) {
    DFS_CHECK(disk_.remove_tree(directory_));
    return disk_.make_directories(directory_);
  }
  if (record.head.kind != RecordKind::file) return {};
  if (!file_ || record.head.name != name_) {
    name_ = record.head.name;
    if (name_.empty() || name_.starts_with('.') || name_.contains('/')) {
      return {Code::corrupt, "it names a file outside of the table"};
    }
    DFS_VALUE(file_, disk_.open(directory_ + "/" + name_, {.create = true}));
    offset_ = 0;
  }
  if (record.bytes.empty()) return {};
  const uint64_t offset = std::exchange(offset_, offset_ + record.bytes.size());
  return file_->write_at(offset, record.bytes.data(), record.bytes.size());
}

}  // namespace dfs::archive
