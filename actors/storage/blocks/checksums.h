// Computes the checksums of the pages and chunks of a block.
#pragma once

#include "actors/storage/blocks/segment_format.h"
#include "messages/payload.h"

namespace dfs::storage {

// Fills one sum for each page.
void hash_pages(const uint8_t* data, uint64_t size, uint32_t* sums);
// The checksum of `size` bytes, from those of their pages.
uint32_t crc_of_pages(const uint32_t* sums, uint64_t size);
// Fills one entry for each chunk and each page, and returns the checksum of all. `copy_to` may be
// null.
uint32_t hash_chunks(const Payload& payload, uint8_t* copy_to, uint32_t* entries, uint32_t* pages);

// For a part that does not have the checksum that came with it.
Error wrong_payload(const BlockKey& key, uint64_t offset);

}  // namespace dfs::storage
