#include "cli/local/ticket_store.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <tuple>

#include "broker/head_book.h"
#include "broker/whole_file.h"

namespace dfs::cli {

namespace {

namespace fs = std::filesystem;

constexpr const char* kSuffix = ".ticket";

Error failed(const std::string& what, const std::string& path, int why) {
  return Error{Code::local_io, "cannot " + what + " " + path + ": " + std::strerror(why)};
}

Result<StoredTicket> read_private(const std::string& path) {
  struct stat about {};
  if (::stat(path.c_str(), &about) != 0) return failed("read", path, errno);
  if ((about.st_mode & 077) != 0 || about.st_uid != ::geteuid()) {
    return Error{
        Code::local_io,
        path + " holds a ticket and can be used by others; remove it, or: chmod 600 " + path};
  }
  DFS_VALUE(const std::string bytes, read_whole_file(path));
  auto ticket = decode<StoredTicket>(bytes);
  if (!ticket) {
    return Error{Code::local_io, path + " is damaged; remove it and log in again"};
  }
  return ticket;
}

bool share_any(const std::vector<std::string>& some, const std::vector<std::string>& others) {
  return std::any_of(some.begin(), some.end(), [&](const std::string& one) {
    return std::find(others.begin(), others.end(), one) != others.end();
  });
}

}  // namespace

Result<void> write_private(const std::string& path, const std::string& content) {
  const std::string fresh = path + ".new";
  (void)::unlink(fresh.c_str());
  const int file = ::open(fresh.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
  if (file < 0) return failed("write", fresh, errno);
  const ssize_t written = ::write(file, content.data(), content.size());
  const int why = errno;
  (void)::close(file);
  if (written != static_cast<ssize_t>(content.size())) return failed("write", fresh, why);
  if (::rename(fresh.c_str(), path.c_str()) != 0) return failed("write", path, errno);
  return {};
}

std::string TicketStore::default_directory() {
  return user_state_directory();
}

std::string TicketStore::path_of(const std::string& cluster) const {
  return directory_ + "/" + cluster + kSuffix;
}

Result<void> TicketStore::save(const StoredTicket& ticket) const {
  if (directory_.empty()) {
    return {Code::local_io, "there is no place for the ticket; set HOME or XDG_STATE_HOME"};
  }
  if (ticket.cluster.empty() || ticket.cluster.find('/') != std::string::npos) {
    return {Code::malformed, "the ticket names no cluster"};
  }
  std::error_code error;
  fs::create_directories(fs::path(directory_).parent_path(), error);
  if (::mkdir(directory_.c_str(), 0700) != 0 && errno != EEXIST) {
    return failed("make", directory_, errno);
  }
  return write_private(path_of(ticket.cluster), encode(ticket));
}

Result<std::optional<StoredTicket>> TicketStore::find(const std::vector<std::string>& brokers,
                                                      const std::vector<std::string>& keys) const {
  const auto rank = [&](const StoredTicket& ticket) {
    return std::tuple(share_any(ticket.cluster_keys, keys), share_any(ticket.brokers, brokers),
                      ticket.got_ms);
  };
  std::optional<StoredTicket> newest;
  std::error_code error;
  if (directory_.empty()) return newest;
  for (const auto& file : fs::directory_iterator(directory_, error)) {
    if (file.path().extension() != kSuffix) continue;
    auto ticket = read_private(file.path().string());
    if (!ticket) return ticket.error();
    if (!share_any(ticket->brokers, brokers) && !share_any(ticket->cluster_keys, keys)) continue;
    if (!newest || rank(*newest) < rank(*ticket)) newest = std::move(*ticket);
  }
  return newest;
}

Result<void> TicketStore::remove(const std::string& cluster) const {
  const std::string path = path_of(cluster);
  if (::unlink(path.c_str()) != 0 && errno != ENOENT) return failed("remove", path, errno);
  return {};
}

}  // namespace dfs::cli
