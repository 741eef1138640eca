#include "actors/mount/heads/rescuer.h"

#include <array>
#include <ctime>

#include "messages/encoding/crc32c.h"

namespace dfs::mount {

namespace {

// Longer than a lease delays a request.
constexpr Duration kRescueWaits = std::chrono::seconds(8);
constexpr uint32_t kNamesTriedMax = 64;
constexpr size_t kKeptNameBytes = 200;
// A copy in the cluster goes through the log of the heads.
constexpr uint64_t kRescuedInClusterBytesMax = 4 << 20;

void apply_writes(const PendingChange& change, LostFileNote& file) {
  const CommitWrites& writes = *change.writes;
  std::string& content = file.content.bytes;
  if (writes.edit == Edit::resize) {
    content.resize(std::min<uint64_t>(content.size(), writes.ranges.front().end()));
    if (writes.ranges.front().end() == 0) file.is_whole = true;
    return;
  }
  size_t taken = 0;
  for (const FileRange& range : writes.ranges) {
    const uint64_t offset = writes.edit == Edit::append ? change.size_before : range.offset;
    if (offset == 0 && range.length >= change.size_before) file.is_whole = true;
    content.resize(std::max<uint64_t>(content.size(), offset + range.length));
    content.replace(offset, range.length, writes.content.bytes, taken, range.length);
    taken += range.length;
  }
}

// Above its lease, a directory may have another pool or other readers.
void place_at(const PendingChange& change, LostFileNote& file) {
  const auto top = std::ranges::find(change.way, change.top);
  file.path = change.path;
  file.directories.assign(change.way.begin(), top == change.way.end() ? top : top + 1);
}

// An editor saves under a temporary name, and would overwrite that file with its next save.
void note_former_name(const PendingChange& rename, std::map<Ino, LostFileNote>& files) {
  const Result<MoveName> request = decode<MoveName>(rename.change.request.bytes);
  if (!request) return;
  const CachedName former{request->from.in, request->from.path.substr(1), rename.subject()};
  files.try_emplace(former.ino,
                    LostFileNote{.ino = former.ino, .as = request->as, .former = {former}});
}

// The first name of `path` is the first of the directories.
std::string directory_at(std::string path, size_t depth) {
  for (size_t i = 0; i <= depth && !path.empty(); ++i) path.erase(path.rfind('/'));
  return path;
}

}  // namespace

std::vector<LostFileNote> files_in(const std::vector<PendingChange>& lost) {
  std::map<Ino, LostFileNote> files;
  for (const PendingChange& change : lost) {
    if (change.ends_victim) files.erase(change.change.victim);
    if (change.change.type == Type::MoveName) note_former_name(change, files);
    if (change.writes) {
      const LostFileNote first{.ino = change.subject(), .as = change.writes->as, .is_whole = false};
      const auto renamed = files.find(change.subject());
      if (renamed != files.end() && !renamed->second.former.empty()) renamed->second = first;
      apply_writes(change, files.try_emplace(change.subject(), first).first->second);
    }
    const auto file = files.find(change.subject());
    if (file != files.end() && change.change.type != Type::RemoveName)
      place_at(change, file->second);
  }
  std::vector<LostFileNote> all;
  for (auto& [ino, file] : files) {
    if (!file.content.bytes.empty() || !file.former.empty()) all.push_back(std::move(file));
  }
  return all;
}

std::string name_of_copy(const std::string& path, bool is_whole, int64_t time_ms, uint32_t number) {
  std::string name = path.substr(path.rfind('/') + 1);
  if (name.size() > kKeptNameBytes) {
    size_t end = kKeptNameBytes;
    while (end > 0 && (name[end] & 0xc0) == 0x80) --end;  // inside a letter of UTF-8
    name.resize(end);
  }
  const std::time_t seconds = time_ms / 1000;
  std::tm time{};
  gmtime_r(&seconds, &time);
  std::array<char, 32> stamp{};
  std::strftime(stamp.data(), stamp.size(), "%Y%m%d-%H%M%S", &time);
  return name + (is_whole ? ".rescued-" : ".rescued-part-") + stamp.data() +
         (number == 0 ? "" : "-" + std::to_string(number));
}

// All notes come before the first request.
void Rescuer::take(const std::vector<PendingChange>& lost) {
  for (LostFileNote& file : files_in(lost)) {
    Note note = session_.notebook.write(file);
    waiting_.push_back({std::move(file), std::move(note)});
  }
  start();
}

void Rescuer::inherit() {
  for (auto& noted : session_.notebook.inherit<LostFileNote>()) {
    waiting_.push_back({std::move(noted.value), std::move(noted.note)});
  }
  start();
}

void Rescuer::start() {
  if (!waiting_.empty() && !std::exchange(is_saving_, true)) scope_.spawn(save_all());
}

Task<void> Rescuer::settle() {
  while (!is_idle()) DFS_AWAIT(saved_.wait());
}

// Heads that have not answered once get no more of these files.
Task<void> Rescuer::save_all() {
  DFS_AWAIT(sleep(bus_, Duration::zero()));  // the caller has not finished its notes
  for (bool answers = true; !waiting_.empty();) {
    const LostFileNote& file = waiting_.front().file;
    LocalCopy copy{file.path, file.as, {}, file.is_whole};
    if (file.former.empty()) copy.bytes.put(0, Payload::of(file.content.bytes));
    bool is_saved = false;
    for (size_t i = 0; i < file.directories.size() && answers && !avoids_cluster_ && !is_saved;
         ++i) {
      const Result<std::string> name = DFS_AWAIT(save_in(file.directories[i], copy, file.former));
      if (name) report({file.path, directory_at(file.path, i) + "/" + *name});
      is_saved = name.ok();
      answers = !is_retryable(name.code());
    }
    if (!is_saved && file.former.empty()) DFS_AWAIT(save_locally(std::move(copy)));
    waiting_.pop_front();
  }
  is_saving_ = false;
  saved_.notify();
}

// The requests name no holder. So the mount's own leases do not miss the copy. No kernel has
// checked that the writer may still come here, so the heads do.
Task<Result<std::string>> Rescuer::save_in(Ino directory, const LocalCopy& file,
                                           std::vector<CachedName> former) {
  const Caller as{file.as.named, file.as.uid, file.as.gid, file.as.groups, file.as.named};
  for (uint32_t number = 0;; ++number) {
    const std::string name = name_of_copy(file.path, file.is_whole, bus_.wall_ms(), number);
    const At at{directory, "/" + name};
    if (!former.empty()) {
      MoveName move{{former[0].directory, "/" + former[0].name}, at, as};
      move.as.cached = former;
      move.replace = false;
      const Result<InodesChanged> moved = DFS_AWAIT(session_.ask(move, kRescueWaits));
      if (moved.code() == Code::exists && number < kNamesTriedMax) continue;
      DFS_CO_CHECK(moved);
      co_return name;
    }
    const Result<InodesChanged> made =
        DFS_AWAIT(session_.ask(MakeInode{at, as, FileType::file, 0600}, kRescueWaits));
    if (made.code() == Code::exists && number < kNamesTriedMax) continue;
    if (!made) co_return made.error();
    const Result<void> filled = DFS_AWAIT(fill(made->inodes.front().ino, as, file.bytes));
    if (filled) co_return name;
    (void)DFS_AWAIT(session_.ask(RemoveName{at, as}, kRescueWaits));
    co_return filled.error();
  }
}

// Small commits need no storage node.
Task<Result<void>> Rescuer::fill(Ino copy, Caller as, const RangeMap<Payload>& bytes) {
  for (const FileRange& range : bytes.ranges()) {
    for (uint64_t offset = range.offset; offset < range.end(); offset += kSmallWriteBytesMax) {
      CommitWrites part{{copy}, as, Edit::write};
      part.ranges = {{offset, std::min<uint64_t>(kSmallWriteBytesMax, range.end() - offset)}};
      bytes.visit(part.ranges.front(), [&](uint64_t, const Payload& piece) {
        part.content.bytes += piece.view();
        return true;
      });
      part.crc32c = crc32c(part.content.bytes);
      DFS_AWAIT_OK(session_.ask(std::move(part), kRescueWaits));
    }
  }
  co_return Result<void>();
}

Task<void> Rescuer::save_beside(Ino directory, LocalCopy copy) {
  if (!avoids_cluster_ && copy.bytes.bytes() <= kRescuedInClusterBytesMax) {
    const Result<std::string> name = DFS_AWAIT(save_in(directory, copy));
    if (name) co_return report({copy.path, directory_at(copy.path, 0) + "/" + *name});
  }
  DFS_AWAIT(save_locally(std::move(copy)));
}

Task<void> Rescuer::save_locally(LocalCopy copy) {
  const std::string path = copy.path;
  Result<std::string> place(Code::unsupported, "this mount has no local disk");
  ++local_saves_;
  if (write_local_copy) place = DFS_AWAIT(write_local_copy(std::move(copy)));
  --local_saves_;
  if (place) {
    report({path, *place, true});
  } else {
    bus_.log(Level::error, "the bytes of a file are lost, because no place takes a copy",
             {{"path", path}, {"why", place.error().text}});
  }
  saved_.notify();
}

void Rescuer::report(RescuedView rescued) {
  bus_.log(Level::error,
           rescued.is_local ? "a file is saved on this machine" : "a file is saved in the cluster",
           {{"path", rescued.path}, {"place", rescued.place}});
  losses_.add_rescued(std::move(rescued));
}

}  // namespace dfs::mount
