#include "actors/mount/echo_plans.h"

#include <algorithm>

namespace dfs::mount {

namespace {

constexpr int kTriesOfChange = 3;
constexpr size_t kEchoStepsMax = 8192;  // directories on the longest path
constexpr Duration kEchoExpiryWait = std::chrono::seconds(1);

bool is_directory(const InodeInfo& inode) {
  return inode.type == FileType::directory;
}

At at_of(const NameIn& name) {
  return {name.directory, "/" + name.name};
}

}  // namespace

// The clock keeps the numbers of phantoms apart from those of a predecessor.
EchoPlans::EchoPlans(FileSystem& system, Perform perform)
    : system_(system),
      common_(system.common()),
      names_(system.kernel_names()),
      perform_(std::move(perform)),
      phantoms_(static_cast<uint64_t>(common_.bus.wall_ms()) * 256) {
  system_.on_named = [this](const At& at, LogIndex index) {
    if (own_names_.size() == kOwnNamesMax) own_names_.clear();
    own_names_[name_in(at)] = index;
  };
}

bool EchoPlans::is_overtaken(const NameIn& name, LogIndex index) const {
  const auto own = own_names_.find(name);
  return own != own_names_.end() && own->second >= index;
}

void EchoPlans::forget_until(LogIndex index) {
  std::erase_if(own_names_, [&](const auto& own) { return own.second <= index; });
}

bool EchoPlans::knows(Ino directory) const {
  return directory == system_.root() || directory == kElsewhere || names_.has(directory);
}

bool EchoPlans::concerns_kernel(const NameChange& change) const {
  const std::array inos = {change.at.directory, change.to.directory, change.inode.ino,
                           change.replaced.ino};
  return std::ranges::any_of(inos, [this](Ino ino) { return knows(ino); });
}

// Only a real inode has watchers of its own.
bool EchoPlans::can_be_real(const InodeInfo& inode) const {
  if (inode.changed_ms == 0) return false;
  return is_directory(inode) ? knows(inode.ino) : names_.may_have(inode.ino);
}

Ino EchoPlans::phantom_for(const InodeInfo& inode) {
  return phantom_of(++phantoms_, is_directory(inode));
}

// The kernel takes an inode that loses a name for dead. So that must be true.
Ino EchoPlans::ended_or(Ino other, const InodeInfo& inode) const {
  return inode.ino != 0 && inode.links == 0 && can_be_real(inode) ? inode.ino : other;
}

// Nothing if nobody can watch the name, or if the kernel knows of a later state of it.
std::optional<NameIn> EchoPlans::place_of(const ChangedName& changed, const NameChange& change) {
  const NameIn name{changed.directory, changed.name};
  if (!knows(name.directory) || is_overtaken(name, change.index)) return std::nullopt;
  const Ino named = names_.find(at_of(name));
  if (named == 0 || named == change.inode.ino || named == change.replaced.ino) return name;
  const KnownInode* const other = common_.attributes.find(named);
  if (other != nullptr && other->as_of.index >= change.index) return std::nullopt;
  return name;
}

std::optional<NameIn> EchoPlans::reachable_name(Ino ino) const {
  const std::optional<NameIn> name = names_.name_of_inode(ino);
  return name && knows(name->directory) ? name : std::nullopt;
}

NameIn EchoPlans::elsewhere(Ino ino) {
  return {kElsewhere, *elsewhere_.insert(std::to_string(ino)).first};
}

// A watch keeps a directory in the kernel, but neither its name nor the directories above it.
EchoWay EchoPlans::way_to(const NameIn& name, Ino found) {
  EchoWay way = {{name.directory, name.name, found}};
  for (Ino at = name.directory; at != system_.root(); at = way.back().directory) {
    std::optional<NameIn> step = NameIn{system_.root(), name_of_elsewhere()};
    if (at != kElsewhere) step = way.size() < kEchoStepsMax ? reachable_name(at) : std::nullopt;
    if (!step) step = elsewhere(at);
    way.push_back({step->directory, step->name, at});
  }
  std::ranges::reverse(way);
  return way;
}

// The kernel must ask for a name unless it has the right inode for it. A directory that it has at
// the target of its move comes back with a look-up.
Task<void> EchoPlans::send(EchoCall call, NameChange change, EchoWay way, EchoWay to, Node node) {
  std::vector<CachedName> wrong;
  for (const EchoWay* each : {&way, &to}) {
    if (each->empty()) continue;
    CachedName name = each->back();
    const Ino wanted = std::exchange(name.ino, names_.find({name.directory, "/" + name.name}));
    const bool comes_back = is_directory(change.inode) && name.ino == way.back().ino;
    if (name.ino != wanted && !comes_back && names_.must_expire(name)) wrong.push_back(name);
  }
  if (!wrong.empty()) {
    DFS_AWAIT(common_.wait_at_most(kEchoExpiryWait, common_.kernel.expire_names(wrong)));
  }
  Echo echo{call, change.index, is_directory(change.inode), std::move(way), std::move(to), node};
  const int error = DFS_AWAIT(perform_(std::move(echo)));
  was_cancelled_ = was_cancelled_ || error == ECANCELED;
}

// No program may go on to see a directory in that place.
Task<void> EchoPlans::empty_elsewhere() {
  const std::set<std::string> used = std::exchange(elsewhere_, {});
  for (const std::string& name : used) {
    const NameIn place{kElsewhere, name};
    if (names_.find(at_of(place)) != 0) DFS_AWAIT(send(EchoCall::look, {}, way_to(place, 0)));
    names_.drop(kElsewhere, name);
  }
}

// A watcher calls stat(2) or read(2) at once. So the caches lose the former state first.
Task<void> EchoPlans::tell(NameChange change) {
  if (!concerns_kernel(change)) co_return;
  for (const Ino directory : {change.at.directory, change.to.directory}) {
    system_.outdate(directory, change.index);
  }
  for (const InodeInfo* inode : {&change.inode, &change.replaced}) {
    system_.outdate(inode->ino, change.index);
    if (can_be_real(*inode)) DFS_AWAIT(system_.hear_of(*inode, change.index));
  }
  was_cancelled_ = true;
  for (int tries = 0; tries < kTriesOfChange && std::exchange(was_cancelled_, false); ++tries) {
    DFS_AWAIT(repeat(change));
  }
  DFS_AWAIT(empty_elsewhere());
}

Task<void> EchoPlans::repeat(NameChange change) {
  switch (change.deed) {
    case NameDeed::made:
      return tell_made(std::move(change));
    case NameDeed::written:
      return tell_written(std::move(change));
    case NameDeed::removed:
      return tell_removed(std::move(change));
    case NameDeed::moved:
      return tell_moved(std::move(change));
    default:
      return tell_each_name(EchoCall::touch, std::move(change));
  }
}

bool EchoPlans::is_in_use(const std::optional<NameIn>& place, const InodeInfo& inode) const {
  return place && can_be_real(inode) && names_.find(at_of(*place)) == inode.ino &&
         (is_directory(inode) || system_.is_open(inode.ino));
}

Task<void> EchoPlans::step_aside(NameChange change, NameIn place) {
  const Ino ino = change.inode.ino;
  return send(EchoCall::move, change, way_to(place, ino), way_to(elsewhere(ino), 0));
}

// A look-up by a program can take the name first. The echo before it must not happen twice.
Task<void> EchoPlans::step_back(NameChange change, NameIn place) {
  const Ino ino = change.inode.ino;
  const bool was_cancelled = was_cancelled_;
  const NameIn aside = elsewhere(ino);
  for (int tries = 0; tries < kTriesOfChange && names_.find(at_of(aside)) == ino; ++tries) {
    DFS_AWAIT(send(EchoCall::move, change, way_to(aside, ino), way_to(place, 0)));
  }
  was_cancelled_ = was_cancelled;
}

// The name must be free for the call. A program may use it already, so the inode steps aside. Else
// an open file would look deleted, and a directory would lose the mounts on it.
Task<void> EchoPlans::tell_made(NameChange change) {
  const InodeInfo inode = change.inode;
  const std::optional<NameIn> place = place_of(change.at, change);
  const bool steps_aside = is_in_use(place, inode);
  if (steps_aside && is_directory(inode)) {
    DFS_AWAIT(send(EchoCall::look, change, way_to(elsewhere(inode.ino), inode.ino)));
    DFS_AWAIT(send(EchoCall::make, change, way_to(*place, 0), {}, inode.ino));
  } else if (place) {
    if (steps_aside) DFS_AWAIT(step_aside(change, *place));
    DFS_AWAIT(send(EchoCall::make, change, way_to(*place, 0), {}, phantom_for(inode)));
    if (steps_aside) DFS_AWAIT(step_back(change, *place));
  }
  DFS_AWAIT(change.unfinished ? await_close(change) : tell_other_names(change, change.at));
}

// To the kernel, a put has replaced the file that programs have open. Its watchers must watch anew.
Task<void> EchoPlans::end_earlier_generations(NameChange change) {
  const Ino ino = change.inode.ino;
  const std::vector<Node> nodes = system_.take_earlier_nodes(ino);
  if (nodes.empty()) co_return;
  std::vector<CachedName> names;
  for (const NameIn& name : names_.names_of(ino)) names.push_back({name.directory, name.name, ino});
  DFS_AWAIT(common_.wait_at_most(kEchoExpiryWait, common_.kernel.expire_names(names)));
  for (const Node node : nodes) {
    DFS_AWAIT(send(EchoCall::remove, change, way_to(elsewhere(phantom_for({})), ino), {}, node));
  }
}

Task<void> EchoPlans::tell_written(NameChange change) {
  DFS_AWAIT(end_earlier_generations(change));
  DFS_AWAIT(tell_each_name(EchoCall::write, change));
  DFS_AWAIT(await_close(change));
  if (!change.unfinished) DFS_AWAIT(tell_closed(change.inode.ino));
}

Task<void> EchoPlans::await_close(NameChange change) {
  const InodeInfo inode = change.inode;
  unfinished_.forget(inode.ino);
  if (unfinished_.size() == kUnfinishedMax) DFS_AWAIT(tell_closed(unfinished_.oldest()->first));
  unfinished_.add(inode.ino, {change, common_.bus.now() + kCountsAsClosed});
}

Task<void> EchoPlans::tell_closed(Ino ino) {
  const auto found = unfinished_.find(ino);
  if (found == unfinished_.end()) co_return;
  NameChange change = std::move(found->second.change);
  unfinished_.erase(found);
  DFS_AWAIT(tell_each_name(EchoCall::close, std::move(change)));
}

Task<void> EchoPlans::close_idle_files() {
  while (!unfinished_.empty() && unfinished_.oldest()->second.due <= common_.bus.now()) {
    DFS_AWAIT(tell_closed(unfinished_.oldest()->first));
    DFS_AWAIT(empty_elsewhere());
  }
}

// A file that is open for writing cannot be executed. So a program does not take part in that.
Task<void> EchoPlans::tell_each_name(EchoCall call, NameChange change) {
  const InodeInfo inode = change.inode;
  if (inode.ino == system_.root()) co_return DFS_AWAIT(send(call, change, {}));
  const bool may_start = (inode.mode & 0111) != 0 && !system_.is_open(inode.ino);
  const bool is_real = can_be_real(inode) && !(call == EchoCall::close && may_start);
  std::vector<NameIn> places = names_.names_of(inode.ino);
  std::erase_if(places, [this](const NameIn& name) { return !knows(name.directory); });
  const std::optional<NameIn> place = place_of(change.at, change);
  if (place && !std::ranges::contains(places, *place) && (places.empty() || !is_directory(inode))) {
    places.push_back(*place);
  }
  if (places.empty() && is_real && knows(inode.ino)) places.push_back(elsewhere(inode.ino));
  const Ino found = is_real ? inode.ino : phantom_for(inode);
  for (const NameIn& each : places) DFS_AWAIT(send(call, change, way_to(each, found)));
}

// Their number of links has changed.
Task<void> EchoPlans::tell_other_names(NameChange change, ChangedName except) {
  const InodeInfo inode = change.inode;
  if (inode.links == 0 || is_directory(inode) || !can_be_real(inode)) co_return;
  std::vector<NameIn> others = names_.names_of(inode.ino);
  std::erase_if(others, [&](const NameIn& name) {
    return !knows(name.directory) || name == NameIn{except.directory, except.name};
  });
  const bool has_lost_name = change.deed != NameDeed::made;
  if (others.empty() && has_lost_name && knows(inode.ino)) others.push_back(elsewhere(inode.ino));
  for (const NameIn& name : others) {
    DFS_AWAIT(send(EchoCall::touch, change, way_to(name, inode.ino)));
  }
}

EchoPlans::NamesByDirectory EchoPlans::names_by_directory() const {
  NamesByDirectory all;
  for (CachedName& name : names_.all()) all.emplace(name.directory, std::move(name));
  return all;
}

// The names below go first, so that the watchers of each directory hear of its end.
Task<void> EchoPlans::tell_gone(CachedName top, LogIndex index, const NamesByDirectory& names) {
  std::vector<CachedName> gone = {std::move(top)};
  for (size_t at = 0; at < gone.size() && gone.size() <= names.size(); ++at) {
    const auto [first, end] = names.equal_range(gone[at].ino);
    for (auto below = first; below != end; ++below) gone.push_back(below->second);
  }
  std::ranges::reverse(gone);
  for (const CachedName& name : gone) {
    InodeInfo inode = DFS_AWAIT(system_.last_state_of(name.ino));
    NameChange change{index, NameDeed::removed, {name.directory, name.name}, std::move(inode)};
    DFS_AWAIT(tell(std::move(change)));
  }
}

Task<void> EchoPlans::tell_removed(NameChange change) {
  const InodeInfo inode = change.inode;
  if (change.recursive && knows(inode.ino)) {
    const NamesByDirectory names = names_by_directory();
    const auto [first, end] = names.equal_range(inode.ino);
    for (auto below = first; below != end; ++below) {
      DFS_AWAIT(tell_gone(below->second, change.index, names));
    }
  }
  DFS_AWAIT(tell_closed(inode.ino));
  const Ino found = ended_or(phantom_for(inode), inode);
  std::optional<NameIn> place = place_of(change.at, change);
  if (!place && knows(found)) place = elsewhere(found);
  if (place) DFS_AWAIT(send(EchoCall::remove, change, way_to(*place, found)));
  DFS_AWAIT(tell_other_names(change, change.at));
}

// A program may work in the directory that has moved. It needs the new way for getcwd(2) and "..".
Task<void> EchoPlans::visit_target(NameChange change) {
  if (!knows(change.inode.ino)) co_return;
  std::vector<CachedName> unknown;
  Ino at = change.to.directory;
  for (const ChangedName& name : change.above) {
    if (knows(at)) break;
    unknown.push_back({name.directory, name.name, std::exchange(at, name.directory)});
  }
  std::ranges::reverse(unknown);
  for (const CachedName& step : unknown) {
    const NameIn name{step.directory, step.name};
    if (!knows(name.directory) || names_.find(at_of(name)) != 0) break;
    DFS_AWAIT(send(EchoCall::look, change, way_to(name, step.ino)));
  }
}

// A directory has one name in the kernel. If that is a third one, the kernel knows of a later move.
Task<void> EchoPlans::tell_moved(NameChange change) {
  const InodeInfo inode = change.inode;
  DFS_AWAIT(tell_closed(inode.ino));
  DFS_AWAIT(visit_target(change));
  const std::optional<NameIn> from = place_of(change.at, change);
  const std::optional<NameIn> to = place_of(change.to, change);
  const std::optional<NameIn> has = is_directory(inode) ? reachable_name(inode.ino) : std::nullopt;
  const bool steps_aside = !is_directory(inode) && is_in_use(to, inode);
  const bool is_real = can_be_real(inode) && !steps_aside &&
                       (!has || has == from || has == to || has->directory == kElsewhere);
  const Ino found = is_real ? inode.ino : phantom_for(inode);
  const Ino replaced = ended_or(0, change.replaced);
  if (steps_aside) DFS_AWAIT(step_aside(change, *to));
  if (from || to || knows(found)) {
    EchoWay source = way_to(from ? *from : elsewhere(found), found);
    EchoWay target = to ? way_to(*to, replaced) : way_to(elsewhere(phantom_for(inode)), replaced);
    DFS_AWAIT(send(EchoCall::move, change, std::move(source), std::move(target)));
  }
  if (steps_aside) DFS_AWAIT(step_back(change, *to));
  change.inode = change.replaced;
  if (change.inode.ino != 0) DFS_AWAIT(tell_other_names(change, change.to));
}

}  // namespace dfs::mount
