// The rules by which the pages of other sites may use a bucket.
#pragma once

#include "actors/gateway/http/http.h"
#include "actors/gateway/s3/formats/xml.h"

namespace dfs::gateway::s3 {

inline constexpr size_t kCorsRulesMax = 100;

using Headers = std::vector<std::pair<std::string, std::string>>;

// Checks a CORSConfiguration, and returns it in the form in which the heads keep it.
Result<std::string> cors_text(const Element& configuration);
// The headers of the answer, by the first rule that fits. Without such a rule, there are none.
Headers cors_headers(const Element& configuration, const HttpRequest& request);

}  // namespace dfs::gateway::s3
