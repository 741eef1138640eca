// CSV files as spreadsheets save them.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "messages/result.h"

namespace dfs {

using SheetRow = std::vector<std::string>;  // an empty row has no cells

// The text without a byte-order mark, and with \n at the end of each line. UTF-16 and UTF-32 become
// UTF-8; other bytes stay. `usage` for a workbook, and for other files that are no text.
Result<std::string> sheet_text(std::string_view bytes);

struct Sheet {
  std::vector<SheetRow> rows;
  bool open_quote = false;  // a quote in the row after the last one never closes
};
Sheet parse_sheet(std::string_view text, char separator);

// Without spaces at both ends, also those that web pages leave.
std::string trimmed_cell(std::string_view cell);

}  // namespace dfs
