// The header If of RFC 4918, 10.4: conditions on lock tokens and entity tags.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "messages/result.h"

namespace dfs::gateway::dav {

inline constexpr size_t kIfListsMax = 128;

struct IfCondition {
  bool negated = false;
  bool is_etag = false;  // else a lock token
  std::string value;
  bool operator==(const IfCondition&) const = default;
};

// The header holds if all conditions of one list do.
struct IfList {
  std::string resource;  // an address; empty: that of the request
  std::vector<IfCondition> conditions;
  bool operator==(const IfList&) const = default;
};

Result<std::vector<IfList>> parse_if(std::string_view header);

}  // namespace dfs::gateway::dav
