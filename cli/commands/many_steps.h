// Commands that do one thing to many files: several at once, and no longer than it makes sense.
#pragma once

#include <atomic>
#include <cstddef>
#include <functional>

#include "cli/commands.h"

namespace dfs::cli {

// Tells when the cluster is away, so that a command gives up once and not once for every file.
class Outage {
 public:
  explicit Outage(Context& context) : context_(context) {}

  // Nothing more is to be begun: the cluster is away, or the command was interrupted.
  bool over() const { return away_ || context_.interrupted(); }
  bool away() const { return away_; }
  // A step that was begun at `begun` failed. False when its error need not be told, since one like
  // it ended all.
  bool counts(const Error& error, Instant begun);
  void moved();    // a step went well
  void goes_on();  // bytes moved

 private:
  Context& context_;
  std::atomic<bool> away_ = false;
  std::atomic<uint32_t> failures_ = 0;  // since a step went well
  std::atomic<Instant> moved_ = Instant();
};

// Calls `step` for 0 to `count` - 1 on up to `threads` threads, until `outage` is over.
void do_steps(const Outage& outage, size_t count, size_t threads,
              const std::function<void(size_t)>& step);
// How many small requests, which wait for answers and not for bytes, --jobs means.
size_t requests_at_once(const Context& context);

}  // namespace dfs::cli
