#include "actors/table/rocks_files.h"

#include <fcntl.h>
#include <rocksdb/env.h>
#include <rocksdb/file_system.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <condition_variable>
#include <cstring>
#include <mutex>

namespace dfs {

namespace {

using rocksdb::IODebugContext;
using rocksdb::IOOptions;
using rocksdb::IOStatus;
using rocksdb::Slice;

constexpr auto kLookAgain = std::chrono::milliseconds(100);
constexpr auto kMoment = std::chrono::milliseconds(1);
constexpr uint64_t kManifestBytes = 1 << 20;

IOStatus status_of(int number, const std::string& path) {
  const char* const why = std::strerror(number);
  if (number == ENOSPC || number == EDQUOT) return IOStatus::NoSpace(path, why);
  if (number == ENOENT) return IOStatus::PathNotFound(path, why);
  return IOStatus::IOError(path, why);
}

// Who waits for space, and what went wrong; shared by all files.
class Patience {
 public:
  explicit Patience(std::string directory) : directory_(std::move(directory)) {}

  void set(bool patient) {
    const std::scoped_lock lock(mutex_);
    patient_ = patient;
    changed_.notify_all();
  }
  bool waits() const {
    const std::scoped_lock lock(mutex_);
    return waiting_ > 0;
  }
  void pause() {
    std::unique_lock lock(mutex_);
    changed_.wait_for(lock, kMoment);
  }
  // Copies are written elsewhere, and fail like any other file.
  bool covers(const std::string& path) const { return path.starts_with(directory_); }

  // Repeats `act`, which returns an errno, until it finds space or must not wait for it.
  template <class Act>
  int until_there_is_room(const std::string& path, const Act& act) {
    int outcome = act();
    if (outcome != ENOSPC && outcome != EDQUOT) return outcome;
    std::unique_lock lock(mutex_);
    ++waiting_;
    while ((outcome == ENOSPC || outcome == EDQUOT) && patient_ && covers(path)) {
      changed_.wait_for(lock, kLookAgain);
      lock.unlock();
      outcome = act();
      lock.lock();
    }
    --waiting_;
    return outcome;
  }

  void failed(int number, const std::string& path) {
    const std::scoped_lock lock(mutex_);
    if (failure_) return;
    const bool full = number == ENOSPC || number == EDQUOT;
    failure_ = Error{full ? Code::no_space : Code::io_error,
                     "cannot write " + path + ": " + std::strerror(number)};
  }
  std::optional<Error> failure() const {
    const std::scoped_lock lock(mutex_);
    return failure_;
  }

 private:
  const std::string directory_;
  mutable std::mutex mutex_;
  std::condition_variable changed_;
  bool patient_ = false;
  int waiting_ = 0;
  std::optional<Error> failure_;
};

bool holds_rows(const std::string& path) {
  return path.ends_with(".sst") || path.ends_with(".blob");
}

bool is_manifest(const std::string& path) {
  return path.contains("/MANIFEST-");
}

// A file of rows keeps to itself that a write failed, since RocksDB goes on writing to it. The
// manifest, which would take the file over, fails then.
class WritableFile : public rocksdb::FSWritableFile {
 public:
  WritableFile(std::string path, int number, std::shared_ptr<Patience> patience)
      : path_(std::move(path)), number_(number), patience_(std::move(patience)) {}
  ~WritableFile() override {
    if (number_ >= 0) (void)end();
  }

  using FSWritableFile::Append;
  using FSWritableFile::PositionedAppend;

  IOStatus Append(const Slice& data, const IOOptions&, IODebugContext*) override {
    if (spoilt_) return IOStatus::OK();
    if (is_manifest(path_) && patience_->covers(path_) && patience_->failure()) {
      return status_of(EIO, path_);
    }
    const int outcome =
        patience_->until_there_is_room(path_, [&] { return write(data.data(), data.size()); });
    if (outcome != 0) return failed(outcome);
    size_ += data.size();
    return IOStatus::OK();
  }
  IOStatus Append(const Slice& data, const IOOptions& options, const rocksdb::DataVerificationInfo&,
                  IODebugContext* debug) override {
    return Append(data, options, debug);
  }
  IOStatus Truncate(uint64_t size, const IOOptions&, IODebugContext*) override {
    if (::ftruncate(number_, static_cast<off_t>(size)) != 0) return failed(errno);
    size_ = size;
    return IOStatus::OK();
  }
  IOStatus Flush(const IOOptions&, IODebugContext*) override { return IOStatus::OK(); }
  IOStatus Sync(const IOOptions&, IODebugContext*) override {
    if (spoilt_ || ::fdatasync(number_) == 0) return IOStatus::OK();
    return failed(errno);
  }
  IOStatus Fsync(const IOOptions&, IODebugContext*) override {
    if (spoilt_ || ::fsync(number_) == 0) return IOStatus::OK();
    return failed(errno);
  }
  IOStatus RangeSync(uint64_t offset, uint64_t bytes, const IOOptions&, IODebugContext*) override {
    // Only begins to write early; Sync() finds out whether it worked.
    (void)::sync_file_range(number_, static_cast<off_t>(offset), static_cast<off_t>(bytes),
                            SYNC_FILE_RANGE_WRITE);
    return IOStatus::OK();
  }
  IOStatus Close(const IOOptions&, IODebugContext*) override { return end(); }
  bool IsSyncThreadSafe() const override { return true; }
  uint64_t GetFileSize(const IOOptions&, IODebugContext*) override { return size_; }

