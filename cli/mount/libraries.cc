#include "cli/mount/libraries.h"

#include <dlfcn.h>
#include <link.h>

#include <fstream>
#include <sstream>
#include <string>

#include "messages/crypto/hashes.h"

namespace dfs::cli {

namespace {

// The C library loads a module only when those before it have not found a host. It ignores a module
// that is missing.
void load_modules_for_host_names() {
  constexpr std::string_view kHosts = "hosts:";
  std::ifstream file("/etc/nsswitch.conf");
  for (std::string line; std::getline(file >> std::ws, line);) {
    if (!line.starts_with(kHosts)) continue;
    std::istringstream words(line.substr(kHosts.size(), line.find('#') - kHosts.size()));
    for (std::string word; words >> word;) {
      const std::string module = word.substr(0, word.find('['));
      if (!module.empty()) ::dlopen(("libnss_" + module + ".so.2").c_str(), RTLD_NOW);
    }
  }
}

}  // namespace

void load_all_libraries() {
  (void)hash_bytes(HashKind::sha256, "");  // OpenSSL loads its settings and providers with this
  load_modules_for_host_names();
}

std::vector<std::string> all_libraries() {
  load_all_libraries();
  std::vector<std::string> files;
  const auto add = [](dl_phdr_info* object, size_t, void* all) {
    // The program itself and the kernel's vDSO have no path.
    if (object->dlpi_name[0] == '/')
      static_cast<std::vector<std::string>*>(all)->emplace_back(object->dlpi_name);
    return 0;
  };
  ::dl_iterate_phdr(add, &files);
  return files;
}

}  // namespace dfs::cli
