// Runs the flows of volumes for blocking callers, and does the controller's work in the background.
#pragma once

#include <map>
#include <optional>

#include "actors/volumes/provisioner.h"
#include "cli/kube/common/api.h"
#include "cli/kube/common/cluster_link.h"

namespace dfs::kube {

class Controller {
 public:
  Controller(ClusterLink& link, volumes::Places places) : link_(link), places_(std::move(places)) {}

  ClusterLink& link() { return link_; }
  const volumes::Places& places() const { return places_; }

  // Any thread may call it.
  template <class T>
  Result<T> provision(std::function<Task<Result<T>>(volumes::Provisioner&)> flow) {
    DFS_VALUE(const std::shared_ptr<Session> session, link_.session());
    std::shared_ptr<volumes::Provisioner> own;
    Result<T> result = session->run<T>([&](Client& client) {
      own = provisioner_of(session, client);
      return flow(*own);
    });
    if (!result) return link_.with_advice(result.error());
    return result;
  }

  // Removes abandoned volumes.
  void sweep();
  // Gives the claim of each full volume an event. Only one thread may call it.
  void tell_of_full_volumes(const Api& api, const std::string& driver);

 private:
  std::shared_ptr<volumes::Provisioner> provisioner_of(const std::shared_ptr<Session>& session,
                                                       Client& client);

  ClusterLink& link_;
  const volumes::Places places_;
  std::mutex guard_;  // of the next two
  std::weak_ptr<Session> session_;
  std::shared_ptr<volumes::Provisioner> provisioner_;
  std::map<std::string, Instant> told_;  // by handle
};

}  // namespace dfs::kube
