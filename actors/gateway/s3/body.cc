#include "actors/gateway/s3/body.h"

#include "actors/gateway/s3/formats/errors.h"

namespace dfs::gateway::s3 {

namespace {

constexpr size_t kSummedAtOnceBytes = 16 * 1024;  // costs less than a job of the pool
constexpr size_t kFramingAtEndBytes = 4096;
// The sums may lag so far behind. Then they go on while the upload waits for the nodes.
constexpr size_t kBacklogPiecesMax = 8;

}  // namespace

// Shared with the pool, whose jobs may outlive the request.
struct Body::Summing : std::enable_shared_from_this<Summing> {
  // Sums that take the pieces in their order. Lanes run side by side.
  struct Lane {
    void (BodyCheck::*add)(const Decoded&);
    std::vector<std::shared_ptr<Decoded>> waiting = {};
    size_t running = 0;  // pieces of its job
  };

  Summing(Bus& b, const BodyTerms& terms) : bus(b), check(terms) {}

  void add(const std::shared_ptr<Decoded>& piece) {
    for (Lane* lane : {&others, &md5}) {
      if (lane == &others && !check.has_others()) continue;
      lane->waiting.push_back(piece);
      start(*lane);
    }
  }

  size_t backlog() const {
    return std::max(md5.running + md5.waiting.size(), others.running + others.waiting.size());
  }

  void start(Lane& lane) {
    if (lane.running > 0 || lane.waiting.empty()) return;
    const auto pieces = std::exchange(lane.waiting, {});
    const auto work = [self = shared_from_this(), add = lane.add, pieces] {
      for (const auto& piece : pieces) (self->check.*add)(*piece);
    };
    const auto ended = [self = shared_from_this(), &lane] {
      lane.running = 0;
      if (&lane == &self->others) self->signatures = self->check.check_signatures();
      if (!self->abandoned) self->start(lane);
      self->done.notify();
    };
    lane.running = pieces.size();
    const bool large = pieces.size() > 1 || pieces.front()->bytes.size() > kSummedAtOnceBytes;
    if (large && bus.run(work, ended)) return;
    work();
    ended();
  }

  Bus& bus;
  bool abandoned = false;  // the request has ended, and its bus may be gone
  BodyCheck check;
  Lane md5{&BodyCheck::add_to_md5};
  Lane others{&BodyCheck::add_to_others};
  Result<void> signatures;  // of the pieces that are summed
  Signal done;
};

Body::Body(Bus& bus, const BodyTerms& terms, Read read)
    : read_(std::move(read)),
      size_(terms.size),
      left_(terms.size),
      summing_(std::make_shared<Summing>(bus, terms)) {
  if (terms.chunked) decoder_.emplace(terms.size, terms.signed_chunks);
}

Body::~Body() {
  summing_->abandoned = true;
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
  const bool ends = piece.bytes.size() < size;
  if (ends && size_ != kUnknownSize) co_return fault("IncompleteBody", "the body ends too early");
  left_ = ends ? 0 : left_ - size;
  co_return piece;
}

Task<Result<Payload>> Body::borrow(size_t size) {
  if (sums_) co_return Payload();
  const auto piece = std::make_shared<Decoded>();
  DFS_AWAIT_VALUE(*piece, read_content(std::min<uint64_t>(size, left_)));
  summing_->add(piece);
  while (summing_->backlog() > (left_ == 0 ? 0 : kBacklogPiecesMax)) {
    DFS_AWAIT(summing_->done.wait());
  }
  DFS_CO_CHECK(summing_->signatures);
  if (left_ == 0) {
    BodyCheck& check = summing_->check;
    DFS_CO_VALUE(sums_, decoder_ ? check.finish(decoder_->trailers()) : check.finish({}));
  }
  const std::string& bytes = piece->bytes;
  co_return Payload(piece, reinterpret_cast<const uint8_t*>(bytes.data()), bytes.size());
}

}  // namespace dfs::gateway::s3
