// Work in the bucket that one request waits for. It may take longer than a client waits for an
// answer. So the request gets `busy`, and its repetition gets the result.
#pragma once

#include <functional>
#include <list>
#include <optional>
#include <string>

#include "broker/task.h"

namespace dfs {

class Errands {
 public:
  using Start = std::function<Task<Result<std::string>>()>;

  // The result for this request. It calls `start` when it sees the request for the first time.
  Result<std::string> result_for(const Envelope& request, const Start& start);
  void stop() { scope_.clear(); }

 private:
  struct Errand {
    std::string client;
    uint64_t request = 0;
    std::optional<Result<std::string>> result = {};
  };
  static Task<void> run(Task<Result<std::string>> work, Errand* errand);

  std::list<Errand> errands_;  // the oldest first
  TaskScope scope_;            // last: its flows use the list
};

}  // namespace dfs
