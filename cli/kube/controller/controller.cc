#include "cli/kube/controller/controller.h"

#include "broker/log.h"
#include "cli/terminal/output.h"

namespace dfs::kube {

namespace {

constexpr Duration kTellAgain = std::chrono::minutes(30);  // Kubernetes keeps an event for an hour

}  // namespace

// A new token brings a new session. The copies of the former one end with it, and begin anew.
std::shared_ptr<volumes::Provisioner> Controller::provisioner_of(
    const std::shared_ptr<Session>& session, Client& client) {
  const std::lock_guard lock(guard_);
  if (session_.owner_before(session) || session.owner_before(session_)) {
    session_ = session;
    provisioner_ = std::make_shared<volumes::Provisioner>(client, places_);
  }
  return provisioner_;
}

void Controller::sweep() {
  const Result<uint64_t> removed =
      provision<uint64_t>([](volumes::Provisioner& all) { return all.sweep(); });
  if (removed && *removed > 0)
    log_event(Level::warn, "driver", "unfinished volumes removed", {{"count", *removed}});
}

void Controller::tell_of_full_volumes(const Api& api, const std::string& driver) {
  const auto full = provision<std::vector<volumes::FullVolume>>(
      [](volumes::Provisioner& all) { return all.full_volumes(); });
  if (!full) return;
  std::map<std::string, Instant> told;
  for (const volumes::FullVolume& volume : *full) {
    const auto last = told_.find(volume.handle);
    if (last != told_.end() && steady_now() - last->second < kTellAgain) {
      told.insert(*last);
      continue;
    }
    const Result<void> sent =
        api.warn_claim(volume.record.claim, driver, "VolumeFull",
                       "the volume has used up its " + cli::human_bytes(volume.record.bytes) +
                           ", so writes fail with EDQUOT; remove files, or raise "
                           "spec.resources.requests.storage of this claim");
    if (sent || sent.code() == Code::not_found) {
      told[volume.handle] = steady_now();
    } else {
      log_event(Level::warn, "driver", "no event for a full volume",
                {{"volume", volume.handle}, {"why", sent.error().text}});
    }
  }
  told_ = std::move(told);
}

}  // namespace dfs::kube
