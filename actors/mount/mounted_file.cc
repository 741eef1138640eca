#include "actors/mount/mounted_file.h"

#include "actors/mount/read_stream.h"

#include <sys/stat.h>

namespace dfs::mount {

namespace {

constexpr Duration kPrunePause = std::chrono::milliseconds(100);

// The mount drops the kernel's pages at the end of an exclusive lock. A database then reads the
// pages of its last commit again, and that needs no request.
void remember_written(SliceReader& slices, const CommitWrites& request, const InodeInfo& after) {
  if (request.edit != Edit::write || request.content.bytes.empty()) return;
  size_t offset = 0;
  for (const FileRange& range : request.ranges) {
    SliceList list{.info = after, .until = range.end()};
    list.slices.push_back({range, 0, 0, Blob{request.content.bytes.substr(offset, range.length)}});
    slices.learn(range.offset, std::move(list));
    offset += range.length;
  }
}

}  // namespace

MountedFile::MountedFile(MountCommon& common, Node node, const KnownInode& known)
    : refreshed(known.as_of.asked),
      pages(common, *this, node, known),
      slices(common.workbench(), common.transfer_options(), common.reads,
             [this](FileRange range) { return ask_slices(range); }),
      commits(common, *this),
      common_(common),
      info_(known.info),
      index_(known.as_of.index),
      replaced_(known.info.replaced),
      generation_(std::make_shared<Generation>(Generation{node})) {
  slices.changed(info_.version);
}

MountedFile::MountedFile(MountCommon& common, Inherited<FileNote> noted)
    : MountedFile(common, noted.value.present.node,
                  {noted.value.present.info, {noted.value.present.index, {}}}) {
  const FileNote& was = noted.value;
  reader = was.reader;
  lock_losses = was.lock_losses;
  kept_by_ = was.kept_by;
  for (const NotedPermit& each : was.permits) permits_[each.uid] = each.permit;
  for (const NotedGeneration& each : was.earlier) {
    auto content =
        std::make_shared<ReplacedContent>(common, with_permit(reader), each.info, each.index);
    inherited_.push_back(std::make_shared<Generation>(Generation{each.node, 0, content}));
    earlier_.push_back(inherited_.back());
  }
  commits.inherit(was);
  note_ = std::move(noted.note);
}

void MountedFile::note() {
  Notebook& notebook = common_.session.notebook;
  if (!notebook.is_open() || is_retired_) return;
  FileNote noted{{generation_->node, info_, index_}, {}, reader, {}, kept_by_, lock_losses};
  for (const std::weak_ptr<Generation>& each : earlier_) {
    const std::shared_ptr<Generation> old = each.lock();
    if (old) noted.earlier.push_back({old->node, old->replaced->info(), old->replaced->index()});
  }
  for (const auto& [uid, permit] : permits_) noted.permits.push_back({uid, permit});
  commits.note_failures(noted);
  note_ = notebook.write(noted);
}

Note MountedFile::retire() {
  is_retired_ = true;
  return std::move(note_);
}

// The commits of the predecessor have raised the version. The kernel knows of their size.
void MountedFile::catch_up(const InodeInfo& info, AsOf as_of) {
  inherited_.clear();
  has_other_writers = true;
  if (info.replaced > replaced_ && generation_->readers > 0) begin_generation();
  info_ = info;
  index_ = as_of.index;
  slices.changed(info.version);
  pages.inherit(commits.appends());
  note();
}

std::shared_ptr<Generation> MountedFile::generation_at(Node node) const {
  const auto found = std::ranges::find(inherited_, node, &Generation::node);
  return found == inherited_.end() ? generation_ : *found;
}

void MountedFile::note_kept(MountId mount) {
  kept_by_ = mount;
  note();
}

InodeInfo MountedFile::attributes() const {
  InodeInfo info = info_;
  commits.add_to(info);
  // tar(1) does not read a file without blocks, but a mapping may have data for it.
  if (pages.mappable > 0 && info.size > 0 && info.holes == info.size) --info.holes;
  return info;
}

std::shared_ptr<const Generation> MountedFile::earlier_at(Node node) const {
  for (const std::weak_ptr<Generation>& each : earlier_) {
    const std::shared_ptr<Generation> generation = each.lock();
    if (generation && generation->node == node && generation->readers > 0) return generation;
  }
  return nullptr;
}

std::vector<Node> MountedFile::take_earlier_nodes() {
  std::vector<Node> nodes;
  for (const std::weak_ptr<Generation>& each : earlier_) {
    const std::shared_ptr<Generation> generation = each.lock();
    if (generation && !std::exchange(generation->is_ended_for_watchers, true)) {
      nodes.push_back(generation->node);
    }
  }
  return nodes;
}

// The readers keep their node, its pages and its size. So they never get a byte of the new content.
void MountedFile::begin_generation() {
  std::erase_if(earlier_, [](const auto& each) { return each.expired(); });
  earlier_.push_back(generation_);
  generation_->replaced =
      std::make_shared<ReplacedContent>(common_, with_permit(reader), info_, index_);
  pages.begin_generation();
  generation_ = std::make_shared<Generation>(Generation{pages.node()});
  note();
}

void MountedFile::learn(const InodeInfo& info, AsOf as_of) {
  common_.attributes.learn(info, as_of);
  if (as_of.index < index_) return;
  if (info.replaced > replaced_ && generation_->readers > 0) begin_generation();
  replaced_ = std::max(replaced_, info.replaced);
  const bool written = info.version != info_.version;
  if (written && committing_) {
    if (!heard_ || heard_->as_of.index < as_of.index) heard_ = {info, as_of};
    return;
  }
  const bool longer = info.size > info_.size;
  if (written && pages.mappable > 0 && info.size > attributes().size) {
    pages.former_ends.add(attributes().size);
  }
  info_ = info;
  index_ = as_of.index;
  if (!written) return;
  has_other_writers = true;
  note();
  slices.changed(info.version);
  pages.drop(longer);
}

void MountedFile::end_commit(const CommitWrites& request, const Result<CommitWritesReply>& reply,
                             Instant asked) {
  committing_ = false;
  if (reply) {
    const bool rewrite = request.edit == Edit::rewrite;
    std::vector<FileRange> ranges = request.ranges;
    ranges.front() = reply->range;
    if (request.edit == Edit::resize) ranges = {{reply->range.end(), kFileBytesMax}};
    if (rewrite) slices.changed(reply->info.version);
    slices.changed(reply->info.version, ranges);
    if (has_locks) remember_written(slices, request, reply->info);
    if (!rewrite) ++info_.version;  // learn() takes any further step for another machine's
    learn(reply->info, {reply->receipt.index, asked});
    note();
  }
  if (const auto heard = std::exchange(heard_, {})) learn(heard->info, heard->as_of);
  ++commits_ended_;
  changed_.notify();
}

Task<void> MountedFile::settle() {
  const uint64_t ended = commits_ended_;
  while (heard_ && commits_ended_ == ended) DFS_AWAIT(changed_.wait());
  DFS_AWAIT(pages.settle());
}

Task<void> MountedFile::commit_all() {
  DFS_AWAIT(pages.collect_dirty());
  DFS_AWAIT(commits.flush());
}

Task<void> MountedFile::commit_unless_stuck() {
  if (pages.mappable > 0 && !is_stuck_) {
    const auto done = std::make_shared<bool>(false);
    common_.background.spawn(collect_dirty(done, shared_from_this()));
    while (!*done && !is_stuck_) DFS_AWAIT(changed_.wait());
  }
  DFS_AWAIT(commits.flush_unless_stalled());
}

Task<void> MountedFile::collect_dirty(std::shared_ptr<bool> done, std::shared_ptr<MountedFile>) {
  DFS_AWAIT(pages.collect_dirty());
  *done = true;
  changed_.notify();
}

void MountedFile::check_stuck(bool heads_answer, StuckWrites& all) {
  const bool cannot_read = pages.check_stuck_read(heads_answer);
  is_stuck_ = commits.check_stuck(heads_answer, all) || cannot_read;
  if (is_stuck_) changed_.notify();
}

void MountedFile::opened_by(const Caller& as, bool reads) {
  if (handles == 0 || reads) reader = as;
  if (as.permit.mount != 0) {
    OpenPermit& permit = permits_[as.uid];
    const bool writes = (as.permit.rights & S_IWOTH) != 0;
    if (writes || permit.mount != as.permit.mount) permit = as.permit;
  }
  note();
}

OpenPermit MountedFile::permit_of(const Caller& as) const {
  const auto found = permits_.find(as.uid);
  return found == permits_.end() ? OpenPermit() : found->second;
}

Caller MountedFile::with_permit(Caller as) const {
  if (as.permit.mount == 0) as.permit = permit_of(as);
  return as;
}

void MountedFile::note_applied(LogIndex index, uint32_t uid, const OpenPermit& permit) {
  index_ = std::max(index_, index);
  if (permit.mount == 0) return;
  permits_[uid] = permit;
  note();
}

void MountedFile::lose_handles() {
  ++lock_losses;
  note();
  commits.start_commit();  // it fails, and later writes must not join it
  pages.drop();
}

void MountedFile::forget_queued_changes() {
  info_.version = 0;
  slices.forget_versions();
  lose_handles();
}

Task<Result<void>> MountedFile::keep() {
  while (true) {
    const MountId mount = common_.session.id();
    // History has the file without what was written since. That must not pass for the file.
    if (kept_by_ != 0 && kept_by_ != mount) co_return posix_error(ESTALE);
    const Result<MountChanged> reply =
        DFS_AWAIT(common_.heads.ask(KeepFile{mount, ino(), with_permit(reader)}));
    if (reply.code() == Code::fenced) {
      DFS_AWAIT_OK(common_.session.replace(mount));
    } else if (!reply) {
      co_return reply.code() == Code::expired ? posix_error(ESTALE) : reply.error();
    } else if (reply->again) {
      DFS_AWAIT(sleep(common_.bus, kPrunePause));
    } else {
      note_kept(mount);
      co_return Result<void>();
    }
  }
}

Task<Result<SliceList>> MountedFile::ask_slices(FileRange range) {
  const Instant asked = common_.bus.now();
  const uint64_t known = slices.version();
  const ReadSlices request{.file = {ino()},
                           .as = with_permit(reader),
                           .range = range,
                           .packs = true,
                           .codes = true,
                           .frames = true};
  DFS_AWAIT_VALUE(SliceList list, ask(request));
  // Another mount wrote to the removed file and released it before this one kept it.
  if (list.info.version < known) co_return posix_error(ESTALE);
  learn(list.info, {list.freshness.applied, asked});
  co_return list;
}

Task<Result<std::vector<Payload>>> MountedFile::read(FileRange range, bool in_order) {
  // Only the log knows where appends go.
  while (commits.appends() && range.end() > info_.size) DFS_AWAIT(commits.flush());
  const auto within_file = [&] {
    const uint64_t size = attributes().size;
    return FileRange{range.offset, std::min(range.length, size - std::min(size, range.offset))};
  };
  range = within_file();
  RangeMap<Payload> bytes = commits.written(range);
  if (bytes.bytes() < range.length) {
    DFS_AWAIT_VALUE(const std::vector<Payload> stored, slices.read(range, in_order));
    const RangeMap<Payload> written = std::exchange(bytes, {});
    for (const Payload& piece : stored) bytes.put(range.offset + bytes.bytes(), piece);
    for (const auto& [offset, piece] : written.all()) bytes.put(offset, piece);
  }
  std::vector<Payload> pieces;
  bytes.visit(within_file(), [&](uint64_t, Payload piece) {
    pieces.push_back(std::move(piece));
    return true;
  });
  co_return pieces;
}

Task<Result<uint64_t>> MountedFile::seek(uint64_t offset, bool data) {
  DFS_AWAIT(commits.flush());
  if (info_.holes > 0) {
    DFS_AWAIT(pages.collect_dirty(offset));
    DFS_AWAIT(commits.flush());
  }
  co_return DFS_AWAIT(seek_in(slices, info_, offset, data));
}

}  // namespace dfs::mount
