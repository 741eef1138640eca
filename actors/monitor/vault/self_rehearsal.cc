#include "actors/monitor/vault/self_rehearsal.h"

#include "actors/monitor/jobs/proposal.h"
#include "actors/monitor/vault/commands.h"
#include "messages/encoding/crc32c.h"

namespace dfs {

namespace {
constexpr size_t kRehearsedRowsAtOnce = 8192;
}  // namespace

Task<Result<void>> SelfRehearsal::run() {
  const VaultPoint name = inspection_.open.row.point;
  DFS_CO_VALUE(const auto own, Rows(head_.table).require<PointRow>(keys::own_point(name)));
  DFS_AWAIT_VALUE(vault::Point point, table_.load(inspection_.open, name));
  if (point.at.index != name.index || point.at.hash != own.hash) {
    co_return Error{Code::conflict, "the newest point has another table than the heads had"};
  }
  DFS_AWAIT_VALUE(const std::vector<Sampled> sample, read_all_rows(std::move(point)));
  for (const Sampled& object : sample) DFS_AWAIT_OK(read_content(object));
  co_return Result<void>();
}

// A restore takes the same objects for saved (mark_away()).
Result<SelfRehearsal::RowPage> SelfRehearsal::read_page(Table& table, const std::string& from,
                                                        const vault::Point& point) {
  RowPage page;
  std::vector<ObjectId> ids;
  size_t seen = 0;
  DFS_CHECK(table.scan(from, "", [&](std::string_view key, auto) {
    if (key.starts_with(keys::kSaved)) ids.push_back(read_u64(key, keys::kSaved.size()));
    if (++seen == kRehearsedRowsAtOnce) page.next = std::string(key) + '\0';
    return page.next.empty();
  }));
  Rows rows(table);
  for (const ObjectId id : ids) {
    DFS_VALUE(const SavedRow saved, rows.require<SavedRow>(keys::saved(id)));
    DFS_VALUE(const auto object, rows.get<ObjectRow>(keys::object(id)));
    if (!object || !object->has_own_bytes() || object->absence == Absence::lost) continue;
    if (saved.is_whole() || (point.unreadable == 0 && saved.is_due_at(point.at.index)))
      page.needed.push_back({id, saved, object->crc32c});
  }
  return page;
}

// The table checks each row that it reads. Each object has the same chance to be in the sample.
Task<Result<std::vector<SelfRehearsal::Sampled>>> SelfRehearsal::read_all_rows(vault::Point point) {
  std::vector<Sampled> sample;
  uint64_t seen = 0;
  RowPage page;
  do {
    const auto read = [from = page.next, point](Table& table) {
      return read_page(table, from, point);
    };
    DFS_AWAIT_VALUE(page, table_.read(read));
    for (const Sampled& object : page.needed) {
      if (++seen <= kSampledObjects) {
        sample.push_back(object);
      } else if (const uint64_t place = head_.bus.random() % seen; place < kSampledObjects) {
        sample[place] = object;
      }
    }
  } while (!page.next.empty());
  co_return sample;
}

Task<Result<void>> SelfRehearsal::read_content(Sampled object) {
  const uint64_t chunks = vault::chunks_of(object.saved.size);
  const uint64_t count = std::min(chunks, kChunksOfObject);
  const uint64_t first = head_.bus.random() % (chunks - count + 1);
  uint32_t crc = 0;
  for (uint64_t chunk = first; chunk < first + count; ++chunk) {
    const vault::ChunkName name{object.id, chunk, object.saved.stamp};
    DFS_AWAIT_VALUE(const Payload bytes, inspection_.read(name));
    const auto sum = [bytes, crc] { return Result(crc32c(bytes.view(), crc)); };
    DFS_AWAIT_VALUE(crc, archive::on_pool(head_.bus, sum));
  }
  if (count < chunks || crc == object.crc32c) co_return Result<void>();
  NoteChecked note{inspection_.open.settings.token};
  note.resend.push_back({object.id, 0, object.saved.size});
  DFS_AWAIT_OK(apply_command(head_, note));
  co_return Error{Code::corrupt,
                  "the vault has other bytes for object " + std::to_string(object.id)};
}

}  // namespace dfs
