#include "actors/archive/node_archive.h"

namespace dfs::archive {

namespace {
constexpr Duration kNodeDeadline = std::chrono::seconds(20);
constexpr size_t kFilesMax = 1 << 20;
}  // namespace

template <Request R>
Task<Result<Answer<R>>> NodeArchive::call(R request, Payload payload) const {
  CallOptions options;
  options.deadline = kNodeDeadline;
  options.payload = std::move(payload);
  return calls_->call<R>(endpoint_, address(), std::move(request), std::move(options));
}

Task<Result<Catalog>> NodeArchive::list() const {
  std::vector<ArchiveFile> files;
  for (bool more = true; more;) {
    const ListArchive request{files.empty() ? "" : files.back().name, secret_};
    DFS_AWAIT_VALUE(const Answer<ListArchive> answer, call(request));
    const ArchiveFiles& page = answer.message;
    files.insert(files.end(), page.files.begin(), page.files.end());
    if (files.size() > kFilesMax) co_return Error{Code::too_large, "its archive has no end"};
    more = page.more && !page.files.empty();
  }
  co_return Catalog::of(files);
}

Task<Result<Payload>> NodeArchive::read(std::string name, uint64_t offset) const {
  DFS_AWAIT_VALUE(Answer<ReadArchive> answer, call(ReadArchive{name, offset, secret_}));
  co_return std::move(answer.payload);
}

Task<Result<void>> NodeArchive::write(WriteArchive request, std::string bytes) const {
  const Payload all = Payload::of(std::move(bytes));
  for (size_t done = 0;;) {
    const size_t length = std::min(kPartBytes, all.size() - done);
    const bool last = done + length == all.size();
    const WriteArchive part{request.writer, request.name, request.offset + done,
                            last && request.sync, last ? request.new_name : ""};
    DFS_AWAIT_OK(call(part, all.slice(done, length)));
    if (last) co_return Result<void>();
    done += length;
  }
}

Task<Result<void>> NodeArchive::drop(HeadsMark writer, std::vector<std::string> names) const {
  DropArchive request{std::move(writer), {}};
  for (size_t i = 0; i < names.size(); ++i) {
    request.names.push_back(names[i]);
    if (request.names.size() < kListEntriesMax && i + 1 < names.size()) continue;
    DFS_AWAIT_OK(call(request));
    request.names.clear();
  }
  co_return Result<void>();
}

}  // namespace dfs::archive
