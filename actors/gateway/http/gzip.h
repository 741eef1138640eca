// Compresses answers for clients that accept it.
#pragma once

#include <string>
#include <string_view>

#include "actors/gateway/http/http.h"

namespace dfs::gateway {

bool accepts_gzip(const HttpRequest& request);
std::string gzipped(std::string_view bytes);

}  // namespace dfs::gateway
