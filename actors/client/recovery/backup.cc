#include "actors/client/recovery/backup.h"

#include <filesystem>

#include "actors/client/ask.h"

namespace dfs {

namespace {

constexpr Duration kPartPause = std::chrono::milliseconds(2);
constexpr Duration kCheckPause = std::chrono::milliseconds(100);

class BackupFile {
 public:
  BackupFile(std::shared_ptr<Disk> disk, std::string path, uint64_t id)
      : disk_(std::move(disk)),
        path_(std::move(path)),
        unfinished_(path_ + "." + std::to_string(id % 1'000'000) + ".part") {}
  ~BackupFile() {
    if (file_) (void)disk_->remove(unfinished_);
  }
  BackupFile(const BackupFile&) = delete;
  BackupFile& operator=(const BackupFile&) = delete;

  Result<void> write(uint64_t offset, const Payload& bytes, bool last) {
    if (!file_) {
      DFS_VALUE(file_, disk_->open(unfinished_, {.create = true}));
    }
    DFS_CHECK(file_->write_at(offset, bytes.data(), bytes.size()));
    if (!last) return {};
    DFS_CHECK(file_->sync());
    DFS_CHECK(disk_->rename(unfinished_, path_));
    file_.reset();
    const std::string directory = std::filesystem::path(path_).parent_path();
    return disk_->sync_directory(directory.empty() ? "." : directory);
  }

 private:
  const std::shared_ptr<Disk> disk_;
  const std::string path_;
  const std::string unfinished_;
  std::unique_ptr<File> file_;
};

}  // namespace

Task<Result<Payload>> BackupReader::next() {
  while (true) {
    DFS_AWAIT_VALUE(const Answer<ReadBackup> part, client_.calls().ask("monitor", request_));
    if (part.message.ready) {
      ++request_.part;
      ended_ = part.message.last;
      read_ = {part.message.index, part.message.time_ms, read_.bytes + part.payload.size()};
      co_return part.payload;
    }
    DFS_AWAIT(sleep(client_.bus(), kPartPause));
  }
}

Task<Result<SavedBackup>> save_backup(Client& client, std::shared_ptr<Disk> disk,
                                      std::string path) {
  BackupReader reader(client);
  const auto file = std::make_shared<BackupFile>(std::move(disk), path, reader.id());
  const auto written = std::make_shared<Result<void>>();
  while (!reader.ended()) {
    const uint64_t offset = reader.read().bytes;
    DFS_AWAIT_VALUE(const Payload part, reader.next());
    const bool last = reader.ended();
    DFS_AWAIT_OK(run(client.bus(), [file, written, offset, part, last] {
      *written = file->write(offset, part, last);
    }));
    if (!*written) co_return Error{Code::local_io, written->error().text};
  }
  co_return reader.read();
}

Task<Result<ArchiveCheck>> check_archive(Client& client) {
  const CheckArchive request{client.bus().random()};
  while (true) {
    DFS_AWAIT_VALUE(ArchiveCheck check, ask_monitor(client, request));
    if (check.done) co_return check;
    DFS_AWAIT(sleep(client.bus(), kCheckPause));
  }
}

}  // namespace dfs
