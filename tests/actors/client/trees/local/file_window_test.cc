// The number of small files under way follows the time that they take.
#include "actors/client/trees/local/file_window.h"

#include <doctest/doctest.h>

#include <atomic>
#include <thread>
#include <vector>

namespace dfs::cli {

TEST_SUITE("cli") {
  TEST_CASE(
      "the window of files grows with quick files and shrinks with slow ones, within limits") {
    FileWindow window(2, 4);
    const auto size_after = [&](Duration took) {
      window.enter();
      window.leave(took);
      return window.size();
    };
    for (const size_t size : {3u, 4u, 4u}) CHECK(size_after(Duration::zero()) == size);
    for (const size_t size : {3u, 2u, 2u}) CHECK(size_after(FileWindow::kSlowFile) == size);
  }

  TEST_CASE("every thread gets a place in the window of files, and no more than its size at once") {
    FileWindow window(2, 8);
    std::atomic<int> inside = 0;
    std::atomic<int> good_turns = 0;
    const auto take_turns = [&] {
      for (int i = 0; i < 50; ++i) {
        window.enter();
        if (++inside <= 2) ++good_turns;
        std::this_thread::yield();
        --inside;
        window.leave(FileWindow::kSlowFile);
      }
    };
    std::vector<std::jthread> threads(8);
    for (std::jthread& thread : threads) thread = std::jthread(take_turns);
    threads.clear();
    CHECK(good_turns == 400);
  }
}

}  // namespace dfs::cli