  // Of the errno's kind. Where the file system cannot reserve, writes may wait in the middle.
  int reserve(uint64_t bytes) {
    reserved_ = bytes;
    if (bytes == 0) return 0;
    const int done = ::fallocate(number_, FALLOC_FL_KEEP_SIZE, 0, static_cast<off_t>(bytes));
    return done == 0 || errno == EOPNOTSUPP ? 0 : errno;
  }

 private:
  int write(const char* data, size_t size) const {
    for (size_t done = 0; done < size;) {
      const ssize_t put =
          ::pwrite(number_, data + done, size - done, static_cast<off_t>(size_ + done));
      if (put < 0 && errno == EINTR) continue;
      if (put <= 0) return put < 0 ? errno : EIO;
      done += static_cast<size_t>(put);
    }
    return 0;
  }

  IOStatus failed(int number) {
    if (!patience_->covers(path_)) return status_of(number, path_);
    patience_->failed(number, path_);
    spoilt_ = holds_rows(path_);
    return spoilt_ ? IOStatus::OK() : status_of(number, path_);
  }

  // What was reserved and not used is given back: by some file systems for the one, by others for
  // the other.
  IOStatus end() {
    if (reserved_ > size_) {
      const auto size = static_cast<off_t>(size_);
      (void)!::ftruncate(number_, size);
      (void)::fallocate(number_, FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, size,
                        static_cast<off_t>(reserved_) - size);
    }
    const bool closed = ::close(std::exchange(number_, -1)) == 0;
    return closed || spoilt_ ? IOStatus::OK() : failed(errno);
  }

  const std::string path_;
  int number_;
  const std::shared_ptr<Patience> patience_;
  uint64_t size_ = 0;
  uint64_t reserved_ = 0;
  bool spoilt_ = false;
};

class FileSystem : public rocksdb::FileSystemWrapper {
 public:
  FileSystem(std::shared_ptr<Patience> patience, uint64_t file_bytes, uint64_t log_bytes)
      : FileSystemWrapper(rocksdb::FileSystem::Default()),
        patience_(std::move(patience)),
        file_bytes_(file_bytes),
        log_bytes_(log_bytes) {}

  const char* Name() const override { return "zdfs"; }

  IOStatus NewWritableFile(const std::string& path, const rocksdb::FileOptions&,
                           std::unique_ptr<rocksdb::FSWritableFile>* file,
                           IODebugContext*) override {
    const uint64_t reserved = holds_rows(path)         ? file_bytes_
                              : path.ends_with(".log") ? log_bytes_
                              : is_manifest(path)      ? kManifestBytes
                                                       : 0;
    const int outcome = patience_->until_there_is_room(path, [&] {
      const int number = ::open(path.c_str(), O_CREAT | O_TRUNC | O_WRONLY | O_CLOEXEC, 0644);
      if (number < 0) return errno;
      auto made = std::make_unique<WritableFile>(path, number, patience_);
      if (const int full = made->reserve(reserved); full != 0) {
        made.reset();
        (void)::unlink(path.c_str());
        return full;
      }
      *file = std::move(made);
      return 0;
    });
    return outcome == 0 ? IOStatus::OK() : status_of(outcome, path);
  }

 private:
  const std::shared_ptr<Patience> patience_;
  const uint64_t file_bytes_;
  const uint64_t log_bytes_;
};

}  // namespace

struct RocksFiles::Impl {
  std::shared_ptr<Patience> patience;
  std::unique_ptr<rocksdb::Env> env;
};

RocksFiles::RocksFiles(std::string directory, uint64_t file_bytes, uint64_t log_bytes)
    : impl_(std::make_unique<Impl>()) {
  impl_->patience = std::make_shared<Patience>(std::move(directory));
  impl_->env = rocksdb::NewCompositeEnv(
      std::make_shared<FileSystem>(impl_->patience, file_bytes, log_bytes));
}

RocksFiles::~RocksFiles() = default;

rocksdb::Env* RocksFiles::env() const {
  return impl_->env.get();
}

void RocksFiles::begin() {
  impl_->patience->set(true);
}

void RocksFiles::end() {
  impl_->patience->set(false);
}

bool RocksFiles::waits() const {
  return impl_->patience->waits();
}

void RocksFiles::pause() const {
  impl_->patience->pause();
}

std::optional<Error> RocksFiles::failure() const {
  return impl_->patience->failure();
}

}  // namespace dfs
