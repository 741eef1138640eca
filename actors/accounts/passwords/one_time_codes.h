// The codes of a second factor, with liboath, and its QR code, with libqrencode. A secret is text
// in base32. Blanks, dashes and the case of letters do not count in a code.
#pragma once

#include <string>
#include <vector>

#include "messages/result.h"
#include "messages/secure_random.h"

namespace dfs::lock {

inline constexpr int64_t kCodeStepMs = 30'000;

std::string new_factor_secret(const RandomBytes& random);
// Empty if the secret is no base32.
std::string code_at(const std::string& secret, int64_t time_ms);
// The number of the period whose code this is: that of `now_ms`, or a neighbour. Else 0.
uint64_t step_of_code(const std::string& secret, const std::string& code, int64_t now_ms);

// They follow from the secret, and have 64 bits each.
std::vector<std::string> recovery_codes(const std::string& secret);
// The bit of this one among them, or 0.
uint32_t recovery_bit(const std::string& secret, const std::string& code);

// What an app scans. The start of the cluster's id keeps two clusters apart there.
std::string factor_uri(const std::string& cluster, const std::string& user,
                       const std::string& secret);
// As FactorState::picture.
Result<std::vector<std::string>> qr_picture(const std::string& text);

}  // namespace dfs::lock
