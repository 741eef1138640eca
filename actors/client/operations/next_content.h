// What a file is to hold next: the beginning of what it holds, other sources, and zeros.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "actors/client/client.h"

namespace dfs {

struct Next {
  uint64_t kept = 0;  // bytes of the old content, from its beginning
  std::vector<std::shared_ptr<Source>> added = {};
  uint64_t size = 0;  // of all; what is missing to it are zeros
};

class NextContent : public Source {
 public:
  // Brings a range of the old content; `conflict` when the file has another one by now.
  using Old = std::function<Task<Result<std::string>>(ByteRange)>;
  NextContent(Next next, Old old) : next_(std::move(next)), old_(std::move(old)) {}

  uint64_t size() const override { return next_.size; }
  bool seekable() const override { return true; }
  Task<Result<std::string>> fetch(uint64_t offset, size_t size) override;
  Result<size_t> read(uint64_t offset, void* out, size_t size) override;
  Result<void> unchanged() override;

 private:
  const Next next_;
  const Old old_;
};

}  // namespace dfs
