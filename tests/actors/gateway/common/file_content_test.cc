#include "actors/gateway/common/file_content.h"

#include <doctest/doctest.h>

#include "actors/gateway/common/upload_memory.h"
#include "tests/broker/fake_bus.h"

namespace dfs::gateway {
namespace {

// The test decides when each window arrives.
class HeldWindows : public WindowedContent {
 public:
  HeldWindows(FakeBus& bus, Downloads& downloads)
      : WindowedContent(bus, {0, 100 * kPartBytes}, downloads), bus_(bus) {}
  ~HeldWindows() override { end_fetches(); }

  void ask() { scope_.spawn(read()); }
  void arrive(size_t number, Result<Payload> bytes) {
    const auto fire = asked.at(number);
    fire(std::move(bytes));
    bus_.advance();
  }

  std::vector<Completion<Result<Payload>>::Fire> asked;
  std::vector<Result<Pieces>> given;

 private:
  Task<void> read() {
    Result<Pieces> pieces = DFS_AWAIT(next());
    given.push_back(std::move(pieces));
  }
  Task<Result<uint64_t>> cut(ByteRange, uint64_t most) override {
    co_return std::min<uint64_t>(most, kPartBytes);
  }
  Task<Result<void>> fetch(std::shared_ptr<Window> window) override {
    Completion<Result<Payload>> arrival;
    asked.push_back(arrival.fire());
    Result<Payload> bytes = co_await arrival;
    if (!bytes) co_return bytes.error();
    window->add(std::move(*bytes));
    co_return Result<void>();
  }

  FakeBus& bus_;
  TaskScope scope_;
};

using HeldShares = std::vector<std::shared_ptr<TransferMemory::Share>>;

Task<void> hold_share(Task<HeldShares::value_type> taking, HeldShares* held) {
  const HeldShares::value_type share = DFS_AWAIT(std::move(taking));
  held->push_back(share);
}

TEST_SUITE("gateway") {
  TEST_CASE("shares: uploads do not wait for those of another user, and the reserve has an end") {
    FakeBus bus;
    TransferMemory memory(104 << 20);
    HeldShares held;
    TaskScope scope;
    const auto begun_of = [&](const std::string& user, int uploads) {
      const size_t before = held.size();
      for (int i = 0; i < uploads; ++i)
        scope.spawn(hold_share(take_upload_memory(memory, bus, user), &held));
      return held.size() - before;
    };
    CHECK(begun_of("ada", 20) < 20);
    bus.advance(TransferMemory::kPatience);
    CHECK(held.size() == 20);
    CHECK(begun_of("bob", 20) == 5);
    size_t served = 0;
    for (int user = 0; user < 30; ++user) served += begun_of(std::to_string(user), 1);
    CHECK(served == 16);
  }

  TEST_CASE("shares: a download does not wait for the windows of another user") {
    FakeBus bus;
    AllDownloads all(0);
    Downloads downloads(all);
    const Downloads::UnderWay counted(downloads);
    HeldShares of_ada, of_bob;
    TaskScope scope;
    for (int i = 0; i < 20; ++i)
      scope.spawn(hold_share(downloads.take_memory(bus, "ada", kPartBytes), &of_ada));
    scope.spawn(hold_share(downloads.take_memory(bus, "bob", kPartBytes), &of_bob));
    CHECK(of_ada.size() == Downloads::kWindowsBytes / kPartBytes);
    CHECK(of_bob.size() == 1);
  }

  TEST_CASE("the blocks of an upload fit its memory, and have whole rows if they can") {
    TransferMemory memory(0);
    for (const auto& [share, block] : {std::pair(5, 1), {11, 3}, {14, 4}, {25, 4}, {26, 8}}) {
      CHECK(block_bytes_in({memory, share * int64_t{kPartBytes}}) == block * uint64_t{kPartBytes});
    }
  }

  TEST_CASE("a download gives each part away when it is its turn, in the memory that it came in") {
    FakeBus bus;
    AllDownloads all(0);
    Downloads downloads(all);
    HeldWindows content(bus, downloads);
    const Payload first = Payload::of(std::string(kPartBytes, 'a'));
    const Payload second = Payload::of(std::string(kPartBytes, 'b'));
    content.ask();
    const size_t ahead = Downloads::kWindowBytesMax / kPartBytes;
    CHECK(content.asked.size() == ahead);
    content.arrive(1, second);
    content.arrive(2, Error{Code::corrupt, "no good copy"});
    CHECK(content.given.empty());
    content.arrive(0, first);
    CHECK(content.given.at(0)->at(0).data() == first.data());
    CHECK(content.asked.size() == ahead);  // a client that stops causes no further reads

    content.ask();
    CHECK(content.given.at(1)->at(0).data() == second.data());
    CHECK(content.asked.size() == ahead + 1);
    content.ask();
    CHECK(content.given.at(2).code() == Code::corrupt);
  }

  TEST_CASE("the downloads of all actors together fetch 16 MiB at once") {
    FakeBus bus;
    AllDownloads all(0);
    Downloads busy(all), quiet(all);
    std::deque<HeldWindows> contents;
    for (int i = 0; i < 32; ++i) contents.emplace_back(bus, i < 24 ? busy : quiet);
    size_t asked[2] = {};
    for (size_t i = 0; i < contents.size(); ++i) {
      contents[i].ask();
      asked[i < 24 ? 0 : 1] += contents[i].asked.size();
    }
    CHECK(asked[0] == 12);
    CHECK(asked[1] == 4);
    CHECK(quiet.window_bytes() == Downloads::kWindowsBytes / 32);
    contents.clear();
    CHECK(all.under_way == 0);
  }
}

}  // namespace
}  // namespace dfs::gateway
