#include "actors/client/inventory.h"

#include <algorithm>

#include "actors/client/transfers/node_health.h"
#include "messages/key_wrap.h"

namespace dfs {

namespace {

class Inventory {
 public:
  Inventory(Bus& bus, Calls& calls, InventoryOptions options)
      : bus_(bus), calls_(calls), options_(std::move(options)) {}

  Task<Result<Assembled>> take() {
    tell("listing");
    DFS_AWAIT_OK(on_nodes([this](const NodeView& node) { return list(node); }));
    tell("reading names");
    while (true) {
      wanted_ = assembly_.hints_wanted();
      if (wanted_.empty()) break;
      DFS_AWAIT_OK(on_nodes([this](const NodeView& node) { return read(node); }));
    }
    co_return assembly_.assemble();
  }

 private:
  static constexpr Duration kAnswerDeadline = std::chrono::seconds(20);
  static constexpr Duration kRetryPause = std::chrono::milliseconds(500);
  static constexpr uint32_t kAttempts = 3;  // of one question to one node

  void tell(const char* phase) {
    if (options_.progress) options_.progress(phase, copies_);
  }

  template <Request R>
  Task<Result<typename R::Reply>> ask_node(NodeView node, R request) {
    const std::string address = storage_address(node.node);
    for (uint32_t attempt = 1;; ++attempt) {
      CallOptions options;
      options.deadline = kAnswerDeadline;
      Result<Answer<R>> answer =
          DFS_AWAIT(calls_.call<R>(node.endpoint, address, request, std::move(options)));
      if (answer) co_return std::move(answer->message);
      if (!is_retryable(answer.code()) || attempt == kAttempts) {
        Error error = std::move(answer).error();
        error.text = address + " at " + node.endpoint +
                     " could not be listed to its end: " + error.text +
                     "; nothing was imported. Run this again when it is up";
        co_return error;
      }
      DFS_AWAIT(sleep(bus_, kRetryPause));
    }
  }

  // Runs `flow` for all nodes side by side.
  template <class Flow>
  Task<Result<void>> on_nodes(Flow flow) {
    {
      TaskScope scope;
      open_ = options_.nodes.size();
      for (const NodeView& node : options_.nodes) scope.spawn(count_end(flow(node)));
      while (open_ > 0) DFS_AWAIT(step_.wait());
      // Not on the stack of the flow that is about to be destroyed.
      DFS_AWAIT(sleep(bus_, Duration::zero()));
    }
    if (error_) co_return *error_;
    co_return Result<void>();
  }

  Task<void> count_end(Task<Result<void>> flow) {
    const Result<void> outcome = co_await flow;
    if (!outcome && !error_) error_ = outcome.error();
    --open_;
    step_.notify();
  }

  Task<Result<void>> list(NodeView node) {
    ListBlocks request;
    request.limit = std::min<uint32_t>(request.limit, kVerdictsMax);
    while (!error_) {
      DFS_AWAIT_VALUE(const ListBlocksReply page, ask_node(node, request));
      if (options_.known_groups) {
        DFS_AWAIT_OK(add_judged(node.node, page.blocks));
      } else {
        for (const BlockView& block : page.blocks) assembly_.add(node.node, block);
      }
      copies_ += page.blocks.size();
      tell("listing");
      if (!page.more || page.blocks.empty()) break;
      const BlockView& last = page.blocks.back();
      request.after_object = last.object;
      request.after_index = last.index;
      request.after_group = last.group;
    }
    co_return Result<void>();
  }

  // A block of a group that the monitor does not know stays on its node, and no file has it.
  Task<Result<void>> add_judged(NodeId node, std::vector<BlockView> blocks) {
    JudgeBlocks request;
    for (const BlockView& block : blocks) {
      request.blocks.push_back({block.object, block.index, block.group});
    }
    DFS_AWAIT_VALUE(const Answer<JudgeBlocks> answer, calls_.ask("monitor", request));
    const std::vector<BlockVerdict>& verdicts = answer.message.verdicts;
    for (size_t i = 0; i < std::min(blocks.size(), verdicts.size()); ++i) {
      const Verdict verdict = verdicts[i].verdict;
      if (verdict == Verdict::dead || verdict == Verdict::stray) continue;
      if (blocks[i].group >= *options_.known_groups) continue;
      assembly_.add(node, blocks[i]);
      if (verdict == Verdict::live) assembly_.has_file(blocks[i].object);
    }
    co_return Result<void>();
  }

  Task<Result<void>> read(NodeView node) {
    const std::vector<BlockName> blocks = std::move(wanted_[node.node]);
    for (size_t begin = 0; begin < blocks.size() && !error_; begin += kHintsMax) {
      ReadHints request;
      const size_t end = std::min(blocks.size(), begin + kHintsMax);
      request.blocks.assign(blocks.begin() + static_cast<ptrdiff_t>(begin),
                            blocks.begin() + static_cast<ptrdiff_t>(end));
      DFS_AWAIT_VALUE(const HintList list, ask_node(node, std::move(request)));
      for (const HintView& hint : list.hints) assembly_.add(node.node, with_path(hint));
    }
    co_return Result<void>();
  }

  // An encrypted path is read when its pool's key is known.
  HintView with_path(HintView hint) const {
    const std::string& wrapped = hint.file.seal.key.bytes;
    const KeyId id = wrapped_with(wrapped);
    for (const PoolKeyView& pool : options_.keys) {
      if (pool.id != id || hint.file.sealed_path.bytes.empty()) continue;
      const auto key = unwrap({id, pool.key.bytes}, object_key_purpose(hint.object), wrapped);
      if (!key) continue;
      auto path =
          unwrap(key_of_paths(*key), path_purpose(hint.object), hint.file.sealed_path.bytes);
      if (path) hint.path = std::move(*path);
    }
    return hint;
  }

  Bus& bus_;
  Calls& calls_;
  const InventoryOptions options_;
  std::map<NodeId, std::vector<BlockName>> wanted_;
  Assembly assembly_;
  uint64_t copies_ = 0;
  std::optional<Error> error_;
  size_t open_ = 0;
  Signal step_;
};

}  // namespace

Task<Result<Assembled>> take_inventory(Bus* bus, Calls* calls, InventoryOptions options) {
  Inventory inventory(*bus, *calls, std::move(options));
  co_return DFS_AWAIT(inventory.take());
}

}  // namespace dfs
