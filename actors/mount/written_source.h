// The ranges of a commit, one after the other, for an upload.
#pragma once

#include <cstring>

#include "actors/mount/common.h"

namespace dfs::mount {

class WrittenSource : public Source {
 public:
  explicit WrittenSource(const RangeMap<Payload>& bytes) {
    for (const auto& [offset, piece] : bytes.all()) joined_.put(joined_.bytes(), piece);
  }
  uint64_t size() const override { return joined_.bytes(); }
  bool seekable() const override { return true; }
  Result<size_t> read(uint64_t offset, void* out, size_t size) override {
    size_t got = 0;
    joined_.visit({offset, size}, [&](uint64_t, const Payload& piece) {
      std::memcpy(static_cast<char*>(out) + got, piece.data(), piece.size());
      got += piece.size();
      return true;
    });
    return got;
  }
  Payload shared(uint64_t offset, size_t size) const override {
    Payload first;
    joined_.visit({offset, size}, [&](uint64_t, Payload piece) {
      first = std::move(piece);
      return false;
    });
    return first.size() == size ? first : Payload();
  }

 private:
  RangeMap<Payload> joined_;
};

}  // namespace dfs::mount
