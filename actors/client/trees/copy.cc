#include "actors/client/trees/copy.h"

#include <algorithm>
#include <iterator>
#include <map>

#include "actors/client/paths.h"
#include "actors/client/trees/cluster_target.h"
#include "actors/client/trees/crew.h"
#include "actors/client/trees/file_copier.h"
#include "actors/client/trees/former_attributes.h"
#include "actors/client/trees/hard_links.h"
#include "actors/client/trees/in_place.h"
#include "actors/client/trees/same_content.h"
#include "actors/client/trees/steady_moment.h"

namespace dfs::trees {

namespace {

constexpr size_t kBatchEntriesMax = 2048;  // they wait while the batch before them is copied
// Entries that are worth a round of requests: fewer than one page of a listing brings, so that they
// are copied while the head looks for the next one.
constexpr size_t kWorthCopying = 750;
static_assert(kWorthCopying < kListEntriesMax);

// One copy. Of a tree, the walk collects a batch of entries while the batch before it is copied.
class Copier {
 public:
  Copier(Job& job, const Copy& order)
      : job_(job),
        order_(order),
        target_(job),
        files_(job, order),
        hard_links_(job, order, target_, std::bind_front(&Copier::copy_alone, this)) {
    files_.on_copied = std::bind_front(&HardLinks::note_content, &hard_links_);
  }

  Task<Result<void>> copy_file(InodeInfo info);
  Task<Result<void>> copy_link(InodeInfo info);
  Task<Result<void>> copy_tree(InodeInfo root);

 private:
  // A directory that is not done yet.
  struct Open {
    PlacedDirectory placed;
    std::string seen = {};  // the last name that was looked for in the one that is there
  };
  // What happens to a name that the target has already.
  enum class Fate { stays, gets_attributes, gets_content, gets_new_file };
  struct Batch {
    std::vector<WalkedEntry> directories = {};
    std::map<std::string, std::vector<FilePair>> files = {};  // by directory of the target
    std::vector<PlacedLink> links = {};
    std::vector<FilePair> further_names = {};  // of files that the walk has passed
    std::vector<std::string> left = {};        // directories of which all was seen
    size_t entries = 0;
  };

  Told told_of_link(const InodeInfo& info) const {
    return order_.whole ? told_in(info, {.all = true}) : Told();
  }
  std::string target_of(const WalkedEntry& entry) const {
    return entry.depth == 0 ? order_.to : join_path(order_.to, entry.below(order_.from));
  }
  // Whether it matters what the target has at a name.
  bool looks_first() const {
    return order_.existing != Existing::refuse &&
           (order_.whole || order_.existing != Existing::replace);
  }
  void fail_to_list(const std::string& directory, const Error& error) {
    ++job_.counts.failed;
    (void)job_.fail(directory, error);
  }

  Task<Result<void>> claim_root(InodeInfo root);
  void collect(WalkedEntry entry, Batch& batch);
  Task<void> copy_batch(Batch batch);
  Task<void> describe(const WalkedEntry& source, PlacedDirectory& directory);
  Task<void> make_directories(std::vector<WalkedEntry> sources);
  Task<void> verify_checksum(const FilePair& pair, InodeInfo* there);
  Fate fate_of(const FilePair& pair, const InodeInfo& there);
  Task<std::map<std::string, InodeInfo>> entries_up_to(Open& directory, std::string last);
  Task<void> copy_files(Batch& batch);
  Task<void> copy_links(std::vector<PlacedLink> links);
  Task<void> copy_alone(FilePair pair);
  Task<void> copy_file_alone(FilePair pair);

