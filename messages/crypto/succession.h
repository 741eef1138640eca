// A key of the cluster endorses its successor. So whoever knows only a former key can trust the
// present one, and no head keeps a former secret.
//
// An endorsement has 256 hex digits: the former key as a point of Ed25519, the successor, and an
// Ed25519 signature (RFC 8032). The X25519 secret is the scalar that signs, as in XEdDSA
// (https://signal.org/docs/specifications/xeddsa). All keys here have 64 hex digits.
#pragma once

#include <string>
#include <vector>

#include "messages/cluster/servers.h"
#include "messages/result.h"

namespace dfs {

inline constexpr size_t kEndorsementsMax = 32;

// `invalid`: this is no secret key.
Result<std::string> public_key_of(const std::string& secret);

// Appends an endorsement, unless the chain has it. A full chain loses its oldest one. `invalid`.
Result<void> endorse(std::vector<std::string>& chain, const std::string& secret,
                     const std::string& successor);

// The keys of `card` that `trusted` lacks, and to which a chain leads from a trusted key. Anybody
// may have written the card.
std::vector<std::string> successors_in(const ClusterCard& card,
                                       const std::vector<std::string>& trusted);

// The keys that have a successor, and that this head no longer knows.
std::vector<std::string> former_keys_of(const HeadKeys& keys);

// The keys of a head after it has obeyed. `invalid`: the first key would not be that of its secret.
Result<HeadKeys> keys_after(HeadKeys keys, const KeyOrder& order);

// Shows that its sender has the first sealing key. It stays the same when any key changes.
std::string holder_word_of(const HeadKeys& keys);

}  // namespace dfs
