#include "actors/gateway/http/relay.h"

namespace dfs::gateway {

namespace {

// A function for any thread. It completes `completion` on the thread of `mailbox`.
template <class Value>
std::function<void(Value)> completing(Mailbox& mailbox, const Completion<Value>& completion) {
  return [&mailbox, fire = completion.fire()](Value value) {
    mailbox.post([fire, value = std::move(value)]() mutable { fire(std::move(value)); });
  };
}

struct BodyPiece {
  std::string bytes;
  uint64_t received_bytes = 0;  // as in HttpRequest
};

Task<void> pass_body(std::shared_ptr<HttpRequest> request, size_t size,
                     std::function<void(BodyPiece)> reply) {
  std::string bytes = DFS_AWAIT(request->body->read(size));
  reply({std::move(bytes), request->received_bytes});
}

struct ContentPiece {
  Result<Pieces> pieces;
  bool ahead = false;  // as in Content
};

Task<void> pass_content(std::shared_ptr<Content> content, std::function<void(ContentPiece)> reply) {
  Result<Pieces> pieces = DFS_AWAIT(content->next());
  reply({std::move(pieces), content->ahead()});
}

}  // namespace

// One request. Each side empties its members before it lets go, so either may destroy the rest.
struct Relay::Passage {
  explicit Passage(Mailbox& its_worker) : worker(its_worker) {}

  Mailbox& worker;
  // Only the worker touches these two.
  std::shared_ptr<HttpRequest> request;
  TaskScope reading;
  // Only the main actor touches these two.
  std::shared_ptr<Content> content;
  TaskScope flows;
};

// An answer whose content has stayed with the main actor.
struct Relay::Passed {
  HttpResponse response;
  std::shared_ptr<ByteCount> sent_bytes;
  bool has_content = false;
  bool ahead = false;
  bool endless = false;
};

// The worker's hold on a passage.
class Relay::Ending {
 public:
  Ending(Relay& its_relay, SharedPassage its_passage)
      : relay(its_relay), passage(std::move(its_passage)) {}
  Ending(const Ending&) = delete;
  Ending& operator=(const Ending&) = delete;
  ~Ending() {
    passage->reading.clear();
    passage->request.reset();
    if (tells_main) relay.main_.post([to = &relay, ended = passage] { to->end(ended); });
  }

  Relay& relay;
  const SharedPassage passage;
  bool tells_main = true;
};

class Relay::PassedContent : public Content {
 public:
  PassedContent(std::unique_ptr<Ending> ending, const Passed& passed)
      : ending_(std::move(ending)), ahead_(passed.ahead), endless_(passed.endless) {}

  Task<Result<Pieces>> next() override {
    Completion<ContentPiece> read;
    ask_main(completing(ending_->passage->worker, read));
    ContentPiece piece = co_await read;
    ahead_ = piece.ahead;
    co_return std::move(piece.pieces);
  }
  bool ahead() const override { return ahead_; }
  bool endless() const override { return endless_; }

 private:
  void ask_main(std::function<void(ContentPiece)> reply) const {
    ending_->relay.main_.post([passage = ending_->passage, reply = std::move(reply)] {
      passage->flows.spawn(pass_content(passage->content, reply));
    });
  }

  const std::unique_ptr<Ending> ending_;
  bool ahead_;
  const bool endless_;
};

Task<HttpResponse> Relay::pass(Mailbox& own, std::shared_ptr<HttpRequest> request) {
  const auto passage = std::make_shared<Passage>(own);
  passage->request = request;
  auto ending = std::make_unique<Ending>(*this, passage);
  auto copy = std::make_shared<HttpRequest>(*request);
  copy->body = std::make_shared<RequestBody>(
      request->body->size(),
      std::bind_front(&Relay::read_body, this, passage, std::weak_ptr<HttpRequest>(copy)));
  Completion<Passed> answered;
  main_.post([this, passage, copy = std::move(copy), reply = completing(own, answered)] {
    passages_.insert(passage);
    passage->flows.spawn(serve(passage, copy, reply));
  });
  Passed passed = co_await answered;
  request->sent_bytes = passed.sent_bytes;
  ending->tells_main = passed.has_content;
  if (passed.has_content) {
    passed.response.content = std::make_shared<PassedContent>(std::move(ending), passed);
  }
  co_return std::move(passed.response);
}

Task<void> Relay::serve(SharedPassage passage, std::shared_ptr<HttpRequest> request,
                        std::function<void(Passed)> reply) {
  HttpResponse response = DFS_AWAIT(answer_(request));
  DFS_AWAIT(gather_short_content(*request, response));
  passage->content = std::exchange(response.content, nullptr);
  const Content* const content = passage->content.get();
  if (content == nullptr) passages_.erase(passage);
  reply({std::move(response), request->sent_bytes, content != nullptr,
         content != nullptr && content->ahead(), content != nullptr && content->endless()});
}

Task<std::string> Relay::read_body(SharedPassage passage, std::weak_ptr<HttpRequest> request,
                                   size_t size) {
  Completion<BodyPiece> read;
  passage->worker.post([passage, size, reply = completing(main_, read)] {
    if (passage->request) passage->reading.spawn(pass_body(passage->request, size, reply));
  });
  BodyPiece piece = co_await read;
  if (const auto reader = request.lock()) reader->received_bytes = piece.received_bytes;
  co_return std::move(piece.bytes);
}

void Relay::end(const SharedPassage& passage) {
  passage->flows.clear();
  passage->content.reset();
  passages_.erase(passage);
}

void Relay::close() {
  while (!passages_.empty()) end(SharedPassage(*passages_.begin()));
  answer_ = nullptr;
}

}  // namespace dfs::gateway
