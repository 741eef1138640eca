// How the files of the console become one script, and how browsers may cache them.
#include "actors/gateway/console.h"

#include <doctest/doctest.h>

#include "actors/gateway/console_bundle.h"
#include "actors/gateway/rest/handlers.h"

namespace dfs::gateway {
namespace {

Result<std::string> bundle_of(std::map<std::string, std::string> files) {
  return bundle("/a.js", [&](const std::string& path) { return Result<std::string>(files[path]); });
}

HttpResponse console_at(const std::string& path, const std::string& codings = {}) {
  HttpRequest request;
  request.path = path;
  request.headers["accept-encoding"] = codings;
  return response_of(answer_with_console(request, {}));
}

}  // namespace

TEST_SUITE("gateway") {
  TEST_CASE("each module is bundled once, after those that it imports") {
    const auto script = bundle_of({{"/a.js", "import { b,\n  c } from \"./b.js\";\nb(c);\n"},
                                   {"/b.js", "export function b() {}\nexport const c = 1;\n"}});
    REQUIRE(script.ok());
    CHECK(*script ==
          "const modules = {};\n"
          "modules[\"b.js\"] = (() => {\nfunction b() {}\nconst c = 1;\nreturn { b, c, };\n})();\n"
          "modules[\"a.js\"] = (() => {\nconst { b,\n  c } = modules[\"b.js\"];\nb(c);\n"
          "return { };\n})();\n");
  }

  TEST_CASE("a module that a bundle would change is refused") {
    for (const char* source :
         {"export let a;\n", "export default 1;\n", "export { a };\n", "export const { a } = b;\n",
          "import a from \"./b.js\";\n", "import { a as c } from \"./b.js\";\n",
          "import { a } from \"./a.js\";\n"}) {
      CHECK_MESSAGE(bundle_of({{"/a.js", source}}).code() == Code::unsupported, source);
    }
  }

  TEST_CASE("the page names its files relative to itself") {
    CHECK(console_at("/").body.find("src=\"./assets/") != std::string::npos);
    CHECK(console_at("/s/code").body.find("src=\"../assets/") != std::string::npos);
    CHECK(console_at("/s/code/").body.find("href=\"../../api/") != std::string::npos);
  }

  TEST_CASE("the page names its script by content, and both are compressed on request") {
    HttpResponse page = console_at("/");
    REQUIRE_MESSAGE(page.status == 200, page.body);
    CHECK(*page.header("Cache-Control") == "no-cache");
    const size_t end = page.body.find("/main.js\"");
    const size_t begin = page.body.rfind("/assets/", end);
    REQUIRE(begin != std::string::npos);
    const std::string path = page.body.substr(begin, end - begin) + "/main.js";
    HttpResponse packed = console_at(path, "br, gzip;q=0.5");
    HttpResponse plain = console_at(path, "gzip;q=0");
    CHECK(*packed.header("Cache-Control") == "max-age=31536000, immutable");
    CHECK(*packed.header("Content-Encoding") == "gzip");
    CHECK(plain.header("Content-Encoding") == nullptr);
    CHECK(packed.body.size() < plain.body.size() / 2);
    CHECK(console_at("/assets/0000000000000000/main.js").status == 404);
  }
}

}  // namespace dfs::gateway
