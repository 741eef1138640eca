#include "messages/crypto/invitation.h"

#include <doctest/doctest.h>

#include "messages/agents.h"
#include "messages/cluster/examination.h"
#include "messages/cluster/servers.h"

namespace dfs {
namespace {

Invitation sample_invitation() {
  return {{"tcp://10.0.0.1:7000", "tcp://[fd00::2]:7000", "tcp://gamma.example:17000"},
          {std::string(64, 'a'), std::string(64, '0')},
          std::string(32, 'c')};
}

}  // namespace

TEST_SUITE("messages") {
  TEST_CASE("an invitation is one word, and gives back what went in") {
    const Invitation made = sample_invitation();
    const std::string text = invitation_text(made);
    CHECK(text.find_first_of(" +/=,\"") == std::string::npos);
    for (const std::string& copied : {text, text.substr(0, 80) + "\r\n" + text.substr(80)}) {
      const Result<Invitation> read = parse_invitation(copied);
      REQUIRE(read.ok());
      CHECK(read->brokers == made.brokers);
      CHECK(read->cluster_keys == made.cluster_keys);
      CHECK(read->token == made.token);
    }
  }

  TEST_CASE("an invitation that is cut off, mistyped or too long is refused") {
    const std::string text = invitation_text(sample_invitation());
    for (size_t at = 0; at < text.size(); ++at) {
      CHECK(parse_invitation(text.substr(0, at)).code() == Code::usage);
      std::string mistyped = text;
      mistyped[at] = text[at] == 'A' ? 'B' : 'A';
      CHECK(parse_invitation(mistyped).code() == Code::usage);
    }
    Invitation odd = sample_invitation();
    odd.brokers = {"tcp://10.0.0.1:7000#plain"};
    CHECK(parse_invitation(invitation_text(odd)).code() == Code::usage);
    odd.brokers = {std::string(4096, 'x')};
    CHECK(parse_invitation(invitation_text(odd)).code() == Code::usage);
    odd.brokers.clear();
    CHECK(parse_invitation(invitation_text(odd)).code() == Code::usage);
  }

  TEST_CASE("a fingerprint fits only its key, and only when it is whole") {
    const std::string key(64, 'a');
    CHECK(fingerprint_of(key) == "ffe0-54fe-7ae0-cb6d-c65c-3af9-b61d-5209");
    CHECK(has_fingerprint(key, "FFE054FE 7AE0CB6D:c65c-3af9-b61d-5209"));
    CHECK_FALSE(has_fingerprint(key, "ffe0-54fe"));
    CHECK_FALSE(has_fingerprint(std::string(64, 'b'), fingerprint_of(key)));
  }

  TEST_CASE("the requests of servers have limits") {
    CHECK(DescribeCluster{std::string(kNameBytesMax, 't')}.invalid() == nullptr);
    CHECK(DescribeCluster{std::string(kNameBytesMax + 1, 't')}.invalid() != nullptr);
    CHECK(GetServerDuty{std::string(kAddressBytesMax, 'b')}.invalid() == nullptr);
    CHECK(GetServerDuty{std::string(kAddressBytesMax + 1, 'b')}.invalid() != nullptr);
    CHECK(ExamineMachine{std::vector<std::string>(kExaminedPortsMax)}.invalid() == nullptr);
    CHECK(ExamineMachine{std::vector<std::string>(kExaminedPortsMax + 1)}.invalid() != nullptr);
    CHECK(AddJoinToken{std::string(64, 'a'), 1, 1, static_cast<Welcome>(3)}.invalid() != nullptr);
  }
}

}  // namespace dfs
