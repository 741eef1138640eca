#include "messages/doors/named_policies.h"

#include <algorithm>

#include "messages/encoding/hex.h"
#include "messages/teams/groups.h"
#include "messages/utf8.h"

namespace dfs {

namespace {

bool is_line_without(const std::string& text, size_t bytes_max, std::string_view marks) {
  const auto is_control = [](unsigned char c) { return c < ' ' || c == 0x7f; };
  return text.size() <= bytes_max && is_utf8(text) && std::ranges::none_of(text, is_control) &&
         text.find_first_of(marks) == text.npos;
}

const char* bad_policy_holder(const std::string& kind, const std::string& name) {
  if (kind == kUserHolder) return bad_any_user(name);
  if (kind == kGroupHolder) return bad_group(name);
  if (kind == kSourceHolder) return name.empty() ? "the source is missing" : bad_source(name, "");
  if (kind != kDnHolder) return "kind is user, group, dn or source";
  const std::string dn = normal_dn(name);
  const bool good = dn.contains('=') && is_line_without(dn, kDnBytesMax, "");
  return good ? nullptr : "a DN looks like cn=staff,dc=example, and has at most 512 bytes";
}

}  // namespace

const char* bad_policy_name(const std::string& name) {
  const bool good = !name.empty() && name != "." && name != ".." &&
                    is_line_without(name, kPolicyNameBytesMax, ",/");
  return good ? nullptr : "the name of a policy has 1 to 128 bytes of text, without ',' and '/'";
}

// RFC 4514, section 2.4. An '=' in a value needs no escape.
std::string normal_dn(std::string_view dn) {
  std::string normal;
  size_t begin = 0;  // of the present type or value
  bool in_value = false;
  const auto trim = [&] {
    while (normal.size() > begin && normal.back() == ' ') normal.pop_back();
  };
  for (size_t at = 0; at < dn.size(); ++at) {
    const char c = dn[at];
    if (c == '\\' && at + 1 < dn.size()) {
      const auto byte = from_hex(folded_name(std::string(dn.substr(at + 1, 2))));
      const std::string plain = byte.value_or(std::string(1, dn[at + 1]));
      at += byte ? 2 : 1;
      normal += plain.find_first_of(",+\\ ") == plain.npos ? plain : "\\" + to_hex(plain);
    } else if (c == ',' || c == '+' || (c == '=' && !in_value)) {
      trim();
      normal += c;
      begin = normal.size();
      in_value = c == '=';
    } else if (c != ' ' || normal.size() > begin) {
      normal += c;
    }
  }
  trim();
  return folded_name(normal);
}

const char* ChangePolicy::invalid() const {
  if (text.size() > kNamedPolicyBytesMax) return "a named policy has at most 64 KiB";
  return bad_policy_name(name);
}

const char* ChangeHolder::invalid() const {
  if (const char* why = bad_policy_holder(kind, name)) return why;
  for (const auto* names : {&attach, &detach}) {
    if (names->size() > kPoliciesOfHolderMax) return "a holder has at most 64 policies";
    for (const std::string& each : *names) {
      if (const char* why = bad_policy_name(each)) return why;
    }
  }
  if (!only.empty() && only != "yes" && only != "no") return "only is yes or no";
  if (!username.empty() && kind != kUserHolder) return "only a user has a username";
  const bool good =
      is_line_without(username, kPolicyNameBytesMax, "*?") && !username.contains("${");
  return good ? nullptr : "a username has at most 128 bytes of text, without '*', '?' and '${'";
}

const char* ListPolicies::invalid() const {
  if (after.size() > kPolicyNameBytesMax) return "after is longer than a name";
  return name.empty() ? nullptr : bad_policy_name(name);
}

const char* ListHolders::invalid() const {
  return after.size() > 2 * kDnBytesMax ? "after is longer than a holder" : nullptr;
}

}  // namespace dfs
