// What the mount tells the kernel without a request. A notice fails if the kernel does not have the
// inode or the name, which is just as good.
#include <sys/uio.h>

#include <array>

#include "actors/mount/fuse_call.h"

namespace dfs::mount {

namespace {

// A notice about pages may wait for a read or a write of its file. That write may wait for a notice
// about its append. A notice about a name may wait for any call in its directory.
enum LaneKind : uint8_t { kPagesOfFile, kAppendsOfFile, kNamesInDirectory };

// The function of libfuse for this has other arguments in each version. A kernel that does not know
// the flag ignores it.
void send_expiry(fuse_session* session, uint64_t directory, std::string name) {
  constexpr uint32_t kExpireOnly = 1;  // FUSE_EXPIRE_ONLY, which older kernel headers lack
  fuse_notify_inval_entry_out entry{directory, static_cast<uint32_t>(name.size()), kExpireOnly};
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

Task<void> run_in(LaneThreads& threads, LaneThreads::LaneId lane, std::function<void()> work) {
  Completion<bool> ended;
  threads.start(lane, std::move(work), [fire = ended.fire()] { fire(true); });
  [[maybe_unused]] const bool done = co_await ended;
}

}  // namespace

Task<void> FuseDevice::notify(LaneThreads::LaneId lane, std::function<void(fuse_session*)> notice) {
  if (!session_) co_return;
  DFS_AWAIT(run_in(notices_, lane, [session = session_, notice] { notice(session.get()); }));
}

void FuseDevice::drop_attributes(Node node) {
  if (session_) fuse_lowlevel_notify_inval_inode(session_.get(), id_of(node), -1, 0);
}

Task<void> FuseDevice::drop_pages(Node node, FileRange range) {
  return notify({kPagesOfFile, node}, dropping(node, range));
}

Task<void> FuseDevice::drop_appended(Node node, FileRange range) {
  return notify({kAppendsOfFile, node}, dropping(node, range));
}

// No notice sets the size. But the kernel raises it for a store behind the end, before it copies
// the bytes. A real byte would overwrite what a program has just stored into a mapping, and an
// empty store has no effect. So this byte has no address, and the notice ends with EFAULT.
Task<void> FuseDevice::grow(Node node, uint64_t size) {
  return notify({kPagesOfFile, node}, [node, size](fuse_session* session) {
    fuse_notify_store_out store{node, size - 1, 1, 0};
    fuse_out_header header{sizeof header + sizeof store + 1, FUSE_NOTIFY_STORE, 0};
    const std::array<iovec, 3> parts = {
        {{&header, sizeof header}, {&store, sizeof store}, {nullptr, 1}}};
    [[maybe_unused]] const ssize_t sent = ::writev(fuse_session_fd(session), parts.data(), 3);
  });
}

Task<void> FuseDevice::expire_names(std::vector<CachedName> names) {
  if (!session_ || names.empty()) co_return;
  std::map<uint64_t, std::vector<std::string>> by_directory;
  for (CachedName& name : names)
    by_directory[id_of(name.directory)].push_back(std::move(name.name));
  Completion<bool> ended;
  const auto count = [left = std::make_shared<size_t>(by_directory.size()), fire = ended.fire()] {
    if (--*left == 0) fire(true);
  };
  for (const auto& each : by_directory) {
    const auto expire = [session = session_, each] {
      for (const std::string& name : each.second) send_expiry(session.get(), each.first, name);
    };
    notices_.start({kNamesInDirectory, each.first}, expire, count);
  }
  [[maybe_unused]] const bool done = co_await ended;
}

Task<void> FuseDevice::drop_name(CachedName name) {
  name.directory = id_of(name.directory);
  return notify({kNamesInDirectory, name.directory}, [name](fuse_session* session) {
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

}  // namespace dfs::mount
