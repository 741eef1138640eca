// What requests say about an object besides its content, and how answers tell it.
#pragma once

#include "actors/gateway/s3/call.h"
#include "actors/gateway/s3/policies/intent.h"

namespace dfs::gateway::s3 {

// Metadata has the names of the headers that return it, and these.
inline constexpr const char* kUploadMetadata = "upload";  // the id of the upload that made it
inline constexpr const char* kChecksumTypeHeader = "x-amz-checksum-type";
inline constexpr const char* kAlgorithmHeader = "x-amz-checksum-algorithm";
inline constexpr const char* kStorageClassHeader = "x-amz-storage-class";
inline constexpr const char* kContentHeaders =
    "cache-control content-disposition content-encoding content-language content-type expires";

inline constexpr size_t kObjectTagsMax = 10;
Result<void> add_tag(Tags& tags, const std::string& name, const std::string& value, size_t most);
// Like the query of a URL.
Result<Tags> tags_in(std::string_view text, size_t most);
Result<Tags> tags_in(const Element& tagging, size_t most);
Result<Tags> tags_in_list(const Element& list, size_t most);  // its children are the tags
std::string tags_text(const Tags& tags);
// Users can also write them as an attribute. A text that makes no sense has none.
Tags stored_tags(const Metadata& metadata);

// What the headers ask for a new object: tags, ACL, object lock, class and encryption.
Result<Intent> intent_in_headers(const Call& call);
Result<std::optional<WantedAcl>> acl_in_headers(const HttpRequest& request, uint32_t owner);
// For the name of the call: metadata, encryption and conditions.
Result<PutKey> put_by_headers(const Call& call);
// Whether new content must be encrypted although its request does not say so.
bool encrypts_by_default(const Call& call);
// Keeps or drops kEncryptedMetadata for new content of this size.
void note_encryption(PutKey& put, uint64_t size);
bool is_encrypted(const KeyView& view);
// The pool that has the name of a class. Unless one `is_needed`, it may be empty: the usual pool.
Task<Result<std::string>> pool_of_class(const Call& call, std::string storage_class,
                                        bool is_needed);
// Entity tags with or without quotes.
std::vector<std::string> etags_in(std::string_view list);
bool bypasses_governance(const HttpRequest& request);
// The key that x-amz-copy-source names.
Result<KeyName> copy_source(const Call& call);
// Adds x-amz-expiration if a lifecycle rule will end the key. `born_ms` is that of KeyView.
void add_expiration(HttpResponse& response, const Call& call, const KeyEntry& entry,
                    const Metadata& metadata, int64_t born_ms = 0);
// nullptr if the request names none.
Result<const Algorithm*> wanted_algorithm(const HttpRequest& request);

RetentionMode mode_named(const std::string& word);  // none if it is no mode
Result<ObjectLock> retention_of(RetentionMode mode, const std::string& until, int64_t now_ms);

bool is_checksum(const Metadata::value_type& pair);
void add_checksums(HttpResponse& response, const Metadata& metadata);
void add_checksums(Xml& xml, const Metadata& metadata);
std::string value_in(const Metadata& metadata, const std::string& name);  // or empty

}  // namespace dfs::gateway::s3
