// Only a daemon that sends HTTP requests loads libcurl and the many libraries that it needs. So the
// other daemons start as fast as without it.
#pragma once

#include <curl/curl.h>
#include <dlfcn.h>

#include "messages/result.h"

namespace dfs {

// Null if the library is not installed.
inline void* curl_library() {
  static void* const library = dlopen("libcurl-gnutls.so.4", RTLD_NOW | RTLD_LOCAL);
  return library;
}

}  // namespace dfs

// The function `name` of libcurl.
#define DFS_CURL(name)                                                \
  ([] {                                                               \
    static void* const address = dlsym(::dfs::curl_library(), #name); \
    DFS_ASSERT(address != nullptr);                                   \
    return reinterpret_cast<decltype(&name)>(address);                \
  }())
