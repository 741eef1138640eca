// The calls that look up, list and change names.
#include <unistd.h>

#include "actors/mount/file_system.h"

namespace dfs::mount {

namespace {

constexpr Duration kLastAnswerLasts = std::chrono::milliseconds(500);

bool is_too_long(const At& at) {
  return at.path.size() > 1 + kNameBytesMax;
}

}  // namespace

InodeView FileSystem::with_name(InodeView view, Ino directory, const std::string& name) {
  if (may_last_long(view) && kernel_names_.may_cache(directory, name, view.info) &&
      long_caches_.lend(directory, name, view.info)) {
    view.lasts = LongCaches::kLasts;
  }
  if (on_found && view.info.type == FileType::directory &&
      kernel_names_.find({directory, "/" + name}) != view.info.ino) {
    on_found({directory, name, view.info.ino}, common_.attributes.find(view.info.ino)->as_of.index);
  }
  view.name_lasts = kernel_names_.add(directory, name, view.info, view.lasts);
  note_size(view);
  if (const FilePointer file = find_file(view.info.ino);
      file && file->pages.drop_waits_for_reads()) {
    common_.kernel.drop_attributes(view.node);  // so the kernel ignores those of this answer
  }
  return view;
}

Task<Result<StatReply>> FileSystem::ask_name(Who who, Ino directory, std::string name) {
  LookUp request{{directory, "/" + name}, who.as};
  Ino subject = directory;
  request.as.cached = checks_.way_of(who.pid, {directory});
  claims_.add_to(request);
  for (bool checks_aliases = true;;) {
    Result<StatReply> reply = DFS_AWAIT(common_.heads.ask(request));
    if (!reply && claims_.deserves_retry(who.pid, request.as, reply.error())) continue;
    // The kernel skips a rename between two names of one file. So the other name must be right.
    if (reply && checks_aliases &&
        kernel_names_.has_cached_alias({directory, name, reply->info.ino}) &&
        reply->info.type == FileType::file) {
      checks_aliases = false;
      const bool has_passed_all = DFS_AWAIT(checks_.surely_tries_again(who.pid));
      if (has_passed_all) co_return reply;
      subject = reply->info.ino;
      request.as.cached = checks_.way_of(who.pid, {subject});
      continue;
    }
    if (reply) co_return reply;
    checks_aliases = false;
    const bool known = kernel_names_.drop(directory, name);
    const bool outdated = names_are_outdated(reply.error());
    if (outdated || is_stale(reply.error())) listings_.forget();
    if (!outdated) co_return reply;
    DFS_AWAIT_VALUE(request.as.cached,
                    checks_.judge_look_up(who.pid, subject, kernel_names_.trail_of(directory, name),
                                          known, request, reply.error()));
  }
}

// A listing may answer only if the next call checks the name, as it does for all cached names.
Task<Result<InodeView>> FileSystem::look_up(Who who, Ino directory, std::string name) {
  if (name.size() > kNameBytesMax) co_return posix_error(ENAMETOOLONG);
  std::optional<KnownInode> found = DFS_AWAIT(listings_.find(who.as, directory, name));
  if (!found || !kernel_names_.may_cache(directory, name, found->info)) {
    const Instant asked = common_.bus.now();
    DFS_AWAIT_VALUE(StatReply reply, ask_name(who, directory, name));
    found = KnownInode{std::move(reply.info), as_of(reply.freshness, asked)};
  }
  if (found->info.type == FileType::directory) {
    const CachedName arrived{directory, name, found->info.ino};
    DFS_AWAIT(checks_.make_way_for(who.pid, arrived));
  }
  const InodeView view = with_name(learn(found->info, found->as_of), directory, name);
  checks_.looked_up(who.pid, {directory, name, view.info.ino});
  co_return view;
}

std::optional<InodeView> FileSystem::last_named(Ino directory, const std::string& name) {
  if (!is_away()) return std::nullopt;
  std::optional<InodeView> view = last_attributes(kernel_names_.find_last({directory, "/" + name}));
  return view && view->info.links > 0 ? view : std::nullopt;
}

// The kernel must not cache the name: the next call that follows it may not only look.
std::optional<InodeView> FileSystem::last_look_up(Ino directory, const std::string& name) {
  std::optional<InodeView> view = last_named(directory, name);
  if (!view) return std::nullopt;
  view->lasts = kLastAnswerLasts;
  kernel_names_.add(directory, name, view->info, Duration::zero());
  return view;
}

Task<Result<InodeView>> FileSystem::look_up_node(Who who, Node node, bool parent) {
  Instant asked = common_.bus.now();
  const Ino ino = ino_in(node);
  Result<StatReply> reply = DFS_AWAIT(ask_about(ino, LookUp{{ino}, who.as}));
  if (reply && parent && ino != root()) {
    asked = common_.bus.now();
    reply = DFS_AWAIT(common_.heads.ask(LookUp{{reply->parent}, who.as}));
  }
  if (!reply) co_return reply.error();
  InodeView view = learn(reply->info, as_of(reply->freshness, asked));
  if (!parent && !find_file(ino)) view.node = node;
  kernel_names_.add(view.info.ino);
  note_size(view);
  co_return view;
}

Task<Result<InodesChanged>> FileSystem::make_inode(Who who, MakeInode request) {
  if (is_too_long(request.at)) co_return posix_error(ENAMETOOLONG);
  DFS_AWAIT(check_present_group(who, request));
  const Subjects subjects = request.nameless ? Subjects{request.at.in} : Subjects{0, {request.at}};
  Result<InodesChanged> reply = DFS_AWAIT(ask_by_path(who, subjects, std::move(request)));
  listings_.forget();
  co_return reply;
}

Task<Result<InodeView>> FileSystem::make(Who who, MakeInode request) {
  const Instant asked = common_.bus.now();
  DFS_AWAIT_VALUE(const InodesChanged reply, make_inode(who, request));
  co_return with_name(learn(reply, asked), request.at.in, request.at.path.substr(1));
}

// A new name often publishes a file or a directory. It must not be durable before the content is.
// `ino` is 0 if the mount does not know what gets the name.
Task<Result<void>> FileSystem::commit_before_naming(Ino ino) {
  DFS_CO_CHECK(common_.unreported.take_for_naming(ino));
  const KnownInode* const known = common_.attributes.find(ino);
  const bool is_tree = known == nullptr || known->info.type == FileType::directory;
  std::vector<FilePointer> named;
  std::vector<FilePointer> others;  // another machine may have moved them into the tree
  for (const auto& [each, file] : files_) {
    if (file->writers == 0 && file->commits.empty()) continue;
    const bool may_be_inside = is_tree && (ino == 0 || file->committed().links > 1 ||
                                           kernel_names_.may_be_below(each, ino, root()));
    if (each == ino || (may_be_inside && file->committed().links > 0)) named.push_back(file);
    if (is_tree && !file->commits.empty()) others.push_back(file);
  }
  for (const FilePointer& file : named) {
    DFS_AWAIT(file->commit_all());
    DFS_CO_CHECK(file->commits.take_unreported());
  }
  for (const FilePointer& file : others) DFS_AWAIT(file->commits.flush_unless_stalled());
  co_return Result<void>();
}

Task<Result<InodeView>> FileSystem::link(Who who, Ino ino, At at) {
  if (is_too_long(at)) co_return posix_error(ENAMETOOLONG);
  who.as.origin = common_.session.origin();
  DFS_AWAIT_OK(commit_before_naming(ino));
  const Instant asked = common_.bus.now();
  const Result<InodesChanged> reply =
      DFS_AWAIT(ask_by_path(who, {ino, {at}}, AddName{{ino}, at, who.as}));
  listings_.forget();
  if (!reply) co_return reply.error();
  co_return with_name(learn(*reply, asked), at.in, at.path.substr(1));
}

// A program may hold the inode by O_PATH, and call fstat(2) after the removal. The reply of the
// heads has no attributes then, and a successor may be the one that gets it.
Task<void> FileSystem::note_victim(Who who, At at) {
  const Ino ino = kernel_names_.find(at);
  if (ino == 0 || !common_.session.notebook.is_open()) co_return;
  if (common_.attributes.find(ino) == nullptr) (void)DFS_AWAIT(present_attributes(who, ino));
  if (const KnownInode* known = common_.attributes.find(ino))
    kernel_names_.note_removed(known->info);
}

Task<Result<void>> FileSystem::move(Who who, MoveName request) {
  if (is_too_long(request.to)) co_return posix_error(ENAMETOOLONG);
  // The kernel asks for this only if its cached source is another inode than the target that it has
  // just looked up. After a success it would give the name back to that old inode.
  if (request.from.in == request.to.in && request.from.path == request.to.path) {
    co_return posix_error(ESTALE);
  }
  request.as.origin = common_.session.origin();
  DFS_AWAIT_OK(commit_before_naming(kernel_names_.find(request.from)));
  if (request.exchange) DFS_AWAIT_OK(commit_before_naming(kernel_names_.find(request.to)));
  if (!request.exchange) DFS_AWAIT(note_victim(who, request.to));
  const Instant asked = common_.bus.now();
  const Result<InodesChanged> reply =
      DFS_AWAIT(ask_by_path(who, {0, {request.from, request.to}}, request));
  listings_.forget();
  if (reply.code() == Code::not_found && !is_stale(reply.error())) {
    for (const At& at : {request.from, request.to}) checks_.note_missing(at);
  }
  if (!reply) co_return reply.error();
  learn(*reply, asked);
  kernel_names_.move(request.from, request.to, request.exchange);
  co_return Result<void>();
}

Task<Result<void>> FileSystem::remove(Who who, At at, bool directory) {
  if (is_too_long(at)) co_return posix_error(ENAMETOOLONG);
  who.as.origin = common_.session.origin();
  DFS_AWAIT(note_victim(who, at));
  const Instant asked = common_.bus.now();
  const Result<InodesChanged> reply =
      DFS_AWAIT(ask_by_path(who, {0, {at}}, RemoveName{at, who.as, directory}));
  listings_.forget();
  if (reply.code() == Code::not_found && !is_stale(reply.error())) checks_.note_missing(at);
  if (!reply) co_return reply.error();
  learn(*reply, asked);
  kernel_names_.remove(at);
  co_return Result<void>();
}

Task<Result<void>> FileSystem::check_may_list_root(Who who) {
  LookUp request{{root()}, who.as, R_OK};
  claims_.add_to(request);
  while (!request.as.claims.empty() && !is_away()) {
    Result<StatReply> reply =
        DFS_AWAIT(common_.heads.ask_briefly(request, std::chrono::seconds(1)));
    if (reply.code() != Code::denied) break;
    if (!claims_.deserves_retry(who.pid, request.as, reply.error())) co_return reply.error();
  }
  co_return Result<void>();
}

// The root needs no answer: df(1) opens it while the cluster is away. Each read of it checks the
// rights.
Task<Result<std::unique_ptr<DirectoryReader>>> FileSystem::open_directory(Who who, Ino ino) {
  if (ino == root()) {
    DFS_AWAIT_OK(check_may_list_root(who));
  } else {
    const Instant asked = common_.bus.now();
    const LookUp request{{ino}, who.as, R_OK, common_.session.id()};
    Result<StatReply> reply = DFS_AWAIT(ask_by_path(who, {ino}, request));
    const KnownInode* const known = common_.attributes.find(ino);
    const bool removed = known != nullptr && known->info.links == 0;  // it opens, and is empty
    if (!reply && !(removed && is_stale(reply.error()))) co_return reply.error();
    if (reply) {
      learn(reply->info, {reply->freshness.applied, asked});
      who.as.permit = std::move(reply->permit);
    }
  }
  // The kernel shows the names that it keeps without a read.
  const bool may_list = ino != root() || common_.heads.may_list(ino, who.as);
  auto reader = std::make_unique<DirectoryReader>(common_, listings_, ino, std::move(who.as));
  if (may_list && long_caches_.begin_listing(ino)) {
    reader->stops_filling = [this, ino] { long_caches_.end_listing(ino); };
    if (const Listing* const kept = long_caches_.kept_listing(ino)) reader->continue_after(*kept);
  }
  co_return std::move(reader);
}

std::optional<InodeView> FileSystem::view_of(Ino directory, const DirectoryPage& page,
                                             const ListEntry& entry) {
  if (!listings_.is_fresh(page) || entry.info.changed_ms == 0) return std::nullopt;
  return with_name(learn(entry.info, page.as_of), directory, entry.name);
}

Ino FileSystem::parent_of(Ino directory) const {
  const Ino parent = kernel_names_.parent_of(directory);
  return parent != 0 ? parent : directory;
}

}  // namespace dfs::mount
