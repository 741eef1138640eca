#include <algorithm>

#include "actors/client/ask.h"
#include "actors/client/memory_files.h"
#include "messages/doors/packs.h"
#include "tests/sim/everything/door.h"

namespace dfs::sim::everything {

namespace {

class ClientDoor : public Door {
 public:
  ClientDoor(Client& client, Random random) : client_(client), random_(random) {}

  bool can(Ability ability) const override {
    return ability != Ability::write && ability != Ability::link;
  }

  Done store(std::vector<NewFile>& files) override {
    if (files.size() == 1) co_return DFS_AWAIT(put(files.front()));
    DFS_AWAIT_VALUE(const Packing packing, ask_monitor(client_, GetPacking{}));
    if (packing.on) co_return DFS_AWAIT(put_packed(files));
    for (NewFile& file : files) DFS_AWAIT_OK(put(file));
    co_return Result<void>();
  }

  Task<Result<std::string>> read(std::string path) override {
    return read_file(client_, std::move(path), {});
  }

  Done remove(std::string path) override {
    DFS_AWAIT_OK(client_.remove(path, true));
    co_return Result<void>();
  }

  Done copy(std::string from, std::string to) override {
    DFS_AWAIT_OK(client_.copy({from, to}, {}));
    co_return Result<void>();
  }

  Done rename(std::string from, std::string to) override {
    DFS_AWAIT_OK(client_.rename(from, to, true));
    co_return Result<void>();
  }

  Done make_directory(std::string path) override {
    DFS_AWAIT_OK(client_.make_dir(path, false));
    co_return Result<void>();
  }

 private:
  Done put(NewFile& file) {
    TransferOptions options = impatient();
    options.block_bytes = kBlockBytesMin;
    const auto source = std::make_shared<MemorySource>(file.bytes, random_.chance(0.1));
    DFS_AWAIT_VALUE(const TransferReport report, client_.put(source, file.path, options));
    file.index = report.receipt.index;
    co_return Result<void>();
  }

  Done put_packed(const std::vector<NewFile>& files) {
    std::vector<SmallFile> members;
    members.reserve(files.size());
    for (const NewFile& file : files)
      members.push_back({.path = file.path, .content = {file.bytes}});
    DFS_AWAIT_OK(client_.put_packed(members, impatient()));
    co_return Result<void>();
  }

  Client& client_;
  Random random_;
};

}  // namespace

bool Door::is_refusal(const Error& error) const {
  constexpr Code kRefusals[] = {Code::not_found, Code::exists,     Code::not_empty,
                                Code::denied,    Code::over_quota, Code::no_space,
                                Code::conflict,  Code::invalid,    Code::unsupported};
  return std::ranges::count(kRefusals, error.code) > 0;
}

std::unique_ptr<Door> make_client_door(Client& client, Random random) {
  return std::make_unique<ClientDoor>(client, random);
}

Task<Result<std::string>> read_file(Client& client, std::string path, Moment at) {
  TransferOptions options = impatient();
  options.at = std::move(at);
  const auto sink = std::make_shared<MemorySink>();
  DFS_AWAIT_OK(client.get(path, sink, options));
  co_return sink->bytes();
}

}  // namespace dfs::sim::everything
