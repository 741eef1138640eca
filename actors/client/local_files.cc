#include "actors/client/local_files.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <cerrno>
#include <cstring>
#include <mutex>
#include <optional>

#include "actors/client/descriptor.h"

namespace dfs {

namespace {

constexpr uint64_t kReadAtOpenBytes = 64 * 1024;

bool same_times(const timespec& a, const timespec& b) {
  return a.tv_sec == b.tv_sec && a.tv_nsec == b.tv_nsec;
}

class FileSource : public Source {
 public:
  FileSource(Descriptor fd, std::string path, const struct stat& at_open, bool may_change)
      : fd_(std::move(fd)), path_(std::move(path)), at_open_(at_open), may_change_(may_change) {
    has_holes_ = static_cast<uint64_t>(at_open.st_blocks) * 512 < size();
  }

  uint64_t size() const override { return static_cast<uint64_t>(at_open_.st_size); }
  bool seekable() const override { return true; }
  // Whoever opens a small file has waited for the disk already.
  void read_ahead() {
    std::string bytes(size(), '\0');
    const Result<size_t> got = read(0, bytes.data(), bytes.size());
    if (got && *got == bytes.size() && unchanged()) content_ = std::move(bytes);
  }
  const std::string* content() const override { return content_ ? &*content_ : nullptr; }

  std::string identity() const override {
    const timespec& changed = at_open_.st_mtim;
    std::string text;
    for (const uint64_t number :
         {uint64_t{at_open_.st_dev}, uint64_t{at_open_.st_ino}, size(),
          static_cast<uint64_t>(changed.tv_sec), static_cast<uint64_t>(changed.tv_nsec)}) {
      text += std::to_string(number) + " ";
    }
    return text;
  }

  // Not beyond the size that was told, even if the file has grown.
  Result<size_t> read(uint64_t offset, void* out, size_t wanted) override {
    const auto length =
        static_cast<size_t>(std::min<uint64_t>(wanted, size() - std::min(offset, size())));
    if (!has_holes_ || !is_hole(offset, length)) {
      return read_at(fd_.get(), path_, offset, out, length);
    }
    std::memset(out, 0, length);
    return length;
  }

  Result<void> unchanged() override {
    if (may_change_) return {};
    struct stat now {};
    if (::fstat(fd_.get(), &now) != 0) return local_error("cannot stat", path_, errno);
    if (now.st_size == at_open_.st_size && same_times(now.st_mtim, at_open_.st_mtim)) return {};
    return {Code::local_changed,
            path_ + " was changed while it was read; nothing was stored, put it again"};
  }

 private:
  bool is_hole(uint64_t offset, size_t length) const {
    if (length == 0) return false;
    const off_t data = ::lseek(fd_.get(), static_cast<off_t>(offset), SEEK_DATA);
    if (data >= 0) return static_cast<uint64_t>(data) >= offset + length;
    // Nothing but a hole to the end, which may be another one by now.
    struct stat now {};
    return errno == ENXIO && ::fstat(fd_.get(), &now) == 0 &&
           static_cast<uint64_t>(now.st_size) >= offset + length;
  }

  Descriptor fd_;
  std::string path_;
  struct stat at_open_;
  bool may_change_;
  bool has_holes_ = false;
  std::optional<std::string> content_;
};

class StreamSource : public Source {
 public:
  StreamSource(int fd, std::string name) : fd_(fd), name_(std::move(name)) {}
  StreamSource(Descriptor owned, std::string name)
      : owned_(std::move(owned)), fd_(owned_.get()), name_(std::move(name)) {}

  uint64_t size() const override { return kUnknownSize; }
  bool seekable() const override { return false; }

  Result<size_t> read(uint64_t, void* out, size_t size) override {
    size_t done = 0;
    while (done < size) {
      const ssize_t got = ::read(fd_, static_cast<char*>(out) + done, size - done);
      if (got < 0 && errno == EINTR) continue;
      if (got < 0) return local_error("cannot read", name_, errno);
      if (got == 0) break;
      done += static_cast<size_t>(got);
    }
    return done;
  }

 private:
  Descriptor owned_;
  int fd_;
  std::string name_;
};

Result<void> write_all(int fd, const std::string& name, const void* data, size_t size,
                       const uint64_t* offset) {
  const char* bytes = static_cast<const char*>(data);
  size_t done = 0;
  while (done < size) {
    const ssize_t put = offset != nullptr ? ::pwrite(fd, bytes + done, size - done,
                                                     static_cast<off_t>(*offset + done))
                                          : ::write(fd, bytes + done, size - done);
    if (put < 0 && errno == EINTR) continue;
    if (put < 0) return local_error("cannot write", name, errno);
    done += static_cast<size_t>(put);
  }
  return {};
}

constexpr uint64_t kHoleBytes = 4096;

// How many of the bytes in front are zeros that a hole can stand for, or are none; `offset` is
// where they are in the file.
size_t run_length(const char* data, size_t size, uint64_t offset, bool zeros) {
  size_t at = 0;
  while (at < size) {
    const size_t step = std::min<size_t>(size - at, kHoleBytes - (offset + at) % kHoleBytes);
    const char* const piece = data + at;
    const bool whole = step == kHoleBytes;
    const bool zero = whole && piece[0] == 0 && std::memcmp(piece, piece + 1, step - 1) == 0;
    if (zero != zeros) break;
    at += step;
  }
  return at;
}

class StreamSink : public Sink {
 public:
  StreamSink(int fd, std::string name) : fd_(fd), name_(std::move(name)) {}
  explicit StreamSink(std::string path) : fd_(-1), name_(std::move(path)) {}

