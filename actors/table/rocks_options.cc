#include "actors/table/rocks_options.h"

#include <rocksdb/cache.h>
#include <rocksdb/convenience.h>
#include <rocksdb/file_checksum.h>
#include <rocksdb/filter_policy.h>
#include <rocksdb/options.h>
#include <rocksdb/slice_transform.h>
#include <rocksdb/table.h>

#include <algorithm>
#include <cstdarg>

namespace dfs {

namespace {

// Of keys: what kind of row it is, and a little more.
constexpr size_t kKindBytes = 2;

// A table is used by one thread, and RocksDB's own choice makes shards of 512 KiB.
constexpr int kCacheShardBits = 2;

// Ours says what an operator must know; RocksDB's own asserts when the disk is full.
class NoLog : public rocksdb::Logger {
 public:
  using Logger::Logv;
  void Logv(const char*, va_list) override {}
};

}  // namespace

rocksdb::Options options_of(const RocksTableSettings& settings) {
  rocksdb::Options options;
  options.info_log = std::make_shared<NoLog>();
  options.create_if_missing = true;
  options.paranoid_checks = true;
  // A crash may cost the tail of what was not synced, never something in the middle.
  options.wal_recovery_mode = rocksdb::WALRecoveryMode::kPointInTimeRecovery;
  // The defaults of these differ between the versions of RocksDB. The room for a compaction is
  // planned with fixed levels, and nobody reads the file of options.
  options.level_compaction_dynamic_level_bytes = false;
  options.fail_if_options_file_error = false;

  // Memory: the size of two write buffers and one cache, which also holds the indexes and filters.
  options.write_buffer_size = settings.write_buffer_bytes();
  options.max_write_buffer_number = 2;
  options.max_total_wal_size = 4 * settings.write_buffer_bytes();
  options.max_open_files = 256;
  rocksdb::BlockBasedTableOptions blocks;
  blocks.block_cache = rocksdb::NewLRUCache(settings.cache_bytes(), kCacheShardBits);
  blocks.cache_index_and_filter_blocks = true;
  blocks.cache_index_and_filter_blocks_with_high_priority = true;
  blocks.pin_l0_filter_and_index_blocks_in_cache = true;
  blocks.filter_policy.reset(rocksdb::NewBloomFilterPolicy(10, false));
  // The whole index or filter of a file may be larger than a shard of the cache, and would then be
  // read and unpacked again for every get. In partitions it is cached piece by piece.
  blocks.index_type = rocksdb::BlockBasedTableOptions::kTwoLevelIndexSearch;
  blocks.partition_filters = true;
  blocks.pin_top_level_index_and_filter = true;
  blocks.enable_index_compression = false;
  // Heads exchange these files, and RocksDB 7.8 of Debian 12 reads no later format.
  blocks.format_version = 5;
  blocks.checksum = rocksdb::kXXH3;
  options.table_factory.reset(rocksdb::NewBlockBasedTableFactory(blocks));

  // Most rows that a replica adds are the last of their kind so far, and most that it looks up
  // there are not there: the place of the former is known, and a filter tells the latter.
  if (!settings.write_ahead_log) {
    options.memtable_insert_with_hint_prefix_extractor.reset(
        rocksdb::NewFixedPrefixTransform(kKindBytes));
    options.memtable_whole_key_filtering = true;
    options.memtable_prefix_bloom_size_ratio = 0.01;  // some 10 bits a row
    // RocksDB must never refuse a write: keeps_up() limits the memory. A flush ends a buffer of any
    // size, so the number of buffers says little.
    options.max_write_buffer_number = 16;
    options.level0_slowdown_writes_trigger = options.level0_stop_writes_trigger = 1 << 30;
    options.soft_pending_compaction_bytes_limit = options.hard_pending_compaction_bytes_limit = 0;
  }

  // Large values, the content of small files above all, are written to files of their own: to merge
  // keys would write them again and again.
  options.enable_blob_files = true;
  options.min_blob_size = kLargeValueBytes;
  options.enable_blob_garbage_collection = true;
  options.blob_garbage_collection_force_threshold = 0.5;

  // A compaction needs as much free space as it reads, so it must be small, and copy no large
  // values: RocksReclaimer does that. The checksums are for RocksScrubber.
  if (settings.tended) {
    options.enable_blob_garbage_collection = false;
    options.max_bytes_for_level_base = settings.first_level_bytes();
    options.target_file_size_base = settings.first_level_bytes() / 4;
    options.max_compaction_bytes = 2 * settings.first_level_bytes();
    options.file_checksum_gen_factory = rocksdb::GetFileChecksumGenCrc32cFactory();
  }

  // Threads and background writing: one flush beside one compaction, dirty pages written early so
  // that they do not pile up before somebody else's fdatasync.
  options.max_background_jobs = 2;
  options.bytes_per_sync = 1 << 20;
  options.wal_bytes_per_sync = 1 << 20;

  const auto known = rocksdb::GetSupportedCompressions();
  const bool lz4 = std::ranges::contains(known, rocksdb::kLZ4Compression);
  options.compression = lz4 ? rocksdb::kLZ4Compression : rocksdb::kNoCompression;

  options.stats_dump_period_sec = 0;
  options.stats_persist_period_sec = 0;
  return options;
}

}  // namespace dfs
