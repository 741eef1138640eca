#include "actors/mount/name_checks.h"
#include "messages/reasons.h"

#include <algorithm>
#include <sstream>

namespace dfs::mount {

namespace {

constexpr size_t kTryingAgainMax = 4096;
// The kernel locks the directory to expire a name. The call itself may hold that lock.
constexpr Duration kExpiryWait = std::chrono::milliseconds(250);

std::vector<CachedName> refused_of(const std::vector<CachedName>& sent, const Error& error) {
  std::vector<CachedName> refused;
  const auto cause = error.cause.find("names");
  std::istringstream positions(cause == error.cause.end() ? "" : cause->second);
  for (size_t at = 0; positions >> at && at < sent.size();) refused.push_back(sent[at]);
  return refused.empty() ? sent : refused;
}

bool is_repeated(SystemCall call, const Subjects& subjects) {
  if (!subjects.maybe_by_descriptor) return call != SystemCall::not_repeated;
  if (call == SystemCall::unknown) return !subjects.likely_open;
  return call == SystemCall::by_path || call == SystemCall::chdir || call == SystemCall::chown;
}

}  // namespace

bool names_are_outdated(const Error& error) {
  return error.code == Code::conflict && error.has_reason(reason::kNames);
}

std::vector<CachedName> NameChecks::way_of(uint32_t pid, const Subjects& subjects) const {
  std::vector<CachedName> way;
  if (subjects.inode != 0) names_.add_way(pid, subjects.inode, way);
  for (const At& at : subjects.names) names_.add_way(pid, at, way);
  return way;
}

Task<Result<std::vector<CachedName>>> NameChecks::judge(uint32_t pid, Subjects subjects,
                                                        std::vector<CachedName> sent, Error error) {
  const SystemCall call = DFS_AWAIT(common_.kernel.call_of(pid));
  if (!is_repeated(call, subjects)) co_return std::vector<CachedName>();
  co_return DFS_AWAIT(refuse(pid, call, subjects, refused_of(sent, error)));
}

Task<Result<std::vector<CachedName>>> NameChecks::judge_look_up(uint32_t pid, Ino subject,
                                                                Trail trail, bool known,
                                                                LookUp request, Error error) {
  const std::vector<CachedName> outdated = refused_of(std::exchange(request.as.cached, {}), error);
  SystemCall call = DFS_AWAIT(common_.kernel.call_of(pid, std::move(trail)));
  if (call == SystemCall::unknown) {
    // No later request would check the way to a symbolic link or a special file.
    const Result<StatReply> found = DFS_AWAIT(common_.heads.ask(request));
    const bool is_special =
        found && found->info.type != FileType::file && found->info.type != FileType::directory;
    // Nor would any request follow a rename from an outdated name of this file.
    const bool has_outdated_name =
        found && found->info.type == FileType::file &&
        std::ranges::contains(outdated, found->info.ino, &CachedName::ino);
    // In link("f", "f") only the place of the look-up is unknown, and the call is no rename.
    SystemCall whole = SystemCall::other;
    if (has_outdated_name) whole = DFS_AWAIT(common_.kernel.call_of(pid));
    if (is_special || whole == SystemCall::unknown) call = SystemCall::other;
  }
  // The kernel does not repeat mkdir(2) and its relatives if their last look-up fails. So that
  // look-up finds nothing, and the request to make the name gets the ESTALE.
  if (call == SystemCall::makes_name) co_return posix_error(ENOENT);
  if (call == SystemCall::unknown || call == SystemCall::not_repeated) {
    for (const CachedName& each : outdated) {
      DFS_AWAIT(common_.wait_at_most(kExpiryWait, expire(each)));
    }
    co_return std::vector<CachedName>();
  }
  // After any error the kernel drops a name that it had, and asks again. Only that error counts.
  if (known) co_return posix_error(ESTALE);
  co_return DFS_AWAIT(refuse(pid, call, {subject}, outdated));
}

Task<Result<std::vector<CachedName>>> NameChecks::refuse(uint32_t pid, SystemCall call,
                                                         Subjects subjects,
                                                         std::vector<CachedName> outdated) {
  // This mount itself may have changed a name while the request was on its way.
  std::vector<CachedName> way = way_of(pid, subjects);
  std::erase_if(outdated, [&](const auto& name) { return !std::ranges::contains(way, name); });
  if (outdated.empty()) co_return way;
  for (const CachedName& name : outdated) {
    names_.contend(name);
    if (!names_.must_expire(name)) continue;
    // The heads will no longer check the name for this thread, so the kernel must lose it.
    const auto holds = [&](const At& at) { return at.in == name.directory; };
    const bool locked = std::ranges::any_of(subjects.names, holds);
    DFS_AWAIT(common_.wait_at_most(locked ? Duration::zero() : kExpiryWait, expire(name)));
  }
  // These notes belong to the answer. A successor that repeats the first try must check the names.
  for (const CachedName& name : outdated) names_.spare(pid, name);
  if (trying_again_.size() == kTryingAgainMax) trying_again_.clear();
  trying_again_[pid] = {common_.bus.now(), call};
  co_return posix_error(ESTALE);
}

Task<bool> NameChecks::surely_tries_again(uint32_t pid) {
  const auto refused = trying_again_.find(pid);
  if (refused == trying_again_.end()) co_return false;
  if (refused->second.call == SystemCall::rename) co_return true;
  const SystemCall call = DFS_AWAIT(common_.kernel.call_of(pid));
  if (call == SystemCall::rename) call_ended(pid);
  co_return tries_again(pid);
}

void NameChecks::looked_up(uint32_t pid, const CachedName& name) {
  const auto refused = trying_again_.find(pid);
  if (refused == trying_again_.end()) return;
  if (common_.bus.now() - refused->second.when > KernelNames::kLateCalls) return call_ended(pid);
  for (const CachedName& alias : names_.aliases_of(name)) {
    names_.spare(pid, alias);
    if (names_.must_expire(alias)) common_.background.spawn(expire(alias));
  }
}

Task<void> NameChecks::expire_spared(uint32_t pid, Ino ino) {
  const std::vector<CachedName> checked = way_of(pid, {ino});
  const std::vector<CachedName> names = names_.aliases_of({0, "", ino});
  for (const CachedName& name : names) {
    if (std::ranges::contains(checked, name) || !names_.must_expire(name)) continue;
    DFS_AWAIT(common_.wait_at_most(kExpiryWait, expire(name)));
  }
}

// The kernel moves its former name of the directory here. During rename(2) it cannot, and answers
// ESTALE. Without the former name, its second try succeeds. Other calls keep that name, because a
// drop also detaches the mounts below it.
Task<void> NameChecks::make_way_for(uint32_t pid, CachedName name) {
  const std::optional<NameIn> former = names_.name_of_inode(name.ino);
  if (!former || former->directory == name.directory) co_return;
  const SystemCall call = DFS_AWAIT(common_.kernel.call_of(pid));
  if (call != SystemCall::rename) co_return;
  const CachedName dropped{former->directory, former->name, name.ino};
  DFS_AWAIT(common_.wait_at_most(kExpiryWait, common_.kernel.drop_name(dropped)));
}

Task<void> NameChecks::expire_names_of(Ino ino) {
  const std::vector<CachedName> names = names_.aliases_of({0, "", ino});
  for (const CachedName& name : names) {
    DFS_AWAIT(common_.wait_at_most(kExpiryWait, expire(name)));
  }
}

// Linux 6.1 keeps the name after such an error, and later kernels drop it.
void NameChecks::note_missing(const At& at) {
  const CachedName name{at.in, at.path.substr(1), names_.find(at)};
  if (names_.drop(name.directory, name.name)) common_.background.spawn(expire(name));
}

Task<void> NameChecks::expire(CachedName name) {
  const Instant asked = common_.bus.now();
  DFS_AWAIT(common_.kernel.expire_names({name}));
  names_.expired(name, asked);
}

}  // namespace dfs::mount
