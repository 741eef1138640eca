#include "cli/shell/completion_words.h"

#include <algorithm>

#include "cli/terminal/output.h"
#include "cli/terminal/words.h"
#include "messages/encoding/hex.h"

namespace dfs::cli {

namespace {

// The character that closes a quote of OpenLine.
char closer_of(char quote) {
  return quote == '$' ? '\'' : quote;
}

// One character, for a place where `quote` is open. That quote is open after it, too.
std::string bash_character(std::string_view character, char quote) {
  const auto is_one_of = [&](std::string_view all) {
    return character.size() == 1 && all.contains(character);
  };
  // Inside `…`, bash removes the backslash before these two, even between single quotes.
  const bool needs_number = is_one_of("`\\") || printable(character) != character;
  // Readline takes \' for the end of $'…'.
  if (needs_number || (quote == '$' && is_one_of("'!"))) {
    std::string numbers;
    for (const char byte : character) numbers += "\\x" + to_hex(std::string(1, byte));
    if (quote == '$') return numbers;
    const std::string around(quote == 0 ? 0 : 1, quote);
    return around + "$'" + numbers + "'" + around;
  }
  // Inside `…`, a $ loses its backslash, too. Between double quotes, a ! keeps its backslash.
  if (quote == 0 && character == "$") return "'$'";
  if (quote == '"' && is_one_of("$!")) return "\"'" + std::string(character) + "'\"";
  return open_quoted_word(character, quote).substr(quote == 0 ? 0 : quote == '$' ? 2 : 1);
}

std::string bash_text(std::string_view text, char quote) {
  std::string out;
  while (!text.empty()) {
    size_t size = 1;
    while (size < text.size() && (text[size] & 0xc0) == 0x80) ++size;
    out += bash_character(text.substr(0, size), quote);
    text.remove_prefix(size);
  }
  // Readline takes a quote at the beginning of a reply for the one that is open already.
  if (quote != 0 && out.starts_with(closer_of(quote))) out.insert(0, 1, closer_of(quote));
  return out;
}

// The part of the line that stays.
std::string_view kept_of(const BashTab& tab) {
  const std::string_view line = tab.line;
  if (tab.replaced && line.ends_with(*tab.replaced)) {
    return line.substr(0, line.size() - tab.replaced->size());
  }
  const OpenLine open = open_words(line);
  return line.substr(0, open.open_quote != 0 ? open.quote_ends : open.last_begins);
}

}  // namespace

std::vector<std::string> bash_replies(const BashTab& tab, const std::vector<Suggestion>& choices) {
  const OpenLine kept = open_words(kept_of(tab));
  const std::string& begun = kept.words.back();
  const char quote = kept.open_quote;
  std::vector<Suggestion> rests;
  std::vector<Suggestion> quoted;
  for (const Suggestion& choice : choices) {
    if (!choice.word.starts_with(begun)) continue;
    rests.push_back({choice.word.substr(begun.size()), ""});
    std::string text = bash_text(rests.back().word, quote);
    // Readline closes the quote itself, unless the reply ends with that character.
    if (quote != 0 && text.ends_with(closer_of(quote))) text += closer_of(quote);
    quoted.push_back({std::move(text), ""});
  }
  // The beginning that the replies share must not end inside an escape. One more reply cuts it.
  const std::string common = bash_text(common_beginning(rests), quote);
  if (tab.inserts_common && quoted.size() > 1 && common_beginning(quoted) != common) {
    quoted.push_back({common, ""});
  }
  std::vector<std::string> replies;
  for (Suggestion& each : quoted) replies.push_back(std::move(each.word));
  return replies;
}

}  // namespace dfs::cli
