#include "cli/commands/relay.h"

#include <thread>

namespace dfs::cli {

namespace {

using trees::LeftOut;

constexpr Duration kProgressPeriod = std::chrono::milliseconds(50);

std::string files_with(uint64_t count, const std::string& what) {
  return counted(count, "file") + " " + what;
}

std::string left_out_text(LeftOut what, uint64_t count) {
  switch (what) {
    case LeftOut::special:
      return counted(count, "device") +
             ", named pipes and sockets were left out; put -a and get -a keep them, devices for "
             "root only";
    case LeftOut::hard_link:
      return files_with(
          count, "had several names here (hard links); each name is a file now; put -a keeps them");
    case LeftOut::owner:
      return files_with(count,
                        "did not keep owner or group: only an administrator gives them away");
    case LeftOut::mode:
      return files_with(count, "did not keep the mode: the file system has no such modes");
    case LeftOut::list:
      return files_with(count, "did not keep the access list: the file system has none");
    case LeftOut::attribute:
      return files_with(count,
                        "did not keep extended attributes: too many, or the file system "
                        "has none");
    case LeftOut::foreign_attribute:
      return files_with(count, "did not keep attributes that do not begin with user. (security.…)");
    case LeftOut::foreign_file:
      return files_with(count, "kept mode or time as they were: the owner is another");
    case LeftOut::time:
      return files_with(count, "did not keep the time: the owner is another");
  }
  return {};
}

}  // namespace

Relay::Relay(Context& context) : context_(context) {
  failed = [this](const std::string& path, const Error& error) { context_.fail(path, error); };
  tracker.failed = [this](const std::string& path, const Error& error) {
    post([this, path, error] {
      told_failure_ = true;
      failed(path, error);
    });
  };
  tracker.learned = [this](const Freshness& freshness) {
    post([this, freshness] { context_.note(freshness); });
  };
  tracker.moved = [this](const Progress& progress) {
    const std::scoped_lock lock(mutex_);
    progress_ = progress;
  };
  tracker.is_behind = [this] {
    const std::scoped_lock lock(mutex_);
    return waiting_.size() >= kWaitingMax || context_.interrupted();
  };
}

void Relay::post(std::function<void()> work) {
  const std::scoped_lock lock(mutex_);
  waiting_.push_back(std::move(work));
  if (waiting_.size() == 1) changed_.notify_one();
}

void Relay::run(const Flow& flow) {
  tracker.did = nullptr;
  if (did) {
    tracker.did = [this](trees::Step step) { post([this, step = std::move(step)] { did(step); }); };
  }
  tracker.begun = ended_ = told_failure_ = false;
  Result<void> outcome;
  const std::jthread waiter([&, &session = context_.session()] {
    Result<void> ran = session.run<void>(flow);
    const std::scoped_lock lock(mutex_);
    outcome = std::move(ran);
    ended_ = true;
    changed_.notify_one();
  });
  for (bool more = true; more;) {
    std::unique_lock lock(mutex_);
    changed_.wait_for(lock, kProgressPeriod, [this] { return ended_ || !waiting_.empty(); });
    more = !ended_;
    const std::vector<std::function<void()>> works = std::exchange(waiting_, {});
    const std::optional<Progress> progress = std::exchange(progress_, std::nullopt);
    lock.unlock();
    for (const std::function<void()>& work : works) work();
    if (more && progress && moved) moved(*progress);
  }
  // The session itself has failed then.
  if (!outcome && !told_failure_) context_.fail("", outcome.error());
}

void Relay::tell_left_out() {
  for (size_t i = 0; i < trees::kKindsLeftOut; ++i) {
    const uint64_t count = std::exchange(tracker.counts.left_out[i], 0);
    if (count > 0) context_.warn(left_out_text(static_cast<LeftOut>(i), count));
  }
}

}  // namespace dfs::cli
