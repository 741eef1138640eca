#include "actors/client/sheets/sheet.h"

#include <csv.h>

#include <algorithm>
#include <locale>
#include <utility>

namespace dfs {

namespace {

using namespace std::string_view_literals;

Error unreadable_sheet(const std::string& why) {
  return Error{Code::usage, why + "; save it as \"CSV UTF-8\""};
}

// Null for an encoding of single bytes.
const char* wide_encoding_of(std::string_view bytes) {
  if (bytes.starts_with("\xff\xfe\0\0"sv)) return "UTF-32LE";
  if (bytes.starts_with("\0\0\xfe\xff"sv)) return "UTF-32BE";
  if (bytes.starts_with("\xff\xfe")) return "UTF-16LE";
  if (bytes.starts_with("\xfe\xff")) return "UTF-16BE";
  if (bytes.size() < 2 || (bytes[0] == '\0') == (bytes[1] == '\0')) return nullptr;
  return bytes[0] == '\0' ? "UTF-16BE" : "UTF-16LE";
}

// iconv(3) would load a module of the C library, which only some machines have.
template <class Unit>
Result<std::string> utf8_from_units(const std::string& encoding, std::string_view bytes) {
  const bool is_big_endian = encoding.ends_with("BE");
  std::basic_string<Unit> units;
  for (; bytes.size() >= sizeof(Unit); bytes.remove_prefix(sizeof(Unit))) {
    uint32_t unit = 0;
    for (size_t at = 0; at < sizeof(Unit); ++at)
      unit = unit << 8 | static_cast<uint8_t>(bytes[is_big_endian ? at : sizeof(Unit) - 1 - at]);
    units += static_cast<Unit>(unit);
  }
  std::u8string text(4 * units.size(), 0);
  std::mbstate_t state{};
  const Unit* const end = units.data() + units.size();
  const Unit* read = nullptr;
  char8_t* written = nullptr;
  std::use_facet<std::codecvt<Unit, char8_t, std::mbstate_t>>(std::locale::classic())
      .out(state, units.data(), end, read, text.data(), text.data() + text.size(), written);
  if (read != end || !bytes.empty()) return unreadable_sheet("the file is damaged " + encoding);
  return std::string(text.data(), written);
}

Result<std::string> utf8_from(const std::string& encoding, std::string_view bytes) {
  return encoding.starts_with("UTF-16") ? utf8_from_units<char16_t>(encoding, bytes)
                                        : utf8_from_units<char32_t>(encoding, bytes);
}

struct SheetReader {
  Sheet sheet;
  SheetRow row;

  static void on_cell(void* bytes, size_t size, void* self) {
    const char* const text = size == 0 ? "" : static_cast<const char*>(bytes);
    static_cast<SheetReader*>(self)->row.emplace_back(text, size);
  }
  static void on_row(int, void* self) {
    auto* const reader = static_cast<SheetReader*>(self);
    reader->sheet.rows.push_back(std::exchange(reader->row, {}));
  }
};

}  // namespace

Result<std::string> sheet_text(std::string_view bytes) {
  if (bytes.starts_with("PK\3\4") || bytes.starts_with("\xd0\xcf\x11\xe0")) {
    return unreadable_sheet("the file is a workbook or an archive");
  }
  std::string decoded;
  if (const char* encoding = wide_encoding_of(bytes)) {
    DFS_VALUE(decoded, utf8_from(encoding, bytes));
    bytes = decoded;
  }
  if (bytes.contains('\0')) return unreadable_sheet("the file is no text");
  while (bytes.starts_with("\xef\xbb\xbf")) bytes.remove_prefix(3);
  if (bytes.ends_with('\x1a')) bytes.remove_suffix(1);  // the end of a file in DOS
  std::string text;
  text.reserve(bytes.size());
  for (size_t at = 0; at < bytes.size(); ++at) {
    if (bytes.substr(at, 2) != "\r\n") text += bytes[at] == '\r' ? '\n' : bytes[at];
  }
  return text;
}

Sheet parse_sheet(std::string_view text, char separator) {
  SheetReader reader;
  csv_parser parser{};
  csv_init(&parser, CSV_REPALL_NL | CSV_STRICT_FINI);
  csv_set_delim(&parser, static_cast<unsigned char>(separator));
  csv_set_space_func(&parser, [](unsigned char c) { return static_cast<int>(c == ' '); });
  csv_parse(&parser, text.data(), text.size(), SheetReader::on_cell, SheetReader::on_row, &reader);
  // Only now: a title may have a stray quote, but no cell may stay open.
  csv_set_opts(&parser, CSV_STRICT | CSV_STRICT_FINI);
  reader.sheet.open_quote =
      csv_fini(&parser, SheetReader::on_cell, SheetReader::on_row, &reader) != 0;
  csv_free(&parser);
  return std::move(reader.sheet);
}

std::string trimmed_cell(std::string_view cell) {
  constexpr std::string_view kSpaces[] = {" ",      "\t",     "\n",     "\u00a0",
                                          "\u200b", "\u202f", "\u3000", "\ufeff"};
  for (size_t before = 0; before != cell.size();) {
    before = cell.size();
    for (const std::string_view space : kSpaces) {
      if (cell.starts_with(space)) cell.remove_prefix(space.size());
      if (cell.ends_with(space)) cell.remove_suffix(space.size());
    }
  }
  return std::string(cell);
}

}  // namespace dfs
