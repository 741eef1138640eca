// Who may become a storage node.
#include <algorithm>

#include "actors/monitor/cluster/operations.h"
#include "messages/cluster/servers.h"

namespace dfs {

namespace {

// A spent token is remembered for so long, to tell whoever shows it what became of it.
constexpr int64_t kRememberedMs = 24 * 3600 * int64_t{1000};

bool is_spent(const JoinTokenRow& token, int64_t now_ms) {
  return token.used >= token.uses || token.expires_ms <= now_ms;
}

struct Token {
  std::string key;
  JoinTokenRow row;
};

Result<std::vector<Token>> all_tokens(Rows& rows) {
  std::vector<Token> tokens;
  std::optional<Error> failed;
  const std::string prefix(1, keys::kJoinToken);
  DFS_CHECK(rows.scan(prefix, after_prefix(prefix), [&](auto key, auto value) {
    auto row = decode<JoinTokenRow>(value);
    if (!row) {
      failed = row.error();
      return false;
    }
    tokens.push_back({std::string(key), std::move(*row)});
    return true;
  }));
  if (failed) return *failed;
  return tokens;
}

Error not_let_in(const char* reason, const std::string& what) {
  return Error{Code::denied,
               "this cluster takes new storage nodes only with a token, and " + what +
                   "; have an administrator make one with: dfsctl node token, and start the node "
                   "with --join-token",
               {{"reason", reason}}};
}

}  // namespace

Result<AddJoinTokenReply> add_join_token(VersionedRows& rows, const AddJoinToken& request) {
  const std::string key = keys::join_token(request.hash);
  auto there = rows.get<JoinTokenRow>(key);
  if (!there) return there.error();
  if (*there) return Error{Code::exists, "this token was made before; make another"};
  auto tokens = all_tokens(rows);
  if (!tokens) return tokens.error();
  // When there are many, those that are of no use any more are forgotten sooner.
  const bool crowded = tokens->size() >= kJoinTokensMax / 2;
  size_t kept = 0;
  for (const Token& token : *tokens) {
    const bool old = token.row.expires_ms + kRememberedMs <= rows.time_ms();
    if (old || (crowded && is_spent(token.row, rows.time_ms()))) {
      rows.erase<JoinTokenRow>(token.key);
    } else {
      ++kept;
    }
  }
  if (kept >= kJoinTokensMax) {
    return Error{Code::busy, "there are " + std::to_string(kept) +
                                 " tokens already that nobody has used; wait until some expire"};
  }
  auto cluster = rows.require<ClusterRow>(keys::cluster());
  if (!cluster) return cluster.error();
  const int64_t expires_ms = std::min(rows.time_ms() + request.lasts_ms, kNoEndMs);
  const Welcome welcome = rows.level() < kInvitationsLevel ? Welcome::node : request.welcome;
  rows.put(key, JoinTokenRow{rows.time_ms(), expires_ms, request.uses, 0, 0, rows.requester().user,
                             welcome});
  std::map<std::string, std::string> fields = {{"uses", std::to_string(request.uses)},
                                               {"expires_ms", std::to_string(expires_ms)}};
  if (welcome != Welcome::node) fields["invites"] = welcome == Welcome::head ? "head" : "server";
  rows.note("join-token-made", std::move(fields));
  return AddJoinTokenReply{expires_ms, cluster->join_rule, rows.receipt()};
}

// The row stays for a day, so that whoever shows the token hears that it has ended.
Result<JoinTokenRemoved> remove_join_token(VersionedRows& rows, const RemoveJoinToken& request) {
  DFS_VALUE(std::vector<Token> tokens, all_tokens(rows));
  for (Token& token : tokens) {
    const bool is_named = token.key.starts_with(keys::join_token(request.hash));
    if (!is_named || token.row.expires_ms <= rows.time_ms()) continue;
    token.row.expires_ms = rows.time_ms();
    rows.put(token.key, token.row);
    rows.note("join-token-removed", {{"id", token.key.substr(1, kTokenIdBytes)}});
    return JoinTokenRemoved{rows.receipt()};
  }
  return Error{Code::not_found, "there is no invitation " + request.hash.substr(0, kTokenIdBytes) +
                                    " (any more); dfsctl node tokens lists them"};
}

Result<SetJoinRuleReply> set_join_rule(VersionedRows& rows, const SetJoinRule& request) {
  auto cluster = rows.require<ClusterRow>(keys::cluster());
  if (!cluster) return cluster.error();
  if (cluster->join_rule != request.rule) {
    cluster->join_rule = request.rule;
    rows.put(keys::cluster(), std::move(*cluster));
    rows.note("join-rule-set", {{"rule", request.rule == JoinRule::token ? "token" : "open"}});
  }
  return SetJoinRuleReply{rows.receipt()};
}

Result<NodeAdmission> let_in(VersionedRows& rows, JoinRule rule, const std::string& token,
                             NodeId node) {
  const bool needed = rule == JoinRule::token;
  if (token.empty()) {
    if (!needed) return NodeAdmission();
    return not_let_in(kTokenMissing, "this one showed none");
  }
  const std::string key = keys::join_token(token);
  auto row = rows.get<JoinTokenRow>(key);
  if (!row) return row.error();
  if (!*row || is_spent(**row, rows.time_ms())) {
    if (!needed) return NodeAdmission();
    if (!*row) return not_let_in(kTokenUnknown, "that of this one is not known");
    if ((*row)->used >= (*row)->uses) {
      return not_let_in(kTokenUsed, "that of this one was used already, last by storage/" +
                                        std::to_string((*row)->last_node));
    }
    return not_let_in(kTokenExpired, "that of this one has expired");
  }
  ++(*row)->used;
  (*row)->last_node = node;
  NodeAdmission admission{(*row)->by, (*row)->welcome};
  rows.put(key, std::move(**row));
  return admission;
}

Result<void> check_invitation(Rows& rows, const std::string& hash, bool joins, int64_t now_ms) {
  const auto refusal = [](const char* reason, const std::string& what) {
    return Error{
        Code::denied, what + "; make a new one with: dfsctl cluster invite", {{"reason", reason}}};
  };
  DFS_VALUE(const auto row, rows.get<JoinTokenRow>(keys::join_token(hash)));
  if (!row || row->welcome == Welcome::node) {
    return refusal(kTokenUnknown, "the cluster does not know this invitation");
  }
  if (row->expires_ms <= now_ms) return refusal(kTokenExpired, "the invitation has ended");
  if (!joins || row->used < row->uses) return {};
  return refusal(kTokenUsed,
                 "the invitation is used up, last by storage/" + std::to_string(row->last_node));
}

Result<Done> note_keys_given(VersionedRows& rows, const NoteKeysGiven& request) {
  const std::string node = std::to_string(request.node);
  rows.note("head-keys-given",
            {{"node", node}, {"user", "storage/" + node}, {"source", request.source}});
  return Done{};
}

Result<JoinTokenList> unspent_join_tokens(Rows& rows, int64_t now_ms) {
  auto cluster = rows.require<ClusterRow>(keys::cluster());
  if (!cluster) return cluster.error();
  auto tokens = all_tokens(rows);
  if (!tokens) return tokens.error();
  JoinTokenList list;
  list.rule = cluster->join_rule;
  for (const Token& token : *tokens) {
    const JoinTokenRow& row = token.row;
    if (is_spent(row, now_ms)) continue;
    list.tokens.push_back(
        {token.key.substr(1), row.created_ms, row.expires_ms, row.uses, row.used, row.welcome});
  }
  return list;
}

}  // namespace dfs
