#include "actors/monitor/buckets/conditional_documents.h"

#include "actors/monitor/buckets/operations.h"
#include "messages/reasons.h"

namespace dfs {

Result<BucketChanged> set_documents_if_unchanged(VersionedRows& rows,
                                                 const SetDocumentsIfUnchanged& request) {
  const GetBucket question{request.bucket};
  DFS_VALUE(BucketView before, get_bucket(rows, question, rows.requester()));
  // The rights come first. A refusal drops all changes of the command.
  DFS_VALUE(const BucketChanged changed, change_bucket(rows, request.plain()));
  BucketDocuments expected = request.expected;
  for (const auto& [name, text] : request.documents) {
    if (before.documents[name] == expected[name]) continue;
    const char* const why = "somebody has changed this setting meanwhile; load it again";
    return because(reason::kCondition, error_at(Code::conflict, why, request.bucket));
  }
  return changed;
}

}  // namespace dfs
