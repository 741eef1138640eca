// What the gateway believes of a proxy.
#include "actors/gateway/http/proxies.h"

#include <doctest/doctest.h>

namespace dfs::gateway {
namespace {

using SentHeaders = decltype(HttpRequest::headers);

Result<HttpRequest> unwrapped(const std::string& source, const std::string& path,
                              SentHeaders headers, const std::string& prefix = "") {
  HttpRequest request;
  request.source = source;
  request.path = path;
  request.headers = std::move(headers);
  DFS_CHECK(Proxies({{"10.0.0.0/24", "fd00::1"}, prefix}, true).unwrap(request));
  return request;
}

}  // namespace

TEST_SUITE("gateway") {
  TEST_CASE("forwarded headers count only from a trusted proxy") {
    const SentHeaders headers = {{"x-forwarded-for", "192.0.2.1"},
                                 {"x-forwarded-proto", "http, HTTPS"},
                                 {"x-forwarded-host", "files.example"},
                                 {"x-forwarded-prefix", "/files/"}};
    for (const char* proxy : {"10.0.0.255", "::ffff:10.0.0.1", "fd00::1"}) {
      const HttpRequest told = *unwrapped(proxy, "/", headers);
      CHECK((told.source == "192.0.2.1" && told.secure));
      CHECK((told.forwarded_host == "files.example" && told.prefix == "/files"));
    }
    const HttpRequest claimed = *unwrapped("10.0.1.0", "/", headers);
    CHECK((claimed.source == "10.0.1.0" && !claimed.secure));
    CHECK((claimed.forwarded_host.empty() && claimed.prefix.empty()));
  }

  TEST_CASE("the client is the last address that is no trusted proxy") {
    const auto client = [](const std::string& hops) {
      return unwrapped("10.0.0.1", "/", {{"x-forwarded-for", hops}})->source;
    };
    CHECK(client("192.0.2.9, 192.0.2.1, 10.0.0.2") == "192.0.2.1");
    CHECK(client("192.0.2.1:4711") == "192.0.2.1");
    CHECK(client("[2001:db8::1]:4711, fd00::1") == "2001:db8::1");
    CHECK(client("192.0.2.1, unknown") == "10.0.0.1");
    CHECK(client("192.0.2.1/8") == "10.0.0.1");
    CHECK(client("") == "10.0.0.1");
  }

  TEST_CASE("a proxy may keep the prefix or remove it, and a direct client needs none") {
    const auto parts = [](const std::string& path, SentHeaders headers) {
      const HttpRequest request = *unwrapped("10.0.0.1", path, std::move(headers), "/a/files/");
      return request.prefix + " " + request.path;
    };
    CHECK(parts("/a/files/dav/x", {}) == "/a/files /dav/x");
    CHECK(parts("/dav/x", {{"x-forwarded-prefix", "/other"}}) == "/a/files /dav/x");
    CHECK(parts("/dav/x", {}) == " /dav/x");
    CHECK(parts("/a/files", {}) == "/a/files ");
    CHECK(parts("/a/files2", {}) == " /a/files2");
    CHECK(unwrapped("10.0.0.1", "/dav/x", {{"x-forwarded-prefix", "/dav"}})->path == "/dav/x");
  }

  TEST_CASE("a prefix that would need escapes, or lead elsewhere, is refused") {
    const std::string longest = "/" + std::string(kPathPrefixBytesMax - 1, 'a');
    CHECK(check_proxy_settings({{"::1", "10.0.0.0/8"}, longest}).ok());
    CHECK(check_proxy_settings({{}, "/"}).ok());
    for (const std::string& bad : std::vector<std::string>{
             longest + "a", "files", "//a.example", "/a;b", "/a\"b", "/a<b", "/a/..", "/a%2F"}) {
      CHECK_MESSAGE(check_proxy_settings({{}, bad}).code() == Code::usage, bad);
      CHECK(unwrapped("10.0.0.1", "/", {{"x-forwarded-prefix", bad}}).code() == Code::invalid);
    }
    CHECK(check_proxy_settings({{}, "/api/a"}).code() == Code::usage);
    CHECK(check_proxy_settings({{"10.0.0.0/33"}}).code() == Code::usage);
    CHECK(unwrapped("10.0.0.1", "/", {{"x-forwarded-host", "a/b"}}).code() == Code::invalid);
  }
}

}  // namespace dfs::gateway
