// Connects a FileSystem to the kernel. Only the files fuse_* know libfuse.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "actors/mount/attachment.h"
#include "actors/mount/change_follower.h"
#include "actors/mount/echo_threads.h"
#include "actors/mount/file_system.h"
#include "actors/mount/kept/kernel_calls.h"
#include "actors/mount/lane_threads.h"
#include "actors/mount/late_calls.h"
#include "actors/mount/past_handles.h"
#include "actors/mount/waiting_calls.h"
#include "broker/watching.h"

struct fuse_session;

namespace dfs::mount {

// Lives on the thread of the client. /dev/fuse lies in the client's poll loop.
class FuseDevice : public Kernel {
 public:
  // `unmounted` is called when the kernel has ended the connection.
  FuseDevice(Client& client, Watching& watching, MountSettings settings, Keeping keeping,
             std::function<void()> unmounted);
  ~FuseDevice() override;

  Task<Result<void>> mount(Attachment attachment);
  // Ends the connection, and commits what is left. It unmounts nothing.
  Task<Result<void>> stop();

  // These are in fuse_notices.cc.
  void drop_attributes(Node node) override;
  Task<void> drop_pages(Node node, FileRange range) override;
  Task<void> drop_appended(Node node, FileRange range) override;
  Task<void> grow(Node node, uint64_t size) override;
  Task<void> expire_names(std::vector<CachedName> names) override;
  Task<void> drop_name(CachedName name) override;
  void drop_listing(Ino directory) override;
  // These are in fuse_programs.cc.
  Task<SystemCall> call_of(uint32_t pid, Trail trail) override;
  Task<SystemCall> write_of(uint32_t pid, bool may_be_async) override;
  Task<CallEffect> effect_of(uint32_t pid);
  std::vector<uint32_t> groups_of(uint32_t pid) override;
  Credentials credentials_of(uint32_t pid, uint32_t uid, uint32_t owner) override;

  // The rest is for the calls (fuse_call.h).

  // The kernel calls the root 1, whichever directory that is.
  uint64_t id_of(Node node) const { return node == system.root() ? kRootIno : node; }
  Node node_of(uint64_t id) const { return id == kRootIno ? system.root() : id; }
  const char* message() const { return message_; }  // that is being received
  ssize_t answer(int descriptor, std::span<const iovec> parts);
  std::string status();

  // False: a personal mount. It acts as the user of the ticket, and the heads check rights.
  bool serves_all_users = false;
  bool kernel_checks_rights = false;
  FileSystem system;
  PastTree past{system};
  PastHandles past_handles{past, system.common()};
  // Both by the number of the call that opened them.
  std::map<uint64_t, std::shared_ptr<FileHandle>> files;
  std::map<uint64_t, std::unique_ptr<DirectoryReader>> directories;
  WaitingCalls calls;
  EchoThreads echoes;
  std::optional<ChangeFollower> follower;  // with `notify`
  uint32_t more_features = 0;              // for the answer to the kernel's first message

 private:
  Result<void> connect(const Attachment& attachment);
  void receive();
  void serve(std::span<char> message);
  void begin(std::span<char> message);
  void refuse(uint64_t id, int error);
  // In fuse_past.cc. The errno, or 0, for a request about the past that needs no flow.
  std::optional<int> plain_answer_in_past(std::span<const char> message) const;
  // In fuse_echo.cc. The same for a request of an echo, or about a phantom.
  std::optional<int> plain_answer_for_echo(std::span<const char> message);
  Task<void> mark_late_calls();  // in fuse_programs.cc
  // A program may still hold a hidden .snapshots that a real directory has replaced.
  void pass_to_real_directory(std::span<char> message) const;

  // These are in fuse_takeover.cc.
  void inherit();
  void take_over();
  bool hold_back(std::span<const char> message);
  void repeat(uint64_t id);

  Task<void> drop_listing_now(Ino directory);
  Task<void> notify(LaneThreads::LaneId lane, std::function<void(fuse_session*)> notice);

  Bus& bus_;
  Watching& watching_;
  const std::function<void()> unmounted_;
  std::shared_ptr<fuse_session> session_;  // shared with the threads of notices
  int descriptor_ = -1;                    // while it is watched
  const Keeping keeping_;
  KernelCalls kernel_calls_{system.common().session.notebook};
  LateCalls late_calls_{bus_, system.common().session};
  const char* message_ = nullptr;
  std::string message_copy_;
  bool takes_over_ = false;
  bool is_mute_ = false;
  std::vector<uint64_t> held_back_;  // until the end of the takeover
  Signal taken_over_;
  LaneThreads notices_{bus_, watching_};
  LaneThreads looks_{bus_, watching_};  // into /proc
  std::set<Ino> dropping_listings_;
};

}  // namespace dfs::mount
