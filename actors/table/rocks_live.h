// The rows of a RocksTable are in a sub-directory, so that a whole table can take the place of
// another. The file `live` names the one that counts. An interrupted restore left all others.
#pragma once

#include <cstdint>
#include <string>

#include "actors/disk.h"

namespace dfs {

struct Live {
  uint64_t number = 1;
  bool known = false;  // to the file `live`, and not just assumed
};

std::string rows_name(uint64_t number);

// All of these block. `directory` is that of the table.
Result<Live> find_live(Disk& disk, const std::string& directory);
Result<void> write_live(Disk& disk, const std::string& directory, uint64_t number);
Result<uint64_t> highest_rows_number(Disk& disk, const std::string& directory);
// Removes all rows but those with the number `live`.
Result<void> remove_leftovers(Disk& disk, const std::string& directory, uint64_t live);

}  // namespace dfs
