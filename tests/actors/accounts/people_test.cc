// Users and groups are their ids: what log-ins, renames and imports do to the rows.
#include "actors/accounts/teams/admission.h"
#include "messages/reasons.h"
#include "tests/actors/lock/machine.h"

namespace dfs::lock {

namespace {

OutsideGroup entry_group(const std::string& name, const std::string& id, uint32_t gid = kNobodyUid,
                         const std::string& below = "ou=groups") {
  return {name, id.empty() ? "" : entry_id(id), place_id("cn=" + name + "," + below), gid};
}

Person entry_person(const std::string& name, const std::string& id,
                    std::vector<OutsideGroup> groups = {}) {
  Person person{name, entry_id(id), std::move(groups)};
  person.names = {name};
  person.source = kLdapSource;
  return person;
}

Person with_numbers(Person person, uint32_t uid, uint32_t gid) {
  person.uid = uid;
  person.gid = gid;
  person.far_numbers = true;
  return person;
}

struct PeopleMachine : TestLockMachine {
  Result<Ticket> admit(const Person& person) {
    Rows rows(table);
    DFS_VALUE(AdmitUser command, admission_of(rows, person));
    command.source = person.source;
    command.session = index + 1;
    command.lasts_ms = kLastsMs;
    DFS_VALUE(const Granted granted, tell<Granted>(command));
    return granted.ticket;
  }
  // As release 0.3.0 did it.
  Ticket admit_by_name(const std::string& name, std::vector<std::string> groups = {}) {
    const AdmitUser command{name, kLdapSource, "",       std::move(groups), Role::user,
                            0,    index + 1,   kLastsMs, kLastsMs,          "here"};
    return tell<Granted>(command)->ticket;
  }
  FollowPerson news(const std::string& name, const Person& person) {
    Rows rows(table);
    return *news_of(rows, name, user(name), person);
  }
  void follow(const std::string& name, const Person& person) {
    REQUIRE(tell<Noted>(news(name, person)).ok());
  }
  Result<GroupReply> change(const ChangeGroup& request) {
    return tell<GroupReply>(EditGroup{request, {"admin", "here"}});
  }
  Result<UserReply> rename(const std::string& name, const std::string& new_name) {
    EditUser command;
    command.user = name;
    command.new_name = new_name;
    command.moves_home = true;
    return tell<UserReply>(command);
  }
  Result<UserReply> bind(const std::string& name, const std::string& subject) {
    EditUser command;
    command.user = name;
    command.source = kLdapSource;
    command.subject = subject;
    return tell<UserReply>(command);
  }
  std::string group_name(uint32_t gid) {
    Rows rows(table);
    return *name_of_group(rows, gid);
  }
  std::vector<PeopleRecord> records() {
    Rows rows(table);
    std::vector<PeopleRecord> all;
    ExportPeople request;
    do {
      const PeoplePage page = *export_people(rows, request);
      all.insert(all.end(), page.records.begin(), page.records.end());
      request.after = page.next;
    } while (!request.after.bytes.empty());
    return all;
  }
};

bool says_that(const Result<Ticket>& refused, const std::string& words) {
  return refused.code() == Code::denied && refused.error().text.find(words) != std::string::npos;
}

}  // namespace

TEST_SUITE("accounts") {
  TEST_CASE("outside names may have umlauts or only digits, and nothing that hides") {
    for (const char* name : {"jürgen", "4711", "3po", "李雷", "jürgen@example.org"}) {
      CHECK(bad_any_user(name) == nullptr);
      CHECK(bad_user(name) != nullptr);
    }
    for (const char* name : {"", "-1", ".ä", "ä/b", "ä b", "a~1", "\xfc", "a\u200b", "a\u00a0b"}) {
      CHECK(bad_any_user(name) != nullptr);
    }
    CHECK(bad_any_user(std::string(63, 'a') + "ä") != nullptr);
    CHECK(normal_person(Person{"JU\u0308RGEN"}, kLdapSource, {}).name == "jürgen");
  }

  TEST_CASE("a user is the entry, whatever its name, and another entry never gets that user") {
    PeopleMachine test;
    const Ticket first = *test.admit(entry_person("ada", "1"));
    CHECK(test.admit(entry_person("lovelace", "1"))->uid == first.uid);
    CHECK(test.user("ada").outside_name == "lovelace");
    CHECK(test.judge(first) == "good");
    CHECK(says_that(test.admit(entry_person("ada", "2")), "another user"));
    CHECK(test.bind("ada", "").code() == Code::invalid);  // the second ada would get the files
    REQUIRE(test.rename("ada", "lovelace").ok());
    CHECK(test.admit(entry_person("ada", "2"))->uid != first.uid);
    CHECK(test.admit(entry_person("lovelace", "1"))->uid == first.uid);
  }

  TEST_CASE("two groups with one name stay two, and a group keeps its number under a new name") {
    PeopleMachine test;
    const auto gid_of = [&](const char* user, const OutsideGroup& group) {
      return test.admit(entry_person(user, user, {group}))->groups.at(0);
    };
    const uint32_t finance = gid_of("fin", entry_group("boss", "f", kNobodyUid, "ou=finance"));
    const uint32_t sales = gid_of("sam", entry_group("boss", "s", kNobodyUid, "ou=sales"));
    CHECK(test.group_name(finance) == "boss");
    CHECK(test.group_name(sales) == "boss~" + std::to_string(sales));
    CHECK(gid_of("sam", entry_group("heads", "s")) == sales);
    CHECK(test.group_name(sales) == "heads");
    CHECK(gid_of("sam", entry_group("heads", "")) == sales);  // its id is hidden for a moment
    const uint32_t again = gid_of("tom", entry_group("heads", "new"));
    CHECK(again != sales);
    CHECK(test.group_name(again) == "heads");
    REQUIRE(test.change({GroupAction::rename, "heads", {}, "chiefs"}).ok());
    CHECK(gid_of("tom", entry_group("heads", "new")) == again);
    CHECK(test.group_name(again) == "chiefs");

    Person claimed{"eva", "issuer 1", {{"boss", claimed_group_id("boss")}}};
    claimed.source = kOidcSource;
    CHECK(test.admit(claimed)->groups.at(0) != finance);
  }

  TEST_CASE("numbers come from the source, and a clash is refused with words") {
    PeopleMachine test;
    REQUIRE(test.add("local")->user.uid == 1000);
    const Ticket ada = *test.admit(with_numbers(
        entry_person("ada", "1", {entry_group("plain", "p"), entry_group("lab", "l", 1001)}), 1001,
        100));
    CHECK((ada.uid == 1001 && ada.gid == 100 && ada.groups.at(1) == 1001));
    CHECK(ada.groups.at(0) > 2'000'000'000);
    CHECK(test.admit(with_numbers(entry_person("ben", "2"), 1002, 100))->gid == 100);
    const Person eva = entry_person("eva", "3");
    CHECK(says_that(test.admit(with_numbers(eva, 1000, 100)), "to the user local"));
    CHECK(says_that(test.admit(with_numbers(eva, 1001, 100)), "to the user ada"));
    CHECK(says_that(test.admit(with_numbers(eva, 0, 100)), "to the user admin"));
    CHECK(says_that(test.admit(with_numbers(eva, kBadNumber, 100)), "no number"));
    CHECK(says_that(test.admit(with_numbers(eva, 1003, 1000)), "private group of local"));

    CreateUser beforehand;
    beforehand.user = "eva";
    beforehand.uid = 5000;
    beforehand.source = kLdapSource;
    REQUIRE(test.tell<UserReply>(beforehand).ok());
    const Ticket added = *test.admit(
        with_numbers(entry_person("eva", "3", {entry_group("twin", "t", 1001)}), 1000, 100));
    CHECK((added.uid == 5000 && added.gid == 100 && added.groups.empty()));
    const std::vector<Event> events = test.events();
    CHECK(events.at(events.size() - 2).fields.at("what").find("to the group lab") !=
          std::string::npos);

    // The first group follows the directory, also into a clash.
    test.follow("ben", with_numbers(entry_person("ben", "2"), 1002, 200));
    CHECK((test.user("ben").gid == 200 && test.user("ben").sessions == 0));
    test.follow("ben", with_numbers(entry_person("ben", "2"), 1002, 1000));
    CHECK(test.user("ben").gid > 2'000'000'000);
    GetUserNames question;
    question.groups = {"ada"};
    Rows rows(test.table);
    CHECK(user_names(rows, question)->groups.empty());
  }

  TEST_CASE("a number of a removed user or group goes to nobody else") {
    PeopleMachine test;
    const Person ada =
        with_numbers(entry_person("ada", "1", {entry_group("lab", "l", 1002)}), 1000, 1001);
    REQUIRE(test.admit(ada).ok());
    REQUIRE(test.tell<UserReply>(DeleteUser{"ada", {}}).ok());
    REQUIRE(test.change({GroupAction::remove, "lab"}).ok());
    CHECK(test.add("ada")->user.uid == 1003);
    Rows rows(test.table);
    CHECK(user_names(rows, {{1000}, {}})->names.empty());
    REQUIRE(test.tell<UserReply>(DeleteUser{"ada", {}}).ok());
    CHECK(says_that(test.admit(with_numbers(entry_person("ada", "2"), 1000, 1001)), "uid 1000"));
    CHECK(says_that(test.admit(with_numbers(entry_person("ben", "3"), 2000, 1002)), "gid 1002"));
    CHECK(test.admit(entry_person("tom", "4", {entry_group("lab", "new", 1002)}))->groups.empty());
    const Ticket back = *test.admit(ada);
    CHECK((back.uid == 1000 && back.groups == std::vector<uint32_t>{1002}));
  }

  TEST_CASE("users and groups from below the level get their ids, but not those of later entries") {
    PeopleMachine test;
    const Ticket ada = test.admit_by_name("ada", {"staff"});
    const Ticket eva = test.admit_by_name("eva");
    test.follow("ada",
                with_numbers(entry_person("ada", "1", {entry_group("staff", "s", 50)}), 7, 8));
    const UserRow bound = test.user("ada");
    CHECK((bound.subject == "ldap 1" && bound.uid == ada.uid && bound.gid == ada.gid));
    CHECK((bound.groups == ada.groups && bound.outside_uid == 7));
    CHECK(test.judge(ada) == "good");
    CHECK(test.admit(entry_person("sam", "4", {entry_group("staff", "x", kNobodyUid, "ou=x")}))
              ->groups != ada.groups);

    Person younger = entry_person("eva", "2");
    younger.made_ms = test.time_ms;
    test.follow("eva", younger);
    CHECK(test.user("eva").subject.empty());
    CHECK(says_that(test.admit(younger), "another user"));
    CHECK(test.bind("eva", "ldap 1").code() == Code::exists);
    CHECK(test.bind("admin", "").code() == Code::invalid);
    REQUIRE(test.bind("eva", "").ok());
    CHECK(test.admit(younger)->uid == eva.uid);

    ChangeGroup rebind{GroupAction::bind, "staff"};
    rebind.source = kLdapSource;
    REQUIRE(test.change(rebind).ok());
    CHECK(test.admit(entry_person("ada", "1", {entry_group("staff", "moved")}))->groups ==
          ada.groups);
  }

  TEST_CASE("unknown groups change nothing, and an older answer does not undo a later one") {
    PeopleMachine test;
    Person ada = entry_person("ada", "1", {entry_group("staff", "s")});
    ada.admin = true;
    const Ticket first = *test.admit(ada);
    Person unsure = entry_person("ada", "1");
    unsure.knows_groups = false;
    unsure.lack = "no groups";
    const Ticket second = *test.admit(unsure);
    CHECK((second.groups == first.groups && second.role == Role::admin));
    const FollowPerson older = test.news("ada", entry_person("ada", "1"));
    REQUIRE(test.admit(ada).ok());
    REQUIRE(test.tell<Noted>(older).ok());
    CHECK(test.judge(first) == "good");
    ada.left = true;
    test.follow("ada", ada);
    CHECK(test.judge(first) == "revoked");
    CHECK(says_that(test.admit(unsure), "no groups"));
  }

  TEST_CASE("too many groups refuse a new user; a known one keeps those of the cluster") {
    PeopleMachine test;
    const Ticket first =
        *test.admit(entry_person("ada", "1", {entry_group("g0", "0"), entry_group("lost", "l")}));
    std::vector<OutsideGroup> many;
    while (many.size() <= kGroupsOfUserMax) {
      many.push_back(entry_group("g" + std::to_string(many.size()), std::to_string(many.size())));
    }
    CHECK(says_that(test.admit(entry_person("ben", "2", many)), "more than 64"));
    CHECK(test.admit(entry_person("ada", "1", many))->groups == std::vector{first.groups.at(0)});
  }

  TEST_CASE("a new name ends the tickets with the old one, and keeps keys and links") {
    PeopleMachine test;
    const uint32_t uid = test.add("ada")->user.uid;
    const Ticket log_in = *test.log_in("ada", 1);
    IssueAccessKey key{{"ada", "", "/home/ada/x", false, 2, kNoEndMs, 1, {}}, "KEY", {}};
    REQUIRE(test.tell<AccessKeyReply>(key).ok());
    const auto ticket_of_key = [&] {
      Rows rows(test.table);
      const SessionRow session = *rows.require<SessionRow>(keys::session(2));
      return *unverified_ticket(short_ticket(rows, 2, session, test.time_ms)->ticket.bytes);
    };
    const Ticket before = ticket_of_key();
    REQUIRE(test.change({GroupAction::add, "staff"}).ok());
    CHECK(test.rename("ada", "admin").code() == Code::exists);
    CHECK(test.rename("ada", "Staff").code() == Code::exists);
    CHECK(test.rename("ada", "4711").code() == Code::invalid);
    for (const auto& [from, to] : {std::pair("ada", "eva"), {"eva", "ada"}, {"ada", "eva"}}) {
      REQUIRE(test.rename(from, to)->user.uid == uid);
      CHECK(test.judge(ticket_of_key()) == "good");
      CHECK(ticket_of_key().below == std::string("/home/") + to + "/x");
    }
    CHECK((test.judge(log_in) == "revoked" && test.judge(before) == "revoked"));
    CHECK((test.user("eva").sessions == 1 && test.all().revocations == 2));
    CHECK(test.add("ada")->user.uid != uid);
    CHECK(test.judge(*test.log_in("ada", 3)) == "good");
  }

  TEST_CASE("the keys of other users for a home end when the home moves") {
    PeopleMachine test;
    REQUIRE((test.add("ada").ok() && test.add("eva").ok()));
    uint64_t session = 1;
    REQUIRE(test.log_in("eva", session).ok());
    for (const char* below : {"/home/ada", "/home/ada/x", "/home/adam"}) {
      ++session;
      const IssueAccessKey key{
          {"eva", "", below, false, session, kNoEndMs, 1, {}}, "KEY" + std::to_string(session), {}};
      REQUIRE(test.tell<AccessKeyReply>(key).ok());
    }
    REQUIRE(test.rename("ada", "lovelace").ok());
    CHECK(test.user("eva").sessions == 2);
    CHECK(Rows(test.table).require<SessionRow>(keys::session(4)).ok());
  }

  TEST_CASE("an import gives another cluster the same people and the same used numbers") {
    PeopleMachine first;
    for (size_t i = 0; i < kRecordsMax; ++i) REQUIRE(first.add("u" + std::to_string(i)).ok());
    REQUIRE(first.change({GroupAction::add, "staff", {"u1"}}).ok());
    REQUIRE(first.change({GroupAction::add, "gone"}).ok());
    REQUIRE(first.change({GroupAction::remove, "gone"}).ok());
    REQUIRE(first.tell<UserReply>(DeleteUser{"u0", {}}).ok());
    Person ada = with_numbers(entry_person("ada", "1", {entry_group("lab", "l", 5000)}), 5000, 100);
    REQUIRE(first.admit(ada).ok());
    const PlacePeople all{first.records(), {}};
    CHECK(ImportPeople{all.records}.invalid() != nullptr);  // more than a page

    PeopleMachine second;
    CHECK(second.tell<PeopleImported>(all)->outcomes.back().added);
    CHECK_FALSE(second.tell<PeopleImported>(all)->outcomes.back().added);
    CHECK(to_json(PlacePeople{second.records(), {}}) == to_json(all));
    CHECK(second.add("next")->user.uid == 1002 + kRecordsMax);
    CHECK(says_that(second.admit(entry_person("ada", "2")), "another user"));
    ada.groups.clear();
    CHECK(second.admit(ada)->groups.empty());

    PeopleMachine taken;
    REQUIRE(taken.add("early").ok());
    CHECK(taken.tell<PeopleImported>(all).code() == Code::exists);
    CHECK(taken.all().users == 2);
  }
}

}  // namespace dfs::lock
