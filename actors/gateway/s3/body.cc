#include "actors/gateway/s3/body.h"

#include "actors/gateway/s3/errors.h"

namespace dfs::gateway::s3 {

namespace {

constexpr size_t kSummedAtOnceBytes = 16 * 1024;  // costs less than a job of the pool
constexpr size_t kFramingAtEndBytes = 4096;

}  // namespace

Body::Body(Bus& bus, const BodyTerms& terms, Read read)
    : bus_(bus),
      read_(std::move(read)),
      size_(terms.size),
      left_(terms.size),
      summing_(std::make_shared<Summing>(terms)) {
  if (terms.chunked) decoder_.emplace(terms.size, terms.signed_chunks);
}

Task<Result<Decoded>> Body::read_content(size_t size) {
  Decoded piece;
  const bool last = size == left_;
  if (!decoder_) {
    DFS_AWAIT_VALUE(piece.bytes, read_(size));
  }
  piece.bytes.reserve(size);
  while (decoder_ && (last || piece.bytes.size() < size)) {
    const size_t wanted = size - piece.bytes.size() + (last ? kFramingAtEndBytes : 0);
    DFS_AWAIT_VALUE(const std::string framed, read_(wanted));
    DFS_CO_CHECK(decoder_->add(framed, piece));
    if (framed.size() == wanted) continue;
    DFS_CO_CHECK(decoder_->finish());
    break;
  }
  if (piece.bytes.size() < size) co_return fault("IncompleteBody", "the body ends too early");
  left_ -= size;
  co_return piece;
}

void Body::start_job(void (BodyCheck::*add)(const Decoded&),
                     const std::shared_ptr<Decoded>& piece) {
  const auto work = [summing = summing_, add, piece] { (summing->check.*add)(*piece); };
  const auto done = [summing = summing_] {
    --summing->jobs;
    summing->done.notify();
  };
  if (piece->bytes.size() > kSummedAtOnceBytes && bus_.run(work, done)) {
    ++summing_->jobs;
  } else {
    work();
  }
}

Task<Result<Payload>> Body::borrow(size_t size) {
  if (sums_) co_return Payload();
  const auto piece = std::make_shared<Decoded>();
  DFS_AWAIT_VALUE(*piece, read_content(std::min<uint64_t>(size, left_)));
  BodyCheck& check = summing_->check;
  while (summing_->jobs > 0) DFS_AWAIT(summing_->done.wait());
  DFS_CO_CHECK(check.check_signatures());
  if (check.has_others()) start_job(&BodyCheck::add_to_others, piece);
  start_job(&BodyCheck::add_to_md5, piece);
  if (left_ == 0) {
    while (summing_->jobs > 0) DFS_AWAIT(summing_->done.wait());
    DFS_CO_VALUE(sums_, decoder_ ? check.finish(decoder_->trailers()) : check.finish({}));
  }
  const std::string& bytes = piece->bytes;
  co_return Payload(piece, reinterpret_cast<const uint8_t*>(bytes.data()), bytes.size());
}

}  // namespace dfs::gateway::s3
