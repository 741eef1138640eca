// What other programs want to know: the description of the interface, metrics, health.
#include "actors/gateway/http/text.h"
#include "actors/gateway/rest/handlers.h"
#include "actors/gateway/rest/routes.h"

namespace dfs::gateway {

namespace {

std::string content_of(const char* type, const std::string& schema) {
  return "\"content\":{\"" + std::string(type) + "\":{\"schema\":" + schema + "}}";
}

template <class Each>
void for_each_word(std::string_view words, const Each& each) {
  while (!words.empty()) {
    const size_t end = std::min(words.find(' '), words.size());
    each(words.substr(0, end));
    words.remove_prefix(std::min(end + 1, words.size()));
  }
}

std::string parameters_of(const Route& route) {
  std::string all;
  const auto add = [&](std::string_view name, const char* place, const char* required) {
    all += (all.empty() ? "{\"name\":\"" : ",{\"name\":\"") + std::string(name) + "\",\"in\":\"" +
           place + "\",\"required\":" + required + ",\"schema\":{\"type\":\"string\"}}";
  };
  const std::string_view path = route.path;
  for (size_t open = path.find('{'); open != path.npos; open = path.find('{', open + 1)) {
    add(path.substr(open + 1, path.find('}', open) - open - 1), "path", "true");
  }
  for_each_word(route.query, [&](std::string_view name) { add(name, "query", "false"); });
  for_each_word(route.headers, [&](std::string_view name) { add(name, "header", "false"); });
  return "[" + all + "]";
}

const char* meaning_of(std::string_view status) {
  if (status == "201") return "as 200; it is new";
  if (status == "204") return "done; the headers say the rest";
  if (status == "206") return "the ranges that were asked for";
  if (status == "304") return "the client has this content";
  if (status == "412") return "a condition of the request is not met; nothing has changed";
  return "the range begins after the end of the file";
}

std::string more_answers(const Route& route) {
  std::string all;
  for_each_word(route.statuses, [&](std::string_view status) {
    all +=
        "\"" + std::string(status) + "\":{\"description\":" + json_quote(meaning_of(status)) + "},";
  });
  return all;
}

std::string operation_of(const Route& route) {
  std::string text = "{\"operationId\":" + json_quote(route.answer.name) +
                     ",\"summary\":" + json_quote(route.summary) +
                     ",\"parameters\":" + parameters_of(route);
  if (route.body != nullptr) {
    text +=
        ",\"requestBody\":{\"required\":true," + content_of("application/json", route.body()) + "}";
  }
  const std::string answer =
      route.view == nullptr ? "" : "," + content_of("application/json", route.view());
  text += ",\"responses\":{\"200\":{\"description\":" + json_quote(route.summary) + answer + "}," +
          more_answers(route) +
          "\"default\":{\"description\":\"an error: what, why, and what to do\"," +
          content_of("application/json", schema_of<ErrorView>()) + "}}}";
  return text;
}

// {path} is a path with its slash.
std::string described_path(std::string path) {
  const size_t open = path.find("{path}");
  return open == path.npos ? path : path.insert(open, "/");
}

}  // namespace

Answered describe_interface(Call call) {
  std::map<std::string, std::string> paths;
  for (const Route& route : routes()) {
    std::string& methods = paths[described_path(route.path)];
    methods +=
        (methods.empty() ? "\"" : ",\"") + lower_case(route.method) + "\":" + operation_of(route);
  }
  const std::string top = call.request->prefix.empty() ? "/" : call.request->prefix;
  HttpResponse response;
  response.headers = {{"Content-Type", "application/json"}};
  response.body = R"({"openapi":"3.0.3","info":{"title":"ZDFS","version":"1"},)"
                  R"("servers":[{"url":)" +
                  json_quote(top) +
                  R"(,"description":"this gateway"}],)"
                  R"("components":{"securitySchemes":{)"
                  R"("cookie":{"type":"apiKey","in":"cookie","name":"zdfs"},)"
                  R"("ticket":{"type":"http","scheme":"bearer"}}},)"
                  R"("security":[{"cookie":[]},{"ticket":[]}],"paths":{)";
  bool first = true;
  for (const auto& [path, methods] : paths) {
    response.body +=
        (std::exchange(first, false) ? "" : ",") + json_quote(path) + ":{" + methods + "}";
  }
  response.body += "}}\n";
  co_return response;
}

Answered show_metrics(Call call) {
  HttpResponse response;
  response.headers = {{"Content-Type", "text/plain; version=0.0.4; charset=utf-8"}};
  response.body = DFS_AWAIT(call.read_metrics(call.client()));
  co_return response;
}

namespace {

HttpResponse health_word(const std::string& word) {
  HttpResponse response;
  response.headers = {{"Content-Type", "text/plain; charset=utf-8"}};
  response.body = word + "\n";
  return response;
}

}  // namespace

Answered show_alive(Call) {
  co_return health_word("alive");
}

Answered show_ready(Call call) {
  DFS_AWAIT_OK(call.heads->check_ready());
  co_return health_word("ready");
}

Answered show_settled(Call call) {
  DFS_AWAIT_OK(call.heads->check_settled());
  co_return health_word("settled");
}

}  // namespace dfs::gateway
