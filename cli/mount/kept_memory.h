// The memory that the workers of a mount use one after the other. The keeper only holds it.
#pragma once

#include <span>

#include "actors/client/descriptor.h"

namespace dfs::cli {

// `write_bytes`: the setting `memory`. Only the pages in use take memory.
Result<Descriptor> make_kept_memory(uint64_t write_bytes);

// Maps it until the process ends. It waits until the predecessor's thread has ended, and no
// successor gets it while the calling thread lives. `unsupported` if it has another format.
Result<std::span<char>> take_kept_memory(const Descriptor& memory);

}  // namespace dfs::cli
