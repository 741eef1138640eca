// Which flow answers which request. The description of the interface is made of the same table.
#pragma once

#include <span>
#include <string>
#include <string_view>

#include "actors/gateway/rest/handlers.h"
#include "actors/gateway/rest/schema.h"
#include "actors/gateway/rest/views.h"

namespace dfs::gateway {

struct NamedHandler {
  Handler flow;
  const char* name;  // its operationId
  bool operator==(Handler other) const { return flow == other; }
};

enum class Admission : uint8_t {
  session,  // with a cookie, a change needs the header X-CSRF
  form,     // a POST that only reads, so a plain form may send it
  anybody,  // a cookie of a session that has ended is no obstacle
};

struct Route {
  const char* method;
  // "/api/v1/files{path}": {path} is a path of the cluster, or its text (path_text.h), {link} all
  // that is left, any other name one segment.
  const char* path;
  NamedHandler answer;
  const char* summary;
  const char* query = "";           // names of its parameters, with spaces between them
  std::string (*body)() = nullptr;  // JSON Schema of what it is told, …
  std::string (*view)() = nullptr;  // … and of what it answers, where that is JSON
  const char* headers = "";         // of its requests, as `query`
  const char* statuses = "";        // of its answers besides 200 and what every operation has
  Admission admission = Admission::session;

  constexpr Route with(Admission other) const {
    Route route = *this;
    route.admission = other;
    return route;
  }
};
std::span<const Route> routes();

struct Match {
  const Route* route = nullptr;  // null: nothing is there
  std::string path;              // these two as in Call
  std::string name;
  std::string allowed;  // when only the method is wrong: those that are right
};
Match find_route(std::string_view method, std::string_view path);

}  // namespace dfs::gateway
