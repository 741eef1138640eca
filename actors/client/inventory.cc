#include "actors/client/inventory.h"

#include <algorithm>
#include <set>

#include "actors/client/recovery/describe.h"
#include "actors/client/recovery/known_members.h"
#include "actors/client/transfers/node_health.h"
#include "actors/client/trees/crew.h"
#include "messages/erasure/cells.h"
#include "messages/erasure/parity.h"
#include "messages/key_wrap.h"

namespace dfs {

namespace {

class Inventory {
 public:
  Inventory(Bus& bus, Calls& calls, InventoryOptions options)
      : bus_(bus), calls_(calls), options_(std::move(options)) {}

  Task<Result<Assembled>> take() {
    for (const auto& [first, code] : options_.known_bands) assembly_.add_band(first, code);
    if (options_.restored) assembly_.add(*options_.restored);
    tell("listing");
    DFS_AWAIT_OK(on_nodes([this](const NodeView& node) { return list(node); }));
    DFS_AWAIT_VALUE(const ObjectFactsList rows,
                    describe_all(&calls_, std::vector(astray_.begin(), astray_.end())));
    for (const ObjectFacts& facts : rows.objects) assembly_.add(facts);
    tell("reading names");
    for (const NodeView& node : options_.nodes) DFS_AWAIT_OK(read_pools(node));
    DFS_AWAIT_OK(read_hints());
    if (options_.restored) DFS_AWAIT_OK(read_ancestors());
    assembly_.drop_odd_copies();
    DFS_AWAIT_OK(read_tables());
    co_return assembly_.assemble();
  }

 private:
  static constexpr Duration kAnswerDeadline = std::chrono::seconds(20);
  static constexpr Duration kRetryPause = std::chrono::milliseconds(500);
  static constexpr uint32_t kAttempts = 3;  // of one question to one node
  static constexpr size_t kTablesAtOnce = 16;
  static constexpr uint64_t kFirstTableBytes = 64 * 1024;

  void tell(const char* phase) {
    if (options_.progress) options_.progress(phase, copies_);
  }

