#include "actors/monitor/tree/inode_rules.h"

#include <algorithm>
#include <bitset>
#include <string_view>

#include "messages/doors/leases.h"

namespace dfs {

namespace {

// Mounts apply the rules of these fields as the heads do, or the fields refuse nothing.
constexpr std::string_view kKnownToMounts[] = {
    "type",        "mode",        "uid",         "gid",         "size",           "links",
    "entries",     "parent",      "created_ms",  "modified_ms", "version",        "fence",
    "crc32c",      "block_bytes", "content",     "slices",      "since",          "since_ms",
    "pool",        "acl",         "default_acl", "encrypted",   "crc32c_unknown", "retention_ms",
    "mode_known",  "times_ns",    "name",        "accessed_ns", "changed_ms",     "device",
    "sliced",      "unfinished",  "appends",     "etag",        "replaced",       "stays",
    "by_put",      "written_ms",  "writer",      "amended",     "foreign",        "origin_ms",
    "imported_ms", "stamp"};

using FieldSet = std::bitset<detail::FieldList::kFieldsMax>;

FieldSet fields_unknown_to_mounts() {
  FieldSet unknown;
  size_t place = 0;
  const InodeRow any;
  InodeRow::each_field(any, [&](const char* name, const auto&) {
    unknown[place++] = !std::ranges::contains(kKnownToMounts, std::string_view(name));
  });
  return unknown;
}

template <class T>
bool is_in_use(const T& field) {
  if constexpr (std::is_same_v<T, Blob>) {
    return !field.bytes.empty();
  } else if constexpr (requires { field.empty(); }) {
    return !field.empty();
  } else {
    return field != T();
  }
}

}  // namespace

bool has_unknown_rules(const InodeRow& inode) {
  static const FieldSet kUnknown = fields_unknown_to_mounts();
  FieldSet used;
  size_t place = 0;
  InodeRow::each_field(inode,
                       [&](const char*, const auto& field) { used[place++] = is_in_use(field); });
  return (used & kUnknown).any();
}

void tell_of_rules(const VersionedRows& rows, const InodeRow& inode, InodeInfo& info) {
  info.has_rules = rows.level() >= kServersLevel && has_unknown_rules(inode);
}

}  // namespace dfs
