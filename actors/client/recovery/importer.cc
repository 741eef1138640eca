#include "actors/client/recovery/importer.h"

#include <algorithm>

namespace dfs {

Importer::Importer(Calls& calls, const Assembled& assembled, Duration deadline)
    : calls_(calls), assembled_(assembled), deadline_(deadline) {
  for (const LeftObject& odd : assembled.odd) left_[odd.object] = odd.why;
  for (const ObjectId object : assembled.unplaceable) {
    left_.try_emplace(object, "it is empty, or its blocks are too scattered for one file");
  }
  for (const ObjectId pack : assembled.packs_unread) {
    left_.try_emplace(pack, "it is a pack whose table is damaged, or whose key the heads lack");
  }
}

bool Importer::is_refusal(Code code) {
  return code == Code::invalid || code == Code::malformed || code == Code::too_large ||
         code == Code::over_quota || code == Code::bad_name;
}

template <Request R>
Task<Result<Answer<R>>> Importer::ask(R request) {
  CallOptions options;
  options.deadline = deadline_;
  co_return DFS_AWAIT(calls_.ask<R>("monitor", std::move(request), std::move(options)));
}

// The heads refuse each object of a group that they have refused, and that names it.
Task<Result<void>> Importer::import_groups(Epoch above, std::string default_class) {
  const std::vector<FoundGroup>& groups = assembled_.groups;
  ImportGroups request{{}, above, std::move(default_class)};
  for (size_t i = 0; i < groups.size(); ++i) {
    if (ImportGroups{{groups[i]}}.invalid() == nullptr) request.groups.push_back(groups[i]);
    const bool goes_on = i + 1 < groups.size() && groups[i + 1].pool.name == groups[i].pool.name;
    if (goes_on && request.groups.size() < kImportGroupsMax) continue;
    DFS_AWAIT_OK(ask(request));
    request.groups.clear();
  }
  co_return Result<void>();
}

Task<Result<uint64_t>> Importer::adopt_layouts(std::vector<FoundLayout> objects) {
  uint64_t adopted = 0;
  AdoptLayouts request;
  size_t bytes = 0;
  for (const FoundLayout& found : objects) {
    request.objects.push_back(found);
    bytes += encode(found).size();
    const bool is_full = request.objects.size() == kImportFilesMax || bytes > kBodyBytesMax / 2;
    if (!is_full && &found != &objects.back()) continue;
    DFS_AWAIT_VALUE(const Answer<AdoptLayouts> answer, ask(request));
    for (const FoundLayout& each : request.objects) {
      if (each.layout.empty()) continue;
      if (!std::ranges::contains(answer.message.refused, each.object)) {
        ++adopted;
      } else {
        left_[each.object] = "it has moved to groups that the heads cannot take";
      }
    }
    request.objects.clear();
    bytes = 0;
  }
  co_return adopted;
}

Task<Result<void>> Importer::import_packs() {
  for (const ImportPack& pack : assembled_.packs) {
    const Result<Answer<ImportPack>> answer = DFS_AWAIT(ask(pack));
    if (answer) continue;
    if (!is_refusal(answer.code())) co_return answer.error();
    left_[pack.pack.object.layout.object] = answer.error().text;
  }
  co_return Result<void>();
}

Task<Result<std::optional<ImportFilesReply>>> Importer::import_file(FoundFile file) {
  const ImportFiles request{{file}};
  Result<Answer<ImportFiles>> answer = DFS_AWAIT(ask(request));
  if (answer && answer->message.paths.size() == 1) {
    co_return std::optional(std::move(answer->message));
  }
  if (answer) co_return Error{Code::malformed, "the monitor told of another number of files"};
  if (!is_refusal(answer.code())) co_return answer.error();
  left_.try_emplace(file.layout.object, answer.error().text);
  co_return std::optional<ImportFilesReply>();
}

Task<Result<void>> Importer::release_packs() {
  for (const ImportPack& pack : assembled_.packs) {
    const ReleasePack request{pack.pack.object.layout.object};
    DFS_AWAIT_OK(ask(request));
  }
  co_return Result<void>();
}

std::vector<LeftObject> Importer::left() const {
  std::vector<LeftObject> all;
  all.reserve(left_.size());
  for (const auto& [object, why] : left_) all.push_back({object, why});
  return all;
}

}  // namespace dfs
