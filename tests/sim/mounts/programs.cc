#include "tests/sim/mounts/programs.h"

#include "actors/client/ask.h"
#include "tests/sim/cluster.h"
#include "tests/sim/content.h"

namespace dfs::sim {

namespace {

constexpr mount::OpenMode kReadWrite{true, true};
constexpr uint64_t kOwnBytesMax = 200'000;
constexpr uint64_t kAboveSmall = kSmallWriteBytesMax + 1000;  // goes to the storage nodes

Effect becomes(const State& after) {
  return [after](const State&) { return after; };
}
Effect turns(const State& before, const State& after) {
  return [=](const State& now) { return now == before ? std::optional(after) : std::nullopt; };
}

void write_into(std::string& content, uint64_t offset, const std::string& bytes) {
  if (bytes.empty()) return;
  content.resize(std::max(content.size(), offset + bytes.size()));
  content.replace(offset, bytes.size(), bytes);
}

std::string part_of(const std::string& content, const FileRange& range) {
  return content.substr(std::min(range.offset, content.size()), range.length);
}

}  // namespace

std::string MountWorker::unique_word() {
  return process_.name() + "." + std::to_string(++words_);
}

void MountWorker::poll() {
  if (!process_.ready() || process_.frozen() || incarnation_ == process_.incarnation()) return;
  incarnation_ = process_.incarnation();
  Client& client = Cluster::client(process_);
  client.scope().spawn(run(client));
}

Task<void> MountWorker::run(Client& client) {
  mount::MountSettings settings{kMountedDirectory};
  settings.patience = 2 * options_.request_deadline;
  settings.memory_bytes = random_.chance(0.5) ? 1 << 20 : 16 << 20;
  settings.commit_after = std::chrono::milliseconds(random_.between(10, 1000));
  settings.write_back = random_.chance(0.4);
  settings.leases = settings.write_back || random_.chance(0.9);
  if (random_.chance(0.3)) settings.attributes_last = {};
  if (settings.write_back && random_.chance(0.3)) settings.memory_bytes = 64 << 10;
  const double mortality = random_.chance(0.7) ? 0.02 * random_.unit() : 0;
  SimKeeper keeper(process_, settings, mortality, random_.fork(), stage_);
  Mounted mounted{{keeper, findings_}};
  for (Result<void> started = mount::posix_error(EIO); !started;) {
    DFS_AWAIT(sleep(client.bus(), std::chrono::milliseconds(100)));
    (void)DFS_AWAIT(client.make_dir(kMountedDirectory, true));
    started = DFS_AWAIT(keeper.start());
  }
  while (true) {
    DFS_AWAIT(sleep(client.bus(), left_ == 0 ? std::chrono::milliseconds(200)
                                             : random_.between(Duration(0), options_.pause_max)));
    if (left_ == 0) continue;
    const Result<void> outcome = DFS_AWAIT(one_program(mounted));
    --left_;
    ++findings_.operations;
    if (outcome) continue;
    ++findings_.unknown;
    if (strict) findings_.fault(process_.name() + ": a call failed: " + outcome.error().describe());
  }
}

MountWorker::Done MountWorker::one_program(Mounted& mounted) {
  mount::MountCommon& common = mounted.system.common();
  if (!common.heads.losses.state()) mounted.tree = nullptr;
  common.heads.losses.resume();
  if (random_.chance(0.3)) return random_.chance(0.7) ? work_in_tree(mounted) : visit_tree(mounted);
  if (random_.chance(0.2)) return change_once(mounted);
  // The other programs rely on a close, which is not durable with write-back.
  if (common.settings.write_back) {
    return random_.chance(0.7) ? work_in_tree(mounted) : count_under_lock(mounted);
  }
  const uint64_t kind = random_.below(10);
  if (kind < 3) return work_alone(mounted);
  if (kind < 6) return use_slot(mounted);
  if (kind < 8) return count_under_lock(mounted);
  return kind == 8 ? append_line(mounted) : use_flag(mounted);
}

MountWorker::Done MountWorker::work_in_tree(Mounted& mounted) {
  Bus& bus = mounted.system.common().bus;
  PromisedTree* tree = std::exchange(mounted.tree, nullptr);
  if (tree == nullptr || tree->states.size() > 300) {
    tree = &promises_.trees.emplace_back(PromisedTree{"tree." + unique_word(), bus.address()});
  }
  TreeProgram program(mounted.system, random_, *tree, findings_);
  if (!tree->exists) DFS_AWAIT_OK(program.make_top());
  for (uint64_t steps = random_.between(1, 20); steps > 0; --steps) {
    DFS_AWAIT_OK(program.step());
    if (random_.chance(0.2))
      DFS_AWAIT(sleep(bus, random_.between(Duration(0), options_.pause_max)));
  }
  mounted.tree = tree;
  co_return Result<void>();
}

MountWorker::Done MountWorker::visit_tree(Mounted& mounted) {
  std::deque<PromisedTree>& trees = promises_.trees;
  if (trees.empty()) co_return Result<void>();
  PromisedTree& tree = trees[trees.size() - 1 - random_.below(std::min<size_t>(trees.size(), 4))];
  if (!tree.exists) co_return Result<void>();
  const std::string guest = random_.chance(0.3) ? unique_word() : "";
  co_return DFS_AWAIT(visit(mounted.system.common().client, tree, stage_.leases, guest, findings_));
}

// After a failure the file is left as it is, and only its confirmed bytes are checked.
MountWorker::Done MountWorker::work_alone(Mounted& mounted) {
  PromisedFile* file = std::exchange(mounted.own, nullptr);
  if (file == nullptr) file = &promises_.files.emplace_back(PromisedFile{unique_word()});
  std::string now = file->durable;
  DFS_AWAIT_VALUE(const auto handle, mounted.system.open(file->name, kReadWrite));
  Client& client = mounted.system.common().client;
  PromisedFile removed{file->name};
  if (random_.chance(0.15)) {
    std::exchange(file, &removed)->touched = {{0, UINT64_MAX}};
    DFS_AWAIT_OK(client.remove(kMountedDirectory + ("/" + file->name), false));
  }
  for (uint64_t steps = random_.between(1, 8); steps > 0; --steps) {
    DFS_AWAIT_OK(change(*handle, *file, now));
    const FileRange range{random_.below(now.size() + 10), random_.between(1, kOwnBytesMax)};
    DFS_AWAIT_VALUE(const std::string read, handle->read(range));
    DFS_AWAIT_VALUE(const uint64_t losses, handle->losses());
    if (losses > 0) DFS_AWAIT_OK(handle->sync());
    if (read != part_of(now, range))
      findings_.fault(file->name + " reads other bytes than were written");
    if (steps > 1 && random_.chance(0.6)) continue;
    DFS_AWAIT_OK(steps > 1 ? handle->sync() : handle->close());
    *file = {file->name, now};
    if (file == &removed || !random_.chance(0.1)) continue;
    const std::string snapshot = unique_word();
    DFS_AWAIT_OK(ask_monitor(client, CreateSnapshot{snapshot, kMountedDirectory}));
    promises_.files.push_back({file->name, now, {}, snapshot});
  }
  if (file != &removed) mounted.own = file;
  co_return Result<void>();
}

MountWorker::Done MountWorker::change(OpenedFile& handle, PromisedFile& file, std::string& now) {
  const uint64_t kind = random_.below(10);
  const bool scatters = kind == 3;
  for (uint64_t count = scatters ? random_.between(20, 150) : 1; count > 0; --count) {
    const uint64_t longest = scatters ? 300 : random_.chance(0.3) ? 2 * kAboveSmall : 5000;
    const FileRange range{kind == 4 ? now.size() : random_.below(kOwnBytesMax),
                          random_.between(1, longest)};
    file.touched.emplace_back(range.offset, kind == 0 ? UINT64_MAX : range.end());
    if (kind == 0) {
      DFS_AWAIT_OK(handle.edit(Edit::resize, {range.offset, 0}));
      now.resize(range.offset);
    } else if (kind == 1) {
      DFS_AWAIT_OK(handle.edit(Edit::punch, range));
      write_into(now, range.offset, std::string(part_of(now, range).size(), '\0'));
    } else if (kind == 2) {
      const uint64_t from = random_.below(now.size());
      DFS_AWAIT_VALUE(const uint64_t copied, handle.copy(from, range));
      write_into(now, range.offset, part_of(now, {from, copied}));
    } else {
      std::string bytes(range.length, '\0');
      Content{random_.next()}.fill(0, reinterpret_cast<uint8_t*>(bytes.data()), bytes.size());
      DFS_AWAIT_OK(handle.write(range.offset, bytes, kind == 4));
      write_into(now, range.offset, bytes);
    }
  }
  co_return Result<void>();
}

// A change that applies twice may undo the work of another machine. This program needs no such
// machine: it counts the entries of the log.
MountWorker::Done MountWorker::change_once(Mounted& mounted) {
  SystemCalls& system = mounted.system;
  const std::string name = "/once." + unique_word();
  DFS_AWAIT_VALUE(const mount::InodeView directory,
                  system.make({{system.root(), name}, {}, FileType::directory, 0755}));
  const At at{directory.info.ino, "/file"};
  DFS_AWAIT_VALUE(const Opened file,
                  system.create({at, {}, FileType::file, 0644}, kReadWrite, mount::IfTaken::fail));
  for (uint64_t steps = random_.between(1, 4); steps > 0; --steps) {
    if (random_.chance(0.6)) DFS_AWAIT_OK(file->write(0, std::string(100, 'a')));
    DFS_AWAIT_OK(file->sync());
    const uint64_t before = stage_.leases.changes_of(file->ino());
    DFS_AWAIT_OK(one_change(mounted, *file, at));
    DFS_AWAIT_OK(file->sync());
    if (stage_.leases.changes_of(file->ino()) > before + 1) {
      findings_.fault("a change of " + name + at.path + " applies twice");
    }
  }
  co_return Result<void>();
}

MountWorker::Done MountWorker::one_change(Mounted& mounted, OpenedFile& file, At at) {
  SystemCalls& system = mounted.system;
  const FileRange range{random_.chance(0.5) ? 0 : random_.below(200), random_.between(1, 50)};
  DFS_AWAIT_VALUE(const uint64_t size, file.size());
  system.keeper().aim_at_next_call();
  const uint64_t kind = random_.below(9);
  if (kind == 0) DFS_AWAIT_OK(file.edit(Edit::resize, {range.offset, 0}));
  if (kind == 1) DFS_AWAIT_OK(system.truncate(file.ino(), range.offset));
  if (kind == 2) DFS_AWAIT_OK(system.create({at}, kReadWrite, mount::IfTaken::truncate));
  if (kind == 3) DFS_AWAIT_OK(file.edit(Edit::punch, range));
  if (kind == 4) DFS_AWAIT_OK(file.edit(Edit::extend, range));
  if (kind == 5) {
    DFS_AWAIT_VALUE(const uint64_t copied, file.copy(0, range));
    if (copied != std::min(size, range.length)) findings_.fault("a copy tells a wrong length");
  }
  if (kind == 6) {
    DFS_AWAIT_OK(system.set_xattr({file.ino(), {}, {"user.word", Blob{unique_word()}}}));
  }
  if (kind >= 7) {
    const GivenAttributes given{.set_mode = true, .set_modified = random_.chance(0.5)};
    const auto mode = static_cast<uint32_t>(0600 + random_.below(0100));
    DFS_AWAIT_OK(system.change({{file.ino()}, {}, given, mode}));
  }
  co_return Result<void>();
}

// Close-to-open: from its open to its close, each program is one operation on a register.
MountWorker::Done MountWorker::use_slot(Mounted& mounted) {
  const uint64_t slot = random_.below(2);
  const bool writes = random_.chance(0.4);
  const std::string word = unique_word();
  History& history = promises_.shared;
  const History::Id id =
      history.begin("slot " + std::to_string(slot), writes ? "write " + word : "read",
                    writes ? becomes(word) : nullptr, writes);
  DFS_AWAIT_VALUE(auto handle, mounted.system.open("slots", kReadWrite));
  if (writes) {
    std::string bytes = word;
    bytes.resize(random_.chance(0.2) ? kAboveSmall : 64);
    DFS_AWAIT_OK(handle->write(slot * kAboveSmall, bytes));
    DFS_AWAIT_OK(handle->close());
    history.end(id, "done", becomes(word));
  } else {
    DFS_AWAIT_VALUE(const std::string bytes, handle->read({slot * kAboveSmall, 64}));
    const std::string seen = bytes.substr(0, bytes.find('\0'));
    history.end(id, seen, turns(seen, seen));
  }
  mounted.slots = random_.chance(0.7) ? std::move(handle) : nullptr;
  co_return Result<void>();
}

// mkdir(2) as a lock: of all who try, one succeeds.
MountWorker::Done MountWorker::use_flag(Mounted& mounted) {
  const At flag{mounted.system.root(), "/flag"};
  const bool makes = random_.chance(0.5);
  const State after = makes ? "there" : "";
  const History::Id id =
      promises_.shared.begin("flag", makes ? "mkdir" : "rmdir", becomes(after), true);
  const Result<void> outcome = DFS_AWAIT(mounted.system.set_directory(flag, makes));
  if (!outcome && outcome.code() != (makes ? Code::exists : Code::not_found)) co_return outcome;
  promises_.shared.end(id, name_of(outcome.code()),
                       turns(outcome.ok() == makes ? "" : "there", after));
  co_return Result<void>();
}

// The release of the lock has to commit the write: the program syncs only afterwards.
MountWorker::Done MountWorker::count_under_lock(Mounted& mounted) {
  Opened handle = std::move(mounted.counter);
  if (!handle) {
    DFS_AWAIT_VALUE(handle, mounted.system.open("counter", kReadWrite));
  }
  FileLock lock{.owner = ++words_, .mode = FileLockMode::exclusive};
  Bus& bus = mounted.system.common().bus;
  DFS_AWAIT_OK(handle->lock(lock));
  DFS_AWAIT_VALUE(const std::string before, handle->read({0, 20}));
  const uint64_t value = std::stoull("0" + before) + 1;
  DFS_AWAIT_OK(handle->write(0, std::to_string(value)));
  DFS_AWAIT(sleep(bus, random_.between(Duration(0), 2 * options_.pause_max)));
  lock.mode = FileLockMode::none;
  const Result<void> released = DFS_AWAIT(handle->lock(lock));
  DFS_AWAIT(sleep(bus, random_.between(Duration(0), options_.pause_max)));
  DFS_AWAIT_OK(handle->sync());
  if (!promises_.counted.insert(value).second) {
    findings_.fault("two holders of a lock both counted to " + std::to_string(value));
  }
  if (released) mounted.counter = std::move(handle);
  co_return released;
}

MountWorker::Done MountWorker::append_line(Mounted& mounted) {
  DFS_AWAIT_VALUE(const auto handle, mounted.system.open("log", {false, true}));
  const std::string line = unique_word() + std::string(random_.chance(0.1) ? kAboveSmall : 0, ' ');
  DFS_AWAIT_VALUE(const uint64_t end, handle->size());
  DFS_AWAIT_OK(handle->write(end, line + "\n", true));
  DFS_AWAIT(sleep(mounted.system.common().bus, random_.between(Duration(0), options_.pause_max)));
  DFS_AWAIT_OK(handle->close());
  promises_.lines.insert(line);
  co_return Result<void>();
}

}  // namespace dfs::sim
