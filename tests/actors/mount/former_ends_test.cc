#include "actors/mount/former_ends.h"

#include <doctest/doctest.h>

namespace dfs::mount {
namespace {

TEST_CASE("former ends: a dirty page loses only the zeros that no program has stored") {
  FormerEnds ends;
  std::string pages(2 * kPageBytes, '\0');
  const uint64_t end = kPageBytes + 10;
  ends.add(end);
  ends.add(end + 20);
  CHECK(ends.stored_length(0, pages) == end);
  CHECK(ends.stored_length(0, pages.substr(0, end - 1)) == end - 1);
  CHECK(ends.stored_length(kPageBytes, pages) == pages.size());

  SUBCASE("a byte behind an end shows that the page is younger") {
    pages[end] = 'x';
    CHECK(ends.stored_length(0, pages) == end + 20);
    pages.back() = 'x';
    CHECK(ends.stored_length(0, pages) == pages.size());
  }
  SUBCASE("a page that the kernel has read again may get zeros") {
    ends.forget({0, kPageBytes});
    CHECK(ends.stored_length(0, pages) == end);
    ends.forget({kPageBytes, 1});
    CHECK(ends.stored_length(0, pages) == pages.size());
  }
  SUBCASE("an end between two pages leaves no zeros") {
    ends.add(3 * kPageBytes);
    CHECK(ends.stored_length(2 * kPageBytes, pages) == pages.size());
  }
}

}  // namespace
}  // namespace dfs::mount
