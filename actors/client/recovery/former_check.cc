#include "actors/client/recovery/former_check.h"

#include <algorithm>

#include "actors/client/recovery/describe.h"
#include "actors/client/transfers/remote_object.h"
#include "actors/client/trees/crew.h"

namespace dfs {

namespace {

constexpr Duration kSecondLook = std::chrono::milliseconds(500);

}  // namespace

Task<Result<uint64_t>> FormerCheck::run(Ino below) {
  uint64_t files = 0;
  ListFormer request{below};
  do {
    Result<Answer<ListFormer>> page = DFS_AWAIT(calls_.ask("monitor", request));
    if (page.code() == Code::unsupported) break;
    if (!page) co_return page.error();
    files += page->message.files.size();
    request.from = page->message.next;
    DFS_AWAIT_OK(check_page(std::move(page->message.files)));
  } while (!request.from.bytes.empty());
  co_return files;
}

// What has died or moved meanwhile has no fault at the second look.
Task<Result<void>> FormerCheck::check_page(std::vector<FormerFile> files) {
  std::vector<ObjectId> objects;
  for (const FormerFile& file : files) {
    objects.insert(objects.end(), file.objects.begin(), file.objects.end());
  }
  DFS_AWAIT_OK(look_at(std::move(objects)));
  if (!doubtful_.empty()) {
    DFS_AWAIT(sleep(bus_, kSecondLook));
    for (const ObjectId object : doubtful_) {
      seen_.erase(object);
      faults_.erase(object);
    }
    DFS_AWAIT_OK(look_at(doubtful_));
    doubtful_.clear();
  }
  for (FormerFile& file : files) DFS_AWAIT_OK(report(std::move(file)));
  for (const ObjectId object : std::exchange(fresh_, {})) {
    std::set<ObjectId> found;
    collect_faults(object, found);
    if (found.empty()) parts_.erase(object);
  }
  co_return Result<void>();
}

// One round for each level of the indexes.
Task<Result<void>> FormerCheck::look_at(std::vector<ObjectId> objects) {
  while (!objects.empty()) {
    std::erase_if(objects, [this](ObjectId object) {
      const bool is_checked =
          present_.all.contains(object) && !present_.lost_packs.contains(object);
      return is_checked || !seen_.insert(object).second;
    });
    DFS_AWAIT_VALUE(ObjectFactsList list, describe_all(&calls_, objects));
    objects.clear();
    SliceList routes;
    routes.routes = std::move(list.routes);
    trees::Crew crew(bus_);
    for (ObjectFacts& facts : list.objects) {
      if (facts.in_vault) continue;
      if (facts.has_blocks()) {
        while (crew.running() >= jobs_) DFS_AWAIT(crew.await_one());
        const ObjectView view{facts.layout, facts.size, facts.crc32c};
        crew.start(survey_object(as_whole_file(routes, view), packs_.contains(facts.object)));
        continue;
      }
      if (facts.pack != 0) {
        packs_.insert(facts.pack);
        facts.parts = {facts.pack};
      }
      objects.insert(objects.end(), facts.parts.begin(), facts.parts.end());
      parts_[facts.object] = std::move(facts.parts);
      fresh_.push_back(facts.object);
    }
    DFS_AWAIT(crew.join());
  }
  co_return Result<void>();
}

Task<void> FormerCheck::survey_object(OpenFileReply object, bool packed) {
  const ObjectId id = object.layout.object;
  Result<FileSurvey> found = DFS_AWAIT(survey(&bus_, &calls_, &map_, std::move(object)));
  if (!found || found->is_faultless()) co_return;
  for (BlockSurvey& block : found->blocks) block.packed = packed;
  faults_[id] = std::move(*found);
  doubtful_.push_back(id);
}

// Each file that has lost an object is named. A lesser fault of an object is told once.
Task<Result<void>> FormerCheck::report(FormerFile file) {
  std::set<ObjectId> found;
  for (const ObjectId object : file.objects) collect_faults(object, found);
  std::erase_if(found, [this](ObjectId object) {
    return faults_.at(object).copies_min() > 0 && told_.contains(object);
  });
  if (found.empty()) co_return Result<void>();
  ListFormer request;
  request.named = file.row;
  DFS_AWAIT_VALUE(const Answer<ListFormer> answer, calls_.ask("monitor", request));
  for (const FormerFile& named : answer.message.files) {
    for (const ObjectId object : found) {
      told_.insert(object);
      if (!told_lost_.emplace(object, named.path, named.snapshot).second) continue;
      tell_(named, faults_.at(object));
    }
  }
  co_return Result<void>();
}

void FormerCheck::collect_faults(ObjectId object, std::set<ObjectId>& found) const {
  if (faults_.empty()) return;
  if (faults_.contains(object)) found.insert(object);
  const auto parts = parts_.find(object);
  if (parts == parts_.end()) return;
  for (const ObjectId part : parts->second) collect_faults(part, found);
}

}  // namespace dfs
