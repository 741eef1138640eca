// append and truncate: a new version of a file, made of the one that is there.
#include <algorithm>

#include "actors/client/client_state.h"
#include "actors/client/memory_files.h"
#include "broker/backoff.h"

namespace dfs {

namespace {

constexpr Backoff kRewritePauses(std::chrono::milliseconds(10), std::chrono::milliseconds(320));

constexpr uint64_t kSizeMax = INT64_MAX;  // as of off_t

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

}  // namespace

Task<Result<TransferReport>> Client::State::rewrite(std::string path,
                                                    std::function<Result<Next>(uint64_t)> next,
                                                    TransferOptions options) {
  LockOwner owner(locks, options.lock.owner);
  if (options.lock.take) {
    // From before the old content is read, so that whoever does the same waits for its turn.
    LockWish wish;
    wish.target.path = path;
    wish.wait = options.lock.wait;
    wish.label = "rewrite";
    wish.waiting = options.lock.waiting;
    DFS_AWAIT_OK(owner.acquire(std::move(wish)));
    options.lock.owner = owner.name();
  }
  Backoff backoff = kRewritePauses;
  for (uint32_t attempt = 1;; ++attempt) {
    const Result<StatReply> there = DFS_AWAIT(ask(Stat{path}));
    if (!there && there.code() != Code::not_found) co_return there.error();
    const InodeInfo old = there ? there->info : InodeInfo();
    Result<Next> wanted = next(old.size);
    if (!wanted) co_return wanted.error();
    if (there && old.type == FileType::file && wanted->size == old.size) {
      TransferReport unchanged;
      unchanged.info = old;
      co_return unchanged;
    }
    options.expected_version = old.version;
    const auto content = std::make_shared<NextContent>(
        std::move(*wanted), [this, path, version = old.version](ByteRange range) {
          return read_version(path, version, range);
        });
    Result<TransferReport> report = DFS_AWAIT(put(content, path, options));
    if (!was_beaten(report, there.ok()) || attempt == kRewritesMax) co_return report;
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
