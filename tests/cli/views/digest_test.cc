#include "cli/views/digest.h"

#include <doctest/doctest.h>

using namespace dfs::cli;

TEST_SUITE("cli") {
  TEST_CASE("names stand beside a checksum as md5sum writes them") {
    const struct {
      const char *path, *sum, *shown;
    } cases[] = {
        {"/plain name", "ab", "/plain name"},
        {"/new\nline", "\\ab", "/new\\nline"},
        {"/back\\slash", "\\ab", "/back\\\\slash"},
        {"/cr\r", "\\ab", "/cr\\r"},
        {"/caf\xe9", "ab", "/caf\xe9"},
    };
    for (const auto& [path, sum, shown] : cases) {
      const SumLine line = sum_line("ab", path);
      CHECK(line.sum == sum);
      CHECK(line.path == shown);
    }
  }
}
