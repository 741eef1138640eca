#include "actors/monitor/content/absent_objects.h"

#include <charconv>

#include "messages/cluster/vault.h"
#include "messages/reasons.h"

namespace dfs {

namespace {
constexpr uint32_t kAskForContentMs = 50;
}  // namespace

void AbsentObjects::note(ObjectId id, const ObjectRow& row) {
  has_lost_ = has_lost_ || row.absence == Absence::lost;
  if (row.absence == Absence::in_vault && in_vault_.size() < kFetchedObjectsMax) {
    in_vault_.push_back(id);
  }
}

Result<void> AbsentObjects::check() const {
  if (has_lost_) {
    return Error{Code::no_such_block,
                 "the restore could not bring this content back: its pool was left out of the "
                 "vault, or its keys there are missing or damaged",
                 {{"reason", reason::kLost}}};
  }
  if (in_vault_.empty()) return {};
  std::string objects;
  for (const ObjectId id : in_vault_) objects += (objects.empty() ? "" : " ") + std::to_string(id);
  return Error{Code::busy,
               "the content is still in the vault; see dfsctl vault status",
               {{"reason", reason::kInVault}, {"objects", objects}},
               kAskForContentMs};
}

std::vector<ObjectId> objects_awaited_by(const Error& error) {
  std::vector<ObjectId> objects;
  const auto text = error.cause.find("objects");
  if (text == error.cause.end()) return objects;
  const char* const end = text->second.data() + text->second.size();
  for (const char* at = text->second.data(); at < end; ++at) {
    at = std::from_chars(at, end, objects.emplace_back()).ptr;
  }
  return objects;
}

}  // namespace dfs
