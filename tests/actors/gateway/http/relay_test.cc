#include "actors/gateway/http/relay.h"

#include <doctest/doctest.h>

#include "tests/actors/gateway/fake_watching.h"

namespace dfs::gateway {
namespace {

class RepeatedContent : public Content {
 public:
  RepeatedContent(Payload bytes, std::shared_ptr<HttpRequest> request)
      : bytes_(std::move(bytes)), request_(std::move(request)) {}
  Task<Result<Pieces>> next() override { co_return Pieces(1, bytes_); }
  bool endless() const override { return true; }

 private:
  const Payload bytes_;
  const std::shared_ptr<HttpRequest> request_;
};

// Both actors run on the thread of the test. The answer repeats the body for `content_size` bytes.
struct RelayedRequest {
  explicit RelayedRequest(uint64_t size) : content_size(size) {
    main.open(watching);
    worker.open(watching);
    relay.open(std::bind_front(&RelayedRequest::answer, this));
    request->body = std::make_shared<RequestBody>(4);
    request->body->room = [this] { is_body_wanted = true; };
    scope.spawn(ask());
    watching.serve();
  }
  ~RelayedRequest() {
    main.close();
    relay.close();
  }
  Task<HttpResponse> answer(std::shared_ptr<HttpRequest> asked) {
    seen = asked;
    std::string bytes = DFS_AWAIT(asked->body->read(4));
    body = Payload::of(std::move(bytes));
    asked->sent_bytes = std::make_shared<ByteCount>(asked->received_bytes);
    co_return HttpResponse{
        201, {}, {}, std::make_shared<RepeatedContent>(body, asked), content_size};
  }
  Task<void> ask() { response = DFS_AWAIT(relay.pass(worker, request)); }
  Task<void> read() {
    const Result<Pieces> next = DFS_AWAIT(response.content->next());
    pieces = *next;
  }
  void send_body() {
    request->received_bytes = 4;
    REQUIRE(request->body->take("ping"));
    watching.serve();
  }

  const uint64_t content_size;
  FakeWatching watching;
  Mailbox main;
  Mailbox worker;
  Relay relay{main};
  const std::shared_ptr<HttpRequest> request = std::make_shared<HttpRequest>();
  bool is_body_wanted = false;
  std::weak_ptr<HttpRequest> seen;  // it lives as long as the flow or the content of the main actor
  Payload body;
  HttpResponse response{0};
  Pieces pieces;
  TaskScope scope;
};

TEST_SUITE("gateway") {
  TEST_CASE("the main actor reads the body of a worker, and the worker its content") {
    RelayedRequest relayed(Content::kUnknownSize);
    CHECK(relayed.is_body_wanted);
    relayed.send_body();
    REQUIRE(relayed.response.status == 201);
    CHECK(relayed.request->sent_bytes->load() == 4);
    CHECK(relayed.response.content->endless());
    relayed.scope.spawn(relayed.read());
    relayed.watching.serve();
    CHECK(relayed.pieces.at(0).data() == relayed.body.data());

    CHECK_FALSE(relayed.seen.expired());
    relayed.response.content.reset();
    relayed.watching.serve();
    CHECK(relayed.seen.expired());
  }

  TEST_CASE("a short content comes with the answer of the main actor") {
    RelayedRequest relayed(8);
    relayed.send_body();
    CHECK(relayed.response.gathered.view() == "pingping");
    CHECK(relayed.seen.expired());
  }

  TEST_CASE("the flow of the main actor ends with the connection, and with that actor") {
    RelayedRequest relayed(8);
    CHECK_FALSE(relayed.seen.expired());
    SUBCASE("connection") {
      relayed.scope.clear();
      relayed.watching.serve();
    }
    SUBCASE("actor") {
      relayed.main.close();
      relayed.relay.close();
      relayed.send_body();
    }
    CHECK(relayed.seen.expired());
    CHECK(relayed.response.status == 0);
  }
}

}  // namespace
}  // namespace dfs::gateway
