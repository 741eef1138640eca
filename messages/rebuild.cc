#include "messages/rebuild.h"

#include <algorithm>
#include <cstdio>

namespace dfs {

namespace {

const char* invalid_pool(const PoolView& pool) {
  if (const char* why = bad_name(pool.name)) return why;
  if (pool.min_copies == 0 || pool.min_copies > pool.replicas ||
      pool.replicas > (pool.code.is_set() ? kParityShardsMax + 1 : kReplicasMax)) {
    return "a pool has too few or too many copies";
  }
  return pool.disk_class.empty() ? nullptr : bad_class(pool.disk_class);
}

const char* invalid_group(const FoundGroup& found) {
  if (found.group >= kGroupNumbersMax) return "a group's number is not below 2^30";
  if (!found.pool.name.empty()) {
    if (const char* why = invalid_pool(found.pool)) return why;
  }
  if (const char* why = found.code.invalid()) return why;
  if (found.slot >= found.code.slots() || found.slot > found.group) return "a slot has no band";
  if (found.holders.empty() && !found.code.is_set()) return "a group has no holders";
  for (size_t i = 0; i < found.holders.size(); ++i) {
    for (size_t j = 0; j < i; ++j) {
      if (found.holders[i].node == found.holders[j].node) return "a group names a holder twice";
    }
  }
  return nullptr;
}

const char* invalid_file(const FoundFile& found) {
  if (found.layout.object == 0) return "object is 0";
  if (const char* why = found.layout.invalid()) return why;
  if (const char* why = found.seal.invalid()) return why;
  if (found.seal.compression.is_set() && found.seal.stored_size(0) != found.size)
    return "the compression is of another size";
  if (found.size == 0) return "a file without blocks";
  if (found.file_offset > kFileBytesMax) return "an object lies above 1 PiB";
  const uint64_t blocks = (found.size - 1) / found.layout.block_bytes + 1;
  if (blocks > uint64_t{UINT32_MAX} + 1) return "the file has too many blocks";
  const auto past_the_end = [&](const Override& each) { return each.index >= blocks; };
  if (std::any_of(found.layout.overrides.begin(), found.layout.overrides.end(), past_the_end)) {
    return "an override is past the end";
  }
  if (const char* why = found.path.empty() ? nullptr : bad_path(found.path)) return why;
  if (found.path == kLostAndFound) return "a file has the name of the directory for the lost";
  return found.name.empty() ? nullptr : bad_name(found.name);
}

}  // namespace

std::string FoundFile::lost_name() const {
  char number[17];
  std::snprintf(number, sizeof number, "%llx", static_cast<unsigned long long>(layout.object));
  return number + (member == 0 ? "" : "-" + std::to_string(member)) +
         (name.empty() ? "" : "." + name);
}

const char* ImportGroups::invalid() const {
  if (groups.size() > kImportGroupsMax) return "more than 1000 groups";
  for (const FoundGroup& found : groups) {
    if (const char* why = invalid_group(found)) return why;
  }
  return default_class.empty() ? nullptr : bad_class(default_class);
}

const char* AdoptLayouts::invalid() const {
  if (objects.size() > kImportFilesMax) return "more than 200 objects";
  for (const FoundLayout& found : objects) {
    if (found.layout.size() > 1) return "an object has two layouts";
    if (const char* why = found.layout.empty() ? nullptr : found.layout[0].invalid()) return why;
  }
  return nullptr;
}

const char* ImportFiles::invalid() const {
  if (files.size() > kImportFilesMax) return "more than 200 files";
  for (const FoundFile& found : files) {
    if (const char* why = invalid_file(found)) return why;
  }
  return nullptr;
}

}  // namespace dfs
