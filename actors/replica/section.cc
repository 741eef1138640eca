#include "actors/replica/section.h"

namespace dfs {

Result<std::optional<std::string>> Section::get(std::string_view key) {
  return table_.get(within(key));
}

Result<void> Section::write(const Batch& batch, Durability durability) {
  Batch whole;
  add(batch, whole);
  return table_.write(whole, durability);
}

Result<void> Section::scan(std::string_view from, std::string_view until, const Visit& visit) {
  const std::string end = until.empty() ? after_prefix(prefix_) : within(until);
  return table_.scan(within(from), end, [&](std::string_view key, std::string_view value) {
    return visit(key.substr(prefix_.size()), value);
  });
}

void Section::add(const Batch& changes, Batch& whole) const {
  for (const auto& [key, value] : changes.changes()) {
    value ? whole.put(within(key), *value) : whole.erase(within(key));
  }
}

Result<std::optional<std::string>> Section::checkpoint(Disk&, const std::string&,
                                                       std::string_view) {
  return Error{Code::unsupported, "a section is copied with its whole table alone"};
}

Result<void> Section::restore(Disk&, const std::string&) {
  return Error{Code::unsupported, "a section is replaced with its whole table alone"};
}

}  // namespace dfs
