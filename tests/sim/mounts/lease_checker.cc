#include "tests/sim/mounts/lease_checker.h"

#include "actors/monitor/tree/tree.h"
#include "actors/replica/replica_rows.h"
#include "messages/reasons.h"

namespace dfs::sim {

namespace {

constexpr Duration kDelayMax = std::chrono::seconds(5);
constexpr std::string_view kReplyRows("\0reply/", 7);

struct ClientOfReply {
  std::string client;
  DFS_FIELDS(client)
};

// What programs can see of an inode.
auto visible(const InodeInfo& info) {
  return std::tie(info.type, info.mode, info.uid, info.gid, info.size, info.links, info.version,
                  info.modified_ms, info.modified_ns, info.changed_ms, info.accessed_ns, info.holes,
                  info.target, info.has_acl, info.replaced);
}

std::string name_of_lease(MountId mount, const LeaseRow& lease) {
  return std::string("the ") + name_of(lease.kind) + " lease of mount " + std::to_string(mount) +
         " on " + path_of_way(lease.way);
}

}  // namespace

void LeaseChecker::take(const Batch& batch) {
  std::string client;
  LogIndex index = 0;
  for (const auto& [key, value] : batch.changes()) {
    if (value && key == kAppliedKey) index = decode<AppliedRow>(*value)->index;
    if (value && key.starts_with(kReplyRows)) client = decode<ClientOfReply>(*value)->client;
  }
  if (index != index_ + 1) return;
  index_ = index;
  check_protection(changed_paths(batch), client);
  apply(batch, client);
  check_protection(changed_paths(batch), client);
  check_leases();
  for (const auto& [process, heads] : mounts_) check_trust(*heads);
}

std::string LeaseChecker::path_of(Ino ino) const {
  std::string path;
  while (ino != kRootIno) {
    const auto inode = inodes_.find(ino);
    if (inode == inodes_.end() || inode->second.links == 0) return {};
    const auto entry = entries_.find({inode->second.parent, inode->second.name});
    if (entry == entries_.end() || entry->second != ino) return {};
    path.insert(0, "/" + inode->second.name);
    ino = inode->second.parent;
  }
  return path.empty() ? "/" : path;
}

std::set<std::string> LeaseChecker::changed_paths(const Batch& batch) const {
  std::set<std::string> paths;
  for (const auto& [key, value] : batch.changes()) {
    if (key[0] == keys::kInode || key[0] == keys::kEntry) paths.insert(path_of(read_u64(key, 1)));
  }
  paths.erase("");
  return paths;
}

void LeaseChecker::check_protection(const std::set<std::string>& paths, const std::string& client) {
  for (const auto& [key, lease] : leases_) {
    if (lease.kind == LeaseKind::locks || clients_[key.first] == client) continue;
    for (const std::string& path : paths) {
      if (!is_within(path, path_of_way(lease.way))) continue;
      return findings_.fault((client.empty() ? "the leader" : client) + " changed " + path +
                             " under " + name_of_lease(key.first, lease));
    }
  }
}

void LeaseChecker::apply(const Batch& batch, const std::string& client) {
  for (const auto& [key, value] : batch.changes()) {
    if (key.size() < 1 + sizeof(Ino)) continue;
    const uint64_t number = read_u64(key, 1);
    if (key[0] == keys::kInode) {
      const InodeInfo before = info_of(number, inodes_[number]);
      value ? void(inodes_[number] = *decode<InodeRow>(*value)) : void(inodes_.erase(number));
      if (value && visible(before) != visible(info_of(number, inodes_[number]))) ++changes_[number];
    } else if (key[0] == keys::kEntry) {
      const std::pair name(number, key.substr(1 + sizeof(Ino)));
      value ? void(entries_[name] = decode<EntryRow>(*value)->ino) : void(entries_.erase(name));
    } else if (key[0] == keys::kMount && number == index_) {
      clients_[number] = client;
    } else if (key[0] == keys::kLease) {
      const Key lease(number, read_u64(key, 1 + sizeof(MountId)));
      if (!value && client.empty() && leases_.at(lease).kind == LeaseKind::write) {
        ++lost_[clients_[number]];
      }
      value ? void(leases_[lease] = *decode<LeaseRow>(*value)) : void(leases_.erase(lease));
    }
  }
}

void LeaseChecker::check_leases() {
  for (const auto& [key, lease] : leases_) {
    if (lease.kind == LeaseKind::locks) continue;
    const std::string path = path_of_way(lease.way);
    if (path_of(key.second) != path) {
      return findings_.fault("the directory has left " + name_of_lease(key.first, lease));
    }
    for (const auto& [other_key, other] : leases_) {
      if (lease.kind != LeaseKind::write || other.kind == LeaseKind::locks) continue;
      const std::string its = path_of_way(other.way);
      if (other_key.first == key.first || !(is_within(path, its) || is_within(its, path))) continue;
      return findings_.fault(name_of_lease(key.first, lease) + " overlaps " +
                             name_of_lease(other_key.first, other));
    }
  }
}

void LeaseChecker::watch(Process& process, mount::Heads* heads) {
  heads != nullptr ? void(mounts_[&process] = heads) : void(mounts_.erase(&process));
}

void LeaseChecker::after_event(Process& process) {
  const auto mount = mounts_.find(&process);
  if (mount == mounts_.end() || !findings_.good()) return;
  check_trust(*mount->second);
  check_agreement(*mount->second);
}

void LeaseChecker::check_trust(mount::Heads& heads) {
  if (!heads.leases.trusts()) return;
  for (const auto& [ino, held] : heads.leases.all()) {
    if (held.usable == LeaseKind::none || held.recalled) continue;
    const auto row = leases_.find({heads.leases.holder().mount, ino});
    if (row != leases_.end() && row->second.since == held.lease.since &&
        row->second.kind >= held.usable) {
      continue;
    }
    return findings_.fault("mount " + std::to_string(heads.leases.holder().mount) +
                           " trusts a lease on inode " + std::to_string(ino) +
                           " that the log lacks");
  }
}

bool LeaseChecker::has_same_names(Ino directory, const mount::Listing& listing) const {
  size_t shared = 0;
  for (auto at = entries_.lower_bound({directory, ""});
       at != entries_.end() && at->first.first == directory; ++at) {
    const auto known = listing.names.find(at->first.second);
    if (known == listing.names.end() && !listing.knows(at->first.second)) continue;
    if (known == listing.names.end() || known->second != at->second) return false;
    ++shared;
  }
  return shared == listing.names.size();
}

// What the queue still touches is checked when the heads have it.
void LeaseChecker::check_agreement(mount::Heads& heads) {
  for (const auto& [ino, cached] : heads.tree.inodes()) {
    if (heads.queue.touches(ino) || heads.tree.has_marked_names(ino)) continue;
    const auto row = inodes_.find(ino);
    const InodeInfo stored = row != inodes_.end() ? info_of(ino, row->second) : InodeInfo();
    const bool agrees = visible(stored) == visible(cached.info) &&
                        (!cached.is_directory() || has_same_names(ino, *cached.listing));
    if (agrees || heads.covered(ino) == nullptr) continue;
    return findings_.fault("the memory of a mount differs from the table: " + path_of(ino) +
                           " is " + to_json(cached.info) + " there, and " + to_json(stored) +
                           " here");
  }
}

// Each fault may delay a request once.
void LeaseChecker::sent(const Envelope& answer, Duration now, uint64_t harms) {
  if (answer.header.type != Type::Error) return;
  const Error error = decode<ErrorReply>(answer.body)->to_error();
  if (error.code != Code::busy || !error.has_reason(reason::kLease)) return;
  Wait& wait = waits_.try_emplace(answer.header.request, Wait{now, harms}).first->second;
  if (wait.harms != harms) wait = {now, harms};
  if (now - wait.since > kDelayMax) findings_.fault("a lease delays a request for over 5 s");
}

}  // namespace dfs::sim
