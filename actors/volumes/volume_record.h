// A volume is the directory ROOT/NAME/data with a quota, and that path is its handle. The extended
// attributes of ROOT/NAME are its record. No pod reaches them.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "actors/client/client.h"

namespace dfs::volumes {

// What a new volume is a copy of. One field at most is set.
struct Origin {
  std::string snapshot = {};
  std::string volume = {};  // a handle
  bool is_given() const { return !snapshot.empty() || !volume.empty(); }
  bool operator==(const Origin&) const = default;
};

struct Record {
  uint64_t bytes = 0;
  std::string pool = {};  // empty: that of ROOT
  Origin origin = {};
  std::string claim = {};  // NAMESPACE/NAME, for people and for events
  bool whole = false;      // it has its content and its quota
};

// The paths below one root.
class Places {
 public:
  explicit Places(std::string root) : root_(std::move(root)) {}

  const std::string& root() const { return root_; }
  std::string home_of(const std::string& name) const;
  std::string handle_of(const std::string& name) const;
  // Nothing unless the handle has the form ROOT/NAME/data.
  std::optional<std::string> name_in(const std::string& handle) const;
  // True for each valid path strictly below the root.
  bool contains(const std::string& path) const;

 private:
  std::string root_;
};

std::vector<Xattr> attributes_of(const Record& record);
// Errors: `not_found`; `exists`, the directory is there and has no record.
Task<Result<Record>> read_record(Client& client, std::string home, Moment at = {});
Task<Result<void>> write_size(Client& client, std::string home, uint64_t bytes);
Task<Result<void>> mark_whole(Client& client, std::string home);

}  // namespace dfs::volumes
