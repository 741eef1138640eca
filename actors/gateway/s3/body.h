// The content of a request as a source for an upload. The pool computes the sums of each piece
// while the upload sends it. The last piece comes only if all sums are right.
#pragma once

#include "actors/client/client.h"
#include "actors/gateway/s3/body_check.h"

namespace dfs::gateway::s3 {

class Body : public Source {
 public:
  // Returns so many bytes of the body; fewer only at its end.
  using Read = std::function<Task<Result<std::string>>(size_t)>;
  Body(Bus& bus, const BodyTerms& terms, Read read);
  ~Body() override;

  uint64_t size() const override { return size_; }
  bool seekable() const override { return false; }
  Result<size_t> read(uint64_t, void*, size_t) override { return size_t{0}; }
  bool lends_memory() const override { return true; }
  Task<Result<Payload>> borrow(size_t size) override;

  const BodySums& sums() const { return sums_.value(); }  // after the last piece

 private:
  struct Summing;

  Task<Result<Decoded>> read_content(size_t size);

  const Read read_;
  const uint64_t size_;
  uint64_t left_;
  std::optional<ChunkDecoder> decoder_;
  const std::shared_ptr<Summing> summing_;
  std::optional<BodySums> sums_;
};

}  // namespace dfs::gateway::s3
