#include <doctest/doctest.h>

#include "actors/client/recovery/vault_kit.h"

using namespace dfs;

TEST_SUITE("vault") {
  TEST_CASE("a kit opens with its passphrase, and tells each other case apart") {
    const VaultKit kit{{"s3://b/p", "https://s3.invalid"}, {"KEY", {"the secret"}}, "c1", {"seal"}};
    const std::string text = *kit_text(kit, "eight ch", kCheapestPasswordCost);
    CHECK(same(*open_kit(text, "eight ch"), kit));
    CHECK(text.find("KEY") == std::string::npos);
    CHECK(kit_text(kit, "seven c", kCheapestPasswordCost).code() == Code::invalid);
    CHECK(open_kit(text, "eight CH").code() == Code::denied);
    CHECK(open_kit("a letter\n", "eight ch").code() == Code::invalid);
    CHECK(open_kit(text.substr(0, text.size() - 60), "eight ch").code() == Code::corrupt);

    std::string mailed;
    for (const char c : text) mailed += c == '\n' ? std::string(" \r\n  ") : std::string(1, c);
    CHECK(open_kit(mailed, "eight ch").ok());
    std::string changed = text;
    changed[text.rfind("sealed") - 10] ^= 1;
    CHECK(open_kit(changed, "eight ch").code() == Code::corrupt);
    changed = text;
    changed.replace(text.find("kit-1"), 5, "kit-2");
    CHECK(open_kit(changed, "eight ch").code() == Code::unsupported);

    CHECK(is_kit_like(text, kit));
    CHECK_FALSE(is_kit_like(text, {kit.place, kit.key, "c2"}));
    CHECK_FALSE(is_kit_like(text, {{"s3://b/q"}, kit.key, "c1"}));
  }

  TEST_CASE("a key file is an AWS profile") {
    const std::string profile = "[backup]\naws_access_key_id = K\naws_secret_access_key=a/b=\n";
    CHECK(same(*parse_vault_key(profile), VaultKey{"K", {"a/b="}}));
    CHECK(same(*parse_vault_key("export AWS_ACCESS_KEY_ID=K\nexport AWS_SECRET_ACCESS_KEY='s'"),
               VaultKey{"K", {"s"}}));
    CHECK(parse_vault_key("aws_access_key_id = K\n").code() == Code::invalid);
    CHECK(parse_vault_key(profile + profile).code() == Code::invalid);
    CHECK(parse_vault_key(profile + "aws_session_token = t\n").code() == Code::invalid);
  }
}
