// lock acquire release list break run
#include <cstdlib>
#include <future>

#include "actors/client/locks.h"
#include "broker/config.h"
#include "cli/commands/links.h"
#include "cli/commands/lock_choice.h"
#include "cli/terminal/output.h"
#include "cli/terminal/programs.h"

namespace dfs::cli {

namespace {

// Names the owner of the locks that a command runs under, so that it is not in its own way.
constexpr const char* kOwnerVariable = "DFS_LOCK_OWNER";

std::string owner_from_environment() {
  const char* const owner = std::getenv(kOwnerVariable);
  return owner == nullptr ? "" : owner;
}

std::string who(const LockView& lock) {
  std::string text = lock.owner;
  if (!lock.user.empty()) text = lock.user + " (" + text + ")";
  if (!lock.label.empty()) text += ", " + lock.label + ",";
  return text;
}

std::string mode_text(LockMode mode) {
  return mode == LockMode::shared ? "shared" : "exclusive";
}

struct LockArguments {
  std::string path;
  bool shared = false;
  bool subtree = false;
  std::string wait = "24h";
  std::vector<std::string> command;
  std::vector<uint64_t> locks;
};

// One owner, made and ended on the client's thread.
class Holding {
 public:
  explicit Holding(Context& context) : context_(context) {}
  ~Holding() {
    if (!owner_) return;
    std::promise<void> ended;
    context_.session().post([this, &ended](Client&) {
      owner_.reset();
      ended.set_value();
    });
    ended.get_future().wait();
  }
  Holding(const Holding&) = delete;
  Holding& operator=(const Holding&) = delete;

  Result<LockReply> acquire(const LockArguments& arguments, const std::string& label) {
    LockWish wish;
    auto path = normal_path(arguments.path);
    if (!path) return path.error();
    // Everybody must lock the same name, whichever way leads there.
    auto real = real_path(context_, *path);
    if (!real) return real.error();
    wish.target.path = *real;
    wish.target.subtree = arguments.subtree;
    wish.mode = arguments.shared ? LockMode::shared : LockMode::exclusive;
    auto wait = lock_wait(arguments.wait);
    if (!wait) return wait.error();
    wish.wait = *wait;
    wish.label = label;
    wish.waiting = tell_waiting(context_);
    wish.show = true;
    auto reply = context_.session().run<LockReply>([&](Client& client) {
      owner_ = std::make_shared<LockOwner>(client.locks(), owner_from_environment());
      return owner_->acquire(wish);
    });
    return reply;
  }

  const std::string& owner() const { return owner_->name(); }

  // Returns when the lock is lost, or with `cancelled` on Ctrl-C.
  Error wait_for_loss() {
    const auto outcome =
        context_.session().run<LockReply>([owner = owner_](Client&) { return loss_of(owner); });
    return outcome.error();
  }
  // Calls `lost` on the client's thread, if it comes to that.
  void watch(std::function<void(const Error&)> lost) {
    context_.session().post([owner = owner_, lost](Client& client) {
      client.scope().spawn(tell_loss(client.bus(), owner, lost));
    });
  }
  Result<LockReply> release(LockId lock) {
    return context_.session().run<LockReply>(
        [owner = owner_, lock](Client&) { return release_of(owner, lock); });
  }

 private:
  static Task<Result<LockReply>> loss_of(std::shared_ptr<LockOwner> owner) {
    while (!owner->lost()) DFS_AWAIT(owner->changed.wait());
    co_return *owner->lost();
  }
  static Task<void> tell_loss(Bus& bus, std::shared_ptr<LockOwner> owner,
                              std::function<void(const Error&)> lost) {
    while (!owner->lost()) DFS_AWAIT(owner->changed.wait());
    lost(*owner->lost());
    // This flow may be the last that has the owner, whose own flow is still on the stack.
    DFS_AWAIT(sleep(bus, Duration::zero()));
  }
  static Task<Result<LockReply>> release_of(std::shared_ptr<LockOwner> owner, LockId lock) {
    DFS_AWAIT_OK(owner->release(lock));
    co_return LockReply{};
  }

