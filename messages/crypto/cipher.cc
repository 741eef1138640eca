#include "messages/crypto/cipher.h"

#include <openssl/crypto.h>
#include <openssl/evp.h>

#if defined(__aarch64__)
#include <sys/auxv.h>
#endif

#include <cstring>
#include <memory>

#include "messages/crypto/libcrypto.h"
#include "messages/encoding/raw_bytes.h"

namespace dfs {

namespace {

// What is authenticated of a part is never what something else under the same key authenticates.
constexpr std::string_view kPartContext = "zdfs part 1:";

struct FreeContext {
  void operator()(EVP_CIPHER_CTX* context) const { DFS_CRYPTO(EVP_CIPHER_CTX_free)(context); }
};
using Context = std::unique_ptr<EVP_CIPHER_CTX, FreeContext>;

const EVP_CIPHER* algorithm_of(Cipher cipher) {
  return cipher == Cipher::aes_256_gcm ? DFS_CRYPTO(EVP_aes_256_gcm)()
                                       : DFS_CRYPTO(EVP_chacha20_poly1305)();
}

void append_number(std::string& out, uint64_t number, int bytes) {
  for (int shift = (bytes - 1) * 8; shift >= 0; shift -= 8) {
    out.push_back(static_cast<char>(number >> shift));
  }
}

// Serves many nonces, because a key costs as much as a frame. The library fails only for want of
// memory, or when it was built without the cipher.
class KeyedCipher {
 public:
  KeyedCipher(Cipher cipher, std::string_view key, std::string_view context, bool encrypts)
      : run_(DFS_CRYPTO(EVP_CIPHER_CTX_new)()), context_(context) {
    DFS_ASSERT(cipher != Cipher::none && key.size() == kKeyBytes && run_ != nullptr);
    DFS_ASSERT(DFS_CRYPTO(EVP_CipherInit_ex)(run_.get(), algorithm_of(cipher), nullptr,
                                             bytes_of(key), nullptr, encrypts ? 1 : 0) == 1);
  }

  void encrypt(std::string_view nonce, const uint8_t* data, size_t size, uint8_t* out,
               uint8_t* tag) {
    int length = update(nonce, data, size, out);
    DFS_ASSERT(DFS_CRYPTO(EVP_EncryptFinal_ex)(run_.get(), out + length, &length) == 1);
    DFS_ASSERT(DFS_CRYPTO(EVP_CIPHER_CTX_ctrl)(run_.get(), EVP_CTRL_AEAD_GET_TAG, kTagBytes, tag) ==
               1);
  }

  bool decrypt(std::string_view nonce, const uint8_t* data, size_t size, const uint8_t* tag,
               uint8_t* out) {
    int length = update(nonce, data, size, out);
    DFS_ASSERT(DFS_CRYPTO(EVP_CIPHER_CTX_ctrl)(run_.get(), EVP_CTRL_AEAD_SET_TAG, kTagBytes,
                                               const_cast<uint8_t*>(tag)) == 1);
    return DFS_CRYPTO(EVP_DecryptFinal_ex)(run_.get(), out + length, &length) == 1;
  }

 private:
  int update(std::string_view nonce, const uint8_t* data, size_t size, uint8_t* out) {
    DFS_ASSERT(nonce.size() == kNonceBytes);
    int length = 0;
    const bool done =
        DFS_CRYPTO(EVP_CipherInit_ex)(run_.get(), nullptr, nullptr, nullptr, bytes_of(nonce), -1) ==
            1 &&
        DFS_CRYPTO(EVP_CipherUpdate)(run_.get(), nullptr, &length, bytes_of(context_),
                                     static_cast<int>(context_.size())) == 1 &&
        DFS_CRYPTO(EVP_CipherUpdate)(run_.get(), out, &length, data, static_cast<int>(size)) == 1;
    DFS_ASSERT(done);
    return length;
  }

  const Context run_;
  const std::string context_;
};

bool has_aes_instructions() {
#if defined(__x86_64__)
  return __builtin_cpu_supports("aes") != 0 && __builtin_cpu_supports("pclmul") != 0;
#elif defined(__aarch64__)
  constexpr unsigned long kAes = 1 << 3;  // HWCAP_AES
  return (getauxval(AT_HWCAP) & kAes) != 0;
#else
  return false;
#endif
}

}  // namespace

void encrypt(Cipher cipher, std::string_view key, std::string_view nonce, std::string_view context,
             const uint8_t* data, size_t size, uint8_t* out, uint8_t* tag) {
  KeyedCipher(cipher, key, context, true).encrypt(nonce, data, size, out, tag);
}

bool decrypt(Cipher cipher, std::string_view key, std::string_view nonce, std::string_view context,
             const uint8_t* data, size_t size, const uint8_t* tag, uint8_t* out) {
  return KeyedCipher(cipher, key, context, false).decrypt(nonce, data, size, tag, out);
}

PartCipher::PartCipher(Cipher cipher, std::string key, ObjectId object, bool framed)
    : cipher_(cipher), key_(std::move(key)), object_(object), framed_(framed) {}

PartCipher::~PartCipher() {
  DFS_CRYPTO(OPENSSL_cleanse)(key_.data(), key_.size());
}

Cipher PartCipher::choice() {
  return has_aes_instructions() ? Cipher::aes_256_gcm : Cipher::chacha20_poly1305;
}

std::string PartCipher::context_of(PartPlace place) const {
  std::string context(kPartContext);
  append_number(context, object_, 8);
  append_number(context, place.block, 4);
  append_number(context, place.part, 4);
  return context;
}

std::string PartCipher::nonce_of(PartPlace place, size_t frame) const {
  std::string nonce;
  append_number(nonce, place.block, 4);
  append_number(nonce, place.part, 4);
  append_number(nonce, framed_ ? place.frame + frame + 1 : 0, 4);
  return nonce;
}

// The last frame moves first, so that none overwrites another.
void PartCipher::seal(PartPlace place, uint8_t* data, size_t size) const {
  KeyedCipher cipher(cipher_, key_, context_of(place), true);
  const size_t step = unit() - kTagBytes;
  for (size_t frame = size == 0 ? 1 : (size + step - 1) / step; frame-- > 0;) {
    const size_t length = std::min(step, size - frame * step);
    uint8_t* const own = data + frame * unit();
    if (frame > 0) std::memmove(own, data + frame * step, length);
    cipher.encrypt(nonce_of(place, frame), own, length, own, own + length);
  }
}

bool PartCipher::open(PartPlace place, const uint8_t* data, size_t size, uint8_t* out) const {
  KeyedCipher cipher(cipher_, key_, context_of(place), false);
  for (size_t offset = 0; offset < size; offset += unit()) {
    if (size - offset < kTagBytes) return false;
    const size_t length = std::min(unit(), size - offset) - kTagBytes;
    const uint8_t* const own = data + offset;
    if (!cipher.decrypt(nonce_of(place, offset / unit()), own, length, own + length, out))
      return false;
    out += length;
  }
  return size > 0;
}

}  // namespace dfs
