// Changes on condition. A door judges the condition of a request by what it has read. The log then
// makes the change only if that is still there. So of several writers with one condition, one wins.
//
// CommitFile, CopyFile, Remove, PutKey and DeleteKey have their conditions in their own fields.
#pragma once

#include <string>

#include "messages/doors/buckets.h"
#include "messages/namespace.h"

namespace dfs {

// Versions count within one inode, so only both numbers name a content.
struct ExpectedFile {
  Ino ino = 0;                    // 0: anything, also nothing
  uint64_t version = UINT64_MAX;  // UINT64_MAX: any
  DFS_FIELDS(ino, version)
};

// As Rename. Error: `conflict` if a path no longer has the expected file.
struct RenameIfUnchanged {
  std::string from;
  std::string to;
  bool replace = true;
  ExpectedFile source = {};
  ExpectedFile target = {};
  UnderLocks under = {};
  using Reply = RenameReply;
  Rename plain() const { return {.from = from, .to = to, .replace = replace, .under = under}; }
  const char* invalid() const { return plain().invalid(); }
  DFS_NUMBERED_MESSAGE(RenameIfUnchanged, 790, from, to, replace, source, target, under)
};

// Sets documents of a bucket, as ChangeBucket does. Error: `conflict` if one of them has changed.
struct SetDocumentsIfUnchanged {
  std::string bucket;
  BucketDocuments documents = {};
  BucketDocuments expected = {};  // by the names in `documents`; a missing one must be missing
  using Reply = BucketChanged;
  ChangeBucket plain() const { return {bucket, BucketAction::set_documents, {}, documents}; }
  const char* invalid() const {
    const char* why = plain().invalid();
    return why != nullptr ? why : bad_documents(expected);
  }
  DFS_NUMBERED_MESSAGE(SetDocumentsIfUnchanged, 791, bucket, documents, expected)
};

}  // namespace dfs
