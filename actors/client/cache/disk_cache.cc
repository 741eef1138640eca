#include "actors/client/cache/disk_cache.h"

#include <algorithm>
#include <charconv>
#include <cstddef>
#include <cstdio>
#include <cstring>

#include "messages/encoding/crc32c.h"
#include "messages/message.h"

namespace dfs {

namespace {

constexpr uint64_t kMagic = 0x545241505346445aull;  // "ZDFSPART"
constexpr uint64_t kObjectBytesMax = 1ull << 42;    // for which records are read at all
constexpr uint64_t kFreeShare = 20;                 // of the disk: one of so many parts stays free
constexpr uint64_t kSlackShare = 10;  // made free at once, so that not every file has all counted
constexpr size_t kGhostsMax = 1024;
constexpr const char* kLedger = "ledger";
constexpr const char* kPins = "pins";

// Numbers are in the byte order of this machine, which alone reads them.
struct CacheHeader {
  uint64_t magic = kMagic;
  uint64_t order = 0;
  uint64_t in_main = 0;
  uint64_t uses = 0;
  uint64_t served = 0;
  uint64_t unused[3] = {};
};
static_assert(sizeof(CacheHeader) == 64);

// The fields from one offset to another, for others may change the rest at the same time.
Result<void> write_fields(File& file, const CacheHeader& header, size_t begin, size_t end) {
  return file.write_at(begin, reinterpret_cast<const char*>(&header) + begin, end - begin);
}

uint32_t parts_of(uint64_t bytes) {
  return static_cast<uint32_t>((bytes + kPartBytes - 1) / kPartBytes);
}

uint64_t charge_of(uint64_t claimed_bytes) {
  return std::max(claimed_bytes, kCachedBytesMin);
}

// What follows the cluster in a name: object, size and checksum, each with a dot before it.
constexpr size_t kTailBytes = 1 + 16 + 1 + 16 + 1 + 8;

std::string_view cluster_of(std::string_view name) {
  return name.substr(0, name.size() - kTailBytes);
}

// Nothing when no object has such a name: files of others are left alone.
std::optional<uint64_t> stored_bytes_of(std::string_view name) {
  if (name.size() <= kTailBytes) return std::nullopt;
  const std::string_view tail = name.substr(name.size() - kTailBytes);
  for (size_t i = 0; i < tail.size(); ++i) {
    const bool dot = i == 0 || i == 17 || i == 34;
    const bool digit = (tail[i] >= '0' && tail[i] <= '9') || (tail[i] >= 'a' && tail[i] <= 'f');
    if (dot ? tail[i] != '.' : !digit) return std::nullopt;
  }
  uint64_t bytes = 0;
  (void)std::from_chars(tail.data() + 18, tail.data() + 34, bytes, 16);
  return bytes;
}

}  // namespace

std::string CacheKey::name() const {
  std::string name = cluster;
  const auto is_plain = [](char c) {
    return (c >= '0' && c <= '9') || (c >= 'a' && c <= 'z') || c == '-';
  };
  // It comes from the network and becomes the name of a file.
  std::replace_if(
      name.begin(), name.end(), [&](char c) { return !is_plain(c); }, '_');
  char tail[kTailBytes + 1];
  std::snprintf(tail, sizeof tail, ".%016llx.%016llx.%08x", static_cast<unsigned long long>(object),
                static_cast<unsigned long long>(bytes), crc32c);
  return name + tail;
}

// --- one object ---------------------------------------------------------------------------------

CachedObject::CachedObject(std::unique_ptr<File> file, uint64_t bytes)
    : file_(std::move(file)), bytes_(bytes) {}

// False when this is no file of the cache, or one whose creation was cut short.
bool CachedObject::load() {
  records_.resize(parts_of(bytes_));
  std::string bytes(sizeof(CacheHeader) + records_.size() * sizeof(Record), '\0');
  const auto got = file_->read_at(0, bytes.data(), bytes.size());
  if (!got || *got < bytes.size()) return false;
  CacheHeader header;
  std::memcpy(&header, bytes.data(), sizeof header);
  if (header.magic != kMagic) return false;
  std::memcpy(records_.data(), bytes.data() + sizeof header, bytes.size() - sizeof header);
  entry_.order = header.order;
  entry_.in_main = header.in_main != 0;
  entry_.uses = header.uses;
  entry_.served = header.served;
  entry_.bytes = charge_of(claimed_bytes());
  return true;
}

uint32_t CachedObject::bytes_of(uint32_t part) const {
  return static_cast<uint32_t>(std::min<uint64_t>(kPartBytes, bytes_ - part * kPartBytes));
}

uint64_t CachedObject::place_of(uint32_t part) const {
  return sizeof(CacheHeader) + records_.size() * sizeof(Record) + part * kPartBytes;
}

uint64_t CachedObject::claimed_bytes() const {
  uint64_t bytes = place_of(0);
  for (uint32_t part = 0; part < records_.size(); ++part) {
    if (!records_[part].absent()) bytes += bytes_of(part);
  }
  return bytes;
}

// So that space which a process was about to fill counts even if it was killed then.
Result<void> CachedObject::claim(uint32_t first, uint32_t count) {
  const Record claimed{0, 1};
  for (uint32_t part = first; part < first + count; ++part) {
    if (!records_[part].absent()) continue;
    const uint64_t place = sizeof(CacheHeader) + part * sizeof(Record);
    DFS_CHECK(file_->write_at(place, &claimed, sizeof claimed));
  }
  return {};
}

Result<void> CachedObject::read(uint32_t part, uint8_t* out) const {
  const auto got = file_->read_at(place_of(part), out, bytes_of(part));
  if (!got) return got.error();
  if (*got == bytes_of(part)) return {};
  return {Code::corrupt, "a part in the cache is cut short"};
}

// The record comes last: until then the part is not there.
Result<void> CachedObject::keep(uint32_t part, std::string_view bytes, uint32_t crc) {
  DFS_ASSERT(part < records_.size() && bytes.size() == bytes_of(part));
  DFS_CHECK(file_->write_at(place_of(part), bytes.data(), bytes.size()));
  const Record record{crc, ~crc};
  return file_->write_at(sizeof(CacheHeader) + part * sizeof(Record), &record, sizeof record);
}

// Where two note a use at once, one of them may be forgotten.
void CachedObject::note_use(uint64_t bytes) {
  CacheHeader header;
  const auto got = file_->read_at(0, &header, sizeof header);
  if (!got || *got < sizeof header) return;
  ++header.uses;
  header.served += bytes;
  (void)write_fields(*file_, header, offsetof(CacheHeader, uses), offsetof(CacheHeader, unused));
}

// --- all of them --------------------------------------------------------------------------------

// What the process that makes room must know of the others. Lost or torn, it is found out anew.
struct DiskCache::Ledger {
  bool known = false;
  uint64_t used = 0;  // bytes; never less than there are
  uint64_t next_order = 1;
  uint64_t served = 0;           // bytes, of objects that are gone
  std::vector<uint32_t> ghosts;  // checksums of names that went unused; who comes back stays
  DFS_FIELDS(used, next_order, served, ghosts)
};

struct DiskCache::Pins {
  struct Pin {
    std::string path;
    std::string name;
    DFS_FIELDS(path, name)
    std::string file() const { return path.substr(0, path.find('\0')); }
  };
  std::vector<Pin> pins;
  DFS_FIELDS(pins)

