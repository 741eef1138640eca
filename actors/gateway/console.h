// Serves the files of the console, which are compiled into the program.
#pragma once

#include <functional>
#include <string>
#include <string_view>

#include "actors/gateway/http/http.h"

namespace dfs::gateway {

struct ConsoleFile {
  std::string_view path;  // "/app.js"
  std::string_view bytes;
};

// Reads a file of the console, such as "/main.js".
using ReadConsole = std::function<Result<std::string>(const std::string& path)>;
Result<std::string> read_compiled_console(const std::string& path);

// With `from_directory`, browsers get each file as it is there. Without it they get one script, one
// style sheet and one icon, compressed and under names that say their content.
Result<HttpResponse> answer_with_console(const HttpRequest& request,
                                         const ReadConsole& from_directory);

}  // namespace dfs::gateway
