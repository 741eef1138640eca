#include "actors/mount/echo_threads.h"

#include <fcntl.h>
#include <linux/openat2.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <mutex>

#include "actors/client/descriptor.h"

namespace dfs::mount {

namespace {

enum EchoLane : uint8_t { kOfEcho, kOfRest };

constexpr Duration kPlacePause = std::chrono::milliseconds(100);

// An echo must never reach another file system: there, it would be a real change.
Descriptor open_inside(const Descriptor& directory, const std::string& name, uint64_t flags) {
  const open_how how{flags | O_NOFOLLOW | O_CLOEXEC, 0,
                     RESOLVE_NO_XDEV | RESOLVE_NO_SYMLINKS | RESOLVE_BENEATH};
  return Descriptor(
      static_cast<int>(::syscall(SYS_openat2, directory.get(), name.c_str(), &how, sizeof how)));
}

// Root gets a copy of the mount. That takes echoes although the mount is read-only, has no other
// mounts in it, and does not make umount(8) fail.
Descriptor open_root(const std::string& mount_point, uint64_t device) {
  Descriptor root(::open(mount_point.c_str(), O_PATH | O_NOFOLLOW | O_CLOEXEC));
  struct statx found {};
  if (::statx(root.get(), "", AT_EMPTY_PATH | AT_STATX_DONT_SYNC, 0, &found) != 0 ||
      makedev(found.stx_dev_major, found.stx_dev_minor) != device) {
    return Descriptor();
  }
  Descriptor copy(::open_tree(root.get(), "", AT_EMPTY_PATH | OPEN_TREE_CLONE | OPEN_TREE_CLOEXEC));
  if (!copy.is_open()) return root;
  mount_attr writable{};
  writable.attr_clr = MOUNT_ATTR_RDONLY;
  ::mount_setattr(copy.get(), "", AT_EMPTY_PATH, &writable, sizeof writable);
  return copy;
}

struct EchoPlace {
  Descriptor directory;
  std::string name;

  Descriptor open(uint64_t flags) const { return open_inside(directory, name, flags); }
};

EchoPlace walk(const Descriptor& root, const EchoWay& way) {
  EchoPlace place{Descriptor(::fcntl(root.get(), F_DUPFD_CLOEXEC, 0)), "."};
  for (const CachedName& step : way) {
    if (&step != way.data()) place.directory = place.open(O_PATH | O_DIRECTORY);
    if (!place.directory.is_open()) break;
    place.name = step.name;
  }
  return place;
}

bool set_times(const EchoPlace& place, long accessed) {
  const Descriptor inode = place.open(O_PATH);
  const std::array<timespec, 2> times = {{{0, accessed}, {0, UTIME_NOW}}};
  return inode.is_open() && ::utimensat(inode.get(), "", times.data(), AT_EMPTY_PATH) == 0;
}

// The look-up brings a directory to its name. Inside of rename(2), the kernel could not do that.
bool move_name(const EchoPlace& from, const EchoPlace& to) {
  return to.directory.is_open() && from.open(O_PATH).is_open() &&
         ::renameat(from.directory.get(), from.name.c_str(), to.directory.get(), to.name.c_str()) ==
             0;
}

// False with errno.
bool make_call(const Descriptor& root, const Echo& echo) {
  const EchoPlace place = walk(root, echo.way);
  if (!place.directory.is_open()) return false;
  const int directory = place.directory.get();
  const char* const name = place.name.c_str();
  switch (echo.call) {
    case EchoCall::look:
      return place.open(O_PATH).is_open() || echo.way.back().ino == 0;
    case EchoCall::make:
      return (echo.is_directory ? ::mkdirat(directory, name, 0)
                                : ::mknodat(directory, name, S_IFREG, 0)) == 0;
    case EchoCall::write:
      return set_times(place, UTIME_OMIT);
    case EchoCall::close:
      return place.open(O_WRONLY | O_NONBLOCK).is_open();
    case EchoCall::touch:
      return set_times(place, UTIME_NOW);
    case EchoCall::remove:
      return ::unlinkat(directory, name, echo.is_directory ? AT_REMOVEDIR : 0) == 0;
    case EchoCall::move:
      return move_name(place, walk(root, echo.to));
  }
  return false;
}

}  // namespace

// The first echo that needs it opens it.
struct EchoThreads::Root {
  std::string mount_point;
  uint64_t device = 0;
  std::once_flag once = {};
  Descriptor descriptor = Descriptor();

  int perform(const Echo& echo) {
    std::call_once(once, [this] { descriptor = open_root(mount_point, device); });
    if (!descriptor.is_open()) return ENODEV;
    return make_call(descriptor, echo) ? 0 : errno;
  }
};

void EchoThreads::aim_at(std::string mount_point, uint64_t device) {
  mount_point_ = std::move(mount_point);
  device_ = device;
}

// The place of a predecessor's thread is free once that thread has ended.
std::optional<size_t> EchoThreads::free_place() {
  std::optional<size_t> free;
  for (size_t place = 0; place < running_.size(); ++place) {
    if (running_[place]) continue;
    const auto thread = static_cast<pid_t>(numbers_[place].load());
    if (thread != 0 && ::kill(thread, 0) != 0) numbers_[place] = 0;
    if (!free && numbers_[place] == 0) free = place;
  }
  return free;
}

Task<int> EchoThreads::perform(Echo echo) {
  std::optional<size_t> place;
  while (!(place = free_place())) DFS_AWAIT(sleep(bus_, kPlacePause));
  if (!root_) root_ = std::make_shared<Root>(mount_point_, device_);
  running_[*place] = Running{echo};
  const auto error = std::make_shared<int>(0);
  const auto work = [root = root_, echo, error, &number = numbers_[*place]] {
    number = static_cast<uint32_t>(::gettid());
    *error = root->perform(echo);
    number = 0;
  };
  Completion<int> ended;
  const Bus::TimerId timer = bus_.after(kEchoWaitMax, [fire = ended.fire()] { fire(ETIMEDOUT); });
  threads_.start({kOfEcho, *place}, work, [this, place, error, fire = ended.fire()] {
    running_[*place].reset();
    fire(*error);
  });
  const int outcome = co_await ended;
  bus_.cancel(timer);
  co_return outcome;
}

// The kernel takes some milliseconds to end the copy of a mount.
void EchoThreads::rest() {
  (void)free_place();
  if (!root_) return;
  const auto last = std::make_shared<std::shared_ptr<Root>>(std::move(root_));
  threads_.start(
      {kOfRest, 0}, [last] { last->reset(); }, [] {});
}

bool EchoThreads::has(uint32_t pid) const {
  return pid != 0 && std::ranges::any_of(numbers_, [&](const auto& each) { return each == pid; });
}

EchoThreads::Running* EchoThreads::running(uint32_t pid) {
  for (size_t place = 0; place < running_.size() && pid != 0; ++place) {
    if (numbers_[place] == pid && running_[place]) return &*running_[place];
  }
  return nullptr;
}

}  // namespace dfs::mount
