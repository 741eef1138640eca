#include "actors/client/journal.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cstring>
#include <map>

#include "messages/encoding/crc32c.h"

namespace dfs {

namespace {

constexpr uint64_t kJournalBytesMax = 64 << 20;  // a million blocks, and more

struct Begun {
  TransferBegun transfer;
  Blob plan;
  DFS_FIELDS(transfer, plan)
};

struct Frame {
  uint32_t size = 0;
  uint32_t crc = 0;
};

// The next record, which `bytes` lose; nothing when it is not whole.
std::optional<std::string_view> take_record(std::string_view& bytes) {
  Frame frame;
  if (bytes.size() < sizeof frame) return std::nullopt;
  std::memcpy(&frame, bytes.data(), sizeof frame);
  bytes.remove_prefix(sizeof frame);
  if (bytes.size() < frame.size) return std::nullopt;
  const std::string_view record = bytes.substr(0, frame.size);
  bytes.remove_prefix(frame.size);
  if (crc32c(record) != frame.crc) return std::nullopt;
  return record;
}

}  // namespace

uint64_t Unfinished::done_bytes() const {
  uint64_t sum = 0;
  for (const BlockDone& block : blocks) sum += block.length;
  return sum;
}

bool Journal::open() {
  if (fd_.is_open()) return true;
  auto opened = open_locked(path_, 0600, O_APPEND);
  if (opened) fd_ = std::move(*opened);
  return fd_.is_open();
}

std::optional<Unfinished> Journal::read() {
  struct stat about {};
  if (::stat(path_.c_str(), &about) != 0 || !open()) return std::nullopt;
  if (::fstat(fd_.get(), &about) != 0) return std::nullopt;
  const auto size = static_cast<uint64_t>(about.st_size);
  if (size > kJournalBytesMax) return std::nullopt;
  std::string bytes(size, '\0');
  const auto got = read_at(fd_.get(), path_, 0, bytes.data(), bytes.size());
  if (!got) return std::nullopt;
  bytes.resize(*got);
  std::string_view rest = bytes;
  const auto first = take_record(rest);
  if (!first) return std::nullopt;
  auto begun = decode<Begun>(*first);
  if (!begun) return std::nullopt;
  Unfinished unfinished{std::move(begun->transfer), std::move(begun->plan), {}};
  std::map<uint32_t, BlockDone> blocks;
  size_t good = bytes.size() - rest.size();
  while (const auto record = take_record(rest)) {
    auto block = decode<BlockDone>(*record);
    if (!block) break;
    blocks[block->index] = std::move(*block);
    good = bytes.size() - rest.size();
  }
  // What is noted from now on is to be found behind it.
  if (good < bytes.size() && ::ftruncate(fd_.get(), static_cast<off_t>(good)) != 0)
    return std::nullopt;
  for (auto& [index, block] : blocks) unfinished.blocks.push_back(std::move(block));
  return unfinished;
}

bool Journal::begin(const TransferBegun& begun, const Blob& plan) {
  return open() && ::ftruncate(fd_.get(), 0) == 0 && append(encode(Begun{begun, plan}));
}

void Journal::add(const BlockDone& block) {
  if (fd_.is_open()) (void)append(encode(block));
}

// One call, at the end of the file: records of several threads do not mix.
bool Journal::append(const std::string& record) const {
  const Frame frame{static_cast<uint32_t>(record.size()), crc32c(record)};
  std::string bytes(reinterpret_cast<const char*>(&frame), sizeof frame);
  bytes += record;
  return ::write(fd_.get(), bytes.data(), bytes.size()) == static_cast<ssize_t>(bytes.size());
}

// It stays open: another thread may still be at its last add().
void Journal::remove() {
  if (fd_.is_open()) (void)::unlink(path_.c_str());
}

}  // namespace dfs