  Context& context_;
  std::shared_ptr<LockOwner> owner_;
};

int acquire(Context& context, const LockArguments& arguments) {
  Holding holding(context);
  const auto held = holding.acquire(arguments, "lock acquire");
  if (!held) return context.fail(arguments.path, held.error());
  if (context.json()) {
    JsonLine line;
    line.add("command", context.command).add("path", arguments.path).add("lock", held->lock);
    context.print(line.add("fence", held->fence).add("owner", holding.owner()).str());
  } else {
    context.print("lock " + std::to_string(held->lock) + " on " + printable(arguments.path) +
                  ", fence " + std::to_string(held->fence) +
                  ": held until Ctrl-C, or: dfsctl lock release " + std::to_string(held->lock));
  }
  const Error over = holding.wait_for_loss();
  if (over.code == Code::cancelled) return kExitInterrupted;
  return context.fail(arguments.path, over);
}

int run_locked(Context& context, const LockArguments& arguments) {
  Holding holding(context);
  const auto held = holding.acquire(arguments, "lock run " + arguments.command[0]);
  if (!held) return context.fail(arguments.path, held.error());
  const auto lost = std::make_shared<std::atomic<bool>>(false);
  holding.watch([&context, lost, path = arguments.path](const Error& error) {
    *lost = true;
    context.fail(path, error);
  });
  const auto child = start_program(arguments.command, {{kOwnerVariable, holding.owner()}});
  if (!child) return context.fail("", child.error());
  const int status = wait_for_program(*child, [&context] { return context.interrupted(); });
  if (context.interrupted()) return status != 0 ? status : kExitInterrupted;
  const auto released = holding.release(held->lock);
  if (!released)
    context.warn("the lock was not released and ends by itself: " + released.error().text);
  if (*lost && status == 0) return kExitFailed;
  return status;
}

int release(Context& context, const LockArguments& arguments) {
  for (const LockId lock : arguments.locks) {
    const auto found = context.session().run<LockList>([&](Client& client) {
      return client.list_locks(ListLocks{"", lock - 1, 1});
    });
    if (!found) return context.fail("", found.error());
    if (found->locks.empty() || found->locks[0].lock != lock) {
      context.fail("", Error{Code::not_found, "there is no lock " + std::to_string(lock) +
                                                  " (any more); see: dfsctl lock list"});
      continue;
    }
    const auto released = context.session().run<ReleaseLockReply>(
        [&](Client& client) { return client.release_lock(lock, found->locks[0].owner); });
    if (!released) context.fail("", released.error());
  }
  return context.status();
}

int break_locks(Context& context, const LockArguments& arguments) {
  for (const LockId lock : arguments.locks) {
    const auto broken = context.session().run<ReleaseLockReply>(
        [&](Client& client) { return client.break_lock(lock); });
    if (!broken) context.fail("", broken.error());
  }
  return context.status();
}

std::string shown(const LockTarget& target) {
  std::string what = printable(target.path);
  if (target.subtree) what += target.path == "/" ? "**" : "/**";
  if (target.from != 0 || target.until != UINT64_MAX) {
    what += " [" + std::to_string(target.from) + ", " +
            (target.until == UINT64_MAX ? "end" : std::to_string(target.until)) + ")";
  }
  return what;
}

std::string heard(const LockView& lock) {
  if (lock.silent_ms <= 0) return "just now";
  return human_duration(std::chrono::milliseconds(lock.silent_ms)) + " ago";
}

int list_locks(Context& context, const LockArguments& arguments) {
  ListLocks request;
  if (!arguments.path.empty()) {
    auto path = normal_path(arguments.path);
    if (!path) return context.fail(arguments.path, path.error());
    request.below = *path;
  }
  TextTable table({{"LOCK", TextTable::Align::right},
                   {"MODE"},
                   {"STATE"},
                   {"SINCE"},
                   {"USER"},
                   {"OWNER"},
                   {"HEARD", TextTable::Align::right},
                   {"FOR"},
                   {"PATH"}});
  while (true) {
    const auto page =
        context.session().run<LockList>([&](Client& client) { return client.list_locks(request); });
    if (!page) return context.fail(arguments.path, page.error());
    for (const LockView& lock : page->locks) {
      if (context.json()) {
        context.print(to_json(lock));
        continue;
      }
      table.add({std::to_string(lock.lock), mode_text(lock.mode),
                 lock.state == LockState::granted ? "held" : "waits", human_time(lock.since_ms),
                 lock.user.empty() ? "-" : printable(lock.user), printable(lock.owner), heard(lock),
                 lock.label.empty() ? "-" : printable(lock.label), shown(lock.target)});
    }
    if (!page->more) break;
    request.after = page->next;
  }
  if (context.json()) return context.status();
  std::string text = table.str();
  text.pop_back();
  context.print(text);
  return context.status();
}

void add_wish(Command command, LockArguments& arguments) {
  command.option("PATH", arguments.path, "what to lock; it need not exist").required();
  command.flag("-s,--shared", arguments.shared, "with others that are shared");
  command.flag(
      "-x,--exclusive", [&arguments] { arguments.shared = false; }, "alone; the default");
  command.flag("-r,--recursive", arguments.subtree, "the path and all below it");
  command.option("--wait", arguments.wait, "longest wait for those who have it; 0s: none");
}

void declare_lock_commands(Command dfsctl) {
  Command lock = dfsctl.add_group("lock", "who holds what: take, show and end locks",
                                  {"dfsctl lock run /films -- ./import.sh"});

  Command acquiring =
      lock.add("acquire", "hold a lock until Ctrl-C", {"dfsctl lock acquire /films"});
  add_wish(acquiring, acquiring.runs(acquire));

  Command running = lock.add("run", "run a command while a lock is held, as flock(1)",
                             {"dfsctl lock run /films -- ./import.sh"});
  LockArguments& arguments = running.runs(run_locked);
  add_wish(running, arguments);
  running.option("COMMAND", arguments.command, "the command, after --").at_least(1);

  Command listing =
      lock.add("list", "locks that are held or waited for", {"dfsctl lock list /films"});
  listing.option("PATH", listing.runs(list_locks).path, "only those at or below it");

  Command releasing = lock.add("release", "give own locks back", {"dfsctl lock release 17"});
  releasing.option("LOCK", releasing.runs(release).locks, "their numbers").required();

  Command breaking =
      lock.add("break", "end locks of others; they are told", {"dfsctl lock break 17"});
  breaking.option("LOCK", breaking.runs(break_locks).locks, "their numbers").required();
}
const Registration kLockCommands(Section::access, {"lock"}, declare_lock_commands);

}  // namespace

Result<Duration> lock_wait(const std::string& text) {
  auto wait = parse_duration(text);
  if (wait && *wait <= std::chrono::milliseconds(kLockWaitMsMax)) return wait;
  return Error{Code::usage, "--wait: not a time up to 24h, such as 90s"};
}

std::function<void(const LockReply&)> tell_waiting(Context& context) {
  return [&context](const LockReply& reply) {
    if (reply.blockers.empty()) return context.say("waiting for a lock");
    const LockView& first = reply.blockers.front();
    std::string text = "waiting for " + printable(first.target.path) + ": " + who(first);
    text += first.state == LockState::granted ? " has held" : " has waited for";
    text += " it since " + human_time(first.since_ms);
    if (reply.ahead > 1) text += "; " + std::to_string(reply.ahead) + " are before this one";
    context.say(text);
  };
}

std::shared_ptr<LockChoice> add_lock_options(Command command, bool by_default) {
  auto choice = std::make_shared<LockChoice>();
  choice->take = by_default;
  if (by_default) {
    command.flag(
        "--no-lock", [choice] { choice->take = false; }, "ignore the locks of other clients");
  } else {
    command.flag("--lock", choice->take, "under a shared lock, so that nobody changes it");
  }
  command.option("--wait", choice->wait, "longest wait for those who have a lock; 0s: none");
  return choice;
}

Result<LockOptions> lock_options(Context& context, const LockChoice& choice) {
  LockOptions options;
  options.take = choice.take;
  options.owner = owner_from_environment();
  options.waiting = tell_waiting(context);
  auto wait = lock_wait(choice.wait);
  if (!wait) return wait.error();
  options.wait = *wait;
  return options;
}

}  // namespace dfs::cli
