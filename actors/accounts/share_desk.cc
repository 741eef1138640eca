#include "actors/accounts/share_desk.h"

#include <algorithm>

#include "actors/accounts/machine/operations.h"
#include "messages/crypto/hashes.h"
#include "messages/key_wrap.h"
#include "messages/reasons.h"

namespace dfs::lock {

namespace {

// The table has only a hash of the code. No access key for S3 has a colon in its name.
std::string share_name(const std::string& code) {
  return "share:" + to_hex(hash_bytes(HashKind::sha256, code));
}

std::string code_purpose(const std::string& name) {
  return "zdfs shared link 1 " + name;
}

std::string visit_purpose(uint64_t session) {
  return "zdfs visit 1 " + std::to_string(session);
}

struct KnownShare {
  uint64_t number = 0;
  SessionRow session;
};

class Shares {
 public:
  Shares(Rows& rows, const AccountSettings& settings, const MonitorFacts& host, int64_t now_ms)
      : rows_(rows),
        host_(host),
        random_(settings.random_bytes),
        wrapping_(key_of_keys(settings.key_of_keys)),
        now_ms_(now_ms) {}

  Result<KnownShare> find(const std::string& code) {
    DFS_VALUE(const auto index, rows_.get<AccessKeyRow>(keys::access_key(share_name(code))));
    if (!index) return no_such_share();
    DFS_VALUE(auto session, rows_.require<SessionRow>(keys::session(index->session)));
    if (session.expires_ms <= now_ms_) return no_such_share();
    const Result<void> anchored = host_.check_anchor(index->session, session.below);
    if (!anchored)
      return anchored.code() == Code::login_needed ? no_such_share() : anchored.error();
    return KnownShare{index->session, std::move(session)};
  }

  // The end of the visit that the request proves; 0 if it proves none that goes on.
  int64_t end_of_visit(const KnownShare& share, const OpenShare& request) const {
    const WrappingKey present{0, wrapping_.bytes};  // a thief may have the others
    const auto proof = unwrap(present, visit_purpose(share.number), request.visit.bytes);
    const int64_t until_ms = proof ? static_cast<int64_t>(read_u64(*proof, 0)) : 0;
    return until_ms > now_ms_ ? until_ms : 0;
  }

  Result<OpenedShare> open(const OpenShare& request, bool counted) {
    DFS_VALUE(const KnownShare share, find(request.code));
    const int64_t until_ms = counted ? std::min(now_ms_ + kVisitMs, share.session.expires_ms)
                                     : end_of_visit(share, request);
    if (until_ms == 0)
      return Error{Code::unavailable, "the visit has just ended; ask again", {}, 1};
    DFS_VALUE(TicketReply reply, short_ticket(rows_, share.number, share.session, now_ms_));
    std::string proof;
    append_u64(proof, static_cast<uint64_t>(until_ms));
    return OpenedShare{std::move(reply.ticket),
                       {wrap(wrapping_, visit_purpose(share.number), proof, random_)},
                       until_ms,
                       share.session.expires_ms};
  }

  Result<ShareList> list(const Ticket& asker) {
    DFS_VALUE(const auto own, rows_.get<SessionRow>(keys::session(asker.session)));
    if (!own || own->token) {
      return Error{
          Code::denied, "a service token sees no links; log in", {{"reason", reason::kToken}}};
    }
    // A user has no more sessions than one page holds.
    DFS_VALUE(const SessionList sessions, list_sessions(rows_, {}, asker));
    ShareList list;
    for (const SessionView& each : sessions.sessions) {
      DFS_VALUE(const auto row, rows_.require<SessionRow>(keys::session(each.session)));
      if (row.share.empty() || row.expires_ms <= now_ms_) continue;
      DFS_VALUE(std::string code,
                unwrap(wrapping_, code_purpose(row.access_key), row.secret.bytes));
      const ShareTerms& terms = row.share.front();
      list.links.push_back({each.session, std::move(code), row.below, row.began_ms, row.expires_ms,
                            !terms.password.empty(), terms.visits, terms.visits_max});
    }
    return list;
  }

