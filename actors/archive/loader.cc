#include "actors/archive/loader.h"

#include "actors/archive/pool.h"
#include "actors/replica/log/log_record.h"

namespace dfs::archive {

namespace {

// Without an unpacker it only reads.
Task<Result<void>> read_base(FileReader& base, std::shared_ptr<BaseUnpacker> unpacker) {
  DFS_AWAIT_VALUE(Record record, base.first(RecordKind::base));
  while (record.head.kind != RecordKind::end) {
    if (unpacker) {
      const auto held = std::make_shared<Record>(std::move(record));
      DFS_AWAIT_OK(on_pool(base.tools().bus, [unpacker, held] { return unpacker->add(*held); }));
    }
    DFS_AWAIT_VALUE(std::optional<Record> next, base.next());
    if (!next) co_return base.failed({Code::corrupt, "its end is missing"});
    record = std::move(*next);
  }
  co_return Result<void>();
}

// A crash of the node tears the end of a log. The next log then begins before that place.
Task<Result<std::optional<Record>>> next_piece(FileReader& log) {
  while (true) {
    Result<std::optional<Record>> record = DFS_AWAIT(log.next());
    if (record.code() == Code::corrupt) co_return std::optional<Record>();
    if (!record || !*record || (*record)->head.kind == RecordKind::piece) co_return record;
    if ((*record)->head.cluster != log.tools().cluster) co_return std::optional<Record>();
  }
}

// False if entries are missing before the piece.
Result<bool> apply_piece(Replay& replay, const Record& piece) {
  const AppliedRow& wanted = piece.head.at;
  if (wanted.index < replay.applied().index) return true;
  DFS_VALUE(const LogEntries entries, decode_entries(piece.bytes));
  if (entries.empty() || entries.front()->index > replay.applied().index + 1) return false;
  DFS_CHECK(replay.apply(entries));
  if (wanted.hash == 0 || wanted.hash == replay.applied().hash) return true;
  return Error{Code::conflict, "after log entry " + std::to_string(wanted.index) +
                                   ", the table has another hash than that of the heads"};
}

}  // namespace

FileReader::FileReader(const Tools& tools, NodeArchive node, std::string name)
    : tools_(tools),
      node_(std::move(node)),
      name_(std::move(name)),
      unsealer_(std::make_shared<Unsealer>(tools.key())) {}

FileReader::FileReader(const Tools& tools, std::string path)
    : tools_(tools), name_(std::move(path)), unsealer_(std::make_shared<Unsealer>(tools.key())) {}

Error FileReader::failed(Error error) const {
  error.text = name_ + (node_ ? " on " + node_->address() : "") + ": " + error.text;
  return error;
}

Task<Result<Payload>> FileReader::read() {
  if (node_) return node_->read(name_, offset_);
  return on_pool(
      tools_.bus, [&disk = tools_.disk, path = name_, offset = offset_]() -> Result<Payload> {
        DFS_VALUE(const auto file, disk.open(path, {.read_only = true}));
        std::string bytes(kPartBytes, '\0');
        DFS_VALUE(const size_t length, file->read_at(offset, bytes.data(), bytes.size()));
        bytes.resize(length);
        return Payload::of(std::move(bytes));
      });
}

Task<Result<std::optional<Record>>> FileReader::next() {
  for (Payload more;;) {
    const auto open = [unsealer = unsealer_, more] {
      if (!more.empty()) unsealer->add(more.view());
      return unsealer->next();
    };
    Result<std::optional<Record>> record = DFS_AWAIT(on_pool(tools_.bus, open));
    if (!record) co_return failed(record.error());
    if (*record) co_return record;
    Result<Payload> bytes = DFS_AWAIT(read());
    if (!bytes) co_return failed(bytes.error());
    if (bytes->empty()) co_return record;
    offset_ += bytes->size();
    more = std::move(*bytes);
  }
}

Task<Result<Record>> FileReader::first(RecordKind kind) {
  DFS_AWAIT_VALUE(std::optional<Record> record, next());
  if (!record || record->head.kind != kind) {
    co_return failed({Code::corrupt, "this is no backup of ZDFS, or it was cut off"});
  }
  if (!tools_.cluster.empty() && record->head.cluster != tools_.cluster) {
    co_return failed({Code::corrupt, "it belongs to cluster " + record->head.cluster});
  }
  co_return std::move(*record);
}

Task<Result<void>> verify_base(FileReader base) {
  co_return DFS_AWAIT(read_base(base, nullptr));
}

Task<Result<void>> load_base(FileReader base, std::shared_ptr<Replay> replay,
                             std::string directory) {
  Disk& disk = base.tools().disk;
  const Result<void> read =
      DFS_AWAIT(read_base(base, std::make_shared<BaseUnpacker>(disk, directory)));
  const auto install = [read, replay, directory, &disk]() -> Result<void> {
    if (!read) {
      (void)disk.remove_tree(directory);
      return read;
    }
    DFS_CHECK(replay->table().restore(disk, directory));
    return replay->load();
  };
  co_return DFS_AWAIT(on_pool(base.tools().bus, install));
}

Task<Result<AppliedRow>> end_of_log(FileReader log) {
  for (AppliedRow last;;) {
    DFS_AWAIT_VALUE(const std::optional<Record> piece, next_piece(log));
    if (!piece) co_return last;
    last = piece->head.at;
  }
}

// Each log begins where the files before it end. So only the last one with entries must be read.
Task<Result<AppliedRow>> reach_of(const Tools& tools, NodeArchive node, Catalog catalog,
                                  Catalog::File base) {
  FileReader reader(tools, node, base.name);
  DFS_AWAIT_VALUE(const Record first, reader.first(RecordKind::base));
  const std::vector<Catalog::File> logs = catalog.logs_after(base.position);
  for (auto log = logs.rbegin(); log != logs.rend(); ++log) {
    DFS_AWAIT_VALUE(const AppliedRow end, end_of_log(FileReader(tools, node, log->name)));
    if (end.index != 0) co_return end.index > first.head.at.index ? end : first.head.at;
  }
  co_return first.head.at;
}

Task<Result<void>> replay_logs(const Tools& tools, NodeArchive node, Catalog catalog,
                               uint64_t incarnation, std::shared_ptr<Replay> replay) {
  const std::vector<Catalog::File> logs =
      catalog.logs_after({incarnation, replay->applied().index});
  for (const Catalog::File& file : logs) {
    if (file.position.index > replay->applied().index + 1) break;
    FileReader log(tools, node, file.name);
    for (bool continues = true; continues;) {
      DFS_AWAIT_VALUE(std::optional<Record> piece, next_piece(log));
      if (!piece) break;
      const auto held = std::make_shared<Record>(std::move(*piece));
      const auto apply = [replay, held] { return apply_piece(*replay, *held); };
      DFS_AWAIT_VALUE(continues, on_pool(tools.bus, apply));
    }
  }
  co_return Result<void>();
}

}  // namespace dfs::archive
