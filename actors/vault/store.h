// The sealed values of one cluster in one bucket. All calls but cancel() block, and several threads
// may call at once. Each error names the vault, and says which key it is about.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "actors/vault/key_reader.h"
#include "actors/vault/names.h"
#include "actors/vault/uniform_bucket.h"
#include "messages/payload.h"
#include "messages/sealing_keys.h"

namespace dfs::vault {

// A stretch of an object. The first one of an object has a label, which the vault does not read.
struct Chunk {
  std::string label;
  Payload bytes;
};

struct LastClaim {
  uint64_t writer = 0;               // 0: nobody has claimed the vault
  std::optional<Claim> claim = {};   // nothing: its key is missing or damaged
  std::optional<Error> damage = {};  // of that key
};

class Store {
 public:
  // Without `writes`, put() and remove() are `denied`.
  Store(std::shared_ptr<RemoteBucket> bucket, std::string address, std::string cluster,
        const SealingKeys& secret, bool writes);

  const std::string& address() const { return address_; }
  const SealingKeys& secret() const { return secret_; }
  void cancel() { bucket_->cancel(); }
  RemoteBucket& remote() { return *bucket_; }  // for the trial of its habits

  // The errors are those of RemoteBucket. A key that is damaged is `corrupt`. Each put returns the
  // size of its key, and can be repeated. `conflict`: the key has other bytes or is unreadable,
  // and the bucket refuses to replace it. Reads are as in UniformBucket.
  Result<uint64_t> put(const std::string& name, const std::vector<std::string_view>& pieces);
  Result<Payload> get(const std::string& name);
  Result<NamePage> list(const std::string& prefix, const std::string& after);
  Result<void> remove(const std::string& name);

  template <Fielded T>
  Result<T> get_as(const std::string& name) {
    DFS_VALUE(const Payload bytes, get(name));
    return decode<T>(bytes.view());
  }
  // `mends`: the key was bad, so this reads it back. If it stays bad, its spare gets the bytes.
  Result<uint64_t> put_chunk(ChunkName name, const std::string& label,
                             const std::vector<Payload>& bytes, bool mends = false);
  Result<Chunk> get_chunk(const ChunkName& name);

  // The label is the only key in clear. `exists`: it names another cluster, or another secret.
  // `not_found` or `corrupt`: there is no good label.
  Result<void> check_label();
  Result<void> put_label();  // a bad label that the bucket does not replace is no error

  // `known`: a claim with this number exists, or has existed.
  Result<LastClaim> last_claim(uint64_t known);
  // `fenced` if a later incarnation has claimed the vault.
  Result<void> check_may_claim(const LastClaim& last, const Claim& own, uint64_t known) const;
  // Makes `own` the last claim, and returns its number. It can be repeated. `overrules`: also
  // after a later incarnation.
  Result<uint64_t> take_over(const Claim& own, uint64_t known, bool overrules = false);
  // Whether the bucket still has that claim. `fenced` if it is not the last one.
  Result<bool> confirm(uint64_t writer, const Claim& own);

 private:
  Error about(const std::string& name, Error error) const;
  Result<void> put_bytes(const std::string& name, std::string_view bytes);
  Result<uint64_t> put_and_read(const std::string& name,
                                const std::vector<std::string_view>& pieces);
  Result<Payload> get_or_spare(ChunkName name);
  Error taken_over() const;
  Result<Payload> open(const std::string& name, std::string sealed) const;
  bool are_same(const std::string& name, std::string_view one, std::string_view other) const;
  std::string label() const;

  const std::shared_ptr<RemoteBucket> bucket_;
  UniformBucket uniform_{*bucket_};
  KeyReader reader_{uniform_};
  const std::string address_;
  const std::string cluster_;
  const SealingKeys secret_;
  const bool writes_;
};

// The key is missing or damaged, so asking again does not help.
inline bool is_bad_key(Code code) {
  return code == Code::not_found || code == Code::corrupt;
}

}  // namespace dfs::vault
