#include "actors/gateway/rest/fsck_run.h"

#include "messages/path_text.h"

namespace dfs::gateway {

Result<void> FsckRun::start(const std::string& path, Check check) {
  if (scope_.size() > 0) {
    return Error{Code::conflict, "this gateway checks " + path_text(view_.path) +
                                     " already; wait for the end, or stop that check"};
  }
  view_ = {"running", path, bus_.wall_ms()};
  scope_.spawn(run(std::move(check)));
  return {};
}

void FsckRun::stop() {
  if (scope_.size() == 0) return;
  scope_.clear();
  end_as("stopped");
}

Task<void> FsckRun::run(Check check) {
  FsckOptions options;
  options.path = view_.path;
  options.found = [this](const FsckFinding& found) {
    if (++view_.fault_count > kFaultsKept) return;
    view_.faults.push_back({name_of(found.fault), found.path, found.text,
                            found.former.has_value() || !found.version.empty()});
  };
  options.progress = [this](const FsckSummary& so_far) {
    view_.files = so_far.files;
    view_.bytes = so_far.bytes;
  };
  const Result<FsckSummary> summary = DFS_AWAIT(check(options));
  if (summary) {
    options.progress(*summary);
  } else {
    view_.trouble = summary.error().text;
  }
  end_as(summary ? "done" : "failed");
}

void FsckRun::end_as(const char* state) {
  view_.state = state;
  view_.ended_ms = bus_.wall_ms();
}

}  // namespace dfs::gateway
