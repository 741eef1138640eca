#include "cli/views/user_directory.h"

#include <doctest/doctest.h>

#include <vector>

namespace dfs::cli {

TEST_SUITE("cli") {
  TEST_CASE("users have names, and groups that of whose own they are, each asked for once") {
    std::vector<uint32_t> asked;
    UserDirectory users([&](const GetUserNames& request) -> Result<UserNames> {
      asked.insert(asked.end(), request.uids.begin(), request.uids.end());
      UserNames found;
      if (request.uids == std::vector<uint32_t>{1001}) found.names = {{"ada", 1001, 1001}};
      if (request.uids == std::vector<uint32_t>{1002}) found.names = {{"ben", 1002, 50}};
      return found;
    });
    CHECK(users.user(1001) == "ada");
    CHECK(users.group(1001) == "ada");
    CHECK(users.user(1002) == "ben");
    CHECK(users.group(1002) == "1002");
    CHECK(users.user(7) == "7");
    CHECK(users.user(7) == "7");
    CHECK(asked == std::vector<uint32_t>{1001, 1002, 7});
  }

  TEST_CASE("where nobody tells names there are numbers, after one question") {
    int asked = 0;
    UserDirectory users([&](const GetUserNames&) -> Result<UserNames> {
      ++asked;
      return Error{Code::login_needed, "who are you?", {}, 0};
    });
    CHECK(users.user(1001) == "1001");
    CHECK(users.group(1002) == "1002");
    CHECK(asked == 1);
    CHECK(users.find("ada").code() == Code::login_needed);
  }

  TEST_CASE("digits mean the user with that name or that uid, and never one of two") {
    const std::vector<UserName> all = {
        {"4711", 2001, 100}, {"1001", 2002, 100}, {"ada", 1001, 1001}};
    UserDirectory users([&](const GetUserNames& request) -> Result<UserNames> {
      UserNames found;
      for (const UserName& user : all) {
        if (request.uids == std::vector{user.uid} || request.users == std::vector{user.user}) {
          found.names.push_back(user);
        }
      }
      return found;
    });
    CHECK(users.meant_uid("4711", 4711).value() == 2001);
    CHECK(users.meant_uid("2001", 2001).value() == 2001);
    CHECK(users.meant_uid("7", 7).value() == 7);
    CHECK(users.meant_uid("1001", 1001).code() == Code::usage);
    CHECK(users.find_group("4711").code() == Code::not_found);  // gid 100 is that of many
  }

  TEST_CASE("a user is found by name, and nobody else") {
    UserDirectory users([](const GetUserNames& request) -> Result<UserNames> {
      UserNames found;
      if (request.users == std::vector<std::string>{"ada"}) found.names = {{"ada", 1001, 1002}};
      if (request.users == std::vector<std::string>{"eva"}) found.names = {{"ada", 1001, 1002}};
      return found;
    });
    CHECK(users.find("ada")->gid == 1002);
    CHECK(users.find("eva").code() == Code::not_found);
    CHECK(users.find("ben").code() == Code::not_found);
  }
}

}  // namespace dfs::cli
