#include "messages/doors/past.h"

namespace dfs {

const char* PastPlace::invalid() const {
  if (at.is_now() || !at.snapshot.empty()) return "the moment is no log entry and no time";
  return first_reason({bad_path(top), name.empty() ? nullptr : bad_name(name)});
}

}  // namespace dfs
