#include "actors/accounts/endings.h"

#include <algorithm>

#include "actors/accounts/machine/rows.h"

namespace dfs::lock {

namespace {

constexpr Duration kTokensKept = std::chrono::seconds(10);
constexpr Duration kGatewaySilenceMax = std::chrono::seconds(35);
constexpr size_t kCertificatesMax = 1024;
constexpr std::ptrdiff_t kCertificatesOfHostMax = 8;
constexpr size_t kSessionsLookedAt = 1000;  // in one range of time

Result<void> add_tokens(Rows& rows, int64_t from_ms, int64_t until_ms, std::vector<Ending>& found) {
  std::vector<uint64_t> numbers;
  DFS_CHECK(rows.scan(keys::expiry(from_ms, 0), keys::expiry(until_ms, 0), [&](auto key, auto) {
    numbers.push_back(read_u64(key, 1 + sizeof(int64_t)));
    return numbers.size() < kSessionsLookedAt;
  }));
  for (const uint64_t number : numbers) {
    if (found.size() == kEndingsMax) break;
    DFS_VALUE(const SessionRow row, rows.require<SessionRow>(keys::session(number)));
    if (!row.token || !row.share.empty() || row.label.starts_with(kLinkTokenLabel)) continue;
    found.push_back({row.access_key.empty() ? "token" : "access-key",
                     row.label.empty() ? row.access_key : row.label, row.expires_ms, row.user,
                     number});
  }
  return {};
}

}  // namespace

void Endings::forget_silent(Instant now) {
  std::erase_if(certificates_,
                [&](const auto& known) { return now - known.second.heard > kGatewaySilenceMax; });
}

void Endings::note_certificate(const std::string& host, const NoteCertificate& note, Instant now) {
  forget_silent(now);
  const auto of_host = std::distance(certificates_.lower_bound({host, 0}),
                                     certificates_.upper_bound({host, UINT32_MAX}));
  const bool full = certificates_.size() >= kCertificatesMax || of_host >= kCertificatesOfHostMax;
  if (full && !certificates_.contains({host, note.port})) return;
  certificates_[{host, note.port}] = {note.ends_ms, now};
}

Result<std::vector<Ending>> Endings::soon(Rows& rows, int64_t time_ms, int64_t login_ms,
                                          Instant now) {
  const int64_t until_ms = time_ms + kEndingSoonMs;
  if (!looked_ || now - *looked_ > kTokensKept) {
    // Log-ins end in the first range, so they cannot hide a token that has days left.
    const int64_t split_ms = std::min(time_ms + login_ms + 1, until_ms);
    tokens_.clear();
    DFS_CHECK(add_tokens(rows, time_ms, split_ms, tokens_));
    DFS_CHECK(add_tokens(rows, split_ms, until_ms, tokens_));
    looked_ = now;
  }
  forget_silent(now);
  std::vector<Ending> all;
  for (const auto& [place, known] : certificates_) {
    if (known.ends_ms >= until_ms) continue;
    all.push_back({"certificate", place.first + ":" + std::to_string(place.second), known.ends_ms});
  }
  std::ranges::stable_sort(all, {}, &Ending::ends_ms);
  all.resize(std::min(all.size(), kEndingsMax));
  all.insert(all.end(), tokens_.begin(), tokens_.end());
  return all;
}

}  // namespace dfs::lock
