#include "tests/sim/everything/exile.h"

#include "actors/client/ask.h"
#include "actors/client/memory_files.h"
#include "messages/encoding/crc32c.h"
#include "messages/reasons.h"
#include "tests/sim/everything/door.h"
#include "tests/sim/mounts/page_cache.h"

namespace dfs::sim::everything {

namespace {

constexpr Duration kExilePause = std::chrono::milliseconds(250);
constexpr const char* kActNames[] = {"write", "upload",   "append", "truncate",
                                     "chmod", "setxattr", "unlink", "rename"};

}  // namespace

void Exile::begin(Process& machine, Process* companion) {
  machines_ = {&machine};
  if (companion != nullptr) machines_.push_back(companion);
  phase_ = Phase::waiting;
}

// The nemesis may kill the machine at any time.
void Exile::poll() {
  if (!is_under_way()) return;
  Process& machine = *machines_.front();
  if (!machine.ready() || machine.frozen()) return;
  const bool was_killed = incarnation_ != machine.incarnation();
  if (phase_ == Phase::back && was_killed) phase_ = Phase::over;
  if (phase_ == Phase::waiting || (phase_ == Phase::preparing && was_killed)) {
    phase_ = Phase::preparing;
    incarnation_ = machine.incarnation();
    Cluster::client(machine).scope().spawn(live());
  }
}

void Exile::end() {
  if (std::exchange(phase_, Phase::over) == Phase::cut_off) set_cut(false);
}

void Exile::set_cut(bool is_cut) {
  std::vector<Way> ways;
  for (const Process* own : machines_) {
    for (const auto& other : stage_.world.processes()) {
      ways.emplace_back(own->machine(), other->machine());
      ways.emplace_back(other->machine(), own->machine());
    }
  }
  Network& network = stage_.world.network();
  if (!is_cut) return network.unblock(ways);
  for (const auto& [from, to] : ways) network.block(from, to);
}

// ---- the mount

Task<void> Exile::live() {
  Client& client = Cluster::client(*machines_.front());
  if (!stage_.ticket.empty()) client.set_ticket(stage_.ticket);
  PageCache kernel(client.bus());
  mount::FileSystem system(client, kernel, {.write_back = random_.chance(0.5)});
  const Result<void> done = DFS_AWAIT(work_on(system));
  if (!done) stage_.count("exile: the mount cannot begin");
  end();
  while (true) DFS_AWAIT(sleep(client.bus(), std::chrono::minutes(1)));
}

Task<Result<mount::HandlePointer>> Exile::make_file(mount::FileSystem& system, std::string name) {
  const MakeInode request{{directory_, name}};
  DFS_AWAIT_VALUE(mount::CreatedFile made,
                  system.create({}, request, {false, true}, mount::IfTaken::fail));
  DFS_AWAIT_OK(made.handle->write({0, Payload::of("first")}));
  co_return std::move(made.handle);
}

Done Exile::work_on(mount::FileSystem& system) {
  DFS_AWAIT_OK(system.start());
  path_ = stage_.ledger.fresh_name("/exile");
  const MakeInode top{{system.root(), path_}, {}, FileType::directory, 0755};
  DFS_AWAIT_VALUE(const mount::InodeView made, system.make({}, top));
  directory_ = made.info.ino;
  subjects_.clear();
  std::vector<mount::HandlePointer> files;
  DFS_AWAIT_OK(make_file(system, "/draft"));
  // The first change that goes alone keeps the later ones out of the queue of write-back.
  constexpr auto kActs = static_cast<uint64_t>(Act::count);
  for (uint64_t i = 0, first = random_.below(kActs); i < kActs; ++i) {
    const uint64_t act = (first + i) % kActs;
    const std::string name = std::string("/") + kActNames[act];
    DFS_AWAIT_VALUE(mount::HandlePointer file, make_file(system, name));
    subjects_.push_back({static_cast<Act>(act), name, random_.chance(0.6), file->file().ino()});
    files.push_back(subjects_.back().act <= Act::truncate ? std::move(file) : nullptr);
  }
  DFS_AWAIT_OK(system.sync_directory(directory_));
  DFS_AWAIT(sleep(system.common().bus, 2 * kExilePause));
  if (phase_ != Phase::preparing) co_return Result<void>();

  phase_ = Phase::cut_off;
  set_cut(true);
  TaskScope programs;
  for (size_t i = 0; i < kActs; ++i) {
    programs.spawn(keep_outcome(subjects_[i], perform(system, subjects_[i], std::move(files[i]))));
  }
  if (!system.common().heads.queue.empty()) stage_.count("exile: changes are queued");
  stage_.client().scope().spawn(succeed(system.common().session.id()));
  const auto waits = [](const Subject& subject) { return !subject.outcome; };
  while (phase_ == Phase::cut_off || std::ranges::any_of(subjects_, waits)) {
    DFS_AWAIT(sleep(system.common().bus, kExilePause));
  }
  stage_.count("exile: bytes are rescued", system.common().heads.losses.rescued().size());
  co_return Result<void>();
}

Task<void> Exile::keep_outcome(Subject& subject, Done change) {
  Result<void> outcome = co_await change;
  subject.outcome.emplace(std::move(outcome));
}

Done Exile::perform(mount::FileSystem& system, const Subject& subject, mount::HandlePointer file) {
  const At at{directory_, subject.name};
  const At draft{directory_, "/draft"};
  const Act act = subject.act;
  if (act <= Act::append) {
    const std::string bytes(act == Act::upload ? kSmallWriteBytesMax + 1 : 5, 'x');
    const bool appends = act == Act::append;
    DFS_AWAIT_OK(file->write({appends ? 5u : 0u, Payload::of(bytes), appends}));
    DFS_AWAIT_OK(file->sync());
  }
  if (act == Act::truncate) DFS_AWAIT_OK(file->edit(Edit::resize, {0, 0}, 0));
  if (act == Act::chmod) {
    DFS_AWAIT_OK(system.change({}, {{subject.ino}, {}, {.set_mode = true}, 0600}));
  }
  if (act == Act::set_xattr) {
    DFS_AWAIT_OK(system.set_xattr({}, {subject.ino, {}, {"user.by", Blob{"exile"}}}));
  }
  if (act == Act::remove) DFS_AWAIT_OK(system.remove({}, at, false));
  if (act == Act::rename_over) DFS_AWAIT_OK(system.move({}, {draft, at}));
  co_return DFS_AWAIT(system.common().heads.barrier());
}

// ---- the other client

// It begins before or after the end of the session.
Task<void> Exile::succeed(MountId session) {
  Client& client = stage_.client();
  DFS_AWAIT(sleep(client.bus(), random_.between(Duration(0), stage_.options.mount_lease * 5 / 4)));
  for (Subject& subject : subjects_) {
    if (phase_ != Phase::cut_off) co_return;
    Result<void> changed;
    if (subject.is_contested) changed = DFS_AWAIT(change_meanwhile(subject));
    const Result<std::string> state = DFS_AWAIT(state_of(subject));
    if (changed && state) subject.state = *state;
  }
  while (phase_ == Phase::cut_off) {
    const Result<MountList> list = DFS_AWAIT(ask_monitor(client, ListMounts{session - 1}));
    const bool has_ended = list && (list->mounts.empty() || list->mounts.front().mount != session);
    if (has_ended && phase_ == Phase::cut_off) {
      phase_ = Phase::back;
      has_returned_ = true;
      stage_.world.after(Duration::zero(), [this] { set_cut(false); });
    }
    DFS_AWAIT(sleep(client.bus(), kExilePause));
  }
}

Done Exile::change_meanwhile(const Subject& subject) {
  Client& client = stage_.client();
  const std::string path = path_ + subject.name;
  const std::string bytes = "later";
  if (subject.act == Act::chmod) {
    DFS_AWAIT_OK(client.set_attributes({.path = path, .set_mode = true, .mode = 0640}));
  } else if (subject.act == Act::set_xattr) {
    DFS_AWAIT_OK(ask_monitor(client, ChangeXattr{subject.ino, {}, {"user.by", Blob{bytes}}}));
  } else if (subject.act == Act::rename_over && random_.chance(0.3)) {
    DFS_AWAIT_OK(client.remove(path, false));
  } else if (random_.chance(0.5)) {
    DFS_AWAIT_OK(client.put(std::make_shared<MemorySource>(bytes), path, impatient()));
  } else {
    CommitWrites write{{subject.ino}, {}, Edit::write, {{0, bytes.size()}}, {bytes}};
    write.crc32c = crc32c(bytes);
    DFS_AWAIT_OK(ask_monitor(client, write));
  }
  co_return Result<void>();
}

Task<Result<std::string>> Exile::state_of(const Subject& subject) {
  const LookUp request{{directory_, subject.name}};
  const Result<StatReply> found = DFS_AWAIT(ask_monitor(stage_.client(), request));
  if (found.code() == Code::not_found) co_return std::string("no file");
  DFS_CO_CHECK(found);
  const InodeInfo& info = found->info;
  std::string state = "inode " + std::to_string(info.ino) + ", version " +
                      std::to_string(info.version) + ", mode " + std::to_string(info.mode);
  DFS_AWAIT_VALUE(const XattrList list, ask_monitor(stage_.client(), ReadXattrs{info.ino}));
  for (const Xattr& each : list.xattrs) state += ", by " + each.value.bytes;
  co_return state;
}

Done Exile::judge() {
  for (const Subject& subject : subjects_) {
    if (!has_returned_ || !subject.state) continue;
    DFS_AWAIT_VALUE(const std::string now, state_of(subject));
    const std::string change = "the late change of " + path_ + subject.name;
    if (subject.is_contested && now != *subject.state) {
      stage_.findings.fault(change + " undoes later work: " + *subject.state + " became " + now);
    }
    if (!subject.outcome) continue;
    const Result<void>& outcome = *subject.outcome;
    if (subject.is_contested) {
      stage_.count("exile: later work stays");
    } else if (outcome ? now == *subject.state : outcome.error().has_reason(reason::kLate)) {
      stage_.findings.fault(change + " has met no later work, but is missing");
    } else if (outcome) {
      stage_.count("exile: a late change arrives");
    }
  }
  co_return Result<void>();
}

}  // namespace dfs::sim::everything
