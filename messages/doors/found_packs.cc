#include "messages/doors/found_packs.h"

namespace dfs {

const char* OpenPack::invalid() const {
  if (object == 0) return "object is 0";
  const size_t bytes = key.bytes.size();
  return bytes == kKeyBytes || bytes == kWrapBytes + kKeyBytes ? nullptr : "the key is no key";
}

const char* ImportPack::invalid() const {
  if (members.size() > kPackMembersMax) return "more than 1024 members";
  if (adopted.size() > members.size()) return "more members are adopted than there are";
  for (const FileRange& member : members) {
    if (member.length == 0 || member.length > kMemberBytesMax) {
      return "a member is empty or over 1 MiB";
    }
  }
  return highest_ino > kFoundInoMax ? "highest_ino is above 2^46" : pack.invalid();
}

}  // namespace dfs
