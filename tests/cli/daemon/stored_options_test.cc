#include "cli/daemon/stored_options.h"

#include <doctest/doctest.h>

#include <CLI/CLI.hpp>

#include "broker/whole_file.h"

namespace dfs::cli {

using namespace std::chrono_literals;

namespace {

// What the list shows after the change, or the error.
std::string shown_after(SettingValues& stored, const SettingChange& change) {
  const auto touched = change_stored(stored, {change});
  return touched ? touched->at(0).shown : touched.error().text;
}

}  // namespace

TEST_SUITE("cli") {
  TEST_CASE("a value goes through the parser and the limits of its declaration") {
    SettingValues stored;
    CHECK(shown_after(stored, {"history-retention", {"48 hours"}}) == "2d");
    CHECK(shown_after(stored, {"fills-per-node", {"65"}}) == "fills-per-node: 65 is not 1 to 64");
    CHECK(shown_after(stored, {"pack-after", {"1s", "2s"}}) == "pack-after takes only one value");
    CHECK(shown_after(stored, {"ldap-ulr", {"x"}}).ends_with("did you mean ldap-url?"));
    CHECK(shown_after(stored, {"listen", {"x"}}).starts_with("the cluster cannot store listen"));
    CHECK(shown_after(stored, {"mount-lease", {"9s"}}).starts_with("the cluster cannot store"));
    CHECK(shown_after(stored, {"ldap-ca-file", {"text"}}).ends_with("in the PEM format"));
    CHECK(shown_after(stored, {"oidc-label", {"a\nb"}}).ends_with("is not UTF-8"));
    CHECK(stored.size() == 1);
    CHECK(shown_after(stored, {"s3-domain", {std::string(4096, 'x')}}).size() == 4096);
    CHECK(shown_after(stored, {"s3-domain", {std::string(4097, 'x')}}).ends_with("4096 bytes"));
    CHECK(shown_after(stored, {"s3-cors", std::vector<std::string>(128, "x")}).size() == 255);
    CHECK(shown_after(stored, {"s3-cors", std::vector<std::string>(129, "x")}).ends_with("bytes"));
  }

  TEST_CASE("no secret is shown, and a named list changes name by name") {
    SettingValues stored;
    CHECK(shown_after(stored, {"ldap-bind-password-file", {"secret\n"}}) == "***");
    CHECK(shown_after(stored, {"health-webhook", {"https://me:pw@host/a@b"}}) ==
          "https://host/***");
    CHECK(shown_after(stored, {"s3-webhook", {"a=http://a/x"}}) == "a=http://a/***");
    CHECK(shown_after(stored, {"s3-webhook", {"b=http://b"}}) == "a=http://a/***,b=http://b");
    CHECK(shown_after(stored, {"s3-webhook-token", {"b=one, two"}}) == "b=***");
    CHECK(shown_after(stored, {"s3-webhook", {"a"}, true}) == "b=http://b");

    DaemonOptions own = default_options(Role::gateway);
    own.webhooks.urls = {"b=http://old", "c=http://c"};
    const StoredOptions made = with_stored(Role::gateway, own, stored);
    CHECK(made.troubles.empty());
    CHECK(made.options.webhooks.urls == std::vector<std::string>{"c=http://c", "b=http://b"});
    CHECK(*read_whole_file(made.options.webhooks.tokens.at(0).substr(3)) == "one, two");
  }

  TEST_CASE("a running head takes what it can, and gets its own value back") {
    DaemonOptions own = default_options(Role::head);
    own.monitor.history_retention = 1h;
    own.monitor.heartbeat_period = 1s;
    MonitorSettings monitor = own.monitor;
    LockSettings lock;
    const SettingValues stored = {{"down-after", {"1s"}},
                                  {"history-retention", {"2h"}},
                                  {"of-a-later-version", {"1"}},
                                  {"ticket-lasts", {"5m"}}};
    CHECK(apply_stored(own, stored, monitor, lock).size() == 1);
    CHECK(with_stored(Role::head, own, stored).troubles.size() == 1);
    CHECK(monitor.down_after == own.monitor.down_after);
    CHECK(monitor.history_retention == 2h);
    CHECK(lock.ticket_lasts == 5min);
    CHECK(apply_stored(own, {}, monitor, lock).empty());
    CHECK(monitor.history_retention == 1h);
  }

  TEST_CASE("each setting with the mark reaches a running head") {
    // The others are those of log-ins, webhooks and gateways, whose clients are made anew.
    for (const SettingView& view : storable_settings()) {
      const bool is_of_client = view.name.starts_with("ldap-") || view.name.starts_with("oidc-") ||
                                view.name.starts_with("outside-") ||
                                view.name.starts_with("sts-") || view.form != "value";
      if (view.role != "head" || is_of_client) continue;
      CLI::App app;
      Settings live(app);
      DaemonOptions options;
      add_head_policies(live, options.monitor, options.lock);
      CHECK_MESSAGE(live.assign(view.name, {view.default_value}).ok(), view.name);
    }
  }
}

}  // namespace dfs::cli
