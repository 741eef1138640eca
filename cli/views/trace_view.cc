#include "cli/views/trace_view.h"

#include <algorithm>
#include <cstdio>

#include "messages/encoding/names.h"

namespace dfs::cli {

namespace {

std::string ms_text(int64_t us) {
  char text[32];
  std::snprintf(text, sizeof text, "%.2f ms", static_cast<double>(us) / 1e3);
  return text;
}

// Requests of one kind to one actor, one after the other or at once.
struct Row {
  std::vector<const Span*> asked;
  std::vector<const Span*> taken;  // the same, as seen by whom they went to, where that is known
};

int64_t sum(const std::vector<const Span*>& spans, int64_t Span::*time) {
  int64_t total = 0;
  for (const Span* span : spans) total += std::max<int64_t>(span->*time, 0);
  return total;
}

class Tree {
 public:
  explicit Tree(const std::vector<Span>& others) : others_(others) {}

  void add(const std::vector<const Span*>& asked, size_t depth, int64_t began_us) {
    std::vector<Row> rows;
    for (const Span* const span : asked) {
      auto row = std::find_if(rows.begin(), rows.end(), [&](const Row& other) {
        return other.asked[0]->type == span->type && other.asked[0]->peer == span->peer;
      });
      if (row == rows.end()) row = rows.insert(rows.end(), Row());
      row->asked.push_back(span);
      if (const Span* const taken = taken_of(*span)) row->taken.push_back(taken);
    }
    for (const Row& row : rows) {
      lines.push_back(text_of(row, depth, began_us));
      add(children_of(row), depth + 1, children_began(row));
    }
  }

  std::vector<std::string> lines;

 private:
  const Span* taken_of(const Span& asked) const {
    const auto found = std::find_if(others_.begin(), others_.end(), [&](const Span& span) {
      return !span.asked && span.request == asked.request && span.actor == asked.peer;
    });
    return found == others_.end() ? nullptr : &*found;
  }

  std::vector<const Span*> children_of(const Row& row) const {
    std::vector<const Span*> children;
    for (const Span& span : others_) {
      const bool is_child = std::any_of(row.taken.begin(), row.taken.end(), [&](const Span* taken) {
        return span.asked && span.parent == taken->request && span.actor == taken->actor;
      });
      if (is_child) children.push_back(&span);
    }
    return children;
  }

  static int64_t children_began(const Row& row) {
    return row.taken.empty() ? 0 : row.taken.front()->began_us;
  }

  static std::string text_of(const Row& row, size_t depth, int64_t began_us) {
    const Span& first = *row.asked.front();
    const auto count = static_cast<int64_t>(row.asked.size());
    std::string text(2 * depth, ' ');
    text += "+" + ms_text(first.began_us - began_us) + "  " +
            name_of(static_cast<Type>(first.type)) + " to " + first.peer;
    if (count > 1) text += ", " + std::to_string(count) + " times";
    const int64_t total = sum(row.asked, &Span::took_us);
    const bool answered = std::all_of(row.asked.begin(), row.asked.end(),
                                      [](const Span* span) { return span->took_us >= 0; });
    text += answered ? ": " + ms_text(total / count) : ": no answer yet";
    if (count > 1 && answered) text += " each";
    if (row.taken.size() == row.asked.size() && answered) {
      const int64_t disk = sum(row.taken, &Span::disk_us);
      const int64_t queue = sum(row.taken, &Span::queue_us);
      const int64_t there = std::max(sum(row.taken, &Span::took_us), queue + disk);
      text += "; on the way " + ms_text(std::max<int64_t>(total - there, 0) / count);
      if (disk != 0) {
        text += ", in queue " + ms_text(queue / count) + ", on disk " + ms_text(disk / count);
      }
    }
    const bool again = std::any_of(row.asked.begin(), row.asked.end(),
                                   [](const Span* span) { return span->attempts > 1; });
    const bool failed = std::any_of(row.asked.begin(), row.asked.end(),
                                    [](const Span* span) { return span->failed; });
    return text + (again ? "; asked again" : "") + (failed ? "; refused" : "");
  }

  const std::vector<Span>& others_;
};

}  // namespace

std::vector<std::string> trace_lines(const std::vector<Span>& own,
                                     const std::vector<Span>& others) {
  std::vector<const Span*> asked;
  for (const Span& span : own) {
    if (span.asked) asked.push_back(&span);
  }
  Tree tree(others);
  tree.add(asked, 0, asked.empty() ? 0 : asked.front()->began_us);
  return std::move(tree.lines);
}

}  // namespace dfs::cli
