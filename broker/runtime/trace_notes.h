// What the actors of this process did under traces that are to be noted
// (messages/cluster/traces.h). There is one for the process, as there is one log. Any thread.
#pragma once

#include <atomic>
#include <deque>
#include <mutex>
#include <string>

#include "broker/bus.h"
#include "messages/cluster/traces.h"

namespace dfs {

class TraceNotes {
 public:
  static constexpr size_t kKept = 4096;  // spans, of all traces

  static TraceNotes& of_process();

  // All that this process sends from now on belongs to `trace`; 0: to the one that it names.
  void follow(uint64_t trace) { followed_.store(trace, std::memory_order_relaxed); }
  uint64_t followed() const { return followed_.load(std::memory_order_relaxed); }

  // `actor` gets a request or an answer. Returns the request for which it is busy then, or 0.
  uint64_t received(const std::string& actor, const Envelope& envelope, Instant now);
  // It sends one, on behalf of the request `parent`, if that is not 0.
  void sent(const std::string& actor, const Link& link, const Envelope& envelope, uint64_t parent,
            Instant now);
  // Work that blocks was done for a request: when a thread was asked for, and had from when to
  // when.
  struct Work {
    Instant asked;
    Instant begun;
    Instant ended;
  };
  void worked(const std::string& actor, uint64_t request, const Work& work);

  TraceReply read(uint64_t trace) const;

 private:
  struct Note {
    uint64_t trace = 0;
    Span span;
    Instant worked_until;  // several works at once count once
  };
  // The last one of this request that has no answer yet, or any when `answered` will do.
  Note* find(const std::string& actor, uint64_t request, bool asked, bool answered = false);
  Span& add(const std::string& actor, const Envelope& envelope, Instant now);

  std::atomic<uint64_t> followed_ = 0;
  mutable std::mutex mutex_;  // guards what follows
  std::deque<Note> notes_;
};

}  // namespace dfs
