// `Range: bytes=…` and the answer to more than one: RFC 9110, 14.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "actors/client/client.h"
#include "actors/gateway/http/http.h"

namespace dfs::gateway {

inline constexpr size_t kRangesMax = 16;  // in one request

enum class RangeKind : uint8_t {
  whole,        // none is asked for, or what is asked for makes no sense and may be ignored
  parts,        // one range at least
  unsatisfied,  // all begin after the end: 416
};
struct Selection {
  RangeKind kind = RangeKind::whole;
  std::vector<ByteRange> ranges = {};  // of `parts`, in the order of the request
};
// Ranges that overlap, and more than kRangesMax, are answered by the whole file.
Selection selection_of(std::string_view header, uint64_t size);

// "bytes 0-4/17"
std::string content_range(const ByteRange& range, uint64_t size);

// Several ranges as one body of the type multipart/byteranges.
class ByteRanges : public Content {
 public:
  using Open = std::function<std::shared_ptr<Content>(const ByteRange&)>;
  // `type` is that of the file, whose bytes must not hold `boundary`, so let chance make that.
  // `open` is called for one range after the other.
  ByteRanges(std::vector<ByteRange> ranges, uint64_t size, const std::string& type,
             const std::string& boundary, Open open);

  uint64_t size() const;  // of the body
  Task<Result<Pieces>> next() override;
  bool ahead() const override { return part_ == nullptr || part_->ahead(); }

 private:
  std::vector<ByteRange> ranges_;
  std::vector<std::string> heads_;  // what comes before each range, and after the last
  Open open_;
  size_t at_ = 0;  // how many heads were sent
  std::shared_ptr<Content> part_;
};

}  // namespace dfs::gateway
