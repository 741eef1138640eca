// The question for a page of buckets. It reads a fixed number of rows for each.
#include "actors/monitor/buckets/buckets.h"
#include "actors/monitor/buckets/operations.h"
#include "actors/monitor/rows/tally_rows.h"

namespace dfs {

namespace {

// The parts of unfinished uploads are no objects.
Result<BucketUse> use_of_bucket(Rows& rows, Ino bucket) {
  DFS_VALUE(const auto all, complete_tally(rows, bucket));
  if (!all) return BucketUse();
  TallyRow objects = *all;
  DFS_VALUE(const auto uploads, rows.get<EntryRow>(keys::entry(bucket, kUploadsDirectory)));
  if (uploads) {
    DFS_VALUE(const auto parts, rows.get<TallyRow>(keys::tally(uploads->ino)));
    if (parts) objects.add(*parts, -1);
  }
  const auto sum = [](int64_t count) { return static_cast<uint64_t>(std::max<int64_t>(count, 0)); };
  return BucketUse{true, sum(objects.files), sum(objects.bytes), sum(all->data)};
}

Result<BucketFacts> facts_of_bucket(Rows& rows, const std::string& path, const Requester& who) {
  const Result<Bucket> bucket = find_bucket(rows, path, who);
  if (bucket.code() == Code::io_error || bucket.code() == Code::corrupt) return bucket.error();
  if (!bucket) return BucketFacts();
  BucketFacts facts{may(who, bucket->inode, kMaySearch), lends_rights(bucket->documents)};
  if (facts.may_enter) facts.publicity = publicity_of(bucket->documents);
  if (owns(who, bucket->inode)) {
    DFS_VALUE(facts.use, use_of_bucket(rows, bucket->ino));
  }
  return facts;
}

}  // namespace

Result<BucketFactsList> describe_buckets(Rows& rows, const DescribeBuckets& request,
                                         const Requester& who) {
  DFS_CHECK(check_within(who, request.path));
  const std::string root = request.path == "/" ? "/" : request.path + "/";
  BucketFactsList list;
  for (const std::string& name : request.names) {
    if (const char* why = bad_bucket(name)) return Error{Code::bad_name, why};
    DFS_VALUE(list.buckets.emplace_back(), facts_of_bucket(rows, root + name, who));
  }
  return list;
}

}  // namespace dfs
