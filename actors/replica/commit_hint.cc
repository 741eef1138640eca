#include "actors/replica/commit_hint.h"

#include "actors/table.h"
#include "messages/encoding/crc32c.h"

namespace dfs {

namespace {

constexpr size_t kHintOffset = 8;  // behind the byte of the probe
constexpr size_t kHintBodyBytes = 2 * sizeof(uint64_t);

Result<void> write_commit_hint(Disk& disk, const std::string& directory, CommittedEntry entry) {
  std::string bytes;
  append_u64(bytes, entry.index);
  append_u64(bytes, entry.term);
  append_u32(bytes, crc32c(bytes));
  DFS_VALUE(const auto file, disk.open(directory + kProbeFile, {.create = true}));
  return file->write_at(kHintOffset, bytes.data(), bytes.size());
}

}  // namespace

std::optional<CommittedEntry> read_commit_hint(Disk& disk, const std::string& directory) {
  const Result<std::string> file = read_file(disk, directory + kProbeFile);
  if (!file || file->size() != kHintOffset + kHintBodyBytes + sizeof(uint32_t)) return std::nullopt;
  const std::string_view bytes = std::string_view(*file).substr(kHintOffset);
  if (crc32c(bytes.substr(0, kHintBodyBytes)) != read_u32(bytes, kHintBodyBytes)) return {};
  return CommittedEntry{read_u64(bytes, 0), read_u64(bytes, sizeof(uint64_t))};
}

// An only voter commits all that it has.
void CommitHint::tend() {
  const raft::Raft& core = seat_.core();
  if (pauses_ || core.commit() == written_ || seat_.leaving() || !seat_.others_vote()) return;
  const CommittedEntry entry{core.commit(), core.log().term_at(core.commit()).value_or(0)};
  written_ = entry.index;
  pauses_ = true;
  const auto write = [entry, &disk = tools_.disk, directory = tools_.settings.directory](
                         LogStore&) { (void)write_commit_hint(disk, directory, entry); };
  tools_.log.run(write, [this] {
    tools_.jobs.after(kPause, [this] {
      pauses_ = false;
      if (seat_.running()) tend();
    });
    tools_.loop.close_when_idle();
  });
}

}  // namespace dfs
