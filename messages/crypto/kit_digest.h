// The digest of a kit. The log keeps it, so it must stay the same in each release.
#pragma once

#include "messages/cluster/vault_kit.h"
#include "messages/crypto/hashes.h"

namespace dfs {

inline std::string digest_of_sealing_key(const std::string& key) {
  return to_hex(hmac_sha256(key, "zdfs sealing key of a kit 1"));
}

// The first sealing key is in each kit. It keeps a weak secret from being guessed by its digest.
inline KitDigest digest_of_kit(const VaultPlace& place, const VaultKey& key,
                               const SealingKeys& sealing) {
  std::string access = "zdfs access of a kit 1";
  for (const std::string* part :
       {&place.address, &place.endpoint, &place.region, &place.authorities, &place.proxy,
        &key.access_key, &key.secret.bytes}) {
    access += " " + std::to_string(part->size()) + ":" + *part;
  }
  KitDigest digest{.access = to_hex(hmac_sha256(sealing.first(), access))};
  for (const std::string& each : sealing.all())
    digest.sealing_keys.push_back(digest_of_sealing_key(each));
  return digest;
}

}  // namespace dfs
