// The kernel above a simulated mount. It keeps what was read until the mount tells it not to.
#pragma once

#include <map>
#include <string>

#include "actors/mount/file_system.h"

namespace dfs::sim {

class PageCache : public mount::Kernel {
 public:
  explicit PageCache(Bus& bus) : bus_(bus) {}

  void drop_attributes(mount::Node) override {}
  Task<void> grow(mount::Node, uint64_t) override { co_return; }
  Task<void> expire_names(std::vector<CachedName>) override { co_return; }
  Task<void> drop_name(CachedName) override { co_return; }
  void drop_listing(Ino) override {}
  Task<mount::SystemCall> call_of(uint32_t, mount::Trail) override {
    co_return mount::SystemCall::close;
  }
  std::vector<uint32_t> groups_of(uint32_t) override { return {}; }
  Task<void> drop_pages(mount::Node node, FileRange) override {
    DFS_AWAIT(sleep(bus_, std::chrono::milliseconds(bus_.random() % 5)));
    forget(mount::ino_in(node));
  }
  Task<void> drop_appended(mount::Node node, FileRange range) override {
    return drop_pages(node, range);
  }
  void forget(Ino ino) {
    pages_.erase(ino);
    ++drops_;
  }

  Task<Result<std::string>> read(mount::FileHandle& handle, FileRange range) {
    const Ino ino = handle.file().ino();
    const std::pair key(range.offset, range.length);
    if (pages_[ino].contains(key)) co_return pages_[ino][key];
    const uint64_t drops = drops_;
    DFS_AWAIT_VALUE(const std::vector<Payload> pieces, handle.read(range));
    std::string bytes;
    for (const Payload& piece : pieces) bytes += piece.view();
    if (drops == drops_) pages_[ino][key] = bytes;
    co_return bytes;
  }

  Task<Result<void>> write(mount::FileHandle& handle, uint64_t offset, std::string bytes,
                           bool append = false) {
    forget(handle.file().ino());
    return handle.write({offset, Payload::of(std::move(bytes)), append});
  }

 private:
  Bus& bus_;
  std::map<Ino, std::map<std::pair<uint64_t, uint64_t>, std::string>> pages_;
  uint64_t drops_ = 0;
};

}  // namespace dfs::sim
