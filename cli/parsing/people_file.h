// The file of `dfsctl user export`: CSV with one row for each user, group and used number.
#pragma once

#include <optional>

#include "actors/client/user_import.h"
#include "messages/teams/people.h"

namespace dfs::cli {

inline constexpr size_t kPeopleFileBytesMax = 128 << 20;

// Without a line break at the end.
std::string people_file_text(const std::vector<PeopleRecord>& records);

struct PeopleFile {
  std::vector<PeopleRecord> records;    // groups come first
  std::vector<size_t> rows;             // of each record, for messages
  std::vector<ImportProblem> problems;  // their rows are not among `records`
};
// Nothing if the file does not begin with the header of an export.
std::optional<PeopleFile> read_people_file(std::string_view bytes);

}  // namespace dfs::cli
