#include "actors/client/operations/byte_copy.h"

#include <algorithm>

#include "actors/client/ask.h"
#include "actors/client/memory_files.h"
#include "actors/client/operations/next_content.h"
#include "actors/client/paths.h"
#include "actors/client/transfers/slice_writer.h"
#include "actors/client/transfers/upload.h"

namespace dfs {

namespace {

// A shorter hole becomes zeros, so that the copy needs few objects.
constexpr uint64_t kHoleBytesMin = 1 << 20;

Task<Result<bool>> always_needs_key(std::string) {
  co_return true;
}

class FileByteCopy {
 public:
  FileByteCopy(Client& client, Error refusal, ByteCopy terms)
      : client_(client),
        from_(refusal.cause["from"]),
        to_(refusal.cause["path"]),
        terms_(std::move(terms)) {
    if (refusal.cause.contains("server_key")) options_.needs_server_key = always_needs_key;
  }

  Task<Result<CopyFilesReply>> run() {
    DFS_AWAIT_OK(open());
    if (info_.holes >= kHoleBytesMin) co_return DFS_AWAIT(copy_with_holes());
    TransferOptions options = options_;
    options.expected_version = terms_.expected_version;
    options.lock = terms_.lock;
    const FileRange all{0, info_.size};
    DFS_AWAIT_VALUE(const TransferReport made, put(source_of(all), to_, std::move(options)));
    const uint64_t version = made.info.version;
    co_return CopyFilesReply{{{made.info.ino, version, info_.size, version == 1, made.left_out}},
                             made.receipt};
  }

 private:
  template <Request R>
  Task<Result<typename R::Reply>> ask(R request) {
    return ask_within(client_, std::move(request), Duration::zero());
  }

  Task<Result<void>> open() {
    const Stat stat{from_, false, terms_.at};
    DFS_AWAIT_VALUE(StatReply source, ask(stat));
    if (source.info.unfinished && terms_.at.is_now()) {
      const FinishVersion finish{{kRootIno, from_}};
      DFS_AWAIT_OK(ask(finish));
      DFS_AWAIT_VALUE(source, ask(stat));
    }
    info_ = source.info;
    opened_at_ = source.freshness.applied;
    GivenAttributes& given = options_.given;
    given.set_xattrs = true;
    if (!source.xattrs.empty()) {
      const GetXattrs all{from_, "", false, terms_.at};
      DFS_AWAIT_VALUE(XattrList list, ask(all));
      given.xattrs = std::move(list.xattrs);
    }
    options_.progress = terms_.progress;
    options_.mode = terms_.whole ? info_.mode : info_.plain_mode() & 0777;
    if (!terms_.whole) co_return Result<void>();
    given.set_mode = given.set_acl = given.set_owner = given.set_group = given.set_modified = true;
    given.acl = std::move(source.acl);
    given.uid = info_.uid;
    given.gid = info_.gid;
    constexpr int64_t kNsPerMs = 1'000'000;
    constexpr int64_t kMsMax = INT64_MAX / kNsPerMs - 1;
    given.modified_ns =
        std::clamp(info_.modified_ms, -kMsMax, kMsMax) * kNsPerMs + info_.modified_ns;
    co_return Result<void>();
  }

  bool is_source(const InodeInfo& info) const {
    return info.ino == info_.ino && info.version == info_.version;
  }
  // The source has changed. History still has what the copy has begun with.
  void turn_to_history() { terms_.at = Moment{opened_at_}; }
  Error changed() const {
    return {Code::conflict, from_ + " has changed while it was copied; copy it again"};
  }

  Task<Result<std::string>> read(uint64_t base, ByteRange range) {
    while (true) {
      TransferOptions options;
      options.range = {base + range.offset, range.length};
      options.at = terms_.at;
      options.cache = CacheUse::read;
      const auto sink = std::make_shared<MemorySink>(true);
      const Result<TransferReport> got = DFS_AWAIT(client_.get(from_, sink, options));
      if (got && is_source(got->info)) co_return sink->bytes();
      const bool has_changed = got || got.code() == Code::not_found || got.code() == Code::conflict;
      if (!has_changed) co_return got.error();
      if (!options.at.is_now()) co_return changed();
      turn_to_history();
    }
  }

  // With its own code, the upload would take a failed read for a failure of its nodes.
  Task<Result<std::string>> read_or_end(uint64_t base, ByteRange range) {
    Result<std::string> bytes = DFS_AWAIT(read(base, range));
    if (bytes) co_return bytes;
    unread_ = bytes.error();
    co_return Error{Code::conflict, unread_->text};
  }

  std::shared_ptr<Source> source_of(FileRange range) {
    return std::make_shared<NextContent>(
        Next{range.length, {}, range.length},
        std::bind_front(&FileByteCopy::read_or_end, this, range.offset));
  }

  Task<Result<TransferReport>> put(std::shared_ptr<Source> source, std::string path,
                                   TransferOptions options) {
    Upload upload(client_.workbench(), std::move(source), std::move(path), std::move(options));
    Result<TransferReport> report = DFS_AWAIT(upload.run());
    if (!report && unread_) co_return *unread_;
    co_return report;
  }

