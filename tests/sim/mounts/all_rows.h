// For the audits of a table.
#pragma once

#include <map>
#include <string>

#include "actors/table.h"
#include "messages/message.h"

namespace dfs::sim {

template <class Row>
std::map<std::string, Row> all_rows(Table& table, const std::string& prefix) {
  std::map<std::string, Row> rows;
  DFS_ASSERT(table.scan(prefix, after_prefix(prefix), [&](auto key, auto value) {
    rows.emplace(key, *decode<Row>(value));
    return true;
  }));
  return rows;
}

}  // namespace dfs::sim
