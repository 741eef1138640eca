#include "tests/sim/everything/door.h"
#include "tests/sim/mounts/page_cache.h"

namespace dfs::sim::everything {

namespace {

mount::MountSettings draw_mount_settings(const std::string& top, bool write_back, Random& random) {
  mount::MountSettings settings{top};
  settings.patience = std::chrono::seconds(12);
  settings.memory_bytes = 16 << 20;
  settings.commit_after = std::chrono::milliseconds(random.between(10, 1000));
  settings.write_back = write_back;
  settings.leases = write_back || random.chance(0.7);
  return settings;
}

// With write-back, only fsync acknowledges a change. So each call ends with one.
class MountDoor : public Door {
 public:
  MountDoor(Client& client, const mount::MountSettings& settings)
      : top_(settings.path), kernel_(client.bus()), system_(client, kernel_, settings) {}

  bool can(Ability ability) const override {
    return ability != Ability::replace && ability != Ability::remove_tree;
  }
  // A program cannot tell which of its steps a mount has committed.
  bool is_refusal(const Error&) const override { return false; }
  Done open() override { return system_.start(); }

  Done store(std::vector<NewFile>& files) override {
    const bool syncs_each = files.size() == 1;
    system_.common().heads.losses.resume();
    for (const NewFile& file : files) {
      DFS_AWAIT_OK(twice_if_stale([&] { return create(file, syncs_each); }));
    }
    co_return DFS_AWAIT(system_.sync_directory(system_.root()));
  }

  Task<Result<std::string>> read(std::string path) override {
    std::string bytes;
    DFS_AWAIT_OK(call([&] { return read_into(path, bytes); }));
    co_return bytes;
  }

  Done write(std::string path, uint64_t offset, std::string bytes) override {
    return call([=, this] { return write_once(path, offset, bytes); });
  }
  Done remove(std::string path) override {
    return call([=, this] { return remove_once(path); });
  }
  Done copy(std::string from, std::string to) override {
    return call([=, this] { return copy_once(from, to); });
  }
  Done link(std::string from, std::string to) override {
    return call([=, this] { return link_once(from, to); });
  }
  Done rename(std::string from, std::string to) override {
    return call([=, this] { return rename_once(from, to); });
  }
  Done make_directory(std::string path) override {
    return call([=, this] { return make_directory_once(path); });
  }

 private:
  static constexpr mount::OpenMode kWriting{false, true};

  // The user has seen the last failure of the queue.
  Done call(std::function<Done()> attempt) {
    system_.common().heads.losses.resume();
    DFS_AWAIT_OK(twice_if_stale(attempt));
    co_return DFS_AWAIT(system_.sync_directory(system_.root()));
  }

  // So does the kernel.
  static Done twice_if_stale(std::function<Done()> attempt) {
    const Result<void> first = DFS_AWAIT(attempt());
    if (first || mount::errno_of(first.error()) != ESTALE) co_return first;
    co_return DFS_AWAIT(attempt());
  }

  Done create(const NewFile& file, bool syncs) {
    DFS_AWAIT_VALUE(const At at, place_of(file.path));
    DFS_AWAIT_VALUE(const mount::CreatedFile made,
                    system_.create({}, {at}, kWriting, mount::IfTaken::fail));
    DFS_AWAIT_OK(kernel_.write(*made.handle, 0, file.bytes));
    if (syncs) DFS_AWAIT_OK(made.handle->sync());
    co_return DFS_AWAIT(made.handle->close(0));
  }

  Done read_into(std::string path, std::string& bytes) {
    DFS_AWAIT_VALUE(const mount::InodeView file, find(path));
    DFS_AWAIT_VALUE(const auto handle, system_.open({}, file.node, {true, false}));
    kernel_.forget(file.info.ino);
    DFS_AWAIT_VALUE(bytes, kernel_.read(*handle, {0, 4 << 20}));
    co_return Result<void>();
  }

