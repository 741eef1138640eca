#include "actors/gateway/s3/patient_answer.h"

#include "actors/gateway/s3/formats/xml.h"

namespace dfs::gateway::s3 {

namespace {

class LateAnswer : public Content {
 public:
  LateAnswer(Bus& bus, Task<HttpResponse> work) : bus_(bus) {
    scope_.spawn(run(std::move(work)));
    scope_.spawn(tick());
  }

  // Until the answer is there, or the client should hear something.
  Task<void> wait() {
    if (response) co_return;
    DFS_AWAIT(changed_.wait());
    DFS_AWAIT(sleep(bus_, Duration::zero()));  // leaves the stack of a flow of this object
  }

  Task<Result<Pieces>> next() override {
    if (ended_) co_return Pieces();
    if (!std::exchange(begun_, true)) co_return piece_of(std::string(kXmlDeclaration));
    DFS_AWAIT(wait());
    ended_ = response.has_value();
    const bool has_xml = ended_ && response->body.starts_with(kXmlDeclaration);
    co_return piece_of(has_xml ? response->body.substr(kXmlDeclaration.size()) : " ");
  }

  std::optional<HttpResponse> response;

 private:
  static Pieces piece_of(std::string text) { return {Payload::of(std::move(text))}; }

  Task<void> run(Task<HttpResponse> work) {
    response = DFS_AWAIT(std::move(work));
    changed_.notify();
  }

  Task<void> tick() {
    while (!response) {
      DFS_AWAIT(sleep(bus_, kSilenceMax));
      changed_.notify();
    }
  }

  Bus& bus_;
  bool begun_ = false;
  bool ended_ = false;
  Signal changed_;
  TaskScope scope_;  // last: its flows use all of the above
};

}  // namespace

Task<HttpResponse> answer_patiently(Bus& bus, Task<HttpResponse> work,
                                    std::function<HttpResponse()> early) {
  const auto late = std::make_shared<LateAnswer>(bus, std::move(work));
  DFS_AWAIT(late->wait());
  if (late->response) co_return std::move(*late->response);
  HttpResponse response = early();
  response.content = late;
  response.content_size = Content::kUnknownSize;
  co_return response;
}

}  // namespace dfs::gateway::s3
