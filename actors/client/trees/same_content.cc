#include "actors/client/trees/same_content.h"

#include "actors/client/memory_files.h"

namespace dfs::trees {

namespace {

constexpr uint64_t kComparedBytes = 1 << 20;  // at once; a flow compares many files side by side

bool only_checksums_agree(const InodeInfo& a, const InodeInfo& b) {
  if (a.type != FileType::file || b.type != FileType::file) return false;
  if (a.ino == b.ino && a.version == b.version) return false;
  if (a.object != 0 && a.object == b.object) return false;
  return a.size == b.size && a.crc32c_known && b.crc32c_known && a.crc32c == b.crc32c;
}

Task<Result<std::string>> bytes_to_compare(Client& client, const FileAtMoment& file,
                                           uint64_t offset) {
  TransferOptions options;
  options.at = file.at;
  options.range = {offset, kComparedBytes};
  options.expected_version = file.info.version;
  options.cache = CacheUse::none;
  const auto sink = std::make_shared<MemorySink>(true);
  DFS_AWAIT_OK(client.get(file.path, sink, options));
  co_return sink->bytes();
}

}  // namespace

Task<bool> checksums_mislead(Client& client, FileAtMoment first, FileAtMoment second) {
  if (!only_checksums_agree(first.info, second.info)) co_return false;
  for (uint64_t offset = 0; offset < first.info.size; offset += kComparedBytes) {
    const Result<std::string> one = DFS_AWAIT(bytes_to_compare(client, first, offset));
    if (!one) co_return true;
    const Result<std::string> other = DFS_AWAIT(bytes_to_compare(client, second, offset));
    if (!other || *one != *other) co_return true;
  }
  co_return false;
}

}  // namespace dfs::trees
