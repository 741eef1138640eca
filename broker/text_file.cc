#include "broker/text_file.h"

#include <algorithm>
#include <array>
#include <vector>

#include "broker/whole_file.h"
#include "messages/utf8.h"

namespace dfs {

namespace {

constexpr std::string_view kByteOrderMark = "\xef\xbb\xbf";

struct OddCharacter {
  std::string_view bytes;
  const char* name;
};
// Blanks that look like the one of the space bar.
constexpr std::array kOddBlanks = {
    OddCharacter{"\u00a0", "a no-break space"}, OddCharacter{"\u2007", "a figure space"},
    OddCharacter{"\u2009", "a thin space"},     OddCharacter{"\u202f", "a narrow no-break space"},
    OddCharacter{"\u3000", "a wide space"},     OddCharacter{"\u2002", "an en space"},
    OddCharacter{"\u2003", "an em space"},
};
// Persian words and some emoji are written with these.
constexpr std::string_view kNonJoiner = "\u200c";
constexpr std::string_view kJoiner = "\u200d";
// Characters that cannot be seen.
constexpr std::array kUnseen = {
    OddCharacter{"\u200b", "a zero-width space"},
    OddCharacter{kNonJoiner, "a zero-width non-joiner"},
    OddCharacter{kJoiner, "a zero-width joiner"},
    OddCharacter{"\u2060", "a word joiner"},
    OddCharacter{"\ufeff", "a byte-order mark"},
    OddCharacter{"\u00ad", "a soft hyphen"},
    OddCharacter{"\u200e", "a direction mark"},
    OddCharacter{"\u200f", "a direction mark"},
};
constexpr std::array<std::string_view, 9> kCurlyQuotes = {
    "\u201c", "\u201d", "\u201e", "\u2018", "\u2019", "\u201a", "\u00ab", "\u00bb", "\u201f"};

template <size_t N>
const char* name_in(const std::array<OddCharacter, N>& known, std::string_view character) {
  for (const OddCharacter& each : known) {
    if (each.bytes == character) return each.name;
  }
  return nullptr;
}

// Or nothing that can be seen.
bool is_blank(std::string_view character) {
  return character == " " || character == "\t" || name_in(kOddBlanks, character) != nullptr ||
         name_in(kUnseen, character) != nullptr;
}

bool is_curly_quote(std::string_view character) {
  return std::ranges::contains(kCurlyQuotes, character);
}

Error no_text(const std::string& why) {
  return Error{Code::usage, why};
}

Error at_place(size_t line, size_t column, const std::string& what) {
  return no_text("line " + std::to_string(line) + ", column " + std::to_string(column) + ": " +
                 what);
}

// The character at text[at]; a byte that is no part of one is taken alone.
std::string_view character_at(std::string_view text, size_t at) {
  return text.substr(at, std::max<size_t>(utf8_length(text, at), 1));
}

bool is_fence(std::string_view line) {
  line.remove_prefix(std::min(line.find_first_not_of(" \t"), line.size()));
  return line.starts_with("```") || line.starts_with("~~~");
}

// Whether a quote behind `before` opens a text. An apostrophe does not.
bool begins_value(char before) {
  return before == 0 || before == '=' || before == '[' || before == ',';
}

// One line of settings after the other, without its comment.
class SettingsReader {
 public:
  Result<void> read(std::string_view line) {
    ++number_;
    if (is_fence(line)) {
      return at_place(number_, 1, "a Markdown fence; take out this line and the other one like it");
    }
    char quote = 0;
    char before = 0;  // the last character that is no blank
    size_t column = 0;
    for (size_t at = 0; at < line.size();) {
      ++column;
      const std::string_view character = character_at(line, at);
      const char letter = character[0];
      if (quote == 0 && letter == '#') break;
      if (quote == 0) DFS_CHECK(note_list(letter, before, column));
      DFS_CHECK(take(character, quote, column));
      if (quote != 0) {
        if (letter == quote) quote = 0;
      } else if ((letter == '"' || letter == '\'') && begins_value(before)) {
        quote = letter;
      }
      if (!is_blank(character)) before = letter;
      at += character.size();
    }
    out_.push_back(list_.open == 0 ? '\n' : ' ');
    return {};
  }
  Result<std::string> take_text() {
    if (list_.open > 0) return without_end();
    return std::move(out_);
  }

