// Lets the main actor of a gateway answer a request whose connection belongs to a worker. The flow
// cannot tell the difference. The bytes of body and content change threads without a copy.
#pragma once

#include <memory>
#include <set>

#include "actors/gateway/http/http.h"
#include "actors/gateway/http/mailbox.h"

namespace dfs::gateway {

class Relay {
 public:
  explicit Relay(Mailbox& main) : main_(main) {}
  Relay(const Relay&) = delete;
  Relay& operator=(const Relay&) = delete;

  // The main actor calls these two. It closes its mailbox first; close() ends all flows here.
  void open(HttpAnswer answer) { answer_ = std::move(answer); }
  void close();

  // A worker calls it, with its own mailbox. If it destroys this flow or the content of the answer,
  // the main actor does the same.
  Task<HttpResponse> pass(Mailbox& own, std::shared_ptr<HttpRequest> request);

 private:
  struct Passage;
  struct Passed;
  class Ending;
  class PassedContent;
  using SharedPassage = std::shared_ptr<Passage>;

  // These run on the main actor.
  Task<void> serve(SharedPassage passage, std::shared_ptr<HttpRequest> request,
                   std::function<void(Passed)> reply);
  Task<std::string> read_body(SharedPassage passage, std::weak_ptr<HttpRequest> request,
                              size_t size);
  void end(const SharedPassage& passage);

  Mailbox& main_;
  HttpAnswer answer_;
  std::set<SharedPassage> passages_;  // that have a flow or a content on the main actor
};

}  // namespace dfs::gateway
