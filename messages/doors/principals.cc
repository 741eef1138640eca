#include "messages/doors/principals.h"

#include <algorithm>
#include <charconv>
#include <functional>

#include "messages/encoding/json.h"
#include "messages/users.h"

namespace dfs {

namespace {

constexpr std::string_view kIamArn = "arn:aws:iam::";

enum class PolicyPart : uint8_t { root, statement, principals, tests, keys, user_names, other };

PolicyPart part_below(PolicyPart part, const std::string& field) {
  switch (part) {
    case PolicyPart::root:
      return field == "Statement" ? PolicyPart::statement : PolicyPart::other;
    case PolicyPart::statement:
      if (field == "Principal" || field == "NotPrincipal") return PolicyPart::principals;
      return field == "Condition" ? PolicyPart::tests : PolicyPart::other;
    case PolicyPart::principals:
      return field == "AWS" ? PolicyPart::principals : PolicyPart::other;
    case PolicyPart::tests:
      return field.contains("String") ? PolicyPart::keys : PolicyPart::other;
    case PolicyPart::keys:
      return folded_name(field) == "aws:username" ? PolicyPart::user_names : PolicyPart::other;
    default:
      return PolicyPart::other;
  }
}

std::string plain_text_of(Value value) {
  std::string_view text;
  return value.as_str(text) ? std::string(text) : value.to_json();
}

// Returns the principal that is to take the place of this one, or nullptr.
using VisitMention = std::function<const Principal*(const Mention&)>;

// Writes the value as JSON again.
std::string visit_mentions(Value value, PolicyPart part, bool allows, const VisitMention& visit) {
  if (part == PolicyPart::other) return value.to_json();
  if (value.is_array() || value.is_map()) {
    if (part == PolicyPart::statement && value.is_map()) {
      const Value effect = value.find("Effect");
      allows = effect.present() && plain_text_of(effect) == "Allow";
    }
    std::string inside;
    for (size_t i = 0; i < value.size(); ++i) {
      if (i > 0) inside += ',';
      if (value.is_array()) {
        inside += visit_mentions(value.at(i), part, allows, visit);
        continue;
      }
      const std::string field = plain_text_of(value.key_at(i));
      inside += json_quote(field) + ':';
      inside += visit_mentions(value.value_at(i), part_below(part, field), allows, visit);
    }
    return value.is_array() ? '[' + inside + ']' : '{' + inside + '}';
  }
  const bool is_principal = part == PolicyPart::principals;
  std::optional<Principal> named;
  if (is_principal) named = principal_in(plain_text_of(value));
  if (part == PolicyPart::user_names) named = user_in_condition(plain_text_of(value));
  const Principal* const other = named ? visit({*named, is_principal && allows}) : nullptr;
  if (other == nullptr) return value.to_json();
  return json_quote(is_principal ? other->arn() : other->name);
}

std::string visit_policy(std::string_view policy, const VisitMention& visit) {
  const Result<std::string> bytes = msgpack_of(policy);
  if (!bytes) return std::string(policy);
  const Result<Document> document = Document::parse(*bytes);
  if (!document) return std::string(policy);
  return visit_mentions(document->root(), PolicyPart::root, false, visit);
}

std::optional<uint32_t> id_in(std::string_view text) {
  uint32_t id = 0;
  const char* const end = text.data() + text.size();
  const auto [last, error] = std::from_chars(text.data(), end, id);
  return error == std::errc() && last == end ? std::optional(id) : std::nullopt;
}

}  // namespace

std::string Principal::arn() const {
  if (kind == PrincipalKind::account) return std::string(kIamArn) + name + ":root";
  return std::string(kIamArn) + (is_group() ? ":group/" : ":user/") + name;
}

std::optional<Principal> principal_in(std::string_view text) {
  PrincipalKind kind = PrincipalKind::user;
  if (text.starts_with(kIamArn)) {
    text.remove_prefix(kIamArn.size());
    const size_t colon = text.find(':');
    const std::string_view path = colon == text.npos ? "" : text.substr(colon + 1);
    if (path == "root") {
      kind = PrincipalKind::account;
      text = text.substr(0, colon);
    } else if (path.starts_with("user/") || path.starts_with("group/")) {
      if (path.starts_with("group/")) kind = PrincipalKind::group;
      text = path.substr(path.find('/') + 1);
    } else {
      return std::nullopt;
    }
  }
  const char* const foreign = kind == PrincipalKind::group ? "*?" : "*?:/";
  if (text.empty() || text.find_first_of(foreign) != text.npos) return std::nullopt;
  return Principal{kind, std::string(text)};
}

std::optional<Principal> user_in_condition(std::string_view value) {
  if (value.empty() || value.find_first_of("*?$") != value.npos) return std::nullopt;
  return Principal{PrincipalKind::user, std::string(value)};
}

std::optional<uint32_t> id_as_name(const Principal& principal) {
  return id_in(principal.name);
}

std::vector<Mention> mentions_in(std::string_view policy) {
  std::vector<Mention> all;
  visit_policy(policy, [&](const Mention& mention) -> const Principal* {
    all.push_back(mention);
    return nullptr;
  });
  return all;
}

bool has_user_name_variable(std::string_view policy) {
  const Result<std::string> bytes = msgpack_of(policy);
  return bytes && bytes->contains(kUserNameVariable);
}

std::string with_principals(std::string_view policy,
                            const std::map<std::string, Principal>& others) {
  if (others.empty()) return std::string(policy);
  return visit_policy(policy, [&](const Mention& mention) -> const Principal* {
    const auto other = others.find(mention.principal.arn());
    return other == others.end() ? nullptr : &other->second;
  });
}

std::optional<uint32_t> BoundPrincipals::id_of(const Principal& principal) const {
  const auto found = ids.find(principal.arn());
  return found == ids.end() ? std::nullopt : id_in(found->second);
}

// A user who has taken a kept name must not get its keys by a further rename.
void BoundPrincipals::note_rename(uint32_t uid, const std::string& former_name) {
  if (kept_names.contains(std::to_string(uid))) return;
  has_too_many_renames = has_too_many_renames || kept_names.size() == kKeptNamesMax;
  if (has_too_many_renames) return;
  const std::string kept = name_in_keys(uid, former_name).value_or("");
  kept_names[std::to_string(uid)] = kept;
}

std::optional<std::string> BoundPrincipals::name_in_keys(uint32_t uid,
                                                         const std::string& present_name) const {
  const auto own = kept_names.find(std::to_string(uid));
  if (own != kept_names.end()) {
    return own->second.empty() ? std::nullopt : std::optional(own->second);
  }
  const auto is_mine = [&](const auto& kept) { return kept.second == present_name; };
  if (has_too_many_renames || std::ranges::any_of(kept_names, is_mine)) return std::nullopt;
  return present_name;
}

}  // namespace dfs
