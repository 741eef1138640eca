#include "messages/teams/people.h"

#include <algorithm>

namespace dfs {

namespace {

bool is_usable_number(uint32_t number) {
  return number != kNobodyUid && number != UINT32_MAX;
}

const char* bad_user_record(const PeopleRecord& record) {
  const bool lives = record.kind == RecordKind::user;
  const bool local = lives && record.source.empty();
  if (const char* why = local ? bad_user(record.name) : bad_any_user(record.name)) return why;
  if (record.name != normal_user(record.name)) return "an e-mail address needs small letters";
  if (!is_usable_number(record.uid)) return "the uid is missing, 65534 or too large";
  if (lives && !is_usable_number(record.gid)) return "the gid is missing, 65534 or too large";
  if (record.role != Role::user && record.role != Role::admin) return "the role is not known";
  if (record.groups.size() + record.outside_groups.size() > kGroupsOfUserMax) {
    return "more than 64 groups";
  }
  if (local && (!record.ids.empty() || !record.outside_groups.empty() || record.left)) {
    return "a user without a source has nothing from outside";
  }
  return record.ids.size() > 1 ? "a user has one id at most" : nullptr;
}

const char* bad_group_record(const PeopleRecord& record) {
  if (!is_usable_number(record.gid)) return "the gid is missing, 65534 or too large";
  if (record.kind == RecordKind::group) return bad_group(record.name);
  return record.name.empty() ? nullptr : "an unnamed group has a name";
}

}  // namespace

const char* PeopleRecord::invalid() const {
  if (kind < RecordKind::user || kind > RecordKind::unnamed_group) return "the kind is not known";
  if (const char* why = bad_source(source, {})) return why;
  const auto is_bad = [](const std::string& id) {
    return id.empty() || id.size() > kRecordIdBytesMax;
  };
  if (ids.size() > kRecordIdsMax || std::ranges::any_of(ids, is_bad)) {
    return "more than 3 ids, or one that is empty or longer than 1024 bytes";
  }
  return is_of_user() ? bad_user_record(*this) : bad_group_record(*this);
}

const char* ImportPeople::invalid() const {
  if (records.size() > kRecordsMax) return "more than 100 records";
  for (const PeopleRecord& record : records) {
    if (const char* why = record.invalid()) return why;
  }
  return nullptr;
}

}  // namespace dfs