  template <Request R>
  Task<Result<Answer<R>>> ask_node(NodeView node, R request) {
    const std::string address = storage_address(node.node);
    for (uint32_t attempt = 1;; ++attempt) {
      CallOptions options;
      options.deadline = kAnswerDeadline;
      Result<Answer<R>> answer =
          DFS_AWAIT(calls_.call<R>(node.endpoint, address, request, std::move(options)));
      if (answer) co_return std::move(answer);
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
      DFS_AWAIT_VALUE(const Answer<ListBlocks> answer, ask_node(node, request));
      const ListBlocksReply& page = answer.message;
      if (options_.known_groups || options_.restored) {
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

  // A block that the table takes for a leftover may be in use again.
  Task<Result<void>> add_judged(NodeId node, std::vector<BlockView> blocks) {
    JudgeBlocks request;
    for (const BlockView& block : blocks) {
      request.blocks.push_back({block.object, block.index, block.group});
    }
    DFS_AWAIT_VALUE(const Answer<JudgeBlocks> answer, calls_.ask("monitor", request));
    const std::vector<BlockVerdict>& verdicts = answer.message.verdicts;
    for (size_t i = 0; i < std::min(blocks.size(), verdicts.size()); ++i) {
      const Verdict verdict = verdicts[i].verdict;
      if (verdict == Verdict::dead) continue;
      if (options_.restored) {
        if (verdict != Verdict::live) astray_.insert(blocks[i].object);
      } else if (verdict == Verdict::stray || verdict == Verdict::moved ||
                 blocks[i].group >= *options_.known_groups) {
        continue;
      }
      assembly_.add(node, blocks[i]);
      if (verdict == Verdict::live) assembly_.has_file(blocks[i].object);
    }
    co_return Result<void>();
  }

  Task<Result<void>> read_hints() {
    while (true) {
      wanted_ = assembly_.hints_wanted();
      if (wanted_.empty()) co_return Result<void>();
      DFS_AWAIT_OK(on_nodes([this](const NodeView& node) { return read(node); }));
    }
  }

  // The second round has the successors that the table knows.
  Task<Result<void>> read_ancestors() {
    std::vector<ObjectId> wanted = assembly_.ancestors_wanted();
    for (int round = 0; round < 2 && !wanted.empty(); ++round) {
      DFS_AWAIT_VALUE(const ObjectFactsList rows, describe_all(&calls_, wanted));
      wanted.clear();
      for (const ObjectFacts& facts : rows.objects) {
        assembly_.add_ancestor(facts);
        if (facts.parts.size() == 1) wanted.push_back(facts.parts.front());
      }
    }
    co_return DFS_AWAIT(read_hints());
  }

  Task<Result<void>> read_pools(NodeView node) {
    const ReadHints request{{}, true};
    DFS_AWAIT_VALUE(const Answer<ReadHints> list, ask_node(node, request));
    for (const PoolHint& hint : list.message.pools) assembly_.add(hint);
    co_return Result<void>();
  }

  Task<Result<void>> read(NodeView node) {
    const std::vector<BlockName> blocks = std::move(wanted_[node.node]);
    for (size_t begin = 0; begin < blocks.size() && !error_; begin += kHintsMax) {
      ReadHints request{.blocks = {}, .frames = true};
      const size_t end = std::min(blocks.size(), begin + kHintsMax);
      request.blocks.assign(blocks.begin() + static_cast<ptrdiff_t>(begin),
                            blocks.begin() + static_cast<ptrdiff_t>(end));
      DFS_AWAIT_VALUE(const Answer<ReadHints> list, ask_node(node, std::move(request)));
      for (const HintView& hint : list.message.hints) assembly_.add(node.node, with_path(hint));
    }
    co_return Result<void>();
  }

  Task<Result<void>> read_tables() {
    trees::Crew crew(bus_);
    for (WantedTable& wanted : assembly_.tables_wanted()) {
      while (crew.running() >= kTablesAtOnce) DFS_AWAIT(crew.await_one());
      if (error_) break;
      ++open_;
      crew.start(count_end(read_table(std::move(wanted))));
    }
    DFS_AWAIT(crew.join());
    if (error_) co_return *error_;
    co_return Result<void>();
  }

  // A pack stays without a table if no key opens it, or if no copy has it.
  Task<Result<void>> read_table(WantedTable wanted) {
    const OpenPack request{wanted.object, wanted.key};
    if (request.invalid() != nullptr) co_return Result<void>();
    DFS_AWAIT_VALUE(const Answer<OpenPack> opened, calls_.ask("monitor", request));
    std::string key = opened.message.key.bytes;
    if (key.empty()) key = unwrapped(wanted.object, wanted.key.bytes);
    for (const auto& copy : wanted.copies) {
      if (key.empty()) break;
      const NodeView node = *std::ranges::find(options_.nodes, copy.first, &NodeView::node);
      const ReadBlock part{wanted.object, 0, copy.second, 0, 0, false, opened.message.grant};
      const Result<std::string> bytes = DFS_AWAIT(beginning_of_pack(node, part, &wanted));
      if (is_retryable(bytes.code()) || bytes.code() == Code::denied) co_return bytes.error();
      if (!bytes) continue;
      Result<std::vector<PlacedEntry>> table = open_table(key, *bytes);
      if (!table) continue;
      std::vector<ObjectFacts> members;
      if (options_.restored) {
        DFS_AWAIT_VALUE(members, known_members(&calls_, &*table));
      }
      assembly_.add(wanted.object, std::move(*table), std::move(members));
      break;
    }
    co_return Result<void>();
  }

  // At least up to the end of its table.
  Task<Result<std::string>> beginning_of_pack(NodeView node, ReadBlock part,
                                              const WantedTable* pack) {
    std::string bytes;
    for (uint64_t end = kFirstTableBytes; bytes.size() < end;) {
      part.offset = bytes.size();
      part.length = static_cast<uint32_t>(
          std::min<uint64_t>(end - part.offset, kPartBytes - part.offset % kPartBytes));
      Task<Result<std::string>> read =
          pack->block.code.is_set() ? read_shards(part, pack) : read_copy(node, part);
      DFS_AWAIT_VALUE(const std::string more, std::move(read));
      bytes += more;
      DFS_CO_VALUE(end, end_of_table(bytes));
      if (more.size() < part.length) break;
    }
    co_return bytes;
  }

  Task<Result<std::string>> read_copy(NodeView node, ReadBlock part) {
    DFS_AWAIT_VALUE(const Answer<ReadBlock> answer, ask_node(node, part));
    co_return std::string(answer.payload.view());
  }

  // A table is small, so this decodes each piece from the first shards that answer.
  Task<Result<std::string>> read_shards(ReadBlock part, const WantedTable* pack) {
    const ChosenBlock& block = pack->block;
    std::string bytes;
    const std::vector<CellRange> pieces =
        Cells(block.code, block.length).of_range(part.offset, part.length);
    for (const CellRange& piece : pieces) {
      std::map<uint32_t, std::string> shards;
      for (const auto& copy : pack->copies) {
        const uint32_t slot = copy.second - block.group;
        if (slot >= block.code.slots() || shards.size() == block.code.data) continue;
        const NodeView node = *std::ranges::find(options_.nodes, copy.first, &NodeView::node);
        const ReadBlock cell{part.object,  0,     copy.second, piece.offset,
                             piece.length, false, part.grant};
        Result<std::string> got = DFS_AWAIT(read_copy(node, cell));
        if (is_retryable(got.code()) || got.code() == Code::denied) co_return got;
        if (got && got->size() == piece.length) shards[slot] = std::move(*got);
      }
      if (shards.size() < block.code.data) co_return Error{Code::corrupt, "too few shards"};
      std::vector<ShardBytes> known;
      for (const auto& [slot, its] : shards) {
        known.push_back({slot, reinterpret_cast<const uint8_t*>(its.data())});
      }
      std::vector<uint8_t> restored(piece.length);
      restore_shard(block.code, known, piece.slot, restored.data(), restored.size());
      bytes.append(restored.begin(), restored.end());
    }
    co_return bytes;
  }

  // The key of an object. Empty if the options lack the key of its pool.
  std::string unwrapped(ObjectId object, const std::string& wrapped) const {
    for (const PoolKeyView& pool : options_.keys) {
      if (pool.id != wrapped_with(wrapped)) continue;
      auto key = unwrap({pool.id, pool.key.bytes}, object_key_purpose(object), wrapped);
      if (key) return std::move(*key);
    }
    return {};
  }

  // An encrypted path is read when its pool's key is known.
  HintView with_path(HintView hint) const {
    const std::string key = unwrapped(hint.object, hint.file.seal.key.bytes);
    if (key.empty()) return hint;
    auto path = unwrap(key_of_paths(key), path_purpose(hint.object), hint.file.sealed_path.bytes);
    if (path) hint.path = std::move(*path);
    return hint;
  }

  Bus& bus_;
  Calls& calls_;
  const InventoryOptions options_;
  std::map<NodeId, std::vector<BlockName>> wanted_;
  std::set<ObjectId> astray_;  // they have blocks that the table does not expect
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
