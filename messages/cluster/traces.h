// The conversation "traces": how long each actor was busy for one command.
//
//   anyone → any actor:  ReadTrace → TraceReply
//
// Actors note what they do under a trace whose first 16 bits are kNotedMark, and nothing of others.
// They forget it when much else was noted. Who knows the trace may ask for what was noted of it: no
// ticket is looked at.
#pragma once

#include <cinttypes>
#include <cstdio>
#include <string>
#include <vector>

#include "messages/message.h"

namespace dfs {

inline constexpr uint64_t kNotedMark = 0x7ace;
inline bool is_noted(uint64_t trace) {
  return trace >> 48 == kNotedMark;
}
inline uint64_t noted_trace(uint64_t random) {
  return kNotedMark << 48 | random >> 16;
}

// As people and errors write it: 16 hex digits.
inline std::string trace_text(uint64_t trace) {
  char text[17];
  std::snprintf(text, sizeof text, "%016" PRIx64, trace);
  return text;
}

// A request and its answer, as one of the two sides saw them.
struct Span {
  std::string actor;   // who noted it
  bool asked = false;  // `actor` asked, else it was asked
  std::string peer;    // the other side
  std::string to;      // of what was asked: the address or service it went to, and on which link
  std::string link;
  uint16_t type = 0;      // number of the request's type
  uint64_t request = 0;   // its id
  uint64_t parent = 0;    // of what was asked: the request on whose behalf, or 0
  uint32_t attempts = 1;  // the same request, sent again
  int64_t began_us = 0;   // by a clock of the actor's machine, for the order
  int64_t took_us = -1;   // until the answer; -1: there is none
  int64_t queue_us = 0;   // work that blocks, such as on disks, waited so long for a thread,
  int64_t disk_us = 0;    // and took so long
  uint64_t bytes = 0;     // of the payloads
  bool failed = false;    // the answer is an error
  DFS_FIELDS(actor, asked, peer, to, link, type, request, parent, attempts, began_us, took_us,
             queue_us, disk_us, bytes, failed)
};

inline constexpr size_t kSpansMax = 2000;  // of an answer: the last ones

struct TraceReply {
  std::vector<Span> spans;  // in the order of their beginnings
  DFS_MESSAGE(TraceReply, spans)
};
struct ReadTrace {
  uint64_t trace = 0;
  using Reply = TraceReply;
  DFS_MESSAGE(ReadTrace, trace)
};

}  // namespace dfs
