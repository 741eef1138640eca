#include "actors/client/trees/local/transfer.h"

#include <algorithm>
#include <map>
#include <set>

#include "actors/client/trees/local/route.h"
#include "actors/client/trees/steady_moment.h"

namespace dfs::trees {

namespace {

// One put or get. It first finds all that is to travel, and then moves it.
class PutOrGet {
 public:
  explicit PutOrGet(Route& route) : route_(route), job_(route.job), order_(route.order) {}

  Task<Result<void>> plan_file();
  Task<Result<void>> plan_tree();
  Task<void> carry_out(bool in_tree);

 private:
  // An entry whose attributes are still to be read, and its place in one of the lists.
  struct Undescribed {
    WalkedEntry source;
    size_t index = 0;
  };

  void add(WalkedEntry entry);
  bool add_as_hard_link(const InodeInfo& info, const std::string& to);
  Task<void> describe(const Undescribed& entry);
  void drop_idle_directories();
  Task<void> drop_older();
  Task<void> pretend();

  Route& route_;
  Job& job_;
  const TransferOrder& order_;
  std::vector<Move> moves_;
  std::vector<PlacedDirectory> directories_;  // from above
  std::vector<PlacedLink> links_;
  std::vector<Undescribed> undescribed_;
  std::map<std::pair<Ino, uint64_t>, std::string> first_names_;  // of files with several
};

Task<Result<void>> PutOrGet::plan_file() {
  Side& source = route_.source();
  Move move{route_.places_of("")};
  move.modified_ns = INT64_MAX;  // a stream is always newer
  const bool streams = order_.source != nullptr || order_.sink != nullptr;
  // Otherwise the transfer itself finds out all that matters.
  if (!streams && (order_.attributes.all || order_.newer)) {
    Result<InodeInfo> info = DFS_AWAIT(source.stat(source.root, !order_.attributes.all));
    if (!info && info.code() != Code::local_io) co_return info.error();
    if (info && info->type == FileType::link) {
      add({source.root, std::move(*info)});
      DFS_AWAIT(describe(undescribed_.front()));
      co_return Result<void>();
    }
    if (info) move.modified_ns = time_of(*info);
  }
  moves_.push_back(std::move(move));
  co_return Result<void>();
}

Task<Result<void>> PutOrGet::plan_tree() {
  Side& source = route_.source();
  DFS_AWAIT_VALUE(InodeInfo root, source.stat(source.root, true));
  if (root.type != FileType::directory) {
    co_return Error{Code::not_directory, "it is a file, and this transfer is for trees"};
  }
  WalkRules rules = job_.walk_rules();
  if (!order_.filter.empty()) {
    rules.keep = [&](const WalkedEntry& entry) {
      return order_.filter.takes(entry.below(source.root), entry.directory());
    };
  }
  const std::vector<WalkedEntry> roots(1, {source.root, std::move(root)});
  TreeWalk walk(job_.client.scope(), source.lister(), roots, std::move(rules));
  while (!job_.over()) {
    Result<std::optional<WalkedEntry>> entry = DFS_AWAIT(walk.next());
    if (!entry) {
      (void)job_.fail(walk.failed_at(), entry.error());
    } else if (*entry) {
      add(std::move(**entry));
    } else {
      break;
    }
  }
  const auto step = [&](size_t i) { return describe(undescribed_[i]); };
  DFS_AWAIT(job_.each(undescribed_.size(), job_.requests_at_once(), step));
  drop_idle_directories();
  co_return Result<void>();
}

void PutOrGet::add(WalkedEntry entry) {
  const InodeInfo& info = entry.info;
  Places places = route_.places_of(entry.below(route_.source().root));
  const std::string& to = route_.target_of(places);
  if (entry.closed) (void)job_.fail(entry.path, *entry.closed);
  if (entry.directory()) {
    directories_.push_back({to});
    undescribed_.push_back({std::move(entry), directories_.size() - 1});
  } else if (info.type == FileType::file) {
    if (info.links > 1 && add_as_hard_link(info, to)) return;
    moves_.push_back({std::move(places), info.size, time_of(info), true});
  } else if (info.type == FileType::link || order_.attributes.all) {
    links_.push_back({to, info.target, {}, info.type, info.device});
    undescribed_.push_back({std::move(entry), links_.size() - 1});
  } else {
    job_.leave_out(LeftOut::special);
  }
}

// False: the content must travel.
bool PutOrGet::add_as_hard_link(const InodeInfo& info, const std::string& to) {
  if (!order_.attributes.all) {
    if (route_.up) job_.leave_out(LeftOut::hard_link);
    return false;
  }
  const auto [first, is_first] = first_names_.try_emplace({info.ino, info.version}, to);
  if (!is_first) links_.push_back({to, first->second, {}, FileType::file});
  return !is_first;
}

Task<void> PutOrGet::describe(const Undescribed& entry) {
  const Instant begun = job_.now();
  const WalkedEntry& source = entry.source;
  Result<Told> told = DFS_AWAIT(route_.source().told(source));
  if (!told) job_.fail_step(source.path, told.error(), begun);
  // Without its access list, an entry must not get the rights that only the list gave.
  (source.directory() ? directories_[entry.index].told : links_[entry.index].told) =
      told ? std::move(*told) : told_in(source.info, {});
}

// Files that a filter includes bring just the directories that they are in.
void PutOrGet::drop_idle_directories() {
  if (order_.filter.include.empty()) return;
  const std::string& root = route_.destination().root;
  std::set<std::string> busy;
  const auto note = [&](std::string path) {
    busy.insert(root);
    for (size_t slash = 0; (slash = path.rfind('/')) > root.size() && slash != path.npos;) {
      path.resize(slash);
      if (!busy.insert(path).second) return;
    }
  };
  for (const Move& move : moves_) note(route_.target_of(move));
  for (const PlacedLink& link : links_) note(link.path);
  std::erase_if(directories_, [&](const PlacedDirectory& one) { return !busy.contains(one.path); });
}

Task<void> PutOrGet::drop_older() {
  std::vector<std::string> paths;
  for (const Move& move : moves_) paths.push_back(route_.target_of(move));
  for (const PlacedLink& link : links_) paths.push_back(link.path);
  const Side::Times times = DFS_AWAIT(route_.destination().times_of(std::move(paths)));
  auto time = times.begin();
  for (Move& move : std::exchange(moves_, {})) {
    const std::optional<int64_t> there = *time++;
    if (!there || *there < move.modified_ns) moves_.push_back(std::move(move));
  }
  // A hard link must not replace a file that may be newer.
  for (PlacedLink& link : std::exchange(links_, {})) {
    if (!*time++ || link.type == FileType::link) links_.push_back(std::move(link));
  }
}

Task<void> PutOrGet::pretend() {
  for (const PlacedDirectory& directory : directories_) {
    const auto there = DFS_AWAIT(route_.destination().find(directory.path));
    if (!there) co_return (void) job_.fail(directory.path, there.error());
    if (!*there) job_.tell({Step::Action::make, {}, directory.path});
  }
  for (const Move& move : moves_) {
    job_.tell({Step::Action::copy, route_.up ? move.local : move.remote, route_.target_of(move)});
    DFS_AWAIT(job_.keep_pace());
  }
  for (const PlacedLink& link : links_) job_.tell({Step::Action::link, {}, link.path, link.target});
}

// It leaves out what belongs below a directory that it cannot make.
Task<void> PutOrGet::carry_out(bool in_tree) {
  if (order_.newer && order_.sink == nullptr) DFS_AWAIT(drop_older());
  if (job_.over()) co_return;
  job_.tracker.begun = true;
  if (order_.dry_run) co_return DFS_AWAIT(pretend());
  Target& target = route_.target();
  const bool all_made = DFS_AWAIT(target.make(directories_));
  if (!all_made) {
    std::erase_if(moves_,
                  [&](const Move& one) { return target.is_cut_off(route_.target_of(one)); });
    std::erase_if(links_, [&](const PlacedLink& one) { return target.is_cut_off(one.path); });
  }
  if (job_.over()) co_return;
  // A new tree has no links yet, so its files need no look at their names.
  if (std::ranges::all_of(directories_, &PlacedDirectory::is_new)) {
    for (Move& move : moves_) move.over_link = false;
  }
  DFS_AWAIT(route_.move(std::move(moves_), in_tree));
  (void)DFS_AWAIT(target.link(std::move(links_)));
  DFS_AWAIT(target.finish(std::move(directories_)));
}

Task<Result<void>> transfer(Client& client, Places places, TransferOrder order, Tracker& tracker,
                            bool up, bool in_tree) {
  Job job(client, tracker, order.transfer.jobs, order.transfer.stale);
  if (in_tree) {
    // What is below goes to where the name leads now, and through no link from there on.
    Result<std::string> real =
        DFS_AWAIT(client.resolve(ResolvePath{places.remote, job.stale, order.transfer.at}));
    if (!real) co_return job.fail(places.remote, real.error());
    places.remote = std::move(*real);
    if (!job.stale) {
      const Result<void> whole =
          DFS_AWAIT(check_whole_moment(client, order.transfer.at, places.remote));
      if (!whole) co_return job.fail(places.remote, whole.error());
    }
  }
  Route route(job, places, order, up);
  PutOrGet flow(route);
  const Result<void> planned = DFS_AWAIT(in_tree ? flow.plan_tree() : flow.plan_file());
  if (!planned) co_return job.fail(route.source().root, planned.error());
  DFS_AWAIT(flow.carry_out(in_tree));
  co_return job.outcome();
}

}  // namespace

Task<Result<void>> put_file(Client& client, Places file, TransferOrder order, Tracker& tracker) {
  return transfer(client, std::move(file), std::move(order), tracker, true, false);
}

Task<Result<void>> get_file(Client& client, Places file, TransferOrder order, Tracker& tracker) {
  return transfer(client, std::move(file), std::move(order), tracker, false, false);
}

Task<Result<void>> put_tree(Client& client, Places roots, TransferOrder order, Tracker& tracker) {
  return transfer(client, std::move(roots), std::move(order), tracker, true, true);
}

Task<Result<void>> get_tree(Client& client, Places roots, TransferOrder order, Tracker& tracker) {
  return transfer(client, std::move(roots), std::move(order), tracker, false, true);
}

}  // namespace dfs::trees
