#include "actors/monitor/rescue/rescue_run.h"

#include <span>

#include "actors/monitor/rescue/file_copy.h"
#include "messages/reasons.h"

namespace dfs::rescue {

namespace {

constexpr size_t kNoteTextMax = 512;

// The node has answered, or the table knows that no node has the bytes.
bool is_lasting(const Error& error) {
  return error.code == Code::corrupt || error.code == Code::no_such_block ||
         error.code == Code::not_found || error.has_reason(reason::kInVault);
}

bool follows_no_more(Code answer) {
  return answer == Code::conflict || answer == Code::unsupported;
}

}  // namespace

RescueRun::RescueRun(const RescueWorld& world, LostTable lost, bool holds_nodes)
    : world_(world), lost_(std::move(lost)), holds_nodes_(holds_nodes) {
  note_.head = lost_.loss.member;
  note_.why = lost_.loss.why;
  note_.is_former = lost_.loss.incarnation != 0;
  note_.rescue = mix(0, lost_.directory);
}

Task<Result<void>> RescueRun::go_on() {
  world_.head.calls.know_incarnation(lost_.loss.incarnation);
  if (!source_.is_open()) {
    const Result<void> opened = DFS_AWAIT(source_.open(lost_));
    if (opened.code() == Code::corrupt) {
      note_.missed = 0;
      miss("/", opened.error().text);
      note_.has_ended = true;
      co_return DFS_AWAIT(note());
    }
    DFS_CO_CHECK(opened);
  }
  const LostSource::Facts& facts = source_.facts();
  if (!fork_) DFS_AWAIT_OK(find_fork());
  const bool has_changes = *fork_ < facts.applied.index;
  if (keeps_table_ || (!has_changes && note_.is_former && !holds_nodes_)) co_return Result<void>();
  note_.rescue = facts.applied.hash;
  note_.next_object = facts.row.next_object;
  note_.next_tickets = facts.tickets + 1;
  if (!is_noted_) DFS_AWAIT_OK(note());
  if (has_changes) DFS_AWAIT_OK(end_sessions());
  if (!followers_) DFS_AWAIT_OK(find_followers());
  if (has_changes) DFS_AWAIT_OK(copy_files());
  DFS_AWAIT_OK(drop_foreign_objects());
  note_.has_ended = true;
  note_.trouble.clear();
  DFS_AWAIT_OK(note());
  const LeaveTimeline last{note_.head, {}, true, facts.row.next_object};
  co_return DFS_AWAIT(tell_followers(last));
}

Task<Result<void>> RescueRun::note() {
  DFS_AWAIT_OK(ask_cluster(world_.head, note_));
  is_noted_ = true;
  co_return Result<void>();
}

Task<void> RescueRun::tell_trouble(std::string trouble) {
  note_.trouble = trouble.substr(0, kNoteTextMax);
  if (is_noted_ || !source_.is_open()) (void)DFS_AWAIT(note());
}

// A milestone is at most ten minutes before the fork. A restore tells the very entry, unless the
// head was alone: a copy of its memory may have gone on in the same term.
Task<Result<void>> RescueRun::find_fork() {
  const LostSource::Facts& facts = source_.facts();
  std::span<const Milestone> left = facts.milestones;
  ForkFound found;
  do {
    const auto page = left.last(std::min(left.size(), kRescueBatchMax));
    const FindFork request{{page.begin(), page.end()}};
    DFS_AWAIT_VALUE(found, ask_cluster(world_.head, request));
    left = left.first(left.size() - page.size());
  } while (found.common.index == 0 && !left.empty());
  keeps_table_ = found.created_ms != facts.row.created_ms;  // a rebuild has found the files itself
  fork_ = found.common.index;
  fork_ms_ = found.common.time_ms;
  if (note_.is_former && !lost_.loss.was_alone && found.common.index != 0 &&
      found.next.index != 0) {
    const auto own = std::ranges::upper_bound(facts.milestones, *fork_, {}, &Milestone::index);
    fork_ = std::min(found.next.previous,
                     own == facts.milestones.end() ? facts.applied.index : own->previous);
  }
  walk_.emplace(*fork_);
  co_return Result<void>();
}

// A restore has put the uids of both timelines apart, and its users stay logged in.
Task<Result<void>> RescueRun::end_sessions() {
  while (next_session_ != 0 && !note_.is_former) {
    const auto read = [first = next_session_, since_ms = fork_ms_,
                       now_ms = world_.head.bus.wall_ms()](Table& table) {
      return sessions_since(table, first, since_ms, now_ms);
    };
    const Result<std::vector<LostSession>> page = DFS_AWAIT(source_.with_table(read));
    if (!page && page.code() != Code::corrupt) co_return page.error();
    if (!page || page->empty()) break;
    const EndLostSessions request{*page};
    DFS_AWAIT_OK(ask_cluster(world_.head, request));
    next_session_ = page->back().session + 1;
  }
  next_session_ = 0;
  co_return Result<void>();
}

bool RescueRun::has_waited(Duration patience) {
  const Instant now = world_.head.bus.now();
  if (!fails_since_) fails_since_ = now;
  return now - *fails_since_ >= patience;
}

Task<Result<void>> RescueRun::find_followers() {
  std::vector<NodeView> followers;
  std::set<NodeId> numbers;
  const LeaveTimeline question{note_.head};
  for (const NodeView& node : source_.facts().cluster.map().nodes) {
    if (!holds_nodes_) break;
    const Result<void> answer = DFS_AWAIT(source_.tell_node(node, question));
    const bool is_up = node.state == NodeState::up;
    if (!answer && is_up && !follows_no_more(answer.code()) && !has_waited(kNodePatience))
      co_return answer;
    if (!answer) continue;
    followers.push_back(node);
    numbers.insert(node.node);
  }
  fails_since_.reset();
  source_.trust(std::move(numbers));
  followers_ = std::move(followers);
  co_return Result<void>();
}

Task<Result<void>> RescueRun::copy_files() {
  while (!page_.empty() || !walk_->has_ended()) {
    if (page_.empty()) {
      const auto walk = std::make_shared<LostWalk>(*walk_);
      const auto read = [walk](Table& table) { return walk->next(table); };
      const Result<std::vector<ChangedFile>> found = DFS_AWAIT(source_.with_table(read));
      if (found.code() == Code::corrupt) {
        miss("/", found.error().text);
        break;
      }
      if (!found) co_return found.error();
      walk_ = *walk;
      page_.assign(found->begin(), found->end());
    }
    if (!page_.empty()) DFS_AWAIT_OK(copy_page());
  }
  co_return Result<void>();
}

Task<Result<void>> RescueRun::copy_page() {
  CompareRescue request;
  for (const ChangedFile& each : page_) request.files.push_back(each.file.content);
  DFS_AWAIT_VALUE(const RescueCompared known, ask_cluster(world_.head, request));
  std::set<uint64_t> copied;  // a file may have several names
  for (const uint64_t from : known.has_until) {
    const ChangedFile& first = page_.front();
    if (first.is_broken) {
      if (from != kWholeFile) miss(first.file.path, "its row cannot be read");
    } else if (from != kWholeFile &&
               copied.insert(mix(first.file.content.digest, first.file.content.ino)).second) {
      DFS_AWAIT_OK(copy_first(from, known.directory));
    }
    page_.pop_front();
  }
  co_return Result<void>();
}

// It never gives a file up because the living cluster cannot take it.
Task<Result<void>> RescueRun::copy_first(uint64_t from, std::string directory) {
  FileCopy copy(world_, source_, page_.front(), std::move(directory));
  const Result<void> copied = DFS_AWAIT(copy.run(from));
  DFS_AWAIT(sleep(world_.head.bus, Duration::zero()));  // not on the stack of a flow of `copy`
  if (copied) {
    fails_since_.reset();
    co_return copied;
  }
  const std::optional<Error> why =
      copied.code() == Code::unsupported ? copied.error() : copy.unreadable();
  if (!why) co_return copied;
  if (!is_lasting(*why) && !has_waited(kReadPatience)) co_return *why;
  DFS_AWAIT_OK(copy.give_up());
  miss(page_.front().file.path, why->text);
  co_return Result<void>();
}

void RescueRun::miss(const std::string& path, const std::string& why) {
  world_.head.bus.log(Level::error, "file not rescued", {{"path", path}, {"why", why}});
  ++note_.missed;
  if (note_.missed_paths.size() < kMissedNamesMax)
    note_.missed_paths.push_back(path.substr(0, kNoteTextMax));
}

Task<Result<void>> RescueRun::drop_foreign_objects() {
  while (next_object_ != 0 && !followers_->empty()) {
    const auto read = [first = next_object_, since_ms = fork_ms_](Table& table) {
      return objects_since(table, first, since_ms);
    };
    DFS_AWAIT_VALUE(const LostObjects page, source_.with_table(read));
    CompareRescue question;
    for (const LostObject& each : page.found) question.objects.push_back(each.mark);
    DFS_AWAIT_VALUE(const RescueCompared known, ask_cluster(world_.head, question));
    LeaveTimeline request{note_.head};
    for (const LostObject& each : page.found) {
      if (std::ranges::contains(known.foreign, each.mark.object))
        request.objects.push_back({each.mark.object, each.groups});
    }
    if (!request.objects.empty()) DFS_AWAIT_OK(tell_followers(request));
    next_object_ = page.next;
  }
  co_return Result<void>();
}

// A node that was down in that timeline has got no block of it.
Task<Result<void>> RescueRun::tell_followers(LeaveTimeline request) {
  for (const NodeView& node : *followers_) {
    if (node.state != NodeState::up && !request.is_last) continue;
    const Result<void> answer = DFS_AWAIT(source_.tell_node(node, request));
    if (answer || follows_no_more(answer.code())) continue;
    if (!has_waited(kReadPatience)) co_return answer;
  }
  co_return Result<void>();
}

}  // namespace dfs::rescue
