// The file with users that `dfsctl user import` and the console take.
#pragma once

#include "actors/client/user_import.h"

namespace dfs {

inline constexpr size_t kUserSheetBytesMax = 16 << 20;
inline constexpr size_t kTitleRowsMax = 50;  // above the header

struct UserSheet {
  std::vector<ImportedUser> users;
  std::vector<ImportProblem> problems;  // their rows are not among `users`
  std::vector<std::string> ignored;     // the titles of other columns
};

// Finds the separator and the header. `usage` if the file as a whole is of no use.
Result<UserSheet> read_user_sheet(std::string_view bytes);

}  // namespace dfs
