#include "messages/crypto/hashes.h"

#include <doctest/doctest.h>

namespace dfs {

TEST_SUITE("messages") {
  TEST_CASE("hashes give the values of RFC 1321 and FIPS 180, and start again") {
    CHECK(to_hex(hash_bytes(HashKind::sha1, "abc")) == "a9993e364706816aba3e25717850c26c9cd0d89d");
    CHECK(to_hex(hash_bytes(HashKind::sha256, "abc")) ==
          "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad");
    Hash md5(HashKind::md5);
    md5.add("a");
    md5.add("bc");
    CHECK(to_hex(md5.finish()) == "900150983cd24fb0d6963f7d28e17f72");
    CHECK(to_hex(md5.finish()) == "d41d8cd98f00b204e9800998ecf8427e");
  }

  TEST_CASE("hex and base64 are read strictly") {
    CHECK(from_hex("4a4b") == "JK");
    CHECK_FALSE(from_hex("4a4B"));
    CHECK(to_base64("\xfb\xff") == "+/8=");
    CHECK(from_base64("+/8=") == "\xfb\xff");
    for (const std::string text : {"4", "4a4", "4g", "4a 4b"}) CHECK_MESSAGE(!from_hex(text), text);
    for (const std::string text : {"+/8", "-_8=", "+/9=", "+/8=x", " +/8="}) {
      CHECK_MESSAGE(!from_base64(text), text);
    }
  }

  TEST_CASE("the beginning of a secret is not that secret") {
    CHECK(same_secret("abc", "abc"));
    for (const char* other : {"", "ab", "abd", "abcd"}) CHECK_FALSE(same_secret("abc", other));
  }
}

}  // namespace dfs
