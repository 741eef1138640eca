#include "actors/monitor/census/census.h"

#include "actors/monitor/census/file_count.h"
#include "actors/monitor/cluster/tolerance.h"
#include "actors/monitor/jobs/proposal.h"
#include "messages/feature_levels.h"

namespace dfs {

namespace {

constexpr Duration kCensusLook = std::chrono::milliseconds(500);
constexpr int kCensusRestFactor = 10;  // a count without news takes a tenth of the time at most

bool has_files(const FileTroubles& troubles) {
  return troubles.unreadable + troubles.lost > 0;
}

}  // namespace

void FileCensus::stop() {
  timer_.cancel();
  scope_.clear();
}

void FileCensus::note_unreached(const std::vector<NodeStatus>& nodes) {
  unreached_ = unreached_among(nodes).nodes;
}

void FileCensus::look() {
  timer_.set(kCensusLook, [this] { look(); });
  Result<Suspicion> now = Suspicion::of(head_, unreached_);
  if (!now || !head_.works() || head_.cluster.rebuilding()) return;
  // What ends and comes again is news.
  std::erase_if(last_.suspicion.facts,
                [&](const auto& fact) { return !now->facts.contains(fact); });
  if (now->bands.empty()) {
    scope_.clear();
    last_ = Count();
    has_failed_ = false;
  } else if (scope_.size() == 0 && is_due(*now)) {
    if (!has_failed_ && now->facts != last_.suspicion.facts) pauses_.reset();
    scope_.spawn(count_and_rest(std::move(*now)));
  }
}

bool FileCensus::is_due(const Suspicion& now) const {
  const Instant time = head_.bus.now();
  if (has_failed_) return time >= stale_;
  if (!last_.suspicion.covers(now)) return true;
  // Also if no file was harmed: an undelete or a late commit gives a name to such blocks.
  if (head_.replica.applied() != last_.as_of) return time >= rested_;
  return (!last_.harmed_bands.empty() || !now.marks.empty()) && time >= stale_;
}

// The wait for a silent node is no work, so it earns no rest.
Task<void> FileCensus::count_and_rest(Suspicion suspicion) {
  const Instant begun = head_.bus.now();
  const Result<void> counted = DFS_AWAIT(count(std::move(suspicion)));
  has_failed_ = !counted;
  if (has_failed_) {
    head_.bus.log(Level::warn, "the count of unreadable files failed",
                  {{"error", counted.error().describe()}});
  }
  const Instant now = head_.bus.now();
  rested_ = counted && last_.is_certain ? now + kCensusRestFactor * (now - begun) : now;
  stale_ = std::max(rested_, now + pauses_.next());
}

Task<Result<void>> FileCensus::count(Suspicion suspicion) {
  const LogIndex as_of = head_.replica.applied();
  const CensusLimits limits = head_.settings.census;
  HarmSearch harms(head_, suspicion, limits);
  DFS_AWAIT_OK(harms.run());
  TroubleList files(limits.listed_bytes);
  if (!harms.harmed_bands().empty()) DFS_AWAIT_OK(count_troubled_files(head_, harms, files));
  last_ = Count{suspicion, as_of, harms.harmed_bands(), std::move(files), harms.is_certain()};
  const NoteCensus note = verdict();
  if (!note.sound.empty() || !note.harmed.empty()) DFS_AWAIT_OK(apply_command(head_, note));
  co_return Result<void>();
}

// The vault's own count of absent objects ends with the vault, so they need a mark too.
NoteCensus FileCensus::verdict() const {
  NoteCensus note{last_.as_of};
  if (head_.cluster.level() < kFencingLevel) return note;
  if (last_.harmed_bands.contains(kBandOfAbsent) && !last_.suspicion.marks.contains(kBandOfAbsent))
    note.harmed.push_back(kBandOfAbsent);
  for (const auto& [band, mark] : last_.suspicion.marks) {
    if (note.sound.size() + note.harmed.size() == kBatchMax) break;
    if (!last_.harmed_bands.contains(band)) {
      note.sound.push_back(band);
    } else if (mark.accepts && last_.is_certain) {
      note.harmed.push_back(band);
    }
  }
  return note;
}

FileTroubles FileCensus::troubles() const {
  if (!timer_.is_set() || head_.cluster.rebuilding()) return {};
  const Result<Suspicion> now = Suspicion::of(head_, unreached_);
  if (now && !now->alarms) return {};
  FileTroubles found = last_.files.counts();
  found.counting = !now || !last_.suspicion.covers(*now);
  return found;
}

Result<TroubledFileList> FileCensus::list(Rows& rows, const ListTroubledFiles& request) const {
  DFS_VALUE(TroubledFileList page, last_.files.page(rows, head_.replica.applied(), request));
  page.troubles = troubles();
  if (!has_files(page.troubles)) return TroubledFileList{.troubles = page.troubles};
  return page;
}

// A repeated request finds nothing lost. The log then answers it like the first one.
Result<GiveUpLost> FileCensus::acceptance(const AcceptLoss& request) const {
  if (head_.cluster.level() < kFencingLevel) {
    return Error{Code::unsupported,
                 "some heads are too old to accept a loss; upgrade all heads first"};
  }
  const FileTroubles now = troubles();
  if (now.counting) {
    return Error{Code::busy, "the count of the lost files has not ended; try again later", {}, 500};
  }
  GiveUpLost command{{}, now.lost};
  if (now.lost == 0) return command;
  if (now.lost != request.files) {
    return Error{Code::conflict, "the number of lost files is " + std::to_string(now.lost) +
                                     ", not " + std::to_string(request.files) +
                                     "; look at them with: dfsctl health files"};
  }
  for (const auto& [band, harm] : last_.harmed_bands) {
    if (harm == Readability::lost && command.bands.size() < kBatchMax)
      command.bands.push_back(band);
  }
  return command;
}

}  // namespace dfs
