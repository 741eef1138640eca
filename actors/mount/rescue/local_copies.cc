#include "actors/mount/rescue/local_copies.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cstdlib>
#include <filesystem>

#include "actors/client/descriptor.h"

namespace dfs::mount {

namespace {

constexpr const char* kLastResort = "/var/tmp";
constexpr Duration kPoolPause = std::chrono::milliseconds(10);
constexpr int kPoolTriesMax = 1000;

Error local_failure(const std::string& path) {
  return {Code::local_io, path + ": " + std::generic_category().message(errno)};
}

bool write_pieces(int file, const RangeMap<Payload>& bytes) {
  for (const auto& [offset, piece] : bytes.all()) {
    for (size_t done = 0; done < piece.size();) {
      const ssize_t written = ::pwrite(file, piece.data() + done, piece.size() - done,
                                       static_cast<off_t>(offset + done));
      if (written <= 0) return false;
      done += static_cast<size_t>(written);
    }
  }
  return true;
}

bool sync_folder(const std::string& path) {
  const Descriptor folder(::open(path.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  return folder.is_open() && ::fsync(folder.get()) == 0;
}

// The writer gets the folder last. So root never writes where a user could have put a link.
Result<std::string> write_copy_in(const std::string& directory, const LocalCopy& copy,
                                  int64_t time_ms) {
  std::error_code ignored;
  if (std::filesystem::create_directories(directory, ignored)) ::chmod(directory.c_str(), 0755);
  std::string folder = directory + "/zdfs-XXXXXX";
  if (::mkdtemp(folder.data()) == nullptr) return local_failure(directory);
  const std::string path = folder + "/" + name_of_copy(copy.path, copy.is_whole, time_ms, 0);
  const Descriptor file(::open(path.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600));
  if (!file.is_open() || !write_pieces(file.get(), copy.bytes) || ::fsync(file.get()) != 0 ||
      !sync_folder(folder) || !sync_folder(directory)) {
    const Error error = local_failure(path);
    std::filesystem::remove_all(folder, ignored);
    return error;
  }
  // A copy that stays root's is better than none.
  [[maybe_unused]] const bool is_given = copy.as.named &&
                                         ::fchown(file.get(), copy.as.uid, copy.as.gid) == 0 &&
                                         ::chown(folder.c_str(), copy.as.uid, copy.as.gid) == 0;
  return path;
}

}  // namespace

Task<Result<std::string>> write_local_copy(Bus& bus, std::string directory, LocalCopy copy) {
  const auto place = std::make_shared<Result<std::string>>(Code::busy, "all threads are in use");
  const std::function<void()> work = [place, directory = std::move(directory),
                                      copy = std::move(copy), now = bus.wall_ms()] {
    if (!directory.empty()) *place = write_copy_in(directory, copy, now);
    if (!*place) *place = write_copy_in(kLastResort, copy, now);
  };
  for (int tries = 0; tries < kPoolTriesMax; ++tries) {
    const Result<void> ran = DFS_AWAIT(run(bus, work));
    if (ran) break;
    DFS_AWAIT(sleep(bus, kPoolPause));
  }
  co_return *place;
}

}  // namespace dfs::mount