 private:
  Rows& rows_;
  const MonitorFacts& host_;
  const RandomBytes& random_;
  const WrappingKey wrapping_;
  const int64_t now_ms_;
};

}  // namespace

bool ShareDesk::receive(const Envelope& envelope) {
  return serve_if_among<AddShare, ListShares, OpenShare>(service_, *this, envelope);
}

void ShareDesk::on(const Envelope& envelope, const AddShare& request) {
  const auto asker = tickets_.asker_of(envelope);
  if (!asker) return service_.refuse(envelope, asker.error());
  scope_.spawn(add_share(origin_of(envelope), request, *asker));
}

Task<void> ShareDesk::add_share(Envelope origin, AddShare request, Ticket asker) {
  const std::vector<std::string> owners(1, asker.user);
  const Result<void> confirmed = DFS_AWAIT(follower_.confirm_users(owners));
  if (!confirmed) co_return service_.refuse(origin, confirmed.error());
  IssueShare command;
  if (!request.password.bytes.empty()) {
    Result<PasswordHash> hash = DFS_AWAIT(passwords_.hash_of(request.password.bytes, asker.user));
    if (!hash) co_return service_.refuse(origin, hash.error());
    command.password = std::move(*hash);
  }
  const int64_t now_ms = replica_.time_ms();
  const std::string name = share_name(request.code);
  command.visits_max = request.visits_max;
  command.key = {.token = {.user = asker.user,
                           .label = "shared link",
                           .below = request.path,
                           .read_only = true,
                           .session = granter_.fresh_session(),
                           .lasts_ms = request.lasts_ms,
                           .by_session = asker.session,
                           .origin = {asker.user, source_of(origin.header)},
                           .now_ms = now_ms},
                 .access_key = name,
                 .secret = {wrap(key_of_keys(settings_.key_of_keys), code_purpose(name),
                                 request.code, settings_.random_bytes)}};
  service_.propose_for(
      origin, command.kType, encode(command),
      [this, request, now_ms](const Envelope& asked, const Result<Outcome>& outcome) {
        if (!outcome || outcome->type == Type::Error) return service_.answer(asked, outcome);
        const auto made = decode<AccessKeyReply>(outcome->body);
        if (!made) return service_.refuse(asked, made.error());
        service_.answer_with(
            asked, Result<SharedLink>(SharedLink{made->session, request.code, request.path, now_ms,
                                                 made->expires_ms, !request.password.bytes.empty(),
                                                 0, request.visits_max}));
      });
}

void ShareDesk::on(const Envelope& envelope, const ListShares& request) {
  const auto asker = tickets_.asker_of(envelope);
  if (!asker) return service_.refuse(envelope, asker.error());
  service_.read(envelope, request, [this, asker = *asker](Rows& rows, const ListShares&) {
    return Shares(rows, settings_, host_, replica_.time_ms()).list(asker);
  });
}

void ShareDesk::on(const Envelope& envelope, const OpenShare& request) {
  scope_.spawn(visit_share(origin_of(envelope), request));
}

// The first look at the table only says what to check. The answer comes from a linearizable read.
Task<void> ShareDesk::visit_share(Envelope origin, OpenShare request) {
  const auto reply = [this, request](const Envelope& asked, bool counted) {
    service_.read(asked, request, [this, counted](Rows& rows, const OpenShare& visit) {
      return Shares(rows, settings_, host_, replica_.time_ms()).open(visit, counted);
    });
  };
  Rows rows(table_);
  Shares shares(rows, settings_, host_, replica_.time_ms());
  const Result<KnownShare> share = shares.find(request.code);
  if (!share || shares.end_of_visit(*share, request) != 0) co_return reply(origin, false);
  const ShareTerms& terms = share->session.share.front();
  if (!terms.password.empty()) {
    const Result<void> right =
        DFS_AWAIT(passwords_.check_share_password(share->session.access_key, request.password.bytes,
                                                  terms.password, source_of(origin.header)));
    if (!right) co_return service_.refuse(origin, right.error());
  }
  // The log counts, so a repeated request takes one visit, and two visitors cannot share the last.
  const CountVisit command{share->number};
  service_.propose_for(origin, command.kType, encode(command),
                       [this, reply](const Envelope& asked, const Result<Outcome>& outcome) {
                         if (!outcome || outcome->type == Type::Error)
                           return service_.answer(asked, outcome);
                         reply(asked, true);
                       });
}

}  // namespace dfs::lock
