#include "tests/sim/everything/auditor.h"

#include <algorithm>

namespace dfs::sim::everything {

namespace {

constexpr const char* kKindNames[] = {"file", "version", "file of a snapshot", "file in history"};

bool says_absent(Code code) {
  return code == Code::not_found || code == Code::expired;
}

Task<Result<std::string>> look_at(Client& client, Door* door, Promise promise, std::string place) {
  if (!promise.content) {
    DFS_AWAIT_OK(client.stat(place));
    co_return std::string();
  }
  if (promise.kind == Promise::Kind::version) {
    KeyName name = key_of(place);
    name.version = promise.version;
    co_return DFS_AWAIT(read_key(client, name));
  }
  if (door != nullptr && promise.kind == Promise::Kind::name)
    co_return DFS_AWAIT(door->read(place));
  co_return DFS_AWAIT(read_file(client, place, promise.at));
}

}  // namespace

// A late rename leads from an earlier place to a later one. So it cannot pass the reader.
Done audit_promise(Stage& stage, Client& client, Door* door, PromisePointer promise) {
  const std::vector<std::string> places = promise->places;
  const std::string kind = kKindNames[static_cast<size_t>(promise->kind)];
  std::string wrong;
  Result<void> failure;
  for (const std::string& place : places) {
    const Result<std::string> seen = DFS_AWAIT(look_at(client, door, *promise, place));
    if (seen && (!promise->content || std::ranges::count(promise->content->choices, *seen) > 0)) {
      ++stage.findings.files_checked;
      stage.count(promise->content ? "checked: a " + kind : "checked: a directory");
      co_return Result<void>();
    }
    if (seen) wrong = "has other bytes (" + std::to_string(seen->size()) + " of them)";
    if (!seen && !says_absent(seen.code())) failure = seen.error();
    if (!seen && wrong.empty()) stage.tell("auditor", place + ": " + seen.error().describe());
  }
  if (!failure) co_return failure;
  stage.ledger.let_time_pass();
  // The second place of a rename may still have the file that it was to replace.
  if (promise->may_be_gone && (wrong.empty() || places.size() > 1)) {
    if (promise->is_certain()) stage.count("expired: a " + kind);
    stage.ledger.drop(promise);
  } else {
    stage.findings.fault(promise->describe() + " " +
                         (wrong.empty() ? "is gone, and nobody was entitled to remove it" : wrong));
  }
  co_return Result<void>();
}

// A rule may remove a file in the middle of a read. The second read then finds that out.
Done audit_all_promises(Stage& stage) {
  for (const PromisePointer& promise : stage.ledger.promises([](auto&) { return true; })) {
    Result<void> read = DFS_AWAIT(audit_promise(stage, stage.client(), nullptr, promise));
    stage.ledger.let_time_pass();
    if (!read && promise->may_be_gone) {
      read = DFS_AWAIT(audit_promise(stage, stage.client(), nullptr, promise));
    }
    if (!read) stage.findings.fault(promise->describe() + " is lost: " + read.error().describe());
    if (!stage.findings.good()) break;
  }
  co_return Result<void>();
}

}  // namespace dfs::sim::everything
