// RocksDB's failures as our errors.
#pragma once

#include <string>

#include "messages/result.h"

namespace rocksdb {
class Status;
}

namespace dfs {

// "cannot `action` the table in `directory`", and why.
Error table_error(const rocksdb::Status& status, const char* action, const std::string& directory);

// Whether a failed read means that a file has rotted: it has wrong bytes, cannot be read, or is
// gone.
bool tells_of_rot(const rocksdb::Status& status);

}  // namespace dfs
