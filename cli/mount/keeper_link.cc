#include "cli/mount/keeper_link.h"

#include <fcntl.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

#include <array>
#include <cstring>

namespace dfs::cli {

namespace {
constexpr size_t kSaidBytesMax = 128 * 1024;
using Control = std::array<char, CMSG_SPACE(sizeof(int))>;
}  // namespace

void say(int socket, Word word, std::string_view text, int descriptor) {
  std::array<iovec, 2> parts = {{{&word, 1}, {const_cast<char*>(text.data()), text.size()}}};
  alignas(cmsghdr) Control control{};
  msghdr message{nullptr, 0, parts.data(), parts.size(), nullptr, 0, 0};
  if (descriptor >= 0) {
    const cmsghdr header{CMSG_LEN(sizeof descriptor), SOL_SOCKET, SCM_RIGHTS};
    std::memcpy(control.data(), &header, sizeof header);
    std::memcpy(&control[CMSG_LEN(0)], &descriptor, sizeof descriptor);
    message.msg_control = control.data();
    message.msg_controllen = control.size();
  }
  ::sendmsg(socket, &message, MSG_DONTWAIT | MSG_NOSIGNAL);
}

std::optional<Said> hear(int socket) {
  Said said{{}, std::string(kSaidBytesMax, '\0'), Descriptor()};
  std::array<iovec, 2> parts = {{{&said.word, 1}, {said.text.data(), said.text.size()}}};
  alignas(cmsghdr) Control control{};
  msghdr message{nullptr, 0, parts.data(), parts.size(), control.data(), control.size(), 0};
  const ssize_t size = ::recvmsg(socket, &message, MSG_CMSG_CLOEXEC);
  if (size <= 0) return std::nullopt;
  said.text.resize(static_cast<size_t>(size) - 1);
  const cmsghdr* const header = CMSG_FIRSTHDR(&message);
  if (header != nullptr && header->cmsg_type == SCM_RIGHTS) {
    int descriptor = -1;
    std::memcpy(&descriptor, CMSG_DATA(header), sizeof descriptor);
    said.descriptor = Descriptor(descriptor);
  }
  return said;
}

std::string stamp_of(const std::string& path) {
  struct stat file {};
  if (::stat(path.c_str(), &file) != 0) return {};
  return std::to_string(file.st_ino) + " " + std::to_string(file.st_ctim.tv_sec) + "." +
         std::to_string(file.st_ctim.tv_nsec);
}

sigset_t ending_signals(bool foreground) {
  sigset_t ending;
  sigemptyset(&ending);
  for (const int number : {SIGINT, SIGTERM}) sigaddset(&ending, number);
  if (foreground) sigaddset(&ending, SIGHUP);
  return ending;
}

void leave_terminal() {
  const int null = ::open("/dev/null", O_RDWR);
  for (const int descriptor : {STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO})
    ::dup2(null, descriptor);
  if (null > STDERR_FILENO) ::close(null);
  ::setsid();
  [[maybe_unused]] const int moved = ::chdir("/");
}

}  // namespace dfs::cli
