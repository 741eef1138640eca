// The rules of tus 1.0 for the headers of requests and responses, as pure functions.
//
// A request without Tus-Resumable is served too, so that a plain curl can upload.
#pragma once

#include <optional>
#include <string_view>

#include "actors/gateway/http/http.h"

namespace dfs::gateway {

inline constexpr const char* kTusVersion = "1.0.0";
inline constexpr std::string_view kUploadsRoot = "/api/v1/uploads";

bool is_for_tus(const HttpRequest& request);
// X-HTTP-Method-Override replaces the method. Call it before anything goes by the method.
void override_method(HttpRequest& request);
bool wants_other_tus(const HttpRequest& request);
HttpResponse other_tus_refusal();
// For each response, also an error.
void add_tus_headers(HttpResponse& response);

// Of a POST. `too_large` beyond the size of the largest file.
Result<uint64_t> upload_length(const HttpRequest& request);
// The 415 for a PATCH whose body is of another type than tus has.
std::optional<HttpResponse> refusal_of_type(const HttpRequest& request);

}  // namespace dfs::gateway
