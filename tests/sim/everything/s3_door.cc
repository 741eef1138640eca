#include "actors/client/ask.h"
#include "actors/client/memory_files.h"
#include "actors/client/transfers/slice_reader.h"
#include "actors/client/transfers/upload.h"
#include "tests/sim/everything/door.h"

namespace dfs::sim::everything {

namespace {

class S3Door : public Door {
 public:
  S3Door(Client& client, const Scenario& scenario, Random random)
      : client_(client), scenario_(scenario), random_(random) {}

  bool can(Ability ability) const override {
    return ability == Ability::store || ability == Ability::replace;
  }

  // Puts that come together share a log entry, and often a pack.
  Done store(std::vector<NewFile>& files) override {
    if (files.size() == 1 && files[0].bytes.size() > 1 && random_.chance(0.2)) {
      co_return DFS_AWAIT(put_in_parts(files[0]));
    }
    Puts puts{files.size()};
    TaskScope scope;
    for (NewFile& file : files) scope.spawn(put_beside_others(file, puts));
    while (puts.under_way > 0) DFS_AWAIT(sleep(client_.bus(), std::chrono::milliseconds(20)));
    co_return puts.outcome;
  }

  Task<Result<std::string>> read(std::string path) override {
    return read_key(client_, key_of(path));
  }

  Done remove(std::string path) override {
    DFS_AWAIT_OK(ask_monitor(client_, DeleteKey{key_of(path)}));
    co_return Result<void>();
  }

 private:
  struct Puts {
    size_t under_way = 0;
    Result<void> outcome = {};
  };

  std::string fresh_etag() {
    const std::string digits = std::to_string(random_.next());
    return std::string(kPartEtagBytes - digits.size(), '0') + digits;
  }

  Task<void> put_beside_others(NewFile& file, Puts& puts) {
    PutKey put{key_of(file.path), fresh_etag()};
    if (random_.chance(0.1)) put.pool = scenario_.pools.front().name;
    const Result<KeyChanged> stored = DFS_AWAIT(send(put, file.bytes));
    if (stored) file.version = stored->entry.version;
    if (!stored) puts.outcome = stored.error();
    --puts.under_way;
  }

  Done put_in_parts(NewFile& file) {
    PutKey join{key_of(file.path), fresh_etag()};
    DFS_AWAIT_VALUE(const KeyChanged begun, ask_monitor(client_, BeginUpload{join.name}));
    join.upload = begun.entry.version;
    const size_t cut = random_.between(1, file.bytes.size() - 1);
    PutKey put = join;
    for (put.part = 1; put.part <= 2; ++put.part) {
      put.etag = fresh_etag();
      DFS_AWAIT_OK(send(put, put.part == 1 ? file.bytes.substr(0, cut) : file.bytes.substr(cut)));
      join.joined.bytes += part_name(put.part) + put.etag;
    }
    DFS_AWAIT_VALUE(const KeyChanged joined, ask_monitor(client_, join));
    file.version = joined.entry.version;
    co_return Result<void>();
  }

  Task<Result<KeyChanged>> send(PutKey put, std::string bytes) {
    KeyChanged changed;
    Upload upload(client_.workbench(), std::make_shared<MemorySource>(std::move(bytes)),
                  put.name.path(), impatient());
    upload.make_key(
        put.name.path(), [&](CommitFile stored) { return commit(put, std::move(stored), changed); },
        put.pool);
    DFS_AWAIT_OK(upload.run());
    co_return changed;
  }

  Done commit(PutKey put, CommitFile stored, KeyChanged& changed) {
    put.stored.push_back(std::move(stored));
    DFS_AWAIT_VALUE(changed, ask_monitor(client_, put));
    co_return Result<void>();
  }

  Client& client_;
  const Scenario& scenario_;
  Random random_;
};

Task<Result<SliceList>> locate_key(Client& client, KeyName name, FileRange range) {
  const OpenKey request{
      .name = std::move(name), .range = range, .packs = true, .codes = true, .frames = true};
  DFS_AWAIT_VALUE(KeyView view, ask_monitor(client, request));
  co_return std::move(view.content);
}

}  // namespace

std::unique_ptr<Door> make_s3_door(Client& client, const Scenario& scenario, Random random) {
  return std::make_unique<S3Door>(client, scenario, random);
}

Task<Result<std::string>> read_key(Client& client, KeyName name) {
  DFS_AWAIT_VALUE(const KeyView view, ask_monitor(client, OpenKey{name}));
  ReadMemory memory(client.bus(), 16 << 20);
  SliceReader reader(client.workbench(), impatient(), memory,
                     [&](FileRange range) { return locate_key(client, name, range); });
  const auto parts = DFS_AWAIT(reader.read({0, view.entry.size}, true));
  DFS_AWAIT_OK(memory.parts.finish());
  if (!parts) co_return parts.error();
  std::string bytes;
  for (const Payload& part : *parts) bytes += part.view();
  co_return bytes;
}

}  // namespace dfs::sim::everything
