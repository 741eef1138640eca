// A mount, as the calls of a kernel see it. It runs on the thread of a Client, over any Bus.
//
// The caller may destroy the flow of a call at any time. Accepted writes and releases of locks then
// go on in the background. The session and attributes are in file_system.cc, names in
// names.cc, the opening of files in opening.cc, barriers and the end in settling.cc, extended
// attributes in xattrs.cc, losses in forgetting.cc, the start of a successor in takeover.cc, and
// the help for echoes in foreign_changes.cc.
#pragma once

#include <map>
#include <memory>
#include <set>

#include "actors/mount/claims.h"
#include "actors/mount/directories.h"
#include "actors/mount/file_handle.h"
#include "actors/mount/free_room.h"
#include "actors/mount/idleness.h"
#include "actors/mount/long_caches.h"
#include "actors/mount/name_checks.h"

namespace dfs::mount {

struct InodeView {
  InodeInfo info;
  Node node = 0;
  Duration lasts{};       // how long the kernel may keep the attributes
  Duration name_lasts{};  // and the name, if the view comes with one
};

struct CreatedFile {
  InodeView view;
  HandlePointer handle;
};

// By the kernel's numbers for them.
struct InheritedHandles {
  std::map<uint64_t, HandlePointer> files;
  std::map<uint64_t, std::unique_ptr<DirectoryReader>> directories;
};

// What open(2) does if the name of a new file is taken.
enum class IfTaken : uint8_t { fail, open, truncate };

// In a personal mount, the local user and the user of the ticket swap their numbers.
struct IdSwap {
  uint32_t local = 0;
  uint32_t remote = 0;
  uint32_t operator()(uint32_t id) const {
    return id == local ? remote : id == remote ? local : id;
  }
};

class FileSystem {
 public:
  FileSystem(Client& client, Kernel& kernel, MountSettings settings);
  ~FileSystem();  // after all handles

  Task<Result<void>> start();
  // A successor calls these two in place of start(). The first reads the notebook. The second
  // finishes the predecessor's requests, and calls `ready` when calls may come.
  InheritedHandles inherit(uint32_t restarts);
  void take_over(std::function<void()> ready);
  // Commits all writes and ends the session. After the patience, it saves what is left on the local
  // disk, and fails.
  Task<Result<void>> stop();
  // fsync(2) of a directory: it commits the writes to all open files, and the queue.
  Task<Result<void>> sync_directory(Ino directory);
  // Sends at once what closed files and the queue still have, and queues nothing for a while.
  void drain();
  bool is_settled() const;                    // nothing of that is left
  std::vector<std::string> troubles() const;  // why changes wait
  MountCommon& common() { return common_; }
  Ino root() const { return common_.session.opened().root.ino; }

  // Calls by path fail with ESTALE if the kernel followed a name that leads elsewhere now
  // (name_checks.h). Each InodeView with a name counts as given to the kernel.
  Task<Result<InodeView>> look_up(Who who, Ino directory, std::string name);
  // For a file handle of open_by_handle_at(2): the inode itself, or its directory.
  Task<Result<InodeView>> look_up_node(Who who, Node node, bool parent);
  void forget(Node node, uint64_t answers) { kernel_names_.forget(ino_in(node), answers); }
  Task<Result<InodeView>> make(Who who, MakeInode request);
  Task<Result<InodeView>> link(Who who, Ino ino, At at);
  Task<Result<void>> remove(Who who, At at, bool directory);
  Task<Result<void>> move(Who who, MoveName request);

  Task<Result<InodeView>> attributes(Who who, Node node);
  // For stat(2): the same, once mappings reach up to that size. A truncation must not call it.
  Task<Result<InodeView>> settled_attributes(Who who, Node node, bool for_read);
  // While the heads are away: the last answer about a directory. An exact mount has none.
  std::optional<InodeView> last_attributes(Ino directory);
  std::optional<InodeView> last_named(Ino directory, const std::string& name);
  std::optional<InodeView> last_look_up(Ino directory, const std::string& name);  // for the kernel
  // The file has no names any more. After this, attributes() can tell the kernel so.
  Task<void> expire_names_of(Ino ino) { return checks_.expire_names_of(ino); }
  Task<Result<void>> check_access(Who who, Ino ino, uint32_t rights);
  Task<Result<RoomReply>> room(Who who, Ino ino);
  // ENOSPC if the pool or a quota cannot take so many more bytes now.
  Task<Result<void>> check_room(Who who, Ino ino, uint64_t bytes);
  Task<Result<InodeView>> change(Who who, ChangeInode request);
  // Before a write, a truncation or a change of the owner.
  Task<Result<void>> drop_set_id(Who who, Ino ino, CallStep step = CallStep::set_id);
  // For a change without fields. That of chown(2) with -1 for owner and group drops the bits too.
  Task<Result<void>> prepare_empty_change(Who who, Ino ino);