  Job& job_;
  const Copy& order_;
  ClusterTarget target_;
  FileCopier files_;
  HardLinks hard_links_;
  std::map<std::string, Open> open_;  // by the path in the target
};

Task<Result<void>> Copier::copy_file(InodeInfo info) {
  const std::vector<FilePair> pairs(1, {order_.from, order_.to, info});
  Fate fate = Fate::gets_content;
  if (looks_first()) {
    Result<InodeInfo> there = DFS_AWAIT(job_.stat(order_.to));
    if (!there && there.code() != Code::not_found) co_return there.error();
    DFS_AWAIT(verify_checksum(pairs[0], there ? &*there : nullptr));
    if (there) fate = fate_of(pairs[0], *there);
  }
  if (fate == Fate::gets_attributes) DFS_AWAIT(restore_attributes(job_, order_, target_, pairs[0]));
  if (fate == Fate::stays || fate == Fate::gets_attributes) co_return Result<void>();
  if (order_.in_place) DFS_AWAIT_OK(files_.stay_in_place());
  if (order_.existing == Existing::refuse && !order_.dry_run) {
    DFS_AWAIT_OK(files_.copy_to_new_name(pairs[0]));
    if (!order_.whole) co_return Result<void>();
    DFS_AWAIT_VALUE(const Told told, read_all_told(job_, order_.from, order_.at));
    co_return DFS_AWAIT(target_.set(order_.to, info.type, told));
  }
  DFS_AWAIT(fate == Fate::gets_new_file ? files_.copy_apart(pairs[0]) : files_.copy(pairs));
  co_return Result<void>();
}

Task<Result<void>> Copier::copy_link(InodeInfo info) {
  if (order_.existing == Existing::keep) {
    const Result<InodeInfo> there = DFS_AWAIT(job_.stat(order_.to));
    if (there) co_return Result<void>();
  }
  const PlacedLink link{order_.to, info.target, told_of_link(info)};
  if (!order_.dry_run) {
    DFS_AWAIT_OK(order_.existing == Existing::refuse ? target_.add(link) : target_.place(link));
  }
  ++job_.counts.links;
  job_.tell({Step::Action::link, order_.from, order_.to, info.target});
  co_return Result<void>();
}

void Copier::collect(WalkedEntry entry, Batch& batch) {
  std::string to = target_of(entry);
  if (entry.leaves) return batch.left.push_back(std::move(to));
  ++batch.entries;
  if (entry.closed) fail_to_list(entry.path, *entry.closed);
  if (entry.directory()) return batch.directories.push_back(std::move(entry));
  FilePair pair{std::move(entry.path), std::move(to), std::move(entry.info)};
  if (hard_links_.is_further_name(pair)) {
    batch.further_names.push_back(std::move(pair));
  } else if (pair.info.type == FileType::link) {
    batch.links.push_back({std::move(pair.to), pair.info.target, told_of_link(pair.info)});
  } else {
    std::vector<FilePair>& siblings = batch.files[parent_path(pair.to)];
    siblings.push_back(std::move(pair));
  }
}

Task<void> Copier::describe(const WalkedEntry& source, PlacedDirectory& directory) {
  const AttributeChoice choice{.all = order_.whole};
  Result<Told> told = DFS_AWAIT(read_told(job_, source.path, source.info, order_.at, choice));
  if (!told) (void)job_.fail(source.path, told.error());
  // Without its access list, a directory must not get the rights that only the list gave.
  directory.told = told ? std::move(*told) : told_in(source.info, {});
  if (order_.whole) co_return;
  GivenAttributes& given = directory.told.given = {};
  if (order_.directory_xattr.empty() || !source.info.has_xattrs) co_return;
  Result<XattrList> found = DFS_AWAIT(
      job_.client.xattrs(GetXattrs{source.path, order_.directory_xattr, false, order_.at}));
  given.set_xattrs = found.ok();
  if (found) given.xattrs = std::move(found->xattrs);
  if (!found && found.code() != Code::not_found) (void)job_.fail(source.path, found.error());
}

Task<void> Copier::make_directories(std::vector<WalkedEntry> sources) {
  std::vector<PlacedDirectory> directories;
  for (const WalkedEntry& source : sources) directories.push_back({target_of(source)});
  const auto step = [&](size_t i) { return describe(sources[i], directories[i]); };
  DFS_AWAIT(job_.each(sources.size(), job_.requests_at_once(), step));
  if (!order_.dry_run) {
    const bool made = DFS_AWAIT(target_.make(directories));
    if (!made) ++job_.counts.failed;
  }
  for (PlacedDirectory& directory : directories) {
    directory.is_new |= order_.existing == Existing::refuse;  // claim_root() has made the root
    const std::string path = directory.path;
    open_.emplace(path, Open{std::move(directory)});
  }
}

// A checksum that hides other content counts as unknown from now on. `there` may be null.
Task<void> Copier::verify_checksum(const FilePair& pair, InodeInfo* there) {
  if (there == nullptr || order_.existing != Existing::keep_if_same) co_return;
  const FileAtMoment source{pair.from, order_.at, pair.info};
  const FileAtMoment present{pair.to, {}, *there};
  const bool misleads = DFS_AWAIT(checksums_mislead(job_.client, source, present));
  if (misleads) there->crc32c_known = false;
}

Copier::Fate Copier::fate_of(const FilePair& pair, const InodeInfo& there) {
  const bool keeps_all = order_.existing == Existing::keep;
  if (!keeps_all && hard_links_.must_part(pair, there)) return Fate::gets_new_file;
  if (order_.existing == Existing::replace) return Fate::gets_content;
  const bool same = has_content(there, pair.info);
  if (same) hard_links_.note_content(pair);
  if (same && !keeps_all) ++job_.counts.same;
  if (keeps_all) return Fate::stays;
  if (!same) return Fate::gets_content;
  const bool differs = order_.whole && may_have_other_attributes(there, pair.info);
  return differs ? Fate::gets_attributes : Fate::stays;
}

// Those behind the names of the call before.
Task<std::map<std::string, InodeInfo>> Copier::entries_up_to(Open& directory, std::string last) {
  std::map<std::string, InodeInfo> there;
  for (bool more = true; more && directory.seen < last && !job_.over();) {
    Result<ListReply> page =
        DFS_AWAIT(job_.client.list(directory.placed.path, directory.seen, kListEntriesMax));
    // A directory that one may fill and not list is no reason to fail a plain replacement.
    const bool is_closed = page.code() == Code::denied && order_.existing == Existing::replace;
    if (!page && page.code() != Code::not_found && !is_closed)
      (void)job_.fail(directory.placed.path, page.error());
    if (!page) break;
    more = page->more && !page->entries.empty();
    for (ListEntry& entry : page->entries) {
      if (entry.name > last) more = false;
      if (entry.name <= last) there.emplace(std::move(entry.name), std::move(entry.info));
    }
    directory.seen = more ? there.rbegin()->first : last;
  }
  co_return there;
}

// The pairs of a directory are in the order of their names.
Task<void> Copier::copy_files(Batch& batch) {
  std::vector<FilePair> together;
  std::vector<FilePair> apart;
  std::vector<FilePair> kept;
  for (auto& siblings : batch.files) {
    std::vector<FilePair>& pairs = siblings.second;
    if (target_.is_cut_off(siblings.first)) {
      job_.counts.failed += pairs.size();
      continue;
    }
    const auto open = open_.find(siblings.first);
    std::map<std::string, InodeInfo> there;
    if (looks_first() && open != open_.end() && !open->second.placed.is_new)
      there = DFS_AWAIT(entries_up_to(open->second, base_name(pairs.back().to)));
    const auto verify = [&](size_t i) {
      const auto found = there.find(base_name(pairs[i].to));
      return verify_checksum(pairs[i], found == there.end() ? nullptr : &found->second);
    };
    if (!there.empty()) DFS_AWAIT(job_.each(pairs.size(), job_.requests_at_once(), verify));
    for (FilePair& pair : pairs) {
      const auto found = there.find(base_name(pair.to));
      const Fate fate = found == there.end() ? Fate::gets_content : fate_of(pair, found->second);
      if (fate == Fate::stays) continue;
      std::vector<FilePair>& group = fate == Fate::gets_attributes ? kept
                                     : fate == Fate::gets_new_file ? apart
                                                                   : together;
      group.push_back(std::move(pair));
    }
  }
  DFS_AWAIT(files_.copy(std::move(together)));
  const auto step = [&](size_t i) { return files_.copy_apart(apart[i]); };
  DFS_AWAIT(job_.each(apart.size(), job_.requests_at_once(), step));
  const auto mend = [&](size_t i) { return restore_attributes(job_, order_, target_, kept[i]); };
  DFS_AWAIT(job_.each(kept.size(), job_.requests_at_once(), mend));
}

Task<void> Copier::copy_links(std::vector<PlacedLink> links) {
  std::vector<PlacedLink> wanted;
  for (PlacedLink& link : links) {
    if (job_.over()) co_return;
    if (target_.is_cut_off(link.path)) {
      ++job_.counts.failed;
      continue;
    }
    if (order_.existing == Existing::keep) {
      const Result<InodeInfo> there = DFS_AWAIT(job_.stat(link.path));
      if (there) continue;
    }
    wanted.push_back(std::move(link));
  }
  if (order_.dry_run) {
    job_.counts.links += wanted.size();
    for (const PlacedLink& link : wanted) {
      job_.tell({Step::Action::link, link.path, link.path, link.target});
    }
    co_return;
  }
  const uint64_t failed = DFS_AWAIT(target_.link(std::move(wanted)));
  job_.counts.failed += failed;
}

Task<void> Copier::copy_file_alone(FilePair pair) {
  const Result<InodeInfo> there = DFS_AWAIT(job_.stat(pair.to));
  const std::vector<FilePair> pairs(1, pair);
  const bool parts = there && hard_links_.must_part(pair, *there);
  DFS_AWAIT(parts ? files_.copy_apart(pair) : files_.copy(pairs));
}

Task<void> Copier::copy_alone(FilePair pair) {
  if (pair.info.type != FileType::link) return copy_file_alone(std::move(pair));
  return copy_links({{pair.to, pair.info.target, told_of_link(pair.info)}});
}

Task<void> Copier::copy_batch(Batch batch) {
  DFS_AWAIT(make_directories(std::move(batch.directories)));
  DFS_AWAIT(copy_files(batch));
  DFS_AWAIT(copy_links(std::move(batch.links)));
  DFS_AWAIT(hard_links_.add_names(std::move(batch.further_names)));
  std::vector<PlacedDirectory> done;
  for (const std::string& path : batch.left) {
    const auto open = open_.find(path);
    if (open == open_.end()) continue;
    const Told& told = open->second.placed.told;
    const bool opened = open->second.placed.mode_before || (told.mode & kOwnerAll) != kOwnerAll;
    if (order_.whole || opened || told.given.set_xattrs) done.push_back(open->second.placed);
    open_.erase(open);
  }
  if (!order_.dry_run) DFS_AWAIT(target_.finish(std::move(done)));
}

// The heads make a name only once, so no other copy can take the root from now on.
Task<Result<void>> Copier::claim_root(InodeInfo root) {
  MakeDir request{order_.to, false, root.plain_mode() | kOwnerAll};
  request.given.set_group = order_.whole;
  request.given.gid = root.gid;
  DFS_AWAIT_VALUE(const MakeDirReply made, job_.client.make_dir(request, Links::refused));
  job_.note(made.receipt);
  co_return Result<void>();
}

Task<Result<void>> Copier::copy_tree(InodeInfo root) {
  DFS_AWAIT_OK(files_.stay_in_place());
  if (order_.existing == Existing::refuse && !order_.dry_run) DFS_AWAIT_OK(claim_root(root));
  WalkRules rules = job_.walk_rules();
  rules.leaves = true;
  // A copy of a directory into itself has no end.
  rules.keep = [&](const WalkedEntry& entry) {
    if (order_.shallow) return false;
    if (!entry.directory() || !order_.at.is_now()) return true;
    return files_.real_source(entry.path) != order_.to;
  };
  const std::vector<WalkedEntry> roots(1, {order_.from, std::move(root)});
  TreeWalk walk(job_.client.scope(), job_.lister(order_.at), roots, std::move(rules));
  Batch batch;
  Crew copying(job_.client.bus());
  for (bool more = true; more;) {
    Result<std::optional<WalkedEntry>> entry = DFS_AWAIT(walk.next());
    if (!entry) fail_to_list(walk.failed_at(), entry.error());
    more = !job_.over() && (!entry || *entry);
    if (entry && *entry) collect(std::move(**entry), batch);
    const size_t enough = copying.running() == 0 ? kWorthCopying : kBatchEntriesMax;
    if (more && batch.entries < enough) continue;
    DFS_AWAIT(copying.join());
    DFS_AWAIT(job_.keep_pace());
    if (!job_.over()) copying.start(copy_batch(std::exchange(batch, {})));
  }
  DFS_AWAIT(copying.join());
  co_return Result<void>();
}

// Returns the failure that stops the whole copy. The job has all other failures.
Task<Result<void>> copy_entry(Job& job, Copy& order) {
  DFS_AWAIT_VALUE(InodeInfo info, job.stat(order.from, order.at));
  const bool tree = info.type == FileType::directory;
  if (tree && !order.shallow) DFS_AWAIT_OK(check_whole_moment(job.client, order.at, order.from));
  job.tracker.begun = true;
  Copier copier(job, order);
  if (info.type == FileType::link && !order.follows_link) {
    co_return DFS_AWAIT(copier.copy_link(std::move(info)));
  }
  if (tree || order.in_place || order.existing == Existing::refuse) {
    DFS_AWAIT_VALUE(order.to, real_place_at(job.client, order.to, Moment()));
  }
  co_return DFS_AWAIT(tree ? copier.copy_tree(std::move(info)) : copier.copy_file(std::move(info)));
}

}  // namespace

Task<Result<void>> copy(Client& client, Copy order, Tracker& tracker) {
  Job job(client, tracker, order.jobs);
  if (order.from == order.to && order.at.is_now()) {
    co_return job.fail(order.from, {Code::invalid, "it would be copied to itself"});
  }
  const Result<void> copied = DFS_AWAIT(copy_entry(job, order));
  if (copied) co_return job.outcome();
  ++job.counts.failed;
  co_return job.fail(order.from, copied.error());
}

}  // namespace dfs::trees
