// Each rule of the evaluation of policies. tests/mutants/policy_* break them one by one.
#include <doctest/doctest.h>

#include "actors/gateway/s3/policies/ruling.h"

namespace dfs::gateway::s3 {
namespace {

using Words = std::vector<std::string>;
constexpr uint32_t kAda = 1001;
constexpr uint32_t kEva = 1002;
constexpr uint32_t kStaff = 2000;
constexpr const char* kEverybodyUri = "uri=http://acs.amazonaws.com/groups/global/AllUsers";

// In these texts, ' stands for ".
Result<Policy> policy_with(std::string statements, const BoundPrincipals* bound = nullptr,
                           const std::string& bucket = "box") {
  std::ranges::replace(statements, '\'', '"');
  return Policy::parse(R"({"Statement":[)" + statements + "]}", bucket, bound);
}

// `more` has further fields. Without a principal, an action or a resource there, it names all.
std::string rule_text(const std::string& effect, const std::string& more = {}) {
  std::string text = "{'Effect':'" + effect + "'" + (more.empty() ? "" : "," + more);
  for (const std::string field : {"Principal", "Action", "Resource"}) {
    if (more.find(field + "'") == more.npos) text += ",'" + field + "':'*'";
  }
  return text + "}";
}

Effect effect_on(const std::string& statements, const Attempt& attempt,
                 const BoundPrincipals* bound = nullptr) {
  const Result<Policy> policy = policy_with(statements, bound);
  REQUIRE_MESSAGE(policy, statements);
  return policy->judge(attempt);
}

bool is_met(const std::string& effect, const std::string& condition, const Facts& facts,
            const BoundPrincipals* bound = nullptr) {
  const std::string statement = rule_text(effect, "'Condition':{" + condition + "}");
  return effect_on(statement, {"GetObject", "box/a", {}, facts}, bound) != Effect::none;
}
bool allows_if(const std::string& condition, const Facts& facts) {
  return is_met("Allow", condition, facts);
}
bool denies_if(const std::string& condition, const Facts& facts) {
  return is_met("Deny", condition, facts);
}

Facts facts_in(const Intent& intent) {
  Facts facts;
  add_facts(facts, intent, 0);
  return facts;
}

Attempt read_by(uint32_t uid, const char* name, std::vector<uint32_t> gids = {}) {
  const Facts facts = {{kUserNameFact, name}, {kUserIdFact, std::to_string(uid)}};
  return {"GetObject", "box/a", uid, facts, "", std::move(gids)};
}

// "lends", "own rights" or "refused"
std::string ruling_on(const Actions& actions, const std::string& of_bucket,
                      const std::string& of_key = {}, bool by_owner = false) {
  const Result<Policy> policy = policy_with(of_bucket);
  const Result<Policy> limit = policy_with(of_key, nullptr, "");
  REQUIRE(limit);
  const PoliciesInForce policies{policy, of_key.empty() ? nullptr : &*limit, by_owner};
  const Result<bool> allowed = is_allowed(policies, actions, {"", "box/a"});
  return !allowed ? "refused" : *allowed ? "lends" : "own rights";
}

}  // namespace

TEST_SUITE("gateway") {
  TEST_CASE("policies: a narrowed one allows only what both allow") {
    const Words statements = {"", "{'Effect':'Allow','Action':'*','Resource':'*'}",
                              "{'Effect':'Deny','Action':'*','Resource':'*'}"};
    for (size_t first = 0; first < statements.size(); ++first) {
      for (size_t second = 0; second < statements.size(); ++second) {
        Policy both = *policy_with(statements[first], nullptr, "");
        both.narrow(*policy_with(statements[second], nullptr, ""));
        const Effect effect = both.judge({"GetObject", "box/a"});
        CHECK((effect == Effect::allow) == (first == 1 && second == 1));
        CHECK((effect == Effect::deny) == (first == 2 || second == 2));
      }
    }
  }

  TEST_CASE("policies: a Deny wins wherever it stands, and silence allows nothing") {
    const Attempt read{"GetObject", "box/a"};
    CHECK(effect_on("", read) == Effect::none);
    CHECK(effect_on(rule_text("Allow"), read) == Effect::allow);
    CHECK(effect_on(rule_text("Allow") + "," + rule_text("Deny"), read) == Effect::deny);
    CHECK(effect_on(rule_text("Deny") + "," + rule_text("Allow"), read) == Effect::deny);
  }

  TEST_CASE("policies: a statement needs its action, its resource and all its conditions") {
    const auto applies = [](const std::string& more) {
      const Attempt read{"GetObject", "box/a", {}, {{"aws:referer", "x"}, {"aws:useragent", "y"}}};
      return effect_on(rule_text("Allow", more), read) == Effect::allow;
    };
    for (const char* more :
         {"'Action':'S3:GET*'", "'NotAction':'s3:Put*'", "'Resource':'arn:aws:s3:::box//?'",
          "'NotResource':'arn:aws:s3:::box/b'",
          "'Condition':{'StringEquals':{'aws:Referer':['w','x'],'aws:UserAgent':'y'}}"}) {
      CHECK_MESSAGE(applies(more), more);
    }
    for (const char* more :
         {"'Action':'s3:Get'", "'NotAction':'s3:Get*'", "'Resource':'arn:aws:s3:::box'",
          "'Resource':'arn:aws:s3:::box/A'", "'NotResource':'arn:aws:s3:::box/*'",
          "'Condition':{'StringEquals':{'aws:Referer':'x','aws:UserAgent':'z'}}"}) {
      CHECK_MESSAGE(!applies(more), more);
    }
  }

  TEST_CASE("policies: a name stands for the id that it had when the policy was stored") {
    const BoundPrincipals bound{{{"arn:aws:iam:::user/Eva", std::to_string(kEva)},
                                 {"arn:aws:iam:::group/staff", std::to_string(kStaff)}}};
    const auto is_named = [&](const std::string& who, const Attempt& attempt) {
      return effect_on(rule_text("Deny", who), attempt, &bound) == Effect::deny;
    };
    for (const char* eva : {"'Principal':{'AWS':'arn:aws:iam:::user/Eva'}", "'Principal':'Eva'",
                            "'Condition':{'StringEquals':{'aws:username':'Eva'}}"}) {
      CHECK_MESSAGE(is_named(eva, read_by(kEva, "renamed")), eva);
      CHECK_MESSAGE(!is_named(eva, read_by(kAda, "Eva", {kEva})), eva);
      CHECK_MESSAGE(!is_named(eva, {"GetObject", "box/a"}), eva);
    }
    const std::string staff = "'Principal':{'AWS':'arn:aws:iam:::group/staff'}";
    CHECK(is_named(staff, read_by(kAda, "ada", {kAda, kStaff})));
    CHECK(!is_named(staff, read_by(kStaff, "staff", {kAda})));
    CHECK(!is_named("'Principal':'gone'", read_by(kAda, "gone")));
    CHECK(!is_named("'Condition':{'StringLike':{'aws:username':'gone'}}", read_by(kAda, "gone")));
    CHECK(is_named("'Condition':{'StringLike':{'aws:username':'a*'}}", read_by(kAda, "ada")));
    CHECK(is_named("'NotPrincipal':'Eva'", read_by(kAda, "Eva")));
    CHECK(is_named("'NotPrincipal':'Eva'", {"GetObject", "box/a"}));
    CHECK(!is_named("'NotPrincipal':'Eva'", read_by(kEva, "renamed")));
    CHECK(policy_with(rule_text("Deny", staff))->names_groups());
    CHECK(!policy_with(rule_text("Deny"))->names_groups());
  }

  TEST_CASE("policies: older heads bind no names, so the text and the uid count") {
    const std::string denial = rule_text("Deny", "'Principal':['Eva@Example.org','1001']");
    CHECK(effect_on(denial, read_by(kEva, "eva@example.org")) == Effect::deny);
    CHECK(effect_on(denial, read_by(kAda, "ada")) == Effect::deny);
    CHECK(effect_on(denial, read_by(7, "bob")) == Effect::none);
  }

  TEST_CASE("policies: a variable without a value fits nothing") {
    const std::string homes = rule_text(
        "Allow",
        "'Resource':['arn:aws:s3:::box/${aws:username}*','arn:aws:s3:::box/${aws:userid}']");
    const Facts ada = {{"${aws:username}", "ada"}, {"${aws:userid}", "1001"}};
    CHECK(effect_on(homes, {"GetObject", "box/ada/a", kAda, ada}) == Effect::allow);
    CHECK(effect_on(homes, {"GetObject", "box/1001", kAda, ada}) == Effect::allow);
    CHECK(effect_on(homes, {"GetObject", "box/eva/a", kAda, ada}) == Effect::none);
    CHECK(effect_on(homes, {"GetObject", "box/${aws:username}/a"}) == Effect::none);
    CHECK(policy_with(homes)->has_variable(kUserNameVariable));
    CHECK(!policy_with(rule_text("Allow"))->has_variable(kUserNameVariable));
    const std::string own = "'StringLike':{'s3:prefix':'${aws:username}/*'}";
    CHECK(allows_if(own, {{"s3:prefix", "ada/"}, {"${aws:username}", "ada"}}));
    CHECK(!allows_if(own, {{"s3:prefix", "ada/"}}));
  }

  TEST_CASE("policies: each operator compares in its way") {
    struct Comparison {
      std::string test;
      std::string value;
      Words passing;
      Words failing;
    };
    const std::string before = "2026-04-30T23:59:59.999Z";
    const std::string then = "2026-05-01T00:00:00.000Z";
    const std::string after = "2026-05-01T00:00:00.001Z";
    const Comparison all[] = {
        {"StringEquals", "a*", {"a*"}, {"A*", "ab"}},
        {"StringNotEquals", "a*", {"A*", "ab"}, {"a*"}},
        {"StringEqualsIgnoreCase", "a", {"A"}, {"b"}},
        {"StringNotEqualsIgnoreCase", "a", {"b"}, {"A"}},
        {"StringLike", "a?c*", {"abc", "aécd"}, {"ac", "Abc"}},
        {"StringNotLike", "a*", {"b"}, {"ab"}},
        {"BinaryEquals", "YWI=", {"ab"}, {"YWI="}},
        {"Bool", "True", {"true"}, {"false"}},
        {"IpAddress", "10.1.16.0/20", {"10.1.31.255", "::ffff:10.1.16.1"}, {"10.1.32.0", "x"}},
        {"NotIpAddress", "fd00::/8", {"fe80::1"}, {"fd12::1"}},
        {"NumericEquals", "10", {"010"}, {"9", "11", "x"}},
        {"NumericNotEquals", "10", {"9", "11"}, {"10"}},
        {"NumericLessThan", "10", {"9"}, {"10", "11", "x"}},
        {"NumericLessThanEquals", "10", {"9", "10"}, {"11"}},
        {"NumericGreaterThan", "10", {"11"}, {"9", "10"}},
        {"NumericGreaterThanEquals", "10", {"10", "11"}, {"9"}},
        {"DateEquals", "2026-05-01", {then, "1777593600"}, {before, after}},
        {"DateNotEquals", "1777593600", {before, after}, {then}},
        {"DateLessThan", "2026-05-01T02:00:00+02:00", {before}, {then, after}},
        {"DateLessThanEquals", then, {before, then}, {after}},
        {"DateGreaterThan", then, {after}, {before, then}},
        {"DateGreaterThanEquals", then, {then, after}, {before}},
    };
    for (const Comparison& each : all) {
      const std::string condition = "'" + each.test + "':{'aws:Referer':'" + each.value + "'}";
      INFO(condition);
      for (const std::string& fact : each.passing) {
        CHECK_MESSAGE(allows_if(condition, {{"aws:referer", fact}}), fact);
      }
      for (const std::string& fact : each.failing) {
        CHECK_MESSAGE(!allows_if(condition, {{"aws:referer", fact}}), fact);
      }
      CHECK(allows_if(condition, {}) == (each.test.find("Not") != each.test.npos));
    }
  }

  TEST_CASE("policies: Null and IfExists ask whether the request names the key") {
    const Facts named = {{"s3:prefix", "b"}};
    const Facts by_default = {{"s3:prefix", Fact::by_default("b")}};
    for (const Facts& facts : {Facts(), by_default}) {
      CHECK(allows_if("'StringEqualsIfExists':{'s3:prefix':'a'}", facts));
      CHECK(allows_if("'Null':{'s3:prefix':true}", facts));
      CHECK(!allows_if("'Null':{'s3:prefix':false}", facts));
    }
    CHECK(!allows_if("'StringEqualsIfExists':{'s3:prefix':'a'}", named));
    CHECK(allows_if("'Null':{'s3:prefix':false}", named));
    CHECK(allows_if("'StringEquals':{'s3:prefix':'b'}", by_default));
  }

  TEST_CASE("policies: a set passes by any or by all of its values") {
    const auto keys = [](const std::string& test) {
      return "'" + test + "':{'s3:RequestObjectTagKeys':['a','b']}";
    };
    const Facts listed = facts_in({.tags = Tags{{"a", "1"}, {"b", "2"}}});
    const Facts mixed = facts_in({.tags = Tags{{"a", "1"}, {"c", "3"}}});
    const Facts foreign = facts_in({.tags = Tags{{"c", "3"}}});
    const auto passing = [&](const std::string& effect, const std::string& test) {
      std::string marks;
      for (const Facts& facts : {listed, mixed, foreign, Facts()}) {
        marks += is_met(effect, keys(test), facts) ? '+' : '-';
      }
      return marks;
    };
    for (const char* effect : {"Allow", "Deny"}) {
      CHECK(passing(effect, "ForAnyValue:StringEquals") == "++--");
      CHECK(passing(effect, "ForAllValues:StringEquals") == "+--+");
      CHECK(passing(effect, "ForAnyValue:StringNotEquals") == "-++-");
      CHECK(passing(effect, "ForAllValues:StringNotLike") == "--++");
      CHECK(passing(effect, "ForAnyValue:StringLikeIfExists") == "++-+");
    }
    CHECK(passing("Allow", "StringEquals") == "+---");
    CHECK(passing("Deny", "StringEquals") == "++--");
    CHECK(allows_if("'StringEquals':{'s3:RequestObjectTag/c':'3'}", mixed));
    CHECK(!allows_if("'StringEquals':{'s3:RequestObjectTag/C':'3'}", mixed));
  }

  TEST_CASE("policies: a key that another request of the upload decides on hinders nothing") {
    const std::string more = "'Condition':{'Null':{'s3:if-match':false}}";
    const std::string opposite = "'Condition':{'Null':{'s3:if-match':true}}";
    const Attempt begin{"PutObject", "box/a", {}, {}, "s3:if-*"};
    CHECK(effect_on(rule_text("Allow", more), begin) == Effect::allow);
    CHECK(effect_on(rule_text("Deny", opposite), begin) == Effect::none);
  }

  TEST_CASE("policies: each spelling of a storage class is that class") {
    const auto is = [](const char* name) {
      return std::string("'StringEquals':{'s3:x-amz-storage-class':'") + name + "'}";
    };
    CHECK(denies_if(is("COLD_2"), facts_in({.storage_class = "cold-2"})));
    CHECK(denies_if(is("cold-2"), facts_in({.storage_class = "COLD_2"})));
    CHECK(denies_if("'StringLike':{'s3:x-amz-storage-class':'c?ld*'}",
                    facts_in({.storage_class = "Cold.2"})));
    CHECK(denies_if(is("STANDARD"), facts_in({.storage_class = ""})));
    const Facts without_pool = facts_in({.storage_class = "GLACIER", .class_lacks_pool = true});
    CHECK(denies_if(is("STANDARD"), without_pool));
    CHECK(allows_if(is("GLACIER"), without_pool));
    CHECK(!allows_if("'StringNotEquals':{'s3:x-amz-storage-class':'STANDARD'}", without_pool));
    CHECK(!denies_if(is("STANDARD"), facts_in({.storage_class = "GLACIER"})));
  }

  TEST_CASE("policies: an ACL is judged by whom it lets in") {
    const auto canned = [](const char* name) {
      return facts_in({.acl = WantedAcl{*canned_grants(name, kAda), kAda, name}});
    };
    const auto listed = [](Grants grants) {
      return facts_in({.acl = WantedAcl{std::move(grants), kAda}});
    };
    const auto is = [](const std::string& key, const std::string& value) {
      return "'StringEquals':{'s3:x-amz-" + key + "':'" + value + "'}";
    };
    const Facts open = listed({{"FULL_CONTROL", "1001"}, {"READ", kEverybody}});
    const Facts wider = listed({{"READ", "1002"}, {"READ", kEverybody}});
    const Facts all = listed({{"FULL_CONTROL", kEverybody}});
    for (const Facts& facts :
         {canned("public-read"), canned("public-read-write"), open, wider, all}) {
      CHECK(denies_if(is("acl", "public-read"), facts));
      CHECK(denies_if(is("grant-read", kEverybodyUri), facts));
    }
    CHECK(denies_if(is("acl", "public-read-write"), all));
    CHECK(denies_if(is("acl", "authenticated-read"), listed({{"FULL_CONTROL", kAllUsers}})));
    CHECK(allows_if(is("acl", "public-read"), open));
    CHECK(!allows_if(is("acl", "public-read"), wider));
    CHECK(!allows_if(is("acl", "public-read"), canned("public-read-write")));
    CHECK(!allows_if(is("grant-read", "id=1002"), wider));
    CHECK(allows_if(is("grant-read", std::string("id=\\'1002\\', ") + kEverybodyUri), wider));
    CHECK(allows_if(is("acl", "bucket-owner-read"), canned("bucket-owner-read")));
    CHECK(!denies_if("'Null':{'s3:x-amz-grant-full-control':false}", canned("private")));
    const WantedAcl to_owner{private_grants(kAda), kAda, "", true};
    CHECK(allows_if(is("grant-full-control", "id=1001"), facts_in({.acl = to_owner})));
  }

  TEST_CASE("policies: retention, source and encryption are those of the intent") {
    const Facts facts = facts_in({.lock = {RetentionMode::compliance, 30 * kDayMs + 1, true},
                                  .sets_legal_hold = true,
                                  .cipher = "AES256",
                                  .source = "box/b",
                                  .metadata_directive = ""});
    for (const char* condition :
         {"'StringEquals':{'s3:object-lock-mode':'COMPLIANCE'}",
          "'StringEquals':{'s3:object-lock-legal-hold':'ON'}",
          "'NumericEquals':{'s3:object-lock-remaining-retention-days':31}",
          "'DateGreaterThan':{'s3:object-lock-retain-until-date':'1970-01-31'}",
          "'StringEquals':{'s3:x-amz-server-side-encryption':'AES256'}",
          "'StringEquals':{'s3:x-amz-copy-source':'box/b'}",
          "'StringEquals':{'s3:x-amz-metadata-directive':'COPY'}"}) {
      CHECK_MESSAGE(allows_if(condition, facts), condition);
    }
    CHECK(facts_in({}).empty());
  }

  TEST_CASE("policies: the tags of an object can refuse its replacement, but not allow it") {
    const std::string tagged = "'StringEquals':{'s3:ExistingObjectTag/a':'1'}";
    Facts reading;
    Facts putting;
    add_stored_tags(reading, {{"a", "1"}}, "GetObject");
    add_stored_tags(putting, {{"a", "1"}}, "PutObject");
    CHECK(allows_if(tagged, reading));
    CHECK(!allows_if(tagged, putting));
    CHECK(denies_if(tagged, putting));
  }

  TEST_CASE("policies: a request needs the action of each of its effects") {
    const auto needed = [](const char* action, const Intent& intent) {
      return actions_of(action, false, intent).needed;
    };
    const WantedAcl shared{{{"READ", "1002"}}, kAda};
    CHECK(needed("PutObject", {.tags = Tags(), .acl = WantedAcl{private_grants(kAda), kAda}}) ==
          Words{"PutObject"});
    CHECK(needed("PutObject", {.tags = Tags{{"a", ""}},
                               .acl = shared,
                               .lock = {RetentionMode::governance, 1, true}}) ==
          Words{"PutObject", "PutObjectAcl", "PutObjectTagging", "PutObjectRetention",
                "PutObjectLegalHold"});
    CHECK(needed("CreateBucket", {.acl = shared, .locks_bucket = true}) ==
          Words{"CreateBucket", "PutBucketAcl", "PutBucketObjectLockConfiguration"});
    CHECK(needed("DeleteObject", {.bypasses_governance = true}) ==
          Words{"DeleteObject", "BypassGovernanceRetention"});
    const Actions copying = actions_of("GetObject", true, {.reads_tags = true});
    CHECK(copying.needed == Words{"GetObjectVersion"});
    CHECK(copying.implied == Words{"GetObject", "GetObjectTagging", "GetObjectVersionTagging"});
    CHECK(actions_of("PutObjectTagging", false, {.tags = Tags()}).implied ==
          Words{"DeleteObjectTagging"});
  }

  TEST_CASE("policies: the bucket and a temporary key must agree on all actions") {
    const Actions actions{{"PutObject", "PutObjectTagging"}, {"GetObject"}};
    const auto of_bucket = [](const char* effect, const std::string& action) {
      return rule_text(effect, "'Action':'s3:" + action + "'");
    };
    const auto of_key = [](const std::string& effect, const std::string& action) {
      return "{'Effect':'" + effect + "','Resource':'*','Action':'s3:" + action + "'}";
    };
    const std::string puts = of_bucket("Allow", "Put*");
    CHECK(ruling_on(actions, puts) == "lends");
    CHECK(ruling_on(actions, of_bucket("Allow", "PutObject")) == "own rights");
    CHECK(ruling_on(actions, of_bucket("Allow", "PutObjectTagging")) == "own rights");
    CHECK(ruling_on(actions, puts + "," + of_bucket("Deny", "PutObjectTagging")) == "refused");
    CHECK(ruling_on(actions, puts + "," + of_bucket("Deny", "GetObject")) == "refused");
    CHECK(ruling_on(actions, puts, of_key("Allow", "Put*")) == "lends");
    CHECK(ruling_on(actions, "", of_key("Allow", "*")) == "own rights");
    CHECK(ruling_on(actions, puts, of_key("Allow", "PutObject")) == "refused");
    CHECK(ruling_on(actions, puts, of_key("Allow", "*") + "," + of_key("Deny", "Get*")) ==
          "refused");
  }

  TEST_CASE("policies: only the owner gets past a policy, and only to change it") {
    const Actions mending{{"PutBucketPolicy"}};
    for (const std::string& policy : {rule_text("Deny"), std::string("'no statement'")}) {
      CHECK(ruling_on(mending, policy, "", true) == "own rights");
      CHECK(ruling_on(mending, policy) == "refused");
      CHECK(ruling_on({{"GetObject"}}, policy, "", true) == "refused");
    }
  }

  TEST_CASE("policies: an access list allows no lock, and no tag that opens an object") {
    const auto permission = [](const Words& needed, const std::string& statements) {
      const Result<Policy> policy = policy_with(statements);
      const Permission* const found = permission_for({needed}, {policy});
      return found ? std::string(found->name) + (found->of_object ? " of object" : "") : "none";
    };
    const std::string by_tag =
        rule_text("Allow", "'Condition':{'Null':{'s3:ExistingObjectTag/a':false}}");
    CHECK(permission({"GetObject"}, "") == "READ of object");
    CHECK(permission({"ListBucket"}, "") == "READ");
    CHECK(permission({"PutObject", "PutObjectTagging"}, "") == "WRITE");
    CHECK(permission({"PutObject"}, by_tag) == "WRITE");
    CHECK(permission({"PutObject", "PutObjectTagging"}, by_tag) == "none");
    CHECK(permission({"PutObject", "PutObjectRetention"}, "") == "none");
    CHECK(permission({"PutObject", "PutObjectLegalHold"}, "") == "none");
    CHECK(permission({"PutBucketAcl"}, "") == "none");
  }

  TEST_CASE("policies: a borrower keeps the limits of the access key") {
    CHECK(may_borrow({.anonymous = true}, "PUT", "/s3/box/a", true));
    CHECK(!may_borrow({.anonymous = true}, "GET", "/s3/box/a", false));
    CHECK(may_borrow({.read_only = true}, "HEAD", "/s3/box/a", false));
    CHECK(!may_borrow({.read_only = true}, "POST", "/s3/box/a", true));
    CHECK(may_borrow({.below = "/s3/box/a"}, "PUT", "/s3/box/a/b", true));
    CHECK(!may_borrow({.below = "/s3/box/a"}, "GET", "/s3/box/ab", true));
  }

  TEST_CASE("policies: a policy is public unless a condition names its askers") {
    const auto is_public = [](const std::string& condition) {
      return policy_with(rule_text("Allow", "'Condition':{" + condition + "}"))->is_public();
    };
    for (const char* closed :
         {"'IpAddress':{'aws:SourceIp':'10.0.0.0/8'}", "'StringEquals':{'aws:username':'ada'}",
          "'ForAnyValue:StringEquals':{'aws:userid':'1001'}"}) {
      CHECK_MESSAGE(!is_public(closed), closed);
    }
    for (const char* open :
         {"'IpAddress':{'aws:SourceIp':['10.0.0.0/8','0.0.0.0/1']}",
          "'IpAddress':{'aws:SourceIp':'::/64'}", "'NotIpAddress':{'aws:SourceIp':'10.0.0.0/8'}",
          "'StringEquals':{'aws:Referer':'secret'}", "'StringLike':{'aws:username':'*'}",
          "'StringEquals':{'aws:userid':'${aws:userid}'}",
          "'StringEqualsIfExists':{'aws:username':'ada'}",
          "'ForAllValues:StringEquals':{'aws:username':'ada'}"}) {
      CHECK_MESSAGE(is_public(open), open);
    }
    CHECK(!policy_with(rule_text("Deny") + "," + rule_text("Allow", "'Principal':'ada'"))
               ->is_public());
    Policy blocked =
        *policy_with(rule_text("Allow") + "," + rule_text("Deny", "'Action':'s3:Put*'"));
    blocked.drop_public_statements();
    CHECK(blocked.judge({"GetObject", "box/a"}) == Effect::none);
    CHECK(blocked.judge({"PutObject", "box/a"}) == Effect::deny);
  }

  TEST_CASE("policies: a policy that is not understood in full is refused") {
    for (const char* more :
         {"'Conditions':{}", "'Action':'s3:*','Action':'s3:*'", "'Action':'*','NotAction':'*'",
          "'Resource':'arn:aws:s3:::other/*'", "'NotPrincipal':'ada'", "'Principal':'a*'",
          "'Principal':'arn:aws:iam:::role/a'", "'Principal':'arn:aws:iam:::group/'"}) {
      CHECK_MESSAGE(!policy_with(rule_text("Allow", more)), more);
    }
    for (const std::string condition :
         {"'ArnLike':{'aws:Referer':'a'}", "'Bool':{}", "'ForAnyValue:Null':{'s3:prefix':true}",
          "'ForSomeValues:StringEquals':{'s3:prefix':'a'}",
          "'Bool':{'aws:MultiFactorAuthPresent':true}",
          "'IpAddress':{'aws:SourceIp':'10.0.0.0/33'}",
          "'DateEquals':{'aws:CurrentTime':'2026-02-31'}",
          "'DateEquals':{'aws:CurrentTime':'9223372036854776'}",
          "'StringLike':{'s3:prefix':'${jwt:sub}'}"}) {
      CHECK_MESSAGE(!policy_with(rule_text("Deny", "'Condition':{" + condition + "}")), condition);
    }
    const std::string empty = R"({"Statement":[]})";
    CHECK(Policy::parse(empty + std::string(kPolicyBytesMax - empty.size(), ' '), "box"));
    CHECK(!Policy::parse(empty + std::string(kPolicyBytesMax - empty.size() + 1, ' '), "box"));
  }
}

}  // namespace dfs::gateway::s3
