// Moves the content of single files between this machine and the cluster, with their attributes.
#pragma once

#include <span>

#include "actors/client/trees/local/attribute_bridge.h"
#include "actors/client/trees/local/transfer.h"

namespace dfs::trees {

// One file to move.
struct Move : Places {
  uint64_t bytes = Source::kUnknownSize;
  int64_t modified_ns = 0;  // of the source, where it is known
  bool over_link = false;   // a put replaces a symbolic link at `remote`, and does not follow it
};

class FileTransfers {
 public:
  FileTransfers(Job& job, AttributeBridge& attributes, const TransferOrder& order)
      : job_(job), attributes_(attributes), order_(order) {}

  Task<Result<TransferReport>> put(const Move& move, TransferOptions options);
  // `in_tree`: with others, whose names may be like those of unfinished files.
  Task<Result<TransferReport>> get(const Move& move, TransferOptions options, bool in_tree);

  // False if the order asks for more than put_together() does.
  bool puts_together() const { return order_.transfer.rate == nullptr && !order_.transfer.verify; }
  // Puts files in one step: all of them, or none. With `pack`, they go into one pack, which is
  // uploaded with these options. Without it, they must be tiny.
  Task<Result<std::vector<TransferReport>>> put_together(std::span<const Move* const> moves,
                                                         const TransferOptions* pack);

 private:
  Task<Result<void>> remove_if_link(std::string path);

  Job& job_;
  AttributeBridge& attributes_;
  const TransferOrder& order_;
};

}  // namespace dfs::trees
