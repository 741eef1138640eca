// What a gateway does with connections and requests while its scheme changes.
#include <doctest/doctest.h>
#include <unistd.h>

#include <array>

#include "actors/gateway/tls/cluster_tls.h"
#include "actors/gateway/tls/lobby.h"
#include "tests/broker/fake_bus.h"

namespace dfs::gateway {
namespace {

struct GateBench {
  Task<HttpResponse> door(std::shared_ptr<HttpRequest>) {
    DFS_AWAIT(settings_came.wait());
    was_served = true;
    co_return HttpResponse();
  }
  Task<void> ask(std::string path) {
    const auto request = std::make_shared<HttpRequest>();
    request->path = path;
    const HttpResponse response = DFS_AWAIT(answer(request));
    status = response.status;
  }

  FakeBus bus;
  PlainGate gate{bus};
  Signal settings_came;
  HttpAnswer answer = gate.before_plain(PortKind::web, std::bind_front(&GateBench::door, this));
  bool was_served = false;
  int status = 0;
  TaskScope scope;
};

struct LobbyWatching : Watching {
  void watch(int, std::function<void()> given) override { ready = std::move(given); }
  void unwatch(int) override {}
  std::function<void()> ready;
};

}  // namespace

TEST_SUITE("gateway") {
  TEST_CASE("TLS: a plain request from before the settings runs only if TLS is off") {
    for (const Scheme scheme : {Scheme::http, Scheme::https}) {
      GateBench bench;
      bench.scope.spawn(bench.ask("/api/v1/session"));
      bench.gate.use({scheme});
      bench.settings_came.notify();
      bench.bus.advance();
      CHECK(bench.was_served == (scheme == Scheme::http));
      CHECK(bench.status == (bench.was_served ? 200 : 400));
    }
  }

  TEST_CASE("TLS: a gateway waits a while for a challenge") {
    for (const std::string token : {"ab", "a"}) {
      GateBench bench;
      bench.scope.spawn(bench.ask("/.well-known/acme-challenge/" + token));
      bench.gate.use({Scheme::https, 443, {"ab.c"}});
      bench.bus.advance(PlainGate::kChallengeAwaited);
      CHECK(bench.status == (token == "ab" ? 200 : 404));
    }
  }

  TEST_CASE("TLS: heads that refuse the key do not turn it off") {
    ClusterTls tls({}, true, nullptr);
    tls.follow({.refusal = "ended", .tls = {true}});
    tls.follow({.refusal = "unknown"});
    CHECK((tls.scheme() == Scheme::https));
    tls.follow({});
    CHECK((tls.scheme() == Scheme::http));
  }

  TEST_CASE("TLS: the lobby ends a silent connection, and one that gets no certificate") {
    constexpr Duration kPatience = std::chrono::seconds(60);
    for (const bool speaks : {false, true}) {
      FakeBus bus;
      LobbyWatching watching;
      Lobby lobby(bus, watching, kPatience);
      REQUIRE(lobby.open().ok());
      std::array<int, 2> ends{};
      REQUIRE(::socketpair(AF_UNIX, SOCK_STREAM, 0, ends.data()) == 0);
      auto connection = std::make_shared<HttpConnection>(ends[0], sockaddr_storage{}, nullptr,
                                                         std::make_shared<Occupancy>(1));
      const std::weak_ptr<HttpConnection> open = connection;
      lobby.add(std::move(connection), [](const auto&, bool speaks_tls) { return !speaks_tls; });
      if (speaks) REQUIRE(::write(ends[1], "\x16", 1) == 1);
      watching.ready();
      bus.advance((speaks ? Lobby::kCertificateAwaited : kPatience) - std::chrono::seconds(1));
      CHECK(!open.expired());
      bus.advance(std::chrono::seconds(1));
      CHECK(open.expired());
      ::close(ends[1]);
    }
  }
}

}  // namespace dfs::gateway
