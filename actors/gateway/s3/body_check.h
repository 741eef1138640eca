// What the headers of a request promise about its body, and the sums that check it.
#pragma once

#include <optional>

#include "actors/gateway/s3/checksums.h"
#include "actors/gateway/s3/chunks.h"
#include "actors/gateway/s3/signature.h"

namespace dfs::gateway::s3 {

// Sums are raw bytes. An empty one promises nothing.
struct BodyTerms {
  uint64_t size = 0;  // of the content; only the file of a form may have Source::kUnknownSize
  bool chunked = false;
  bool signed_chunks = false;
  std::optional<SignatureChain> chain = {};  // none: the gateway compares no signatures
  std::string sha256 = {};
  std::string md5 = {};
  const Algorithm* algorithm = nullptr;
  std::string checksum = {};
  bool checksum_follows = false;  // in a trailer
};
Result<BodyTerms> terms_of(const HttpRequest& request, const std::optional<SignatureChain>& chain);
Result<BodyTerms> sums_of(const HttpRequest& request);  // without size and framing

struct BodySums {
  std::string md5;
  const Algorithm* algorithm = nullptr;
  std::string checksum = {};
};

// Each piece goes through both add functions. Two threads may run one of them each.
class BodyCheck {
 public:
  explicit BodyCheck(BodyTerms terms);
  void add_to_md5(const Decoded& piece) { md5_.add(piece.bytes); }
  void add_to_others(const Decoded& piece);
  bool has_others() const { return sha256_ || checksum_; }
  Result<void> check_signatures() const;  // of the chunks so far
  Result<BodySums> finish(std::map<std::string, std::string> trailers);

 private:
  Result<void> take_trailers(std::map<std::string, std::string> trailers);

  BodyTerms terms_;
  Hash md5_{HashKind::md5};
  std::optional<Hash> sha256_;  // of the body, or of the present chunk
  std::optional<Checksum> checksum_;
  bool forged_ = false;
};

}  // namespace dfs::gateway::s3
