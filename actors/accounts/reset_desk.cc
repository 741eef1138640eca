#include "actors/accounts/reset_desk.h"

#include "actors/accounts/machine/operations.h"
#include "messages/reasons.h"

namespace dfs::lock {

namespace {

// In the audit. No user can have this name.
constexpr const char* kByHeadKey = "(key of the heads)";
constexpr size_t kAdministratorsNamed = 10;

Result<void> check_administrator(Rows& rows, const std::string& name) {
  DFS_VALUE(const auto user, rows.get<UserRow>(keys::user(name)));
  if (user && user->role == Role::admin && user->source.empty()) return {};
  std::string names;
  size_t count = 0;
  const std::string prefix = keys::user("");
  DFS_CHECK(rows.scan(prefix, after_prefix(prefix), [&](auto key, auto value) {
    const auto other = decode<UserRow>(value);
    if (!other || other->role != Role::admin || !other->source.empty()) return true;
    names += (count++ == 0 ? "" : ", ") + std::string(key.substr(prefix.size()));
    return count < kAdministratorsNamed;
  }));
  return Error{Code::not_found, "there is no administrator " + name + "; name one of: " + names};
}

}  // namespace

bool ResetDesk::receive(const Envelope& envelope) {
  return serve_if_among<ResetPassword>(service_, *this, envelope);
}

// A broker passes such an address on only from a connection that proved the key of the heads.
void ResetDesk::on(const Envelope& envelope, const ResetPassword& request) {
  if (!envelope.header.from.starts_with("head/")) {
    audit_.deny(envelope, {}, "a new password without the key of the heads");
    return service_.refuse(envelope,
                           Error{Code::denied,
                                 "this needs the key of the heads; run dfsd password on a head",
                                 {{"reason", reason::kRole}}});
  }
  scope_.spawn(reset_password(origin_of(envelope), request));
}

Task<void> ResetDesk::reset_password(Envelope origin, ResetPassword request) {
  request.user = normal_user(request.user);
  Result<PasswordHash> hash = DFS_AWAIT(passwords_.hash_of(request.password.bytes));
  Rows rows(table_);
  const Result<void> known = check_administrator(rows, request.user);
  Result<std::vector<SessionView>> ended = tokens_of(rows, request.user, By::admin);
  if (!hash || !known || !ended) {
    service_.refuse(origin, !hash ? hash.error() : !known ? known.error() : ended.error());
    co_return;
  }
  EditUser command;
  command.user = request.user;
  command.set_locked = true;
  command.by_heads = replica_.level() >= kFencingLevel;
  command.password = std::move(*hash);
  command.origin = {kByHeadKey, source_of(origin.header)};
  service_.propose_for(
      origin, command.kType, encode(command),
      [this, tokens = std::move(*ended)](const Envelope& asker, const Result<Outcome>& o) {
        if (!o || o->type == Type::Error) return service_.answer(asker, o);
        const auto changed = decode<UserReply>(o->body);
        if (!changed) return service_.refuse(asker, changed.error());
        limits_.users.succeeded(changed->user.user);
        service_.answer_with(asker, Result<PasswordReset>(PasswordReset{changed->user, tokens}));
      });
}

}  // namespace dfs::lock
