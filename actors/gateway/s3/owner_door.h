// Runs operations of S3 for a session of REST. So both doors make the same checks, also those of
// the bucket's policy. It serves only the owner and administrators, and borrows no ticket.
#pragma once

#include <functional>

#include "actors/gateway/s3/call.h"
#include "actors/gateway/s3/front.h"

namespace dfs::gateway::s3 {

// A request of S3, without its bucket and its signature.
struct OwnerOrder {
  std::string method;
  std::string subresource = {};  // "lifecycle"
  std::string body = {};
  std::string key = {};
  std::string version = {};
  std::map<std::string, std::string, std::less<>> headers = {};
  std::map<std::string, std::string, std::less<>> query = {};  // further parameters
  std::optional<BucketDocuments> expected = {};                // as in Call
};

// Its errors have the codes of the cluster. The cause `s3` keeps the name that S3 gives one.
class OwnerDoor {
 public:
  using Flow = std::function<Reply(Call&)>;

  // `origin` tells the conditions of a policy where the request comes from.
  OwnerDoor(Front& front, std::shared_ptr<Session> asker, std::shared_ptr<HttpRequest> origin,
            std::string bucket)
      : front_(front),
        asker_(std::move(asker)),
        origin_(std::move(origin)),
        bucket_(std::move(bucket)) {}

  std::string path() const;
  // `denied` unless the asker has the owner's rights to the whole bucket.
  Task<Result<BucketView>> describe() const;
  // `exists` also for a bucket of the asker.
  Task<Result<void>> create(bool object_lock) const;
  Reply perform(OwnerOrder order) const { return perform(std::move(order), Flow()); }
  // Checks the order, and then runs `flow` in place of its operation.
  Reply perform(OwnerOrder order, Flow flow) const;

 private:
  Reply carry_out(OwnerOrder order, SharedRules rules, Flow flow) const;

  Front& front_;
  const std::shared_ptr<Session> asker_;
  const std::shared_ptr<HttpRequest> origin_;
  const std::string bucket_;
};

}  // namespace dfs::gateway::s3
