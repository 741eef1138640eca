// The conditions in the statements of a policy.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "messages/result.h"

namespace dfs::gateway::s3 {

// What a request gives to the keys of conditions. A key is in small letters, but for a tag's name.
using Facts = std::map<std::string, std::string>;
inline constexpr const char* kUserNameFact = "aws:username";
inline constexpr std::string_view kExistingTagFacts = "s3:existingobjecttag/";
inline constexpr std::string_view kRequestTagFacts = "s3:requestobjecttag/";
// Each of these headers is the fact "s3:NAME".
inline constexpr const char* kHeaderFacts =
    "x-amz-acl x-amz-grant-read x-amz-grant-write x-amz-grant-read-acp x-amz-grant-write-acp "
    "x-amz-grant-full-control x-amz-copy-source x-amz-metadata-directive x-amz-storage-class "
    "x-amz-server-side-encryption x-amz-server-side-encryption-customer-algorithm if-match "
    "if-none-match";

Error malformed_policy(const std::string& why);
// The only variable is ${aws:username}.
Result<void> check_variables(const std::string& text);
// Nothing if the text has a variable that has no value.
std::optional<std::string> with_variables(std::string text, const Facts& facts);

class Condition {
 public:
  // Refuses an operator or a key that it does not know, and a value that fits neither.
  static Result<Condition> make(std::string_view test, const std::string& key,
                                std::vector<std::string> values);

  bool holds(const Facts& facts) const;
  // Whether it lets only certain users or networks in.
  bool names_askers() const;
  const std::string& key() const { return key_; }

  struct Test;

 private:
  const Test* test_ = nullptr;  // none: the operator Null
  bool if_exists_ = false;
  std::string key_;
  std::vector<std::string> values_;
};

}  // namespace dfs::gateway::s3
