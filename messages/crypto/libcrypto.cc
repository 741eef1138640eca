#include "messages/crypto/libcrypto.h"

#include <dlfcn.h>
#include <openssl/opensslv.h>

#include <cstdio>
#include <cstdlib>
#include <string>

namespace dfs {

void* libcrypto_function(const char* name) {
  const std::string file = "libcrypto.so." + std::to_string(OPENSSL_SHLIB_VERSION);
  static void* const library = dlopen(file.c_str(), RTLD_NOW);
  void* const function = library != nullptr ? dlsym(library, name) : nullptr;
  if (function != nullptr) return function;
  const char* const why = dlerror();
  std::fprintf(stderr, "ZDFS cannot load OpenSSL: %s; install it (Debian: libssl3)\n",
               why != nullptr ? why : file.c_str());
  std::_Exit(127);
}

}  // namespace dfs
