#include "cli/parsing/people_file.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <map>
#include <sstream>

#include "actors/client/sheets/sheet.h"
#include "messages/encoding/hex.h"

namespace dfs::cli {

namespace {

enum PeopleColumn : uint8_t {
  kKindCell,
  kNameCell,
  kUidCell,
  kGidCell,
  kRoleCell,
  kStateCell,
  kSourceCell,
  kGroupsCell,
  kOutsideGroupsCell,
  kIdsCell,
  kPeopleCells,
};

const SheetRow kPeopleHeader = {"kind",   "name",           "uid", "gid", "role", "state", "source",
                                "groups", "outside groups", "ids"};
// In the order of RecordKind.
constexpr std::array<std::string_view, 4> kKindWords = {"user", "removed user", "group",
                                                        "unnamed group"};
constexpr std::pair<std::string_view, bool PeopleRecord::*> kStateWords[] = {
    {"locked", &PeopleRecord::locked},
    {"left", &PeopleRecord::left},
    {"outside-gid", &PeopleRecord::outside_gid}};

void add_word(std::string& cell, std::string_view word, char between = ' ') {
  if (!cell.empty()) cell += between;
  cell += word;
}

std::vector<std::string> words_in_cell(const std::string& cell, char between = ' ') {
  std::vector<std::string> words;
  std::istringstream all(cell);
  for (std::string word; std::getline(all, word, between);) {
    if (!word.empty()) words.push_back(word);
  }
  return words;
}

// '|' stands between two ids.
std::string escaped_id(const std::string& id) {
  std::string text;
  for (const char c : id) {
    const std::string byte(1, c);
    const bool plain = static_cast<unsigned char>(c) >= ' ' && c != '%' && c != '|';
    text += plain ? byte : "%" + to_hex(byte);
  }
  return text;
}

Result<std::string> unescaped_id(std::string text) {
  for (size_t at = text.find('%'); at != text.npos; at = text.find('%', at + 1)) {
    const auto byte = from_hex(text.substr(at + 1, 2));
    if (!byte || byte->empty()) return Error{Code::usage, "an id has '%' without two hex digits"};
    text.replace(at, 3, *byte);
  }
  return text;
}

SheetRow row_of_record(const PeopleRecord& record) {
  SheetRow row(kPeopleCells);
  row[kKindCell] = kKindWords.at(static_cast<size_t>(record.kind) - 1);
  row[kNameCell] = record.name;
  if (record.uid != kNobodyUid) row[kUidCell] = std::to_string(record.uid);
  if (record.gid != kNobodyUid) row[kGidCell] = std::to_string(record.gid);
  if (record.kind == RecordKind::user) {
    row[kRoleCell] = record.role == dfs::Role::admin ? "admin" : "user";
  }
  for (const auto& [word, field] : kStateWords) {
    if (record.*field) add_word(row[kStateCell], word);
  }
  row[kSourceCell] = record.source;
  for (const uint32_t gid : record.groups) add_word(row[kGroupsCell], std::to_string(gid));
  for (const uint32_t gid : record.outside_groups) {
    add_word(row[kOutsideGroupsCell], std::to_string(gid));
  }
  for (const std::string& id : record.ids) add_word(row[kIdsCell], escaped_id(id), '|');
  return row;
}

std::string line_of_cells(const SheetRow& row) {
  std::string line;
  for (const std::string& cell : row) {
    const bool quoted = cell.find_first_of(",\"") != cell.npos || cell.ends_with(' ');
    if (quoted) line += '"';
    for (const char c : cell) line.append(c == '"' ? 2 : 1, c);
    line += quoted ? "\"," : ",";
  }
  line.pop_back();
  return line;
}

Error unknown_word(const std::string& cell, const char* what) {
  return {Code::usage, "\"" + cell.substr(0, kNameBytesMax) + "\" is no " + what};
}

Result<uint32_t> number_in_cell(const std::string& cell) {
  uint32_t number = kNobodyUid;
  const auto [end, error] = std::from_chars(cell.data(), cell.data() + cell.size(), number);
  if (cell.empty() || (error == std::errc() && end == cell.data() + cell.size())) return number;
  return unknown_word(cell, "number of a user or a group");
}

Result<std::vector<uint32_t>> numbers_in_cell(const std::string& cell) {
  std::vector<uint32_t> numbers;
  for (const std::string& word : words_in_cell(cell)) {
    DFS_VALUE(const uint32_t number, number_in_cell(word));
    numbers.push_back(number);
  }
  return numbers;
}

Result<PeopleRecord> record_in_row(const SheetRow& row) {
  if (row.size() != kPeopleCells) return Error{Code::usage, "it does not have 10 cells"};
  const auto kind = std::ranges::find(kKindWords, row[kKindCell]);
  if (kind == kKindWords.end()) return unknown_word(row[kKindCell], "kind of row");
  PeopleRecord record{static_cast<RecordKind>(kind - kKindWords.begin() + 1), row[kNameCell]};
  DFS_VALUE(record.uid, number_in_cell(row[kUidCell]));
  DFS_VALUE(record.gid, number_in_cell(row[kGidCell]));
  const std::string& role = row[kRoleCell];
  if (role == "admin") record.role = dfs::Role::admin;
  if (role != "admin" && role != "user" && !role.empty()) return unknown_word(role, "role");
  for (const std::string& word : words_in_cell(row[kStateCell])) {
    const auto* const state =
        std::ranges::find_if(kStateWords, [&](const auto& each) { return each.first == word; });
    if (state == std::end(kStateWords)) return unknown_word(word, "state");
    record.*state->second = true;
  }
  record.source = row[kSourceCell];
  DFS_VALUE(record.groups, numbers_in_cell(row[kGroupsCell]));
  DFS_VALUE(record.outside_groups, numbers_in_cell(row[kOutsideGroupsCell]));
  for (const std::string& text : words_in_cell(row[kIdsCell], '|')) {
    DFS_VALUE(std::string id, unescaped_id(text));
    record.ids.push_back(std::move(id));
  }
  if (const char* why = record.invalid()) return Error{Code::usage, why};
  return record;
}

// What no other record may have.
std::vector<std::string> unique_parts(const PeopleRecord& record) {
  const std::string side = record.is_of_user() ? "user " : "group ";
  std::vector<std::string> parts = {record.is_of_user() ? "uid " + std::to_string(record.uid)
                                                        : "gid " + std::to_string(record.gid)};
  if (record.kind != RecordKind::user && record.kind != RecordKind::group) return parts;
  parts.push_back(side + (record.is_of_user() ? record.name : folded_name(record.name)));
  for (const std::string& id : record.ids) parts.push_back(side + "id " + id);
  return parts;
}

PeopleFile people_in(const Sheet& sheet) {
  PeopleFile file;
  std::vector<std::pair<size_t, PeopleRecord>> found;
  std::map<std::string, size_t> first_rows;
  for (size_t row = 2; row <= sheet.rows.size(); ++row) {
    if (sheet.rows[row - 1].empty()) continue;
    Result<PeopleRecord> record = record_in_row(sheet.rows[row - 1]);
    for (const std::string& part : record ? unique_parts(*record) : std::vector<std::string>()) {
      const auto [first, is_new] = first_rows.emplace(part, row);
      if (is_new) continue;
      record = Error{Code::usage, "row " + std::to_string(first->second) + " has " + part + " too"};
    }
    if (record) found.emplace_back(row, std::move(*record));
    if (!record) file.problems.push_back({row, record.error().text});
  }
  if (sheet.open_quote) file.problems.push_back({sheet.rows.size() + 1, "a quote never closes"});
  std::stable_partition(found.begin(), found.end(),
                        [](const auto& each) { return !each.second.is_of_user(); });
  for (auto& [row, record] : found) {
    file.rows.push_back(row);
    file.records.push_back(std::move(record));
  }
  return file;
}

}  // namespace

std::string people_file_text(const std::vector<PeopleRecord>& records) {
  std::string text = line_of_cells(kPeopleHeader);
  for (const PeopleRecord& record : records) text += "\n" + line_of_cells(row_of_record(record));
  return text;
}

std::optional<PeopleFile> read_people_file(std::string_view bytes) {
  const Result<std::string> text = sheet_text(bytes);
  if (!text) return std::nullopt;
  // A spreadsheet may have saved the file again, with another separator.
  for (const char separator : {',', ';', '\t'}) {
    const Sheet top = parse_sheet(text->substr(0, text->find('\n')), separator);
    if (top.rows.size() != 1 || top.rows.front() != kPeopleHeader) continue;
    return people_in(parse_sheet(*text, separator));
  }
  return std::nullopt;
}

}  // namespace dfs::cli
