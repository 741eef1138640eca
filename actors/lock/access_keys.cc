// Makes access keys for S3, and checks their signatures (messages/doors/access_keys.h).
#include <algorithm>
#include <chrono>

#include "actors/lock/lock_state.h"
#include "actors/lock/operations.h"
#include "messages/crypto/hashes.h"
#include "messages/key_wrap.h"
#include "messages/reasons.h"

namespace dfs {

namespace {

// A presigned URL lasts up to seven days.
constexpr int64_t kSignatureAgeMsMax = 8 * kAccessTicketMs;

std::string secret_purpose(const std::string& access_key) {
  return "zdfs access key 1 " + access_key;
}

std::string day_of(int64_t time_ms) {
  using namespace std::chrono;
  const year_month_day date(sys_days(floor<days>(milliseconds(time_ms))));
  return std::to_string(int{date.year()} * 10'000LL + unsigned{date.month()} * 100LL +
                        unsigned{date.day()});
}

struct KnownKey {
  uint64_t number = 0;
  lock::SessionRow session;
  std::string secret;
};

class AccessKeys {
 public:
  AccessKeys(Rows& rows, const LockSettings& settings, int64_t now_ms)
      : rows_(rows), wrapping_(key_of_keys(settings.key_of_keys)), now_ms_(now_ms) {}

  Result<OpenedAccessKey> open(const OpenAccessKey& request) {
    DFS_CHECK(check_gateway(request.gateway));
    DFS_VALUE(const std::optional<KnownKey> key, find(request.access_key));
    if (!key || key->session.gateway) {
      return refusal(reason::kAccessKey, "the access key " + request.access_key +
                                             " is not known, or has ended; see: dfsctl token list");
    }
    if (key->session.expires_ms <= now_ms_) {
      return refusal_by_time(reason::kAccessKey,
                             "the access key " + request.access_key +
                                 " has ended; make another with: dfsctl token create --s3");
    }
    Blob signing_key{s3_signing_key(key->secret, day_of(request.signed_ms), request.region)};
    if (!same_secret(s3_signature(signing_key.bytes, request.text), request.signature)) {
      return refusal(reason::kSignature,
                     "the signature does not match; check the secret of the key");
    }
    if (request.signed_ms < now_ms_ - kSignatureAgeMsMax ||
        request.signed_ms > now_ms_ + kAccessTicketMs) {
      return refusal_by_time(reason::kSignature,
                             "the date of the signature is far from the time of the heads");
    }
    DFS_VALUE(TicketReply reply, lock::short_ticket(rows_, key->number, key->session, now_ms_));
    return OpenedAccessKey{std::move(signing_key), std::move(reply.ticket)};
  }

 private:
  static Error refusal(const char* reason, std::string text) {
    return Error{Code::denied, std::move(text), {{"reason", reason}}};
  }

  // The cause `now_ms` tells the gateway that another time would give another answer.
  Error refusal_by_time(const char* reason, std::string text) const {
    Error error = refusal(reason, std::move(text));
    error.cause["now_ms"] = std::to_string(now_ms_);
    return error;
  }

  Result<std::optional<KnownKey>> find(const std::string& name) {
    DFS_VALUE(const auto index, rows_.get<lock::AccessKeyRow>(lock::keys::access_key(name)));
    if (!index) return std::optional<KnownKey>();
    DFS_VALUE(auto session, rows_.require<lock::SessionRow>(lock::keys::session(index->session)));
    Result<std::string> secret = unwrap(wrapping_, secret_purpose(name), session.secret.bytes);
    if (secret) return std::optional(KnownKey{index->session, std::move(session), *secret});
    return Error{Code::io_error,
                 "this head cannot open the access key; give every head the same sealing.key"};
  }

  Result<void> check_gateway(const std::string& shown) {
    const std::string name = shown.substr(0, shown.find(':'));
    DFS_VALUE(const std::optional<KnownKey> key, find(name));
    const bool valid = key && key->session.gateway && key->session.expires_ms > now_ms_;
    if (valid && same_secret(name + ":" + key->secret, shown)) return {};
    return refusal(reason::kGateway,
                   "the s3-ticket of the gateway is not valid; an administrator makes a new one "
                   "with: dfsctl token create --gateway");
  }

  Rows& rows_;
  const WrappingKey wrapping_;
  const int64_t now_ms_;
};

}  // namespace

void Lock::State::on(const Envelope& envelope, const AddAccessKey& request) {
  auto asker = asker_of(envelope);
  if (asker && (request.gateway || (!request.user.empty() && request.user != asker->user))) {
    asker = admin_of(envelope);
  }
  if (!asker) return refuse(envelope, asker.error());
  const lock::IssueAccessKey command{
      .token = {.user = request.user.empty() ? asker->user : request.user,
                .label = request.label,
                .below = request.below,
                .read_only = request.read_only,
                .session = fresh_session(),
                .lasts_ms = request.lasts_ms == 0 ? kNoEndMs : request.lasts_ms,
                .by_session = asker->session,
                .origin = {asker->user, source_of(envelope.header)},
                .now_ms = replica.time_ms()},
      .access_key = request.access_key,
      .secret = {wrap(key_of_keys(settings.key_of_keys), secret_purpose(request.access_key),
                      request.secret.bytes, settings.random_bytes)},
      .gateway = request.gateway};
  propose_for(envelope, command.kType, encode(command),
              [this](const Envelope& origin, const Result<Outcome>& o) { answer(origin, o); });
}

void Lock::State::on(const Envelope& envelope, const OpenAccessKey& request) {
  const auto open = [this, origin = origin_of(envelope)](Rows& rows, const OpenAccessKey& asked) {
    Result<OpenedAccessKey> opened = AccessKeys(rows, settings, replica.time_ms()).open(asked);
    if (opened.code() == Code::denied) deny(origin, {}, "S3 " + opened.error().cause["reason"]);
    return opened;
  };
  read(envelope, request, open);
}

}  // namespace dfs
