// Turns the parts of a base into the files of a table. All calls block.
#pragma once

#include "actors/archive/base.h"

namespace dfs::vault {

class BaseParts {
 public:
  BaseParts(const SealingKeys& secret, Disk& disk, const std::string& directory)
      : unsealer_(key_of_archive(secret)), unpacker_(disk, directory) {}

  Result<void> add(std::string_view part) {
    unsealer_.add(part);
    while (!has_ended_) {
      DFS_VALUE(const std::optional<archive::Record> record, unsealer_.next());
      if (!record) break;
      has_ended_ = record->head.kind == archive::RecordKind::end;
      if (!has_ended_) DFS_CHECK(unpacker_.add(*record));
    }
    return {};
  }

  Result<void> finish() const {
    if (has_ended_) return {};
    return {Code::corrupt, "the base in the vault has no end"};
  }

 private:
  archive::Unsealer unsealer_;
  archive::BaseUnpacker unpacker_;
  bool has_ended_ = false;
};

}  // namespace dfs::vault
