#include "actors/archive/marks.h"

#include "actors/table.h"
#include "messages/crypto/hashes.h"

namespace dfs::archive {

namespace {

constexpr size_t kOtherProofBytes = kOtherProofsBytesMax / kSealingKeysMax;

std::string proof_by(const std::string& key, const HeadsMark& mark) {
  std::string claim = "zdfs mark 1:" + mark.cluster;
  for (const uint64_t number : {mark.incarnation, mark.reign, mark.since, mark.index}) {
    append_u64(claim, number);
  }
  claim += mark.restored ? 'r' : '-';
  return hmac_sha256(key, claim);
}

bool is_main_key(const HeadsMark& mark, const std::string& key) {
  return same_secret(proof_by(key, mark), mark.proof.bytes);
}

bool is_other_key(const HeadsMark& mark, const std::string& key) {
  const std::string own = proof_by(key, mark).substr(0, kOtherProofBytes);
  const std::string& proofs = mark.other_proofs.bytes;
  for (size_t at = 0; at < proofs.size(); at += kOtherProofBytes) {
    if (same_secret(own, proofs.substr(at, kOtherProofBytes))) return true;
  }
  return false;
}

}  // namespace

HeadsMark proven(const WrappingKey& key, HeadsMark mark) {
  mark.proof.bytes = proof_by(key.bytes, mark);
  mark.other_proofs = {};
  for (const std::string& other : key.others) {
    mark.other_proofs.bytes += proof_by(other, mark).substr(0, kOtherProofBytes);
  }
  return mark;
}

bool is_proven(const WrappingKey& key, const HeadsMark& mark) {
  return is_main_key(mark, key.bytes) || is_other_key(mark, key.bytes);
}

bool has_later_key(const WrappingKey& key, const HeadsMark& mark) {
  std::vector<std::string> all = key.others;
  all.push_back(key.bytes);
  return std::ranges::none_of(all, std::bind_front(is_main_key, mark)) &&
         std::ranges::any_of(all, std::bind_front(is_other_key, mark));
}

}  // namespace dfs::archive
