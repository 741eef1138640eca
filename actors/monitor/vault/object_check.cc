#include "actors/monitor/vault/object_check.h"

#include <algorithm>

#include "actors/monitor/jobs/proposal.h"
#include "actors/monitor/rows/predecessor_rows.h"

namespace dfs {

namespace {

constexpr size_t kCheckedAtOnce = 512;
constexpr uint64_t kSampledObjects = 16;
// A list may lack a key that is so young. The check asks for such a key before it calls it missing.
constexpr int64_t kListMayLagMs = 3'600'000;

bool is_promised(const SavedRow& row, uint64_t chunk) {
  const uint64_t offset = chunk * vault::kChunkBytes;
  return offset < row.sent || offset >= row.send_until();
}

}  // namespace

Task<Result<void>> ObjectCheck::run() {
  DFS_AWAIT_OK(next_key());
  for (ObjectId from = 0, count = 1;; ++count) {
    DFS_CO_VALUE(const ObjectId with_row, next_row(from));
    const ObjectId id = std::min(key_.name.object, with_row);
    if (id == kEnd) break;
    Chunks listed;
    while (key_.name.object == id) {
      listed.push_back(key_);
      DFS_AWAIT_OK(next_key());
    }
    DFS_AWAIT_OK(judge(id, std::move(listed)));
    if (count % kCheckedAtOnce == 0) DFS_AWAIT_OK(settle());
    from = id + 1;
  }
  co_return DFS_AWAIT(settle());
}

Task<Result<void>> ObjectCheck::next_key() {
  while (true) {
    DFS_AWAIT_VALUE(const auto name, names_.next());
    const auto key = name ? vault::parse_chunk_name(*name) : vault::ChunkName{kEnd};
    if (!key) continue;
    inspection_.found.listed += name ? 1 : 0;
    key_ = {*key, name ? names_.facts() : vault::KeyFacts()};
    co_return Result<void>();
  }
}

Result<ObjectId> ObjectCheck::next_row(ObjectId from) {
  while (!rows_.empty() && rows_.front() < from) rows_.pop_front();
  if (!rows_.empty()) return rows_.front();
  DFS_CHECK(head_.table.scan(keys::saved(from), after_prefix(keys::kSaved), [&](auto key, auto) {
    rows_.push_back(read_u64(key, keys::kSaved.size()));
    return rows_.size() < kCheckedAtOnce;
  }));
  if (rows_.size() < kCheckedAtOnce) rows_.push_back(kEnd);
  return rows_.front();
}

Result<std::optional<ObjectRow>> ObjectCheck::live_object(ObjectId id) {
  DFS_VALUE(auto row, Rows(head_.table).get<ObjectRow>(keys::object(id)));
  if (row && !row->has_own_bytes()) row.reset();
  return row;
}

Task<Result<void>> ObjectCheck::judge(ObjectId id, Chunks listed) {
  DFS_CO_VALUE(const auto row, Rows(head_.table).get<SavedRow>(keys::saved(id)));
  bool is_over = row && row->died != 0 && row->died <= floor_ && row->queued == 0;
  if (is_over) {
    Rows rows(head_.table);
    DFS_CO_VALUE(const bool is_kept, is_predecessor(rows, id));
    is_over = !is_kept;
  }
  if (!row || is_over) {
    if (is_over) checked_.forget.push_back(id);
    if (floor_ != 0 && !listed.empty()) needless_[id] = std::move(listed);
    co_return Result<void>();
  }
  // Another timeline has given this number to another object.
  const auto others =
      std::stable_partition(listed.begin(), listed.end(),
                            [&](const ListedChunk& key) { return key.name.stamp == row->stamp; });
  if (floor_ != 0 && others != listed.end()) needless_[id].assign(others, listed.end());
  listed.erase(others, listed.end());
  const VaultRow& vault = inspection_.open.row;
  if (vault.must_check && row->died == 0) {
    DFS_CO_VALUE(const auto object, live_object(id));
    if (!object) checked_.dead.push_back(id);
  }
  const bool is_sample = head_.bus.random() % (vault.whole.objects + 1) < kSampledObjects;
  Listing listing = listing_of(*row, listed);
  const bool looks_good =
      !listing.is_suspect && listing.chunks.size() == vault::chunks_of(row->size);
  if (looks_good && !is_sample && !reads_all_ && vault.lost.objects == 0) {
    note_size(id, *row, listing);
    co_return Result<void>();
  }
  DFS_AWAIT(reads_.await_room());
  reads_.start(examine(id, *row, std::move(listing), is_sample));
  co_return reads_.take_outcome();
}

// If the row has no size, a key that is shorter than its content may be compressed or cut off.
ObjectCheck::Listing ObjectCheck::listing_of(const SavedRow& row, const Chunks& listed) const {
  Listing listing;
  for (const auto& [name, facts] : listed) {
    if (name.chunk >= vault::chunks_of(row.size)) break;
    if (listing.chunks.empty() || listing.chunks.back() != name.chunk)
      listing.chunks.push_back(name.chunk);
    listing.stored_bytes += facts.size.value_or(0);
    listing.is_suspect = listing.is_suspect || looks_bad(facts);
  }
  if (!row.is_whole() || listing.stored_bytes == 0) return listing;
  const bool learns_size = inspection_.writes() && inspection_.open.row.stamps;
  if (row.stored_bytes != 0 ? listing.stored_bytes != row.stored_bytes
                            : learns_size && listing.stored_bytes <= row.size)
    listing.is_suspect = true;
  return listing;
}

void ObjectCheck::note_size(ObjectId id, const SavedRow& row, const Listing& listing) {
  const bool is_complete = row.is_whole() && listing.chunks.size() == vault::chunks_of(row.size);
  if (is_complete && listing.stored_bytes != row.stored_bytes && inspection_.open.row.stamps)
    checked_.sizes.push_back({id, listing.stored_bytes});
}

Task<Result<void>> ObjectCheck::examine(ObjectId id, SavedRow row, Listing listing,
                                        bool is_sample) {
  DFS_CO_VALUE(const auto object, live_object(id));
  // An earlier writer may have pruned what died in its time.
  if (!object && row.died <= inspection_.open.row.claimed) co_return Result<void>();
  const bool is_lost = object && object->absence == Absence::lost;
  const uint64_t chunks = vault::chunks_of(row.size);
  const uint64_t sample = is_sample ? head_.bus.random() % chunks : chunks;
  const bool is_young = !row.is_whole() || row.sent_ms > began_ms_ - kListMayLagMs;
  BadRange bad{id};
  uint64_t bad_keys = 0;
  for (uint64_t chunk = 0; chunk < chunks; ++chunk) {
    const bool is_listed = std::ranges::binary_search(listing.chunks, chunk);
    const bool is_read =
        reads_all_ || listing.is_suspect || chunk == sample || (is_lost && bad_keys == 0);
    if (!is_promised(row, chunk) || (is_listed && !is_read)) continue;
    const vault::ChunkName name{id, chunk, row.stamp};
    if (is_listed || is_young || bad_keys == 0) {
      const Result<Payload> bytes = DFS_AWAIT(inspection_.read(name));
      if (bytes) continue;
      if (!vault::is_bad_key(bytes.code())) co_return bytes.error();
      inspection_.note_bad(bytes.error());
      // Damage that nobody can mend would be a surprise each day.
      if (is_listed && !listing.is_suspect && object && !is_lost) inspection_.is_sample_bad = true;
    } else {
      inspection_.note_bad({Code::not_found, "the key " + vault::chunk_name(name) + " is missing"});
    }
    if (bad_keys++ == 0) bad.from = chunk * vault::kChunkBytes;
    bad.until = std::min(row.size, (chunk + 1) * vault::kChunkBytes);
  }
  if (bad_keys == 0) {
    note_size(id, row, listing);
    if (is_lost && row.is_whole()) lost_.found.push_back(id);
  } else if (object && object->absence == Absence::none && inspection_.writes()) {
    checked_.resend.push_back(bad);
  } else {
    inspection_.found.beyond_repair += bad_keys;
    // The newest point is from before the death of the object.
    if (inspection_.writes() && row.died > inspection_.open.row.point.index)
      checked_.needs_point = true;
    if (object && object->absence == Absence::in_vault) lost_.lost.push_back(id);
  }
  co_return Result<void>();
}

Task<Result<void>> ObjectCheck::settle() {
  DFS_AWAIT_OK(reads_.join());
  DFS_AWAIT(sleep(head_.bus, Duration::zero()));  // the requests of clients come in between
  if (!checked_.resend.empty() || !checked_.forget.empty() || !checked_.sizes.empty() ||
      !checked_.dead.empty() || checked_.needs_point) {
    checked_.token = inspection_.open.settings.token;
    DFS_AWAIT_OK(apply_command(head_, std::exchange(checked_, {})));
  }
  if (!lost_.lost.empty() || !lost_.found.empty()) {
    DFS_AWAIT_OK(apply_command(head_, std::exchange(lost_, {})));
  }
  co_return DFS_AWAIT(remove_needless());
}

// An object that lives may be sent at any moment, and a late DELETE would hit the new key. So only
// the keys of dead objects go, and those of other timelines. Nothing brings those back.
Task<Result<void>> ObjectCheck::remove_needless() {
  const std::map<ObjectId, Chunks> candidates = std::exchange(needless_, {});
  if (candidates.empty() || !inspection_.deletes()) co_return Result<void>();
  DFS_AWAIT_OK(inspection_.confirm_lead());
  Rows rows(head_.table);
  DFS_CO_VALUE(const auto settings, rows.get<VaultSettingsRow>(keys::kVaultSettings));
  if (!settings || settings->token != inspection_.open.settings.token) co_return no_vault();
  std::vector<std::string> names;
  for (const auto& [id, chunks] : candidates) {
    DFS_CO_VALUE(const auto row, rows.get<SavedRow>(keys::saved(id)));
    DFS_CO_VALUE(const auto object, live_object(id));
    for (const ListedChunk& key : chunks) {
      const bool is_needless = row ? row->stamp != key.name.stamp && row->is_whole() : !object;
      if (is_needless) names.push_back(vault::chunk_name(key.name));
    }
  }
  co_return DFS_AWAIT(inspection_.remove(std::move(names)));
}

}  // namespace dfs
