// The ledger must neither excuse a loss nor demand what a rule or a user may remove.
#include "tests/sim/everything/ledger.h"

#include <doctest/doctest.h>

namespace dfs::sim::everything {

namespace {

class Books {
 public:
  using End = Ledger::End;
  static constexpr int64_t kDay = 10'000;

  void pass_days(int64_t days) { now_ms += days * kDay; }
  void store(const std::string& path, const std::string& version = {}) {
    const std::vector<NewFile> files = {{path, "bytes", version}};
    Ledger::Claim claim(ledger, {path});
    ledger.will_store(claim, files);
    claim.end(End::done);
  }
  void rename(const std::string& from, const std::string& to, End end = End::done) {
    Ledger::Claim claim(ledger, {from, to});
    ledger.will_rename(claim, from, to);
    claim.end(end);
  }
  void set_rule(const std::string& bucket, const Expiry& expiry) {
    Ledger::Claim claim(ledger, {bucket});
    ledger.will_set_expiry(claim, bucket, expiry);
    claim.end(End::done);
  }
  std::vector<std::string> owed(Promise::Kind kind = Promise::Kind::name) {
    ledger.let_time_pass();
    std::vector<std::string> texts;
    const auto is_owed = [&](const Promise& each) {
      return each.kind == kind && !each.may_be_gone;
    };
    for (const PromisePointer& promise : ledger.promises(is_owed)) {
      texts.push_back(promise->describe());
    }
    return texts;
  }

  int64_t now_ms = 100 * kDay;
  Ledger ledger{[this] { return now_ms; }, kDay, 0};
};

using Texts = std::vector<std::string>;

}  // namespace

TEST_SUITE("sim") {
  TEST_CASE_FIXTURE(Books, "the ledger counts an age from the move of a directory above") {
    set_rule("/s3/trash", {.days = 2});
    store("/work/d/old");
    pass_days(9);
    rename("/work/d", "/s3/trash/d");
    pass_days(1);
    CHECK(owed() == Texts{"/s3/trash/d/old"});
    pass_days(1);
    CHECK(owed().empty());
  }

  TEST_CASE_FIXTURE(Books, "the ledger lets only a bucket that stays one keep its rule") {
    for (const std::string bucket : {"/s3/a", "/s3/b"}) {
      set_rule(bucket, {.days = 1});
      store(bucket + "/f");
    }
    rename("/s3/a", "/archive/a");
    rename("/s3/b", "/s3/c");
    pass_days(9);
    CHECK(owed() == Texts{"/archive/a/f"});
  }

  TEST_CASE_FIXTURE(Books, "the ledger counts the age of a version from its replacement") {
    set_rule("/s3/b", {.former_days = 2});
    store("/work/old");
    store("/s3/b/key", "1");
    pass_days(9);
    rename("/work/old", "/s3/b/key");
    pass_days(1);
    CHECK(owed(Promise::Kind::version) == Texts{"version 1 of /s3/b/key"});
    pass_days(1);
    CHECK(owed(Promise::Kind::version).empty());
  }

  TEST_CASE_FIXTURE(Books, "the ledger owes a file at one of two places after a silent rename") {
    store("/work/a");
    store("/work/b");
    rename("/work/a", "/work/c", End::unknown);
    rename("/work/b", "/work/d", End::refused);
    CHECK(owed() == Texts{"/work/a or /work/c", "/work/b"});
  }

  TEST_CASE_FIXTURE(Books, "the ledger owes after a restore what was unchanged since its state") {
    store("/work/same");
    store("/work/renamed");
    pass_days(1);
    const int64_t state_ms = now_ms;
    pass_days(1);
    rename("/work/renamed", "/work/other");
    store("/work/new");
    ledger.go_back_to(state_ms);
    CHECK(owed() == Texts{"/work/same"});
  }
}

}  // namespace dfs::sim::everything
