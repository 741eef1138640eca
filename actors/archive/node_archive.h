// The archive on one storage node, as a head reaches it.
#pragma once

#include <string>

#include "actors/archive/catalog.h"
#include "broker/calls.h"

namespace dfs::archive {

class NodeArchive {
 public:
  // Without the `secret` of a NodeReport, the requests show the pass of `calls`.
  NodeArchive(Calls& calls, NodeId node, std::string endpoint, Blob secret = {})
      : calls_(&calls), node_(node), endpoint_(std::move(endpoint)), secret_(std::move(secret)) {}

  NodeId node() const { return node_; }
  std::string address() const { return "storage/" + std::to_string(node_); }
  const std::string& endpoint() const { return endpoint_; }

  Task<Result<Catalog>> list() const;
  Task<Result<Payload>> read(std::string name, uint64_t offset) const;  // empty at the end
  // `bytes` may have any length. `sync` and `new_name` of the request apply after the last of them.
  Task<Result<void>> write(WriteArchive request, std::string bytes) const;
  Task<Result<void>> drop(HeadsMark writer, std::vector<std::string> names) const;

 private:
  template <Request R>
  Task<Result<Answer<R>>> call(R request, Payload payload = {}) const;

  Calls* calls_;
  NodeId node_;
  std::string endpoint_;
  Blob secret_;
};

}  // namespace dfs::archive
