#include "actors/mount/change_follower.h"

#include <cstring>

#include "messages/events.h"

namespace dfs::mount {

namespace {

constexpr Duration kFollowRetryPause = std::chrono::seconds(1);
constexpr Duration kFollowAskDeadline = std::chrono::seconds(10);
constexpr Duration kPauseLasts = std::chrono::seconds(2);
constexpr size_t kStepsUpMax = 8192;  // directories on the longest path

Task<void> wait_for(Bus& bus, Signal& signal, Duration limit) {
  const struct Timer {
    Bus& bus;
    Bus::TimerId id;
    ~Timer() { bus.cancel(id); }
  } timer{bus, bus.after(limit, [&signal] { signal.notify(); })};
  DFS_AWAIT(signal.wait());
}

}  // namespace

ChangeFollower::ChangeFollower(FileSystem& system, EchoPlans::Perform perform,
                               std::function<void()> rest)
    : system_(system),
      common_(system.common()),
      perform_(std::move(perform)),
      rest_(std::move(rest)),
      plans_(system, [this](Echo echo) { return this->perform(std::move(echo)); }) {
  system_.on_found = [this](const CachedName& name, LogIndex index) { note_found(name, index); };
}

Task<Result<NameChanges>> ChangeFollower::ask() {
  MountSession& session = common_.session;
  const LogIndex since = std::max(since_, session.opened().receipt.index);
  return session.ask(ReadNameChanges{system_.root(), since, session.origin().writer},
                     kFollowAskDeadline);
}

Task<Result<void>> ChangeFollower::check_heads() {
  const Result<NameChanges> page = DFS_AWAIT(ask());
  if (page || is_retryable(page.code())) co_return Result<void>();
  co_return Error{page.code(), "the heads tell of no changes (" + page.error().text +
                                   "); upgrade all heads first, or leave out notify"};
}

void ChangeFollower::start() {
  for (auto& noted : common_.session.notebook.inherit<EchoedNote>()) {
    since_ = noted.value.index;
    note_ = std::move(noted.note);
  }
  scope_.spawn(run());
}

void ChangeFollower::pause() {
  paused_until_ = common_.bus.now() + kPauseLasts;
}

void ChangeFollower::advance(LogIndex index) {
  if (std::exchange(since_, index) != index) {
    note_ = common_.session.notebook.write(EchoedNote{index});
  }
}

void ChangeFollower::note_found(const CachedName& name, LogIndex index) {
  if (index <= since_ || plans_.is_overtaken({name.directory, name.name}, index)) return;
  if (early_.size() < kEarlyMax) early_[name.ino] = polls_;
}

void ChangeFollower::note_caught_up() {
  std::erase_if(early_, [this](const auto& early) { return early.second < polls_; });
  lags_ = false;
  caught_up_.notify();
}

bool ChangeFollower::is_within_early(Ino directory) const {
  for (size_t steps = 0; steps < kStepsUpMax && directory != 0 && !early_.empty(); ++steps) {
    if (is_early(directory)) return true;
    directory = system_.kernel_names().parent_of(directory);
  }
  return false;
}

Task<void> ChangeFollower::await_echoes_above(Ino directory) {
  const struct Waiting {
    size_t& count;
    ~Waiting() { --count; }
  } waiting{++waiting_};
  wanted_.notify();
  const Instant end = common_.bus.now() + kEntryWaitMax;
  while (!lags_ && is_within_early(directory)) {
    DFS_AWAIT(wait_for(common_.bus, caught_up_, end - common_.bus.now()));
    if (common_.bus.now() >= end) lags_ = true;
  }
}

Task<void> ChangeFollower::run() {
  for (bool has_failed = false;;) {
    ++polls_;
    const Result<bool> more = DFS_AWAIT(follow());
    if (!more && !has_failed && !is_retryable(more.code())) {
      common_.bus.log(Level::warn, "watchers hear of no changes",
                      {{"why", more.error().describe()}});
    }
    has_failed = !more;
    if (more && !*more) note_caught_up();
    plans_.forget_until(since_);
    DFS_AWAIT(plans_.close_idle_files());
    rest_();
    if (!more) {
      DFS_AWAIT(sleep(common_.bus, kFollowRetryPause));
    } else {
      DFS_AWAIT(wait_for(common_.bus, wanted_, *more || waiting_ > 0 ? Duration() : kPollPause));
    }
  }
}

// True if there is more already.
Task<Result<bool>> ChangeFollower::follow() {
  const Result<NameChanges> page = DFS_AWAIT(ask());
  if (page.code() == Code::expired && common_.session.standing()) {
    DFS_AWAIT_OK(compare_all());
    co_return true;
  }
  if (!page) co_return page.error();
  for (const NameChange& change : page->changes) {
    advance(change.index - 1);
    DFS_AWAIT(plans_.tell(change));
  }
  advance(page->next);
  co_return page->more;
}

// Another mount may hide this one for a while. The changes wait then.
Task<int> ChangeFollower::perform(Echo echo) {
  for (bool was_hidden = false;; was_hidden = true) {
    while (common_.bus.now() < paused_until_) {
      rest_();
      DFS_AWAIT(sleep(common_.bus, kPollPause));
    }
    const int error = DFS_AWAIT(perform_(echo));
    if (error != 0 && !was_hidden) {
      common_.bus.log(error == ENODEV ? Level::warn : Level::debug, "an echo has failed",
                      {{"entry", echo.index}, {"why", std::strerror(error)}});
    }
    if (error != ENODEV) co_return error;
    pause();
  }
}

// The heads have forgotten changes, or were restored. No call makes inotify report an overflow. So
// the watchers hear of each name in the directories that the kernel knows.
Task<Result<void>> ChangeFollower::compare_all() {
  DFS_AWAIT_VALUE(const FindEntryReply now, common_.session.ask(FindEntry(), kFollowAskDeadline));
  common_.bus.log(Level::warn, "some changes are not known; watchers hear of all names");
  const EchoPlans::NamesByDirectory names = plans_.names_by_directory();
  std::vector<Ino> directories = system_.kernel_names().directories();
  directories.insert(directories.begin(), system_.root());
  for (const Ino directory : directories) {
    const Result<void> compared = DFS_AWAIT(compare(directory, names));
    if (is_retryable(compared.code())) co_return compared;
  }
  advance(now.index);
  co_return Result<void>();
}

Task<Result<void>> ChangeFollower::compare(Ino directory,
                                           const EchoPlans::NamesByDirectory& names) {
  std::map<std::string, CachedName> known;
  const auto [first, end] = names.equal_range(directory);
  for (auto name = first; name != end; ++name) known[name->second.name] = name->second;
  ReadDirectory request{directory, system_.owner_of(directory)};
  LogIndex index = 0;
  for (bool more = true; more;) {
    DFS_AWAIT_VALUE(const ListReply page, common_.heads.ask(request));
    index = page.freshness.applied;
    for (const ListEntry& entry : page.entries) {
      NameChange change{index, NameDeed::made, {directory, entry.name}, entry.info};
      const auto former = known.extract(entry.name);
      if (!former || former.mapped().ino != entry.info.ino) {
        if (former) DFS_AWAIT(plans_.tell_gone(former.mapped(), index, names));
        DFS_AWAIT(plans_.tell(change));
      }
      change.deed = entry.info.type == FileType::file ? NameDeed::written : NameDeed::attributes;
      DFS_AWAIT(plans_.tell(std::move(change)));
      request.after = entry.name;
    }
    more = page.more;
  }
  for (const auto& each : known) DFS_AWAIT(plans_.tell_gone(each.second, index, names));
  co_return Result<void>();
}

}  // namespace dfs::mount
