#include "cli/local/failures.h"

#include <algorithm>
#include <filesystem>
#include <functional>

#include "broker/whole_file.h"
#include "cli/local/ticket_store.h"

namespace dfs::cli {

namespace {

namespace fs = std::filesystem;

constexpr const char* kFailureSuffix = ".failure";

}  // namespace

bool leaves_questions(Code code) {
  switch (code) {
    case Code::unavailable:
    case Code::busy:
    case Code::timeout:
    case Code::not_leader:
    case Code::stale_map:
    case Code::stopping:
    case Code::too_few_nodes:
    case Code::no_space:
    case Code::corrupt:
    case Code::io_error:
    case Code::no_such_block:
      return true;
    default:
      return false;
  }
}

Result<void> Failures::add(const Failure& failure) const {
  if (directory_.empty()) return {};
  std::error_code error;
  if (fs::create_directories(directory_, error)) {
    fs::permissions(directory_, fs::perms::owner_all, error);
  }
  const size_t place = std::hash<std::string>()(failure.trace) % kPlaces;
  return write_private(directory_ + "/" + std::to_string(place) + kFailureSuffix, encode(failure));
}

std::vector<Failure> Failures::load() const {
  std::vector<Failure> failures;
  std::error_code error;
  if (directory_.empty()) return failures;
  for (const auto& file : fs::directory_iterator(directory_, error)) {
    if (file.path().extension() != kFailureSuffix) continue;
    const auto bytes = read_whole_file(file.path());
    if (!bytes) continue;
    auto failure = decode<Failure>(*bytes);
    if (failure) failures.push_back(std::move(*failure));
  }
  std::sort(failures.begin(), failures.end(),
            [](const Failure& a, const Failure& b) { return a.time_ms < b.time_ms; });
  return failures;
}

std::optional<Failure> Failures::find(std::string_view beginning) const {
  std::vector<Failure> failures = load();
  const auto found = std::find_if(failures.rbegin(), failures.rend(), [&](const Failure& failure) {
    return failure.trace.starts_with(beginning);
  });
  if (found == failures.rend()) return std::nullopt;
  return std::move(*found);
}

}  // namespace dfs::cli
