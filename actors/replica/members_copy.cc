#include "actors/replica/members_copy.h"

#include "actors/table.h"
#include "messages/encoding/crc32c.h"

namespace dfs {

namespace {

constexpr const char* kMembersCopyName = "/members";

}  // namespace

// The checksum comes first.
Result<void> write_members_copy(Disk& disk, const std::string& directory, const MembersCopy& copy) {
  const std::string body = encode(copy);
  std::string bytes;
  append_u32(bytes, crc32c(body));
  Result<void> written = write_file_atomically(disk, directory + kMembersCopyName, bytes + body);
  if (!written) (void)remove_members_copy(disk, directory);
  return written;
}

Result<void> remove_members_copy(Disk& disk, const std::string& directory) {
  const Result<void> removed = disk.remove(directory + kMembersCopyName);
  if (removed.code() == Code::not_found) return {};
  return removed ? disk.sync_directory(directory) : removed;
}

std::optional<MembersCopy> read_members_copy(Disk& disk, const std::string& directory) {
  const auto bytes = read_file(disk, directory + kMembersCopyName);
  if (!bytes || bytes->size() < sizeof(uint32_t)) return std::nullopt;
  const std::string_view body = std::string_view(*bytes).substr(sizeof(uint32_t));
  if (crc32c(body) != read_u32(*bytes, 0)) return std::nullopt;
  auto copy = decode<MembersCopy>(body);
  if (!copy) return std::nullopt;
  return std::move(*copy);
}

}  // namespace dfs
