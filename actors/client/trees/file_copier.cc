#include "actors/client/trees/file_copier.h"

#include <algorithm>

#include "actors/client/ask.h"
#include "actors/client/operations/byte_copy.h"
#include "actors/client/paths.h"
#include "actors/client/trees/in_place.h"

namespace dfs::trees {

namespace {

// Files in one request, and requests under way: a head is at work on each request for a few
// milliseconds, and on all of them for no longer than others can wait.
constexpr size_t kFilesAtOnce = 250;
constexpr size_t kCopiesUnderWay = 4;
static_assert(kFilesAtOnce <= kCopiesPerCommitMax);

}  // namespace

bool has_content(const InodeInfo& there, const InodeInfo& wanted) {
  if (is_special(wanted.type)) return there.type == wanted.type && there.device == wanted.device;
  if (there.type != FileType::file || there.size != wanted.size) return false;
  if (there.ino == wanted.ino && there.version == wanted.version) return true;
  if (wanted.object != 0 && there.object == wanted.object) return true;
  return there.crc32c_known && wanted.crc32c_known && there.crc32c == wanted.crc32c;
}

Task<Result<void>> FileCopier::stay_in_place() {
  DFS_AWAIT_VALUE(real_from_, real_place_at(job_.client, order_.from, order_.at));
  co_return Result<void>();
}

std::string FileCopier::real_source(const std::string& path) const {
  return real_from_.empty() ? path : real_from_ + path.substr(order_.from.size());
}

Task<void> FileCopier::copy(std::vector<FilePair> pairs) {
  if (order_.dry_run) {
    job_.counts.files += pairs.size();
    for (const FilePair& pair : pairs) job_.tell({Step::Action::copy, pair.from, pair.to});
    co_return;
  }
  const auto step = [&](size_t i) {
    const std::span<const FilePair> rest = std::span(pairs).subspan(i * kFilesAtOnce);
    return copy_together(rest.first(std::min(kFilesAtOnce, rest.size())));
  };
  DFS_AWAIT(job_.each((pairs.size() + kFilesAtOnce - 1) / kFilesAtOnce, kCopiesUnderWay, step));
}

Task<void> FileCopier::copy_apart(FilePair pair) {
  const std::string beside = partial_path(pair.to, std::to_string(job_.client.bus().random()));
  const std::vector<FilePair> pairs(1, {pair.from, order_.dry_run ? pair.to : beside});
  if (order_.dry_run) co_return DFS_AWAIT(copy(pairs));
  const Instant begun = job_.now();
  Result<CopyFilesReply> copied = DFS_AWAIT(ask_or_copy_bytes(pairs));
  if (copied) {
    const Rename request{beside, pair.to, true};
    const Result<RenameReply> renamed = DFS_AWAIT(job_.client.rename(request, order_.lock));
    if (renamed) co_return settle(pair, copied->files.front(), renamed->receipt);
    (void)DFS_AWAIT(job_.client.remove(beside, false));
    copied = renamed.error();
  }
  ++job_.counts.failed;
  job_.fail_step(pair.from, copied.error(), begun);
}

Task<Result<void>> FileCopier::copy_to_new_name(FilePair pair) {
  CopyFile request{real_source(pair.from), pair.to, order_.at, 0};
  request.plain_mode = true;
  request.under = {order_.lock.take, order_.lock.owner, {}};
  const Result<CopyFileReply> shared =
      DFS_AWAIT(ask_within(job_.client, request, Duration::zero()));
  if (shared) {
    settle(pair, {shared->ino, shared->version, shared->size, shared->created}, shared->receipt);
    co_return Result<void>();
  }
  DFS_AWAIT_VALUE(const CopyFilesReply copied, copy_bytes_after(shared.error(), 0, false));
  settle(pair, copied.files.front(), copied.receipt);
  co_return Result<void>();
}

// If the request fails, it tries each half, until it knows what is wrong with which file.
Task<void> FileCopier::copy_together(std::span<const FilePair> pairs) {
  const Instant begun = job_.now();
  const Result<CopyFilesReply> copied = DFS_AWAIT(ask_or_copy_bytes(pairs));
  if (copied) {
    for (size_t i = 0; i < pairs.size(); ++i) settle(pairs[i], copied->files[i], copied->receipt);
  } else if (copied.code() == Code::unsupported) {
    // Heads of release 0.1.0 know no other way. A cluster has them while it is upgraded.
    const auto step = [&](size_t i) { return copy_alone(pairs[i]); };
    DFS_AWAIT(job_.each(pairs.size(), job_.jobs, step));
  } else if (pairs.size() == 1 || copied.error().cause.contains("service")) {
    job_.counts.failed += pairs.size();
    job_.fail_step(pairs.front().from, copied.error(), begun);
  } else if (needs_byte_copy(copied.error())) {
    // Its neighbours are mostly in the same pool.
    const auto step = [&](size_t i) { return copy_together(pairs.subspan(i, 1)); };
    DFS_AWAIT(job_.each(pairs.size(), std::max<size_t>(job_.jobs / kCopiesUnderWay, 2), step));
  } else {
    DFS_AWAIT(copy_together(pairs.first(pairs.size() / 2)));
    if (!job_.over()) DFS_AWAIT(copy_together(pairs.subspan(pairs.size() / 2)));
  }
}

Task<Result<CopyFilesReply>> FileCopier::ask(std::span<const FilePair> pairs) {
  CopyFiles request{{}, order_.at, order_.whole};
  for (const FilePair& pair : pairs) request.copies.push_back({real_source(pair.from), pair.to});
  if (!real_from_.empty()) return copy_files_in_place(job_.client, std::move(request), order_.lock);
  return job_.client.copy_files(std::move(request), order_.lock);
}

Task<Result<CopyFilesReply>> FileCopier::ask_or_copy_bytes(std::span<const FilePair> pairs) {
  Result<CopyFilesReply> shared = DFS_AWAIT(ask(pairs));
  if (shared || pairs.size() > 1) co_return shared;
  co_return DFS_AWAIT(copy_bytes_after(shared.error(), UINT64_MAX, order_.whole));
}

Task<Result<CopyFilesReply>> FileCopier::copy_bytes_after(Error refusal, uint64_t expected_version,
                                                          bool whole) {
  if (!needs_byte_copy(refusal)) co_return refusal;
  ByteCopy terms{order_.at, whole, expected_version, order_.lock};
  terms.progress = [this](const Progress&) { job_.bytes_moved(); };
  co_return DFS_AWAIT(copy_bytes(job_.client, std::move(refusal), std::move(terms)));
}

Task<void> FileCopier::copy_alone(const FilePair& pair) {
  const Instant begun = job_.now();
  const CopyFile request{pair.from, pair.to, order_.at};
  const Result<CopyFileReply> copied = DFS_AWAIT(job_.client.copy(request, order_.lock));
  if (copied) {
    const CopiedFile file{copied->ino, copied->version, copied->size, copied->created};
    co_return settle(pair, file, copied->receipt);
  }
  ++job_.counts.failed;
  job_.fail_step(pair.from, copied.error(), begun);
}

void FileCopier::settle(const FilePair& pair, const CopiedFile& copied, const Receipt& receipt) {
  job_.step_done();
  job_.note(receipt);
  ++job_.counts.files;
  job_.counts.bytes += copied.size;
  if (on_copied) on_copied(pair);
  if (!job_.tracker.did) return;
  Step step{Step::Action::copy, pair.from, pair.to};
  step.report.bytes = copied.size;
  step.report.info.version = copied.version;
  step.report.receipt = receipt;
  step.created = copied.created;
  job_.tell(std::move(step));
}

}  // namespace dfs::trees
