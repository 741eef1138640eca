// How a table tunes RocksDB: memory, filters, files and background threads.
#pragma once

#include "actors/table/rocks_table.h"

namespace rocksdb {
struct Options;
}

namespace dfs {

rocksdb::Options options_of(const RocksTableSettings& settings);

}  // namespace dfs
