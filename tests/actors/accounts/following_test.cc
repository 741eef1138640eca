// The leader follows a directory: in rounds, and before it makes a token, a key or a link.
#include "actors/accounts/machine/operations.h"
#include "messages/reasons.h"
#include "tests/actors/lock/test_lock.h"

namespace dfs::lock {

namespace {

// The name of a person is also the id.
struct TableOfPeople : PasswordDirectory {
  Person entry(const std::string& name) const {
    const auto found = people.find(name);
    Person person = found == people.end() ? Person{name} : found->second;
    person.subject = entry_id(name);
    person.left = found == people.end();
    if (!person.left) person.names = {name};
    return person;
  }
  Vouched check(const std::string& user, const std::string&) override { return entry(user); }
  Result<Findings> look_up(const std::vector<Sought>& users,
                           const std::vector<Sought>& witnesses) override {
    if (away) return outside_refusal(reason::kProviderAway, "away");
    last_witnesses = witnesses.size();
    Findings findings;
    for (const Sought& user : users) {
      findings.push_back(in_doubt ? Vouched(Code::not_found, "nobody") : entry(user.name));
    }
    return findings;
  }

  std::map<std::string, Person> people;
  bool away = false;
  bool in_doubt = false;
  size_t last_witnesses = 0;
};

struct FollowingLock : TestLock {
  FollowingLock() { settings.outside.directory = directory; }
  std::string enter(const std::string& name) {
    directory->people[name] = Person{name, "", {{"staff", entry_id("staff")}}};
    return ticket_of(name, "any");
  }
  bool works(const std::string& ticket) { return ask(ListSessions(), ticket).ok(); }
  void pass_a_round() { bus.advance(settings.outside.follow_period + 5s); }

  std::shared_ptr<TableOfPeople> directory = std::make_shared<TableOfPeople>();
};

const AddServiceToken kDayToken{"", "a day", "", false, 86'400'000};

}  // namespace

TEST_SUITE("accounts") {
  TEST_CASE("a round ends what a leaver has, takes a lost group away, and logs only news") {
    FollowingLock test;
    test.start();
    std::vector<std::string> tickets;
    for (int i = 0; i < 40; ++i) tickets.push_back(test.enter("u" + std::to_string(i)));
    const LogIndex quiet = test.replica->applied();
    test.pass_a_round();
    CHECK(test.replica->applied() == quiet);
    CHECK(test.directory->last_witnesses == 16);
    test.directory->people.erase("u0");
    test.directory->people["u39"].groups.clear();
    test.directory->people["u7"].admin = true;
    test.kill();
    test.start();
    test.pass_a_round();
    for (size_t i = 0; i < tickets.size(); ++i) {
      CHECK(test.works(tickets[i]) == (i != 0 && i != 7 && i != 39));
    }
    const std::string admin = test.admin();
    AddServiceToken for_leaver = kDayToken;
    for_leaver.user = "u0";
    CHECK(test.ask(for_leaver, admin).error().has_reason(reason::kIdentity));
    test.directory->people["u0"] = Person{"u0"};
    CHECK(test.ask(for_leaver, admin).ok());
  }

  TEST_CASE("a leaver makes no token, no key and no link, also between two rounds") {
    FollowingLock test;
    test.start();
    const auto leaver = [&](const std::string& name) {
      std::string ticket = test.enter(name);
      test.directory->people.erase(name);
      return ticket;
    };
    AddAccessKey key;
    key.access_key = "ABCDEFGHIJKLMNOPQRST";
    key.secret.bytes = std::string(40, 's');
    AddShare link;
    link.code = std::string(kShareCodeBytes, 'c');
    link.path = "/x";
    link.lasts_ms = 3'600'000;
    CHECK(test.ask(kDayToken, leaver("ada")).error().has_reason(reason::kIdentity));
    CHECK(test.ask(key, leaver("ben")).error().has_reason(reason::kIdentity));
    CHECK(test.ask(link, leaver("eva")).error().has_reason(reason::kIdentity));
  }

  TEST_CASE("a directory that is away, silent or in doubt locks out no one") {
    FollowingLock test;
    test.start();
    const std::string ada = test.enter("ada");
    test.directory->people.clear();
    test.directory->away = true;
    test.pass_a_round();
    CHECK(test.ask(kDayToken, ada).ok());
    test.directory->away = false;
    test.directory->in_doubt = true;
    test.pass_a_round();
    CHECK(test.ask(kDayToken, ada).code() == Code::denied);
    CHECK(test.works(ada));

    // The token waits for a silent directory only for a while. The late answer ends it.
    test.directory->in_doubt = false;
    test.bus.run_mode = FakeBus::RunMode::queued;
    std::optional<std::string> token;
    Envelope request = envelope_of(kDayToken, "lock");
    request.header.from = "client/1";
    request.header.request = 7;
    request.header.ticket = ada;
    request.link = "peer/1";
    test.lock->receive(request);
    test.bus.run_mode = FakeBus::RunMode::immediate;
    test.bus.advance(6s);
    for (const FakeBus::Sent& sent : test.bus.take_sent()) {
      if (sent.envelope.header.type != Type::TicketReply) continue;
      token = reply_as<TicketReply>(sent.envelope)->ticket.bytes;
    }
    REQUIRE(token.has_value());
    test.bus.run_job();
    test.bus.advance(1s);
    CHECK_FALSE(test.works(*token));
  }

  TEST_CASE("below the level, log-ins keep their old rows, and new requests are refused") {
    FollowingLock test;
    test.replica_settings.level = kServersLevel - 1;
    test.start();
    const std::string ada = test.enter("ada");
    const auto row = [&] { return *Rows(test.table).require<UserRow>(keys::user("ada")); };
    test.pass_a_round();
    CHECK((row().subject.empty() && row().told_index == 0 && row().groups.size() == 1));
    test.directory->people["4711"] = Person{"4711"};
    CHECK(test.ask(LogIn{"4711", Blob{"any"}}).code() == Code::denied);
    const std::string admin = test.admin();
    ChangeUser rename;
    rename.user = "ada";
    rename.new_name = "eva";
    CHECK(test.ask(rename, admin).code() == Code::unsupported);
    CHECK(test.ask(AddUser{"eva", {}, Role::user, true, 7, kLdapSource}, admin).code() ==
          Code::unsupported);
    CHECK(test.ask(ImportPeople(), admin).code() == Code::unsupported);
    CHECK(test.ask(ExportPeople(), admin)->records.size() == 3);
    CHECK(test.ask(ExportPeople(), ada).code() == Code::denied);
    CHECK(test.ask(ImportPeople(), ada).code() == Code::denied);

    test.kill();
    test.replica_settings.level = kServersLevel;
    test.start();
    CHECK(test.run_until([&] { return row().subject == "ldap ada"; }));
    CHECK(test.works(ada));
  }
}

}  // namespace dfs::lock
