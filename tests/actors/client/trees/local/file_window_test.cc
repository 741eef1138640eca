// The number of small files under way follows the time that they take.
#include "actors/client/trees/local/file_window.h"

#include <doctest/doctest.h>

namespace dfs::trees {

TEST_SUITE("client") {
  TEST_CASE(
      "the window of files grows with quick files and shrinks with slow ones, within limits") {
    FileWindow window(2, 4);
    const auto size_after = [&](Duration took) {
      window.file_took(took);
      return window.size();
    };
    for (const size_t size : {3u, 4u, 4u}) CHECK(size_after(Duration::zero()) == size);
    for (const size_t size : {3u, 2u, 2u}) CHECK(size_after(FileWindow::kSlowFile) == size);
  }
}

}  // namespace dfs::trees
