#include "actors/gateway/s3/usable_buckets.h"

#include <algorithm>

#include "actors/gateway/s3/access.h"
#include "actors/gateway/s3/at_once.h"
#include "actors/gateway/s3/policies/ruling.h"
#include "actors/gateway/s3/request_facts.h"
#include "messages/doors/rights.h"

namespace dfs::gateway::s3 {

namespace {

constexpr size_t kBucketsJudgedMin = 100;  // at a time

bool owns_directory(const Signer& signer, const InodeInfo& directory) {
  return signer.session->admin || signer.session->uid == directory.uid;
}

// Only the heads know an access list.
Task<Result<bool>> has_file_rights(const Call& call, InodeInfo directory,
                                   const BucketFacts* facts) {
  if (owns_directory(call.signer, directory)) co_return true;
  if (directory.has_acl && facts != nullptr) co_return facts->may_enter;
  if (directory.has_acl) {
    const Result<BucketView> view = DFS_AWAIT(call.find_bucket());
    if (view || view.code() == Code::denied || view.code() == Code::not_found) co_return view.ok();
    co_return view.error();
  }
  const bool is_member = std::ranges::contains(call.signer.gids, directory.gid);
  const uint32_t rights = directory.mode >> (is_member ? 3 : 0);
  co_return (rights & kMaySearch) != 0 && (rights & (kMayRead | kMayWrite)) != 0;
}

bool has_granted_rights(const BucketRules& rules, uint32_t uid) {
  Grants grants = rules.in_force(stored_grants(rules.text_of(document::kGrants), rules.uid));
  std::erase_if(grants, is_public);
  return has_permission(grants, "READ", uid) || has_permission(grants, "WRITE", uid);
}

// To publish a bucket is not to share it. A folder for each user is shared, though.
Result<Policy> without_the_public(Result<Policy> policy) {
  if (policy && !policy->has_variable("${aws:user")) policy->drop_public_statements();
  return policy;
}

bool is_surely_usable(const Signer& signer, const ListEntry& bucket) {
  return owns_directory(signer, bucket.info) && !signer.has_policies();
}

// It empties the name of a bucket that the caller cannot use. `facts` may be null. They spare the
// question for the documents of a bucket that has neither a policy nor grants.
Task<Result<void>> drop_unless_usable(const Call& listing, ListEntry& bucket,
                                      const BucketFacts* facts) {
  const bool is_plain = facts != nullptr && !facts->lends && !listing.signer.holding;
  if (is_surely_usable(listing.signer, bucket)) co_return Result<void>();
  if (is_plain && !facts->may_enter && !owns_directory(listing.signer, bucket.info)) {
    bucket.name.clear();
    co_return Result<void>();
  }
  DFS_CO_VALUE(const KeyName name, listing.key_name(bucket.name, ""));
  Call known = listing;
  if (is_plain) {
    known.bucket = bucket.name;
    known.rules = listing.buckets.read(name.bucket, OpenedBucket{bucket.info.uid});
  }
  DFS_AWAIT_VALUE(const Call call, call_for(known, name));
  const Signer& signer = call.signer;
  const uint32_t uid = signer.session->uid;
  Footing footing{.may_borrow = !call.rules->ticket.empty(), .read_only = signer.read_only};
  footing.serves_holders = !call.rules->holders_ticket.empty();
  DFS_AWAIT_VALUE(footing.has_rights, has_file_rights(call, bucket.info, facts));
  if (footing.may_borrow && has_granted_rights(*call.rules, uid)) footing.has_rights = true;
  Attempt asker{"", bucket.name, uid};
  DFS_AWAIT_VALUE(asker.facts, facts_of_request(call, "GetObject"));
  asker.gids = signer.gids;
  const Result<Policy> shared = without_the_public(call.rules->policy);
  const PoliciesInForce policies{shared, signer.limit.get(), false, signer.holding.get()};
  if (!call.rules->exists || !may_use_bucket(policies, footing, asker)) bucket.name.clear();
  co_return Result<void>();
}

Task<Result<void>> drop_unusable(const Call& call, std::vector<ListEntry>& buckets) {
  const auto is_sure = [&](const ListEntry& each) { return is_surely_usable(call.signer, each); };
  if (std::ranges::all_of(buckets, is_sure)) co_return Result<void>();
  std::vector<BucketFacts> facts;
  if (buckets.size() > 1) {  // a key for one bucket may not ask about their directory
    auto told = DFS_AWAIT(facts_of_buckets(call.client(), call.settings.root, buckets));
    if (!told && told.code() != Code::unsupported) co_return told.error();
    if (told) facts = std::move(*told);
  }
  const NumberedStep judge = [&](size_t i) {
    return drop_unless_usable(call, buckets[i], facts.empty() ? nullptr : &facts[i]);
  };
  co_return DFS_AWAIT(each_at_once(call.bus(), buckets.size(), judge));
}

// A key for one bucket, or for a directory in it, may not list the directory of the buckets.
Task<Result<ListReply>> candidates_for(const Call& call, BucketQuery query) {
  const std::string& below = call.signer.below;
  if (below.empty() || !is_strictly_within(below, query.root)) {
    co_return DFS_AWAIT(dfs::list_buckets(call.client(), query));
  }
  const size_t begin = query.root == "/" ? 1 : query.root.size() + 1;
  ListEntry only{below.substr(begin, below.find('/', begin) - begin), {}};
  ListReply page;
  if (bad_bucket(only.name) != nullptr || !only.name.starts_with(query.prefix) ||
      only.name <= query.after) {
    co_return page;
  }
  const Result<StatReply> own = DFS_AWAIT(call.client().stat(Stat{below}));
  if (!own && own.code() != Code::denied && own.code() != Code::not_found) co_return own.error();
  if (!own) only.info.uid = kNobodyUid;
  if (own) only.info = own->info;
  page.entries.push_back(std::move(only));
  co_return page;
}

}  // namespace

Task<Result<ListReply>> usable_buckets(const Call& call, BucketQuery query) {
  if (call.settings.ticket.empty()) co_return DFS_AWAIT(dfs::list_buckets(call.client(), query));
  const size_t limit = query.limit;
  ListReply usable;
  for (bool more = true; more && usable.entries.size() <= limit;) {
    query.limit =
        std::clamp<size_t>(limit + 1 - usable.entries.size(), kBucketsJudgedMin, kListEntriesMax);
    DFS_AWAIT_VALUE(ListReply page, candidates_for(call, query));
    more = page.more;
    if (more) query.after = page.entries.back().name;
    DFS_AWAIT_OK(drop_unusable(call, page.entries));
    for (ListEntry& entry : page.entries) {
      if (!entry.name.empty()) usable.entries.push_back(std::move(entry));
    }
  }
  usable.more = usable.entries.size() > limit;
  if (usable.more) usable.entries.resize(limit);
  co_return usable;
}

}  // namespace dfs::gateway::s3
