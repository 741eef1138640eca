// What a request will do besides its operation. A flow first computes this, then has it judged, and
// then does exactly this. So no other spelling and no header without an effect changes a decision.
#pragma once

#include "actors/gateway/s3/formats/grants.h"
#include "actors/gateway/s3/policies/conditions.h"
#include "messages/doors/buckets.h"

namespace dfs::gateway::s3 {

using Tags = std::map<std::string, std::string>;

const char* mode_word(RetentionMode mode);

struct WantedAcl {
  Grants grants;
  uint32_t owner = 0;        // whose full control is no grant to others
  std::string canned = {};   // the name that the request gave it
  bool names_owner = false;  // the request itself grants full control
};

struct Intent {
  std::optional<Tags> tags = {};  // nothing: it sets none
  std::optional<WantedAcl> acl = {};
  ObjectLock lock = {};
  bool sets_legal_hold = false;  // also to OFF
  bool locks_bucket = false;
  bool bypasses_governance = false;
  bool reads_tags = false;  // a copy takes them from this object

  // Of new content.
  std::optional<std::string> storage_class = {};  // empty: the request names none
  bool class_lacks_pool = false;                  // so the content is stored as STANDARD
  std::string cipher = {};
  std::string customer_cipher = {};
  std::string source = {};                             // "BUCKET/KEY"
  std::optional<std::string> metadata_directive = {};  // of a copy; empty: it names none
  // Another request of the same upload decides on these keys; as is_among() takes them.
  std::string open_facts = {};
};

// The actions of a request, without "s3:".
struct Actions {
  std::vector<std::string> needed;        // the first is that of the operation
  std::vector<std::string> implied = {};  // these need no Allow, but their Deny holds
};
// `action` is that for the latest version.
Actions actions_of(const std::string& action, bool names_version, const Intent& intent);
void add_facts(Facts& facts, const Intent& intent, int64_t now_ms);
// A put replaces the object. So its tags may refuse the put, but they allow nothing.
void add_stored_tags(Facts& facts, const Tags& tags, const std::string& action);

}  // namespace dfs::gateway::s3
