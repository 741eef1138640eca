#include "messages/encoding/json.h"

#include <algorithm>
#include <charconv>
#include <cmath>

#include "messages/codec.h"
#include "messages/types.h"
#include "messages/utf8.h"

namespace dfs {

namespace {

void append_utf8(std::string& out, uint32_t point) {
  const auto tail = [&](int shift) {
    out.push_back(static_cast<char>(0x80 | ((point >> shift) & 0x3f)));
  };
  if (point < 0x80) {
    out.push_back(static_cast<char>(point));
  } else if (point < 0x800) {
    out.push_back(static_cast<char>(0xc0 | (point >> 6)));
    tail(0);
  } else if (point < 0x10000) {
    out.push_back(static_cast<char>(0xe0 | (point >> 12)));
    tail(6);
    tail(0);
  } else {
    out.push_back(static_cast<char>(0xf0 | (point >> 18)));
    tail(12);
    tail(6);
    tail(0);
  }
}

bool is_printable(std::string_view text) {
  const auto is_control = [](unsigned char byte) { return byte < 0x20 || byte == 0x7f; };
  return is_utf8(text) && std::ranges::none_of(text, is_control);
}

class JsonParser {
 public:
  explicit JsonParser(std::string_view text, bool keeps_nulls = false)
      : text_(text), keeps_nulls_(keeps_nulls) {}

  Result<std::string> run() {
    std::string out;
    const bool good = value(out, 0);
    skip_space();
    if (good && at_ == text_.size()) return out;
    return Result<std::string>(Code::malformed,
                               "the body is no JSON from byte " + std::to_string(at_) + " on");
  }

 private:
  void skip_space() {
    while (at_ < text_.size() && std::string_view(" \t\r\n").find(text_[at_]) != text_.npos) ++at_;
  }
  // Goes past `token` when it is next.
  bool take(std::string_view token) {
    skip_space();
    if (text_.substr(at_, token.size()) != token) return false;
    at_ += token.size();
    return true;
  }

  bool value(std::string& out, size_t depth) {
    if (depth > kNestingMax) return false;
    Writer writer(out);
    if (take("{")) return members(out, depth, true);
    if (take("[")) return members(out, depth, false);
    if (take("\"")) {
      std::string text;
      if (!string(text)) return false;
      writer.str(text);
      return true;
    }
    if (take("true")) return writer.boolean(true), true;
    if (take("false")) return writer.boolean(false), true;
    if (take("null")) return writer.nil(), true;
    return number(writer);
  }

  // Of an object, or the elements of an array. How many there are goes before them.
  bool members(std::string& out, size_t depth, bool named) {
    const std::string_view end = named ? "}" : "]";
    std::string all;
    size_t count = 0;
    for (bool first = true; !take(end); first = false) {
      if (!first && !take(",")) return false;
      if (named) {
        std::string name;
        if (!take("\"") || !string(name) || !take(":")) return false;
        if (!keeps_nulls_ && take("null")) continue;  // as if it were not there
        Writer(all).str(name);
      }
      if (!value(all, depth + 1)) return false;
      ++count;
    }
    Writer writer(out);
    named ? writer.map(count) : writer.array(count);
    out += all;
    return true;
  }

  bool hex4(uint32_t& out) {
    const std::string_view digits = text_.substr(at_, 4);
    const auto [end, error] = std::from_chars(digits.begin(), digits.end(), out, 16);
    if (error != std::errc() || end != digits.begin() + 4) return false;
    at_ += 4;
    return true;
  }

  bool escape(std::string& out) {
    if (at_ == text_.size()) return false;
    constexpr std::string_view kNames = "\"\\/bfnrt";
    constexpr std::string_view kBytes = "\"\\/\b\f\n\r\t";
    const char name = text_[at_++];
    if (const size_t known = kNames.find(name); known != kNames.npos) {
      out.push_back(kBytes[known]);
      return true;
    }
    uint32_t point = 0;
    if (name != 'u' || !hex4(point)) return false;
    if (point >= 0xd800 && point < 0xdc00) {
      uint32_t low = 0;
      if (text_.substr(at_, 2) != "\\u") return false;
      at_ += 2;
      if (!hex4(low) || low < 0xdc00 || low > 0xdfff) return false;
      point = 0x10000 + ((point - 0xd800) << 10) + (low - 0xdc00);
    } else if (point >= 0xdc00 && point < 0xe000) {
      return false;
    }
    append_utf8(out, point);
    return true;
  }

  bool string(std::string& out) {
    const size_t begin = at_;
    while (at_ < text_.size() && text_[at_] != '"') {
      if (text_[at_] == '\\') {
        ++at_;
        if (!escape(out)) return false;
      } else {
        out.push_back(text_[at_++]);
      }
    }
    if (at_ == text_.size() || !is_printable(text_.substr(begin, at_ - begin))) return false;
    ++at_;
    return true;
  }

  bool number(Writer& writer) {
    const size_t end = std::min(text_.find_first_not_of("+-.0123456789eE", at_), text_.size());
    const char* const first = text_.data() + at_;
    const char* const last = text_.data() + end;
    uint64_t whole = 0;
    int64_t negative = 0;
    double real = 0;
    if (const auto [stop, error] = std::from_chars(first, last, whole);
        error == std::errc() && stop == last) {
      writer.uint(whole);
    } else if (const auto [end_of_it, wrong] = std::from_chars(first, last, negative);
               wrong == std::errc() && end_of_it == last) {
      writer.sint(negative);
    } else if (const auto [behind, bad] = std::from_chars(first, last, real);
               bad == std::errc() && behind == last && std::isfinite(real)) {
      writer.real(real);
    } else {
      return false;
    }
    at_ = end;
    return true;
  }

  std::string_view text_;
  bool keeps_nulls_;
  size_t at_ = 0;
};

}  // namespace

Result<std::string> msgpack_of(std::string_view json) {
  return JsonParser(json).run();
}

Result<std::string> msgpack_with_nulls_of(std::string_view json) {
  return JsonParser(json, true).run();
}

}  // namespace dfs
