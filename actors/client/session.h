// The client library for ordinary, blocking code: a thread with a Client on it.
//
//   dfs::Session session({.brokers = {"tcp://127.0.0.1:7000"}});
//   auto info = session.stat("/a/b");
//   if (!info) std::cerr << info.error().describe() << '\n';
#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "actors/client/client.h"

namespace dfs {

struct Security;

struct SessionSettings {
  std::vector<std::string> brokers;  // request endpoints, in order of preference
  size_t pool_threads = 4;           // read, write and checksum local files; one per job is plenty
  Duration deadline = std::chrono::seconds(30);  // of one namespace request, retries included
  std::string ticket = {};                       // see ClientSettings
  std::function<void(const TicketReply&)> ticket_renewed = {};  // likewise, on another thread
  std::shared_ptr<const Security> security = {};  // see broker/security.h; without, all is plain
  std::shared_ptr<DiskCache> cache = {};          // see ClientSettings
  bool trusts_events = false;                     // likewise
  bool spreads_reads = false;                     // likewise
  bool as_head = false;  // its address is that of a head; `security` must have the key of the heads
  bool writes_packs = false;  // see ClientSettings
  // It also uses the heads that `brokers` lacks. It remembers them for the next process below
  // `state_directory`; empty: $XDG_STATE_HOME/zdfs, or ~/.local/state/zdfs.
  bool finds_heads = true;
  std::string state_directory = {};
};

// Any thread may call any method, several at once. The constructor does not connect to anything
// yet: a cluster that is not there shows as `unavailable` in the first operation.
class Session {
 public:
  explicit Session(SessionSettings settings);
  // Ends what is under way (it fails with `stopping`) and joins the thread.
  ~Session();
  Session(const Session&) = delete;
  Session& operator=(const Session&) = delete;

  // Why the session cannot work at all, if it cannot.
  const Result<void>& ready() const;

  // Runs a flow on the client's thread and waits for its result. `flow` and what it captures live
  // until then; it may be a coroutine or just start one:
  //
  //   session.run<InodeInfo>([&](Client& client) { return client.stat("/a"); });
  //
  // Fails with `cancelled` or `stopping` when it was ended before it was done.
  template <class T>
  Result<T> run(std::function<Task<Result<T>>(Client&)> flow) {
    auto* const typed = new RunOf<T>(std::move(flow));
    const std::shared_ptr<Run> owner(static_cast<Run*>(typed));
    DFS_CHECK(run_to_end(owner));
    return std::move(typed->outcome.get());
  }

  // Runs `step` on the client's thread, soon; to listen to events, for example.
  void post(std::function<void(Client&)> step);

  // Ends every run(), those to come too, within a moment. Safe in a signal handler.
  void cancel() { cancelled_.store(true, std::memory_order_relaxed); }
  // Lets what comes after a cancel() run again; when no run() is under way.
  void resume() { cancelled_.store(false, std::memory_order_relaxed); }
  // Ends each run() that takes longer; zero, the default, is no limit.
  void limit(Duration longest) { limit_ns_.store(longest.count(), std::memory_order_relaxed); }

  // The common operations, as one call each.
  Result<TransferReport> put(std::shared_ptr<Source> source, std::string path,
                             TransferOptions options = {});
  Result<TransferReport> get(std::string path, std::shared_ptr<Sink> sink,
                             TransferOptions options = {});
  Result<InodeInfo> stat(std::string path);
  Result<std::vector<ListEntry>> list_all(std::string path);  // every page of it
  Result<MakeDirReply> make_dir(std::string path, bool parents = false);
  Result<RenameReply> rename(std::string from, std::string to, bool replace = true);
  Result<RemoveReply> remove(std::string path, bool recursive = false);

 private:
  // One call of run(). The base class hides its type, which keeps the code of each call small.
  struct Run {
    virtual ~Run() = default;
    virtual Task<void> start(Client& client) = 0;
  };
  template <class T>
  struct RunOf final : Run {
    using Flow = std::function<Task<Result<T>>(Client&)>;
    explicit RunOf(Flow its_flow) : flow(std::move(its_flow)) {}
    Task<void> start(Client& client) override {
      const Flow own = std::move(flow);  // so its captures end on the client's thread
      Result<T> result = DFS_AWAIT(own(client));
      outcome.fill(std::move(result));
    }
    Flow flow;
    detail::Slot<Result<T>> outcome;
  };

  Result<void> run_to_end(std::shared_ptr<Run> run);

  std::atomic<bool> cancelled_{false};
  static_assert(std::atomic<bool>::is_always_lock_free);
  std::atomic<int64_t> limit_ns_{0};

  struct State;
  std::unique_ptr<State> state_;
};

}  // namespace dfs
