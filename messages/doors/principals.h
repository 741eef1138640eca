// The users and groups that the policy of a bucket names, and the ids that these names stand for.
//
// The heads bind each name to its id when they store the policy. Gateways judge by those ids.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "messages/feature_levels.h"
#include "messages/message.h"

namespace dfs {

inline constexpr size_t kKeptNamesMax = 1000;
inline constexpr std::string_view kUserNameVariable = "${aws:username}";

enum class PrincipalKind : uint8_t { user, group, account };

struct Principal {
  PrincipalKind kind = PrincipalKind::user;
  std::string name = {};  // or a number
  bool is_group() const { return kind == PrincipalKind::group; }
  std::string arn() const;
};

// "ada", "1001", "arn:aws:iam:::user/ada", "arn:aws:iam::1001:root" or "arn:aws:iam:::group/staff".
// Nothing for "*", and for each other text.
std::optional<Principal> principal_in(std::string_view text);
// The user whom a value of the key aws:username names. Nothing for a pattern.
std::optional<Principal> user_in_condition(std::string_view value);
// The id, if the name is a number.
std::optional<uint32_t> id_as_name(const Principal& principal);

struct Mention {
  Principal principal;
  bool is_allowed = false;  // it is the Principal of an Allow
};
// Empty if `policy` is no JSON.
std::vector<Mention> mentions_in(std::string_view policy);
bool has_user_name_variable(std::string_view policy);
// The policy with other principals in the place of those whose arn() is a key of `others`.
std::string with_principals(std::string_view policy,
                            const std::map<std::string, Principal>& others);

// The document "principals" of a bucket.
struct BoundPrincipals {
  std::map<std::string, std::string> ids = {};  // by arn(); a name without one means nobody
  int64_t bound_ms = 0;
  std::optional<uint32_t> id_of(const Principal& principal) const;
  // The users who were renamed since: by uid, the name that kUserNameVariable keeps for them.
  std::map<std::string, std::string> kept_names = {};
  bool has_too_many_renames = false;
  void note_rename(uint32_t uid, const std::string& former_name);
  // Nothing if the keys with this name are those of a renamed user.
  std::optional<std::string> name_in_keys(uint32_t uid, const std::string& present_name) const;
  DFS_FIELDS(ids, bound_ms, kept_names, has_too_many_renames)
};

}  // namespace dfs
