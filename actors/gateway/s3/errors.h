// Errors as S3 names them.
#pragma once

#include <string>
#include <utility>

#include "messages/result.h"

namespace dfs::gateway::s3 {

// An error of the gateway itself. `name` is the code of S3, such as "InvalidArgument".
inline Error fault(const char* name, std::string text) {
  return Error{Code::invalid, std::move(text), {{"s3", name}}};
}
inline Error not_implemented(const std::string& what) {
  return fault("NotImplemented", "ZDFS does not support " + what);
}

// Also for errors of the cluster.
std::string error_name(const Error& error);
int error_status(const std::string& name);

}  // namespace dfs::gateway::s3
