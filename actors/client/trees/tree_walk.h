// Visits trees entry by entry: a directory first, then its entries by name. It holds one page of
// each directory on the way, and follows no symbolic link.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "actors/client/client.h"

namespace dfs {

struct WalkedEntry {
  std::string path;
  InodeInfo info;
  // Of a directory: `denied` if the asker may not list it, `bad_name` if it is too deep.
  std::optional<Error> closed = {};
};

class TreeWalk {
 public:
  TreeWalk(Client& client, std::vector<std::string> roots, Moment at = {})
      : client_(client), roots_(std::move(roots)), at_(std::move(at)) {}

  // Nothing after the last entry.
  Task<Result<std::optional<WalkedEntry>>> next();

 private:
  struct Directory {
    std::string path;
    ListReply page;
    size_t visited = 0;  // entries of the page
  };

  Task<Result<std::optional<WalkedEntry>>> find_next();
  Task<Result<ListReply>> list(std::string path, std::string after);

  Client& client_;
  const std::vector<std::string> roots_;
  const Moment at_;
  size_t roots_visited_ = 0;
  std::vector<Directory> open_;
};

}  // namespace dfs
