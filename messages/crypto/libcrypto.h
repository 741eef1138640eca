// Calls into OpenSSL's libcrypto, which is loaded at the first call. Most commands of dfsctl never
// use it, and loading it takes a seventh of their time. It stays the system's shared library, so it
// gets the system's security updates.
#pragma once

// The function `name` of libcrypto: DFS_CRYPTO(EVP_sha256)().
#define DFS_CRYPTO(name)                                           \
  ([] {                                                            \
    static void* const address = ::dfs::libcrypto_function(#name); \
    return reinterpret_cast<decltype(&name)>(address);             \
  }())

namespace dfs {

// Without the library or the function it ends the process with status 127, as the loader would.
void* libcrypto_function(const char* name);

}  // namespace dfs
