#include "actors/monitor/mounts/whole_moments.h"

#include <cstdlib>
#include <map>

#include "actors/monitor/mounts/past_reads.h"
#include "actors/monitor/rows/past_rows.h"
#include "actors/monitor/tree/names.h"
#include "actors/monitor/tree/operations.h"
#include "actors/replica/event_rows.h"

namespace dfs {

namespace {

uint64_t number_of_event(const Event& event, const char* field) {
  const auto found = event.fields.find(field);
  return found == event.fields.end() ? 0 : std::strtoull(found->second.c_str(), nullptr, 10);
}

// The events of the next period name each file that a commit may have amended after the moment. So
// the check needs no walk through the tree. WholeRows judges these files.
class MomentCheck {
 public:
  MomentCheck(Rows& rows, const CheckMoment& request, PresentOfLog log, const Requester& who)
      : rows_(rows), request_(request), log_(log), who_(who) {}

  Result<MomentChecked> run() {
    const Moment& at = request_.at;
    if (!at.snapshot.empty() || at.index > log_.last) return MomentChecked();
    DFS_VALUE(tree_, rows_.require<TreeRow>(keys::tree()));
    if (at.is_now() || (at.index == 0 && at.time_ms >= log_.now_ms)) {
      return MomentChecked{tree_.names && tree_.kept_at < log_.last, log_.last};
    }
    DFS_VALUE(const bool is_whole, is_always_whole());
    if (is_whole) return MomentChecked();
    const Result<Event> following = first_later_event();
    if (following.code() == Code::expired) {
      if (request_.top.empty()) return MomentChecked{may_change(log_.last, log_.now_ms)};
      return may_not_be_whole("the cluster no longer knows which files were open at that moment");
    }
    if (!following) return following.error();
    entry_ = at.index != 0 ? at.index : following->index - 1;
    MomentChecked checked{may_change(entry_, following->time_ms)};
    if (request_.top.empty()) return checked;
    DFS_VALUE(checked.next, check_commits(std::max(entry_, request_.after),
                                          following->time_ms + kUnfinishedMsMax));
    return checked;
  }

 private:
  Result<bool> is_always_whole() {
    const Moment& at = request_.at;
    if (!tree_.names) return true;  // there has never been a mount
    if (at.index == 0) return version_period_of(at.time_ms + 1) != version_period_of(at.time_ms);
    DFS_VALUE(const auto snapshot, rows_.get<SnapshotRow>(keys::snapshot(at.index)));
    return snapshot.has_value() || at.index == tree_.kept_at;
  }

  // The moment is not later than this entry and this time.
  bool may_change(LogIndex entry, int64_t time_ms) const {
    if (request_.at.index == 0) time_ms = request_.at.time_ms;
    if (request_.at.index != 0) entry = request_.at.index;
    return entry > tree_.kept_at && version_period_of(time_ms) >= version_period_of(log_.now_ms);
  }

  // The end of the log stands in if there is none.
  Result<Event> first_later_event() {
    LogIndex entry = request_.at.index;
    if (entry == 0) {
      DFS_VALUE(const FindEntryReply found,
                find_entry(rows_, log_.last, {request_.at.time_ms + 1}));
      entry = found.index;
    }
    DFS_VALUE(ReadEventsReply page, read_events(rows_, log_.last, {entry, 1}));
    if (page.events.empty()) return Event{{}, log_.last + 1, log_.now_ms, {}, 0, {}};
    return std::move(page.events.front());
  }

  // Returns the entry after which the next page begins, or 0.
  Result<LogIndex> check_commits(LogIndex after, int64_t until_ms) {
    const EventChoice all{[](const EventRow&) { return true; }, {}, true};
    DFS_VALUE(const ReadEventsReply page, read_events(rows_, log_.last, {after}, all));
    PastRows then(rows_.table(), request_.at, log_.last);
    std::map<Ino, std::optional<InodeRow>> files;
    for (const Event& event : page.events) {
      if (event.time_ms > until_ms) return LogIndex{0};
      if (event.topic != "file-committed") continue;
      const auto [file, is_new] = files.try_emplace(number_of_event(event, "ino"));
      std::optional<InodeRow>& inode = file->second;
      if (is_new) {
        DFS_VALUE(inode, then.get<InodeRow>(keys::inode(file->first)));
      }
      if (inode && inode->version == number_of_event(event, "version")) {
        DFS_CHECK(check_file(file->first, *inode));
      }
    }
    return page.more ? page.next : LogIndex{0};
  }

  // An old row does not say where the further names of its file were.
  Result<void> check_file(Ino ino, const InodeRow& file) {
    Requester any = who_;  // of those whom its mount serves
    any.admin = others_of(who_) != ForOthers::none;
    const Result<StatReply> seen =
        PastReads(rows_, log_.last, any).look_up({{request_.at, request_.top, ino}});
    if (seen) return {};
    if (seen.code() != Code::not_found && seen.code() != Code::denied) return seen.error();
    if (!has_several_names(file)) return {};
    return may_not_be_whole("a program was writing a file with several names at that moment");
  }

  Error may_not_be_whole(std::string why) const {
    why += "; take a snapshot, or a minute that ends in 9, such as --at 10:09";
    if (tree_.kept_at > entry_)
      why += ", or the later moment entry:" + std::to_string(tree_.kept_at);
    return Error{Code::conflict, std::move(why), {{"unproven", "yes"}}};
  }

  Rows& rows_;
  const CheckMoment& request_;
  const PresentOfLog log_;
  const Requester& who_;
  TreeRow tree_;
  LogIndex entry_ = UINT64_MAX;  // of the moment, once it is known
};

}  // namespace

Result<MomentChecked> check_moment(Rows& rows, const CheckMoment& request, PresentOfLog log,
                                   const Requester& who) {
  return MomentCheck(rows, request, log, who).run();
}

Result<VersionsFinished> finish_versions(VersionedRows& rows, const FinishAllVersions&) {
  DFS_CHECK(finish_all_versions(rows));
  return VersionsFinished{rows.receipt()};
}

}  // namespace dfs