  Done write_once(std::string path, uint64_t offset, std::string bytes) {
    DFS_AWAIT_VALUE(const mount::InodeView file, find(path));
    DFS_AWAIT_VALUE(const auto handle, system_.open({}, file.node, kWriting));
    DFS_AWAIT_OK(kernel_.write(*handle, offset, bytes));
    DFS_AWAIT_OK(handle->sync());
    co_return DFS_AWAIT(handle->close(0));
  }

  Done remove_once(std::string path) {
    DFS_AWAIT_VALUE(const At at, place_of(path));
    co_return DFS_AWAIT(system_.remove({}, at, false));
  }

  // As copy_file_range(2): the kernel copies the bytes if the mount cannot share them.
  Done copy_once(std::string from, std::string to) {
    DFS_AWAIT_VALUE(const mount::InodeView file, find(from));
    DFS_AWAIT_VALUE(const auto source, system_.open({}, file.node, {true, false}));
    kernel_.forget(file.info.ino);
    DFS_AWAIT_VALUE(const std::string bytes, kernel_.read(*source, {0, 4 << 20}));
    DFS_AWAIT_VALUE(const At at, place_of(to));
    DFS_AWAIT_VALUE(const mount::CreatedFile made,
                    system_.create({}, {at}, kWriting, mount::IfTaken::fail));
    const Result<uint64_t> shared = DFS_AWAIT(made.handle->copy(*source, 0, {0, bytes.size()}));
    if (!shared && mount::errno_of(shared.error()) != EOPNOTSUPP) co_return shared.error();
    const uint64_t done = shared ? *shared : 0;
    if (done < bytes.size()) DFS_AWAIT_OK(kernel_.write(*made.handle, done, bytes.substr(done)));
    DFS_AWAIT_OK(made.handle->sync());
    co_return DFS_AWAIT(made.handle->close(0));
  }

  Done link_once(std::string from, std::string to) {
    DFS_AWAIT_VALUE(const mount::InodeView file, find(from));
    DFS_AWAIT_VALUE(const At at, place_of(to));
    DFS_AWAIT_OK(system_.link({}, file.info.ino, at));
    co_return Result<void>();
  }

  Done rename_once(std::string from, std::string to) {
    DFS_AWAIT_VALUE(const At source, place_of(from));
    DFS_AWAIT_VALUE(const At target, place_of(to));
    co_return DFS_AWAIT(system_.move({}, {source, target}));
  }

  Done make_directory_once(std::string path) {
    DFS_AWAIT_VALUE(const At at, place_of(path));
    DFS_AWAIT_OK(system_.make({}, {at, {}, FileType::directory, 0755}));
    co_return Result<void>();
  }

  Task<Result<mount::InodeView>> find(std::string path) {
    mount::InodeView view{{system_.root()}};
    for (size_t begin = top_ == "/" ? 1 : top_.size() + 1; begin < path.size();) {
      const size_t end = std::min(path.find('/', begin), path.size());
      DFS_AWAIT_VALUE(view, system_.look_up({}, view.info.ino, path.substr(begin, end - begin)));
      begin = end + 1;
    }
    co_return view;
  }

  Task<Result<At>> place_of(std::string path) {
    const size_t slash = path.rfind('/');
    DFS_AWAIT_VALUE(const mount::InodeView directory, find(path.substr(0, slash)));
    // The kernel looks the name up first.
    (void)DFS_AWAIT(system_.look_up({}, directory.info.ino, path.substr(slash + 1)));
    co_return At{directory.info.ino, path.substr(slash)};
  }

  const std::string top_;
  PageCache kernel_;
  mount::FileSystem system_;
};

}  // namespace

std::unique_ptr<Door> make_mount_door(Client& client, const std::string& top, bool write_back,
                                      Random random) {
  return std::make_unique<MountDoor>(client, draw_mount_settings(top, write_back, random));
}

}  // namespace dfs::sim::everything
