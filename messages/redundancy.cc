#include "messages/redundancy.h"

#include <charconv>

namespace dfs {

Result<ErasureCode> parse_code(std::string_view text) {
  const auto read = [](std::string_view digits, uint32_t& number) {
    const char* const end = digits.data() + digits.size();
    const auto [stop, error] = std::from_chars(digits.data(), end, number);
    return error == std::errc() && stop == end;
  };
  const size_t plus = text.find('+');
  ErasureCode code;
  if (plus == std::string_view::npos || !read(text.substr(0, plus), code.data) ||
      !read(text.substr(plus + 1), code.parity) || !code.is_set()) {
    return Error{Code::invalid, "a code is DATA+PARITY, such as 4+2"};
  }
  if (const char* why = code.invalid()) return Error{Code::invalid, why};
  return code;
}

}  // namespace dfs
