// The log keeps the settings of the cluster.
#include <doctest/doctest.h>

#include "tests/actors/lock/machine.h"
#include "tests/messages/reason.h"

namespace dfs::lock {

TEST_SUITE("lock") {
  TEST_CASE("a change of settings is whole, follows its base, and names its author") {
    TestLockMachine machine;
    const auto keep = [&](const KeepSettings& command) {
      return machine.tell<SettingsChanged>(command).code();
    };
    const Blob half{std::string(kStoredSettingsBytesMax / 2, 'x')};
    CHECK(keep({0, 7, {{"a", "", half}, {"b", "", half}}, {}, "ada"}) == Code::ok);
    CHECK(keep({0, 8, {}, {"a"}}) == Code::conflict);
    CHECK(keep({7, 8, {{"c", "", {"1"}}}}) == Code::too_large);
    CHECK(keep({7, 9, {{"c", "", {"1"}}}, {"a", "never"}, "ben"}) == Code::ok);
    Rows rows(machine.table);
    CHECK(*settings_version(rows) == 9);
    CHECK(stored_settings(rows)->size() == 2);
    std::string told;
    for (Event& event : machine.events()) {
      if (!event.topic.starts_with("setting-")) continue;
      told += event.topic + " " + event.fields["name"] + " " + event.fields["by"] + "\n";
    }
    CHECK(told == "setting-set a ada\nsetting-set b ada\nsetting-unset a ben\nsetting-set c ben\n");
  }

  TEST_CASE("changes of settings and reports of gateways have limits") {
    using samples::reason;
    const auto with_bytes = [](size_t bytes) {
      return reason<ChangeSettings>([&](auto& m) {
        m.changes = {{"a", {std::string(bytes, 'x')}}};
      });
    };
    CHECK(with_bytes(kSettingBytesMax - 1) == "");
    CHECK(with_bytes(kSettingBytesMax) == "a setting has 256 KiB or more");
    CHECK(reason<ChangeSettings>([](auto& m) { m.changes.resize(kSettingsMax); }) == "");
    CHECK(reason<ChangeSettings>([](auto& m) { m.changes.resize(kSettingsMax + 1); }) != "");
    CHECK(reason<ReportGateway>([](auto& m) { m.settings.own.resize(16); }) == "");
    CHECK(reason<ReportGateway>([](auto& m) { m.settings.own.resize(17); }) != "");
    CHECK(reason<ReportGateway>([](auto& m) { m.name = "a\nb"; }) != "");
    CHECK(reason<ReportGateway>([](auto& m) { m.settings.trouble.assign(1001, 'x'); }) != "");
  }
}

}  // namespace dfs::lock
