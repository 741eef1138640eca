#include "actors/mount/past_tree.h"

#include <sys/stat.h>
#include <unistd.h>

#include "actors/client/ask.h"
#include "actors/client/trees/steady_moment.h"
#include "actors/mount/snapshot_names.h"
#include "actors/mount/xattrs.h"
#include "messages/doors/moments.h"

namespace dfs::mount {

namespace {

// The past never changes. The kernel only has to learn some day that it is gone.
constexpr Duration kPastLasts = std::chrono::minutes(1);

}  // namespace

template <Request R>
Task<Result<typename R::Reply>> PastTree::ask(R request) {
  Result<typename R::Reply> reply = DFS_AWAIT(common_.session.ask(std::move(request)));
  if (reply.code() == Code::expired) co_return posix_error(ESTALE);
  co_return reply;
}

Task<Result<void>> PastTree::start() {
  DFS_AWAIT_VALUE(const Moment at, steady_moment(common_.client, common_.settings.at));
  const OpenPast request{common_.settings.path, at};
  Result<PastOpened> past = DFS_AWAIT(ask_monitor(common_.client, request));
  if (past.code() == Code::unsupported) {
    past.error().text = "the heads are too old to mount the past; upgrade all heads first";
  }
  if (!past) co_return past.error();
  DFS_AWAIT_OK(check_whole_moment(common_.client, at, past->path));
  const bool is_steady = !at.snapshot.empty() || past->opened.level >= kWholeMomentsLevel;
  const PastView view{0, 0, past->at, past->path, past->opened.root.ino, is_steady};
  whole_ = {view, common_.session.notebook.write(view)};
  common_.session.open_without_session(std::move(past->opened));
  co_return Result<void>();
}

void PastTree::inherit() {
  if (!is_whole_mount()) return views_.inherit();
  common_.session.inherit();
  for (auto& noted : common_.session.notebook.inherit<PastView>()) whole_ = std::move(noted);
}

Result<PastView> PastTree::view_of(Node node) {
  const PastView* const view = whole_ ? &whole_->value : views_.find(slot_in(node));
  if (view == nullptr) return posix_error(ESTALE);
  return *view;
}

PastPlace PastTree::place_in(const PastView& view, Node node) const {
  const auto known = known_.find(node);
  if (known != known_.end() && !known->second.name.empty()) {
    return {view.at, view.top, known->second.directory, known->second.name};
  }
  return {view.at, view.top, ino_of(node)};
}

Result<InodeView> PastTree::shown(const PastView& view, const InodeInfo& info) const {
  if (!whole_ && info.ino > kPastInoMax) return posix_error(EOVERFLOW);
  const Duration lasts = info.unfinished && !view.is_snapshot ? Duration::zero() : kPastLasts;
  return InodeView{info, whole_ ? info.ino : past_node(view.slot, info.ino), lasts, lasts};
}

Result<InodeView> PastTree::learn(const PastView& view, KnownPast known) {
  DFS_VALUE(InodeView learned, shown(view, known.info));
  if (known.info.type == FileType::directory || known.info.links < 2) known.name.clear();
  known_.forget(learned.node);
  if (known_.size() == kKnownMax) known_.erase(known_.oldest());
  known_.add(learned.node, std::move(known));
  return learned;
}

Task<Result<InodeView>> PastTree::look_up(Who who, Node directory, std::string name) {
  if (name.size() > kNameBytesMax) co_return posix_error(ENAMETOOLONG);
  if (is_hidden(directory)) co_return DFS_AWAIT(look_up_snapshot(who, directory, name));
  DFS_CO_VALUE(const PastView view, view_of(directory));
  const LookUpPast request{{view.at, view.top, ino_of(directory), name}, who.as};
  DFS_AWAIT_VALUE(const StatReply found, ask(request));
  co_return learn(view, {found.info, request.place.in, name});
}

Task<Result<StatReply>> PastTree::ask_attributes(Who who, Node node, uint32_t rights) {
  DFS_CO_VALUE(const PastView view, view_of(node));
  const LookUpPast request{place_in(view, node), who.as, rights};
  DFS_AWAIT_VALUE(StatReply found, ask(request));
  DFS_CO_CHECK(learn(view, {found.info, request.place.in, request.place.name}));
  co_return found;
}

// For a file handle of open_by_handle_at(2).
Task<Result<InodeView>> PastTree::look_up_parent(Who who, Node node) {
  if (is_hidden(node)) {
    if (slot_in(node) == kByTimeSlot)
      co_return hidden_directory(past_node(kByNameSlot, ino_of(node)));
    co_return DFS_AWAIT(system_.look_up_node(who, ino_of(node), false));
  }
  DFS_CO_VALUE(const PastView view, view_of(node));
  if (ino_of(node) == view.top_ino)
    co_return DFS_AWAIT(attributes(who, whole_ ? node : view.parent));
  DFS_AWAIT_VALUE(const StatReply own, ask_attributes(who, node, 0));
  DFS_CO_VALUE(const InodeView parent, shown(view, {own.parent}));
  co_return DFS_AWAIT(attributes(who, parent.node));
}

Task<Result<InodeView>> PastTree::attributes(Who who, Node node) {
  if (is_hidden(node)) co_return hidden_directory(node);
  DFS_CO_VALUE(const PastView view, view_of(node));
  if (whole_ && node == view.top_ino) co_return shown(view, common_.session.opened().root);
  if (const auto known = known_.find(node); known != known_.end()) {
    known_.touch(known);
    Result<InodeView> cached = shown(view, known->second.info);
    if (!cached || cached->lasts > Duration::zero()) co_return cached;
  }
  DFS_AWAIT_VALUE(const StatReply found, ask_attributes(who, node, 0));
  co_return shown(view, found.info);
}

// The kernel of a mount for all users has checked the rights already.
Task<Result<void>> PastTree::check_access(Who who, Node node, uint32_t rights) {
  if ((rights & W_OK) != 0) co_return posix_error(EROFS);
  if (is_hidden(node)) co_return Result<void>();
  DFS_AWAIT_VALUE(const StatReply found, ask_attributes(who, node, rights));
  const bool executes = (rights & X_OK) != 0 && found.info.type != FileType::directory;
  co_return executes && (found.info.mode & 0111) == 0 ? posix_error(EACCES) : Result<void>();
}

Task<Result<PastPage>> PastTree::list(Who who, Node directory, std::string after) {
  if (is_hidden(directory)) co_return DFS_AWAIT(list_snapshots(who, directory));
  DFS_CO_VALUE(const PastView view, view_of(directory));
  const ListPast request{{view.at, view.top, ino_of(directory)}, who.as, std::move(after)};
  DFS_AWAIT_VALUE(ListReply listed, ask(request));
  PastPage page{{}, listed.more};
  for (ListEntry& entry : listed.entries) {
    const bool has_attributes = entry.info.changed_ms != 0;
    DFS_CO_VALUE(InodeView its, has_attributes
                                    ? learn(view, {entry.info, request.place.in, entry.name})
                                    : shown(view, entry.info));
    page.entries.push_back({std::move(entry.name), std::move(its), has_attributes});
  }
  co_return page;
}

Task<Result<std::string>> PastTree::get_xattr(Who who, Node node, std::string name) {
  if (!is_acl(name) && bad_xattr(name) != nullptr) co_return posix_error(EOPNOTSUPP);
  DFS_AWAIT_VALUE(const InodeView own, attributes(who, node));
  if (!(is_acl(name) ? own.info.has_acl : own.info.has_xattrs)) co_return posix_error(ENODATA);
  if (is_acl(name)) {
    DFS_AWAIT_VALUE(const StatReply found, ask_attributes(who, node, 0));
    co_return acl_value(found, name, system_);
  }
  DFS_CO_VALUE(const PastView view, view_of(node));
  const ReadPastXattrs request{place_in(view, node), who.as};
  DFS_AWAIT_VALUE(XattrList all, ask(request));
  co_return xattr_value(std::move(all), name);
}

Task<Result<std::string>> PastTree::list_xattrs(Who who, Node node) {
  DFS_AWAIT_VALUE(const InodeView own, attributes(who, node));
  if (!own.info.has_acl && !own.info.has_xattrs) co_return std::string();
  DFS_AWAIT_VALUE(StatReply found, ask_attributes(who, node, 0));
  co_return xattr_names(std::move(found), who.as);
}

Task<Result<PastTree::Opened>> PastTree::open(Who who, Node node, OpenMode mode) {
  if (mode.write) co_return posix_error(EROFS);
  DFS_CO_VALUE(const PastView view, view_of(node));
  const PastPlace place = place_in(view, node);
  const FileRange start{0, kSmallWriteBytesMax};
  DFS_AWAIT_VALUE(SliceList first, read_slices(place, who.as, start));
  if (first.info.unfinished && !view.is_snapshot) {
    // As for a get, the writer must not amend the version while a program reads it.
    const FinishVersion finish{{first.info.ino}};
    (void)DFS_AWAIT(common_.session.ask(finish));
    DFS_AWAIT_VALUE(first, read_slices(place, who.as, start));
    common_.kernel.drop_attributes(node);
  }
  // A program may have lost these bits for a reason. Its old versions must not keep their power.
  const bool has_set_id = (first.info.mode & (S_ISUID | S_ISGID)) != 0;
  if (mode.executes && has_set_id && !whole_) co_return posix_error(EACCES);
  DFS_CO_CHECK(learn(view, {first.info, place.in, place.name}));
  co_return Opened{place, std::move(first)};
}

Task<Result<SliceList>> PastTree::read_slices(PastPlace place, Caller as, FileRange range) {
  return ask(ReadPastSlices{std::move(place), std::move(as), range});
}

bool PastTree::hides(std::string_view name) const {
  return name == kSnapshotsName && common_.settings.snapshots &&
         common_.session.opened().level >= kServersLevel;
}

// mkdir(2) and its relatives must find the name free.
Task<Result<InodeView>> PastTree::look_up_hidden(Who who, Ino directory, std::string name) {
  Result<InodeView> real = DFS_AWAIT(system_.look_up(who, directory, name));
  if (real || errno_of(real.error()) != ENOENT || directory > kPastInoMax) co_return real;
  const SystemCall call =
      DFS_AWAIT(common_.kernel.call_of(who.pid, system_.trail_of(directory, name)));
  if (call == SystemCall::makes_name) co_return real;
  co_return hidden_directory(past_node(kByNameSlot, directory));
}

// Others may get into a personal mount, but the heads would judge them by the owner's ticket. So
// only the owner enters. The kernel caches no hidden name, because a real entry may come.
InodeView PastTree::hidden_directory(Node node) const {
  const OpenMountReply& opened = common_.session.opened();
  InodeInfo info{node, FileType::directory, 0555};
  if (!serves_all_users) info = {node, FileType::directory, 0500, opened.uid, opened.gid};
  info.modified_ms = info.changed_ms = common_.bus.wall_ms();
  return {info, node, common_.settings.attributes_last};
}

// A directory that is still in the queue of write-back is in no snapshot.
Task<Result<SnapshotsFound>> PastTree::find_snapshots(Who who, FindSnapshots request) {
  request.root = system_.root();
  request.as = who.as;
  if (who.as.named && who.as.uid != 0) request.as.groups = common_.kernel.groups_of(who.pid);
  SnapshotsFound all;
  do {
    Result<SnapshotsFound> page = DFS_AWAIT(ask(request));
    if (!page && is_stale(page.error())) break;
    if (!page) co_return page;
    if (page->path != all.path && request.after != 0) co_return posix_error(ESTALE);
    all.path = std::move(page->path);
    std::ranges::move(page->snapshots, std::back_inserter(all.snapshots));
    request.after = page->next;
  } while (request.after != 0);
  co_return all;
}

// Each walk into a snapshot reaches the heads, which check the way of this caller.
Result<InodeView> PastTree::enter(Node hidden, const std::string& path,
                                  const FoundSnapshot& snapshot) {
  const PastView& view = views_.enter({0, hidden, {snapshot.index}, path, snapshot.info.ino});
  DFS_VALUE(InodeView top, learn(view, {snapshot.info}));
  top.name_lasts = {};
  return top;
}

Task<Result<InodeView>> PastTree::look_up_snapshot(Who who, Node hidden, std::string name) {
  FindSnapshots request{ino_of(hidden)};
  if (slot_in(hidden) == kByTimeSlot) {
    request.second = second_in_name(name);
    if (request.second == 0) co_return posix_error(ENOENT);
  } else if (name == kByTimeName) {
    co_return hidden_directory(past_node(kByTimeSlot, ino_of(hidden)));
  } else {
    request.index = entry_in_name(name);
    request.name = name;
  }
  DFS_AWAIT_VALUE(const SnapshotsFound found, find_snapshots(who, request));
  if (found.snapshots.empty()) co_return posix_error(ENOENT);
  co_return enter(hidden, found.path, found.snapshots.back());
}

// Of the snapshots of one second, the last one has its name by time.
Task<Result<PastPage>> PastTree::list_snapshots(Who who, Node hidden) {
  const FindSnapshots request{ino_of(hidden)};
  DFS_AWAIT_VALUE(const SnapshotsFound found, find_snapshots(who, request));
  std::map<std::string, const FoundSnapshot*> named;
  for (const FoundSnapshot& each : found.snapshots) {
    const bool by_time = slot_in(hidden) == kByTimeSlot;
    named[by_time ? time_name_of(each.created_ms / 1000) : file_name_of(each)] = &each;
  }
  PastPage page;
  for (const auto& [name, snapshot] : named) {
    DFS_CO_VALUE(InodeView top, enter(hidden, found.path, *snapshot));
    page.entries.push_back({name, std::move(top)});
  }
  co_return page;
}

}  // namespace dfs::mount
