#include "actors/storage/pack_keys.h"

#include <doctest/doctest.h>

#include "messages/doors/pack_format.h"  // the released path still works
#include "messages/key_wrap.h"

namespace dfs::storage {
namespace {

FileHint hint_of_pack(std::string key) {
  return {.sealed_path = {std::move(key)}, .file_offset = FileHint::kPack};
}

}  // namespace

TEST_SUITE("storage") {
  TEST_CASE("pack keys: a key is bare on the disk, and wrapped on the network") {
    const FileHint bare = hint_of_pack(std::string(kKeyBytes, 'k'));
    PackKeys keys(true, secure_random);
    keys.learn(transit_key_of("secret"));
    const FileHint sent = *keys.for_network(7, bare);
    CHECK(is_in_transit(sent.sealed_path));
    CHECK(sent.sealed_path.bytes.find(bare.sealed_path.bytes) == std::string::npos);
    CHECK(*keys.for_disk(7, sent) == bare);
    CHECK(*keys.for_disk(7, bare) == bare);
    CHECK(*keys.for_disk(8, sent) == sent);

    keys.forget();
    CHECK(keys.for_network(7, bare).code() == Code::unavailable);
    CHECK(keys.for_disk(7, sent).code() == Code::unavailable);
    CHECK(*keys.for_network(7, FileHint()) == FileHint());
    keys.learn(transit_key_of("of other heads"));
    CHECK(*keys.for_disk(7, sent) == sent);
    CHECK(*keys.for_network(7, sent) == sent);
  }

  TEST_CASE("pack keys: without a transit key, and in an encrypted pool, a hint stays as it is") {
    const FileHint bare = hint_of_pack(std::string(kKeyBytes, 'k'));
    const FileHint of_pool =
        hint_of_pack(wrap({5, std::string(kKeyBytes, 'p')}, object_key_purpose(7),
                          bare.sealed_path.bytes, secure_random));
    CHECK(*PackKeys(false, secure_random).for_network(7, bare) == bare);
    PackKeys keys(true, secure_random);
    CHECK(*keys.for_disk(7, of_pool) == of_pool);
    CHECK(*keys.for_network(7, of_pool) == of_pool);
    keys.learn("");
    CHECK(*keys.for_network(7, bare) == bare);
  }
}

}  // namespace dfs::storage