  bool seekable() const override { return false; }
  Result<void> prepare(uint64_t) override {
    if (fd_ >= 0) return {};
    // Without waiting for the reader of a named pipe; writes do wait for it.
    owned_ = Descriptor(::open(name_.c_str(), O_WRONLY | O_NONBLOCK | O_NOCTTY | O_CLOEXEC));
    fd_ = owned_.get();
    if (fd_ < 0 || ::fcntl(fd_, F_SETFL, O_WRONLY) != 0) {
      return local_error("cannot open", name_, errno);
    }
    return {};
  }
  Result<void> write(uint64_t, const void* data, size_t size) override {
    return write_all(fd_, name_, data, size, nullptr);
  }
  Result<void> finish() override { return {}; }

 private:
  Descriptor owned_;
  int fd_;
  std::string name_;
};

class FileSink : public Sink {
 public:
  FileSink(std::string path, FileSinkOptions options)
      : path_(std::move(path)), options_(std::move(options)) {}

  ~FileSink() override {
    if (!part_.empty() && !stays_) ::unlink(part_.c_str());
  }

  bool seekable() const override { return true; }

  Result<void> prepare(uint64_t size) override {
    struct stat target {};
    if (::stat(path_.c_str(), &target) == 0 && S_ISDIR(target.st_mode)) {
      return local_error("cannot write", path_, EISDIR);
    }
    DFS_CHECK(open_part());
    // No space is taken ahead: how much the holes leave free is not known yet.
    if (::ftruncate(fd_.get(), static_cast<off_t>(size)) != 0) {
      return local_error("cannot write", part_, errno);
    }
    return {};
  }

  void describe(const InodeInfo& info) override { about_ = info; }

  Result<void> write(uint64_t offset, const void* data, size_t size) override {
    const char* bytes = static_cast<const char*>(data);
    while (size > 0) {
      const size_t hole = run_length(bytes, size, offset, true);
      const size_t run = hole > 0 ? hole : run_length(bytes, size, offset, false);
      if (hole == 0 || !leave_hole(offset, hole)) {
        const std::lock_guard lock(writing_);
        DFS_CHECK(write_all(fd_.get(), part_, bytes, run, &offset));
      }
      bytes += run;
      offset += run;
      size -= run;
    }
    return {};
  }

  void keep(bool stays) override { stays_ = stays; }

  Result<size_t> read(uint64_t offset, void* out, size_t size) override {
    return read_at(fd_.get(), part_, offset, out, size);
  }

  // The page cache gives up what is clean and what nobody has mapped.
  Result<void> settle() override {
    if (::fsync(fd_.get()) != 0) return local_error("cannot sync", part_, errno);
    (void)::posix_fadvise(fd_.get(), 0, 0, POSIX_FADV_DONTNEED);
    return {};
  }

  Result<void> finish() override {
    DFS_CHECK(give_attributes());
    if (options_.sync && ::fsync(fd_.get()) != 0) return local_error("cannot sync", part_, errno);
    if (::rename(part_.c_str(), path_.c_str()) != 0) {
      return local_error("cannot rename " + part_ + " to", path_, errno);
    }
    part_.clear();
    return options_.sync ? sync_directory() : Result<void>();
  }

 private:
  // NAME.part, or NAME.zdfs-part, NAME.zdfs-part-1, … while others hold those. The lock tells a
  // writer at work from what a dead one left.
  Result<void> open_part() {
    constexpr int kWritersMax = 100;
    struct stat left {};
    const bool apart =
        options_.part == PartFile::apart || ::lstat(part_name(1).c_str(), &left) == 0;
    for (int i = apart ? 1 : 0; i < kWritersMax; ++i) {
      const std::string name = part_name(i);
      const bool only_new = i == 0 && options_.part == PartFile::if_free;
      auto opened = open_locked(name, 0600, only_new ? O_EXCL : 0);
      if (!opened && only_new && ::lstat(name.c_str(), &left) == 0) continue;
      if (!opened) return opened.error();
      if (!opened->is_open()) continue;
      part_ = name;
      fd_ = std::move(*opened);
      const bool refused = ::fchmod(fd_.get(), 0600) != 0;
      if (refused && errno != EPERM && errno != ENOTSUP && errno != ENOSYS) {
        return local_error("cannot set the mode of", part_, errno);
      }
      if (options_.resume || ::ftruncate(fd_.get(), 0) == 0) return {};
      return local_error("cannot write", part_, errno);
    }
    return {Code::local_io, "cannot write " + path_ + ": too many others write it at once"};
  }

