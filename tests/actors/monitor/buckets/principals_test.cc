// The heads bind the names in a policy to ids.
#include "messages/doors/principals.h"

#include <doctest/doctest.h>

#include "actors/accounts/machine/rows.h"
#include "actors/monitor/tree/former_homes.h"
#include "actors/monitor/tree/policy_principals.h"
#include "tests/actors/monitor/buckets/bucket_machine.h"

namespace dfs {
namespace {

struct PeopledBucket : BucketMachine {
  explicit PeopledBucket(uint32_t level = kServersLevel) : BucketMachine(level) {
    add_person("Eva", 1001);
    add_person("zoe@example.org", 1002);
    put_lock_row(lock::keys::uid(1003), encode(lock::UidRow{"gone"}));
    lock::UserGroupRow staff;
    staff.name = "Staff";
    staff.gid = 2000;
    put_lock_row(lock::keys::user_group(staff.name), encode(staff));
    put_lock_row(lock::keys::gid(staff.gid), encode(lock::GidRow{staff.name}));
  }
  void put_lock_row(const std::string& key, std::string row) {
    Batch batch;
    batch.put(kLockRows + key, std::move(row));
    REQUIRE(table->write(batch, Durability::later).ok());
  }
  void add_person(const std::string& called, uint32_t uid) {
    lock::UserRow person;
    person.uid = person.gid = uid;
    person.created_ms = time_ms += 1000;
    put_lock_row(lock::keys::uid(uid), encode(lock::UidRow{called}));
    put_lock_row(lock::keys::user(called), encode(person));
  }

  void rename_person(uint32_t uid, const std::string& called) {
    Batch of_lock;
    of_lock.put(lock::keys::uid(uid), encode(lock::UidRow{called}));
    Batch batch;
    REQUIRE(keep_former_names(*table, of_lock, batch).ok());
    REQUIRE(table->write(batch, Durability::later).ok());
    add_person(called, uid);
  }
  std::string name_in_keys(uint32_t uid, const std::string& called) {
    const auto bound = must(decode<BoundPrincipals>(documents().at(document::kPrincipals)));
    return bound.name_in_keys(uid, called).value_or("none");
  }

  static std::string naming(const std::string& principal, const std::string& effect = "Deny") {
    return R"({"Statement":{"Effect":")" + effect + R"(","Principal":{"AWS":[")" + principal +
           "\"]}}}";
  }
  Code set_policy(const std::string& text) {
    return ask(ChangeBucket{bucket, BucketAction::set_documents, {}, {{document::kPolicy, text}}})
        .code();
  }
  BucketDocuments documents() {
    Rows rows(*table);
    return must(find_bucket(rows, bucket, superuser())).documents;
  }
  // 0: nobody.
  uint32_t bound_id(const std::string& principal) {
    const auto bound = must(decode<BoundPrincipals>(documents().at(document::kPrincipals)));
    return bound.id_of(*principal_in(principal)).value_or(0);
  }
};

}  // namespace