  Task<Result<std::unique_ptr<DirectoryReader>>> open_directory(Who who, Ino ino);
  // The attributes that came with an entry, if they are still good.
  std::optional<InodeView> view_of(Ino directory, const DirectoryPage& page,
                                   const ListEntry& entry);
  Ino parent_of(Ino directory) const;
  Trail trail_of(Ino directory, std::string name) const {
    return kernel_names_.trail_of(directory, std::move(name));
  }

  Task<Result<HandlePointer>> open(Who who, Node node, OpenMode mode);
  Task<Result<CreatedFile>> create(Who who, MakeInode request, OpenMode mode, IfTaken if_taken);
  Task<Result<void>> truncate(Who who, Node node, uint64_t size);

  // Access lists are the attributes system.posix_acl_*, in the kernel's format.
  Task<Result<std::string>> get_xattr(Who who, Ino ino, std::string name);
  Task<Result<std::string>> list_xattrs(Who who, Ino ino);  // each name ends with NUL
  Task<Result<void>> set_xattr(Who who, ChangeXattr request);

  // For echoes. Another client has changed the inode with that log entry.
  void outdate(Ino ino, LogIndex changed);
  Task<void> hear_of(InodeInfo info, LogIndex index);
  // With `links` 0 if it has surely ended; without attributes if the mount knows none.
  Task<InodeInfo> last_state_of(Ino ino);
  std::vector<Node> take_earlier_nodes(Ino ino);
  Task<Result<InodeView>> view_for_echo(Node node);  // of any age
  Caller owner_of(Ino ino);
  KernelNames& kernel_names() { return kernel_names_; }
  // A program has changed this name, with that log entry or a later one.
  std::function<void(const At&, LogIndex)> on_named;
  // The kernel gets a name of a directory that it did not have, as of that log entry.
  std::function<void(const CachedName&, LogIndex)> on_found;

  bool is_open(Ino ino) const { return files_.contains(ino); }
  size_t open_files() const { return files_.size(); }
  bool is_away() const;  // the heads do not answer

  IdSwap uids;
  IdSwap gids;

 private:
  using FilePointer = std::shared_ptr<MountedFile>;

