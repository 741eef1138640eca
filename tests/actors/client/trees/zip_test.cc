// The names and the records of a ZIP archive.
#include <doctest/doctest.h>

#include <set>

#include "actors/client/trees/zip_format.h"
#include "actors/client/trees/zip_names.h"
#include "messages/utf8.h"

namespace dfs {

TEST_SUITE("trees") {
  TEST_CASE("ZIP: harmless names stay as they are") {
    for (const char* path : {"a/b.txt", "a/", "四 + b", "50%", "a%20b", "%", "%5", ".git", "..a",
                             "what?", "console", "com10", "com", "nulls.txt", " a"}) {
      CHECK(zip_path(path) == path);
    }
  }

  TEST_CASE("ZIP: no name leaves the target on Windows, and each is UTF-8") {
    CHECK(zip_path("a/..\\..\\b") == "a/..%5C..%5Cb");
    CHECK(zip_path("C:/x:stream") == "C%3A/x%3Astream");
    CHECK(zip_path(".. /.../a./") == "..%20/..%2E/a%2E/");
    CHECK(zip_path("nul/COM1.txt/Aux .c/lpt²") == "%6Eul/%43OM1.txt/%41ux .c/%6Cpt²");
    CHECK(zip_path("caf\xe9 50%\n") == "caf%E9 50%25%0A");
  }

  TEST_CASE("ZIP: different names stay different") {
    std::set<std::string> names{"a\\b", "nul", "a.", "\xff"};
    for (int round = 0; round < 3; ++round) {
      for (const std::string& name : std::set(names)) names.insert(zip_path(name));
    }
    CHECK(names.size() == 16);
    std::set<std::string> in_archive;
    for (const std::string& name : names) CHECK(in_archive.insert(zip_path(name)).second);
  }

  TEST_CASE("ZIP: a name that grows stays within 255 bytes") {
    std::string name = "::::";
    while (name.size() < 254) name += "é";
    CHECK(zip_path(name).size() <= 255);
    CHECK(is_utf8(zip_path(name)));
    CHECK(zip_path(name + "a") != zip_path(name + "b"));
  }

  TEST_CASE("ZIP: streamed content is the same however it is cut") {
    for (const size_t size : {1, 65'534, 65'535, 65'536, 131'070, 200'000}) {
      const ZipEntry entry{.name = "a", .size = size, .streamed = true};
      const std::string content(size, 'x');
      std::string whole;
      append_zip_content(whole, entry, 0, content);
      CHECK(whole.size() == zip_content_size(entry));
      for (const size_t step : {1000, 65'535, 65'536}) {
        std::string pieces;
        for (size_t at = 0; at < size; at += step) {
          append_zip_content(pieces, entry, at, content.substr(at, step));
        }
        CHECK((pieces == whole));
      }
    }
  }

  TEST_CASE("ZIP: a descriptor is wide exactly if the content in the archive is over 32 bits") {
    constexpr uint64_t kMax = 0xffffffff;
    constexpr uint64_t kBorder = kMax - uint64_t{5} * 65'533;  // its blocks have kMax bytes
    for (uint64_t size = kBorder - 10; size < kBorder + 10; ++size) {
      const ZipEntry entry{.name = "a", .size = size, .streamed = true};
      CHECK(zip_content_size(entry) != kMax);
      CHECK((zip_content_size(entry) > kMax) == (size >= kBorder));
      CHECK(zip_descriptor(entry).size() == (size >= kBorder ? 24 : 16));
    }
  }
}

}  // namespace dfs