  bool has(const std::string& name) const {
    return std::any_of(pins.begin(), pins.end(), [&](const Pin& pin) { return pin.name == name; });
  }
};

DiskCache::DiskCache(std::shared_ptr<Disk> disk, std::string directory, uint64_t bytes_max)
    : disk_(std::move(disk)), directory_(std::move(directory)), bytes_max_(bytes_max) {}

std::shared_ptr<CachedObject> DiskCache::find(const CacheKey& key) const {
  return open(key.name(), key.bytes);
}

std::shared_ptr<CachedObject> DiskCache::open(const std::string& name, uint64_t bytes) const {
  if (bytes > kObjectBytesMax) return nullptr;
  auto file = disk_->open(path_of(name), {});
  if (!file && file.code() != Code::not_found) {
    file = disk_->open(path_of(name), {.read_only = true});
  }
  if (!file) return nullptr;
  std::shared_ptr<CachedObject> object(new CachedObject(std::move(*file), bytes));
  if (!object->load()) return nullptr;
  object->entry_.name = name;
  return object;
}

Result<std::unique_ptr<DiskLock>> DiskCache::lock() const {
  const auto there = disk_->exists(directory_);
  if (!there) return there.error();
  if (!*there) DFS_CHECK(disk_->make_directories(directory_));
  return disk_->lock(path_of("lock"));
}

Result<std::shared_ptr<CachedObject>> DiskCache::admit(const CacheKey& key, uint32_t first,
                                                       uint32_t count, const std::string& pinned) {
  const uint64_t largest = pinned.empty() ? bytes_max_ / kCachedShareMax : bytes_max_;
  if (key.bytes > largest) {
    return {Code::too_large, "it has " + std::to_string(key.bytes) +
                                 " bytes, and the cache takes " + std::to_string(largest) +
                                 " of one file; see --cache-size"};
  }
  const auto held = lock();
  if (!held) return held.error();
  Ledger ledger = load_ledger();
  const std::string name = key.name();
  std::shared_ptr<CachedObject> object = open(name, key.bytes);
  CachedObject fresh(nullptr, key.bytes);
  fresh.records_.resize(parts_of(key.bytes));
  const CachedObject& now = object != nullptr ? *object : fresh;
  uint64_t claimed = now.claimed_bytes();
  for (uint32_t part = first; part < first + count; ++part) {
    if (now.records_[part].absent()) claimed += now.bytes_of(part);
  }
  const uint64_t more = charge_of(claimed) - now.entry_.bytes;
  DFS_CHECK(make_room(ledger, more, name));
  ledger.used += more;
  if (object == nullptr) {
    auto created = create(key, ledger);
    if (!created) return created;
    object = std::move(*created);
  } else {
    DFS_CHECK(save(ledger));
  }
  DFS_CHECK(object->claim(first, count));
  if (!pinned.empty()) DFS_CHECK(pin(pinned, name));
  return object;
}

// The ledger is saved first: who is killed here has claimed too much, never too little.
Result<std::shared_ptr<CachedObject>> DiskCache::create(const CacheKey& key, Ledger& ledger) {
  const std::string name = key.name();
  const auto ghost =
      std::find(ledger.ghosts.begin(), ledger.ghosts.end(), dfs::crc32c(std::string_view(name)));
  CacheHeader header;
  header.order = ledger.next_order++;
  header.in_main = ghost != ledger.ghosts.end() ? 1 : 0;
  if (ghost != ledger.ghosts.end()) ledger.ghosts.erase(ghost);
  DFS_CHECK(save(ledger));
  auto file = disk_->open(path_of(name), {.create = true});
  if (!file) return std::move(file).error();
  std::shared_ptr<CachedObject> object(new CachedObject(std::move(*file), key.bytes));
  std::string bytes(sizeof header + parts_of(key.bytes) * sizeof(CachedObject::Record), '\0');
  std::memcpy(bytes.data(), &header, sizeof header);
  DFS_CHECK(object->file_->truncate(0));  // what an interrupted creation left
  DFS_CHECK(object->file_->write_at(0, bytes.data(), bytes.size()));
  if (!object->load()) return {Code::io_error, "a file of the cache does not keep what is written"};
  object->entry_.name = name;
  return object;
}

std::vector<CacheEntry> DiskCache::entries(bool cleans) const {
  std::vector<CacheEntry> entries;
  const auto names = disk_->list(directory_);
  if (!names) return entries;
  const Pins pins = load_pins();
  for (const std::string& name : *names) {
    const auto bytes = stored_bytes_of(name);
    if (!bytes) continue;
    const std::shared_ptr<CachedObject> object = open(name, *bytes);
    if (object != nullptr) {
      entries.push_back(object->entry_);
      entries.back().pinned = pins.has(name);
    } else if (cleans) {
      (void)disk_->remove(path_of(name));
    }
  }
  return entries;
}

uint64_t DiskCache::allowance(uint64_t used) const {
  const auto space = disk_->space(directory_);
  if (!space) return bytes_max_;
  const uint64_t spare = space->total_bytes / kFreeShare;
  const uint64_t room = space->free_bytes > spare ? space->free_bytes - spare : 0;
  return std::min(bytes_max_, used + room);
}

// Until `bytes` more fit, what is wanted least goes, but not `name`.
Result<void> DiskCache::make_room(Ledger& ledger, uint64_t bytes, const std::string& name) {
  if (ledger.known && ledger.used + bytes <= allowance(ledger.used)) return {};
  std::vector<CacheEntry> all = entries(true);
  ledger.used = 0;
  for (CacheEntry& entry : all) {
    ledger.used += entry.bytes;
    ledger.next_order = std::max(ledger.next_order, entry.order + 1);
    entry.pinned = entry.pinned || entry.name == name;
  }
  const uint64_t most = allowance(ledger.used);
  const uint64_t wanted = std::max(bytes, most / kSlackShare);
  const Eviction eviction =
      evict(std::move(all), most > wanted ? most - wanted : 0, &ledger.next_order);
  for (const CacheEntry& entry : eviction.removed) {
    DFS_CHECK(disk_->remove(path_of(entry.name)));
    ledger.used -= entry.bytes;
    ledger.served += entry.served;
    if (!entry.in_main) ledger.ghosts.push_back(dfs::crc32c(std::string_view(entry.name)));
  }
  if (ledger.ghosts.size() > kGhostsMax) {
    ledger.ghosts.erase(ledger.ghosts.begin(), ledger.ghosts.end() - kGhostsMax);
  }
  for (const CacheEntry& entry : eviction.moved) {
    CacheHeader header;
    header.order = entry.order;
    header.in_main = 1;
    header.uses = entry.uses;
    auto file = disk_->open(path_of(entry.name), {});
    if (!file) return std::move(file).error();
    DFS_CHECK(
        write_fields(**file, header, offsetof(CacheHeader, order), offsetof(CacheHeader, served)));
  }
  if (ledger.used + bytes <= most) return {};
  return {Code::no_space, "pinned files and the free space of the disk leave no room for it in " +
                              directory_ + "; see dfsctl cache status"};
}

// The checksum, then the fields.
DiskCache::Ledger DiskCache::load_ledger() const {
  const auto bytes = read_file(*disk_, path_of(kLedger));
  uint32_t crc = 0;
  if (!bytes || bytes->size() < sizeof crc) return {};
  std::memcpy(&crc, bytes->data(), sizeof crc);
  const std::string_view fields = std::string_view(*bytes).substr(sizeof crc);
  if (dfs::crc32c(fields) != crc) return {};
  auto ledger = decode<Ledger>(fields);
  if (!ledger) return {};
  ledger->known = true;
  return std::move(*ledger);
}

Result<void> DiskCache::save(const Ledger& ledger) const {
  const std::string fields = encode(ledger);
  const uint32_t crc = dfs::crc32c(fields);
  std::string bytes(sizeof crc, '\0');
  std::memcpy(bytes.data(), &crc, sizeof crc);
  bytes += fields;
  auto file = disk_->open(path_of(kLedger), {.create = true});
  if (!file) return std::move(file).error();
  DFS_CHECK((*file)->truncate(bytes.size()));
  return (*file)->write_at(0, bytes.data(), bytes.size());
}

// --- pins, and what people ask ------------------------------------------------------------------

DiskCache::Pins DiskCache::load_pins() const {
  const auto bytes = read_file(*disk_, path_of(kPins));
  if (!bytes) return {};
  auto pins = decode<Pins>(*bytes);
  return pins ? std::move(*pins) : Pins{};
}

Result<void> DiskCache::save(const Pins& pins) const {
  const std::string bytes = encode(pins);
  if (pins.pins.size() > kCachePinsMax || bytes.size() > kBodyBytesMax) {
    return {Code::too_large, "no more files can be pinned; see dfsctl cache status"};
  }
  return write_file_atomically(*disk_, path_of(kPins), bytes);
}

// A file has one pin in each cluster: that of new content takes the place of the old one.
Result<void> DiskCache::pin(const std::string& path, const std::string& name) {
  Pins all = load_pins();
  const auto old = std::find_if(all.pins.begin(), all.pins.end(), [&](const Pins::Pin& pin) {
    return pin.path == path && cluster_of(pin.name) == cluster_of(name);
  });
  if (old != all.pins.end() && old->name == name) return {};
  if (old != all.pins.end()) all.pins.erase(old);
  std::erase_if(all.pins, [&](const Pins::Pin& pin) {
    return pin.file() == path && cluster_of(pin.name) == cluster_of(name);
  });
  all.pins.push_back({path, name});
  return save(all);
}

Result<bool> DiskCache::unpin(const std::string& path) {
  const auto held = lock();
  if (!held) return held.error();
  Pins all = load_pins();
  const size_t removed =
      std::erase_if(all.pins, [&](const Pins::Pin& pin) { return pin.file() == path; });
  if (removed > 0) DFS_CHECK(save(all));
  return removed > 0;
}

Result<CacheStatus> DiskCache::status() const {
  CacheStatus status;
  status.bytes_max = bytes_max_;
  status.served_bytes = load_ledger().served;
  for (const CacheEntry& entry : entries(false)) {
    ++status.objects;
    status.bytes += entry.bytes;
    status.served_bytes += entry.served;
  }
  for (const Pins::Pin& pin : load_pins().pins) {
    CacheStatus::Pin view{pin.file(), stored_bytes_of(pin.name).value_or(0), 0};
    const std::shared_ptr<CachedObject> object = open(pin.name, view.bytes);
    for (uint32_t part = 0; object != nullptr && part < object->records_.size(); ++part) {
      if (object->has(part)) view.kept_bytes += object->bytes_of(part);
    }
    if (pin.path != view.path && !status.pins.empty() && status.pins.back().path == view.path) {
      status.pins.back().bytes += view.bytes;
      status.pins.back().kept_bytes += view.kept_bytes;
    } else {
      status.pins.push_back(std::move(view));
    }
  }
  return status;
}

Result<uint64_t> DiskCache::clear() {
  const auto there = disk_->exists(directory_);
  if (!there) return there.error();
  if (!*there) return uint64_t{0};
  const auto held = lock();
  if (!held) return held.error();
  uint64_t bytes = 0;
  for (const CacheEntry& entry : entries(true)) {
    DFS_CHECK(disk_->remove(path_of(entry.name)));
    bytes += entry.bytes;
  }
  for (const char* name : {kPins, kLedger}) {
    const auto removed = disk_->remove(path_of(name));
    if (!removed && removed.code() != Code::not_found) return removed.error();
  }
  return bytes;
}

}  // namespace dfs
