#include "actors/mount/claims.h"

#include <algorithm>
#include <cstdlib>

#include "messages/reasons.h"

namespace dfs::mount {

namespace {

uint64_t number_in(const Error& error, const char* name) {
  const auto found = error.cause.find(name);
  return found == error.cause.end() ? 0 : std::strtoull(found->second.c_str(), nullptr, 10);
}

Claim adding_to(const At& at) {
  return {Deed::use, at.in, kMayWrite | kMaySearch};
}

Claim taking(const At& at) {
  return {Deed::take, at.in, 0, at.path.substr(1)};
}

}  // namespace

bool Claims::are_needed(const Caller& as) const {
  const MountSession& session = common_.session;
  return as.named && as.uid != 0 && !as.checked && session.opened().others == ForOthers::all &&
         session.has_allowances();
}

bool Claims::is_outside_group(uint32_t pid, const Caller& as, uint32_t gid, uint32_t owner) const {
  if (gid == as.gid) return false;
  const Credentials caller = common_.kernel.credentials_of(pid, as.uid, owner);
  return caller.is_known && !caller.acts_as_owner && !std::ranges::contains(caller.groups, gid);
}

void Claims::add(Caller& as, Claim claim) const {
  if (!are_needed(as)) return;
  if (const auto known = groups_.find(as.uid); known != groups_.end()) as.groups = known->second;
  as.claims.push_back(std::move(claim));
  as.claims_way = true;
}

// The call that follows a look-up checks the way.
void Claims::add_to(LookUp& request) const {
  if (request.at.path != "/") {
    add(request.as, {Deed::use, request.at.in, kMaySearch});
    request.as.claims_way = false;
  } else if (request.rights != 0) {
    add(request.as, {Deed::use, request.at.in, request.rights});
  }
}

// The open of a program has its claim already.
void Claims::add_to(ReadSlices& request) const {
  if (request.as.claims.empty()) add(request.as, {Deed::use, request.file.in, request.rights});
}

void Claims::add_to(MakeInode& request) const {
  add(request.as, adding_to(request.at));
}

void Claims::add_to(AddName& request) const {
  add(request.as, adding_to(request.at));
}

void Claims::add_to(RemoveName& request) const {
  add(request.as, taking(request.at));
}

// A directory that gets another parent changes its "..".
void Claims::add_to(MoveName& request) const {
  for (const At* at : {&request.from, &request.to}) {
    add(request.as, taking(*at));
    const bool moves =
        request.from.in != request.to.in && (at == &request.from || request.exchange);
    const KnownInode* const known = moves ? common_.attributes.find(names_.find(*at)) : nullptr;
    if (known != nullptr && known->info.type == FileType::directory) {
      add(request.as, {Deed::use, known->info.ino, kMayWrite});
    }
  }
}

// Without a capability, the kernel lets only the owner name an owner, and only the same one. The
// mount's own removal of set-id bits has its claim already.
void Claims::add_to(ChangeInode& request) const {
  if (!request.as.claims.empty()) return;
  const GivenAttributes& given = request.given;
  const bool names_time = (given.set_modified && given.modified_ns != kTimeOfChange) ||
                          (request.set_accessed && request.accessed_ns != kTimeOfChange);
  if (request.sets_rights() || names_time) return add(request.as, {Deed::own, request.at.in});
  if (given.set_modified || request.set_accessed) add(request.as, {Deed::touch, request.at.in});
}

// The other attributes need a capability, which no other machine can take away.
void Claims::add_to(ChangeXattr& request) const {
  if (request.xattr.name.starts_with("user.")) add(request.as, {Deed::use, request.ino, kMayWrite});
}

// Then its yes rests on a capability that /proc does not show. overlayfs works in its closed
// directory with the uid of a user, and with the capabilities of root.
bool Claims::kernel_had_present_rights(Error& refusal) const {
  const KnownInode* const known = common_.attributes.find(number_in(refusal, "ino"));
  if (known == nullptr || refusal.cause["right"] != "access" || refusal.cause.contains("names")) {
    return false;
  }
  const InodeInfo& info = known->info;
  const Duration kernel_keeps = common_.settings.attributes_last + std::chrono::seconds(1);
  return info.type == FileType::directory && !info.has_acl && refusal.cause["list"] == "no" &&
         info.mode == number_in(refusal, "mode") && info.uid == number_in(refusal, "owner") &&
         info.gid == number_in(refusal, "group") &&
         (!known->rights_changed || common_.bus.now() - *known->rights_changed > kernel_keeps);
}

bool Claims::deserves_retry(uint32_t pid, Caller& as, Error& error) {
  if (!error.has_reason(reason::kClaim) || as.claims.empty()) return false;
  const auto owner = static_cast<uint32_t>(number_in(error, "owner"));
  Credentials caller = common_.kernel.credentials_of(pid, as.uid, owner);
  if (!caller.is_known && !std::exchange(as.groups_unknown, true)) return true;
  if (caller.is_known && caller.groups != as.groups) {
    if (groups_.size() == kUsersMax) groups_.clear();
    as.groups = groups_[as.uid] = std::move(caller.groups);
    return true;
  }
  const bool is_able = error.cause["right"] == "owner" ? caller.acts_as_owner : caller.passes_modes;
  if (is_able || kernel_had_present_rights(error)) {
    as.claims.clear();
    as.claims_way = false;
    return true;
  }
  const Ino ino = number_in(error, "ino");
  KnownInode* const known = common_.attributes.find(ino);
  if (known != nullptr) known->as_of.asked = kLongAgo;
  common_.kernel.drop_attributes(known != nullptr && known->kept.node != 0 ? known->kept.node
                                                                           : ino);
  if (error.cause.contains("names")) {
    error.code = Code::conflict;
    error.cause["reason"] = reason::kNames;
  }
  return false;
}

}  // namespace dfs::mount
