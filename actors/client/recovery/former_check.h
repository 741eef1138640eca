// The part of fsck that looks at the content which only history and snapshots keep. It surveys each
// object once, and asks for the name of a former file only when one of its objects has a fault.
#pragma once

#include <functional>
#include <map>
#include <set>
#include <unordered_set>
#include <vector>

#include "actors/client/survey.h"
#include "messages/cluster/holdings.h"

namespace dfs {

// What the check of the present files has seen.
struct PresentObjects {
  std::unordered_set<ObjectId> all;
  std::set<ObjectId> lost_packs;  // they may have had the members of former files too
};

// All that it refers to must outlive it.
class FormerCheck {
 public:
  // One object of a former file, with its faults.
  using Tell = std::function<void(const FormerFile&, const FileSurvey&)>;
  FormerCheck(Bus& bus, Calls& calls, const ClusterMap& map, const PresentObjects& present,
              uint32_t jobs, Tell tell)
      : bus_(bus),
        calls_(calls),
        map_(map),
        present_(present),
        jobs_(jobs),
        tell_(std::move(tell)) {}

  // Returns how many former files were at or below this inode. Heads of an earlier version list
  // none.
  Task<Result<uint64_t>> run(Ino below);

 private:
  Task<Result<void>> check_page(std::vector<FormerFile> files);
  Task<Result<void>> look_at(std::vector<ObjectId> objects);
  Task<void> survey_object(OpenFileReply object, bool packed);
  Task<Result<void>> report(FormerFile file);
  void collect_faults(ObjectId object, std::set<ObjectId>& found) const;

  Bus& bus_;
  Calls& calls_;
  const ClusterMap& map_;
  const PresentObjects& present_;
  const uint32_t jobs_;
  const Tell tell_;
  std::unordered_set<ObjectId> seen_;
  std::set<ObjectId> packs_;
  // Of an index its parts, and of a member its pack. Only the ways to a fault outlive their page.
  std::map<ObjectId, std::vector<ObjectId>> parts_;
  std::vector<ObjectId> fresh_;  // the keys that this page has added there
  std::map<ObjectId, FileSurvey> faults_;
  std::vector<ObjectId> doubtful_;  // the faults that had only one look
  std::set<ObjectId> told_;
  std::set<std::tuple<ObjectId, std::string, std::string>> told_lost_;  // with path and snapshot
};

}  // namespace dfs
