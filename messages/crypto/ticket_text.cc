#include "messages/crypto/ticket_text.h"

#include "messages/crypto/short_ticket.h"
#include "messages/types.h"

namespace dfs {

namespace {

constexpr std::string_view kDigits =
    "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";

}  // namespace

std::string ticket_text(const std::string& ticket) {
  std::string text;
  uint32_t bits = 0;
  int count = 0;
  for (const char byte : ticket) {
    bits = bits << 8 | static_cast<unsigned char>(byte);
    for (count += 8; count >= 6; count -= 6) text.push_back(kDigits[bits >> (count - 6) & 63]);
  }
  if (count > 0) text.push_back(kDigits[bits << (6 - count) & 63]);
  return text;
}

Result<std::string> ticket_of_text(std::string_view text) {
  while (!text.empty() && (text.back() == '\n' || text.back() == '\r' || text.back() == ' ')) {
    text.remove_suffix(1);
  }
  std::string ticket;
  uint32_t bits = 0;
  int count = 0;
  for (const char digit : text) {
    const size_t value = kDigits.find(digit);
    if (value == kDigits.npos) {
      return Error{Code::usage, "the ticket is no ticket: it has other characters"};
    }
    bits = bits << 6 | static_cast<uint32_t>(value);
    count += 6;
    if (count < 8) continue;
    count -= 8;
    ticket.push_back(static_cast<char>(bits >> count & 255));
  }
  if (ticket.empty() || ticket.size() > kTicketBytesMax) {
    return Error{Code::usage, "the ticket is empty or too long"};
  }
  // Heads and nodes of an earlier version know only the long form.
  return expanded_ticket(ticket).value_or(ticket);
}

}  // namespace dfs
