#include "actors/gateway/rest/client_settings.h"

#include <doctest/doctest.h>

#include "actors/gateway/s3/settings.h"

namespace dfs::gateway {

TEST_SUITE("gateway") {
  TEST_CASE("the address of S3 is the one that the browser's machine reaches") {
    const Listening everywhere{"http://0.0.0.0:8080", "http://0.0.0.0:9000"};
    const auto told = [](const char* host, const Listening& listening, const char* stated = "") {
      HttpRequest request;
      request.headers["host"] = host;
      const S3Address address = s3_address_for(request, listening, stated);
      return address.url + (address.guessed ? " guessed" : "");
    };
    CHECK(told("store.example:8080", everywhere) == "http://store.example:9000");
    CHECK(told("[fd00::1]:8080", everywhere) == "http://[fd00::1]:9000");
    CHECK(told("files.example", everywhere) == "http://files.example:9000 guessed");
    CHECK(told("files.example", everywhere, "https://s3.example/") == "https://s3.example");
    CHECK(told("$(id):8080", everywhere) == "http://0.0.0.0:9000 guessed");
    CHECK(told("a", {"https://10.0.0.1:443", "https://10.0.0.1:9000"}) == "https://a:9000");
    CHECK(told("a:80", {"http://10.0.0.1:80", "http://10.0.1.1:90"}) == "http://10.0.1.1:90");
    CHECK(told("a:8080", {"http://0.0.0.0:8080", ""}).empty());
    for (const char* bad : {"s3.example", "https://", "https://a/b", "https://a b", "http://:1"}) {
      CHECK(s3::bad_url(bad) != nullptr);
    }
  }

  TEST_CASE("a name stays one word of a shell") {
    CHECK(shell_word("/home/ada") == "/home/ada");
    CHECK(shell_word("") == "''");
    CHECK(shell_word("it's $(id)") == "'it'\\''s $(id)'");
    CHECK(shell_word("a\n1'\xe9") == "$'a\\0121\\047\\351'");
  }
}

}  // namespace dfs::gateway
