#include "actors/monitor/retrieval/point_reader.h"

#include "actors/archive/pool.h"
#include "actors/monitor/retrieval/resealer.h"
#include "actors/monitor/rows/object_kinds.h"
#include "messages/frames/frames.h"
#include "messages/packs/pack_format.h"

namespace dfs::retrieval {

namespace {
constexpr size_t kOpenObjectsMax = 3;  // each keeps some chunks
}  // namespace

struct PointReader::OpenObject {
  OpenObject(PointReader& reader, ObjectId id, const SavedRow& saved, uint64_t block_bytes,
             Resealer::Ciphers ciphers)
      : window(reader.bus_, reader.connection_, id, saved, reader.gate_),
        decrypted(reader.bus_, std::bind_front(&OpenObject::read, this), saved.size, block_bytes,
                  std::move(ciphers)) {}

  Task<Result<std::string>> read(FileRange range) {
    Result<std::string> bytes = DFS_AWAIT(window.read(range));
    if (!bytes && vault::is_bad_key(bytes.code())) bytes.error().code = Code::corrupt;
    co_return bytes;
  }

  ChunkWindow window;
  Resealer decrypted;
  std::optional<uint64_t> page_number;
  FramePage page;
};

PointReader::PointReader(Bus& bus, VaultConnection& connection,
                         std::shared_ptr<const PointPools> pools, ChunkWindow::Gate gate)
    : bus_(bus), connection_(connection), pools_(std::move(pools)), gate_(std::move(gate)) {}

PointReader::~PointReader() = default;

Result<std::shared_ptr<PointReader::OpenObject>> PointReader::open(const PointObject& object) {
  const ObjectId id = is_small_object(object.id) ? object.row.pack : object.id_of_row();
  if (const auto known = open_.find(id); known != open_.end()) return known->second;
  if (!object.saved) {
    return Error{Code::corrupt, "the vault never got this content of the pool " + object.pool};
  }
  Resealer::Ciphers ciphers;
  if (const Seal& seal = object.row.seal; seal.cipher != Cipher::none) {
    DFS_VALUE(const std::string key, pools_->open(object_key_purpose(id), seal.key.bytes));
    ciphers.former = std::make_shared<PartCipher>(seal.cipher, key, seal.bound_to(id), seal.framed);
  }
  // The oldest object of a file mostly has most of its slices.
  if (open_.size() == kOpenObjectsMax) open_.erase(std::prev(open_.end()));
  return open_[id] = std::make_shared<OpenObject>(*this, id, *object.saved, object.row.block_bytes,
                                                  std::move(ciphers));
}

Task<Result<std::string>> PointReader::read(const PointObject* object, FileRange range) {
  std::string whole = object->bytes.bytes.bytes;
  if (object->bytes.wrapped) {
    DFS_CO_VALUE(whole, pools_->open(kContentPurpose, whole));
  } else if (whole.empty()) {
    DFS_CO_VALUE(const std::shared_ptr<OpenObject> stored, open(*object));
    if (object->row.seal.compression.is_set()) {
      co_return DFS_AWAIT(expand(object, stored.get(), range));
    }
    if (!is_small_object(object->id)) co_return DFS_AWAIT(stored->decrypted.read(range));
    DFS_AWAIT_VALUE(whole, read_member(object, stored.get()));
  }
  if (range.end() > whole.size()) co_return other_bytes();
  co_return whole.substr(range.offset, range.length);
}

Task<Result<std::string>> PointReader::read_member(const PointObject* member, OpenObject* pack) {
  const ObjectRow& row = member->row;
  std::string key = member->pack_key.bytes;
  if (member->has_pool_key()) {
    DFS_CO_VALUE(key, pools_->open(object_key_purpose(row.pack), key));
  }
  const PackMember place = member_at(key, row.pack_offset, row.size, row.frames);
  const FileRange range{place.offset, place.stored().length};
  DFS_AWAIT_VALUE(std::string stored, pack->read(range));
  auto work = [place, stored = std::move(stored)] { return open_member(place, stored); };
  co_return DFS_AWAIT(archive::on_pool(bus_, std::move(work)));
}

Task<Result<std::string>> PointReader::expand(const PointObject* object, OpenObject* stored,
                                              FileRange range) {
  const Compression& compression = object->row.seal.compression;
  std::string content;
  while (content.size() < range.length) {
    const uint64_t offset = range.offset + content.size();
    const uint64_t number = offset / kPageContentBytes;
    if (stored->page_number != number) {
      DFS_AWAIT_VALUE(const std::string page,
                      stored->decrypted.read(FramePage::place(compression, number)));
      DFS_CO_VALUE(stored->page, FramePage::parse(compression, number, page));
      stored->page_number = number;
    }
    const FileRange part{offset, std::min(range.end(), (number + 1) * kPageContentBytes) - offset};
    const FramePage page = stored->page;
    DFS_AWAIT_VALUE(std::string frames, stored->decrypted.read(page.stored(part)));
    auto work = [page, part, frames = std::move(frames)] { return page.expand(part, frames); };
    DFS_AWAIT_VALUE(const std::string more, archive::on_pool(bus_, std::move(work)));
    content += more;
  }
  co_return content;
}

}  // namespace dfs::retrieval
