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
// One that another time would not give; see clock_doubt.h.
inline Error fault_at(int64_t now_ms, const char* name, std::string text) {
  return Error{Code::invalid, std::move(text), {{"s3", name}, {"now_ms", std::to_string(now_ms)}}};
}
inline Error not_implemented(const std::string& what) {
  return fault("NotImplemented", "ZDFS does not support " + what);
}

// A cause with this prefix becomes an element of the XML.
inline constexpr std::string_view kElementCause = "xml ";

// Also for errors of the cluster.
std::string error_name(const Error& error);
std::string name_in_sts(const std::string& name);
int error_status(const std::string& name);

}  // namespace dfs::gateway::s3
