#include "actors/vault/store.h"

#include <algorithm>

#include "actors/table.h"
#include "actors/vault/sealing.h"
#include "messages/crypto/hashes.h"

namespace dfs::vault {

namespace {

constexpr std::string_view kLabelBegins = "ZDFS vault 1\ncluster ";
constexpr size_t kLabelLengthBytes = 4;

Error only_reads() {
  return {Code::denied, "this cluster only reads its vault"};
}

}  // namespace

Store::Store(std::shared_ptr<RemoteBucket> bucket, std::string address, std::string cluster,
             const SealingKeys& secret, bool writes)
    : bucket_(std::move(bucket)),
      address_(std::move(address)),
      cluster_(std::move(cluster)),
      secret_(secret),
      writes_(writes) {}

Error Store::about(const std::string& name, Error error) const {
  const std::string key = "the key " + name + " of the vault " + address_;
  if (error.code == Code::not_found) {
    error.text = key + " is missing";
  } else if (error.code == Code::corrupt) {
    error.text = key + " is damaged: " + error.text;
  } else if (error.code == Code::unsupported) {
    error.text = key + ": " + error.text;
  } else {
    error.text = "the vault " + address_ + ": " + error.text;
  }
  return error;
}

// open_value() works in place, so each try but the last needs a copy.
Result<Payload> Store::open(const std::string& name, std::string sealed) const {
  std::string secret = secret_.present();
  for (std::string& next : secret_.others()) {
    Result<Payload> value = open_value(key_of_vault(secret, cluster_), name, sealed);
    if (value.code() != Code::corrupt) return value;
    secret = std::move(next);
  }
  return open_value(key_of_vault(secret, cluster_), name, std::move(sealed));
}

// The sealing key may change between two puts of one value.
bool Store::are_same(const std::string& name, std::string_view one, std::string_view other) const {
  if (one == other) return true;
  const Result<Payload> first = open(name, std::string(one));
  const Result<Payload> second = open(name, std::string(other));
  return first && second && first->view() == second->view();
}

// Each provider has its own words for a key that it does not replace. So the key itself decides.
Result<void> Store::put_bytes(const std::string& name, std::string_view bytes) {
  Result<void> stored = uniform_.put(name, bytes);
  const bool is_refused = stored.code() == Code::denied || stored.code() == Code::invalid;
  if (stored || (!is_refused && !stored.error().has_reason(kBrokenUpload))) return stored;
  const Result<std::string> present = reader_.get(name);
  if (present && are_same(name, *present, bytes)) return {};
  if (!is_refused) return stored;
  if (present || present.code() == Code::corrupt || present.error().has_reason(kArchivedKey)) {
    return {Code::conflict, "the bucket does not replace " + name + ": " + stored.error().text};
  }
  return present.code() == Code::unavailable ? present.error() : stored;
}

Result<uint64_t> Store::put(const std::string& name, const std::vector<std::string_view>& pieces) {
  if (!writes_) return only_reads();
  const std::string sealed = seal_value(key_of_vault(secret_.present(), cluster_), name, pieces);
  const Result<void> stored = put_bytes(name, sealed);
  if (!stored) return about(name, stored.error());
  return uint64_t{sealed.size()};
}

// `corrupt` if the key stays damaged, whatever the PUT has said.
Result<uint64_t> Store::put_and_read(const std::string& name,
                                     const std::vector<std::string_view>& pieces) {
  Result<uint64_t> stored = put(name, pieces);
  const Result<Payload> back = get(name);
  // Two first chunks of one object may differ in their time of writing.
  if (back && stored.code() == Code::conflict) return uint64_t{0};
  if (back || (!stored && back.code() == Code::not_found)) return stored;
  return back.error();
}

Result<Payload> Store::get(const std::string& name) {
  Result<std::string> sealed = reader_.get(name);
  if (!sealed) return about(name, sealed.error());
  Result<Payload> value = open(name, std::move(*sealed));
  if (!value) return about(name, value.error());
  return value;
}

Result<NamePage> Store::list(const std::string& prefix, const std::string& after) {
  Result<NamePage> page = uniform_.list({prefix, after});
  if (!page) return about(prefix, page.error());
  return page;
}

Result<void> Store::remove(const std::string& name) {
  if (!writes_) return only_reads();
  const Result<void> removed = bucket_->remove(name);
  return removed ? removed : about(name, removed.error());
}

Result<uint64_t> Store::put_chunk(ChunkName name, const std::string& label,
                                  const std::vector<Payload>& bytes, bool mends) {
  std::string length;
  append_u32(length, static_cast<uint32_t>(label.size()));
  std::vector<std::string_view> pieces = {length, label};
  for (const Payload& each : bytes) pieces.push_back(each.view());
  if (!mends) {
    Result<uint64_t> stored = put(chunk_name(name), pieces);
    if (stored.code() != Code::conflict) return stored;
  }
  Result<uint64_t> mended = put_and_read(chunk_name(name), pieces);
  if (mended.code() != Code::corrupt) return mended;
  name.is_spare = true;
  return put_and_read(chunk_name(name), pieces);
}

Result<Payload> Store::get_or_spare(ChunkName name) {
  Result<Payload> first = get(chunk_name(name));
  if (!is_bad_key(first.code())) return first;
  name.is_spare = true;
  Result<Payload> spare = get(chunk_name(name));
  return is_bad_key(spare.code()) ? first : spare;
}

Result<Chunk> Store::get_chunk(const ChunkName& name) {
  DFS_VALUE(const Payload value, get_or_spare(name));
  const size_t size = value.size();
  if (size < kLabelLengthBytes || read_u32(value.view(), 0) > size - kLabelLengthBytes) {
    return about(chunk_name(name), {Code::corrupt, "it is no part of an object"});
  }
  const size_t length = read_u32(value.view(), 0);
  const size_t begin = kLabelLengthBytes + length;
  return Chunk{std::string(value.view().substr(kLabelLengthBytes, length)),
               value.slice(begin, size - begin)};
}

// The first sealing key proves it, so it never changes and fits each kit.
std::string Store::label() const {
  const std::string text = std::string(kLabelBegins) + cluster_ + "\n";
  return text + "proof " + to_hex(hmac_sha256(key_of_vault(secret_.first(), cluster_), text)) +
         "\n";
}

Result<void> Store::check_label() {
  const Result<std::string> text = reader_.get(kLabelName);
  if (!text) return about(kLabelName, text.error());
  const std::string own = label();
  if (*text == own) return {};
  const std::string cluster =
      text->substr(std::min(text->size(), kLabelBegins.size()), cluster_.size());
  if (text->size() != own.size() || !text->starts_with(kLabelBegins) || !from_hex(cluster)) {
    return about(kLabelName, {Code::corrupt, "it is no label of a vault"});
  }
  // Only this cluster can have sealed a claim that opens.
  const Result<Payload> claim = get(claim_name(1));
  if (claim) return about(kLabelName, {Code::corrupt, "it does not fit the other keys"});
  if (claim.code() == Code::unavailable) return claim.error();
  if (cluster != cluster_) {
    return Error{Code::exists, address_ + " is the vault of cluster " + cluster + ", not of " +
                                   cluster_ + "; each cluster needs a prefix of its own"};
  }
  return Error{Code::exists, "the vault " + address_ +
                                 " was written with another sealing.key; a new sealing.key needs "
                                 "a new prefix, and a new kit"};
}

Result<void> Store::put_label() {
  if (!writes_) return only_reads();
  const Result<void> stored = put_bytes(kLabelName, label());
  if (stored || stored.code() == Code::conflict) return {};
  // A restore needs no label. So one that always fails stops nothing.
  if (reader_.get(kLabelName).code() == Code::corrupt) return {};
  return about(kLabelName, stored.error());
}

// The list may lack the newest claims, so it only tells where to begin.
Result<LastClaim> Store::last_claim(uint64_t known) {
  LastClaim last{known};
  for (NamePage page{{""}, true}; page.more;) {
    DFS_VALUE(page, list(kWriters, page.names.back()));
    for (const std::string& name : page.names) {
      last.writer = std::max(last.writer, parse_claim_name(name).value_or(0));
    }
  }
  const uint64_t listed = last.writer;
  for (uint64_t writer = std::max<uint64_t>(listed, 1);; ++writer) {
    const Result<Claim> claim = get_as<Claim>(claim_name(writer));
    if (claim) {
      last = {writer, *claim};
    } else if (claim.code() == Code::corrupt) {
      // The bucket may fail for all these names, also for those that nobody has written.
      if (writer > listed + 1) return claim.error();
      last = {writer, std::nullopt, claim.error()};
    } else if (claim.code() != Code::not_found) {
      return claim.error();
    } else if (writer > last.writer) {
      return last;
    }
  }
}

Error Store::taken_over() const {
  return {Code::fenced, "a restored cluster has taken the vault " + address_ +
                            " over; this cluster needs another prefix"};
}

// A damaged claim of somebody else may be that of a restored cluster.
Result<void> Store::check_may_claim(const LastClaim& last, const Claim& own, uint64_t known) const {
  if (last.damage && last.writer > known) return *last.damage;
  if (last.claim && last.claim->incarnation > own.incarnation) return taken_over();
  return {};
}

Result<uint64_t> Store::take_over(const Claim& own, uint64_t known, bool overrules) {
  DFS_VALUE(const LastClaim last, last_claim(known));
  if (last.claim == own) return last.writer;
  if (!overrules) DFS_CHECK(check_may_claim(last, own, known));
  DFS_CHECK(put_label());
  DFS_CHECK(put(claim_name(last.writer + 1), {encode(own)}));
  return last.writer + 1;
}

Result<bool> Store::confirm(uint64_t writer, const Claim& own) {
  const Result<Claim> next = get_as<Claim>(claim_name(writer + 1));
  if (next && *next == own) return false;  // the cluster has claimed again meanwhile
  if (next) return taken_over();
  if (next.code() != Code::not_found) return next.error();
  const Result<Claim> present = get_as<Claim>(claim_name(writer));
  if (is_bad_key(present.code())) return false;
  if (!present) return present.error();
  if (*present != own) return taken_over();
  return true;
}

}  // namespace dfs::vault