TEST_SUITE("monitor") {
  TEST_CASE("principals: each form and each letter case finds the id") {
    PeopledBucket s3;
    const std::map<std::string, uint32_t> ids = {{"Eva", 1001},
                                                 {"eVA", 1001},
                                                 {"1001", 1001},
                                                 {"arn:aws:iam::eva:root", 1001},
                                                 {"arn:aws:iam::1003:root", 1003},
                                                 {"arn:aws:iam::7:user/Zoe@Example.org", 1002},
                                                 {"arn:aws:iam:::group/STAFF", 2000},
                                                 {"arn:aws:iam:::group/2000", 2000},
                                                 {"arn:aws:iam:::group/eva", 1001}};
    for (const auto& each : ids) {
      INFO(each.first);
      REQUIRE(s3.set_policy(s3.naming(each.first)) == Code::ok);
      CHECK(s3.bound_id(each.first) == each.second);
    }
    REQUIRE(s3.set_policy("") == Code::ok);
    CHECK(s3.documents().empty());
  }

  TEST_CASE("principals: a name that means nobody or several is refused") {
    PeopledBucket s3;
    s3.add_person("EVA", 1004);
    s3.add_person("1002", 1005);
    for (const char* name : {"gone", "4711", "2000", "staff", "eva", "1002",
                             "arn:aws:iam:::group/crew", "arn:aws:iam::4711:root"}) {
      for (const char* effect : {"Allow", "Deny"}) {
        CHECK_MESSAGE(s3.set_policy(s3.naming(name, effect)) == Code::invalid, name);
      }
    }
    CHECK(s3.set_policy(
              R"({"Statement":[{"Condition":{"StringNotEquals":{"AWS:UserName":"gone"}}}]})") ==
          Code::invalid);
    CHECK(s3.documents().empty());
    REQUIRE(s3.set_policy(s3.naming("EVA")) == Code::ok);
    CHECK(s3.bound_id("EVA") == 1004);
    REQUIRE(s3.set_policy(s3.naming("arn:aws:iam::1002:root")) == Code::ok);
    CHECK(s3.bound_id("arn:aws:iam::1002:root") == 1002);
    const std::string foreign = "arn:aws:iam::elsewhere:root";
    CHECK(s3.set_policy(s3.naming(foreign, "Deny")) == Code::invalid);
    REQUIRE(s3.set_policy(s3.naming(foreign, "Allow")) == Code::ok);
    CHECK(s3.bound_id(foreign) == 0);
    const BucketDocuments forged = {{document::kPrincipals, encode(BoundPrincipals())}};
    CHECK(!s3.ask(ChangeBucket{s3.bucket, BucketAction::set_documents, {}, forged}));
  }

  TEST_CASE("principals: the upgrade binds a stored policy, once") {
    PeopledBucket s3(kServersLevel - 1);
    const std::string policy =
        R"({"Statement":[{"Effect":"Allow","Principal":{"AWS":["Eva","gone"]}},)"
        R"({"Effect":"Deny","Condition":{"StringEquals":{"aws:username":"Zoe@example.org"}}}]})";
    REQUIRE(s3.set_policy(policy) == Code::ok);
    CHECK(s3.documents() == BucketDocuments{{document::kPolicy, policy}});
    s3.raise_level(kServersLevel);
    s3.add_person("gone", 1006);
    s3.add_person("Eva", 1007);
    s3.raise_level(kServersLevel + 1);
    s3.must(
        s3.ask(ChangeBucket{s3.bucket, BucketAction::set_documents, {}, {{document::kCors, "x"}}}));
    CHECK(s3.bound_id("Eva") == 1001);
    CHECK(s3.bound_id("Zoe@example.org") == 1002);
    CHECK(s3.bound_id("gone") == 0);
    CHECK(s3.documents().at(document::kPolicy) == policy);
  }

  TEST_CASE("principals: the keys under a name stay those of a renamed user") {
    PeopledBucket s3;
    const std::string homes = R"({"Statement":{"Resource":"bucket/${aws:username}/*"}})";
    REQUIRE(s3.set_policy(homes) == Code::ok);
    s3.rename_person(1001, "evi");
    s3.rename_person(1001, "eve");
    CHECK(s3.name_in_keys(1001, "eve") == "Eva");
    CHECK(s3.name_in_keys(1002, "zoe@example.org") == "zoe@example.org");
    uint32_t uid = 1004;
    for (const char* taken : {"Eva", "gone"}) {
      s3.add_person(taken, ++uid);
      s3.rename_person(uid, std::string("later-") + taken);
      CHECK_MESSAGE(s3.name_in_keys(uid, "later") == "none", taken);
    }
    CHECK(s3.name_in_keys(1009, "Eva") == "none");
    REQUIRE(s3.set_policy(homes) == Code::ok);
    CHECK(s3.name_in_keys(1001, "eve") == "eve");

    BoundPrincipals many;
    for (uid = 1; uid <= kKeptNamesMax; ++uid) many.note_rename(uid, std::to_string(uid));
    CHECK(many.name_in_keys(0, "ada") == "ada");
    many.note_rename(uid, "one more");
    CHECK(many.kept_names.size() == kKeptNamesMax);
    CHECK(many.name_in_keys(1, "new") == "1");
    CHECK(!many.name_in_keys(0, "ada"));
  }

  TEST_CASE("principals: other names replace only principals") {
    const auto text = [](const std::string& principal, const std::string& name) {
      return R"({"Id":"eva","Statement":[{"NotPrincipal":{"AWS":[")" + principal +
             R"(","ada"]},"Condition":{"StringLike":{"aws:username":[")" + name +
             R"(","eva*"],"aws:Referer":"eva"}}}]})";
    };
    const Principal renamed{PrincipalKind::user, "evi"};
    CHECK(with_principals(text("eva", "eva"), {{"arn:aws:iam:::user/eva", renamed}}) ==
          text("arn:aws:iam:::user/evi", "evi"));
    CHECK(mentions_in("{no JSON").empty());
  }
}

}  // namespace dfs
