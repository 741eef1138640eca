#include "actors/archive/catalog.h"

#include <doctest/doctest.h>

namespace dfs::archive {

TEST_SUITE_BEGIN("archive");

TEST_CASE("catalog: the last two bases stay, with the logs since the older one") {
  const auto log = [](LogIndex first) { return log_name({1, first}, 7, first); };
  const std::string former = log_name({0, 900}, 3, 1);
  std::vector<ArchiveFile> files;
  for (const std::string& name :
       {base_name({0, 800}), former, base_name({1, 10}), base_name({1, 300}), base_name({1, 20}),
        log(11), log(15), log(22), log(301), unfinished_name(7, 9), std::string("mark")}) {
    files.push_back({name, 1});
  }
  const Catalog catalog = Catalog::of(files);
  CHECK(catalog.bytes == 10);
  CHECK(catalog.bases.back().position == Position{1, 300});
  CHECK(catalog.needless() ==
        std::vector{base_name({0, 800}), base_name({1, 10}), former, log(11)});
  CHECK(catalog.logs_after({1, 20}).front().name == log(15));
  CHECK(catalog.logs_after({1, 21}).front().name == log(22));
  CHECK(catalog.unfinished == std::vector{unfinished_name(7, 9)});
}

TEST_CASE("catalog: no name leads out of the archive") {
  CHECK(bad_archive_name(log_name({kIncarnationsMax, UINT64_MAX}, UINT64_MAX, 1)) == nullptr);
  CHECK(bad_archive_name(std::string(76, 'a') + ".log") == nullptr);
  CHECK(bad_archive_name(std::string(77, 'a') + ".log") != nullptr);
  for (const char* name : {"", "mark", ".log", "../1.log", "1/2.log", "1.log/..", "1.log.log"}) {
    CHECK_MESSAGE(bad_archive_name(name) != nullptr, name);
  }
  DropArchive drop{{}, std::vector<std::string>(kListEntriesMax, "1.log")};
  CHECK(drop.invalid() == nullptr);
  drop.names.emplace_back("1.log");
  CHECK(drop.invalid() != nullptr);
}

TEST_SUITE_END();

}  // namespace dfs::archive
