#include "actors/storage/probe_desk.h"

#include "actors/storage/disk_trial.h"
#include "messages/crypto/hashes.h"

namespace dfs::storage {

Result<void> ProbeDesk::take(const Envelope& request, const ProbeDisk& probe) {
  if (secret_.bytes.empty() || !same_secret(probe.secret.bytes, secret_.bytes))
    return {Code::denied, "only the gateway of this server may probe its disks"};
  // One at a time, so a disk that hangs holds only one thread.
  if (scope_.size() != 0) return {Code::busy, "the last probe has not ended"};
  for (size_t number = 0; number < store_.size(); ++number) {
    if (store_.store(number) == nullptr || !watch_.is_well(number)) continue;
    scope_.spawn(answer(request, store_.path(number) + "/door-probe", probe.bytes.bytes));
    return {};
  }
  return {Code::busy, "each disk of this node has a known trouble"};
}

Task<void> ProbeDesk::answer(Envelope request, std::string path, std::string bytes) {
  const auto read = std::make_shared<Result<std::string>>(std::string());
  const std::function<void()> work = [read, path, bytes, &disk = disk_] {
    *read = try_disk(disk, path, bytes);
  };
  const Result<void> ran = DFS_AWAIT(run(bus_, work));
  if (!ran) *read = ran.error();
  (void)bus_.reply(*read ? reply_to(request, ProbedBytes{{**read}})
                         : reply_to(request, read->error()));
}

}  // namespace dfs::storage
