// How the key of block grants changes while the cluster works: added, used, alone.
#include <utility>

#include "actors/monitor/secrets/operations.h"
#include "messages/crypto/grant.h"

namespace dfs {

namespace {

bool is_due(int64_t at_ms, int64_t now_ms) {
  return at_ms != 0 && now_ms >= at_ms;
}

}  // namespace

Result<RotateGrantKeyReply> add_grant_key(VersionedRows& rows, const AddGrantKey& request) {
  auto cluster = rows.require<ClusterRow>(keys::cluster());
  if (!cluster) return cluster.error();
  if (cluster->grant_key.bytes.empty()) {
    return Error{Code::invalid, "this cluster demands no authentication, and makes no grants"};
  }
  if (cluster->grant_key.bytes.size() != kGrantKeyBytes) {
    return Error{Code::exists,
                 "the key of grants is being changed already; ask again when that is done"};
  }
  cluster->grant_key.bytes += request.key.bytes;
  cluster->grant_turn_ms = request.from_ms;
  cluster->grant_drop_ms = request.until_ms;
  rows.put(keys::cluster(), std::move(*cluster));
  rows.note("grant-key-added", {{"source", request.source}});
  return RotateGrantKeyReply{request.from_ms, request.until_ms, rows.receipt()};
}

Result<Done> turn_grant_key(VersionedRows& rows, const TurnGrantKey& request) {
  auto cluster = rows.require<ClusterRow>(keys::cluster());
  if (!cluster) return cluster.error();
  std::string& key = cluster->grant_key.bytes;
  if (is_due(cluster->grant_turn_ms, request.now_ms)) {
    key = key.substr(kGrantKeyBytes) + key.substr(0, kGrantKeyBytes);
    cluster->grant_turn_ms = 0;
  } else if (cluster->grant_turn_ms == 0 && is_due(cluster->grant_drop_ms, request.now_ms)) {
    key.resize(kGrantKeyBytes);
    cluster->grant_drop_ms = 0;
  } else {
    return Done{};
  }
  rows.put(keys::cluster(), std::move(*cluster));
  return Done{};
}

}  // namespace dfs
