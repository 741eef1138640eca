#include "actors/client/trees/local/sides.h"

#include <sys/stat.h>
#include <sys/vfs.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <set>

#include "actors/client/descriptor.h"
#include "actors/client/local_files.h"
#include "actors/client/paths.h"
#include "actors/client/trees/local/on_pool.h"
#include "messages/encoding/crc32c.h"

namespace dfs::trees {

namespace {

constexpr int64_t kSecond = 1'000'000'000;
constexpr int64_t kCoarsest = 2 * kSecond;  // of FAT
constexpr int kPartsPerPiece = 16;
// What every file system can tell: FAT begins in 1980, the inodes of ext3 end in 2038.
constexpr int64_t kFirstTime = 315'532'800 * kSecond;
constexpr int64_t kLastTime = 2'147'483'647 * kSecond;

std::string owner_text(uint32_t uid, uint32_t gid) {
  return std::to_string(uid) + ":" + std::to_string(gid);
}

std::string comparable_text(const GivenAttributes& given) {
  std::string text;
  for (const auto* list : {&given.acl, &given.default_acl}) {
    for (const AclEntry& entry : *list) {
      text += std::to_string(static_cast<int>(entry.tag)) + ":" + std::to_string(entry.id) + ":" +
              std::to_string(entry.rights) + " ";
    }
    text += "\n";
  }
  for (const Xattr& one : given.xattrs) {
    text += one.name + " " + std::to_string(one.value.bytes.size()) + " " + one.value.bytes;
  }
  return text;
}

// FAT and its like have one mode for all files, whatever is set.
bool keeps_modes(const std::string& path) {
  struct statfs about {};
  if (::statfs(path.c_str(), &about) != 0) return true;
  constexpr std::array<uint32_t, 5> kWithout = {0x4d44, 0x2011bab0, 0x5346544e, 0x7366746e, 0x482b};
  return !std::ranges::contains(kWithout, static_cast<uint32_t>(about.f_type));
}

SyncEntry sync_entry_of(const InodeInfo& info, bool all) {
  SyncEntry entry{info.type, info.size, time_of(info)};
  entry.target = info.target;
  entry.mode_known = info.mode_known;
  if (info.type != FileType::link) entry.mode = travelling_mode(info, all);
  if (info.crc32c_known) entry.crc32c = info.crc32c;
  if (all) entry.owner = owner_text(info.uid, info.gid);
  entry.has_more = all && (info.has_acl || info.has_xattrs);
  return entry;
}

// What read_attributes() tells.
struct ReadAttributes {
  FileType type;
  LocalAttributes attributes = {};
  Unkept unkept = {};
};

}  // namespace

Task<Result<std::optional<InodeInfo>>> Side::find(std::string path) {
  Result<InodeInfo> info = DFS_AWAIT(stat(std::move(path), true));
  if (info) co_return std::optional(std::move(*info));
  const bool missing = info.code() == Code::not_found || info.code() == Code::local_io;
  if (!missing) co_return info.error();
  co_return std::optional<InodeInfo>();
}

Task<Result<Told>> Side::told_of(std::string relative) {
  WalkedEntry entry{path_of(relative), {}, relative.empty() ? 0u : 1u};
  DFS_AWAIT_VALUE(entry.info, stat(entry.path, relative.empty()));
  co_return DFS_AWAIT(told(std::move(entry)));
}

Task<Result<std::string>> Side::more(std::string relative) {
  DFS_AWAIT_VALUE(const Told all, told_of(std::move(relative)));
  co_return comparable_text(all.given);
}

LocalSide::LocalSide(Job& job, AttributeBridge& attributes, std::string its_root, bool for_sync)
    : Side(std::move(its_root)),
      bus_(job.client.bus()),
      attributes_(attributes),
      details_{for_sync && !attributes.choice.all, for_sync && attributes.choice.all} {}

Lister LocalSide::lister() {
  return [&bus = bus_, details = details_](std::string directory, const std::string&) {
    return on_pool<ListReply>(bus, [directory, details] { return list_local(directory, details); });
  };
}

Task<Result<InodeInfo>> LocalSide::stat(std::string path, bool follows) {
  return on_pool<InodeInfo>(
      bus_, [path, follows, details = details_] { return stat_local(path, follows, details); });
}

Task<Result<InodeInfo>> LocalSide::look_at_root() {
  const auto look = [path = root]() -> Result<bool> { return keeps_modes(path); };
  DFS_AWAIT_VALUE(keeps_modes_, on_pool<bool>(bus_, look));
  co_return DFS_AWAIT(stat(root, true));
}

Task<Result<Told>> LocalSide::told(WalkedEntry entry) {
  const bool follows = entry.depth == 0 && entry.directory();
  const auto read = [path = entry.path, follows,
                     all = attributes_.choice.all]() -> Result<ReadAttributes> {
    struct stat info {};
    if ((follows ? ::stat : ::lstat)(path.c_str(), &info) != 0) {
      return local_error("cannot look at", path, errno);
    }
    ReadAttributes found{type_in_mode(info.st_mode)};
    found.attributes = read_attributes(path, info, all, found.unkept);
    return found;
  };
  DFS_AWAIT_VALUE(const ReadAttributes found, on_pool<ReadAttributes>(bus_, read));
  attributes_.count(found.unkept);
  co_return DFS_AWAIT(attributes_.told(found.type, found.attributes));
}

Task<Side::Times> LocalSide::times_of(std::vector<std::string> paths) {
  const auto look = [paths]() -> Result<Times> {
    Times times;
    for (const std::string& path : paths) {
      const Result<InodeInfo> info = stat_local(path, false);
      times.push_back(info ? std::optional(time_of(*info)) : std::nullopt);
    }
    return times;
  };
  Result<Times> times = DFS_AWAIT(on_pool<Times>(bus_, look));
  co_return times ? std::move(*times) : Times(paths.size());
}

Task<SyncEntry> LocalSide::describe(InodeInfo info) {
  const bool all = attributes_.choice.all && keeps_modes_;
  if (all) {
    info.uid = DFS_AWAIT(attributes_.owners.translate(Owner::user, info.uid, true));
    info.gid = DFS_AWAIT(attributes_.owners.translate(Owner::group, info.gid, true));
  }
  SyncEntry entry = sync_entry_of(info, all);
  if (!keeps_modes_) entry.mode.reset();
  co_return entry;
}

// One piece at a time, so that a cancelled flow does not read a large file to its end.
Task<Result<uint32_t>> LocalSide::crc32c(std::string file) {
  struct Reading {
    std::shared_ptr<Source> source;
    uint64_t offset = 0;
    uint32_t crc = 0;
  };
  const auto reading = std::make_shared<Reading>();
  const auto read_piece = [reading, path = path_of(file)]() -> Result<bool> {
    if (reading->source == nullptr) {
      DFS_VALUE(reading->source, open_source(path));
    }
    const size_t wanted = std::min<uint64_t>(reading->source->size(), kPartBytes - 1) + 1;
    const auto bytes = std::make_unique_for_overwrite<char[]>(wanted);
    for (int part = 0; part < kPartsPerPiece; ++part) {
      DFS_VALUE(const size_t got, reading->source->read(reading->offset, bytes.get(), wanted));
      if (got == 0) return false;
      reading->crc = dfs::crc32c(bytes.get(), got, reading->crc);
      reading->offset += got;
    }
    return true;
  };
  for (bool more = true; more;) {
    DFS_AWAIT_VALUE(more, on_pool<bool>(bus_, read_piece));
  }
  co_return reading->crc;
}

Task<bool> LocalSide::keeps_as(std::string path, int64_t wanted, int64_t kept) {
  const int64_t apart = wanted > kept ? wanted - kept : kept - wanted;
  if (apart >= kCoarsest && wanted >= kFirstTime && wanted <= kLastTime) co_return false;
  const std::string full = path_of(path);
  const size_t slash = full.rfind('/');
  const std::string directory = slash == std::string::npos ? "." : full.substr(0, slash + 1);
  const auto try_out = [directory, wanted] { return time_as_kept(directory, wanted); };
  const Result<int64_t> known = DFS_AWAIT(on_pool<int64_t>(bus_, try_out));
  // Where nothing can be tried, what is cut off counts for nothing.
  co_return known ? *known == kept : apart < kCoarsest&& kept % 100 == 0 && kept <= wanted;
}

Task<Result<InodeInfo>> ClusterSide::stat(std::string path, bool follows) {
  return follows ? job_.stat_followed(std::move(path), at_) : job_.stat(std::move(path), at_);
}

Task<Result<Told>> ClusterSide::told(WalkedEntry entry) {
  return read_told(job_, std::move(entry.path), std::move(entry.info), at_, choice_);
}

Task<Result<std::map<std::string, int64_t>>> ClusterSide::times_in(std::string directory) {
  std::map<std::string, int64_t> times;
  TreeWalk walk(job_.client.scope(), lister(), {}, {.depth_max = 1});
  walk.enter({std::move(directory), {}});
  while (true) {
    DFS_AWAIT_VALUE(const std::optional<WalkedEntry> entry, walk.read());
    if (!entry) co_return times;
    times[entry->path] = time_of(entry->info);
  }
}

// One list of each directory costs less than a question for each file.
Task<Side::Times> ClusterSide::times_of(std::vector<std::string> paths) {
  std::set<std::string> listed;
  std::map<std::string, int64_t> known;
  Times times;
  for (const std::string& path : paths) {
    if (!job_.over() && listed.insert(parent_path(path)).second) {
      auto found = DFS_AWAIT(times_in(parent_path(path)));
      if (found) known.merge(*found);
      if (!found && found.code() != Code::not_found) (void)job_.fail(path, found.error());
    }
    const auto time = known.find(path);
    times.push_back(time != known.end() ? std::optional(time->second) : std::nullopt);
  }
  co_return times;
}

Task<SyncEntry> ClusterSide::describe(InodeInfo info) {
  co_return sync_entry_of(info, choice_.all);
}

Task<Result<uint32_t>> ClusterSide::crc32c(std::string file) {
  co_return Error{Code::unsupported, "the checksum of " + path_of(file) + " is not known"};
}

}  // namespace dfs::trees
