#include "actors/archive/records.h"

#include "actors/table.h"

namespace dfs::archive {

namespace {

constexpr std::string_view kMagic = "ZDFS.arc";
constexpr size_t kSaltBytes = 16;
constexpr size_t kLengthBytes = 4;
constexpr size_t kPreambleBytes = kMagic.size() + kLengthBytes + kSaltBytes;
constexpr size_t kRecordBytesMax = 4 << 20;

std::string purpose_of(const std::string& salt, uint64_t number) {
  std::string purpose = "zdfs archive 1:" + salt;
  append_u64(purpose, number);
  return purpose;
}

void append_counted(std::string& out, std::string_view bytes) {
  append_u32(out, static_cast<uint32_t>(bytes.size()));
  out += bytes;
}

}  // namespace

std::string Sealer::seal(const Record& record) {
  std::string out;
  if (records_ == 0) {
    salt_ = random_(kSaltBytes);
    out = kMagic;
    append_u32(out, kFormat);
    out += salt_;
  }
  std::string plain;
  append_counted(plain, encode(record.head));
  plain += record.bytes;
  DFS_ASSERT(plain.size() + kWrapBytes <= kRecordBytesMax);
  append_counted(out, wrap(key_, purpose_of(salt_, records_++), plain, random_));
  return out;
}

void Unsealer::add(std::string_view bytes) {
  buffer_.erase(0, std::exchange(used_, 0));
  buffer_ += bytes;
}

Result<void> Unsealer::take_preamble() {
  if (!buffer_.starts_with(kMagic)) return {Code::corrupt, "this is no backup of ZDFS"};
  if (const uint32_t format = read_u32(buffer_, kMagic.size()); format != kFormat) {
    return {Code::unsupported, "the file has format " + std::to_string(format) +
                                   "; use the version of dfsd that wrote it, or a newer one"};
  }
  salt_ = buffer_.substr(kPreambleBytes - kSaltBytes, kSaltBytes);
  used_ = kPreambleBytes;
  return {};
}

Result<std::optional<Record>> Unsealer::next() {
  const std::optional<Record> more_bytes;
  if (salt_.empty()) {
    if (buffer_.size() < kPreambleBytes) return more_bytes;
    DFS_CHECK(take_preamble());
  }
  const std::string_view rest = std::string_view(buffer_).substr(used_);
  if (rest.size() < kLengthBytes) return more_bytes;
  const size_t length = read_u32(rest, 0);
  const Error damaged{Code::corrupt,
                      records_ == 0 ? "it was written with another sealing.key, or it is damaged"
                                    : "record " + std::to_string(records_) + " is damaged"};
  if (length > kRecordBytesMax) return damaged;
  if (rest.size() - kLengthBytes < length) return more_bytes;
  const auto plain = unwrap(key_, purpose_of(salt_, records_), rest.substr(kLengthBytes, length));
  if (!plain || plain->size() < kLengthBytes) return damaged;
  const size_t head_bytes = read_u32(*plain, 0);
  if (head_bytes > plain->size() - kLengthBytes) return damaged;
  DFS_VALUE(RecordHead head,
            decode<RecordHead>(std::string_view(*plain).substr(kLengthBytes, head_bytes)));
  used_ += kLengthBytes + length;
  ++records_;
  return std::optional(Record{std::move(head), plain->substr(kLengthBytes + head_bytes)});
}

}  // namespace dfs::archive
