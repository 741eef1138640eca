#include "broker/runtime/trace_notes.h"

#include <algorithm>

namespace dfs {

namespace {

int64_t in_us(Duration duration) {
  return duration / std::chrono::microseconds(1);
}

// What passes a broker is noted by those between whom it goes. A word ahead of an answer begins and
// ends nothing.
bool is_noted(const std::string& actor, const Header& header) {
  return header.request != 0 && header.type != Type::PartUnderWay && !actor.starts_with("broker");
}

void close(Span& span, const Envelope& answer, Instant now) {
  span.took_us = in_us(now.time_since_epoch()) - span.began_us;
  span.bytes += answer.payload.size();
  span.failed = answer.header.type == Type::Error;
}

}  // namespace

TraceNotes& TraceNotes::of_process() {
  static TraceNotes notes;
  return notes;
}

TraceNotes::Note* TraceNotes::find(const std::string& actor, uint64_t request, bool asked,
                                   bool answered) {
  const auto found = std::find_if(notes_.rbegin(), notes_.rend(), [&](const Note& note) {
    const Span& span = note.span;
    return span.request == request && span.asked == asked && span.actor == actor &&
           (answered || span.took_us < 0);
  });
  return found == notes_.rend() ? nullptr : &*found;
}

Span& TraceNotes::add(const std::string& actor, const Envelope& envelope, Instant now) {
  if (notes_.size() == kKept) notes_.pop_front();
  Note& note = notes_.emplace_back();
  note.trace = envelope.header.trace;
  note.span.actor = actor;
  note.span.type = static_cast<uint16_t>(envelope.header.type);
  note.span.request = envelope.header.request;
  note.span.began_us = in_us(now.time_since_epoch());
  note.span.bytes = envelope.payload.size();
  return note.span;
}

uint64_t TraceNotes::received(const std::string& actor, const Envelope& envelope, Instant now) {
  if (!is_noted(actor, envelope.header)) return 0;
  const std::scoped_lock lock(mutex_);
  if (Note* const asked = find(actor, envelope.header.request, true)) {
    close(asked->span, envelope, now);
    asked->span.peer = envelope.header.from;
    return asked->span.parent;
  }
  add(actor, envelope, now).peer = envelope.header.from;
  return envelope.header.request;
}

void TraceNotes::sent(const std::string& actor, const Link& link, const Envelope& envelope,
                      uint64_t parent, Instant now) {
  if (!is_noted(actor, envelope.header)) return;
  const std::scoped_lock lock(mutex_);
  if (Note* const taken = find(actor, envelope.header.request, false)) {
    return close(taken->span, envelope, now);
  }
  if (Note* const before = find(actor, envelope.header.request, true)) {
    ++before->span.attempts;
    return;
  }
  Span& span = add(actor, envelope, now);
  span.asked = true;
  span.peer = span.to = envelope.header.to;
  span.link = link;
  span.parent = parent;
}

void TraceNotes::worked(const std::string& actor, uint64_t request, const Work& work) {
  const std::scoped_lock lock(mutex_);
  Note* const note = find(actor, request, false, true);
  if (note == nullptr) return;
  const Instant free = std::max(note->worked_until, work.asked);
  const Instant begun = std::max(free, work.begun);
  note->span.queue_us += in_us(begun - free);
  note->span.disk_us += in_us(std::max(work.ended - begun, Duration::zero()));
  note->worked_until = std::max(begun, work.ended);
}

TraceReply TraceNotes::read(uint64_t trace) const {
  const std::scoped_lock lock(mutex_);
  TraceReply reply;
  for (const Note& note : notes_) {
    if (note.trace == trace) reply.spans.push_back(note.span);
  }
  if (reply.spans.size() > kSpansMax) {
    reply.spans.erase(reply.spans.begin(), reply.spans.end() - kSpansMax);
  }
  return reply;
}

}  // namespace dfs
