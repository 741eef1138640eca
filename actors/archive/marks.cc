#include "actors/archive/marks.h"

#include "actors/table.h"
#include "messages/crypto/hashes.h"

namespace dfs::archive {

HeadsMark proven(const WrappingKey& key, HeadsMark mark) {
  std::string claim = "zdfs mark 1:" + mark.cluster;
  for (const uint64_t number : {mark.incarnation, mark.reign, mark.since, mark.index}) {
    append_u64(claim, number);
  }
  claim += mark.restored ? 'r' : '-';
  mark.proof.bytes = hmac_sha256(key.bytes, claim);
  return mark;
}

bool is_proven(const WrappingKey& key, const HeadsMark& mark) {
  return same_secret(proven(key, mark).proof.bytes, mark.proof.bytes);
}

}  // namespace dfs::archive
