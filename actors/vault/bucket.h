// The bucket of a vault, as keys below its prefix. cli/daemon/s3_bucket.h has the real one, and
// tests/sim/vault/sim_bucket.h a simulated one.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "messages/cluster/vault.h"

namespace dfs::vault {

inline constexpr size_t kValueBytesMax = 32 << 20;  // of one key

// The reason of `denied` for a key in a storage class that must be thawed first, such as Glacier.
inline constexpr const char* kArchivedKey = "archived_key";
// The reason of `unavailable` for a PUT whose connection broke. A refusal may look like that.
inline constexpr const char* kBrokenUpload = "broken_upload";

// What a list tells of a key.
struct KeyFacts {
  std::optional<uint64_t> size = {};
  bool is_archived = false;
  std::optional<int64_t> written_ms = {};  // by the clock of the bucket
};

struct NameQuery {
  std::string prefix = {};
  std::string after = {};
  std::string token = {};  // of the page before; it replaces `after`
  size_t limit = 0;        // 0: that of the provider
};

struct NamePage {
  std::vector<std::string> names = {};  // in bytewise order
  bool more = false;
  std::vector<KeyFacts> facts = {};    // one for each name
  std::string token = {};              // leads to the next page
  std::optional<int64_t> now_ms = {};  // the clock of the bucket at its answer
};

// The settings of a bucket, as far as it tells them.
struct BucketProtection {
  std::optional<bool> has_versions = {};
  std::optional<uint64_t> lock_days = {};  // the default retention; 0: it has none
  bool lock_has_bypass = false;            // the mode GOVERNANCE
  bool tells_lifecycle = false;
  bool expires_keys = false;  // these two: a lifecycle rule does so with present keys of the vault
  bool archives_keys = false;
};

// A bucket with the habits of its provider, which uniform_bucket.h hides. Each call blocks. Several
// threads may call at once.
//
// Errors: `unavailable` may pass, and the request may take effect even so. `denied`: the bucket
// refuses the key. `invalid`: the address is wrong. `cancelled`. If the provider asks for fewer
// requests, the error has a `retry_after_ms`.
class RemoteBucket {
 public:
  virtual ~RemoteBucket() = default;

  // Some providers refuse to replace a key, also with the same bytes.
  virtual Result<void> put(const std::string& name, std::string_view bytes) = 0;
  // It shows each change that the bucket has acknowledged. A missing key is `not_found`, or at
  // some providers `denied`.
  virtual Result<std::string> get(const std::string& name) = 0;
  // A list may be some seconds old. A page may be empty though more follow, and may ignore `after`.
  virtual Result<NamePage> list(const NameQuery& query) = 0;
  // A key that is not there is no error.
  virtual Result<void> remove(const std::string& name) = 0;
  virtual BucketProtection protection() = 0;  // what fails stays unknown
  virtual void pause(uint32_t ms) = 0;        // between two attempts
  // Makes all calls end soon, also later ones. It does not block.
  virtual void cancel() = 0;
};

// It sends nothing, and does not block.
using OpenBucket = std::function<std::shared_ptr<RemoteBucket>(const VaultPlace&, const VaultKey&)>;

}  // namespace dfs::vault
