// The change of the sealing key at one head, and what each key opens and proves.
#include "actors/accounts/temporary_key.h"
#include "actors/archive/marks.h"
#include "actors/monitor/rows/keys.h"
#include "actors/monitor/rows/rows.h"
#include "actors/monitor/rows/sealing_row.h"
#include "messages/cluster/sealing.h"
#include "messages/tasks.h"
#include "tests/actors/monitor/test_monitor.h"

namespace dfs {
namespace {

// The first `count` keys of a cluster; the last one is the present one.
SealingKeys ring_of(size_t count) {
  SealingKeys keys;
  for (size_t i = 0; i < count; ++i) keys.use(hash_of_token(std::to_string(i)));
  return keys;
}

struct SealingHead : TestMonitor {
  SealingHead() {
    settings.seal_with(ring_of(1));
    settings.store_sealing_keys = [this](const SealingKeys& keys) {
      if (stores_left == 0) return Result<void>(Code::local_io, "the disk is read-only");
      --stores_left;
      settings.seal_with(keys);
      return Result<void>();
    };
    restart();
    pass(1s);
    REQUIRE(ask(SetPool{.name = "safe", .create = true, .groups = 1, .encrypted = true}).ok());
  }
  Code change_to(const SealingKeys& keys) {
    return ask(ChangeSealingKey{{keys.present()}, keys.ring()}).code();
  }
  bool opens_pool_key(const SealingKeys& secret) {
    Rows rows(table);
    const KeyId id = rows.require<PoolRow>(keys::pool("safe"))->key;
    const Blob wrapped = rows.require<PoolKeyRow>(keys::pool_key(id))->key;
    return unwrap(key_of_keys(secret), pool_key_purpose(id), wrapped.bytes).ok();
  }
  size_t stores_left = SIZE_MAX;
};

}  // namespace

TEST_SUITE("monitor") {
  TEST_CASE_FIXTURE(SealingHead, "a new sealing key renews the keys of pools, and opens the old") {
    CHECK(opens_pool_key(ring_of(1)));
    CHECK(change_to(ring_of(2)) == Code::ok);
    CHECK(change_to(ring_of(2)) == Code::ok);
    CHECK(settings.key_of_keys == ring_of(2));
    CHECK_FALSE(opens_pool_key(ring_of(1)));
    CHECK(opens_pool_key(ring_of(2)));
    CHECK(ask(ExportPoolKeys{"safe"})->keys.size() == 2);
  }

  TEST_CASE_FIXTURE(SealingHead, "a sealing key is on the disk before the log names it") {
    stores_left = 0;
    CHECK(change_to({}) == Code::invalid);
    CHECK(change_to(ring_of(2)) == Code::invalid);
    CHECK(opens_pool_key(ring_of(1)));
    stores_left = 1;
    CHECK(change_to(ring_of(2)) == Code::invalid);
    CHECK(settings.key_of_keys.present() == ring_of(1).present());
    restart();
    REQUIRE(ask(RotatePoolKey{"safe"}).ok());
    CHECK_FALSE(opens_pool_key(ring_of(1)));
    stores_left = 1;
    pass(2s);
    CHECK(settings.key_of_keys == ring_of(2));
  }

  TEST_CASE_FIXTURE(SealingHead, "a head with only a retired key leads when it gets the next") {
    REQUIRE(change_to(ring_of(2)) == Code::ok);
    settings.seal_with(ring_of(1));
    restart();
    CHECK(is_retryable(ask(MakeDir{"/a"}).code()));
    const ShareSealingKeys news{{ring_of(2).present()}};
    CHECK(ask(news).code() == Code::denied);
    from = "monitor/2";
    CHECK(ask(news).ok());
    CHECK(ask(MakeDir{"/a"}).ok());
  }

  TEST_CASE_FIXTURE(SealingHead, "a table from before the change gets the newer sealing key") {
    settings.seal_with(ring_of(2));
    restart();
    pass(1s);
    CHECK_FALSE(opens_pool_key(ring_of(1)));
  }

  TEST_CASE_FIXTURE(SealingHead, "a bad, retired or 65th sealing key is refused") {
    SealingKeys wanted = ring_of(1);
    wanted.use("short");
    CHECK(change_to(wanted) == Code::invalid);
    CHECK(change_to(ring_of(2).present()) == Code::invalid);
    REQUIRE(change_to(ring_of(kSealingKeysMax)) == Code::ok);
    wanted = ring_of(kSealingKeysMax);
    wanted.use(wanted.first());
    CHECK(change_to(wanted) == Code::invalid);
    wanted = ring_of(kSealingKeysMax).present();
    wanted.use(ring_of(kSealingKeysMax + 1).present());
    CHECK(change_to(wanted) == Code::invalid);
    CHECK(settings.key_of_keys == ring_of(kSealingKeysMax));
  }

  TEST_CASE("a mark convinces a head from the past, and the mark of a thief convinces no head") {
    const WrappingKey former = key_of_archive(ring_of(1));
    const WrappingKey present = key_of_archive(ring_of(kSealingKeysMax));
    const HeadsMark mark = archive::proven(present, {"cluster", 1});
    CHECK(mark.invalid() == nullptr);
    CHECK(archive::is_proven(former, mark));
    CHECK(archive::has_later_key(former, mark));
    CHECK_FALSE(archive::has_later_key(present, mark));
    CHECK_FALSE(archive::has_later_key(key_of_archive("of another cluster"), mark));
    CHECK_FALSE(archive::is_proven(present, archive::proven(former, mark)));
  }

  TEST_CASE("a retired sealing key makes no session token that counts") {
    lock::AccountSettings settings;
    settings.key_of_keys = ring_of(1);
    const auto key = lock::make_temporary_key(settings, {});
    CHECK(lock::terms_of_token(settings, key.access_key, key.session_token).ok());
    settings.key_of_keys = ring_of(2);
    CHECK_FALSE(lock::terms_of_token(settings, key.access_key, key.session_token).ok());
  }

  TEST_CASE("the saved keys have the whole ring, under their checksum") {
    SavedKeys saved{"cluster", {}, {}, {{"public"}}};
    set_sealing_keys(saved.keys, ring_of(3));
    std::string text = saved_keys_text(saved);
    CHECK(sealing_keys_of(parse_saved_keys(text)->keys) == ring_of(3));
    text[text.find(ring_of(1).present())] ^= 1;
    CHECK(parse_saved_keys(text).code() == Code::corrupt);
  }
}

}  // namespace dfs
