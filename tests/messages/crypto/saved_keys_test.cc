#include "messages/crypto/saved_keys.h"

#include <doctest/doctest.h>

#include "messages/codec.h"

namespace dfs {
namespace {

SavedKeys some_saved_keys() {
  return {std::string(32, 'c'),
          {"tcp://10.0.0.1:7000", "tcp://[fd00::2]:7000"},
          {"tcp://10.0.0.1:7005"},
          {{std::string(64, '1'), std::string(64, '2')},
           {std::string(64, '3')},
           std::string(64, '4'),
           {std::string(64, '5')}}};
}

}  // namespace

TEST_SUITE("messages") {
  TEST_CASE("saved keys: the file gives the same keys, also after an editor") {
    const std::string text = saved_keys_text(some_saved_keys());
    std::string edited = "\n  ";
    for (const char letter : text) edited += letter == '\n' ? " \r\n\n\t" : std::string(1, letter);
    for (const std::string& each : {text, edited}) {
      const Result<SavedKeys> read = parse_saved_keys(each);
      REQUIRE(read.ok());
      CHECK(encode(*read) == encode(some_saved_keys()));
    }
  }

  TEST_CASE("saved keys: no changed letter and no cut gives other keys") {
    const std::string text = saved_keys_text(some_saved_keys());
    for (size_t at = 0; at + 1 < text.size(); ++at) {
      std::string changed = text;
      changed[at] = static_cast<char>(changed[at] ^ 1);
      const Result<SavedKeys> read = parse_saved_keys(changed);
      CHECK((!read || encode(*read) == encode(some_saved_keys())));
      CHECK_FALSE(parse_saved_keys(text.substr(0, at)).ok());
    }
    CHECK(parse_saved_keys("hello").code() == Code::invalid);
  }

  TEST_CASE("saved keys: the digest follows both secrets, and no public key") {
    const HeadKeys keys = some_saved_keys().keys;
    HeadKeys other = keys;
    other.cluster_keys.pop_back();
    CHECK(digest_of(other) == digest_of(keys));
    other.cluster_secret.bytes[0] = '0';
    CHECK(digest_of(other) != digest_of(keys));
    CHECK(restore_word_of(other) == restore_word_of(keys));
    other = keys;
    other.sealing_secret.bytes[0] = '0';
    CHECK(digest_of(other) != digest_of(keys));
    CHECK(restore_word_of(other) != restore_word_of(keys));
  }
}

}  // namespace dfs
