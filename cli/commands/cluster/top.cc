// top
#include <unistd.h>

#include <algorithm>
#include <iterator>
#include <optional>
#include <thread>
#include <utility>

#include "cli/commands.h"
#include "cli/terminal/screen.h"
#include "cli/views/nodes_view.h"
#include "cli/views/top_view.h"

namespace dfs::cli {

namespace {

constexpr Duration kPeriod = std::chrono::seconds(1);
constexpr Duration kPause = std::chrono::milliseconds(100);  // between looks at keys and window
// Longer than an election takes; a view that stands still says so.
constexpr Duration kAnswerMax = std::chrono::seconds(2);
constexpr size_t kAllNodes = SIZE_MAX;

Task<Result<Look>> look(Client* client, Duration deadline) {
  Look seen;
  DFS_AWAIT_VALUE(ClusterStatus status, client->status(false, deadline));
  seen.taken = client->bus().now();
  seen.status = std::move(status);
  CallOptions options;
  options.deadline = deadline;
  DFS_AWAIT_VALUE(Answer<ListTasks> answer,
                  client->calls().ask<ListTasks>("monitor", ListTasks(), std::move(options)));
  const std::vector<TaskView>& tasks = answer.message.tasks;
  std::copy_if(tasks.begin(), tasks.end(), std::back_inserter(seen.tasks),
               [](const TaskView& task) { return !rests(task); });
  co_return std::move(seen);
}

Result<Look> look(Context& context) {
  const Duration deadline = std::min(context.options.timeout, kAnswerMax);
  return context.session().run<Look>(
      [deadline](Client& client) { return look(&client, deadline); });
}

bool pause(const Context& context, Duration time) {
  for (Duration left = time; left > Duration::zero() && !context.interrupted(); left -= kPause) {
    std::this_thread::sleep_for(std::min(left, kPause));
  }
  return !context.interrupted();
}

// Rates need two looks.
int print_frames(Context& context, TopOrder order, bool once) {
  auto before = look(context);
  if (!before) return context.fail("", before.error());
  while (pause(context, kPeriod)) {
    auto now = look(context);
    if (!now) return context.fail("", now.error());
    const ClusterRates rates = rates_between(*before, *now);
    if (context.json()) {
      context.print(top_json(*now, rates));
    } else {
      for (const std::string& line : top_lines(*now, rates, order, kAllNodes)) context.print(line);
      if (!once) context.print("");
    }
    if (once || context.reader_left() || context.status() != kExitOk) return context.status();
    before = std::move(now);
  }
  return context.status();
}

// The view on a terminal.
class Top {
 public:
  Top(Context& context, TopOrder order) : context_(context), order_(order) {}

  int run() {
    auto first = look(context_);
    if (!first) return context_.fail("", first.error());
    now_ = std::move(*first);
    rates_ = rates_between(now_, now_);
    Screen screen;
    show(screen);
    for (Duration waited{0}; !context_.interrupted(); waited += kPause) {
      const Pressed pressed = Screen::wait_key(kPause);
      if (pressed.key == Key::quit) return kExitOk;
      bool changed = take(pressed);
      if (waited >= kPeriod) {
        refresh();
        waited = Duration::zero();
        changed = true;
      }
      if (screen.measure() || changed) show(screen);
    }
    return kExitInterrupted;
  }

 private:
  void refresh() {
    auto next = look(context_);
    trouble_.reset();
    if (!next) {
      trouble_ = next.error();
      return;
    }
    rates_ = rates_between(now_, *next);
    now_ = std::move(*next);
  }

  // True when the order is another one.
  bool take(const Pressed& pressed) {
    const auto count = static_cast<int>(std::size(kTopOrders));
    const int place = static_cast<int>(order_);
    TopOrder wanted = order_;
    if (pressed.key == Key::right) wanted = kTopOrders[(place + 1) % count];
    if (pressed.key == Key::left) wanted = kTopOrders[(place + count - 1) % count];
    for (const TopOrder order : kTopOrders) {
      if (pressed.key == Key::other && pressed.letter == name_of(order)[0]) wanted = order;
    }
    return std::exchange(order_, wanted) != wanted;
  }

  void show(Screen& screen) {
    // Nodes give way to what stands below them, down to a few.
    constexpr size_t kFewest = 3;
    const size_t others = top_lines(now_, rates_, order_, 0).size() + 1;
    const size_t room = screen.rows() > others ? screen.rows() - others : 0;
    std::vector<std::string> lines = top_lines(now_, rates_, order_, std::max(room, kFewest));
    if (trouble_) lines[0] = "no news: " + trouble_->text;
    lines[2] = std::string("nodes by ") + name_of(order_) +
               "; arrows or n f w r j: by node, full, written, read, jobs; q: quit";
    screen.draw(lines);
  }

  Context& context_;
  TopOrder order_;
  Look now_;
  ClusterRates rates_;
  std::optional<Error> trouble_;  // why what is shown is old
};

struct TopOptions {
  bool once = false;
  TopOrder order = TopOrder::node;
};

int show_top(Context& context, const TopOptions& options) {
  const bool live =
      !options.once && !context.json() && isatty(STDIN_FILENO) != 0 && isatty(STDOUT_FILENO) != 0;
  return live ? Top(context, options.order).run()
              : print_frames(context, options.order, options.once);
}

void declare_top_command(Command dfsctl) {
  Command command = dfsctl.add("top", "nodes, heads and tasks at work, anew each second",
                               {"dfsctl top", "dfsctl top --once"});
  TopOptions& options = command.runs(show_top);
  command.flag("--once", options.once, "print what one second shows, and end");
  const auto choose = [&options](const std::string& text) -> Result<void> {
    for (const TopOrder order : kTopOrders) {
      if (text != name_of(order)) continue;
      options.order = order;
      return {};
    }
    return {Code::usage, "--sort: '" + text + "' is not node, full, written, read or jobs"};
  };
  command.option("--sort", choose, "the order of nodes: node, full, written, read or jobs");
}
const Registration kTopCommand(Section::events, {"top"}, declare_top_command);

}  // namespace

}  // namespace dfs::cli
