#include "tests/sim/everything/user.h"

#include <algorithm>

#include "tests/shrinking.h"
#include "tests/sim/content.h"
#include "tests/sim/everything/auditor.h"

namespace dfs::sim::everything {

namespace {

constexpr const char* kWayNames[] = {"dfsctl", "S3", "mount", "write-back mount"};

// The tree has nothing that fits the action now.
Result<void> nothing_to_do() {
  return {Code::cancelled, "nothing to do"};
}

std::string directory_above(const std::string& path) {
  return path.substr(0, path.rfind('/'));
}

}  // namespace

const User::Action User::kActions[] = {
    {"store a file", 14, Door::Ability::store, &User::store_one},
    {"store many small files", 5, Door::Ability::store, &User::store_many},
    {"replace a file", 8, Door::Ability::replace, &User::replace},
    {"write inside a file", 7, Door::Ability::write, &User::write},
    {"copy a file", 6, Door::Ability::copy, &User::copy},
    {"make a hard link", 5, Door::Ability::link, &User::link},
    {"rename a file", 9, Door::Ability::rename, &User::rename_file},
    {"rename a directory", 4, Door::Ability::rename, &User::rename_directory},
    {"make a directory", 4, Door::Ability::make_directory, &User::make_directory},
    {"remove a file", 4, Door::Ability::store, &User::remove_file},
    {"remove most files of a directory", 3, Door::Ability::store, &User::remove_neighbours},
    {"remove a tree", 1, Door::Ability::remove_tree, &User::remove_tree},
    {"read a recent change", 14, Door::Ability::store, &User::read_recent},
    {"read anything", 10, Door::Ability::store, &User::read_any},
};

void User::poll() {
  if (!process_.ready() || process_.frozen() || incarnation_ == process_.incarnation()) return;
  incarnation_ = process_.incarnation();
  Cluster::client(process_).scope().spawn(run());
}

std::unique_ptr<Door> User::make_door() {
  Client& client = Cluster::client(process_);
  if (!seat_.ticket.empty()) client.set_ticket(seat_.ticket);
  if (seat_.way == Seat::Way::dfsctl) return make_client_door(client, random_.fork());
  if (seat_.way == Seat::Way::s3) return make_s3_door(client, stage_.scenario, random_.fork());
  return make_mount_door(client, seat_.top, seat_.way != Seat::Way::mount, random_.fork());
}

Task<void> User::run() {
  Bus& bus = Cluster::client(process_).bus();
  const std::unique_ptr<Door> door = make_door();
  for (bool is_open = false; !is_open;) {
    DFS_AWAIT(sleep(bus, std::chrono::milliseconds(100)));
    const Result<void> opened = DFS_AWAIT(door->open());
    is_open = opened.ok();
  }
  while (true) {
    DFS_AWAIT(sleep(bus, random_.between(Duration(0), stage_.options.pause_max)));
    const Action& action = some_action(*door);
    const Result<void> done = DFS_AWAIT((this->*action.run)(*door));
    if (done) {
      stage_.count(std::string("users: ") + action.name);
      stage_.count(std::string("through: ") + kWayNames[static_cast<size_t>(seat_.way)]);
      if (!seat_.ticket.empty() && seat_.top != "/") stage_.count("through: a token with --below");
    } else if (done.code() == Code::no_space || done.code() == Code::over_quota) {
      stage_.count(std::string("refused: ") + name_of(done.code()));
    }
  }
}

const User::Action& User::some_action(const Door& door) {
  std::vector<const Action*> lots;
  for (const Action& action : kActions) {
    if (door.can(action.needs)) lots.insert(lots.end(), action.weight, &action);
  }
  return *random_.pick(lots);
}

Done User::send(Door& door, Ledger::Claim& claim, std::string what, Done change) {
  stage_.tell(process_.name(), what);
  const Result<void> answer = co_await change;
  stage_.tell(process_.name(), what + ": " + (answer ? "done" : answer.error().describe()));
  ++stage_.findings.operations;
  if (answer) {
    claim.end(Ledger::End::done);
  } else if (door.is_refusal(answer.error())) {
    ++stage_.findings.refused;
    claim.end(Ledger::End::refused);
  } else {
    ++stage_.findings.unknown;
    claim.end(Ledger::End::unknown);
  }
  co_return answer;
}

// ---- choices

bool User::reaches(const Promise& promise) const {
  return std::ranges::all_of(promise.places, [&](const std::string& place) {
    return is_within(place, seat_.top) && !is_within(place, kBallast);
  });
}

std::vector<PromisePointer> User::usable(const Wanted& wanted) const {
  return ledger_.promises([&](const Promise& promise) {
    return promise.kind == Promise::Kind::name && promise.is_certain() && reaches(promise) &&
           wanted(promise);
  });
}

PromisePointer User::some_file(const Wanted& wanted) {
  const std::vector<PromisePointer> files = usable([&](const Promise& promise) {
    return promise.content && ledger_.is_free(promise.path()) && (!wanted || wanted(promise));
  });
  return files.empty() ? nullptr : random_.pick(files);
}

PromisePointer User::some_movable_directory() {
  const std::vector<PromisePointer> directories = usable([&](const Promise& promise) {
    return !promise.content && !promise.fixed && ledger_.is_free(promise.path());
  });
  return directories.empty() ? nullptr : random_.pick(directories);
}

// Empty if no directory is free.
std::string User::some_new_path(const std::string& stem, const std::string& outside) {
  const std::string name = "/" + ledger_.fresh_name(stem);
  const std::vector<PromisePointer> directories = usable([&](const Promise& promise) {
    return !promise.content && ledger_.is_free(promise.path() + name) &&
           (outside.empty() || !is_within(promise.path(), outside));
  });
  return directories.empty() ? "" : random_.pick(directories)->path() + name;
}

// On the heads for good, in a pack, an object of its own, or several blocks.
uint64_t User::some_size() {
  const uint64_t kind = random_.below(200);
  if (kind < 20) return random_.between(1, 512);
  if (kind < 130) return random_.between(513, 8000);
  if (kind < 199 || stage_.scenario.nearly_full) return kSmallWriteBytesMax + random_.below(8000);
  return kBlockBytesMin + random_.below(8000);
}

std::string User::some_bytes(uint64_t size) {
  std::string bytes(size, '\0');
  Content{random_.next()}.fill(0, reinterpret_cast<uint8_t*>(bytes.data()), size);
  if (!stage_.scenario.formats || random_.chance(0.35)) return bytes;
  return shrinking(std::move(bytes), random_.chance(0.8) ? 0 : random_.below(size + 1));
}

// ---- content

// Of several files, some may be stored although the call fails. They are new, so nobody misses
// them.
Done User::store(Door& door, std::vector<NewFile> files) {
  std::vector<std::string> paths;
  std::string what = "store";
  for (const NewFile& file : files) {
    paths.push_back(file.path);
    what += " " + file.path + " (" + std::to_string(file.bytes.size()) + ")";
  }
  Ledger::Claim claim(ledger_, paths);
  ledger_.will_store(claim, files);
  co_return DFS_AWAIT(send(door, claim, what, door.store(files)));
}

Done User::store_one(Door& door) {
  const std::string path = some_new_path("f");
  if (path.empty()) co_return nothing_to_do();
  co_return DFS_AWAIT(store(door, {{path, some_bytes(some_size())}}));
}

Done User::store_many(Door& door) {
  const std::string stem = some_new_path("f");
  if (stem.empty()) co_return nothing_to_do();
  std::vector<NewFile> files(random_.between(3, 8));
  for (size_t i = 0; i < files.size(); ++i) {
    files[i] = {stem + "." + std::to_string(i), some_bytes(random_.between(600, 16'000))};
  }
  co_return DFS_AWAIT(store(door, std::move(files)));
}

// If a rule has removed the name, a put makes a new file, and the other links keep the old one.
Done User::replace(Door& door) {
  const bool wants_version = seat_.way == Seat::Way::s3 && random_.chance(0.6);
  const PromisePointer file = some_file([&](const Promise& promise) {
    const bool may_part = promise.may_be_gone || is_within(promise.path(), kBucketsRoot);
    return !(promise.content->linked && may_part) &&
           (!wants_version || is_within(promise.path(), kVersioned));
  });
  if (!file) co_return nothing_to_do();
  co_return DFS_AWAIT(store(door, {{file->path(), some_bytes(some_size())}}));
}

Done User::write(Door& door) {
  const PromisePointer file = some_file();
  if (!file) co_return nothing_to_do();
  std::string after = file->content->choices.front();
  const uint64_t offset = random_.below(after.size() + 1);
  const std::string bytes = some_bytes(std::min<uint64_t>(some_size(), 2 * kSmallWriteBytesMax));
  after.replace(offset, bytes.size(), bytes);
  Ledger::Claim claim(ledger_, {file->path()});
  ledger_.will_write(claim, file, std::move(after));
  co_return DFS_AWAIT(
      send(door, claim, "write " + file->path(), door.write(file->path(), offset, bytes)));
}

Done User::copy(Door& door) {
  const PromisePointer file = some_file();
  const std::string to = some_new_path("f");
  if (!file || to.empty()) co_return nothing_to_do();
  const std::vector<NewFile> files = {{to, file->content->choices.front()}};
  Ledger::Claim claim(ledger_, {file->path(), to});
  ledger_.will_store(claim, files);
  co_return DFS_AWAIT(
      send(door, claim, "copy " + file->path() + " " + to, door.copy(file->path(), to)));
}

// ---- names

Done User::link(Door& door) {
  const PromisePointer file = some_file();
  const std::string to = some_new_path("f");
  if (!file || to.empty()) co_return nothing_to_do();
  Ledger::Claim claim(ledger_, {file->path(), to});
  ledger_.will_link(claim, file, to);
  co_return DFS_AWAIT(
      send(door, claim, "link " + file->path() + " " + to, door.link(file->path(), to)));
}

Done User::rename(Door& door, std::string from, std::string to) {
  Ledger::Claim claim(ledger_, {from, to});
  ledger_.will_rename(claim, from, to);
  DFS_AWAIT_OK(send(door, claim, "rename " + from + " " + to, door.rename(from, to)));
  const bool was_inside = is_within(from, kBucketsRoot);
  if (was_inside != is_within(to, kBucketsRoot)) {
    stage_.count(was_inside ? "renamed: out of the buckets" : "renamed: into the buckets");
  }
  if (is_bucket(from)) stage_.count("renamed: a bucket");
  co_return Result<void>();
}

Done User::rename_file(Door& door) {
  const PromisePointer file = some_file();
  if (!file) co_return nothing_to_do();
  const auto is_another = [&](const Promise& other) { return other.content != file->content; };
  const PromisePointer victim = random_.chance(0.3) ? some_file(is_another) : nullptr;
  const std::string to = victim ? victim->path() : some_new_path("f");
  if (to.empty()) co_return nothing_to_do();
  co_return DFS_AWAIT(rename(door, file->path(), to));
}

Done User::rename_directory(Door& door) {
  const PromisePointer directory = some_movable_directory();
  if (!directory) co_return nothing_to_do();
  const bool becomes_bucket = is_within(kBucketsRoot, seat_.top) && random_.chance(0.2);
  const std::string to =
      becomes_bucket ? ledger_.fresh_name("/s3/bucket") : some_new_path("d", directory->path());
  if (to.empty() || !ledger_.is_free(to)) co_return nothing_to_do();
  co_return DFS_AWAIT(rename(door, directory->path(), to));
}

Done User::make_directory(Door& door) {
  const std::string path = some_new_path("d");
  if (path.empty()) co_return nothing_to_do();
  Ledger::Claim claim(ledger_, {path});
  ledger_.will_make_directory(claim, path);
  co_return DFS_AWAIT(send(door, claim, "mkdir " + path, door.make_directory(path)));
}

Done User::remove(Door& door, std::string path) {
  Ledger::Claim claim(ledger_, {path});
  ledger_.will_remove(claim, path);
  co_return DFS_AWAIT(send(door, claim, "remove " + path, door.remove(path)));
}

Done User::remove_file(Door& door) {
  const PromisePointer file = some_file();
  if (!file) co_return nothing_to_do();
  co_return DFS_AWAIT(remove(door, file->path()));
}

// This leaves packs half dead.
Done User::remove_neighbours(Door& door) {
  const PromisePointer spared = some_file();
  if (!spared) co_return nothing_to_do();
  const std::string directory = directory_above(spared->path());
  for (int removed = 0; removed < 5; ++removed) {
    const PromisePointer file = some_file([&](const Promise& promise) {
      return &promise != spared.get() && directory_above(promise.path()) == directory;
    });
    if (!file) break;
    DFS_AWAIT_OK(remove(door, file->path()));
  }
  co_return Result<void>();
}

Done User::remove_tree(Door& door) {
  const PromisePointer directory = some_movable_directory();
  if (!directory) co_return nothing_to_do();
  co_return DFS_AWAIT(remove(door, directory->path()));
}

// ---- reads

Done User::read(Door& door, PromisePointer promise) {
  const bool is_name = promise->kind == Promise::Kind::name;
  const Ledger::Claim claim(ledger_, is_name ? promise->places : std::vector<std::string>());
  Door* const own = promise->is_certain() ? &door : nullptr;
  co_return DFS_AWAIT(audit_promise(stage_, Cluster::client(process_), own, promise));
}

// A rule that is too early shows only until the right time has come.
Done User::read_recent(Door& door) {
  std::vector<PromisePointer> recent = ledger_.promises([&](const Promise& promise) {
    const bool is_present = promise.kind == Promise::Kind::name && ledger_.is_free(promise.path());
    return (is_present || promise.kind == Promise::Kind::version) && promise.is_certain() &&
           promise.content && !promise.may_be_gone && reaches(promise) &&
           is_within(promise.path(), kBucketsRoot);
  });
  std::ranges::stable_sort(recent, std::greater(), [](const PromisePointer& promise) {
    return promise->replaced_ms == kNeverMs ? promise->told_ms : promise->replaced_ms;
  });
  recent.resize(std::min<size_t>(recent.size(), 12));
  if (recent.empty()) co_return nothing_to_do();
  co_return DFS_AWAIT(read(door, random_.pick(recent)));
}

Done User::read_any(Door& door) {
  const std::vector<PromisePointer> all = ledger_.promises([&](const Promise& promise) {
    const auto is_free = [&](const std::string& place) { return ledger_.is_free(place); };
    return reaches(promise) &&
           (promise.kind != Promise::Kind::name || std::ranges::all_of(promise.places, is_free));
  });
  if (all.empty()) co_return nothing_to_do();
  co_return DFS_AWAIT(read(door, random_.pick(all)));
}

}  // namespace dfs::sim::everything
