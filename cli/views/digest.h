// A checksum of bytes that arrive in order, and a sink that keeps nothing else of them.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "actors/client/client.h"
#include "messages/crypto/hashes.h"

namespace dfs::cli {

enum class DigestKind { crc32c, md5, sha256 };
const char* name_of(DigestKind kind);

class Digest {
 public:
  explicit Digest(DigestKind kind);
  void update(const void* data, size_t size);
  std::string hex();  // once, at the end

 private:
  uint32_t crc_ = 0;
  std::optional<Hash> hash_;  // none for crc32c
};

class DigestSink : public Sink {
 public:
  explicit DigestSink(DigestKind kind) : digest_(kind) {}
  bool seekable() const override { return false; }
  Result<void> prepare(uint64_t) override { return {}; }
  Result<void> write(uint64_t, const void* data, size_t size) override {
    digest_.update(data, size);
    return {};
  }
  Result<void> finish() override { return {}; }
  std::string hex() { return digest_.hex(); }

 private:
  Digest digest_;
};

// A line of `checksum`, two blanks between the parts, as md5sum(1) writes and reads it: a path with
// a backslash or the end of a line in it is escaped, and a backslash in front of the sum says so.
struct SumLine {
  std::string sum;
  std::string path;
};
SumLine sum_line(const std::string& sum, std::string_view path);

}  // namespace dfs::cli
