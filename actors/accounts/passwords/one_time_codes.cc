#include "actors/accounts/passwords/one_time_codes.h"

#include <liboath/oath.h>
#include <qrencode.h>

#include <array>
#include <cctype>
#include <cstdlib>
#include <memory>

#include "messages/crypto/hashes.h"
#include "messages/encoding/hex.h"
#include "messages/teams/second_factor.h"

namespace dfs::lock {

namespace {

constexpr unsigned kCodeDigits = 6;
constexpr size_t kRecoveryCodeBytes = 8;
constexpr size_t kQrMargin = 4;
constexpr size_t kClusterDigitsInUri = 6;

std::string bare_code(std::string code) {
  std::erase_if(code, [](char c) { return c == ' ' || c == '-'; });
  return folded_name(std::move(code));
}

}  // namespace

std::string new_factor_secret(const RandomBytes& random) {
  constexpr std::string_view kLetters = "ABCDEFGHIJKLMNOPQRSTUVWXYZ234567";
  std::string secret = random(kFactorSecretLetters);
  for (char& c : secret) c = kLetters[static_cast<unsigned char>(c) % kLetters.size()];
  return secret;
}

std::string code_at(const std::string& secret, int64_t time_ms) {
  static const bool is_ready = oath_init() == OATH_OK;
  char* bytes = nullptr;
  size_t size = 0;
  if (!is_ready || oath_base32_decode(secret.data(), secret.size(), &bytes, &size) != OATH_OK) {
    return {};
  }
  std::array<char, kCodeDigits + 1> code{};
  const int made = oath_totp_generate(bytes, size, time_ms / 1000, kCodeStepMs / 1000, 0,
                                      kCodeDigits, code.data());
  std::free(bytes);
  return made == OATH_OK ? code.data() : "";
}

uint64_t step_of_code(const std::string& secret, const std::string& code, int64_t now_ms) {
  const std::string given = bare_code(code);
  if (given.size() != kCodeDigits) return 0;
  for (const int64_t time_ms : {now_ms + kCodeStepMs, now_ms, now_ms - kCodeStepMs}) {
    if (time_ms < 0 || !same_secret(code_at(secret, time_ms), given)) continue;
    return static_cast<uint64_t>(time_ms / kCodeStepMs);
  }
  return 0;
}

std::vector<std::string> recovery_codes(const std::string& secret) {
  std::vector<std::string> codes;
  for (uint32_t i = 0; i < kRecoveryCodes; ++i) {
    const std::string keyed = hmac_sha256(secret, "zdfs recovery code 1 " + std::to_string(i));
    std::string code = to_hex(keyed.substr(0, kRecoveryCodeBytes));
    for (size_t at = 4; at < code.size(); at += 5) code.insert(at, 1, '-');
    codes.push_back(std::move(code));
  }
  return codes;
}

uint32_t recovery_bit(const std::string& secret, const std::string& code) {
  uint32_t bit = 1;
  for (const std::string& known : recovery_codes(secret)) {
    if (same_secret(bare_code(known), bare_code(code))) return bit;
    bit <<= 1;
  }
  return 0;
}

std::string factor_uri(const std::string& cluster, const std::string& user,
                       const std::string& secret) {
  const std::string issuer = "ZDFS-" + cluster.substr(0, kClusterDigitsInUri);
  std::string uri = "otpauth://totp/" + issuer + ":";
  for (const char c : user) {
    const std::string letter(1, c);
    uri += std::isalnum(static_cast<unsigned char>(c)) != 0 ? letter : '%' + to_hex(letter);
  }
  return uri + "?secret=" + secret + "&issuer=" + issuer;
}

Result<std::vector<std::string>> qr_picture(const std::string& text) {
  const std::unique_ptr<QRcode, void (*)(QRcode*)> code(
      QRcode_encodeString8bit(text.c_str(), 0, QR_ECLEVEL_L), QRcode_free);
  if (!code) return Error{Code::too_large, "the text does not fit into a QR code"};
  const auto width = static_cast<size_t>(code->width);
  const size_t whole = width + 2 * kQrMargin;
  std::vector<std::string> picture(whole, std::string(whole, '0'));
  for (size_t i = 0; i < width * width; ++i) {
    if ((code->data[i] & 1) != 0) picture[kQrMargin + i / width][kQrMargin + i % width] = '1';
  }
  return picture;
}

}  // namespace dfs::lock
