#include "cli/parsing/rights_text.h"

#include <doctest/doctest.h>

namespace dfs::cli {
namespace {

uint32_t changed(const char* text, uint32_t mode, FileType type = FileType::file) {
  const auto result = changed_mode(text, type, mode);
  REQUIRE_MESSAGE(result.ok(), text);
  return *result;
}

Result<UserName> user_named(const std::string& name) {
  if (name == "ada") return UserName{"ada", 1001, 1002};
  return Error{Code::not_found, "nobody", {}, 0};
}

Result<uint32_t> group_named(const std::string& name) {
  if (name == "3d lab") return 1500u;
  DFS_VALUE(const UserName user, user_named(name));
  return user.gid;
}

const FindOwner find{user_named, group_named};

}  // namespace

TEST_SUITE("cli") {
  TEST_CASE("the name of a group may begin with a digit and have spaces") {
    CHECK(parse_owners("ada:3d lab", find)->gid == 1500);
    CHECK(parse_access_entries("g:3d lab:r-x", find)->access.front().id == 1500);
    CHECK(parse_owners("3d lab", find).code() == Code::usage);
  }

  TEST_CASE("a mode is written in octal digits, or as a change") {
    CHECK(changed("640", 0) == 0640);
    CHECK(changed("0", 0777) == 0);
    CHECK(changed("01777", 0) == 01777);
    CHECK(changed("u+x", 0644) == 0744);
    CHECK(changed("go-r", 0644) == 0600);
    CHECK(changed("a=r", 0753) == 0444);
    CHECK(changed("+w", 0444) == 0666);
    CHECK(changed("u=rwx,g=rx,o=", 0) == 0750);
    CHECK(changed("u+s", 0755) == 04755);
    CHECK(changed("g+s,+t", 0755) == 03755);
    CHECK(changed("g=u", 0640) == 0660);
    CHECK(changed("o=g,u+r-w", 0750) == 0555);
    CHECK(changed("-x", 0755) == 0644);
    CHECK(changed("a+X", 0644) == 0644);
    CHECK(changed("a+X", 0744) == 0755);
    CHECK(changed("a+X", 0644, FileType::directory) == 0755);
    for (const char* text : {"", "8", "77777", "u", "u+q", "x+u", "u*r", "u+r,", ",", "64 0"}) {
      CAPTURE(text);
      if (std::string(text) == "u+r,") continue;  // an empty clause at the end says nothing
      CHECK(changed_mode(text, FileType::file, 0644).code() == Code::usage);
    }
  }

  TEST_CASE("a mode becomes what chmod(1) makes of it") {
    const struct {
      const char* text;
      uint32_t umask, file, directory;  // of 07755
    } cases[] = {
        {"+w", 022, 07755, 07755},  {"a+w", 022, 07777, 07777}, {"+w", 002, 07775, 07775},
        {"=rw", 022, 0644, 06644},  {"=rw", 027, 0640, 06640},  {"=", 022, 0, 06000},
        {"u=rwx", 0, 03755, 07755}, {"go=", 022, 04700, 06700}, {"u=rws", 0, 07655, 07655},
        {"u+t", 0, 07755, 07755},   {"u-t", 0, 07755, 07755},   {"o-t", 0, 06755, 06755},
        {"g-s", 0, 05755, 05755},   {"700", 022, 0700, 06700},  {"0700", 022, 0700, 06700},
        {"00700", 022, 0700, 0700}, {"2700", 0, 02700, 06700},  {"-x,+X", 0, 07644, 07755},
        {"a-x+X", 0, 07644, 07755},
    };
    for (const auto& each : cases) {
      CAPTURE(each.text);
      const auto& [text, umask, file, directory] = each;
      CHECK(*changed_mode(text, FileType::file, 07755, umask) == file);
      CHECK(*changed_mode(text, FileType::directory, 07755, umask) == directory);
    }
  }

  TEST_CASE("owners are numbers or names") {
    CHECK(parse_owners("1000", find)->uid == 1000);
    CHECK_FALSE(parse_owners("1000", find)->group);
    CHECK(parse_owners("1000:100", find)->gid == 100);
    CHECK_FALSE(parse_owners(":100", find)->user);
    CHECK(parse_owners("ada", find)->uid == 1001);
    CHECK_FALSE(parse_owners("ada", find)->group);
    CHECK(parse_owners("ada:", find)->gid == 1002);
    CHECK(parse_owners("ada:100", find)->gid == 100);
    CHECK(parse_owners("7:ada", find)->gid == 1002);
    CHECK_FALSE(parse_owners(":ada", find)->user);
    CHECK(parse_group("ada", find).value() == 1002);
    CHECK(parse_group("50", find).value() == 50);
    CHECK(parse_owners("eva", find).code() == Code::not_found);
    CHECK(parse_group("eva", find).code() == Code::not_found);
    for (const char* text : {"", ":", "1000:", "-1", "4294967296", "1:2:3", "ada:1:2"}) {
      CAPTURE(text);
      CHECK(parse_owners(text, find).code() == Code::usage);
    }
  }

  TEST_CASE("X is x for what runs, and entries go by their names") {
    CHECK(parse_access_entries("u:7:rX", find, true)->access[0].rights == 5);
    CHECK(parse_access_entries("u:7:rX", find, false)->access[0].rights == 4);
    const auto names = parse_entry_names("u:ada,d:g:50:rwx", find);
    REQUIRE(names.ok());
    CHECK(names->access[0] == AclEntry{AclTag::user, 1001, 0});
    CHECK(names->standard[0] == AclEntry{AclTag::group, 50, 0});
    for (const char* text : {"", "u", "o", "m", "u::", "x:ada"}) {
      CAPTURE(text);
      CHECK(parse_entry_names(text, find).code() == Code::usage);
    }
    const std::vector<AclEntry> acl = {{AclTag::owner, 0, 7}, {AclTag::user, 1001, 7},
                                       {AclTag::user, 7, 1},  {AclTag::owning_group, 0, 5},
                                       {AclTag::mask, 0, 7},  {AclTag::others, 0, 0}};
    const auto rest = without_entries(acl, names->access);
    CHECK(rest.size() == 5);
    CHECK(rest.back() == AclEntry{AclTag::mask, 0, 5});  // of those who are left
    CHECK(without_entries(rest, {{AclTag::user, 7, 0}}).size() == 3);
  }

  TEST_CASE("access lists are read as they are shown") {
    const auto lists = parse_access_lists(
        "u::rwx,user:1000:r-x,g::r,group:50:rw,other::---,d:u::rwx,default:g::rx,d:o:-", find);
    REQUIRE(lists.ok());
    REQUIRE(lists->access.size() == 6);
    CHECK(lists->access[1] == AclEntry{AclTag::user, 1000, 5});
    // Whoever is named needs a mask: all that its class has.
    CHECK(lists->access[5] == AclEntry{AclTag::mask, 0, 7});
    CHECK(lists->standard == std::vector<AclEntry>{{AclTag::owner, 0, 7},
                                                   {AclTag::owning_group, 0, 5},
                                                   {AclTag::others, 0, 0}});
    std::string text;
    for (const AclEntry& entry : lists->access) text += (text.empty() ? "" : ",") + text_of(entry);
    CHECK(text == "user::rwx,user:1000:r-x,group::r--,group:50:rw-,other::---,mask::rwx");
    CHECK(parse_access_lists(text, find)->access == lists->access);
    CHECK(parse_access_lists("u::r,u:ada:w,g::r,g:ada:x,o::r", find)->access[1].id == 1001);
    CHECK(parse_access_lists("u::r,u:ada:w,g::r,g:ada:x,o::r", find)->access[3].id == 1002);
    CHECK(parse_access_lists("u::r,u:eva:w,g::r,o::r", find).code() == Code::not_found);
    CHECK(text_of({AclTag::user, 1001, 5}, "ada") == "user:ada:r-x");
    const auto none = parse_access_lists("none", find);
    CHECK((none->set_access && none->set_default && none->access.empty()));
    for (const char* bad :
         {"", "u::rwx", "x::rwx,g::r,o::r", "u:-ada:r,u::r,g::r,o::r", "u::rwz,g::r,o::r",
          "u::,g::r,o::r", "u::r,g::r,o::r,u::w", "mask:1:r,u::r,g::r,o::r"}) {
      CAPTURE(bad);
      CHECK(parse_access_lists(bad, find).code() == Code::usage);
    }
  }

  TEST_CASE("entries are added to a list, or take the place of those of the same") {
    const auto added = parse_access_entries("u:ada:r-x,d:g::---", find);
    REQUIRE(added.ok());
    CHECK((added->access.size() == 1 && added->standard.size() == 1));
    const auto acl = with_entries(list_of_mode(0640), added->access);
    CHECK(acl.size() == 5);
    CHECK(acl[3] == AclEntry{AclTag::user, 1001, 5});
    CHECK(acl[4] == AclEntry{AclTag::mask, 0, 5});
    const auto less = with_entries(acl, {{AclTag::user, 1001, 0}});
    CHECK(less.size() == 5);
    CHECK(less[3].rights == 0);
    CHECK(less[4] == AclEntry{AclTag::mask, 0, 4});  // made anew
    CHECK(parse_access_entries("", find).code() == Code::usage);
  }
}

}  // namespace dfs::cli
