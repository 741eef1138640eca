#include "messages/envelope.h"

#include "messages/ids.h"

namespace dfs {

namespace {

bool is_plain_address(const std::string& text) {
  return text.size() <= kSourceBytesMax &&
         text.find_first_not_of("0123456789abcdef.:") == text.npos;
}

}  // namespace

std::string encode_header(const Header& header) {
  std::string out;
  out.reserve(96);
  Writer writer(out);
  uint32_t elements = header.incarnation != 0 ? 10 : header.source.empty() ? 8 : 9;
  if (header.known_heads != 0) elements = 11;
  if (!header.cluster.empty()) elements = 12;
  if (!header.client.empty()) elements = 13;
  writer.array(elements);
  writer.uint(header.version);
  writer.uint(static_cast<uint64_t>(header.type));
  writer.uint(header.request);
  writer.uint(header.trace);
  writer.uint(header.deadline_ms);
  writer.str(header.from);
  writer.str(header.to);
  writer.bin(header.ticket);
  if (elements > 8) writer.str(header.source);
  if (elements > 9) writer.uint(header.incarnation);
  if (elements > 10) writer.uint(header.known_heads);
  if (elements > 11) writer.str(header.cluster);
  if (elements > 12) writer.str(header.client);
  return out;
}

Result<Header> decode_header(std::string_view bytes) {
  using R = Result<Header>;
  if (bytes.size() > kHeaderBytesMax) return R(Code::too_large, "message header over 4 KiB");
  auto document = Document::parse(bytes);
  if (!document) return std::move(document).error();
  const Value root = document->root();
  if (!root.is_array() || root.size() < 7) {
    return R(Code::malformed, "the header is not an array of at least 7 elements");
  }
  Header header;
  bool good = read_value(root.at(0), header.version);
  // The version is checked before the rest: another version may give the rest another meaning.
  if (good && header.version != kProtocolVersion) {
    return R(Code::unsupported, "protocol version " + std::to_string(header.version) +
                                    " is not spoken here; this side speaks 1");
  }
  good = good && read_value(root.at(1), header.type) && read_value(root.at(2), header.request) &&
         read_value(root.at(3), header.trace) && read_value(root.at(4), header.deadline_ms) &&
         read_value(root.at(5), header.from) && read_value(root.at(6), header.to);
  if (good && root.size() > 7 && !root.at(7).is_nil()) good = read_value(root.at(7), header.ticket);
  if (good && root.size() > 8 && !root.at(8).is_nil()) good = read_value(root.at(8), header.source);
  // An older program may send anything in these places.
  if (root.size() > 9 && !read_value(root.at(9), header.incarnation)) header.incarnation = 0;
  if (root.size() > 10 && !read_value(root.at(10), header.known_heads)) header.known_heads = 0;
  const bool names_cluster = header.known_heads != 0 && root.size() > 11;
  if (names_cluster && !read_value(root.at(11), header.cluster)) header.cluster.clear();
  if (root.size() > 12 && !read_value(root.at(12), header.client)) header.client.clear();
  if (!is_plain_address(header.client)) header.client.clear();
  if (!good) return R(Code::malformed, "an element of the header has the wrong type");
  if (header.from.size() > kAddressBytesMax || header.to.size() > kAddressBytesMax) {
    return R(Code::too_large, "an address in the header is over 255 bytes");
  }
  if (header.ticket.size() > kTicketBytesMax) {
    return R(Code::too_large, "the ticket in the header is over 1 KiB");
  }
  if (header.source.size() > kSourceBytesMax) {
    return R(Code::too_large, "the source in the header is over 64 bytes");
  }
  return header;
}

std::string to_string(const BlockId& id) {
  char text[40];
  std::snprintf(text, sizeof text, "%llx:%u", static_cast<unsigned long long>(id.object), id.index);
  return text;
}

Envelope detail::envelope_with(Type type, std::string&& body, std::string&& to, Payload&& payload) {
  Envelope envelope;
  envelope.header.type = type;
  envelope.header.to = std::move(to);
  envelope.body = std::move(body);
  envelope.payload = std::move(payload);
  return envelope;
}

Envelope detail::reply_with(const Envelope& request, Type type, std::string&& body,
                            Payload&& payload) {
  Envelope envelope =
      envelope_with(type, std::move(body), std::string(request.header.from), std::move(payload));
  envelope.header.request = request.header.request;
  envelope.header.trace = request.header.trace;
  envelope.header.incarnation = request.header.incarnation;
  envelope.link = request.link;
  envelope.taken_ns = request.taken_ns;
  envelope.answers = request.header.type;
  return envelope;
}

}  // namespace dfs
