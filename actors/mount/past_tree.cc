#include "actors/mount/past_tree.h"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>

#include "actors/client/ask.h"
#include "actors/client/trees/steady_moment.h"
#include "actors/mount/snapshot_names.h"
#include "actors/mount/xattrs.h"
#include "messages/doors/moments.h"

namespace dfs::mount {

namespace {

// The past never changes. The kernel only has to learn some day that it is gone.
constexpr Duration kPastLasts = std::chrono::minutes(1);
constexpr Duration kTopLasts = std::chrono::seconds(1);

}  // namespace

template <Request R>
Task<Result<typename R::Reply>> PastTree::ask(R request) {
  Result<typename R::Reply> reply = DFS_AWAIT(common_.session.ask(std::move(request)));
  if (reply.code() != Code::expired) co_return reply;
  finder.forget();
  co_return posix_error(ESTALE);
}

template <Request R>
Task<Result<typename R::Reply>> PastTree::ask_about(Node node, R& request) {
  DFS_CO_VALUE(const PastView view, view_of(node));
  std::vector<PastName> names;
  if (const auto known = known_.find(node); known != known_.end()) names = known->second.names;
  if (names.empty()) names.push_back({ino_of(node)});
  const bool executes = request.place.executes;
  for (size_t tried = 1;; ++tried) {
    request.place = place_in(view, names[tried - 1]);
    request.place.executes = executes;
    Result<typename R::Reply> reply = DFS_AWAIT(ask(request));
    if (reply.code() != Code::denied || reply.error().cause["right"] == "read") co_return reply;
    // The caller's name may be forgotten. After ESTALE, the kernel looks it up again.
    if (tried == kNamesMax) co_return posix_error(ESTALE);
    if (tried == names.size()) co_return reply;
  }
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

bool PastTree::is_top_by_time(Node node) {
  const PastView* const view = whole_ ? nullptr : views_.find(slot_in(node));
  return view != nullptr && view->top_ino == ino_of(node) && slot_in(view->parent) == kByTimeSlot;
}

PastPlace PastTree::place_in(const PastView& view, PastName name) const {
  return {view.at, view.top, name.directory, std::move(name.name), !whole_};
}

Result<InodeView> PastTree::shown(const PastView& view, const InodeInfo& info) const {
  if (!whole_ && info.ino > kPastInoMax) return posix_error(EOVERFLOW);
  const Duration lasts = info.unfinished && !view.is_snapshot ? Duration::zero() : kPastLasts;
  InodeView its{info, whole_ ? info.ino : past_node(view.slot, info.ino), lasts, lasts};
  // The kernel opens a device without a request, and its number may mean another one by now.
  if (is_device(info.type) && !whole_) {
    its.info.mode = 0;
    its.info.has_acl = false;
  }
  return its;
}

Result<InodeView> PastTree::learn(const PastView& view, const InodeInfo& info, PastName name) {
  DFS_VALUE(InodeView learned, shown(view, info));
  auto known = known_.find(learned.node);
  if (known == known_.end()) {
    if (known_.size() == kKnownMax) known_.erase(known_.oldest());
    known = known_.add(learned.node, {info});
  }
  known_.touch(known);
  known->second.info = info;
  if (info.type == FileType::directory || info.links < 2 || name.name.empty()) return learned;
  std::vector<PastName>& names = known->second.names;
  std::erase_if(names, [&](const PastName& each) { return each.directory == name.directory; });
  if (names.size() == kNamesMax) names.pop_back();
  names.insert(names.begin(), std::move(name));
  return learned;
}

Task<Result<InodeView>> PastTree::look_up(Who who, Node directory, std::string name) {
  if (name.size() > kNameBytesMax) co_return posix_error(ENAMETOOLONG);
  if (is_hidden(directory)) co_return DFS_AWAIT(look_up_snapshot(who, directory, name));
  DFS_CO_VALUE(const PastView view, view_of(directory));
  const LookUpPast request{place_in(view, {ino_of(directory), name}), who.as};
  DFS_AWAIT_VALUE(const StatReply found, ask(request));
  co_return learn(view, found.info, {request.place.in, name});
}

Task<Result<StatReply>> PastTree::ask_attributes(Who who, Node node, uint32_t rights) {
  DFS_CO_VALUE(const PastView view, view_of(node));
  LookUpPast request{{}, who.as, rights};
  DFS_AWAIT_VALUE(StatReply found, ask_about(node, request));
  DFS_CO_VALUE(const InodeView learned, learn(view, found.info, {}));
  known_.find(learned.node)->second.xattrs = found.xattrs;
  co_return found;
}

// `ls -l` asks each file for attributes that it does not have.
Task<Result<bool>> PastTree::has_xattr(Who who, Node node, std::string name) {
  if (const auto known = known_.find(node); known != known_.end()) {
    if (const auto& names = known->second.xattrs) co_return std::ranges::contains(*names, name);
  }
  DFS_AWAIT_VALUE(const StatReply found, ask_attributes(who, node, 0));
  co_return std::ranges::contains(found.xattrs, name);
}

// For a file handle of open_by_handle_at(2).
Task<Result<InodeView>> PastTree::look_up_parent(Who who, Node node) {
  if (is_hidden(node)) {
    if (slot_in(node) == kByTimeSlot)
      co_return DFS_AWAIT(hidden.attributes(who, past_node(kByNameSlot, ino_of(node))));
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
  if (is_hidden(node)) co_return DFS_AWAIT(hidden.attributes(who, node));
  DFS_CO_VALUE(const PastView view, view_of(node));
  if (whole_ && node == view.top_ino) co_return shown(view, common_.session.opened().root);
  if (ino_of(node) == view.top_ino) co_return DFS_AWAIT(attributes_of_top(who, view));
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
  const ListPast request{place_in(view, {ino_of(directory)}), who.as, std::move(after)};
  DFS_AWAIT_VALUE(ListReply listed, ask(request));
  PastPage page{{}, listed.more};
  for (ListEntry& entry : listed.entries) {
    const bool has_attributes = entry.info.changed_ms != 0;
    DFS_CO_VALUE(InodeView its, has_attributes
                                    ? learn(view, entry.info, {request.place.in, entry.name})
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
  DFS_AWAIT_VALUE(const bool is_there, has_xattr(who, node, name));
  if (!is_there) co_return posix_error(ENODATA);
  ReadPastXattrs request{{}, who.as};
  DFS_AWAIT_VALUE(XattrList all, ask_about(node, request));
  co_return xattr_value(std::move(all), name);
}

Task<Result<std::string>> PastTree::list_xattrs(Who who, Node node) {
  DFS_AWAIT_VALUE(const InodeView own, attributes(who, node));
  if (!own.info.has_acl && !own.info.has_xattrs) co_return std::string();
  DFS_AWAIT_VALUE(StatReply found, ask_attributes(who, node, 0));
  if (!own.info.has_acl) {
    found.acl.clear();
    found.default_acl.clear();
  }
  co_return xattr_names(std::move(found), who.as);
}

Task<Result<PastTree::Opened>> PastTree::open(Who who, Node node, OpenMode mode) {
  if (mode.write) co_return posix_error(EROFS);
  DFS_CO_VALUE(const PastView view, view_of(node));
  const FileRange start{0, kSmallWriteBytesMax};
  ReadPastSlices request{{.executes = mode.executes}, who.as, start, true};
  DFS_AWAIT_VALUE(SliceList first, ask_about(node, request));
  PastPlace place = request.place;
  place.hidden = false;  // an open file stays readable while the cluster has it
  if (first.info.unfinished && !view.is_snapshot) {
    // As for a get, the writer must not amend the version while a program reads it.
    const FinishVersion finish{{first.info.ino}};
    (void)DFS_AWAIT(common_.session.ask(finish));
    DFS_AWAIT_VALUE(first, read_slices(place, who.as, start));
    common_.kernel.drop_attributes(node);
  }
  DFS_CO_CHECK(learn(view, first.info, {}));
  // A program may have lost its power for a reason. Its old versions must not keep it.
  if (mode.executes && !whole_) {
    bool has_power = (first.info.mode & (S_ISUID | S_ISGID)) != 0;
    if (!has_power && first.info.has_xattrs) {
      DFS_AWAIT_VALUE(has_power, has_xattr(who, node, kCapabilities));
    }
    if (has_power) co_return posix_error(EACCES);
  }
  co_return Opened{place, std::move(first)};
}

Task<Result<SliceList>> PastTree::read_slices(PastPlace place, Caller as, FileRange range) {
  return ask(ReadPastSlices{std::move(place), std::move(as), range, true});
}

// The kernel asks for these before it lets a caller pass, unless it has them in its cache.
Task<Result<InodeView>> PastTree::attributes_of_top(Who who, PastView view) {
  const FindSnapshots request{
      .directory = ino_of(view.parent), .index = view.at.index, .path = view.top};
  DFS_AWAIT_VALUE(const SnapshotsFound found, finder.find(who, request));
  if (found.none) finder.forget();
  if (found.none || found.path != view.top) co_return posix_error(ESTALE);
  if (found.snapshots.empty()) co_return posix_error(ENOENT);
  co_return shown_top(view, found.snapshots.back());
}

// If the way was closed to anybody, the heads check it for each caller.
Result<InodeView> PastTree::shown_top(const PastView& view, const FoundSnapshot& snapshot) {
  DFS_VALUE(InodeView top, learn(view, snapshot.info, {}));
  top.name_lasts = finder.names_last();
  top.lasts = snapshot.open_way ? kTopLasts : Duration::zero();
  return top;
}

Result<InodeView> PastTree::enter(Node parent, const std::string& path,
                                  const FoundSnapshot& snapshot) {
  const PastView& view = views_.enter({0, parent, {snapshot.index}, path, snapshot.info.ino});
  // A closed one has no attributes. The kernel must keep those by which it judges other users.
  const auto known = known_.find(past_node(view.slot, view.top_ino));
  if (!snapshot.name.empty() || known == known_.end()) return shown_top(view, snapshot);
  return shown_top(view, {{}, snapshot.index, 0, known->second.info});
}

Task<Result<InodeView>> PastTree::look_up_snapshot(Who who, Node parent, std::string name) {
  FindSnapshots request{ino_of(parent)};
  if (slot_in(parent) == kByTimeSlot) {
    hidden.note_reader_of_versions(who);
    request.second = second_in_name(name);
    if (request.second == 0) co_return posix_error(ENOENT);
  } else if (name == kByTimeName) {
    co_return DFS_AWAIT(hidden.attributes(who, past_node(kByTimeSlot, ino_of(parent))));
  } else {
    request.index = entry_in_name(name);
    request.name = name;
  }
  DFS_AWAIT_VALUE(const SnapshotsFound found, finder.find(who, request));
  // A failed look-up would detach the working directories of others. So the attributes refuse.
  const std::vector<FoundSnapshot>& all = found.snapshots.empty() ? found.closed : found.snapshots;
  if (all.empty()) co_return posix_error(ENOENT);
  co_return enter(parent, found.path, all.back());
}

// Of the snapshots of one second, the last one has its name by time.
Task<Result<PastPage>> PastTree::list_snapshots(Who who, Node parent) {
  const FindSnapshots request{ino_of(parent)};
  DFS_AWAIT_VALUE(const SnapshotsFound found, finder.find(who, request));
  std::map<std::string, const FoundSnapshot*> named;
  for (const FoundSnapshot& each : found.snapshots) {
    const bool by_time = slot_in(parent) == kByTimeSlot;
    named[by_time ? time_name_of(each.created_ms / 1000) : file_name_of(each)] = &each;
  }
  PastPage page;
  for (const auto& [name, snapshot] : named) {
    DFS_CO_VALUE(InodeView top, enter(parent, found.path, *snapshot));
    page.entries.push_back({name, std::move(top)});
  }
  co_return page;
}

}  // namespace dfs::mount