  // The kernel judges the set-gid bit and chgrp(1) by a group that may be old (present_groups.cc).
  Task<Result<void>> check_present_group(Who who, ChangeInode& request);
  Task<void> check_present_group(Who who, MakeInode& request);
  // About an inode that may be open, and then may have lost its name or its rights.
  template <Request R>
  Task<Result<typename R::Reply>> ask_about(Ino ino, R request) {
    const FilePointer file = find_file(ino);
    if (!file) co_return DFS_AWAIT(common_.heads.ask(std::move(request)));
    request.as.permit = file->permit_of(request.as);
    co_return DFS_AWAIT(file->ask(std::move(request)));
  }
  // A change that would fail the second time applies once for its call.
  template <Request R>
  Task<Result<typename R::Reply>> ask_for(Cause call, Ino about, R request) {
    if constexpr (requires { common_.heads.ask(request, call); }) {
      const FilePointer file = find_file(about);
      if (!file) return common_.heads.ask(std::move(request), call);
      request.as.permit = file->permit_of(request.as);
      return file->ask(std::move(request), call);
    } else {
      return ask_about(about, std::move(request));
    }
  }
  // For a call by path. `about` is for ask_about(); 0: none.
  template <Request R>
  Task<Result<typename R::Reply>> ask_by_path(Who who, Subjects subjects, R request,
                                              Ino about = 0) {
    const uint32_t pid = who.pid;
    const FilePointer file = find_file(subjects.inode);
    if (file && file->commits.holds_attributes()) DFS_AWAIT(file->commits.flush());
    if (subjects.names.empty() && checks_.tries_again(pid))
      DFS_AWAIT(checks_.expire_spared(pid, subjects.inode));
    request.as.cached = checks_.way_of(pid, subjects);
    claims_.add_to(request);
    while (true) {
      // A signal or the patience may end the call here, and the heads may still apply it.
      for (const At& at : subjects.names) kernel_names_.set_in_doubt(at, true);
      Result<typename R::Reply> reply = DFS_AWAIT(ask_for(who.call, about, request));
      for (const At& at : subjects.names)
        kernel_names_.set_in_doubt(at, is_retryable(reply.code()));
      if (!reply && claims_.deserves_retry(pid, request.as, reply.error())) continue;
      if constexpr (requires { reply->receipt; }) {
        for (const At& at : subjects.names) {
          if (reply && on_named) on_named(at, reply->receipt.index);
        }
      }
      if (reply || !names_are_outdated(reply.error())) {
        checks_.call_ended(pid);
        co_return reply;
      }
      listings_.forget();
      DFS_AWAIT_VALUE(request.as.cached,
                      checks_.judge(pid, subjects, request.as.cached, reply.error()));
    }
  }
  // For a call that may come by path or by descriptor.
  Subjects path_or_descriptor(Ino ino, bool is_change = true);

  InodeView learn(const InodeInfo& info, AsOf as_of);
  InodeView learn(const InodesChanged& changed, Instant asked);
  InodeView view_of(KnownInode& known);
  Task<Result<InodeView>> present_attributes(Who who, Ino ino);
  bool may_last_long(const InodeView& view) const;
  std::optional<InodeView> hold_back(const Who& who, ChangeInode request);
  void note_size(const InodeView& view);
  InodeView with_name(InodeView view, Ino directory, const std::string& name);
  Task<Result<StatReply>> ask_name(Who who, Ino directory, std::string name);
  Task<Result<void>> check_may_list_root(Who who);
  Task<Result<InodesChanged>> make_inode(Who who, MakeInode request);
  Task<Result<void>> commit_before_naming(Ino ino);
  Task<void> note_victim(Who who, At at);
  Task<Result<void>> set_acl(Who who, ChangeXattr request);

  FilePointer find_file(Ino ino) const;
  HandlePointer handle_of(Node node, Caller as, OpenMode mode);
  Task<Result<HandlePointer>> open_node(Who who, Node node, OpenMode mode);
  Task<Result<CreatedFile>> open_taken(Who who, At at, OpenMode mode, bool truncates);
  void retire_if_unused(const FilePointer& file);
  Task<void> release_kept(MountId mount, Ino ino, Note note);
  Task<void> tick();
  void note_loss(Ino ino, bool spoils);
  void end_session();
  Task<void> collect_late_pages(FilePointer file);
  void forget_everything();
  Task<void> renew();
  Task<Result<Duration>> renew_once();
  Task<void> refresh(FilePointer file, bool unnamed);

  void inherit_files();
  std::map<uint64_t, HandlePointer> inherit_handles();
  std::map<uint64_t, std::unique_ptr<DirectoryReader>> inherit_directories();
  Task<void> catch_up(std::function<void()> ready);
  Task<void> keep_session_alive();
  struct Looking;
  Task<void> look_at_each(Looking& looking);
  Task<void> look_at_inherited(Ino ino, Caller as);

  MountCommon common_;
  NamesAhead listings_{common_};
  KernelNames kernel_names_{common_.bus, &common_.session.notebook};
  NameChecks checks_{common_, kernel_names_};
  Claims claims_{common_, kernel_names_};
  LongCaches long_caches_{common_, kernel_names_};
  FileLocks locks_{common_};
  std::map<Ino, FilePointer> files_;
  std::set<Ino> refreshing_;
  std::map<Ino, Caller> inherited_directories_;
  FreeRoom room_{common_};
  Instant renewed_;
  Ino next_renewed_ = 0;
  Idleness idleness_{common_.bus.now()};
  TaskScope timers_;
  TaskScope renewals_;
};

}  // namespace dfs::mount
