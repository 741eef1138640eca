// Opens a version of a key, and reads its bytes.
#pragma once

#include <deque>

#include "actors/client/transfers/slice_reader.h"
#include "actors/gateway/http/conditions.h"
#include "actors/gateway/s3/call.h"

namespace dfs::gateway::s3 {

// With the slices of `range`, and the metadata that describes this content. A delete marker that
// the name asks for is MethodNotAllowed.
Task<Result<KeyView>> open_key(const Call& call, KeyName name, FileRange range = {});
// All of an object that the rules of a bucket look at.
std::string identity_of(const KeyView& view);
// Judges the headers PREFIXif-match and the like. PreconditionFailed is an error.
Result<Verdict> judge_reading(const Call& call, const std::string& prefix, const KeyEntry& entry);

// The key may get other content, or be deleted, while this reads.
class KeyContent : public WindowedContent {
 public:
  // `opened` has passed CustomerKey::open(), and has the slices from `known_from` on.
  KeyContent(const Call& call, KeyName name, KeyView opened, uint64_t known_from, ByteRange range);
  ~KeyContent() override { end_fetches(); }

  // For a Body, in place of next().
  Task<Result<std::string>> read(size_t size);

 private:
  Task<Result<uint64_t>> cut(ByteRange rest, uint64_t most) override;
  Task<Result<void>> fetch(std::shared_ptr<Window> window) override;
  Task<Result<SliceList>> ask(FileRange range);

  const std::shared_ptr<Session> session_;
  const std::shared_ptr<Session> asker_;  // another one, if the bucket lends its owner's rights
  KeyName name_;
  const CustomerKey key_;
  const InodeInfo info_;
  const LogIndex opened_at_;
  ReadMemory memory_;
  SliceReader reader_;
  std::deque<Payload> unread_;
};

}  // namespace dfs::gateway::s3
