#include "actors/gateway/http/forms.h"

#include <doctest/doctest.h>

#include "actors/gateway/http/gzip.h"

using namespace dfs;
using namespace dfs::gateway;

TEST_SUITE("gateway") {
  TEST_CASE("a target is a path, an absolute address, or the star of OPTIONS") {
    CHECK(request_target("GET", "//a")->path == "//a");
    CHECK(request_target("GET", "HTTP://[::1]:80/a/b")->path == "/a/b");
    CHECK(request_target("GET", "https://h:1")->path == "/");
    CHECK(request_target("GET", "https://h:1")->host == "h:1");
    CHECK(request_target("OPTIONS", "*")->path == "*");
    for (const char* bad : {"", "*", "a", "h:80", "ftp://h/", "http:///a", "http://u@h/", "http:/",
                            "http://h:x/", "http://[::1/", "http://:80/"}) {
      CHECK_MESSAGE(request_target("GET", bad).code() == Code::invalid, bad);
    }
  }

  TEST_CASE("chunked is the only transfer coding") {
    CHECK(check_transfer_coding("Chunked", "HTTP/1.1").ok());
    CHECK(check_transfer_coding("gzip, chunked", "HTTP/1.1").code() == Code::unsupported);
    CHECK(check_transfer_coding("chunked", "HTTP/1.0").code() == Code::invalid);
    for (const char* bad : {"", "gzip", "chunked, gzip", "chunked, chunked", "identity"}) {
      CHECK_MESSAGE(check_transfer_coding(bad, "HTTP/1.1").code() == Code::invalid, bad);
    }
  }

  TEST_CASE("schemes and codings have no case") {
    HttpRequest request;
    request.headers = {{"authorization", "bASIC  YTpi"}, {"accept-encoding", "GZip"}};
    CHECK(request.credentials()->second == "b");
    CHECK_FALSE(request.authorization("bearer"));
    CHECK(accepts_gzip(request));
    request.headers["accept-encoding"] = "*, gzip;q=0";
    CHECK_FALSE(accepts_gzip(request));
  }

  TEST_CASE("a client is an IPv4 address or an IPv6 network") {
    CHECK(client_network("10.0.0.7") == "10.0.0.7");
    CHECK(client_network("::ffff:10.0.0.7") == "10.0.0.7");
    CHECK(client_network("2001:db8:1:2:3:4:5:6") == "2001:db8:1:2::/64");
    CHECK(client_network("fe80::1%eth0") == "fe80::/64");
    CHECK(client_network("").empty());
  }
}