  // No single commit can replace a file with many ranges. So they grow under another name, in the
  // same pool, and the copy shares them.
  Task<Result<CopyFilesReply>> copy_with_holes() {
    const std::string part = partial_path(to_, std::to_string(client_.bus().random()));
    TransferOptions options = options_;
    options.expected_version = 0;
    DFS_AWAIT_VALUE(const TransferReport empty,
                    put(std::make_shared<MemorySource>(""), part, std::move(options)));
    Result<CopyFilesReply> reply = DFS_AWAIT(fill_and_share(part, empty.info));
    if (reply) reply->files.front().left_out |= empty.left_out;
    (void)DFS_AWAIT(client_.remove(part, false));
    co_return reply;
  }

  Task<Result<CopyFilesReply>> fill_and_share(std::string part, InodeInfo file) {
    DFS_AWAIT_VALUE(const std::vector<FileRange> ranges, data_ranges());
    const SendWrites send = [this](CommitWrites request) { return ask(std::move(request)); };
    TransferOptions options;
    options.progress = terms_.progress;
    options.needs_server_key = options_.needs_server_key;
    file.size = info_.size;
    // Even the owner cannot write to a file that is read-only.
    constexpr uint32_t kOwnerWrites = 0200;
    const bool is_read_only = (file.mode & kOwnerWrites) == 0;
    const SetAttributes writable{.path = part, .set_mode = true, .mode = file.mode | kOwnerWrites};
    if (is_read_only) DFS_AWAIT_OK(ask(writable));
    for (const FileRange& range : ranges) {
      const CommitWrites write{{kRootIno, part}, {}, Edit::write, {range}};
      const auto written = DFS_AWAIT(
          write_slices(client_.workbench(), source_of(range), write, file, options, send));
      if (!written) co_return unread_.value_or(written.error());
    }
    const CommitWrites resize{{kRootIno, part}, {}, Edit::resize, {{info_.size, 0}}};
    DFS_AWAIT_OK(ask(resize));
    // The writes have changed the time, and have dropped the capabilities of a program.
    SetAttributes again{part};
    again.set_mode = is_read_only;
    again.mode = file.mode;
    again.set_modified = terms_.whole;
    again.modified_ns = options_.given.modified_ns;
    again.set_xattrs = client_.is_administrator();
    again.xattrs = options_.given.xattrs;
    if (terms_.whole || is_read_only) DFS_AWAIT_OK(ask(again));
    co_return DFS_AWAIT(share(part));
  }

  Task<Result<std::vector<FileRange>>> data_ranges() {
    std::vector<FileRange> ranges;
    for (uint64_t offset = 0; offset < info_.size;) {
      ReadSlices request{{kRootIno, from_}, {}, {offset, info_.size - offset}};
      request.at = terms_.at;
      request.locates = request.packs = request.codes = request.frames = true;
      DFS_AWAIT_VALUE(const SliceList page, ask(request));
      if (!is_source(page.info)) {
        if (!request.at.is_now()) co_return changed();
        turn_to_history();
        continue;
      }
      for (const SliceView& slice : page.slices) {
        if (ranges.empty() || slice.range.offset >= ranges.back().end() + kHoleBytesMin) {
          ranges.push_back(slice.range);
        }
        ranges.back().length = slice.range.end() - ranges.back().offset;
      }
      offset = std::max(page.until, offset + 1);
    }
    co_return ranges;
  }

  // Only CopyFiles keeps all attributes, and only CopyFile can expect a version.
  Task<Result<CopyFilesReply>> share(std::string part) {
    const UnderLocks under{terms_.lock.take, terms_.lock.owner, {}};
    if (terms_.expected_version == UINT64_MAX) {
      CopyFiles request{{{part, to_}}, {}, terms_.whole};
      request.under = under;
      DFS_AWAIT_VALUE(CopyFilesReply reply, ask(std::move(request)));
      if (reply.files.size() == 1) co_return reply;
      co_return Error{Code::malformed, "a head copied another number of files"};
    }
    CopyFile request{part, to_, {}, terms_.expected_version};
    request.plain_mode = true;
    request.under = under;
    DFS_AWAIT_VALUE(const CopyFileReply one, ask(std::move(request)));
    co_return CopyFilesReply{{{one.ino, one.version, one.size, one.created}}, one.receipt};
  }

  Client& client_;
  const std::string from_;
  const std::string to_;
  ByteCopy terms_;
  InodeInfo info_;  // of the source
  LogIndex opened_at_ = 0;
  TransferOptions options_;  // with the attributes of the copy
  std::optional<Error> unread_;
};

}  // namespace

Task<Result<CopyFilesReply>> copy_bytes(Client& client, Error refusal, ByteCopy terms) {
  FileByteCopy copy(client, std::move(refusal), std::move(terms));
  const Result<CopyFilesReply> reply = DFS_AWAIT(copy.run());
  DFS_AWAIT(sleep(client.bus(), Duration::zero()));  // not on the stack of one of its flows
  co_return reply;
}

}  // namespace dfs
