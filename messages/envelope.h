// What travels: a header, a body and perhaps a payload.
#pragma once

#include <cstdint>
#include <string>

#include "messages/message.h"
#include "messages/payload.h"
#include "messages/types.h"

namespace dfs {

// One connection as its owner names it: "tcp://host:port" (we connected), "inproc://name", or
// "peer/<hex>" (somebody connected to us; valid until they leave). Never sent over the wire.
using Link = std::string;

// On the wire: msgpack array [version, type, request, trace, deadline_ms, from, to, ticket,
// source, incarnation, known_heads, cluster, client], the last five only when they are needed.
// Later versions may append elements; a reader ignores what it does not know.
struct Header {
  uint8_t version = kProtocolVersion;
  Type type = Type::None;
  uint64_t request = 0;  // chosen by the asker, same in the reply and in every retry; 0: no reply
  uint64_t trace = 0;    // one id for everything done on behalf of one user command
  uint32_t deadline_ms = 0;  // how much longer the asker waits, counted from sending; 0: unset
  std::string from;          // address of the sender: "client/9f3c…", "storage/7"
  std::string to;            // address or service: "monitor", "storage/7"
  std::string ticket;
  // Where the connection came from on which the first actor of ours took this in: "10.0.0.7". That
  // actor sets it, whatever the sender wrote. Empty: from the same process.
  std::string source = {};
  // Each restore of the heads raises it. A request has the highest that its sender has seen, and
  // the answer of a head has that of the head.
  uint64_t incarnation = 0;
  // Of a request: the stamp of the last HeadsNews (cluster/known_heads.h). 0: it wants no such
  // news.
  uint64_t known_heads = 0;
  std::string cluster = {};  // of a request: a head of another cluster must refuse it
  // Of a gateway's request: the IP address of whom it serves, for the audit. Nothing proves it.
  std::string client = {};

  bool operator==(const Header&) const = default;
};

struct Envelope {
  Header header;
  std::string body;  // msgpack map
  Payload payload;
  Link link;  // where it came from; a reply goes there
  // Who is at the other end of a connection that somebody made to us, as proven by its key:
  // "storage/7", "head", or "client" for a key that nobody knows. Empty: not known, because it came
  // from the same process, on a link of our own, or without encryption. Never on the wire.
  std::string peer = {};
  std::string peer_key = {};  // that key, 64 hex digits
  // Of a request: when its actor was handed it, by the clock of its bus; of an answer: the same of
  // what it answers. For counts.h; 0 where nothing is counted. Never on the wire.
  int64_t taken_ns = 0;
  Type answers = Type::None;  // of an answer: the type of the request
};

std::string encode_header(const Header& header);
Result<Header> decode_header(std::string_view bytes);

namespace detail {
// The parts of envelope_of() and reply_to() that are the same for all messages.
Envelope envelope_with(Type type, std::string&& body, std::string&& to, Payload&& payload);
Envelope reply_with(const Envelope& request, Type type, std::string&& body, Payload&& payload);
}  // namespace detail

// A reply that says no.
struct ErrorReply {
  uint16_t code = 0;
  std::string text;
  std::map<std::string, std::string> cause;
  uint32_t retry_after_ms = 0;
  static constexpr Type kType = Type::Error;
  static constexpr const char* kName = "Error";
  const char* invalid() const { return code == 0 ? "an error without a code" : nullptr; }
  DFS_FIELDS(code, text, cause, retry_after_ms)

  Error to_error() const { return Error{static_cast<Code>(code), text, cause, retry_after_ms}; }
  static ErrorReply of(const Error& error) {
    return {static_cast<uint16_t>(error.code), error.text, error.cause, error.retry_after_ms};
  }
};

// A fresh envelope holding `message`; the sender's Bus fills in `from`.
template <Message T>
Envelope envelope_of(const T& message, std::string to = {}, Payload payload = {}) {
  return detail::envelope_with(T::kType, encode(message), std::move(to), std::move(payload));
}

// What an actor keeps of a request that it answers later: all that reply_to() needs.
inline Envelope origin_of(const Envelope& request) {
  return {.header = request.header,
          .body = {},
          .payload = {},
          .link = request.link,
          .taken_ns = request.taken_ns};
}

// The answer to `request`: same request and trace id, addressed to its sender, on its link.
template <Message T>
Envelope reply_to(const Envelope& request, const T& message, Payload payload = {}) {
  return detail::reply_with(request, T::kType, encode(message), std::move(payload));
}
inline Envelope reply_to(const Envelope& request, const Error& error) {
  return reply_to(request, ErrorReply::of(error));
}

}  // namespace dfs
