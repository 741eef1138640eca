// The file that holds the latest version of a key, and the directories above it.
#pragma once

#include "actors/monitor/buckets/buckets.h"
#include "actors/monitor/content/file_target.h"
#include "actors/monitor/content/table_objects.h"

namespace dfs {

// The MD5 sum that S3 gave, or a tag whose hyphen tells clients that it is none.
std::string etag_of(const Found& file);
std::string hex_digits(uint64_t number);  // 16 of them
// Of a version or an upload. It ends with a letter, because some clients turn digits into a number.
std::string id_of(const VersionedRows& rows, uint64_t number);
// An empty directory is a key, and so is one that S3 has put.
bool is_directory_key(const InodeRow& inode);
KeyEntry entry_of(std::string key, const Found& file);
// When this content got this path. Lifecycle rules count the age of a key from it.
Result<int64_t> born_ms(Rows& rows, const std::string& path, const InodeRow& file);

// Whether this error of a walk means that no key is there.
bool leads_nowhere(Code code);
Result<std::optional<Found>> find_key_file(Rows& rows, const KeyName& name, const Requester& who);
// Whether `who` may give content to `path`, after making the missing directories.
Result<void> check_may_put(Rows& rows, const std::string& path, const Requester& who);
Result<void> check_conditions(const KeyConditions& conditions, const std::optional<Found>& file,
                              const std::string& path);
// Below kServersLevel, it is `unsupported` unless new content of the key goes to an encrypted pool.
Result<void> check_encrypts(VersionedRows& rows, const KeyName& name);

Result<Metadata> metadata_of(Rows& rows, Ino ino);

// Makes the directory and those above it.
Result<Ino> make_key_directory(VersionedRows& rows, const std::string& path);
// Makes or replaces the file. The caller settles `reasons`.
Result<Found> write_key_file(VersionedRows& rows, Reasons& reasons, const std::string& path,
                             FileContent content, const Metadata& metadata);
// Old directories do not tell who made them. A delete prunes those too, a lifecycle rule does not.
enum class Pruning : uint8_t { unless_by_mkdir, only_by_put };
// Removes the empty directories above `path`, as far as they only stood for a prefix of keys.
Result<void> prune_directories(VersionedRows& rows, const Bucket& bucket, std::string path,
                               Pruning pruning);

}  // namespace dfs
