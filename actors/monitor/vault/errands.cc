#include "actors/monitor/vault/errands.h"

#include <algorithm>

namespace dfs {

namespace {

constexpr size_t kErrandsMax = 8;

Error bucket_is_asked() {
  return {Code::busy, "the head still waits for the bucket", {}, 20};
}

}  // namespace

Result<std::string> Errands::result_for(const Envelope& request, const Start& start) {
  const auto is_it = [&](const Errand& each) {
    return each.client == request.header.from && each.request == request.header.request;
  };
  auto errand = std::ranges::find_if(errands_, is_it);
  if (errand == errands_.end()) {
    if (errands_.size() == kErrandsMax) {
      const auto ended = std::ranges::find_if(errands_, [](Errand& each) { return !!each.result; });
      if (ended == errands_.end()) return bucket_is_asked();
      errands_.erase(ended);
    }
    errand = errands_.insert(errands_.end(), Errand{request.header.from, request.header.request});
    scope_.spawn(run(start(), &*errand));
  }
  if (!errand->result) return bucket_is_asked();
  return *errand->result;
}

// A client would repeat a request with a retryable error, and get the same answer each time.
Task<void> Errands::run(Task<Result<std::string>> work, Errand* errand) {
  Result<std::string> result = co_await work;
  if (!result && is_retryable(result.code())) result.error().code = Code::io_error;
  errand->result.emplace(std::move(result));
}

}  // namespace dfs