 private:
  // A list may have many lines, which become one. All after one without its end would be part of
  // it, and not be looked at.
  Result<void> note_list(char letter, char before, size_t column) {
    const bool inside = list_.open > 0;
    if (letter == ']' && inside) --list_.open;
    if (letter != '[') return {};
    if (inside && before == 0) return without_end();  // a section begins
    if (inside) ++list_.open;                         // of an IPv6 address
    if (!inside && before == '=') list_ = {number_, column, 1};
    return {};
  }
  Error without_end() const {
    return at_place(list_.line, list_.column, "a list begins here, and its end is missing: ]");
  }

  Result<void> take(std::string_view character, char quote, size_t column) {
    const char* const blank = name_in(kOddBlanks, character);
    const char* const unseen = name_in(kUnseen, character);
    if (quote != 0) {
      const char* const name = blank != nullptr ? blank : unseen;
      if (name != nullptr && character != kNonJoiner && character != kJoiner) {
        return at_place(number_, column,
                        std::string(name) + " inside the quotes; type a plain one or take it out");
      }
    } else if (is_curly_quote(character)) {
      return at_place(number_, column,
                      "a curly quote " + std::string(character) + "; write a straight one: \"");
    } else if (blank != nullptr || unseen != nullptr) {
      if (blank != nullptr) out_.push_back(' ');
      return {};
    } else if (utf8_length(character, 0) == 0) {
      return at_place(number_, column, "a character that is not UTF-8; save the file as UTF-8");
    }
    out_.append(character);
    return {};
  }

  std::string out_;
  size_t number_ = 0;  // of the line
  struct {
    size_t line = 0;
    size_t column = 0;
    size_t open = 0;  // brackets that have no other one yet
  } list_;            // the last one
};

std::vector<std::string_view> lines_of(std::string_view text) {
  std::vector<std::string_view> lines;
  while (!text.empty()) {
    const size_t end = std::min(text.find('\n'), text.size());
    lines.push_back(text.substr(0, end));
    text.remove_prefix(std::min(end + 1, text.size()));
  }
  return lines;
}

}  // namespace

Result<std::string> plain_text(std::string_view bytes) {
  if (bytes.starts_with(kByteOrderMark)) bytes.remove_prefix(kByteOrderMark.size());
  const bool marked = bytes.starts_with("\xff\xfe") || bytes.starts_with("\xfe\xff");
  const size_t nul = bytes.find('\0');
  if (marked || nul <= 1) return no_text("it is UTF-16; save it as UTF-8");
  if (nul != std::string_view::npos) return no_text("it is no text: it has a NUL in it");
  std::string text;
  text.reserve(bytes.size());
  for (size_t at = 0; at < bytes.size(); ++at) {
    const bool ends_line = bytes[at] == '\r';
    if (ends_line && at + 1 < bytes.size() && bytes[at + 1] == '\n') ++at;
    text.push_back(ends_line ? '\n' : bytes[at]);
  }
  return text;
}

Result<std::string> plain_settings(std::string_view text) {
  SettingsReader reader;
  for (const std::string_view line : lines_of(text)) DFS_CHECK(reader.read(line));
  return reader.take_text();
}

Result<std::string> only_word(std::string_view text) {
  std::string word;
  size_t number = 0;
  for (const std::string_view line : lines_of(text)) {
    ++number;
    if (is_fence(line)) return at_place(number, 1, "a Markdown fence; take out this line");
    bool over = false;
    size_t column = 0;
    for (size_t at = 0; at < line.size();) {
      ++column;
      const std::string_view character = character_at(line, at);
      at += character.size();
      if (name_in(kUnseen, character) != nullptr || is_curly_quote(character)) continue;
      if (character == "\"" || character == "'") continue;
      const bool blank =
          character == " " || character == "\t" || name_in(kOddBlanks, character) != nullptr;
      if (blank) {
        over |= !word.empty();
      } else if (over) {
        return at_place(number, column, "there is to be a single word in it");
      } else {
        word.append(character);
      }
    }
    if (!word.empty()) break;
  }
  return word;
}

Result<std::string> read_text_file(const std::string& path, TextReader then) {
  DFS_VALUE(const std::string bytes, read_whole_file(path, kTextFileBytesMax));
  auto text = plain_text(bytes);
  if (text && then != nullptr) text = then(*text);
  if (!text) return Error{text.code(), path + ": " + text.error().text, {{"file", path}}};
  return text;
}

}  // namespace dfs
