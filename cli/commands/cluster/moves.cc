// pool move, pool moves

#include "cli/commands/cluster/moves.h"

#include <algorithm>

#include "actors/client/ask.h"
#include "broker/config.h"

namespace dfs::cli {

namespace {

constexpr Duration kMoveAskedAgain = std::chrono::milliseconds(200);

template <Request R>
Result<typename R::Reply> ask_about_moves(Context& context, const R& request) {
  return context.session().run<typename R::Reply>(
      [&](Client& client) { return ask_monitor(client, request); });
}

Result<uint64_t> age_in(const std::string& option, const std::string& text) {
  const Result<Duration> age = parse_duration(text);
  if (!age) return Error{Code::usage, option + ": " + age.error().text};
  return static_cast<uint64_t>(*age / std::chrono::milliseconds(1));
}

const char* state_of(const MoveOrder& order) {
  if (order.state == MoveState::open) return "open";
  return order.state == MoveState::done ? "done" : "aborted";
}

std::string remark_of(const MoveOrder& order) {
  if (!order.trouble.empty() || !order.refused) return order.trouble;
  return "some files stay, because content cannot move between a plain and an encrypted pool";
}

std::string json_of(const Context& context, const MoveOrder& order) {
  JsonLine line;
  line.add("command", context.command).add("move", order.number).add("path", order.path);
  line.add("pool", order.pool).add("state", state_of(order)).add("objects", order.objects);
  line.add("bytes", order.bytes).add("refused", order.refused);
  return line.add("trouble", order.trouble).str();
}

// It shows each new reason why the move waits.
Task<Result<MoveOrder>> await_order(Context* context, Client* client, LogIndex number) {
  std::string trouble;
  while (true) {
    const ListMoves all;
    DFS_AWAIT_VALUE(const MoveList list, ask_monitor(*client, all));
    const auto order = std::ranges::find(list.orders, number, &MoveOrder::number);
    if (order == list.orders.end()) {
      co_return Error{Code::expired, "the move has ended, and the heads have forgotten its result"};
    }
    if (order->state != MoveState::open) co_return *order;
    if (!order->trouble.empty() && std::exchange(trouble, order->trouble) != order->trouble) {
      context->warn("the move will try again: " + printable(trouble));
    }
    DFS_AWAIT(sleep(client->bus(), kMoveAskedAgain));
  }
}

int report_move(Context& context, const MoveOrder& order) {
  if (context.json()) {
    context.print(json_of(context, order));
  } else if (order.state == MoveState::open) {
    context.print(Context::shown(order.path) + " moves in the background; see dfsctl pool moves");
  } else {
    context.print("moved " + counted(order.objects, "object") + ", " + human_bytes(order.bytes));
  }
  if (order.state == MoveState::aborted) {
    return context.fail(order.path, {Code::invalid, "an administrator has aborted the move"});
  }
  if (!order.refused) return context.status();
  return context.fail(order.path, {Code::invalid, remark_of(order) + "; put them again"});
}

struct MoveOptions {
  std::string path;
  std::string pool;
  std::string older;
  bool wait = false;
};

int move_to_pool(Context& context, const MoveOptions& options) {
  const Result<std::string> path = normal_path(options.path);
  if (!path) return context.fail(options.path, path.error());
  const auto older = age_in("--older-than", options.older.empty() ? "0" : options.older);
  if (!older) return context.fail("", older.error());
  const auto accepted = ask_about_moves(context, MovePath{*path, options.pool, *older});
  if (!accepted) return context.fail(*path, accepted.error());
  const LogIndex number = accepted->receipt.index;
  if (!options.wait) return report_move(context, {number, *path, options.pool});
  const auto order = context.session().run<MoveOrder>(
      [&](Client& client) { return await_order(&context, &client, number); });
  return order ? report_move(context, *order) : context.fail(*path, order.error());
}

int list_moves(Context& context) {
  const Result<MoveList> list = ask_about_moves(context, ListMoves{});
  if (!list) return context.fail("", list.error());
  if (context.json()) {
    for (const MoveOrder& order : list->orders) context.print(json_of(context, order));
    for (const MoveRule& rule : list->rules) {
      JsonLine line;
      line.add("command", context.command).add("path", rule.path).add("pool", rule.pool);
      context.print(line.add("state", "rule").add("after_ms", rule.after_ms).str());
    }
    return context.status();
  }
  if (list->orders.empty() && list->rules.empty()) {
    context.print("there are no moves and no rules; see dfsctl help pool move");
    return context.status();
  }
  using Align = TextTable::Align;
  TextTable table({{"PATH"}, {"TO"}, {"STATE"}, {"MOVED", Align::right}, {"WHAT"}});
  const auto pool = [](const std::string& name) { return name.empty() ? "-" : printable(name); };
  for (const MoveOrder& order : list->orders) {
    table.add({printable(order.path), pool(order.pool), state_of(order), human_bytes(order.bytes),
               printable(remark_of(order))});
  }
  for (const MoveRule& rule : list->rules) {
    table.add({printable(rule.path), pool(rule.pool), "rule", "-", describe(rule)});
  }
  std::string text = table.str();
  text.pop_back();
  context.print(text);
  return context.status();
}

void declare_move_commands(Command pool) {
  Command move =
      pool.add("move", "move the content below a path to another pool, in the background",
               {"dfsctl pool move /archive", "dfsctl pool move --to cold --older-than 30d /logs"});
  move.notes(
      "Paths, times, versions and snapshots stay. Files that share content move together.\n"
      "The task `move` does the work: dfsctl tasks pause move.");
  MoveOptions& options = move.runs(move_to_pool);
  move.option("--to", options.pool, "the pool; default: where new files of each directory go");
  move.option("--older-than", options.older, "only files that have not changed for so long");
  move.flag("--wait", options.wait, "return when all has moved");
  move.option("PATH", options.path, "a directory or a file").required();
  pool.add("moves", "the last moves, and the rules of directories", {"dfsctl pool moves"})
      .runs(list_moves);
}
const Registration kMoveCommands("pool", declare_move_commands);

}  // namespace

void add_move_rule_options(Command command, MoveRuleOptions& options) {
  command.option("--move-to", options.pool, "the pool that old files move to, or inherit");
  command.option("--move-after", options.after, "their age, such as 30d; or never, without a pool");
}

Result<std::optional<SetMoveRule>> move_rule_in(const MoveRuleOptions& options,
                                                const std::string& path) {
  const auto& [pool, after] = options;
  if (pool.empty() && after.empty()) return std::optional<SetMoveRule>();
  SetMoveRule request{path};
  request.remove = after.empty() && (pool == "inherit" || pool == "-");
  if (request.remove || (pool.empty() && after == "never")) return std::optional(request);
  if (pool.empty() || after.empty()) {
    return Error{Code::usage, "a rule needs both --move-to POOL and --move-after AGE"};
  }
  request.pool = pool;
  DFS_VALUE(request.after_ms, age_in("--move-after", after));
  return std::optional(request);
}

Result<void> send_move_rule(Context& context, const SetMoveRule& request) {
  DFS_CHECK(ask_about_moves(context, request));
  return {};
}

// Older heads do not know the question.
Result<std::optional<MoveRule>> move_rule_of(Context& context, const std::string& path) {
  const Result<MoveList> list = ask_about_moves(context, ListMoves{path});
  if (!list && list.code() != Code::unsupported) return list.error();
  return list && !list->rules.empty() ? std::optional(list->rules.front()) : std::nullopt;
}

std::string describe(const MoveRule& rule) {
  if (rule.pool.empty()) return "no rule of a directory moves its files";
  return "files move to pool " + printable(rule.pool) + " after " +
         human_duration(std::chrono::milliseconds(rule.after_ms));
}

}  // namespace dfs::cli
