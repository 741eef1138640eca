#include "actors/client/sheets/user_sheet.h"

#include <algorithm>
#include <charconv>
#include <map>
#include <set>

#include "actors/client/sheets/sheet.h"
#include "messages/teams/groups.h"
#include "messages/utf8.h"

namespace dfs {

namespace {

enum class SheetColumn : uint8_t { other, user, mail, name, role, admin, groups, uid, password };

// Only the letters count: "E-Mail", "User name", "# user".
SheetColumn column_with(const std::string& title) {
  using enum SheetColumn;
  static const std::map<std::string, SheetColumn> kTitles = {
      {"user", user},         {"username", user},         {"login", user},
      {"loginname", user},    {"account", user},          {"email", mail},
      {"mail", mail},         {"emailaddress", mail},     {"name", name},
      {"role", role},         {"admin", admin},           {"administrator", admin},
      {"groups", groups},     {"group", groups},          {"uid", uid},
      {"password", password}, {"firstpassword", password}};
  std::string word = folded_name(title);
  std::erase_if(word, [](char c) { return c < 'a' || c > 'z'; });
  const auto found = kTitles.find(word);
  return found == kTitles.end() ? other : found->second;
}

// How many of our columns the row names; 0 if none of them has the users.
size_t header_score(const SheetRow& row) {
  std::set<SheetColumn> named;
  for (const std::string& cell : row) {
    // With the wrong separator, a whole line or a user's address could pass for a title.
    if (cell.find_first_of(",;|\t@") == cell.npos) named.insert(column_with(cell));
  }
  named.erase(SheetColumn::other);
  return !named.empty() && *named.begin() <= SheetColumn::name ? named.size() : 0;
}

struct HeadedSheet {
  Sheet sheet;
  size_t header = 0;
};

Result<HeadedSheet> find_header(const std::string& text) {
  HeadedSheet best;
  size_t best_score = 0;
  for (const char separator : {',', ';', '\t', '|'}) {
    Sheet sheet = parse_sheet(text, separator);
    std::optional<size_t> header;
    for (size_t row = 0; row < sheet.rows.size() && row <= kTitleRowsMax; ++row) {
      const size_t score = header_score(sheet.rows[row]);
      if (score <= best_score) continue;
      best_score = score;
      header = row;
    }
    if (header) best = {std::move(sheet), *header};
  }
  if (best_score == 0) {
    return Error{Code::usage,
                 "no row near the top is a header; give the column of the log-in names the title "
                 "user or email, as in: user,role,groups"};
  }
  if (!best.sheet.open_quote) return best;
  return Error{Code::usage, "row " + std::to_string(best.sheet.rows.size() + 1) +
                                " opens a quote (\") that never closes"};
}

Result<void> bad_cell(const std::string& cell, const std::string& why) {
  return {Code::usage, "\"" + cell.substr(0, kNameBytesMax) + "\": " + why};
}

bool is_word_of(const std::string& cell, std::initializer_list<std::string_view> words) {
  return std::ranges::contains(words, folded_name(cell));
}

bool is_formula_error(const std::string& cell) {
  return is_word_of(cell, {"#n/a", "#ref!", "#value!", "#name?", "#div/0!", "#num!", "#null!"});
}

Result<void> read_role(ImportedUser& user, const std::string& cell, SheetColumn column) {
  const bool asks = column == SheetColumn::admin;
  const bool admin = asks ? is_word_of(cell, {"yes", "y", "true", "1", "x"})
                          : is_word_of(cell, {"admin", "administrator"});
  if (!admin &&
      !(asks ? is_word_of(cell, {"no", "n", "false", "0"}) : is_word_of(cell, {"user"}))) {
    return bad_cell(cell, asks ? "write yes or no for admin" : "the role is not user or admin");
  }
  const Role role = admin ? Role::admin : Role::user;
  if (user.role.value_or(role) != role) return bad_cell(cell, "role and admin say the opposite");
  user.role = role;
  return {};
}

Result<void> read_groups(ImportedUser& user, std::string_view cell) {
  while (!cell.empty()) {
    const size_t end = std::min(cell.find_first_of(",;|\n"), cell.size());
    const std::string group = trimmed_cell(cell.substr(0, end));
    cell.remove_prefix(std::min(end + 1, cell.size()));
    if (group.empty()) continue;
    if (const char* why = bad_group(group)) return bad_cell(group, why);
    user.groups.push_back(group);
  }
  return {};
}

Result<void> read_cell(ImportedUser& user, const std::string& whole, SheetColumn column) {
  const std::string cell = trimmed_cell(whole);
  if (cell.empty() || column == SheetColumn::other) return {};
  if (!is_utf8(cell)) return {Code::usage, "a cell is not UTF-8; save the file as \"CSV UTF-8\""};
  if (is_formula_error(cell)) return bad_cell(cell, "a formula of the spreadsheet has failed");
  if (column == SheetColumn::groups) return read_groups(user, cell);
  if (column == SheetColumn::password) {
    if (const char* why = bad_password(whole)) return {Code::usage, why};
    user.password = whole;
  } else if (column == SheetColumn::uid) {
    // Some programs write 1001.0. But 1.000 may mean a thousand.
    const char* const last = cell.data() + cell.size() - (cell.ends_with(".0") ? 2 : 0);
    const auto [end, error] = std::from_chars(cell.data(), last, user.uid);
    const bool whole_number = error == std::errc() && end == last;
    if (!whole_number || user.uid == kNobodyUid || user.uid == UINT32_MAX) {
      return bad_cell(cell, "a uid has only digits, is below 4294967295 and is not 65534");
    }
  } else if (column == SheetColumn::user) {
    if (const char* why = bad_user(cell)) return bad_cell(cell, why);
    if (is_word_of(cell, {"total", "totals", "subtotal", "sum"})) {
      return bad_cell(cell, "this looks like a row of sums; delete it, or use: dfsctl user add");
    }
    user.user = cell;
  } else {
    return read_role(user, cell, column);
  }
  return {};
}

bool is_blank(const SheetRow& row) {
  return std::ranges::all_of(row, [](const std::string& c) { return trimmed_cell(c).empty(); });
}

// An empty row, a comment, or the header again.
bool has_no_user(const SheetRow& row, const SheetRow& header) {
  return is_blank(row) || row.front().starts_with("# ") || row == header;
}

// Whether the column "name" could have log-in names, and not only full names.
bool has_log_in_names(const HeadedSheet& file, size_t column) {
  const std::vector<SheetRow>& rows = file.sheet.rows;
  for (size_t row = file.header + 1; row < rows.size(); ++row) {
    if (has_no_user(rows[row], rows[file.header])) continue;
    if (column >= rows[row].size() || bad_user(trimmed_cell(rows[row][column]))) return false;
  }
  return true;
}

// Exactly one of the columns is `user`, and none is `mail` or `name`.
Result<std::vector<SheetColumn>> sheet_columns(const HeadedSheet& file) {
  using enum SheetColumn;
  std::vector<SheetColumn> columns;
  for (const std::string& title : file.sheet.rows[file.header]) {
    columns.push_back(column_with(title));
  }
  const auto count = [&](SheetColumn column) { return std::ranges::count(columns, column); };
  const SheetColumn users = count(user) > 0 ? user : count(mail) > 0 ? mail : name;
  const auto names = static_cast<size_t>(std::ranges::find(columns, name) - columns.begin());
  if (users == mail && names < columns.size() && has_log_in_names(file, names)) {
    return Error{Code::usage,
                 "both name and email could be the log-in name; give one of these columns the "
                 "title user"};
  }
  for (SheetColumn& column : columns) {
    if (column != other && column <= name) column = column == users ? user : other;
  }
  for (size_t at = 0; at < columns.size(); ++at) {
    if (columns[at] == other || columns[at] == groups || count(columns[at]) == 1) continue;
    return Error{Code::usage, "the column " + trimmed_cell(file.sheet.rows[file.header][at]) +
                                  " is there twice; remove or rename one"};
  }
  return columns;
}

Result<ImportedUser> read_row(const SheetRow& row, const SheetRow& header,
                              const std::vector<SheetColumn>& columns) {
  size_t titled = header.size();
  while (trimmed_cell(header[titled - 1]).empty()) --titled;
  ImportedUser user;
  for (size_t at = 0; at < row.size(); ++at) {
    if (at < titled) {
      DFS_CHECK(read_cell(user, row[at], columns[at]));
    } else if (!trimmed_cell(row[at]).empty()) {
      return Error{Code::usage,
                   "it has more cells than the header; put quotes around a list of groups"};
    }
  }
  if (user.user.empty()) return Error{Code::usage, "the name of the user is missing"};
  return user;
}

}  // namespace

Result<UserSheet> read_user_sheet(std::string_view bytes) {
  DFS_VALUE(const std::string text, sheet_text(bytes));
  DFS_VALUE(const HeadedSheet file, find_header(text));
  DFS_VALUE(const std::vector<SheetColumn> columns, sheet_columns(file));
  const std::vector<SheetRow>& rows = file.sheet.rows;
  const SheetRow& header = rows[file.header];
  UserSheet read;
  for (size_t at = 0; at < columns.size(); ++at) {
    const std::string title = trimmed_cell(header[at]);
    if (columns[at] == SheetColumn::other && !title.empty()) read.ignored.push_back(title);
  }
  for (size_t row = file.header + 1; row < rows.size(); ++row) {
    if (has_no_user(rows[row], header)) continue;
    Result<ImportedUser> user = read_row(rows[row], header, columns);
    if (!user) {
      read.problems.push_back({row + 1, user.error().text});
      continue;
    }
    user->row = row + 1;
    read.users.push_back(std::move(*user));
  }
  if (!read.users.empty() || !read.problems.empty()) return read;
  return Error{Code::usage, "the file has a header, but no user"};
}

}  // namespace dfs
