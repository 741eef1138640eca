// Logs why a repeated step fails, once for each new reason.
#pragma once

#include <string>
#include <utility>

#include "broker/log.h"
#include "messages/result.h"

namespace dfs::kube {

class TroubleLog {
 public:
  explicit TroubleLog(const char* what) : what_(what) {}

  // An empty reason says that the trouble is over.
  void tell(const std::string& why) {
    if (std::exchange(told_, why) != why && !why.empty())
      log_event(Level::warn, "server", what_, {{"why", why}});
  }
  void tell_of(const Result<void>& result) { tell(result ? "" : result.error().text); }

 private:
  const char* const what_;
  std::string told_;
};

}  // namespace dfs::kube
