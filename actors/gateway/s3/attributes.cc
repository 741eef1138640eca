// Tags and access lists, of objects and of buckets.
#include "actors/gateway/s3/headers.h"
#include "actors/gateway/s3/key_content.h"
#include "actors/gateway/s3/operations.h"

namespace dfs::gateway::s3 {

namespace {

constexpr size_t kBucketTagsMax = 50;
const std::string kTagsAttribute = std::string(kMetadataPrefix) + kTagsMetadata;

Task<Result<std::string>> tags_of_bucket(const Call& call) {
  DFS_AWAIT_OK(call.find_bucket());
  const auto list = DFS_AWAIT(call.client().xattrs({call.name.bucket, kTagsAttribute}));
  if (list) co_return list->xattrs.at(0).value.bytes;
  if (list.code() != Code::not_found) co_return list.error();
  co_return fault("NoSuchTagSet", "the bucket has no tags");
}

Task<Result<std::string>> tags_in_request(Call& call) {
  if (call.request.method == "DELETE") co_return std::string();
  DFS_AWAIT_VALUE(const Element wanted, call.read_xml("Tagging"));
  if (!wanted["TagSet"].exists()) co_return malformed_xml("it has no TagSet");
  const size_t most = call.name.key.empty() ? kBucketTagsMax : kObjectTagsMax;
  Tags tags;
  for (const Element& tag : wanted["TagSet"].children) {
    DFS_CO_CHECK(add_tag(tags, tag["Key"].text, tag["Value"].text, most));
  }
  co_return tags_text(tags);
}

Task<Result<uint32_t>> owner_of(const Call& call) {
  if (call.name.key.empty()) {
    DFS_AWAIT_VALUE(const BucketView bucket, call.find_bucket());
    co_return bucket.uid;
  }
  DFS_AWAIT_VALUE(const KeyView view, open_key(call, call.name));
  co_return view.entry.uid;
}

}  // namespace

Reply get_tags(Call& call) {
  KeyView view;
  if (call.name.key.empty()) {
    DFS_AWAIT_VALUE(view.metadata[kTagsMetadata], tags_of_bucket(call));
  } else {
    DFS_AWAIT_VALUE(view, open_key(call, call.name));
  }
  DFS_CO_VALUE(const Tags tags, tags_in(view.metadata[kTagsMetadata], kBucketTagsMax));
  Xml xml("Tagging");
  xml.open("TagSet");
  for (const auto& [name, value] : tags)
    xml.open("Tag").add("Key", name).add("Value", value).close();
  co_return changed_response({view.entry}, xml_response(xml));
}

Reply set_tags(Call& call) {
  DFS_AWAIT_VALUE(const std::string tags, tags_in_request(call));
  if (!call.name.key.empty()) {
    DFS_AWAIT_VALUE(const auto changed, call.ask(ChangeKey{call.name, KeyAction::set_tags, tags}));
    co_return changed_response(changed, {call.request.method == "DELETE" ? 204 : 200});
  }
  DFS_AWAIT_OK(call.find_bucket());
  const SetXattr request{call.name.bucket, kTagsAttribute, {tags}, tags.empty()};
  const Result<SetXattrReply> set = DFS_AWAIT(call.client().set_xattr(request));
  if (!set && !set.error().cause.contains("xattr")) co_return set.error();
  co_return HttpResponse{204};
}

Reply get_acl(Call& call) {
  constexpr const char* kUser =
      R"( xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:type="CanonicalUser")";
  DFS_AWAIT_VALUE(const uint32_t owner, owner_of(call));
  Xml xml("AccessControlPolicy");
  call.add_user(xml.open("Owner"), owner).close().open("AccessControlList").open("Grant");
  call.add_user(xml.open("Grantee", kUser), owner).close().add("Permission", "FULL_CONTROL");
  co_return xml_response(xml);
}

// Accepts only the list that get_acl() returns.
Reply put_acl(Call& call) {
  DFS_AWAIT_VALUE(const uint32_t owner, owner_of(call));
  DFS_CO_CHECK(check_no_acl(call.request));
  if (call.request.headers.contains("x-amz-acl") && call.request.body->size() == 0) {
    co_return HttpResponse();
  }
  DFS_AWAIT_VALUE(const Element wanted, call.read_xml("AccessControlPolicy"));
  const std::vector<Element>& grants = wanted["AccessControlList"].children;
  const bool same = grants.size() == 1 && grants[0]["Permission"].text == "FULL_CONTROL" &&
                    grants[0]["Grantee"]["ID"].text == std::to_string(owner);
  if (!same) co_return acl_refusal();
  co_return HttpResponse();
}

}  // namespace dfs::gateway::s3
