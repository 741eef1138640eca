#include "messages/doors/inodes.h"
#include "messages/reasons.h"

namespace dfs {

const char* first_reason(std::initializer_list<const char*> reasons) {
  for (const char* const reason : reasons) {
    if (reason != nullptr) return reason;
  }
  return nullptr;
}

const char* Caller::invalid() const {
  if (groups.size() > kCallerGroupsMax) return "the caller has more than 1024 groups";
  if (permit.proof.bytes.size() > kPermitProofBytes) return "the permit is longer than 16 bytes";
  if (cached.size() > kCachedNamesMax) return "the caller has more than 256 cached names";
  if (claims.size() > kClaimsMax) return "the caller has more than 4 claims";
  for (const Claim& claim : claims) {
    if (claim.name.size() > kNameBytesMax) return "the name in a claim is longer than 255 bytes";
  }
  for (const CachedName& each : cached) {
    if (const char* why = bad_name(each.name)) return why;
  }
  return nullptr;
}

bool is_stale(const Error& error) {
  return error.code == Code::not_found && error.has_reason(reason::kStale);
}

const char* ReadDirectory::invalid() const {
  return first_reason({List{"/", after, limit}.invalid(), as.invalid()});
}

const char* MakeInode::invalid() const {
  if (type < FileType::file || type > FileType::character_device) return "the type is not known";
  if (mode > 07777 || umask > 0777) return "the mode or the umask has unknown bits";
  const char* const of_target = type == FileType::link ? bad_target(target) : nullptr;
  return first_reason({at.invalid(), as.invalid(), of_target});
}

const char* ChangeInode::invalid() const {
  if (mode > 07777) return "the mode has unknown bits";
  if (seen.size() > 1) return "more than one earlier state is named";
  return first_reason({at.invalid(), as.invalid(), given.invalid()});
}

const char* ChangeXattr::invalid() const {
  if (action < XattrAction::set || action > XattrAction::remove) return "the action is not known";
  if (xattr.value.bytes.size() > kXattrBytesMax) return "the value is over 64 KiB";
  return first_reason({as.invalid(), bad_xattr(xattr.name)});
}

}  // namespace dfs
