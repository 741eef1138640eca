// The short form is kShortMark, a msgpack array of the values, and the signature.
#include "messages/crypto/short_ticket.h"

#include "messages/encoding/hex.h"
#include "messages/ticket.h"

namespace dfs {

namespace {

constexpr char kShortMark = '\xc1';  // no msgpack value begins with it

enum ShortPlace : size_t {
  kClusterAt,  // as bytes, where the ticket has hex digits
  kKeyAt,
  kUserAt,
  kUidAt,
  kGidAt,
  kGroupsAt,
  kRoleAt,
  kIssuedAt,
  kLastsAt,  // expires_ms - issued_ms
  kSessionAt,
  kBelowAt,
  kReadOnlyAt,
  kShortPlaces,
};

std::string short_values(const Ticket& ticket, std::string_view cluster) {
  std::string bytes;
  Writer out(bytes);
  out.array(kShortPlaces);
  out.str(cluster);
  out.uint(ticket.key);
  out.str(ticket.user);
  out.uint(ticket.uid);
  out.uint(ticket.gid);
  out.array(ticket.groups.size());
  for (const uint32_t group : ticket.groups) out.uint(group);
  out.uint(static_cast<uint64_t>(ticket.role));
  out.sint(ticket.issued_ms);
  out.uint(static_cast<uint64_t>(ticket.expires_ms) - static_cast<uint64_t>(ticket.issued_ms));
  out.uint(ticket.session);
  out.str(ticket.below);
  out.boolean(ticket.read_only);
  return bytes;
}

// The signature covers these very bytes. So this list must not follow later changes of Ticket.
std::optional<std::string> signed_fields(const Value& values) {
  if (!values.is_array() || values.size() != kShortPlaces) return std::nullopt;
  bool good = true;
  const auto number = [&](const Value& value) {
    uint64_t read = 0;
    good = value.as_uint(read) && good;
    return read;
  };
  const auto text = [&](ShortPlace place) {
    std::string_view read;
    good = values.at(place).as_str(read) && good;
    return read;
  };
  std::string bytes;
  Writer out(bytes);
  const auto field = [&](std::string_view name) -> Writer& {
    out.str(name);
    return out;
  };
  const Value groups = values.at(kGroupsAt);
  bool read_only = false;
  if (!groups.is_array() || !values.at(kReadOnlyAt).as_boolean(read_only)) return std::nullopt;
  const uint64_t issued_ms = number(values.at(kIssuedAt));
  out.map(14);
  field("cluster").str(to_hex(text(kClusterAt)));
  field("key").uint(number(values.at(kKeyAt)));
  field("user").str(text(kUserAt));
  field("uid").uint(number(values.at(kUidAt)));
  field("gid").uint(number(values.at(kGidAt)));
  field("groups").array(groups.size());
  for (size_t i = 0; i < groups.size(); ++i) out.uint(number(groups.at(i)));
  field("role").uint(number(values.at(kRoleAt)));
  field("issued_ms").uint(issued_ms);
  field("expires_ms").uint(issued_ms + number(values.at(kLastsAt)));
  field("session").uint(number(values.at(kSessionAt)));
  field("below").str(text(kBelowAt));
  field("read_only").boolean(read_only);
  field("must_change").boolean(false);
  field("others").uint(0);
  return good ? std::optional(std::move(bytes)) : std::nullopt;
}

}  // namespace

std::string shortened_ticket(const std::string& ticket) {
  const Result<Ticket> fields = unverified_ticket(ticket);
  if (!fields) return ticket;
  const auto cluster = from_hex(fields->cluster);
  if (!cluster) return ticket;
  const std::string bytes =
      kShortMark + short_values(*fields, *cluster) + ticket.substr(ticket.size() - kSignatureBytes);
  return expanded_ticket(bytes) == ticket ? bytes : ticket;
}

std::optional<std::string> expanded_ticket(std::string_view bytes) {
  const bool fits = bytes.size() > 1 + kSignatureBytes && bytes.size() <= kTicketBytesMax;
  if (!fits || bytes.front() != kShortMark) return std::nullopt;
  const size_t signature_at = bytes.size() - kSignatureBytes;
  const Result<Document> values = Document::parse(bytes.substr(1, signature_at - 1));
  std::optional<std::string> ticket = values ? signed_fields(values->root()) : std::nullopt;
  if (!ticket || ticket->size() + kSignatureBytes > kTicketBytesMax) return std::nullopt;
  return ticket->append(bytes.substr(signature_at));
}

}  // namespace dfs
