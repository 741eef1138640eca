// What one actor answered, and how long each answer took it (messages/counts.h). On its thread.
#pragma once

#include <map>
#include <vector>

#include "broker/bus.h"
#include "messages/counts.h"

namespace dfs {

class AnswerCounts {
 public:
  // Of a request that is handed to the actor now.
  static void note(Envelope& request, Instant now) {
    request.taken_ns = now.time_since_epoch().count();
  }
  // Something is sent. What answers no request that was noted does not count.
  void sent(const Envelope& envelope, Instant now) {
    if (envelope.taken_ns == 0 || envelope.answers == Type::None) return;
    if (envelope.header.type == Type::PartUnderWay) return;  // the answer follows
    RequestCounts& counts = by_type_[envelope.answers];
    counts.type = envelope.answers;
    if (envelope.header.type == Type::Error) ++counts.failed;
    counts.answers.add((now.time_since_epoch().count() - envelope.taken_ns) / 1000);
  }
  std::vector<RequestCounts> read() const {
    std::vector<RequestCounts> all;
    for (const auto& [type, counts] : by_type_) all.push_back(counts);
    return all;
  }

 private:
  std::map<Type, RequestCounts> by_type_;
};

}  // namespace dfs
