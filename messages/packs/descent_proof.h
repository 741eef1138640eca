// Shows a restore that the heads have made one object from another (actors/monitor/moves.md).
#pragma once

#include <string>

#include "messages/packs/pack_format.h"

namespace dfs {

// `of_named` is ObjectFacts::proof, which only administrators learn. The result fits no other
// upload.
inline uint64_t proof_of_descent(uint64_t of_named, ObjectId successor) {
  return proof_of_member(std::to_string(of_named), successor);
}

}  // namespace dfs
