#include "actors/gateway/s3/policies/policy.h"

#include <algorithm>

#include "actors/gateway/http/text.h"
#include "actors/gateway/s3/formats/wildcards.h"
#include "messages/encoding/json.h"
#include "messages/users.h"

namespace dfs::gateway::s3 {

namespace {

using Texts = std::vector<std::string>;

std::string text_of(Value value) {
  std::string_view text;
  return value.as_str(text) ? std::string(text) : value.to_json();
}

// The language lets one value stand for a list of one.
std::vector<Value> list_in(Value value) {
  if (!value.is_array()) return {value};
  std::vector<Value> values;
  for (size_t i = 0; i < value.size(); ++i) values.push_back(value.at(i));
  return values;
}

Result<Texts> texts_in(Value value, const std::string& name) {
  Texts texts;
  for (const Value each : list_in(value)) {
    if (!each.present() || each.is_nil() || each.is_map() || each.is_array()) {
      return malformed_policy(name + " is no text and no list of texts");
    }
    texts.push_back(text_of(each));
  }
  if (texts.empty()) return malformed_policy(name + " is empty");
  return texts;
}

// A field that is misspelt or repeated would otherwise count for nothing.
Result<void> check_fields(Value object, std::string_view names) {
  if (!object.is_map()) return malformed_policy("an object is missing");
  for (size_t i = 0; i < object.size(); ++i) {
    const std::string name = text_of(object.key_at(i));
    if (!is_among(name, names)) return malformed_policy("the field " + name + " has no place here");
    if (object.index_of(name) != i) return malformed_policy("the field " + name + " is repeated");
  }
  return {};
}

Result<std::string> action_in(const std::string& text) {
  const std::string action = lower_case(text);
  if (action == "*") return action;
  if (action.starts_with("s3:")) return action.substr(3);
  return malformed_policy("the action " + text + " does not begin with s3:");
}

Result<std::string> resource_in(const std::string& text, const std::string& bucket) {
  constexpr std::string_view kS3 = "arn:aws:s3:::";
  if (text == "*") return text;
  DFS_CHECK(check_variables(text));
  std::string path = text.starts_with(kS3) ? text.substr(kS3.size()) : "";
  // The key /a is the key a.
  if (const size_t slash = path.find('/'); slash != path.npos) {
    path.erase(slash + 1, std::min(path.find_first_not_of('/', slash), path.size()) - slash - 1);
  }
  if (!path.empty() && (bucket.empty() || fits_pattern(cut_at(path, '/').first, bucket))) {
    return path;
  }
  return malformed_policy("the resource " + text + " is not in " + std::string(kS3) +
                          (bucket.empty() ? "BUCKET" : bucket));
}

Result<Names> names_in(Value statement, const std::string& field, const auto& read) {
  const Value opposite = statement.find("Not" + field);
  Value value = statement.find(field);
  if (value.present() == opposite.present()) {
    return malformed_policy("a statement needs either " + field + " or Not" + field);
  }
  if (opposite.present()) value = opposite;
  if (field == "Principal" && value.is_map()) {
    DFS_CHECK(check_fields(value, "AWS"));
    value = value.find("AWS");
  }
  Names names{.negated = opposite.present()};
  DFS_VALUE(const Texts texts, texts_in(value, field));
  for (const std::string& text : texts) {
    DFS_VALUE(names.patterns.emplace_back(), read(text));
  }
  return names;
}

Result<Principals> principals_in(Value statement, const BoundPrincipals* bound) {
  const auto as_it_is = [](const std::string& text) { return Result<std::string>(text); };
  DFS_VALUE(const Names names, names_in(statement, "Principal", as_it_is));
  Principals all{.negated = names.negated};
  for (const std::string& text : names.patterns) {
    if (text == "*") {
      all.everybody = true;
      continue;
    }
    const std::optional<Principal> one = principal_in(text);
    if (!one) return malformed_policy("the principal " + text + " is not *, a user or a group");
    all.has_group = all.has_group || one->is_group();
    const std::optional<uint32_t> id = bound ? bound->id_of(*one) : id_as_name(*one);
    if (id) (one->is_group() ? all.gids : all.uids).push_back(*id);
    if (!id && !bound && !one->is_group()) all.names.push_back(normal_user(one->name));
  }
  return all;
}

Result<std::vector<Condition>> conditions_in(Value tests, const BoundPrincipals* bound) {
  std::vector<Condition> conditions;
  if (!tests.present()) return conditions;
  DFS_CHECK(check_fields(tests, "*"));
  for (size_t i = 0; i < tests.size(); ++i) {
    const Value keys = tests.value_at(i);
    DFS_CHECK(check_fields(keys, "*"));
    if (keys.size() == 0) return malformed_policy("a condition names no key");
    for (size_t k = 0; k < keys.size(); ++k) {
      const std::string key = text_of(keys.key_at(k));
      DFS_VALUE(const Texts values, texts_in(keys.value_at(k), key));
      DFS_VALUE(conditions.emplace_back(),
                Condition::make(text_of(tests.key_at(i)), key, values, bound));
    }
  }
  return conditions;
}

Result<Statement> statement_in(Value value, const std::string& bucket,
                               const BoundPrincipals* bound) {
  const std::string fields = "Sid Effect Action NotAction Resource NotResource Condition";
  DFS_CHECK(check_fields(value, bucket.empty() ? fields : fields + " Principal NotPrincipal"));
  std::string_view effect;
  value.find("Effect").as_str(effect);
  if (effect != "Allow" && effect != "Deny") return malformed_policy("Effect is Allow or Deny");
  Statement statement{effect == "Allow" ? Effect::allow : Effect::deny, {.everybody = true}};
  if (!bucket.empty()) {
    DFS_VALUE(statement.principals, principals_in(value, bound));
  }
  if (statement.principals.negated && statement.effect == Effect::allow) {
    return malformed_policy("NotPrincipal goes only with Deny");
  }
  const auto in_bucket = [&](const std::string& text) { return resource_in(text, bucket); };
  DFS_VALUE(statement.actions, names_in(value, "Action", action_in));
  DFS_VALUE(statement.resources, names_in(value, "Resource", in_bucket));
  DFS_VALUE(statement.conditions, conditions_in(value.find("Condition"), bound));
  return statement;
}

bool has_name(const Names& names, const auto& fits) {
  return std::ranges::any_of(names.patterns, fits) != names.negated;
}

bool has_asker(const Principals& principals, const Attempt& attempt) {
  const auto name = attempt.facts.find(kUserNameFact);
  const auto is_named = [&](uint32_t gid) { return std::ranges::contains(principals.gids, gid); };
  const bool is_one = principals.everybody ||
                      (attempt.uid && std::ranges::contains(principals.uids, *attempt.uid)) ||
                      std::ranges::any_of(attempt.gids, is_named) ||
                      (name != attempt.facts.end() &&
                       std::ranges::contains(principals.names, name->second.values.front()));
  return is_one != principals.negated;
}

bool applies(const Statement& statement, const Attempt& attempt) {
  const std::string action = lower_case(attempt.action);
  const auto is_action = [&](const std::string& pattern) { return fits_pattern(pattern, action); };
  const auto is_resource = [&](const std::string& pattern) {
    const std::optional<std::string> plain = with_variables(pattern, attempt.facts);
    return plain && fits_pattern(*plain, attempt.resource);
  };
  const auto holds = [&](const Condition& condition) {
    const bool is_open = is_among(condition.key(), attempt.open_facts);
    return is_open ? statement.effect == Effect::allow
                   : condition.holds(attempt.facts, statement.effect);
  };
  return has_name(statement.actions, is_action) && has_asker(statement.principals, attempt) &&
         has_name(statement.resources, is_resource) &&
         std::ranges::all_of(statement.conditions, holds);
}

bool lets_everybody_in(const Statement& statement) {
  return statement.effect == Effect::allow && statement.principals.everybody &&
         std::ranges::none_of(statement.conditions, &Condition::names_askers);
}

}  // namespace

Result<Policy> Policy::parse(std::string_view json, const std::string& bucket,
                             const BoundPrincipals* bound, size_t bytes_max) {
  if (json.size() > bytes_max) {
    return malformed_policy("it has more than " + std::to_string(bytes_max / 1024) + " KiB");
  }
  const Result<std::string> bytes = msgpack_of(json);
  if (!bytes) return malformed_policy(bytes.error().text);
  const Result<Document> document = Document::parse(*bytes);
  if (!document) return malformed_policy(document.error().text);
  const Value root = document->root();
  DFS_CHECK(check_fields(root, "Version Id ID Statement"));
  const Value version = root.find("Version");
  if (version.present() && !is_among(text_of(version), "2012-10-17 2008-10-17")) {
    return malformed_policy("Version is 2012-10-17");
  }
  Policy policy;
  for (const Value statement : list_in(root.find("Statement"))) {
    DFS_VALUE(policy.statements_.emplace_back(), statement_in(statement, bucket, bound));
  }
  return policy;
}

Effect Policy::judge(const Attempt& attempt) const {
  Effect effect = Effect::none;
  for (const Statement& statement : statements_) {
    if (statement.effect > effect && applies(statement, attempt)) effect = statement.effect;
  }
  for (const Policy& limit : limits_) {
    const Effect other = limit.judge(attempt);
    if (effect != Effect::deny && other != Effect::allow) effect = other;
  }
  return effect;
}

void Policy::add_sample_keys(const Attempt& asker, std::set<std::string>& keys) const {
  for (const Policy& limit : limits_) limit.add_sample_keys(asker, keys);
  for (const Statement& statement : statements_) {
    if (statement.effect != Effect::allow || !has_asker(statement.principals, asker)) continue;
    for (const std::string& pattern : statement.resources.patterns) {
      const std::string plain = with_variables(pattern, asker.facts).value_or("");
      const auto [bucket, key] = cut_at(plain, '/');
      if (key.empty() || !fits_pattern(bucket, asker.resource)) continue;
      if (keys.size() < kSampleKeysMax) keys.emplace(key);  // a pattern fits itself
    }
  }
}

bool Policy::is_public() const {
  return std::ranges::any_of(statements_, lets_everybody_in);
}

bool Policy::looks_at_stored_tags() const {
  const auto names_tag = [](const Condition& condition) {
    return condition.key().starts_with(kExistingTagFacts);
  };
  if (std::ranges::any_of(limits_, &Policy::looks_at_stored_tags)) return true;
  return std::ranges::any_of(statements_, [&](const Statement& statement) {
    return std::ranges::any_of(statement.conditions, names_tag);
  });
}

bool Policy::names_groups() const {
  return std::ranges::any_of(
      statements_, [](const Statement& statement) { return statement.principals.has_group; });
}

bool Policy::has_variable(std::string_view variable) const {
  const auto is_in_text = [&](const std::string& text) { return text.contains(variable); };
  const auto is_in_condition = [&](const Condition& each) { return each.has_variable(variable); };
  return std::ranges::any_of(statements_, [&](const Statement& statement) {
    return std::ranges::any_of(statement.resources.patterns, is_in_text) ||
           std::ranges::any_of(statement.conditions, is_in_condition);
  });
}

void Policy::drop_public_statements() {
  std::erase_if(statements_, lets_everybody_in);
}

}  // namespace dfs::gateway::s3
