// The access lists of S3. They add to the rights that the files give, and take none away.
#pragma once

#include <optional>

#include "actors/gateway/http/http.h"
#include "actors/gateway/s3/formats/xml.h"

namespace dfs::gateway::s3 {

inline constexpr size_t kGrantsMax = 100;
inline constexpr const char* kFullControl = "FULL_CONTROL";
inline constexpr const char* kPermissions = "READ WRITE READ_ACP WRITE_ACP FULL_CONTROL";

struct Grant {
  std::string permission;  // "READ"
  std::string grantee;     // a uid, kEverybody or kAllUsers
  bool operator==(const Grant&) const = default;
};
using Grants = std::vector<Grant>;

Grants private_grants(uint32_t owner);
Result<Grants> canned_grants(const std::string& name, uint32_t owner);
std::string header_of_permission(std::string_view permission);  // "x-amz-grant-read-acp"
// From x-amz-acl or x-amz-grant-*. Nothing if the request has neither.
Result<std::optional<Grants>> grants_in(const HttpRequest& request, uint32_t owner);
Result<Grants> grants_in(const Element& policy);

// As the heads keep them. The private list is the empty text.
std::string grants_text(const Grants& grants, uint32_t owner);
Grants stored_grants(std::string_view text, uint32_t owner);
// The text for the metadata of a key names its path. So a copy or a rename publishes nothing.
std::string bound_to(const std::string& path, const std::string& text);
std::string_view unbound(const std::string& path, std::string_view bound);

bool is_public(const Grant& grant);
bool has_permission(const Grants& grants, std::string_view permission, std::optional<uint32_t> uid);
const char* uri_of_group(const std::string& grantee);  // nullptr for a user

}  // namespace dfs::gateway::s3
