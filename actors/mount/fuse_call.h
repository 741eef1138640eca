// One request of the kernel. A call is a flow with the arguments that libfuse gives. It copies what
// they point to before it first waits. Then it answers, or returns an error.
#pragma once

#define FUSE_USE_VERSION 314
#include <fuse_lowlevel.h>
#include <linux/fuse.h>

#include <cstring>

#include "actors/mount/fuse_device.h"

namespace dfs::mount {

using Answered = Task<Result<void>>;

// FUSE_STATX of Linux 6.6, which libfuse 3.14 and the headers of Debian 12 do not know. Its
// argument begins like that of FUSE_GETATTR.
inline constexpr uint32_t kStatxOpcode = 52;

struct FuseCall {
  FuseCall(fuse_req_t its_request, fuse_ino_t its_node);

  Who who() const;
  At at(const char* name) const { return {ino, std::string("/") + name}; }
  FileHandle& handle(const fuse_file_info* file) const { return *device.files.at(file->fh); }
  // The kernel's own argument, for flags that libfuse 3.14 does not pass on.
  template <class Argument>
  Argument argument() const {
    Argument raw;
    std::memcpy(&raw, device.message() + sizeof(fuse_in_header), sizeof raw);
    return raw;
  }

  struct stat stat_of(const InodeInfo& info) const;
  fuse_entry_param entry_of(const InodeView& view) const;
  Result<void> answer(Result<void> outcome) const;
  Result<void> answer_entry(const Result<InodeView>& view) const;
  Result<void> answer_attributes(const InodeView& view) const;
  Result<void> answer_room(const RoomReply& room) const;
  // Of an extended attribute. With a size of 0 the program asks how much room it needs.
  Result<void> answer_value(const std::string& value, size_t size) const;
  Result<void> answer_bytes(std::vector<Payload> pieces) const;
  void start(const char* what, Answered flow) const;

  fuse_req_t request;
  FuseDevice& device;
  FileSystem& system;
  Node node;
  Ino ino;
  uint64_t id;
  bool is_statx;  // libfuse gets it as a getattr
};

// The answer to one read of a directory. "." and ".." have its first positions.
class DirectoryAnswer {
 public:
  DirectoryAnswer(const FuseCall& call, size_t size, off_t position)
      : call_(call), size_(size), position_(position) {}

  uint64_t first_entry() const { return std::max(position_, kDots) - kDots; }
  void add_dots(Ino own, Ino parent);
  bool has_room_for(const std::string& name) const;
  // With a view, the kernel takes the entry as from a look-up.
  void add(const std::string& name, const InodeInfo& info, const std::optional<InodeView>& view);
  Result<void> send() const;

 private:
  static constexpr off_t kDots = 2;

  const FuseCall& call_;
  const size_t size_;
  off_t position_;
  std::string buffer_;
  size_t used_ = 0;
};

OpenMode open_mode_of(int flags);  // those of open(2)

// An answer fails only when the kernel no longer waits for it.
inline Result<void> sent(int) {
  return {};
}

// Makes `flow` the operation `name` of libfuse.
#define DFS_FUSE_CALL(operations, name, flow)                                 \
  (operations).name = [](fuse_req_t request, fuse_ino_t node, auto... rest) { \
    const FuseCall call(request, node);                                       \
    call.start(#name, flow(call, rest...));                                   \
  }

void add_name_calls(fuse_lowlevel_ops& operations);     // fuse_names.cc
void add_content_calls(fuse_lowlevel_ops& operations);  // fuse_content.cc
void add_past_calls(fuse_lowlevel_ops& operations);     // fuse_past.cc; after these two
void add_echo_calls(fuse_lowlevel_ops& operations);     // fuse_echo.cc; after all others

}  // namespace dfs::mount
