#include "actors/accounts/outside/name_forms.h"

#include <unicase.h>
#include <uninorm.h>

#include <cstdlib>
#include <memory>

namespace dfs::lock {

std::string normal_outside_name(const std::string& name) {
  size_t size = 0;
  const std::unique_ptr<uint8_t, decltype(&std::free)> made(
      u8_tolower(reinterpret_cast<const uint8_t*>(name.data()), name.size(), nullptr, UNINORM_NFC,
                 nullptr, &size),
      &std::free);
  return made ? std::string(reinterpret_cast<const char*>(made.get()), size) : name;
}

}  // namespace dfs::lock
