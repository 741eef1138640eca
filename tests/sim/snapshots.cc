#include "tests/sim/snapshots.h"

namespace dfs::sim {

namespace {

constexpr size_t kTakenMax = 8;

// What may keep a request from its outcome while things fail.
bool may_fail(Code code) {
  return is_retryable(code) || code == Code::cancelled || code == Code::io_error ||
         code == Code::corrupt || code == Code::no_such_block;
}

}  // namespace

Task<void> Snapshots::operate(Client* client, Random* random, const Model* model, bool strict) {
  if (taken_.empty() || (taken_.size() < kTakenMax && random->chance(0.3))) {
    return create(client, model, strict);
  }
  const size_t which = random->below(taken_.size());
  const Taken& taken = taken_[which];
  if (taken.files.empty() || random->chance(0.2)) return remove(client, which, strict);
  const std::string& path = taken.files[random->below(taken.files.size())];
  return read(client, taken.name, path, taken.tree.at(path).content, strict);
}

// Without an answer it may be there or not, and nothing is ever asked of it.
Task<void> Snapshots::create(Client* client, const Model* model, bool strict) {
  Taken taken{prefix_ + std::to_string(++names_), model->tree(), model->files()};
  Task<Result<CreateSnapshotReply>> making = client->create_snapshot(taken.name, model->home());
  const Result<CreateSnapshotReply> made = co_await making;
  const bool heads_are_full = disks_fill_ && made.code() == Code::no_space;
  if (made) {
    taken_.push_back(std::move(taken));
  } else if (strict || !(may_fail(made.code()) || heads_are_full)) {
    findings_.fault("snapshot of " + model->home() + ": " + made.error().describe());
  }
}

Task<void> Snapshots::read(Client* client, std::string snapshot, std::string path, Content content,
                           bool strict) {
  const std::string what = "get of " + path + " at snapshot " + snapshot;
  auto verdict = std::make_shared<SinkVerdict>();
  TransferOptions options;
  options.at.snapshot = snapshot;
  Task<Result<TransferReport>> getting =
      client->get(path, make_sink(content, false, verdict), options);
  const Result<TransferReport> got = co_await getting;
  if (!verdict->fault.empty()) findings_.fault(what + ": " + verdict->fault);
  if (!got && (strict || !may_fail(got.code()))) {
    findings_.fault(what + ": " + got.error().describe());
  }
  if (got && !verdict->finished) findings_.fault(what + " succeeded without finishing its file");
}

Task<void> Snapshots::remove(Client* client, size_t which, bool strict) {
  const std::string name = taken_[which].name;
  taken_.erase(taken_.begin() + static_cast<std::ptrdiff_t>(which));
  Task<Result<DeleteSnapshotReply>> deleting = client->delete_snapshot(name);
  const Result<DeleteSnapshotReply> deleted = co_await deleting;
  if (!deleted && (strict || !may_fail(deleted.code()))) {
    findings_.fault("deletion of snapshot " + name + ": " + deleted.error().describe());
  }
}

Task<void> Snapshots::read_all(Client* client) {
  for (const Taken& taken : taken_) {
    for (const std::string& path : taken.files) {
      if (!findings_.good()) co_return;
      Task<void> reading = read(client, taken.name, path, taken.tree.at(path).content, true);
      co_await reading;
    }
  }
}

}  // namespace dfs::sim
