// What uploads and downloads have in common: limits, progress, background flows.
#pragma once

#include <functional>
#include <optional>
#include <set>

#include "actors/client/ask.h"
#include "actors/client/cache/cluster_name.h"
#include "actors/client/cache/opened_files.h"
#include "actors/client/locks.h"
#include "actors/client/transfers/change_joiner.h"
#include "actors/client/transfers/node_health.h"
#include "actors/client/transfers/part_buffers.h"
#include "actors/client/transfers/spare_plan.h"
#include "broker/calls.h"
#include "broker/task.h"
#include "messages/key_wrap.h"

namespace dfs {

class ClientPacks;

// What flows of the client work with.
struct Workbench {
  Bus& bus;
  Calls& calls;
  PartBuffers& buffers;
  SparePlan& spare_plan;
  Locks& locks;
  const RandomBytes& random_bytes;
  Duration ask_deadline;
  std::shared_ptr<DiskCache> cache;  // or null
  ClusterName& cluster_name;
  ChangeJoiner& joiner;
  OpenedFiles* opened = nullptr;  // or null: every open asks
  ClientPacks* packs = nullptr;   // or null: each reader fetches for itself
};

// Tells what is remembered of opened files of a change of the namespace. Locks and users are in a
// log of their own.
template <class Reply>
void note_change(OpenedFiles* opened, const std::string& service, const Reply& reply) {
  if constexpr (requires { reply.receipt.index; }) {
    if (opened != nullptr && service != "lock") opened->changed(reply.receipt.index);
  }
}

class Transfer {
 public:
  // Parts in memory at once, whatever the number of jobs: the bound of the client's memory.
  static constexpr size_t kPartsInFlightMax = 64;
  // On a slow line, where more of them would only wait for each other, so many are left.
  static constexpr size_t kPartsAtLeast = 2;
  static constexpr Duration kPartIsFast = std::chrono::seconds(1);
  static constexpr Duration kPartIsSlow = std::chrono::seconds(8);
  // A line on which others are busy too may leave one of its connections alone for so long.
  static constexpr Duration kSlowLineStalls = std::chrono::seconds(8);

  Transfer(Workbench bench, TransferOptions options);
  Transfer(const Transfer&) = delete;
  Transfer& operator=(const Transfer&) = delete;

  // One of at most kPartsInFlightMax places for a part; waits for one. Of those who wait the lowest
  // `turn` is first, so that a slow line is not shared by blocks that all take long.
  Task<void> take_slot(uint64_t turn = 0);
  void give_slots(size_t count);
  // Parts that are worth asking for ahead.
  size_t parts_ahead_max() const { return fast_ ? slots_max_ : options.window_parts; }

  // How much longer than on a fast line a node on this link may be silent.
  Duration patience(const Link& link) {
    return bench.calls.delay(link) + (slow_ ? kSlowLineStalls : Duration::zero());
  }

  // Whether a congested line explains that a node is silent since then. A third of the deadline
  // stays for another node.
  bool line_may_stall(const Link& link, Instant since) {
    const Duration longest = std::min(bench.bus.line(link).stall(), options.deadline / 3 * 2);
    return bench.bus.now() - since < longest;
  }

  // Whether a congested line explains that the connection to a node broke after a long silence: its
  // handshake took too long. Each node has one such excuse.
  bool excuses_break(const GroupMember& member, Instant silent_since);

  // Until several blocks at once are worth it: a part has arrived soon, or the line is not what the
  // first block waits for.
  Task<void> until_fast();

  // A part on its way, from when it is sent, or asked for. What has moved of it counts in the
  // progress meanwhile, and how it fared decides how many others keep it company.
  class OnWay {
   public:
    explicit OnWay(Transfer& transfer) : transfer_(transfer), begun_(transfer.bench.bus.now()) {}
    ~OnWay() { end(); }
    OnWay(const OnWay&) = delete;
    OnWay& operator=(const OnWay&) = delete;
    void moved(uint64_t bytes);  // so many so far; told on a slow line only
    void arrived();
    void end() { transfer_.on_way_bytes_ -= std::exchange(bytes_, 0); }  // it counts no more

   private:
    Transfer& transfer_;
    const Instant begun_;
    bool seen_moving_ = false;
    Instant first_{};  // when some of its bytes had moved
    uint64_t bytes_ = 0;
  };

  // Waits until so many bytes may move, where there is a limit to that.
  Task<void> pace(uint64_t bytes);

  // Some bytes arrived where they belong; `fresh` of them for the first time.
  void progressed(uint64_t fresh);
  // Time spent waiting for the local source or sink is no stall of the transfer.
  void not_stalled() { last_progress_ = bench.bus.now(); }
  bool out_of_time() const { return bench.bus.now() - last_progress_ >= options.deadline; }
  Duration since_progress() const { return bench.bus.now() - last_progress_; }

  void fail(Error error);  // the first one counts
  bool failed() const { return error_.has_value(); }
  const Error& error() const { return *error_; }

  // Waits until `done()`, which is looked at whenever `changed` is notified, or until a failure.
  // The caller may destroy the scope then: it does not run on the stack of one of its flows.
  Task<void> until(std::function<bool()> done);

  // Runs `work` on the pool, later when the pool is full just now. Fails when there is no pool.
  Task<Result<void>> on_pool(std::function<void()> work);

  template <Request R>
  Task<Result<Answer<R>>> ask_monitor(R request) {
    CallOptions call;
    call.deadline = bench.ask_deadline;
    call.trace = options.trace;
    const std::string service = service_of(request);
    std::string path;
    if constexpr (requires { joinable_path(request); }) path = joinable_path(request);
    Envelope encoded = envelope_of(request, service);
    DFS_AWAIT_VALUE(Envelope reply,
                    bench.joiner.ask(std::move(encoded), std::move(path), std::move(call)));
    DFS_CO_VALUE(auto message, reply_as<typename R::Reply>(reply));
    note_change(bench.opened, service, message);
    co_return Answer<R>{std::move(message), std::move(reply.payload)};
  }

  TransferReport report();  // with the fields that are known here

  Workbench bench;
  TransferOptions options;
  NodeHealth health;
  uint64_t total_bytes = Source::kUnknownSize;
  Signal changed;   // a block or the transfer took a step
  TaskScope scope;  // cleared by the owner before anything its flows use is destroyed

 private:
  void measure_stall();
  void show_progress();

  Signal slot_free_;
  size_t slots_used_ = 0;
  size_t slots_max_ = kPartsInFlightMax;
  std::multiset<uint64_t> turns_;      // of those who wait for a slot
  bool fast_ = false;                  // a part arrived soon
  bool slow_ = false;                  // the bytes of a part take long
  Instant paced_until_;                // end of the last wait for the rate limit
  std::map<NodeId, Instant> excused_;  // when
  Instant line_moved_;                 // when bytes of a part moved that was under way for long
  uint64_t done_bytes_ = 0;
  uint64_t on_way_bytes_ = 0;
  uint64_t shown_bytes_ = 0;
  Instant started_;
  Instant last_progress_;
  Duration longest_stall_{0};
  std::optional<Error> error_;
};

}  // namespace dfs
