#include "actors/table/rocks_live.h"

#include <algorithm>
#include <charconv>
#include <cstring>

#include "messages/types.h"

namespace dfs {

namespace {

constexpr const char* kLiveName = "/live";
constexpr const char* kRowsName = "rows-";

Error damaged(const std::string& path, const std::string& why) {
  return {Code::corrupt, path + " " + why + "; restore the table from a good copy"};
}

}  // namespace

std::string rows_name(uint64_t number) {
  return kRowsName + std::to_string(number);
}

Result<void> write_live(Disk& disk, const std::string& directory, uint64_t number) {
  return write_file_atomically(disk, directory + kLiveName, rows_name(number));
}

Result<uint64_t> highest_rows_number(Disk& disk, const std::string& directory) {
  DFS_VALUE(const auto names, disk.list(directory));
  uint64_t highest = 0;
  for (const std::string& name : names) {
    if (!name.starts_with(kRowsName)) continue;
    uint64_t number = 0;
    std::from_chars(name.data() + std::strlen(kRowsName), name.data() + name.size(), number);
    highest = std::max(highest, number);
  }
  return highest;
}

Result<Live> find_live(Disk& disk, const std::string& directory) {
  const std::string path = directory + kLiveName;
  const auto text = read_file(disk, path, kNameBytesMax);
  if (text) {
    Live live{0, true};
    const char* digits = text->data() + std::min(text->size(), std::strlen(kRowsName));
    std::from_chars(digits, text->data() + text->size(), live.number);
    if (*text != rows_name(live.number)) return damaged(path, "does not name the rows");
    const auto current = disk.exists(directory + "/" + *text + "/CURRENT");
    if (!current) return current.error();
    if (!*current) return damaged(directory + "/" + *text, "is named by `live` and holds no rows");
    return live;
  }
  if (text.code() == Code::too_large) return damaged(path, "does not name the rows");
  if (text.code() != Code::not_found) return text.error();
  // The first time, or a process died before it had written the file, and so before it had rows.
  const auto names = disk.list(directory);
  if (!names) return names.error();
  for (const std::string& name : *names) {
    if (name.starts_with(kRowsName) && name != rows_name(1)) return damaged(path, "is missing");
  }
  return Live{};
}

Result<void> remove_leftovers(Disk& disk, const std::string& directory, uint64_t live) {
  const auto names = disk.list(directory);
  if (!names) return names.error();
  for (const std::string& name : *names) {
    const bool rows = name.starts_with(kRowsName) && name != rows_name(live);
    const bool unfinished = "/" + name == kLiveName + std::string(".new");
    if (rows || unfinished) DFS_CHECK(disk.remove_tree(directory + "/" + name));
  }
  return {};
}

}  // namespace dfs
