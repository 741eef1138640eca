#include "actors/client/sheets/user_sheet.h"

#include <doctest/doctest.h>

namespace dfs::cli {

namespace {

// The users with their groups, or what is wrong.
std::string sheet_summary(const std::string& bytes) {
  const Result<UserSheet> sheet = read_user_sheet(bytes);
  if (!sheet) return sheet.error().text;
  if (!sheet->problems.empty()) {
    return std::to_string(sheet->problems[0].row) + ": " + sheet->problems[0].text;
  }
  std::string text;
  for (const ImportedUser& user : sheet->users) {
    text += user.user + (user.role == dfs::Role::admin ? "!" : "");
    for (const std::string& group : user.groups) text += "+" + group;
    text += " ";
  }
  return text;
}

std::string widened(const std::string& text, bool big) {
  std::string wide;
  for (const char c : text) wide += big ? std::string{'\0', c} : std::string{c, '\0'};
  return wide;
}

}  // namespace

TEST_SUITE("cli") {
  TEST_CASE("a list of users is read as spreadsheets save it") {
    const std::string plain = "user,role,groups\nada,admin,\"a,b\"\neva,,\n";
    const std::string forms[] = {
        plain,
        "\xef\xbb\xbf" + plain,
        "\xff\xfe" + widened(plain, false),
        "\xfe\xff" + widened(plain, true),
        widened(plain, false),
        "sep=;\r\nUser;Role;Groups\r\nada;ADMIN;a,b\r\n;;\r\neva\r\n",
        "Staff, 12\" disks\r\rgroups\tE-Mail\tAdmin\ra; b\tada\tyes\r\teva\tno",
        "User\n\n,Name,Email,Role,Group,Group\n,Ada L.,ada ,admin,a,b\n# left\n,Eva M.,\u00a0eva"};
    for (const std::string& form : forms) CHECK(sheet_summary(form) == "ada!+a+b eva ");
    CHECK(sheet_summary(std::string(kTitleRowsMax, '\n') + "user\nada") == "ada ");
    CHECK(sheet_summary("#,user,uid\n#1,ada,1001.0") == "ada ");
  }

  TEST_CASE("a list of users that could be misread is refused with its cause") {
    const std::pair<std::string, std::string> files[] = {
        {"ada,admin\n", "no row near the top is a header"},
        {std::string(kTitleRowsMax + 1, '\n') + "user\nada", "no row near the top is a header"},
        {"user\n", "no user"},
        {"PK\3\4", "workbook"},
        {"\xff\xfeu", "damaged UTF-16"},
        {"name,email\nada,ada@example.org", "both name and email"},
        {"user,role,role\nada,user,admin", "role is there twice"},
        {"user,groups\nada,\"a\neva,b\n", "row 2 opens a quote"},
        {"user,groups\n\nada,a,b", "3: it has more cells"},
        {"user,groups\nada,B\xfcro", "2: a cell is not UTF-8"},
        {"user;uid\nada;1.001", "a uid has only digits"},
        {"user,password\nada,short", "shorter than 8"},
        {"user\n#N/A", "a formula"},
        {"user\nada\nTotal", "a row of sums"},
        {"user,role\n,admin", "name of the user is missing"}};
    for (const auto& file : files) {
      const std::string told = sheet_summary(file.first);
      CHECK_MESSAGE(told.find(file.second) != told.npos, told);
    }
  }
}

}  // namespace dfs::cli
