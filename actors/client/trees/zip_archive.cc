#include "actors/client/trees/zip_archive.h"

#include <sys/stat.h>

#include "actors/client/memory_files.h"
#include "actors/client/trees/steady_moment.h"
#include "messages/encoding/crc32c.h"

namespace dfs {

namespace {

Task<Result<ListReply>> list_then_or_now(Lister then, Lister now, std::string directory,
                                         std::string after) {
  Result<ListReply> page = DFS_AWAIT(then(directory, after));
  if (page.code() == Code::expired) page = DFS_AWAIT(now(directory, after));
  co_return page;
}

uint32_t crc_with_name(const ZipEntry& entry, uint32_t crc) {
  return zip_crc32(entry.name + "//" + std::to_string(entry.size), crc);
}

}  // namespace

Task<Result<void>> ZipArchive::begin() {
  // A look at the present makes a mount send what it has queued there.
  if (at_.is_now() && !roots_.empty()) DFS_AWAIT_OK(client_.stat(Stat{roots_.front()}));
  DFS_AWAIT_VALUE(at_, steady_moment_if_possible(client_, at_));
  for (const std::string& root : roots_) {
    DFS_AWAIT_VALUE(const StatReply found, client_.stat(Stat{root, false, at_}));
    if (at_.is_now()) at_.index = found.freshness.applied;
    if (!is_of_present_) DFS_AWAIT_OK(check_whole_moment(client_, at_, root));
    tops_.push_back({root, found.info});
  }
  begun_ms_ = client_.bus().wall_ms();
  begin_walk();
  co_return Result<void>();
}

void ZipArchive::begin_walk() {
  const List model{{}, {}, kListEntriesMax, false, at_};
  Lister lister = lister_of(client_, model);
  if (is_of_present_) {
    const List present{{}, {}, kListEntriesMax};
    lister = std::bind_front(list_then_or_now, lister, lister_of(client_, present));
  }
  walk_.emplace(client_.scope(), std::move(lister), tops_);
}

Task<Result<std::string>> ZipArchive::next(size_t size) {
  // A slow walk must not keep the receiver waiting.
  const Instant end = client_.bus().now() + std::chrono::milliseconds(200);
  while (stage_ != Stage::done && out_.size() < size &&
         (out_.empty() || client_.bus().now() < end)) {
    DFS_AWAIT_OK(opened_                    ? add_content(size)
                 : stage_ == Stage::entries ? add_entry(size)
                                            : add_to_index());
  }
  returned_bytes_ += out_.size();
  co_return std::exchange(out_, {});
}

std::optional<ZipEntry> ZipArchive::entry_of(const WalkedEntry& walked) const {
  const InodeInfo& info = walked.info;
  if (walked.path == base_ || is_special(info.type)) return std::nullopt;
  if (hidden_ && hidden_(walked)) return std::nullopt;
  ZipEntry entry{walked.path.substr(base_ == "/" ? 1 : base_.size() + 1), info.plain_mode() & 0777,
                 info.modified_ms};
  if (info.type == FileType::directory) {
    entry.name += '/';
    entry.mode |= S_IFDIR;
  } else {
    entry.mode |= info.type == FileType::link ? S_IFLNK : S_IFREG;
    entry.size = info.type == FileType::link ? info.target.size() : info.size;
    entry.streamed = info.type == FileType::file && entry.size > 0;
  }
  return entry;
}

Task<Result<std::string>> ZipArchive::read(WalkedEntry file, ByteRange range) {
  auto sink = std::make_shared<MemorySink>(true);
  TransferOptions options;
  options.at = at_;
  options.range = range;
  options.cache = CacheUse::none;
  Result<TransferReport> got = DFS_AWAIT(client_.get(file.path, sink, options));
  if (got.code() == Code::expired && is_of_present_) {
    options.at = at_ = Moment();
    sink = std::make_shared<MemorySink>(true);
    got = DFS_AWAIT(client_.get(file.path, sink, options));
  }
  if (!got) co_return got.error();
  const bool is_same =
      !at_.is_now() || (got->info.ino == file.info.ino && got->info.version == file.info.version);
  if (is_same && sink->bytes().size() == range.length) co_return sink->bytes();
  co_return Error{Code::conflict, file.path + " has changed while it was read; try again"};
}

Result<void> ZipArchive::leave_out(const std::string& name, Code why) {
  left_out_.emplace(walked_, name);
  if (why == Code::bad_name) too_deep_.insert(walked_);
  if (left_out_.size() <= kLeftOutMax) return {};
  if (why == Code::bad_name) return {why, "more than 10,000 of these paths are over 4096 bytes"};
  return {Code::denied, "you may not read more than 10,000 of these files and directories"};
}

void ZipArchive::add_whole(ZipEntry entry, std::string_view content) {
  entry.crc32 = zip_crc32(content);
  checksums_.push_back(entry.crc32);
  add_header(entry);
  out_ += content;
}

void ZipArchive::add_header(const ZipEntry& entry) {
  names_crc_ = crc_with_name(entry, names_crc_);
  out_ += zip_local_header(entry);
}

ZipEntry ZipArchive::left_out_entry(std::string& text) const {
  std::string denied;
  std::string deep;
  for (const auto& [number, name] : left_out_) (is_too_deep(number) ? deep : denied) += name + "\n";
  text = denied.empty() ? "" : "You may not read these files and directories:\n\n" + denied;
  if (!denied.empty() && !deep.empty()) text += "\n";
  if (!deep.empty())
    text += "These files and directories have paths of over 4096 bytes:\n\n" + deep;
  return {kLeftOutName, S_IFREG | 0644, begun_ms_, text.size()};
}

Task<Result<void>> ZipArchive::add_entry(size_t size) {
  DFS_AWAIT_VALUE(const std::optional<WalkedEntry> walked, walk_->next());
  if (!walked) {
    std::string text;
    const ZipEntry last = left_out_entry(text);
    if (!left_out_.empty()) add_whole(last, text);
    stage_ = Stage::index;
    index_offset_ = returned_bytes_ + out_.size();
    walked_ = 0;
    begin_walk();
    co_return Result<void>();
  }
  ++walked_;
  std::optional<ZipEntry> entry = entry_of(*walked);
  if (walked->closed) co_return leave_out(entry ? entry->name : "/", walked->closed->code);
  if (!entry) co_return Result<void>();
  if (!entry->streamed) {
    add_whole(*entry, walked->info.target);
    co_return Result<void>();
  }
  // The first bytes come before the header: only they show whether the asker may read the file.
  const Result<std::string> first =
      DFS_AWAIT(read(*walked, {0, std::min<uint64_t>(size, entry->size)}));
  if (first.code() == Code::denied || first.code() == Code::bad_name) {
    co_return leave_out(entry->name, first.code());
  }
  if (!first) co_return first.error();
  add_header(*entry);
  append_zip_content(out_, *entry, 0, *first);
  entry->crc32 = zip_crc32(*first);
  opened_ = OpenedEntry{*walked, std::move(*entry), first->size()};
  co_return Result<void>();
}

Task<Result<void>> ZipArchive::add_content(size_t size) {
  ZipEntry& entry = opened_->entry;
  const uint64_t length = std::min<uint64_t>(size, entry.size - opened_->done);
  if (length == 0) {
    checksums_.push_back(entry.crc32);
    out_ += zip_descriptor(entry);
    opened_.reset();
    co_return Result<void>();
  }
  DFS_AWAIT_VALUE(const std::string bytes, read(opened_->file, {opened_->done, length}));
  entry.crc32 = zip_crc32(bytes, entry.crc32);
  append_zip_content(out_, entry, opened_->done, bytes);
  opened_->done += length;
  co_return Result<void>();
}

void ZipArchive::index(ZipEntry entry) {
  entry.crc32 = checksums_.front();
  checksums_.pop_front();
  entry.offset = entries_bytes_;
  entries_bytes_ +=
      zip_local_header(entry).size() + zip_content_size(entry) + zip_descriptor(entry).size();
  const std::string header = zip_central_header(entry);
  out_ += header;
  index_bytes_ += header.size();
  indexed_names_crc_ = crc_with_name(entry, indexed_names_crc_);
  ++indexed_;
}

Task<Result<void>> ZipArchive::add_to_index() {
  DFS_AWAIT_VALUE(const std::optional<WalkedEntry> walked, walk_->next());
  std::string text;
  std::optional<ZipEntry> entry;
  if (walked && !left_out_.contains(++walked_)) entry = entry_of(*walked);
  if (!walked && !left_out_.empty()) entry = left_out_entry(text);
  const Error changed{Code::conflict, "the files have changed while they were read; try again"};
  if (entry && checksums_.empty()) co_return changed;
  if (entry) index(*entry);
  if (walked) co_return Result<void>();
  // The two walks may differ if the heads could not make the moment steady, or have forgotten it.
  if (!checksums_.empty() || entries_bytes_ != index_offset_ || names_crc_ != indexed_names_crc_)
    co_return changed;
  out_ += zip_end_records(indexed_, entries_bytes_, index_bytes_);
  stage_ = Stage::done;
  co_return Result<void>();
}

}  // namespace dfs
