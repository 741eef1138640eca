#include "cli/mount/mount_point.h"

#include <fcntl.h>
#include <poll.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include <array>
#include <cstring>
#include <iostream>
#include <ranges>

#include "cli/local/mount_table.h"
#include "cli/terminal/programs.h"

namespace dfs::cli {

namespace {

struct KernelRequest {
  std::string source;
  std::string directory;
  uint64_t flags = 0;
  std::string more = {};  // options of FUSE, each after a comma
  std::vector<std::string> labels = {};
  bool takes_echoes = false;  // only the mount is read-only, and not its file system

  std::string all_options() const {
    std::string all = more;
    for (const std::string& label : labels) all += "," + label;
    return all;
  }
};

// For a remount of the type fuse.zdfs, mount(8) runs mount.fuse.zdfs, or else mount.fuse, which
// fails. A machine that has only mount.zdfs gets a type for which mount(8) needs no helper.
std::string subtype_here() {
  const bool lacks_helper =
      ::access("/sbin/mount.zdfs", X_OK) == 0 && ::access("/sbin/mount.fuse.zdfs", X_OK) != 0;
  return lacks_helper ? "mount.zdfs" : "zdfs";
}

// It asks no FUSE process, so it also works before a mount answers. 0 if it fails.
dev_t device_behind(const Descriptor& place) {
  struct statx found {};
  if (::statx(place.get(), "", AT_EMPTY_PATH | AT_STATX_DONT_SYNC, 0, &found) != 0) return 0;
  return makedev(found.stx_dev_major, found.stx_dev_minor);
}

Descriptor open_place(const std::string& directory) {
  return Descriptor(::open(directory.c_str(), O_PATH | O_NOFOLLOW | O_CLOEXEC));
}

// Returns the first line that it has printed as an error.
Result<std::string> run_fusermount(std::vector<std::string> words,
                                   const std::map<std::string, std::string>& variables = {}) {
  words.insert(words.begin(), "fusermount3");
  const Descriptor errors(::memfd_create("fusermount3", MFD_CLOEXEC));
  const Descriptor own_errors(::fcntl(STDERR_FILENO, F_DUPFD_CLOEXEC, 0));
  if (own_errors.is_open()) ::dup2(errors.get(), STDERR_FILENO);
  const Result<pid_t> child = start_program(words, variables);
  ::dup2(own_errors.get(), STDERR_FILENO);
  if (!child) return child.error();
  wait_for_program(*child, [] { return false; });
  std::array<char, 1024> text{};
  [[maybe_unused]] const ssize_t size = ::pread(errors.get(), text.data(), text.size() - 1, 0);
  return std::string(text.data(), std::strcspn(text.data(), "\n"));
}

// fusermount3 3.14 does not know nosymfollow, for example.
std::string remedy_for(const std::string& complaint) {
  if (complaint.contains("unknown option")) {
    return "this fusermount3 cannot set that option for a user; leave it out, or mount as root";
  }
  if (complaint.contains("allow_other")) {
    return "to let others in, /etc/fuse.conf needs user_allow_other";
  }
  return "a user needs /dev/fuse, fusermount3 (package fuse3) and the right to write to the "
         "directory";
}

Descriptor receive_descriptor(int socket) {
  char byte = 0;
  iovec data{&byte, 1};
  alignas(cmsghdr) std::array<char, CMSG_SPACE(sizeof(int))> control{};
  msghdr message{nullptr, 0, &data, 1, control.data(), control.size(), 0};
  if (::recvmsg(socket, &message, MSG_DONTWAIT | MSG_CMSG_CLOEXEC) <= 0) return Descriptor();
  const cmsghdr* const header = CMSG_FIRSTHDR(&message);
  if (header == nullptr || header->cmsg_type != SCM_RIGHTS) return Descriptor();
  int descriptor = -1;
  std::memcpy(&descriptor, CMSG_DATA(header), sizeof descriptor);
  return Descriptor(descriptor);
}

std::string options_for_fusermount(const KernelRequest& request) {
  constexpr std::array<std::pair<uint64_t, const char*>, 5> kWords = {
      {{MS_RDONLY, ",ro"},
       {MS_NOEXEC, ",noexec"},
       {MS_SYNCHRONOUS, ",sync"},
       {MS_DIRSYNC, ",dirsync"},
       {MS_NOSYMFOLLOW, ",nosymfollow"}}};
  std::string options = "noatime,subtype=" + subtype_here() + request.all_options();
  for (const auto& [flag, word] : kWords) options += (request.flags & flag) != 0 ? word : "";
  if ((request.flags & MS_NOSUID) == 0) options += ",suid";
  if ((request.flags & MS_NODEV) == 0) options += ",dev";
  options += ",fsname=";
  for (const char letter : request.source) {
    if (letter == ',' || letter == '\\') options += '\\';
    options += letter;
  }
  return options;
}

// fusermount3 mounts, and sends the descriptor through the socket that _FUSE_COMMFD names.
Result<Descriptor> mount_as_user(const KernelRequest& request) {
  std::array<int, 2> ends{};
  if (::socketpair(AF_UNIX, SOCK_STREAM, 0, ends.data()) != 0) {
    return local_error("cannot mount", request.directory, errno);
  }
  const Descriptor ours(ends[0]);
  const Descriptor theirs(ends[1]);
  const Result<std::string> said =
      run_fusermount({"-o", options_for_fusermount(request), "--", request.directory},
                     {{"_FUSE_COMMFD", std::to_string(theirs.get())}});
  const std::string complaint = said ? *said : said.error().text;
  Descriptor connection = receive_descriptor(ours.get());
  if (!connection.is_open()) {
    return Error{Code::local_io, "cannot mount " + request.directory + ": " + complaint + "; " +
                                     remedy_for(complaint)};
  }
  if (!complaint.empty()) std::cerr << complaint << std::endl;  // a warning
  return connection;
}

// mount(2) would make the file system read-only too. A second call for the mount alone would come
// too late for the copies that other namespaces have got meanwhile.
bool mount_only_read_only(const KernelRequest& request, const std::string& data) {
  const Descriptor context(::fsopen("fuse", FSOPEN_CLOEXEC));
  std::vector<std::string> options = request.labels;
  for (std::string& label : options) std::erase(label, '"');
  options.append_range(std::array{"source=" + request.source, "subtype=" + subtype_here()});
  for (const auto each : std::views::split(data, ',')) options.emplace_back(std::string_view(each));
  for (const std::string& option : options) {
    const size_t sign = option.find('=');
    const char* const value = sign == option.npos ? nullptr : option.c_str() + sign + 1;
    if (::fsconfig(context.get(), value != nullptr ? FSCONFIG_SET_STRING : FSCONFIG_SET_FLAG,
                   option.substr(0, sign).c_str(), value, 0) != 0) {
      return false;
    }
  }
  if (::fsconfig(context.get(), FSCONFIG_CMD_CREATE, nullptr, nullptr, 0) != 0) return false;
  constexpr std::array<std::pair<uint64_t, unsigned>, 4> kAttributes = {
      {{MS_NOSUID, MOUNT_ATTR_NOSUID},
       {MS_NODEV, MOUNT_ATTR_NODEV},
       {MS_NOEXEC, MOUNT_ATTR_NOEXEC},
       {MS_NOSYMFOLLOW, MOUNT_ATTR_NOSYMFOLLOW}}};
  unsigned attributes = MOUNT_ATTR_RDONLY | MOUNT_ATTR_NOATIME;
  for (const auto& [flag, each] : kAttributes) attributes |= (request.flags & flag) != 0 ? each : 0;
  const Descriptor made(::fsmount(context.get(), FSMOUNT_CLOEXEC, attributes));
  return made.is_open() && ::move_mount(made.get(), "", AT_FDCWD, request.directory.c_str(),
                                        MOVE_MOUNT_F_EMPTY_PATH) == 0;
}

Result<Descriptor> mount_connection(const KernelRequest& request) {
  Descriptor connection(::open("/dev/fuse", O_RDWR | O_CLOEXEC));
  if (!connection.is_open()) {
    return Error{Code::local_io, std::string("cannot open /dev/fuse: ") + std::strerror(errno) +
                                     "; a mount needs this device (modprobe fuse)"};
  }
  const std::string data = "fd=" + std::to_string(connection.get()) +
                           ",rootmode=40000,user_id=" + std::to_string(::getuid()) +
                           ",group_id=" + std::to_string(::getgid());
  if (request.takes_echoes) {
    if (mount_only_read_only(request, data + request.more)) return connection;
    return local_error("the kernel does not mount", request.directory, errno);
  }
  const std::string type = "fuse." + subtype_here();
  if (::mount(request.source.c_str(), request.directory.c_str(), type.c_str(), request.flags,
              (data + request.all_options()).c_str()) == 0) {
    return connection;
  }
  if (errno == EPERM) return mount_as_user(request);
  return local_error("the kernel does not mount", request.directory, errno);
}

}  // namespace

mount::Attachment MountPoint::attachment() {
  return {options_.checks_rights(), options_.allow_root && !options_.allow_other,
          [this](const mount::MountTerms& terms) { return attach(terms); },
          [this] { return uint64_t{device_}; }};
}

void MountPoint::inherit(Descriptor connection, dev_t device) {
  connection_ = std::move(connection);
  device_ = device;
  is_inherited_ = true;
}

Result<int> MountPoint::attach(const mount::MountTerms& terms) {
  if (is_inherited_) return connection_.is_open() ? copy_of_connection() : -1;
  if (!terms.serves_all_users && options_.allow_other && (options_.flags & MS_NOSUID) == 0) {
    return Error{Code::usage,
                 "with allow_other and suid, other users could make programs that run as you; "
                 "leave out suid, or mount as root with a token --for-others"};
  }
  KernelRequest request{kSourceMark + path_, directory_, options_.flags};
  if (terms.read_only) request.flags |= MS_RDONLY;
  // No other user ever gets in without the checks of the kernel.
  if (terms.serves_all_users || options_.checks_rights()) request.more += ",default_permissions";
  if (terms.serves_all_users || options_.lets_others_in()) request.more += ",allow_other";
  request.labels = options_.labels;
  const bool is_read_only = (request.flags & MS_RDONLY) != 0;
  if (terms.has_echoes && ::geteuid() != 0 && (is_read_only || options_.checks_rights())) {
    return Error{Code::usage,
                 "only root can have notify on a mount that is read-only, or has allow_other, "
                 "allow_root or default_permissions; leave one out, or mount as root"};
  }
  request.takes_echoes = terms.has_echoes && is_read_only;
  DFS_VALUE(connection_, mount_connection(request));
  device_ = device_behind(open_place(directory_));
  return copy_of_connection();
}

Result<int> MountPoint::copy_of_connection() const {
  const int copy = ::fcntl(connection_.get(), F_DUPFD_CLOEXEC, 0);
  if (copy < 0) return local_error("cannot use", "/dev/fuse", errno);
  return copy;
}

bool MountPoint::is_connected() const {
  pollfd polled{connection_.get(), 0, 0};
  return connection_.is_open() && ::poll(&polled, 1, 0) == 0;
}

// The order matters. While the connection lives, no other mount can have had its number.
void MountPoint::detach() {
  const Descriptor place = open_place(directory_);
  const bool is_own = device_ != 0 && device_behind(place) == device_ && is_connected();
  const bool is_in_proc = ::access("/proc/self/fd", F_OK) == 0;
  const std::string held = is_in_proc ? "/proc/self/fd/" + std::to_string(place.get()) : directory_;
  if (is_own && ::umount2(held.c_str(), MNT_DETACH) != 0 && errno == EPERM) {
    (void)run_fusermount({"-uzq", "--", directory_});
  }
  connection_ = Descriptor();
}

std::string MountPoint::device() const {
  return std::to_string(major(device_)) + ":" + std::to_string(minor(device_));
}

Descriptor MountPoint::open_abort_file() const {
  const std::string name = "/sys/fs/fuse/connections/" + std::to_string(minor(device_)) + "/abort";
  Descriptor file(::open(name.c_str(), O_WRONLY | O_CLOEXEC));
  return is_connected() ? std::move(file) : Descriptor();
}

Result<void> remount(const std::string& directory, const KernelOptions& options) {
  const std::optional<LocalMount> mounted = mount_at(directory);
  const uint64_t before = (mounted && mounted->suid ? 0 : uint64_t{MS_NOSUID}) |
                          (mounted && mounted->dev ? 0 : uint64_t{MS_NODEV});
  const uint64_t kept = kDistrustFlags & ~options.named;
  const uint64_t flags = (options.flags & ~kept) | (before & kept);
  if (::mount(nullptr, directory.c_str(), nullptr, MS_REMOUNT | flags, nullptr) == 0) return {};
  const int number = errno;
  Error error = local_error("cannot remount", directory, number);
  if (number == EPERM) error.text += "; only root may, so unmount and mount again";
  if (number == EBUSY) error.text += "; end the programs that write there (fuser -vm)";
  return error;
}

}  // namespace dfs::cli
