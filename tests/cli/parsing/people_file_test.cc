#include "cli/parsing/people_file.h"

#include <doctest/doctest.h>

namespace dfs::cli {

TEST_SUITE("cli") {
  TEST_CASE("an export comes back as it was, with its groups first") {
    PeopleRecord user{RecordKind::user, "jürgen", 1001, 100, dfs::Role::admin, true, true};
    user.source = kOidcSource;
    user.ids = {"https://id.example a|b%,\"c\"\n "};
    user.groups = {7};
    user.outside_groups = {100, 8};
    PeopleRecord group{RecordKind::group, "R&D \"1\"", kNobodyUid, 100};
    group.outside_gid = true;
    group.ids = {"ldap 1", "ldap-dn cn=a,dc=b"};
    const auto file = read_people_file(people_file_text({user, group}) + "\r\n");
    REQUIRE(file.has_value());
    CHECK(file->problems.empty());
    CHECK(file->rows == std::vector<size_t>{3, 2});
    CHECK(to_json(file->records.at(0)) == to_json(group));
    CHECK(to_json(file->records.at(1)) == to_json(user));
    CHECK_FALSE(read_people_file("name,uid,source\nada,1,x\n").has_value());
  }

  TEST_CASE("each bad row of an export is named") {
    const std::string top = people_file_text({}) + "\nuser,ada,1,1,user,,,,,\n";
    for (const char* row :
         {"user,eva,1,2,user,,,,,", "user,ada,2,2,user,,,,,", "person,eva,2,2,user,,,,,",
          "user,eva,x,2,user,,,,,", "user,eva,,2,user,,,,,", "user,eva,2,2,boss,,,,,",
          "user,eva,2,2,user,away,,,,", "user,eva,2,2,user,,nis,,,", "user,eva,2,2,user,,,staff,,",
          "user,eva,2,2,user,,,,,ldap 1", "user,eva,2,2,user,,ldap,,,%4", "user,12,2,2,user,,,,,",
          "group,a:b,,2,,,,,,", "user,eva,2,2", "user,\"eva"}) {
      CAPTURE(row);
      const auto file = read_people_file(top + row);
      REQUIRE(file->problems.size() == 1);
      CHECK(file->problems.front().row == 3);
    }
  }
}

}  // namespace dfs::cli
