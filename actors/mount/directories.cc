#include "actors/mount/directories.h"

namespace dfs::mount {

namespace {

constexpr uint32_t kLookUpsBeforeListing = 3;
constexpr uint32_t kNamesAheadMin = 32;
constexpr uint32_t kNamesAheadMax = 256;
constexpr size_t kDirectoriesAhead = 128;
constexpr uint32_t kPageEntries = 512;
constexpr size_t kNamesRemembered = 64 * 1024;

}  // namespace

void NamesAhead::forget() {
  ++changes_;
  looked_.clear();
}

bool NamesAhead::is_fresh(const DirectoryPage& page) const {
  const Duration age = common_.bus.now() - page.as_of.asked;
  return page.changes == changes_ && age < common_.settings.attributes_last / 2;
}

std::optional<KnownInode> NamesAhead::find_in(const DirectoryPage& page,
                                              const std::string& name) const {
  const auto found =
      std::partition_point(page.entries.begin(), page.entries.end(),
                           [&](const ListEntry& entry) { return entry.name < name; });
  if (!is_fresh(page) || found == page.entries.end() || found->name != name) return std::nullopt;
  // Without the right to search the directory, a listing has no attributes.
  if (found->info.changed_ms == 0) return std::nullopt;
  return KnownInode{found->info, page.as_of};
}

Task<std::optional<KnownInode>> NamesAhead::find(Caller as, Ino directory, std::string name) {
  if (common_.settings.is_exact()) co_return std::nullopt;
  const CachedInode* const leased = common_.heads.tree.find(directory);
  if (leased != nullptr && leased->is_directory() && !leased->listing->too_large) {
    const auto entry = leased->listing->names.find(name);
    const bool is_known = entry != leased->listing->names.end();
    if (!is_known || common_.heads.tree.find(entry->second)->has_all_names())
      co_return std::nullopt;
  }
  if (looked_.size() >= kDirectoriesAhead) looked_.clear();
  const std::pair key(directory, as.uid);
  Looked& looked = looked_[key];
  looked.in_order = name > looked.last ? looked.in_order + 1 : 0;
  const std::string last = std::exchange(looked.last, name);
  if (auto known = find_in(looked.page, name)) co_return known;
  if (looked.in_order < kLookUpsBeforeListing) co_return std::nullopt;
  const uint32_t limit = std::clamp(8 * looked.in_order, kNamesAheadMin, kNamesAheadMax);
  looked.in_order = 0;
  DirectoryPage page{{}, {0, common_.bus.now()}, changes_};
  Result<ListReply> reply =
      DFS_AWAIT(common_.heads.ask(ReadDirectory{directory, as, last, limit, true}));
  if (!reply) co_return std::nullopt;
  page.entries = std::move(reply->entries);
  page.as_of.index = reply->freshness.applied;
  co_return find_in(looked_[key].page = std::move(page), name);
}

void DirectoryReader::continue_after(const Listing& listing) {
  static_assert(TreeCache::kDirectoryNamesMax <= kNamesRemembered);
  kernel_keeps = true;
  for (const auto& [name, ino] : listing.names) names_.push_back(name);
  end_ = names_.size();
}

void DirectoryReader::keep(uint64_t number) {
  number_ = number;
  note_ = common_.session.notebook.write(DirectoryNote{number, ino_, as_, fills_kernel()});
  note_names(0);
}

// From that position to the end.
void DirectoryReader::note_names(uint64_t first) {
  if (!note_) return;
  page_notes_.erase(page_notes_.lower_bound(first), page_notes_.end());
  for (; first < end_; first += kPageEntries) {
    const auto from = names_.end() - static_cast<ptrdiff_t>(end_ - first);
    const auto until = from + std::min<ptrdiff_t>(kPageEntries, names_.end() - from);
    page_notes_[first] = common_.session.notebook.write(PageNote{number_, first, {from, until}});
  }
  while (!page_notes_.empty() && end_ - page_notes_.begin()->first > kNamesRemembered) {
    page_notes_.erase(page_notes_.begin());
  }
}

// A page may begin inside the one before.
void DirectoryReader::inherit(Inherited<PageNote> page) {
  const PageNote& was = page.value;
  if (was.first < end_) go_back(was.first);
  names_.insert(names_.end(), was.names.begin(), was.names.end());
  end_ = was.first + was.names.size();
  page_notes_[was.first] = std::move(page.note);
}

// A position from too long ago is counted again from the beginning.
void DirectoryReader::go_back(uint64_t position) {
  const bool remembered = end_ - position < names_.size();
  names_.resize(remembered ? names_.size() - (end_ - position) : 0);
  end_ = remembered ? position : 0;
  page_ = {};
  more_ = true;
}

Task<Result<std::span<const ListEntry>>> DirectoryReader::read(uint64_t position) {
  if (position == 0 || position < end_ - page_.entries.size()) go_back(position);
  while (position >= end_ && more_) {
    DirectoryPage page{{}, {0, common_.bus.now()}, ahead_.changes()};
    const ReadDirectory request{ino_, as_, names_.empty() ? "" : names_.back(), kPageEntries, true};
    Result<ListReply> reply = DFS_AWAIT(common_.heads.ask(request));
    if (reply.code() == Code::not_found) reply = ListReply();  // a removed directory is empty
    if (!reply) co_return reply.error();
    for (const ListEntry& entry : reply->entries) names_.push_back(entry.name);
    while (names_.size() > kNamesRemembered) names_.pop_front();
    end_ += reply->entries.size();
    note_names(end_ - reply->entries.size());
    more_ = reply->more;
    page.entries = std::move(reply->entries);
    page.as_of.index = reply->freshness.applied;
    page_ = std::move(page);
  }
  co_return std::span<const ListEntry>(page_.entries).last(end_ - std::min(end_, position));
}

}  // namespace dfs::mount
