// What is said of a file with its content.
#pragma once

#include <string>

#include "actors/client/client.h"
#include "actors/gateway/http/http.h"
#include "messages/namespace.h"

namespace dfs::gateway {

enum class Showing : uint8_t {
  usual,    // a browser shows pictures, films and text, and saves the rest
  saved,    // ?download=1
  preview,  // ?preview=1: it also shows a PDF, in a frame of the console
};
Showing showing_of(const HttpRequest& request);

// The entity tag of the content, as HTTP has it: with quotes.
std::string etag_of(const InodeInfo& info);

// The entity tag, the times and what a browser may do with the file, which is at `path`.
void describe_content(HttpResponse& response, const std::string& path, const InodeInfo& info,
                      Showing showing, int64_t now_ms);

// What the headers X-ZDFS-Mode, X-ZDFS-Mtime and X-OC-Mtime say of the file or directory that a
// request makes. Without a mode in them, a new one gets `mode` as with a umask of 022.
struct GivenByHeaders {
  uint32_t mode = 0;
  GivenAttributes attributes = {};
};
Result<GivenByHeaders> given_by_headers(const HttpRequest& request, uint32_t mode);

// By the ending of the name. A browser runs no script in any of these types.
std::string media_type(const std::string& path);

// "attachment; filename=…": RFC 6266, with the name for old clients as well.
std::string disposition(const std::string& kind, const std::string& name);

}  // namespace dfs::gateway
