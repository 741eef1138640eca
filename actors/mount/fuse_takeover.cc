// A FuseDevice continues the connection of a predecessor. The calls wait until the FileSystem has
// caught up with the heads.
#include "actors/mount/fuse_call.h"
#include "actors/mount/status/mount_status.h"

namespace dfs::mount {

namespace {

const fuse_in_header& header_of(std::span<const char> message) {
  return *reinterpret_cast<const fuse_in_header*>(message.data());
}

// dfsctl mount list, df(1) and umount(8) work while the cluster is away.
bool needs_no_takeover(std::span<const char> message) {
  const fuse_in_header& header = header_of(message);
  switch (header.opcode) {
    case FUSE_GETXATTR: {
      const std::string_view name(&message[sizeof header + sizeof(fuse_getxattr_in)]);
      return name == kStatusXattr || name == kDrainXattr;
    }
    case FUSE_GETATTR:
    case kStatxOpcode:
      return header.nodeid == FUSE_ROOT_ID;
    default:
      return header.opcode == FUSE_STATFS || header.opcode == FUSE_FORGET ||
             header.opcode == FUSE_BATCH_FORGET;
  }
}

Answered wait_for(Signal& signal) {
  DFS_AWAIT(signal.wait());
  co_return Result<void>();
}

}  // namespace

void FuseDevice::inherit() {
  if (!past.is_whole_mount()) {
    InheritedHandles handles = system.inherit(keeping_.restarts);
    for (auto& [number, handle] : handles.files) files[number] = std::move(handle);
    directories = std::move(handles.directories);
  }
  late_calls_.inherit();
  past.inherit();
  past_handles.inherit();
  takes_over_ = true;
}

void FuseDevice::take_over() {
  if (session_) {
    std::string greeting(kernel_calls_.greeting());
    is_mute_ = true;  // the kernel has the answer already
    begin(greeting);
    is_mute_ = false;
    kernel_calls_.repeat_last_answer(descriptor_);
    for (const uint64_t id : kernel_calls_.waiting()) repeat(id);
  }
  const auto go_on = [this] {
    takes_over_ = false;
    taken_over_.notify();
    for (const uint64_t id : std::exchange(held_back_, {})) repeat(id);
    if (follower && session_) follower->start();
  };
  past.is_whole_mount() ? go_on() : system.take_over(go_on);
}

void FuseDevice::repeat(uint64_t id) {
  std::string message(kernel_calls_.message_of(id));
  if (session_ && !message.empty()) serve(message);
}

bool FuseDevice::hold_back(std::span<const char> message) {
  if (!takes_over_ || needs_no_takeover(message)) return false;
  const fuse_in_header& header = header_of(message);
  const uint64_t id = header.unique;
  held_back_.push_back(id);
  const bool has_waiter = header.opcode != FUSE_RELEASE && header.opcode != FUSE_RELEASEDIR &&
                          header.opcode != FUSE_INTERRUPT;
  if (has_waiter) {
    const auto fail = [this, id](int error) { refuse(id, error); };
    calls.start(id, {"takeover", header.pid, ino_in(node_of(header.nodeid)), fail, header.uid},
                wait_for(taken_over_));
  }
  return true;
}

}  // namespace dfs::mount
