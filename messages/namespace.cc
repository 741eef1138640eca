#include "messages/namespace.h"

#include <algorithm>
#include <array>

#include "messages/locks.h"
#include "messages/xattrs.h"

namespace dfs {

const char* type_word(FileType type) {
  constexpr std::array kWords = {"unknown", "file",   "directory",    "link",
                                 "fifo",    "socket", "block-device", "character-device"};
  return kWords[type <= FileType::character_device ? static_cast<size_t>(type) : 0];
}

const char* bad_name(const std::string& name) {
  if (name.empty()) return "a name is empty";
  if (name.size() > kNameBytesMax) return "a name is longer than 255 bytes";
  if (name == "." || name == "..") return "a name is '.' or '..'";
  if (name.find('/') != std::string::npos) return "a name contains '/'";
  if (name.find('\0') != std::string::npos) return "a name contains a NUL byte";
  return nullptr;
}

const char* bad_path(const std::string& path) {
  if (path.empty() || path[0] != '/') return "the path does not start with '/'";
  if (path.size() > kPathBytesMax) return "the path is longer than 4096 bytes";
  if (path.size() == 1) return nullptr;
  size_t begin = 1;
  while (true) {
    const size_t end = path.find('/', begin);
    const std::string name = path.substr(begin, end == std::string::npos ? end : end - begin);
    if (const char* why = bad_name(name)) return why;
    if (end == std::string::npos) return nullptr;
    begin = end + 1;
  }
}

const char* bad_acl(const std::vector<AclEntry>& acl) {
  if (acl.empty()) return nullptr;
  if (acl.size() > kAclEntriesMax) return "the access list has more than 64 entries";
  std::array<size_t, 7> count = {};
  for (size_t i = 0; i < acl.size(); ++i) {
    const AclEntry& entry = acl[i];
    if (entry.tag < AclTag::owner || entry.tag > AclTag::others) {
      return "an entry of the access list is of no known kind";
    }
    if (entry.rights > 7) return "an entry of the access list has unknown rights";
    const bool named = entry.tag == AclTag::user || entry.tag == AclTag::group;
    if (!named && entry.id != 0) return "an entry of the access list names somebody needlessly";
    ++count[static_cast<size_t>(entry.tag)];
    const auto same = [&](const AclEntry& other) {
      return other.tag == entry.tag && other.id == entry.id;
    };
    if (std::any_of(acl.begin(), acl.begin() + static_cast<std::ptrdiff_t>(i), same)) {
      return "the access list names somebody twice";
    }
  }
  const auto has = [&](AclTag tag) { return count[static_cast<size_t>(tag)] != 0; };
  if (!has(AclTag::owner) || !has(AclTag::owning_group) || !has(AclTag::others)) {
    return "the access list lacks its owner, group or others";
  }
  if ((has(AclTag::user) || has(AclTag::group)) && !has(AclTag::mask)) {
    return "the access list names users or groups and has no mask";
  }
  return nullptr;
}

uint32_t bits_of_list(const std::vector<AclEntry>& acl) {
  for (const AclEntry& entry : acl) {
    if (entry.tag == AclTag::owning_group) return (~entry.rights & 7) << 3;
  }
  return 0;
}

const char* bad_xattrs(const std::vector<Xattr>& xattrs) {
  if (xattrs.size() > kXattrsMax) return "there are more than 256 extended attributes";
  size_t bytes = 0;
  for (size_t i = 0; i < xattrs.size(); ++i) {
    if (const char* why = bad_xattr(xattrs[i].name)) return why;
    if (i > 0 && xattrs[i - 1].name >= xattrs[i].name) {
      return "the extended attributes are not in the order of their names";
    }
    bytes += xattrs[i].value.bytes.size();
  }
  return bytes > kXattrBytesMax ? "the extended attributes are over 64 KiB" : nullptr;
}

const char* GivenAttributes::invalid() const {
  if (umask > 0777) return "the umask has unknown bits";
  if (const char* why = bad_acl(acl)) return why;
  if (const char* why = bad_acl(default_acl)) return why;
  return bad_xattrs(xattrs);
}

const char* SetAttributes::invalid() const {
  if (pool.size() > kNameBytesMax) return "the pool's name is long";
  if (mode > 07777) return "the mode has unknown bits";
  if (const char* why = bad_acl(acl)) return why;
  if (const char* why = bad_acl(default_acl)) return why;
  if (retention_ms != 0 && retention_ms < 1000) return "retention_ms is less than a second";
  if (retention_ms > INT64_MAX) return "retention_ms is above 2^63";
  if (const char* why = bad_xattrs(xattrs)) return why;
  return bad_path(path);
}

namespace {

const char* bad_block_bytes(uint64_t block_bytes) {
  if (block_bytes < kBlockBytesMin || block_bytes > kBlockBytesMax) {
    return "block_bytes is not between 1 MiB and 128 MiB";
  }
  return block_bytes % kPartBytes != 0 ? "block_bytes is not a multiple of 1 MiB" : nullptr;
}

}  // namespace

const char* Layout::invalid() const {
  if (groups.empty() || groups.size() > kLayoutGroupsMax) {
    return "the layout has no groups or more than 64";
  }
  if (overrides.size() > kOverridesMax) return "the layout has more than 4096 overrides";
  const auto unordered = [](const Override& a, const Override& b) { return a.index >= b.index; };
  if (std::adjacent_find(overrides.begin(), overrides.end(), unordered) != overrides.end()) {
    return "the overrides are not in the order of their blocks";
  }
  if (const char* why = code.invalid()) return why;
  return bad_block_bytes(block_bytes);
}

GroupId Layout::group_of(uint32_t index) const {
  const auto found = std::lower_bound(overrides.begin(), overrides.end(), index,
                                      [](const Override& o, uint32_t i) { return o.index < i; });
  if (found != overrides.end() && found->index == index) return found->group;
  return groups[index % groups.size()];
}

std::vector<GroupId> Layout::named_groups() const {
  std::vector<GroupId> named = groups;
  for (const Override& override : overrides) named.push_back(override.group);
  std::sort(named.begin(), named.end());
  named.erase(std::unique(named.begin(), named.end()), named.end());
  return named;
}

std::vector<GroupId> Layout::all_groups() const {
  std::vector<GroupId> all;
  for (const GroupId first : named_groups()) {
    for (uint32_t slot = 0; slot < code.slots(); ++slot) all.push_back(first + slot);
  }
  return all;
}

const char* PlanFileReply::invalid() const {
  if (object == 0) return "object is 0";
  const size_t wrapped = wrapped_key.bytes.size();
  if (wrapped != 0 && wrapped != kWrapBytes + kKeyBytes) return "the wrapped key is none";
  if (groups.empty() || groups.size() > kLayoutGroupsMax) {
    return "the plan has no groups or more than 64";
  }
  if (const char* why = code.invalid()) return why;
  for (const GroupRoute& route : groups) {
    for (const GroupMember& member : route.members) {
      if (member.slot >= code.slots()) return "the plan names a slot that its code lacks";
    }
  }
  return bad_block_bytes(block_bytes);
}

const char* UnderLocks::invalid() const {
  constexpr size_t kLocksNamedMax = 16;
  if (owner.size() > kOwnerBytesMax) return "the owner of the locks has a long name";
  return locks.size() > kLocksNamedMax ? "made under more than 16 locks" : nullptr;
}

const char* CommitFile::invalid() const {
  if (const char* why = bad_path(path)) return why;
  if (const char* why = under.invalid()) return why;
  if (const char* why = given.invalid()) return why;
  if (layout.object == 0) {
    const size_t wrap = content_wrapped ? kWrapBytes : 0;
    if (content.bytes.size() > kSmallWriteBytesMax + wrap) return "the content is over 64 KiB";
    if (content.bytes.size() != size + wrap) return "size is not that of the inline content";
    if (seal.changes_bytes()) return "a seal, and no object";
    return nullptr;
  }
  if (!content.bytes.empty()) return "both a layout and inline content";
  if (const char* why = layout.invalid()) return why;
  if (const char* why = seal.invalid()) return why;
  if (seal.compression.is_set() && !seal.fits(size)) return "the compression is of another size";
  if (size > (uint64_t{UINT32_MAX} + 1) * layout.block_bytes) return "the file has too many blocks";
  return nullptr;
}

const char* OpenFileReply::invalid() const {
  if (layout.object != info.object) return "the layout is that of another object";
  if (seal.cipher > Cipher::chacha20_poly1305) return "the cipher is not known; use a newer client";
  if (seal.cipher != Cipher::none && seal.key.bytes.size() != kKeyBytes) return "the key is no key";
  if (const char* why = seal.compression.invalid()) return why;
  return layout.object != 0 ? layout.invalid() : nullptr;
}

}  // namespace dfs
