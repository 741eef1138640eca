// What failed of late on this machine, for `dfsctl explain`.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "messages/message.h"
#include "messages/result.h"

namespace dfs::cli {

struct Failure {
  std::string trace;  // of its requests, 16 hex digits
  int64_t time_ms = 0;
  int64_t waited_ms = 0;  // at most, for the last answer
  std::string command;    // "put"
  std::string subject;    // a path, or empty
  uint16_t code = 0;
  std::string text;
  std::map<std::string, std::string> cause;
  DFS_FIELDS(trace, time_ms, waited_ms, command, subject, code, text, cause)

  Error error() const { return {static_cast<Code>(code), text, cause, 0}; }
  std::string id() const { return trace.substr(0, kIdDigits); }
  static constexpr size_t kIdDigits = 8;
};

// Whether there is more to say about such an error than it says itself: what became of the request,
// or what is wrong with the cluster.
bool leaves_questions(Code code);

// One small file for each, readable by its owner alone. A new one takes the place of another when
// there are kPlaces of them, so that they never grow.
class Failures {
 public:
  static constexpr size_t kPlaces = 64;

  explicit Failures(std::string directory) : directory_(std::move(directory)) {}

  // `local_io`; nothing depends on it.
  Result<void> add(const Failure& failure) const;
  // All, the oldest first.
  std::vector<Failure> load() const;
  // The last whose trace begins so; of an empty beginning the last of all.
  std::optional<Failure> find(std::string_view beginning) const;

 private:
  std::string directory_;  // empty: nothing is kept
};

}  // namespace dfs::cli
