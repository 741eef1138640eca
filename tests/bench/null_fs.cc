// dfs_null_fs DIR: a FUSE file system that does nothing, as the ceiling for the mount. It remembers
// names and sizes, drops what is written, and reads zeros. It runs until DIR is unmounted.
#define FUSE_USE_VERSION 314
#include <fuse_lowlevel.h>

#include <algorithm>
#include <cerrno>
#include <map>
#include <string>
#include <vector>

namespace {

constexpr double kSeconds = 1;  // that the kernel keeps names and attributes, as in a mount

struct NullInode {
  mode_t mode = S_IFDIR | 0777;
  off_t size = 0;
};
std::vector<NullInode> inodes(2);
std::map<std::pair<fuse_ino_t, std::string>, fuse_ino_t> names;
const std::vector<char> zeros(1 << 20);

fuse_entry_param entry_of(fuse_ino_t ino) {
  fuse_entry_param entry{ino, 0, {}, kSeconds, kSeconds};
  entry.attr.st_ino = ino;
  entry.attr.st_nlink = 1;
  entry.attr.st_mode = inodes[ino].mode;
  entry.attr.st_size = inodes[ino].size;
  return entry;
}

fuse_entry_param add(fuse_ino_t parent, const char* name, mode_t mode) {
  inodes.push_back({mode});
  return entry_of(names[{parent, name}] = inodes.size() - 1);
}

fuse_lowlevel_ops null_operations() {
  fuse_lowlevel_ops all{};
  all.lookup = [](fuse_req_t request, fuse_ino_t parent, const char* name) {
    const auto found = names.find({parent, name});
    const auto entry = found == names.end() ? fuse_entry_param{} : entry_of(found->second);
    fuse_reply_entry(request, &entry);
  };
  all.getattr = [](fuse_req_t request, fuse_ino_t ino, fuse_file_info*) {
    const fuse_entry_param entry = entry_of(ino);
    fuse_reply_attr(request, &entry.attr, kSeconds);
  };
  all.mkdir = [](fuse_req_t request, fuse_ino_t parent, const char* name, mode_t mode) {
    const fuse_entry_param entry = add(parent, name, S_IFDIR | mode);
    fuse_reply_entry(request, &entry);
  };
  all.create = [](fuse_req_t request, auto parent, auto name, mode_t mode, fuse_file_info* file) {
    const fuse_entry_param entry = add(parent, name, mode);
    fuse_reply_create(request, &entry, file);
  };
  all.open = [](fuse_req_t request, fuse_ino_t, fuse_file_info* file) {
    file->keep_cache = 1;
    fuse_reply_open(request, file);
  };
  all.write = [](fuse_req_t request, fuse_ino_t ino, const char*, size_t size, off_t offset, auto) {
    inodes[ino].size = std::max(inodes[ino].size, offset + static_cast<off_t>(size));
    fuse_reply_write(request, size);
  };
  all.read = [](fuse_req_t request, fuse_ino_t, size_t size, off_t, fuse_file_info*) {
    fuse_reply_buf(request, zeros.data(), std::min(size, zeros.size()));
  };
  all.flush = [](fuse_req_t request, auto...) { fuse_reply_err(request, 0); };
  all.fsync = [](fuse_req_t request, auto...) { fuse_reply_err(request, 0); };
  return all;
}

}  // namespace

int main(int argc, char** argv) {
  const fuse_lowlevel_ops operations = null_operations();
  fuse_args arguments = FUSE_ARGS_INIT(1, argv);
  fuse_session* const session =
      fuse_session_new(&arguments, &operations, sizeof operations, nullptr);
  if (argc != 2 || session == nullptr || fuse_session_mount(session, argv[1]) != 0) return 2;
  fuse_set_signal_handlers(session);
  fuse_session_loop(session);
  fuse_session_unmount(session);
  fuse_session_destroy(session);
}
