// A log entry with several changes (messages/doors/joined.h) while it is applied. It is a table:
// the real one with the changes that the entry has taken so far. So each change runs as its usual
// operation, and a failure drops only its own rows.
//
// History and the versions of keys know only whole entries. So an entry changes a file only once.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "actors/table.h"
#include "messages/events.h"

namespace dfs {

class JoinedEntry final : public Table {
 public:
  explicit JoinedEntry(Table& table) : table_(table) {}

  // Takes the rows of one more change. False if that needs an entry of its own.
  bool take(const Batch& changes, const std::vector<Event>& events);
  uint32_t events() const { return events_; }
  // Adds the last value of each row to `batch`.
  void finish(Batch& batch);

  Result<std::optional<std::string>> get(std::string_view key) override;
  Result<void> scan(std::string_view from, std::string_view until, const Visit& visit) override;
  Result<void> write(const Batch&, Durability) override { return only_reads(); }
  Result<void> flush() override { return only_reads(); }
  Result<std::optional<std::string>> checkpoint(Disk&, const std::string&,
                                                std::string_view) override {
    return only_reads();
  }
  Result<void> restore(Disk&, const std::string&) override { return only_reads(); }

 private:
  static Error only_reads() { return {Code::unsupported, "an operation only reads the table"}; }

  Table& table_;
  std::map<std::string, std::optional<std::string>, std::less<>> changed_;
  Batch dropped_;  // only the hints of the changes
  uint32_t events_ = 0;
  size_t event_bytes_ = 0;
};

}  // namespace dfs
