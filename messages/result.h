// Errors as values. Result<T> is a T or an Error; nothing in ZDFS throws for what the world does.
#pragma once

#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "messages/slot.h"

namespace dfs {

// Numbered once, in hundreds per area. Unknown numbers from newer peers are kept as they are.
enum class Code : uint16_t {
  ok = 0,

  // protocol: the sender is at fault, a repetition will not help
  malformed = 100,
  too_large = 101,
  unsupported = 102,
  invalid = 103,  // well-formed, but the values make no sense together

  // availability: nothing is wrong with the request
  unavailable = 200,  // nobody serves this right now; try another broker or replica
  busy = 201,         // a queue is full; try again after retry_after_ms
  timeout = 202,      // the deadline passed; the request may or may not have taken effect
  not_leader = 203,   // cause `leader` names the one to ask, when known
  stale_map = 204,    // the sender's view of a group is old; cause `epoch`
  stopping = 205,     // the actor is shutting down
  cancelled = 206,

  // namespace
  not_found = 300,
  exists = 301,
  not_directory = 302,
  is_directory = 303,
  not_empty = 304,
  bad_name = 305,
  loop = 306,      // a directory cannot move below itself; too many symbolic links
  conflict = 307,  // the file is not at the version the caller expected
  expired = 308,   // the upload's object is no longer known to be alive
  locked = 309,    // somebody else holds a lock that is in the way; cause `holder`
  deadlock = 310,  // waiting for the lock would never end; cause `cycle`
  fenced = 311,    // the lock that the request was made under was lost meanwhile
  is_link = 320,   // a symbolic link is in the way; cause `at`; see links.h

  // storage
  no_space = 400,
  corrupt = 401,
  io_error = 402,
  no_such_block = 403,
  too_few_nodes = 404,  // fewer live nodes than the pool's min_copies
  over_quota = 405,     // cause `quota` ("bytes", "files"), `limit`, `used`, `at`

  // rights
  denied = 500,
  login_needed = 501,  // no ticket, or one that is no good (any more); cause `reason`

  // this side: files and arguments of the person at the terminal
  local_io = 600,
  local_changed = 601,  // the source file changed while it was read
  usage = 602,
};

const char* name_of(Code code);

// True when the same request, sent again (to another broker, replica or later), may succeed.
bool is_retryable(Code code);

// Most errors need the first two fields only: Error{Code::not_found, "no such file: " + path}.
struct Error {
  Code code = Code::ok;
  std::string text;                               // for a person: what, why, what to do next
  std::map<std::string, std::string> cause = {};  // for a program
  uint32_t retry_after_ms = 0;

  std::string describe() const;               // "not_found: no such file: /a/b"
  bool has_reason(const char* reason) const;  // in the cause `reason`
};

namespace detail {

// No error, or one. The code that makes, copies and frees an error is in result.cc, because nearly
// every function has paths that need it.
class Failure {
 public:
  Failure() = default;
  Failure(const Error& error);
  Failure(Error&& error);
  Failure(Code code, std::string&& text);
  Failure(const Failure& other);
  Failure(Failure&&) noexcept = default;
  Failure& operator=(Failure other) noexcept {
    error_ = std::move(other.error_);
    return *this;
  }

  explicit operator bool() const { return error_ != nullptr; }
  Error& operator*() const { return *error_; }

 private:
  struct Free {
    void operator()(Error* error) const noexcept;
  };
  std::unique_ptr<Error, Free> error_;
};

}  // namespace detail

template <class T = void>
class [[nodiscard]] Result {
 public:
  Result(T value) : value_(std::move(value)) {}
  Result(const Error& error) : failure_(error) {}
  Result(Error&& error) : failure_(std::move(error)) {}
  Result(Code code, std::string text) : failure_(code, std::move(text)) {}

  explicit operator bool() const { return ok(); }
  bool ok() const { return value_.is_full(); }
  T& value() & { return value_.get(); }
  const T& value() const& { return value_.get(); }
  T&& value() && { return std::move(value_.get()); }
  T& operator*() & { return value_.get(); }
  const T& operator*() const& { return value_.get(); }
  T* operator->() { return &value_.get(); }
  const T* operator->() const { return &value_.get(); }
  Error& error() { return *failure_; }
  const Error& error() const { return *failure_; }
  Code code() const { return ok() ? Code::ok : error().code; }

 private:
  detail::Slot<T> value_;
  detail::Failure failure_;  // when there is no value
};

template <>
class [[nodiscard]] Result<void> {
 public:
  Result() = default;
  Result(const Error& error) : failure_(error) {}
  Result(Error&& error) : failure_(std::move(error)) {}
  Result(Code code, std::string text) : failure_(code, std::move(text)) {}

  explicit operator bool() const { return !failure_; }
  bool ok() const { return !failure_; }
  Error& error() { return *failure_; }
  const Error& error() const { return *failure_; }
  Code code() const { return ok() ? Code::ok : error().code; }

 private:
  detail::Failure failure_;
};

}  // namespace dfs

// Returns the error of `expression` from the calling function, or goes on.
#define DFS_CHECK(expression)                                                              \
  do {                                                                                     \
    if (auto dfs_result = (expression); !dfs_result) return std::move(dfs_result).error(); \
  } while (false)

// The same, and moves the value into `target`: a declaration or a variable. These are several
// statements, so an `if` or a loop around them needs braces.
#define DFS_VALUE(target, ...) \
  DFS_VALUE_IN(DFS_NUMBERED(dfs_result_, __COUNTER__), target, __VA_ARGS__)
#define DFS_VALUE_IN(result, target, ...)        \
  auto result = (__VA_ARGS__);                   \
  if (!result) return std::move(result.error()); \
  target = std::move(*result)
#define DFS_NUMBERED(name, number) DFS_JOINED(name, number)
#define DFS_JOINED(name, number) name##number

// Always on: a false condition is our own bug, never the world's doing.
#define DFS_ASSERT(condition)                                                                \
  do {                                                                                       \
    if (!(condition)) {                                                                      \
      std::fprintf(stderr, "%s:%d: assertion failed: %s\n", __FILE__, __LINE__, #condition); \
      std::abort();                                                                          \
    }                                                                                        \
  } while (false)
