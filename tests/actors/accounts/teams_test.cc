#include "actors/accounts/outside/ldap_directory.h"
#include "actors/accounts/outside/questions.h"
#include "messages/reasons.h"
#include "messages/teams/oidc.h"
#include "tests/actors/lock/machine.h"
#include "tests/actors/lock/test_lock.h"

namespace dfs::lock {

namespace {

struct TeamMachine : TestLockMachine {
  Result<GroupReply> change(const ChangeGroup& request) {
    return tell<GroupReply>(EditGroup{request, {"admin", "here"}});
  }
  Result<Granted> admit(const std::vector<std::string>& groups, uint64_t answer = 0) {
    return tell<Granted>(AdmitUser{"ada", kOidcSource, "id 1", groups, Role::user, answer,
                                   index + 1, kLastsMs, 2 * kLastsMs, "here", 0});
  }
  GroupList list(const ListGroups& request) {
    Rows rows(table);
    Ticket admin;
    admin.role = Role::admin;
    return *list_groups(rows, request, admin);
  }
};

std::vector<std::string> numbered_names(const std::string& stem, size_t count) {
  std::vector<std::string> names;
  while (names.size() < count) names.push_back(stem + std::to_string(10'000 + names.size()));
  return names;
}

struct FakeOutside : PasswordDirectory, IdentityProvider {
  Vouched check(const std::string& user, const std::string& password) override {
    ++asked;
    if (password == "away") return outside_refusal(reason::kProviderAway, "away");
    if (password != "right") return outside_refusal(reason::kPassword, "wrong");
    return Person{user};
  }
  Result<std::string> address(const OidcTies& ties) override { return ties.state; }
  Vouched redeem(const std::string&, const OidcTies&, int64_t) override {
    ++asked;
    return Person{"ada", "id 1"};
  }
  size_t asked = 0;
};

struct LockWithOutside : TestLock {
  LockWithOutside() {
    settings.outside.directory = outside;
    settings.outside.provider = outside;
  }
  std::shared_ptr<FakeOutside> outside = std::make_shared<FakeOutside>();
};

Task<void> ask_absent_server(OutsideServer& server, std::vector<Code>& codes) {
  const Result<void> asked = DFS_AWAIT(
      server.ask([]() -> Result<void> { return outside_refusal(reason::kProviderAway, "away"); }));
  codes.push_back(asked.code());
}

}  // namespace

TEST_SUITE("accounts") {
  TEST_CASE("names of groups are text, and names of users may be e-mail addresses") {
    for (const char* name : {"Domain Users", "3d", "a/b", "Büro"}) CHECK(!bad_group(name));
    for (const char* name : {"", "12", "a:b", "a,b", "-a", "a ", "a\nb", "\xfc"}) {
      CHECK(bad_group(name) != nullptr);
    }
    CHECK(!bad_group(std::string(64, 'g')));
    CHECK(bad_group(std::string(65, 'g')) != nullptr);
    for (const char* name : {"1@example.org", "o'a+b@x"}) CHECK(!bad_user(name));
    for (const char* name : {"@x", "a@", "a@b@c", "-a@x", ".@x", "a/b@x", "a@x/y", "a+b"}) {
      CHECK(bad_user(name) != nullptr);
    }
    ChangeGroup many{GroupAction::add_members, "staff", numbered_names("u", kListEntriesMax)};
    CHECK(!many.invalid());
    many.users.emplace_back("ada");
    CHECK(many.invalid() != nullptr);
  }

  TEST_CASE("a user has at most 64 groups, and a refused change leaves nothing") {
    TeamMachine test;
    REQUIRE(test.add("ada").ok());
    for (const std::string& name : numbered_names("g", kGroupsOfUserMax)) {
      REQUIRE(test.change({GroupAction::add, name, {"ada"}}).ok());
    }
    CHECK(test.change({GroupAction::add, "more", {"admin", "ada"}}).code() == Code::no_space);
    CHECK(test.all().groups == kGroupsOfUserMax);
    CHECK(test.user("admin").groups.empty());
  }

  TEST_CASE("the cluster has at most 100000 groups") {
    TeamMachine test;
    UsersRow all = test.all();
    all.groups = kUserGroupsMax - 1;
    Batch batch;
    batch.put(keys::users(), encode_row(all));
    REQUIRE(test.table.write(batch, Durability::later).ok());
    CHECK(test.change({GroupAction::add, "last"}).ok());
    CHECK(test.change({GroupAction::add, "more"}).code() == Code::no_space);
  }

  TEST_CASE("groups and members are listed in pages") {
    TeamMachine test;
    const auto groups = numbered_names("g", kListedGroupsMax + 1);
    for (const std::string& name : groups) REQUIRE(test.change({GroupAction::add, name}).ok());
    const auto users = numbered_names("u", kListEntriesMax);
    for (const std::string& name : users) REQUIRE(test.add(name).ok());
    REQUIRE(test.change({GroupAction::add_members, groups[0], users}).ok());
    REQUIRE(test.change({GroupAction::add_members, groups[0], {"admin"}}).ok());
    const GroupList first = test.list({});
    CHECK(first.more);
    CHECK(first.groups[0].members.size() == kListedMembersMax);
    CHECK(first.groups[0].member_count == kListEntriesMax + 1);
    CHECK(test.list({first.groups.back().group}).groups.size() == 1);
    const GroupList whole = test.list({"", groups[0]});
    CHECK(whole.more);
    const GroupList rest = test.list({whole.groups[0].members.back(), groups[0]});
    CHECK_FALSE(rest.more);
    CHECK(rest.groups[0].members == std::vector{users.back()});
  }

  TEST_CASE("a gained group ends no ticket, and a lost one ends all") {
    TeamMachine test;
    const Ticket first = test.admit({"staff", "admin"})->ticket;
    CHECK(first.groups.size() == 1);  // the other name is that of a private group
    CHECK(test.admit({"Staff", "lab"})->ticket.groups.size() == 2);
    CHECK(test.judge(first) == "good");
    const Ticket last = test.admit({"lab"})->ticket;
    CHECK(test.judge(first) == "revoked");
    CHECK(test.judge(last) == "good");
    CHECK(test.admit(numbered_names("g", kGroupsOfUserMax)).ok());
    CHECK(test.admit(numbered_names("g", kGroupsOfUserMax + 1)).code() == Code::denied);
  }

  TEST_CASE("renewals do not carry an outside log-in beyond its time") {
    TeamMachine test;
    const Ticket first = test.admit({})->ticket;
    const auto renewed = test.tell<Granted>(ExtendSession{first.session, 5 * test.kLastsMs, 0});
    CHECK(renewed->ticket.expires_ms == first.expires_ms + test.kLastsMs);
  }

  TEST_CASE("an answer works once and for ten minutes, also if the provider takes it again") {
    LockWithOutside test;
    test.start();
    const auto begun = test.ask(BeginOidcLogIn());
    const auto late = test.ask(BeginOidcLogIn());
    const FinishOidcLogIn answer{"code", begun->url, begun->secret};
    const auto session = test.ask(answer, {}, 7);
    REQUIRE(session.ok());
    CHECK(test.ask(answer, {}, 7)->ticket.bytes == session->ticket.bytes);
    CHECK(test.outside->asked == 1);
    test.kill();
    test.start();
    CHECK(test.ask(answer).error().has_reason(reason::kAnswer));
    test.bus.advance(10min + 1s);
    CHECK(test.ask(FinishOidcLogIn{"code", late->url, late->secret}).code() == Code::denied);
    CHECK(test.outside->asked == 2);
  }

  TEST_CASE("wrong passwords for a directory have to wait, in any letter case; its absence not") {
    LockWithOutside test;
    test.start();
    for (int i = 0; i < 10; ++i) {
      CHECK(test.ask(LogIn{"ada", Blob{"away"}}).error().has_reason(reason::kProviderAway));
    }
    Code code = Code::denied;
    for (int i = 0; i < 10 && code == Code::denied; ++i) {
      const LogIn guess{i % 2 == 0 ? "ada" : "ADA", Blob{"wrong"}};
      code = test.ask(guess, {}, 0, "client/" + std::to_string(i)).code();
    }
    CHECK(code == Code::busy);
    const size_t asked = test.outside->asked;
    CHECK(test.ask(LogIn{"admin", Blob{"right"}}).code() == Code::denied);
    CHECK(test.outside->asked == asked);
  }

  TEST_CASE("outside users and e-mail addresses wait for the feature level") {
    LockWithOutside test;
    test.replica_settings.level = kTeamsLevel - 1;
    test.start();
    CHECK(test.ask(LogIn{"ada", Blob{"right"}}).code() == Code::denied);
    CHECK(test.outside->asked == 0);
    const AddUser request{"ada@example.org", Blob{"a first password"}};
    CHECK(test.ask(request, test.admin()).code() == Code::unsupported);
  }

  TEST_CASE("few questions reach a server at once, and its absence answers those that wait") {
    FakeBus bus;
    bus.run_mode = FakeBus::RunMode::queued;
    OutsideServer server(bus);
    std::vector<Code> codes;
    TaskScope scope;
    for (size_t i = 0; i <= OutsideLogIns::kQuestionsMax + OutsideServer::kWaitingMax; ++i) {
      scope.spawn(ask_absent_server(server, codes));
    }
    CHECK(codes == std::vector{Code::busy});
    bus.run_job();
    bus.advance(1ms);
    CHECK(codes.size() == 2 + OutsideServer::kWaitingMax);
    CHECK(bus.jobs_begun == OutsideLogIns::kQuestionsMax);
  }

  TEST_CASE("repetitions of a slow log-in wait for its one question") {
    LockWithOutside test;
    test.start();
    test.bus.run_mode = FakeBus::RunMode::queued;
    Envelope request = envelope_of(LogIn{"ada", Blob{"right"}}, "lock");
    request.header.from = "client/1";
    request.header.request = 7;
    request.link = "peer/1";
    for (size_t i = 0; i < RepeatedLogIns::kRepetitionsMax + 2; ++i) test.lock->receive(request);
    test.bus.run_mode = FakeBus::RunMode::immediate;
    while (!test.bus.jobs.empty()) test.bus.run_job();
    test.bus.advance(1s);
    std::map<Type, size_t> answers;
    for (const FakeBus::Sent& sent : test.bus.take_sent()) ++answers[sent.envelope.header.type];
    CHECK(answers[Type::TicketReply] == RepeatedLogIns::kRepetitionsMax + 1);
    CHECK(answers[Type::Error] == 1);
    CHECK(test.outside->asked == 1);
  }

  TEST_CASE("a value cannot change the filter that it is put into") {
    CHECK(ldap_filter("(|(uid={user})(member={dn}))", "*)(a={dn}", "cn=a\\,b") ==
          "(|(uid=\\2a\\29\\28a={dn})(member=cn=a\\5c,b))");
  }
}

}  // namespace dfs::lock
