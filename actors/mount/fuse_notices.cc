// What the mount tells the kernel without a request. A notice fails if the kernel does not have the
// inode or the name, which is just as good.
#include <sys/uio.h>

#include <array>

#include "actors/mount/fuse_call.h"
#include "actors/mount/processes.h"

namespace dfs::mount {

namespace {

// A notice may wait for a read, and the read needs the pool too. A notice about a name may wait for
// a call that waits for a notice about pages.
constexpr size_t kPageNoticesMax = 2;
constexpr size_t kAppendNoticesMax = 1;
constexpr size_t kNameNoticesMax = 1;
constexpr Duration kNoticePause = std::chrono::milliseconds(1);
constexpr int kLooksAtProgramMax = 1000;

// The function of libfuse for this has other arguments in each version. A kernel that does not know
// the flag ignores it.
void send_expiry(fuse_session* session, uint64_t directory, std::string name) {
  fuse_notify_inval_entry_out entry{directory, static_cast<uint32_t>(name.size()),
                                    FUSE_EXPIRE_ONLY};
  fuse_out_header header{0, FUSE_NOTIFY_INVAL_ENTRY, 0};
  header.len = static_cast<uint32_t>(sizeof header + sizeof entry + name.size() + 1);
  const std::array<iovec, 3> parts = {
      {{&header, sizeof header}, {&entry, sizeof entry}, {name.data(), name.size() + 1}}};
  [[maybe_unused]] const ssize_t sent = ::writev(fuse_session_fd(session), parts.data(), 3);
}

std::function<void(fuse_session*)> dropping(Node node, FileRange range) {
  return [node, range](fuse_session* session) {
    fuse_lowlevel_notify_inval_inode(session, node, static_cast<off_t>(range.offset),
                                     static_cast<off_t>(range.length));
  };
}

}  // namespace

// It runs on the pool, because it may wait for a request that this thread must answer.
Task<void> FuseDevice::notify(size_t& running, size_t limit,
                              std::function<void(fuse_session*)> notice) {
  while (session_) {
    if (running < limit) {
      ++running;
      const Result<void> ran =
          DFS_AWAIT(run(bus_, [session = session_, notice] { notice(session.get()); }));
      --running;
      if (ran) break;
    }
    DFS_AWAIT(sleep(bus_, kNoticePause));
  }
}

void FuseDevice::drop_attributes(Node node) {
  if (session_) fuse_lowlevel_notify_inval_inode(session_.get(), id_of(node), -1, 0);
}

Task<void> FuseDevice::drop_pages(Node node, FileRange range) {
  return notify(page_notices_, kPageNoticesMax, dropping(node, range));
}

Task<void> FuseDevice::drop_appended(Node node, FileRange range) {
  return notify(append_notices_, kAppendNoticesMax, dropping(node, range));
}

// No notice sets the size. But the kernel raises it for a store behind the end, before it copies
// the bytes. A real byte would overwrite what a program has just stored into a mapping, and an
// empty store has no effect. So this byte has no address, and the notice ends with EFAULT.
Task<void> FuseDevice::grow(Node node, uint64_t size) {
  return notify(page_notices_, kPageNoticesMax, [node, size](fuse_session* session) {
    fuse_notify_store_out store{node, size - 1, 1, 0};
    fuse_out_header header{sizeof header + sizeof store + 1, FUSE_NOTIFY_STORE, 0};
    const std::array<iovec, 3> parts = {
        {{&header, sizeof header}, {&store, sizeof store}, {nullptr, 1}}};
    [[maybe_unused]] const ssize_t sent = ::writev(fuse_session_fd(session), parts.data(), 3);
  });
}

Task<void> FuseDevice::expire_names(std::vector<CachedName> names) {
  for (CachedName& name : names) name.directory = id_of(name.directory);
  return notify(name_notices_, kNameNoticesMax, [names = std::move(names)](fuse_session* session) {
    for (const CachedName& name : names) send_expiry(session, name.directory, name.name);
  });
}

Task<void> FuseDevice::drop_name(CachedName name) {
  name.directory = id_of(name.directory);
  return notify(name_notices_, kNameNoticesMax, [name = std::move(name)](fuse_session* session) {
    fuse_lowlevel_notify_inval_entry(session, name.directory, name.name.c_str(), name.name.size());
  });
}

void FuseDevice::drop_listing(Ino directory) {
  if (!dropping_listings_.insert(directory).second) return;
  system.common().background.spawn(drop_listing_now(directory));
}

Task<void> FuseDevice::drop_listing_now(Ino directory) {
  DFS_AWAIT(drop_pages(id_of(directory), {}));
  dropping_listings_.erase(directory);
}

Task<SystemCall> FuseDevice::call_of(uint32_t pid, Trail trail) {
  const auto call = std::make_shared<std::optional<SystemCall>>();
  for (int looks = 0; looks < kLooksAtProgramMax; ++looks) {
    (void)DFS_AWAIT(run(bus_, [call, pid, trail] { *call = call_of_program(pid, trail); }));
    if (*call) break;
    DFS_AWAIT(sleep(bus_, kNoticePause));
  }
  co_return call->value_or(SystemCall::unknown);
}

std::vector<uint32_t> FuseDevice::groups_of(uint32_t pid) {
  return groups_of_program(pid);
}

Credentials FuseDevice::credentials_of(uint32_t pid, uint32_t uid, uint32_t owner) {
  return credentials_of_program(pid, uid, owner);
}

}  // namespace dfs::mount
