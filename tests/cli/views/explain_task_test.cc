#include "cli/views/explain_task.h"

#include <doctest/doctest.h>

using namespace dfs;
using namespace dfs::cli;

namespace {

std::string text_of(const std::string& id, const TaskView* task) {
  std::string text;
  for (const std::string& line : explain_task(id, task)) text += line + "\n";
  return text;
}

bool explains(const std::string& text, const std::string& part) {
  return text.find(part) != std::string::npos;
}

}  // namespace

TEST_SUITE("cli") {
  TEST_CASE("names of tasks are known from other names") {
    for (const char* id : {"repair", "rebalance", "drain/3", "scrub/7", "reclaim/1"}) {
      CHECK(is_task(id));
    }
    for (const char* id : {"", "drain", "repair/3", "storage/3", "/repair", "deadbeef"}) {
      CHECK_FALSE(is_task(id));
      CHECK(explain_task(id, nullptr).empty());
    }
  }

  TEST_CASE("a task that there is not is explained by why there is none") {
    CHECK(explains(text_of("repair", nullptr), "nothing to repair"));
    CHECK(explains(text_of("drain/3", nullptr), "dfsctl node drain 3"));
  }

  TEST_CASE("each state says what can be done about it") {
    TaskView task;
    task.id = "drain/3";
    task.kind = "drain";
    task.state = TaskState::paused;
    CHECK(explains(text_of(task.id, &task), "dfsctl tasks resume drain/3"));
    task.state = TaskState::running;
    task.limit = 50 << 20;
    task.groups_left = 5;
    CHECK(explains(text_of(task.id, &task), "5 groups left"));
    CHECK(explains(text_of(task.id, &task), "dfsctl tasks limit drain/3 none"));
    task.state = TaskState::waiting;
    task.text = "waits for nodes that are down";
    CHECK(explains(text_of(task.id, &task), "now: waits for nodes that are down"));
    CHECK(explains(text_of(task.id, &task), "dfsctl node list"));
  }
}
