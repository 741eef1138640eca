// A client that sends what an S3 gateway sends: conditional puts, multipart uploads, object locks.
#pragma once

#include "tests/sim/buckets/promises.h"
#include "tests/sim/options.h"

namespace dfs::sim {

class BucketWorker {
 public:
  BucketWorker(Process& process, const Options& options, Random random, BucketPromises& promises,
               Findings& findings)
      : process_(process),
        options_(options),
        random_(random),
        promises_(promises),
        findings_(findings) {}

  void assign(uint32_t operations) { left_ = operations; }
  void poll();  // begins again after a kill
  bool done() const { return left_ == 0; }
  bool strict = false;  // no request may fail

 private:
  using Done = Task<Result<void>>;
  struct Together {
    size_t under_way = 0;
    size_t bytes_max = 0;  // of each put
    Result<void> outcome = {};
  };

  Task<void> run();
  Done one_operation();
  Done put_conditionally();
  Done put_together();
  Task<void> put_new_key(Together& together);
  Done join_parts();
  Task<Result<std::string>> put_part(PutKey put, bool copies);
  Done delete_joined();
  Done put_locked();
  Done harm_locked(PromisedKey victim);
  template <Request R>
  Done expect(R request, std::vector<Code> answers);
  Task<Result<KeyChanged>> store(PutKey put, std::string bytes);
  Done commit(PutKey put, CommitFile stored, KeyChanged& changed);
  Client& client();
  std::string unique_etag();
  std::string some_bytes();

  Process& process_;
  const Options& options_;
  Random random_;
  BucketPromises& promises_;
  Findings& findings_;
  std::vector<std::string> joined_;  // keys that no other worker uses
  uint32_t left_ = 0;
  uint64_t incarnation_ = 0;
};

}  // namespace dfs::sim
