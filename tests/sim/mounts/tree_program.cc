#include "tests/sim/mounts/tree_program.h"

#include <algorithm>

#include "actors/client/ask.h"
#include "actors/client/memory_files.h"

namespace dfs::sim {

namespace {

constexpr size_t kEntriesMax = 40;

std::string directory_of(const std::string& path) {
  return path.substr(0, path.rfind('/'));
}

std::set<std::string> names_in(const TreeState& state, const std::string& directory) {
  std::set<std::string> names;
  for (const auto& [path, entry] : state) {
    if (directory_of(path) == directory) names.insert(path.substr(directory.size() + 1));
  }
  return names;
}

// Changes the entry under all its names.
template <class Change>
void change_file(TreeState& state, const std::string& path, Change change) {
  const uint64_t file = state.at(path).file;
  for (auto& [each, entry] : state) {
    if (each == path || (file != 0 && entry.file == file)) change(entry);
  }
}

}  // namespace

// The state that the next call leads to. It may be the last one from now on.
template <class Change>
void TreeProgram::announce(Change change) {
  TreeState next = tree_.states.back();
  change(next);
  tree_.states.push_back(std::move(next));
}

void TreeProgram::returned() {
  tree_.returned = tree_.states.size() - 1;
  if (!system_.common().settings.write_back) tree_.durable = tree_.returned;
}

Task<Result<mount::InodeView>> TreeProgram::find(std::string path) {
  path = "/" + tree_.name + path;
  mount::InodeView view{{system_.root()}};
  for (size_t begin = 1; begin < path.size();) {
    const size_t end = std::min(path.find('/', begin), path.size());
    DFS_AWAIT_VALUE(view, system_.look_up(view.info.ino, path.substr(begin, end - begin)));
    begin = end + 1;
  }
  co_return view;
}

Task<Result<At>> TreeProgram::place_of(std::string path) {
  DFS_AWAIT_VALUE(const mount::InodeView directory, find(directory_of(path)));
  (void)DFS_AWAIT(find(path));  // as the kernel does
  co_return At{directory.info.ino, path.substr(path.rfind('/'))};
}

// "?" if there is none.
std::string TreeProgram::some_path(bool directory, bool or_top) {
  std::vector<std::string> paths;
  if (or_top) paths.emplace_back();
  for (const auto& [path, entry] : tree_.states.back()) {
    if ((entry.file == 0) == directory) paths.push_back(path);
  }
  return paths.empty() ? "?" : random_.pick(paths);
}

std::string TreeProgram::new_path() {
  return some_path(true, true) + "/" + std::to_string(tree_.states.size());
}

// A tree that another client has made gets its lease only after some requests.
TreeProgram::Done TreeProgram::make_top() {
  if (random_.chance(0.3)) {
    DFS_AWAIT_OK(system_.make({{system_.root(), "/" + tree_.name}, {}, FileType::directory, 0755}));
    DFS_AWAIT_OK(system_.sync());
  } else {
    DFS_AWAIT_OK(system_.common().client.make_dir(kMountedDirectory + ("/" + tree_.name), false));
  }
  tree_.exists = true;
  co_return Result<void>();
}

TreeProgram::Done TreeProgram::step() {
  const bool is_full = tree_.states.back().size() >= kEntriesMax;
  switch (random_.between(is_full ? 5 : 0, 16)) {
    case 0:
      return make_directory();
    case 1:
    case 2:
    case 3:
      return write_file(new_path(), true);
    case 4:
      return link_or_move(true);
    case 5:
    case 6:
      return write_file(some_path(false), false);
    case 7:
    case 8:
      return link_or_move(false);
    case 9:
      return random_.chance(0.3) ? move_directory() : change_mode();
    case 10:
    case 11:
      return remove(random_.chance(0.3));
    case 12:
      return random_.chance(0.3) ? sync() : change_mode();
    case 13:
      return list_directory();
    default:
      return read_file();
  }
}

TreeProgram::Done TreeProgram::make_directory() {
  const std::string path = new_path();
  DFS_AWAIT_VALUE(const At at, place_of(path));
  announce([&](TreeState& state) { state[path] = {0, 0755}; });
  DFS_AWAIT_OK(system_.make({at, {}, FileType::directory, 0755}));
  returned();
  co_return Result<void>();
}

TreeProgram::Done TreeProgram::write_file(std::string path, bool is_new) {
  if (path == "?") co_return Result<void>();
  constexpr mount::OpenMode kWrite{false, true};
  Opened handle;
  if (is_new) {
    DFS_AWAIT_VALUE(const At at, place_of(path));
    announce([&](TreeState& state) { state[path] = {tree_.states.size(), 0600}; });
    DFS_AWAIT_VALUE(handle,
                    system_.create({at, {}, FileType::file, 0600}, kWrite, mount::IfTaken::fail));
    returned();
  } else {
    DFS_AWAIT_VALUE(const mount::InodeView file, find(path));
    DFS_AWAIT_VALUE(handle, system_.open(file.node, kWrite));
  }
  const auto change = [&](auto how) {
    announce([&](TreeState& state) { change_file(state, path, how); });
  };
  if (!is_new && random_.chance(0.5)) {
    const uint64_t size = random_.chance(0.7) ? 0 : tree_.states.back().at(path).content.size() / 2;
    change([&](TreeEntry& entry) { entry.content.resize(size); });
    DFS_AWAIT_OK(handle->edit(Edit::resize, {size, 0}));
    returned();
  }
  const uint64_t end = tree_.states.back().at(path).content.size();
  const uint64_t most =
      std::min<uint64_t>(system_.common().writes.bytes_max / 4, 2 * kSmallWriteBytesMax);
  const std::string bytes(random_.chance(0.03) ? most : random_.below(300),
                          static_cast<char>('a' + random_.below(26)));
  change([&](TreeEntry& entry) { entry.content += bytes; });
  DFS_AWAIT_VALUE(const uint64_t losses, handle->losses());
  bool is_refused = false;
  DFS_AWAIT_OK(handle->write(end, bytes, random_.chance(0.3)));
  for (uint64_t times = random_.below(3); times > 0; --times) {
    const auto mode = static_cast<uint32_t>(0600 + random_.below(0100));
    change([&](TreeEntry& entry) { entry.mode = mode; });
    const GivenAttributes given{.set_mode = true, .set_modified = random_.chance(0.5)};
    DFS_AWAIT_OK(system_.change({{handle->ino()}, {}, given, mode}));
    // Full disks may have refused the bytes. The mode holds, and close must report the loss.
    DFS_AWAIT_VALUE(const uint64_t losses_now, handle->losses());
    is_refused = losses_now != losses;
    if (is_refused) change([&](TreeEntry& entry) { entry.content.resize(end); });
  }
  DFS_AWAIT_OK(handle->close());
  if (is_refused) findings_.fault("close hides that " + tree_.name + path + " has lost bytes");
  returned();
  co_return Result<void>();
}

TreeProgram::Done TreeProgram::link_or_move(bool links) {
  const std::string from = some_path(false);
  const std::string to = !links && random_.chance(0.4) ? some_path(false) : new_path();
  const TreeState& now = tree_.states.back();
  if (from == "?" || (now.contains(to) && now.at(to).file == now.at(from).file)) {
    co_return Result<void>();
  }
  DFS_AWAIT_VALUE(const mount::InodeView file, find(from));
  DFS_AWAIT_VALUE(const At source, place_of(from));
  DFS_AWAIT_VALUE(const At target, place_of(to));
  announce([&](TreeState& state) {
    state[to] = state.at(from);
    if (!links) state.erase(from);
  });
  if (links) DFS_AWAIT_OK(system_.link(file.info.ino, target));
  if (!links) DFS_AWAIT_OK(system_.move({source, target}));
  returned();
  co_return Result<void>();
}

TreeProgram::Done TreeProgram::move_directory() {
  const std::string from = some_path(true);
  const std::string to = new_path();
  if (from == "?" || is_within(to, from)) co_return Result<void>();
  DFS_AWAIT_VALUE(const At source, place_of(from));
  DFS_AWAIT_VALUE(const At target, place_of(to));
  announce([&](TreeState& state) {
    for (const auto& [path, entry] : std::exchange(state, {})) {
      state[is_within(path, from) ? to + path.substr(from.size()) : path] = entry;
    }
  });
  DFS_AWAIT_OK(system_.move({source, target}));
  returned();
  co_return Result<void>();
}

TreeProgram::Done TreeProgram::remove(bool directory) {
  const std::string path = some_path(directory);
  if (path == "?" || !names_in(tree_.states.back(), path).empty()) co_return Result<void>();
  DFS_AWAIT_VALUE(const At at, place_of(path));
  announce([&](TreeState& state) { state.erase(path); });
  DFS_AWAIT_OK(system_.remove(at, directory));
  returned();
  co_return Result<void>();
}

TreeProgram::Done TreeProgram::change_mode() {
  const std::string path = some_path(random_.chance(0.3));
  if (path == "?") co_return Result<void>();
  DFS_AWAIT_VALUE(const mount::InodeView inode, find(path));
  const auto mode = static_cast<uint32_t>(0700 + random_.below(0100));
  announce([&](TreeState& state) {
    change_file(state, path, [&](TreeEntry& entry) { entry.mode = mode; });
  });
  DFS_AWAIT_OK(system_.change({{inode.info.ino}, {}, {.set_mode = true}, mode}));
  returned();
  co_return Result<void>();
}

TreeProgram::Done TreeProgram::read_file() {
  const std::string path = some_path(false);
  if (path == "?") co_return Result<void>();
  DFS_AWAIT_VALUE(const mount::InodeView file, find(path));
  DFS_AWAIT_VALUE(const auto handle, system_.open(file.node, {true, false}));
  system_.keeper().kernel.forget(file.info.ino);
  DFS_AWAIT_VALUE(const std::string bytes, handle->read({0, 1 << 20}));
  DFS_CO_CHECK(system_.common().heads.losses.state());
  const TreeEntry& wanted = tree_.states.back().at(path);
  if (bytes != wanted.content || file.info.mode != wanted.mode) {
    findings_.fault(tree_.name + path + " is not what its own mount has written");
  }
  co_return Result<void>();
}

TreeProgram::Done TreeProgram::list_directory() {
  const std::string path = some_path(true, true);
  std::set<std::string> wanted = path.empty() ? tree_.guests : std::set<std::string>();
  wanted.merge(names_in(tree_.states.back(), path));
  DFS_AWAIT_VALUE(const mount::InodeView directory, find(path));
  DFS_AWAIT_VALUE(const std::vector<std::string> names, system_.list(directory.info.ino));
  bool has_others = false;
  for (const std::string& name : names) {
    has_others = has_others || (wanted.erase(name) == 0 && !name.starts_with(kGuest));
  }
  DFS_CO_CHECK(system_.common().heads.losses.state());
  if (has_others || !wanted.empty())
    findings_.fault("a mount lists " + tree_.name + path + " wrongly");
  co_return Result<void>();
}

TreeProgram::Done TreeProgram::sync() {
  DFS_AWAIT_OK(system_.sync());
  tree_.durable = tree_.returned;
  co_return Result<void>();
}

// A holder that has lost a write lease applies its last changes late, or never.
Task<Result<void>> visit(Client& client, PromisedTree& tree, LeaseChecker& checker,
                         std::string guest, Findings& findings) {
  const std::string top = kMountedDirectory + ("/" + tree.name);
  if (!guest.empty()) {
    DFS_AWAIT_OK(client.put(std::make_shared<MemorySource>(guest), top + "/" + kGuest + guest, {}));
    tree.guests.insert(kGuest + guest);
    co_return Result<void>();
  }
  const size_t returned = tree.returned;
  const size_t durable = tree.durable;
  DFS_AWAIT_VALUE(const ListReply page, ask_monitor(client, List{top, {}}));
  std::set<std::string> names;
  for (const ListEntry& entry : page.entries) {
    if (!entry.name.starts_with(kGuest)) names.insert(entry.name);
  }
  const size_t oldest = checker.write_leases_lost(tree.holder) > 0 ? durable : returned;
  const auto has_these = [&](const TreeState& state) { return names_in(state, "") == names; };
  if (std::none_of(tree.states.begin() + static_cast<long>(oldest), tree.states.end(), has_these)) {
    findings.fault("a visitor sees an old state of " + tree.name);
  }
  co_return Result<void>();
}

}  // namespace dfs::sim
