#include "messages/doors/shares.h"

namespace dfs {

namespace {

const char* bad_share(const std::string& code, const Blob& password) {
  if (code.size() != kShareCodeBytes) return "the code does not have 20 letters";
  return password.bytes.size() > kPasswordBytesMax ? "the password is over 1024 bytes" : nullptr;
}

}  // namespace

const char* AddShare::invalid() const {
  if (const char* why = bad_share(code, password)) return why;
  if (path.empty()) return "the path is missing";
  if (lasts_ms == kNoEndMs) return "it lasts more than a year";
  return AddServiceToken{"", "", path, true, lasts_ms}.invalid();
}

const char* OpenShare::invalid() const {
  return visit.bytes.size() > 256 ? "the visit is over 256 bytes" : bad_share(code, password);
}

}  // namespace dfs