  // False: there may be something else, which cannot be taken away.
  bool leave_hole(uint64_t offset, size_t size) const {
    if (!options_.resume) return true;
    return ::fallocate(fd_.get(), FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE,
                       static_cast<off_t>(offset), static_cast<off_t>(size)) == 0;
  }

  // As if what is replaced had been written to, unless its mode is to change.
  Result<void> give_attributes() {
    LocalAttributes wanted;
    if (options_.attributes && about_) wanted = options_.attributes(*about_);
    struct stat there {};
    const bool replaces = ::lstat(path_.c_str(), &there) == 0 && S_ISREG(there.st_mode);
    if (replaces && (!wanted.mode || wanted.mode_if_new)) {
      Unkept unread;
      LocalAttributes old = read_attributes(path_, there, true, unread);
      old.modified_ns = wanted.modified_ns;
      auto kept = set_attributes(fd_.get(), part_, old);
      return kept ? Result<void>() : Result<void>(kept.error());
    }
    if (!wanted.mode || (about_ && !about_->mode_known)) {
      wanted.mode = wanted.mode.value_or(0666) & usual_rights(directory());
    }
    auto given = set_attributes(fd_.get(), part_, wanted);
    if (!given) return given.error();
    if (options_.unkept) options_.unkept(*given);
    return {};
  }

  std::string directory() const {
    const size_t slash = path_.rfind('/');
    return slash == std::string::npos ? "." : path_.substr(0, slash + 1);
  }

  std::string part_name(int i) const {
    const std::string suffix = i == 0   ? ".part"
                               : i == 1 ? ".zdfs-part"
                                        : ".zdfs-part-" + std::to_string(i - 1);
    const size_t slash = path_.rfind('/');
    const size_t begin = slash == std::string::npos ? 0 : slash + 1;
    constexpr size_t kNameMax = 255;  // of the local file system
    return path_.substr(0, begin) + path_.substr(begin, kNameMax - suffix.size()) + suffix;
  }

  Result<void> sync_directory() const {
    const size_t slash = path_.rfind('/');
    const std::string directory = slash == std::string::npos ? "." : path_.substr(0, slash + 1);
    Descriptor fd(::open(directory.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
    if (fd.get() < 0 || ::fsync(fd.get()) != 0) return local_error("cannot sync", directory, errno);
    return {};
  }

  std::string path_;
  FileSinkOptions options_;
  std::optional<InodeInfo> about_;
  std::string part_;  // empty: nothing to remove
  std::atomic<bool> stays_ = false;
  Descriptor fd_;
  // The kernel admits one writer to a file, and lets the others spin. On this mutex they sleep.
  std::mutex writing_;
};

}  // namespace

// Files of /proc and the like have no size, and something to read. Some would wait for more.
static bool has_bytes(int fd) {
  const int flags = ::fcntl(fd, F_GETFL);
  (void)::fcntl(fd, F_SETFL, flags | O_NONBLOCK);
  char byte = 0;
  const bool has = ::pread(fd, &byte, 1, 0) > 0;
  (void)::fcntl(fd, F_SETFL, flags);
  return has;
}

Result<LocalSource> open_local(const std::string& path, SourceOptions options) {
  Descriptor fd(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
  if (fd.get() < 0) return local_error("cannot open", path, errno);
  struct stat info {};
  if (::fstat(fd.get(), &info) != 0) return local_error("cannot stat", path, errno);
  if (S_ISDIR(info.st_mode)) return local_error("cannot read", path, EISDIR);
  if (!S_ISREG(info.st_mode)) {
    return LocalSource{std::make_shared<StreamSource>(std::move(fd), path)};
  }
  LocalSource opened;
  opened.attributes = read_attributes(fd.get(), info, options.all_attributes, opened.unkept);
  opened.links = info.st_nlink;
  if (info.st_size == 0 && has_bytes(fd.get())) {
    opened.source = std::make_shared<StreamSource>(std::move(fd), path);
    return opened;
  }
  auto file = std::make_shared<FileSource>(std::move(fd), path, info, options.may_change);
  if (file->size() <= kReadAtOpenBytes) file->read_ahead();
  opened.source = std::move(file);
  return opened;
}

Result<std::shared_ptr<Source>> open_source(const std::string& path) {
  auto opened = open_local(path);
  if (!opened) return opened.error();
  return std::move(opened->source);
}

std::shared_ptr<Source> stream_source(int fd, std::string name) {
  return std::make_shared<StreamSource>(fd, std::move(name));
}

std::shared_ptr<Sink> file_sink(std::string path, FileSinkOptions options) {
  struct stat there {};
  if (::stat(path.c_str(), &there) == 0 && !S_ISREG(there.st_mode) && !S_ISDIR(there.st_mode)) {
    return std::make_shared<StreamSink>(std::move(path));
  }
  return std::make_shared<FileSink>(std::move(path), std::move(options));
}

std::shared_ptr<Sink> stream_sink(int fd, std::string name) {
  return std::make_shared<StreamSink>(fd, std::move(name));
}

}  // namespace dfs
