// Opening and creating files.
#include <sys/stat.h>
#include <unistd.h>

#include "actors/mount/file_system.h"

namespace dfs::mount {

FileSystem::FilePointer FileSystem::find_file(Ino ino) const {
  const auto found = files_.find(ino);
  return found == files_.end() ? nullptr : found->second;
}

// The cache must have the inode.
HandlePointer FileSystem::handle_of(Node node, Caller as, OpenMode mode) {
  const Ino ino = ino_in(node);
  FilePointer& file = files_[ino];
  if (!file) file = std::make_shared<MountedFile>(common_, node, *common_.attributes.find(ino));
  as.checked = false;
  as.origin = {};
  return std::make_unique<FileHandle>(common_, locks_, file, std::move(as), mode,
                                      [this](const FilePointer& its) { retire_if_unused(its); });
}

void FileSystem::retire_if_unused(const FilePointer& file) {
  const Ino ino = file->ino();
  if (file->handles > 0 || file->commits.has_work() || file->pages.drops()) return;
  if (locks_.has_work(ino) || refreshing_.contains(ino)) return;
  if (KnownInode* const known = common_.attributes.find(ino)) known->kept = file->pages.kept();
  common_.unreported.add(ino, file->commits.take_unreported());
  if (file->committed().links == 0 && kernel_names_.has(ino)) {
    kernel_names_.note_removed(file->committed());
  }
  Note note = file->retire();
  if (file->kept_by() != 0) {
    common_.background.spawn(release_kept(file->kept_by(), ino, std::move(note)));
  }
  files_.erase(ino);
}

// It fails only if the session has ended, which releases the file too. With the note of the
// file, a successor repeats it.
Task<void> FileSystem::release_kept(MountId mount, Ino ino, Note) {
  (void)DFS_AWAIT(common_.session.ask_until_answered(ReleaseFile{mount, ino}));
}

// Each open asks the heads, or memory under a lease. So it sees all that any machine has closed
// before. The present rights count, so the request shows no earlier permit.
Task<Result<HandlePointer>> FileSystem::open_node(Who who, Node node, OpenMode mode) {
  const Ino ino = ino_in(node);
  ReadSlices request{.file = {ino},
                     .as = who.as,
                     .range = {0, mode.read ? kSmallWriteBytesMax : 0},
                     .rights = (mode.read ? R_OK : 0u) | (mode.write ? W_OK : 0u),
                     .mount = common_.session.id(),
                     .packs = true,
                     .codes = true,
                     .frames = true};
  if (mode.executes) claims_.add(request.as, {Deed::use, ino, X_OK});
  const Instant asked = common_.bus.now();
  Result<SliceList> list = DFS_AWAIT(ask_by_path(who, {ino}, request));
  // With --squash-root, the heads have checked the right to read. A program needs another one.
  if (list.code() == Code::denied && mode.executes && who.as.named && request.as.claims.empty()) {
    request.rights = X_OK;
    list = DFS_AWAIT(ask_by_path(who, {ino}, request));
  }
  // The file lost its name after the kernel had found it. It counts as opened before that.
  HandlePointer keeper;
  if (!list && is_stale(list.error()) && common_.attributes.find(ino) != nullptr) {
    keeper = handle_of(node, who.as, {false, false});
    list = DFS_AWAIT(keeper->file().ask(request));
  }
  if (!list) co_return list.error();
  learn(list->info, {list->freshness.applied, asked});
  const FilePointer open = find_file(ino);
  // After ESTALE the kernel looks up the name, and gets the node of the present content.
  if (open && open->pages.node() != node) co_return posix_error(ESTALE);
  if (mode.write) common_.unreported.note_writer(ino);
  who.as.permit = std::move(list->permit);
  HandlePointer handle = handle_of(node, std::move(who.as), mode);
  handle->file().slices.learn(0, std::move(*list));
  co_return std::move(handle);
}

Task<Result<HandlePointer>> FileSystem::open(Who who, Node node, OpenMode mode) {
  DFS_AWAIT_VALUE(HandlePointer handle, open_node(std::move(who), node, mode));
  MountedFile& file = handle->file();
  // Appends may lie in the kernel's pages, at another place than the log will give them.
  if (mode.read && file.commits.appends()) DFS_AWAIT(file.commits.flush());
  DFS_AWAIT(file.settle());
  if (file.writers > 0 || !long_caches_.is_lent(file.committed()))
    common_.kernel.drop_attributes(node);
  co_return std::move(handle);
}

// It must not wait for the kernel's pages: the kernel writes none of them during a truncation.
Task<Result<void>> FileSystem::truncate(Who who, Node node, uint64_t size) {
  if (common_.heads.once.was_applied(cause_of(who.call, CallStep::edit))) co_return Result<void>();
  DFS_AWAIT_VALUE(const HandlePointer handle, open_node(who, node, {false, true}));
  const bool trusted = handle->file().pages.trusted;
  const Result<void> resized = DFS_AWAIT(handle->edit(Edit::resize, {size, 0}, who.call));
  // No open of the kernel has dropped older pages.
  if (!trusted && handle->file().handles == 1) handle->file().pages.trusted = false;
  co_return resized;
}

// Another machine has made the file after the kernel missed it. The kernel takes the file for a new
// one and checks no rights. So the heads check them. ESTALE leaves all other cases to the kernel.
Task<Result<CreatedFile>> FileSystem::open_taken(Who who, At at, OpenMode mode, bool truncates) {
  const Instant asked = common_.bus.now();
  DFS_AWAIT_VALUE(const StatReply found, common_.heads.ask(LookUp{at, who.as}));
  const InodeView view = learn(found.info, as_of(found.freshness, asked));
  if (view.info.type != FileType::file) co_return posix_error(ESTALE);
  if (who.as.named && view.info.uid != who.as.uid) {  // protected_regular in proc(5)
    DFS_AWAIT_VALUE(const InodeView directory, present_attributes(who, at.in));
    if ((directory.info.mode & S_ISVTX) != 0) co_return posix_error(ESTALE);
  }
  who.as.checked = who.as.named;
  if (who.as.named) who.as.groups = common_.kernel.groups_of(who.pid);
  Result<HandlePointer> handle = DFS_AWAIT(open(who, view.node, mode));
  if (handle.code() == Code::denied && who.as.named) co_return posix_error(ESTALE);
  if (!handle) co_return handle.error();
  if (truncates) {
    DFS_AWAIT_OK(truncate(who, view.node, 0));
    who.as.checked = false;
    if (who.as.uid != 0) DFS_AWAIT_OK(drop_set_id(who, view.info.ino));
    (*handle)->file().pages.drop();
    DFS_AWAIT((*handle)->file().settle());
  }
  const InodeView now{(*handle)->file().attributes(), view.node};
  co_return CreatedFile{with_name(now, at.in, at.path.substr(1)), std::move(*handle)};
}

Task<Result<CreatedFile>> FileSystem::create(Who who, MakeInode request, OpenMode mode,
                                             IfTaken if_taken) {
  request.unfinished = mode.write;
  request.as.origin = common_.session.origin();
  while (true) {
    request.mount = common_.session.id();
    const Instant asked = common_.bus.now();
    Result<InodesChanged> reply = DFS_AWAIT(make_inode(who, request));
    if (reply.code() == Code::fenced) {
      DFS_AWAIT_OK(common_.session.replace(request.mount));
      continue;
    }
    if (reply.code() == Code::exists && if_taken != IfTaken::fail) {
      Result<CreatedFile> taken =
          DFS_AWAIT(open_taken(who, request.at, mode, if_taken == IfTaken::truncate));
      if (taken.code() == Code::not_found) continue;
      co_return std::move(taken);
    }
    if (!reply) co_return reply.error();
    InodeView view = learn(*reply, asked);
    request.as.permit = std::move(reply->permit);
    HandlePointer handle = handle_of(view.node, request.as, mode);
    if (request.nameless) {
      kernel_names_.add(view.info.ino);
    } else {
      view = with_name(view, request.at.in, request.at.path.substr(1));
      handle->note_creation();
    }
    MountedFile& file = handle->file();
    if (request.nameless) file.note_kept(request.mount);
    file.commits.amend(1);
    file.slices.learn(0, {{.version = 1}, UINT64_MAX});
    co_return CreatedFile{view, std::move(handle)};
  }
}

}  // namespace dfs::mount
