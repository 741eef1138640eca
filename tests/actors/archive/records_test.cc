#include "actors/archive/records.h"

#include <doctest/doctest.h>

namespace dfs::archive {

TEST_SUITE_BEGIN("archive");

namespace {

std::vector<std::string> three_records(const std::string& secret) {
  Sealer sealer(key_of_archive(secret), secure_random);
  return {sealer.seal({{RecordKind::log, "cluster"}}), sealer.seal({{RecordKind::piece}, "first"}),
          sealer.seal({{RecordKind::piece}, "other"})};
}

// The bytes of all records, and how the file ends.
std::string unsealed(const std::string& file) {
  Unsealer unsealer(key_of_archive("secret"));
  std::string text;
  for (const char byte : file) {
    unsealer.add({&byte, 1});
    const auto record = unsealer.next();
    if (!record) return text + (record.code() == Code::corrupt ? "corrupt" : "newer");
    if (*record) text += (*record)->bytes + ";";
  }
  return text;
}

}  // namespace

TEST_CASE("records: only the key opens them, whole and in their order") {
  const std::vector<std::string> own = three_records("secret");
  const std::string file = own[0] + own[1] + own[2];
  CHECK(file.find("first") == std::string::npos);
  CHECK(unsealed(file) == ";first;other;");
  CHECK(unsealed(file.substr(0, file.size() - 1)) == ";first;");
  CHECK(unsealed(own[0] + own[2] + own[1]) == ";corrupt");
  CHECK(unsealed(own[0] + three_records("secret")[1]) == ";corrupt");
  CHECK(unsealed(three_records("other")[0]) == "corrupt");
  CHECK(unsealed(own[0] + std::string("\x00\x40\x00\x01", 4)) == ";corrupt");
  for (size_t at = 0; at < file.size(); ++at) {
    std::string changed = file;
    changed[at] ^= 1;
    CHECK(unsealed(changed) != ";first;other;");
  }
  std::string newer = file;
  newer[11] = 2;
  CHECK(unsealed(newer) == "newer");
}

TEST_SUITE_END();

}  // namespace dfs::archive
