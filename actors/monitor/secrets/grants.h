// Signs and judges the rights to blocks (messages/crypto/grant.h), with the keys of the log.
#pragma once

#include <optional>
#include <span>
#include <string>

#include "actors/monitor/rows/cluster_view.h"
#include "actors/replica/replica.h"
#include "messages/crypto/grant.h"
#include "messages/grant_keys.h"

namespace dfs {

class Grants {
 public:
  Grants(Bus& bus, const Replica& replica, const ClusterView& cluster, Duration lasts)
      : bus_(bus), replica_(replica), cluster_(cluster), lasts_(lasts) {}

  bool needed() const { return cluster_.authentication() == Authentication::required; }
  // The right to the blocks of an object, or the pass for object 0; empty where none is needed.
  // The nodes of `routes` will find it cheap to verify.
  Blob make(ObjectId object, BlockRight right, const Requester& who,
            std::span<const GroupRoute> routes = {});
  // The same for reading. A reader gets the same grant for a while, which saves the signature.
  Blob make_to_read(const Layout& layout, const Requester& who, std::span<const GroupRoute> routes);
  // The grant shows that the upload of the object is theirs.
  Result<void> check_upload_of(const Requester& who, ObjectId object, const Blob& grant);
  // Nobody writes to what is content, not even who wrote it.
  Result<void> check_not_content(Rows& rows, ObjectId object) const;
  // For a node that signs with this key, or none.
  GrantKeys keys_for(NodeId node, const Blob& verify_key);

 private:
  static constexpr size_t kReusedMax = 16'384;
  struct Made {
    Blob grant;
    int64_t at_ms = 0;  // by the clock that its expiry follows
  };
  struct Desk {
    explicit Desk(const std::string& its_keys) : keys(its_keys), signer(its_keys) {
      judge.learn(signer.verify_keys());
    }
    std::string keys;
    GrantSigner signer;
    GrantJudge judge;
    Remembered<Made> for_reading{kReusedMax};  // by object and reader
  };
  // With the keys that the log has now; there are some.
  Desk& desk();

  Bus& bus_;
  const Replica& replica_;
  const ClusterView& cluster_;
  const Duration lasts_;
  std::optional<Desk> desk_;  // once it was needed
};

}  // namespace dfs
