#include "actors/client/trees/access_lists.h"

#include <doctest/doctest.h>

namespace dfs::trees {

TEST_SUITE("client") {
  TEST_CASE("a user is added to an access list, and removed without a trace") {
    const AccessList shared = with_user({}, 0640, 1001, 6);
    CHECK(bad_acl(shared) == nullptr);
    CHECK(rights_of_user(shared, 1001) == 6u);
    CHECK_FALSE(rights_of_user(shared, 1002).has_value());
    const AccessList plain{{AclTag::owner, 0, 6}, {AclTag::owning_group, 0, 4}, {AclTag::others}};
    CHECK(with_user(shared, 0660, 1001, std::nullopt) == plain);
  }

  TEST_CASE("a wider mask for one user gives the others nothing") {
    const AccessList narrowed{{AclTag::owner, 0, 6},
                              {AclTag::user, 1001, 6},
                              {AclTag::owning_group, 0, 6},
                              {AclTag::mask, 0, 4},
                              {AclTag::others}};
    const AccessList list = with_user(narrowed, 0640, 1002, 6);
    CHECK(rights_of_user(list, 1001) == 4u);
    CHECK(rights_of_user(list, 1002) == 6u);
    CHECK(bits_of_list(list) == 030);
  }
}

}  // namespace dfs::trees
