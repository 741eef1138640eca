// append and truncate: a new version of a file, made of the one that is there.
#include <algorithm>

#include "actors/client/memory_files.h"
#include "actors/client/operations/client_state.h"
#include "actors/client/transfers/slice_writer.h"
#include "broker/backoff.h"

namespace dfs {

namespace {

constexpr Backoff kRewritePauses(std::chrono::milliseconds(10), std::chrono::milliseconds(320));

constexpr uint64_t kSizeMax = kFileBytesMax;

Error too_large() {
  return Error{Code::too_large, "no file can be that large"};
}

Result<uint64_t> resized(uint64_t size, const Resize& resize) {
  switch (resize.how) {
    case Resize::How::larger_by:
      if (resize.bytes > kSizeMax - std::min(size, kSizeMax)) return too_large();
      return size + resize.bytes;
    case Resize::How::smaller_by:
      return size - std::min(size, resize.bytes);
    default:
      if (resize.bytes > kSizeMax) return too_large();
      return resize.bytes;
  }
}

// Somebody else made, changed or removed the file since it was looked at.
bool was_beaten(const Result<TransferReport>& report, bool existed) {
  return report.code() == Code::conflict || (report.code() == Code::exists && !existed);
}

// Of any block; 0 if the bytes travel inside the commit.
uint32_t fewest_copies(const CommitWrites& request) {
  size_t fewest = 0;
  for (const StoredObject& object : request.objects) {
    for (const GroupWrites& group : object.writes) {
      if (fewest == 0 || group.nodes.size() < fewest) fewest = group.nodes.size();
    }
  }
  return static_cast<uint32_t>(fewest);
}

// Up to so many old bytes and zeros are written anew. The file stays one object with a checksum.
constexpr uint64_t kRewrittenBytesMax = 4 << 20;

// CommitWrites gives no attributes, and verifies nothing.
bool keeps_objects(const Next& next, const TransferOptions& options) {
  const uint64_t rewritten = next.added.empty() ? next.size : next.kept;
  return rewritten > kRewrittenBytesMax && !options.verify &&
         same(options.given, GivenAttributes{.umask = options.given.umask});
}

}  // namespace

// Appends or resizes with one commit.
Task<Result<TransferReport>> Client::State::change_end(std::string path, InodeInfo old, Next next,
                                                       UnderLocks under, TransferOptions options) {
  const Instant begun = bus.now();
  if (old.version == 0) {
    DFS_AWAIT_VALUE(const TransferReport made,
                    put(std::make_shared<MemorySource>(""), path, options));
    old = made.info;
  }
  TransferReport report;
  const SendWrites send = [this, &report](CommitWrites request) {
    if (request.edit == Edit::append) report.copies_min = fewest_copies(request);
    return ask(std::move(request));
  };
  CommitWrites request{{kRootIno, path}, {}, Edit::resize, {{next.size, 0}}};
  request.version = old.version;
  request.under = std::move(under);
  CommitWritesReply reply;
  if (next.added.empty()) {
    DFS_AWAIT_VALUE(reply, send(request));
  } else {
    report.bytes = next.size - next.kept;
    request.edit = Edit::append;
    request.ranges = {{next.kept, report.bytes}};
    const auto added = std::make_shared<NextContent>(Next{0, next.added, report.bytes}, nullptr);
    DFS_AWAIT_VALUE(reply, write_slices(workbench(), added, request, old, options, send));
  }
  // Many small appends become one object. If that fails, the next append tries again.
  TransferOptions merging;
  merging.needs_server_key = options.needs_server_key;
  for (const uint64_t chunk : reply.urgent) {
    request.edit = Edit::rewrite;
    request.version = reply.info.version;
    const auto bytes = DFS_AWAIT(read_version(path, request.version, {chunk, kChunkBytes}));
    if (!bytes) break;
    request.ranges = {{chunk, bytes->size()}};
    const auto source = std::make_shared<MemorySource>(*bytes);
    (void)DFS_AWAIT(write_slices(workbench(), source, request, reply.info, merging, send));
  }
  report.info = reply.info;
  report.receipt = reply.receipt;
  report.elapsed = bus.now() - begun;
  co_return report;
}

Task<Result<TransferReport>> Client::State::rewrite(std::string path,
                                                    std::function<Result<Next>(uint64_t)> next,
                                                    TransferOptions options) {
  LockOwner owner(locks, options.lock.owner);
  UnderLocks under;
  if (options.lock.take) {
    // From before the old content is read, so that whoever does the same waits for its turn.
    LockWish wish;
    wish.target.path = path;
    wish.wait = options.lock.wait;
    wish.label = "rewrite";
    wish.waiting = options.lock.waiting;
    DFS_AWAIT_VALUE(const LockReply held, owner.acquire(std::move(wish)));
    under = {true, owner.name(), {held.lock}};
    options.lock.owner = owner.name();
  }
  options.edits = true;
  bool heads_take_slices = true;
  Backoff backoff = kRewritePauses;
  const uint64_t wanted_version = options.expected_version;
  for (uint32_t attempt = 1;; ++attempt) {
    const Result<StatReply> there = DFS_AWAIT(ask(Stat{path}));
    if (!there && there.code() != Code::not_found) co_return there.error();
    const InodeInfo old = there ? there->info : InodeInfo();
    if (wanted_version != UINT64_MAX && wanted_version != old.version) {
      co_return Error{Code::conflict, path + " has changed meanwhile"};
    }
    Result<Next> wanted = next(old.size);
    if (!wanted) co_return wanted.error();
    if (there && old.type == FileType::file && wanted->size == old.size) {
      TransferReport unchanged;
      unchanged.info = old;
      co_return unchanged;
    }
    options.expected_version = old.version;
    const auto content = std::make_shared<NextContent>(
        *wanted, [this, path, version = old.version](ByteRange range) {
          return read_version(path, version, range);
        });
    const bool in_place = heads_take_slices && keeps_objects(*wanted, options);
    Result<TransferReport> report = DFS_AWAIT(
        in_place ? change_end(path, old, *wanted, under, options) : put(content, path, options));
    if (in_place && report.code() == Code::unsupported) {
      heads_take_slices = false;
      continue;
    }
    if (!was_beaten(report, there.ok()) || attempt >= kRewritesMax) co_return report;
    DFS_AWAIT(sleep(bus, backoff.next_with_jitter(bus.random())));
  }
}

Task<Result<std::string>> Client::State::read_version(std::string path, uint64_t version,
                                                      ByteRange range) {
  TransferOptions options;
  options.range = range;
  options.expected_version = version;
  const auto sink = std::make_shared<MemorySink>(true);
  const Result<TransferReport> got = DFS_AWAIT(get(std::move(path), sink, std::move(options)));
  if (got) co_return sink->bytes();
  // Removed, or replaced by something else: that is a change too.
  const bool gone = got.code() == Code::not_found || got.code() == Code::is_directory;
  if (gone) co_return Error{Code::conflict, got.error().text, got.error().cause};
  co_return got.error();
}

Task<Result<TransferReport>> Client::append(std::vector<std::shared_ptr<Source>> sources,
                                            std::string path, TransferOptions options) {
  uint64_t more = 0;
  for (const auto& source : sources) {
    const uint64_t size = source->size();
    if (!source->seekable() || size == Source::kUnknownSize) {
      co_return Error{Code::invalid, "what is appended must have a size and be readable again"};
    }
    if (size > kSizeMax - more) co_return too_large();
    more += size;
  }
  DFS_AWAIT_VALUE(const std::string real, resolve(ResolvePath{std::move(path)}));
  co_return DFS_AWAIT(state_->rewrite(
      real,
      [sources = std::move(sources), more](uint64_t size) -> Result<Next> {
        if (size > kSizeMax - more) return too_large();
        return Next{size, sources, size + more};
      },
      std::move(options)));
}

Task<Result<TransferReport>> Client::truncate(std::string path, Resize resize,
                                              TransferOptions options) {
  DFS_AWAIT_VALUE(const std::string real, resolve(ResolvePath{std::move(path)}));
  co_return DFS_AWAIT(state_->rewrite(
      real,
      [resize](uint64_t size) -> Result<Next> {
        const Result<uint64_t> wanted = resized(size, resize);
        if (!wanted) return wanted.error();
        return Next{std::min(size, *wanted), {}, *wanted};
      },
      std::move(options)));
}

}  // namespace dfs
