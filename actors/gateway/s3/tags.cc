// The tags of objects and of buckets.
#include "actors/gateway/s3/tags.h"

#include "actors/gateway/s3/access.h"
#include "actors/gateway/s3/headers.h"
#include "actors/gateway/s3/key_content.h"
#include "actors/gateway/s3/operations.h"

namespace dfs::gateway::s3 {

namespace {

const std::string kTagsAttribute = std::string(kMetadataPrefix) + kTagsMetadata;

Task<Result<Tags>> tags_in_request(Call& call) {
  if (call.request.method == "DELETE") co_return Tags();
  DFS_AWAIT_VALUE(const Element wanted, call.read_xml("Tagging"));
  const size_t most = call.name.key.empty() ? kBucketTagsMax : kObjectTagsMax;
  co_return tags_in(wanted, most);
}

}  // namespace

Task<Result<std::string>> tags_of_bucket(const Call& call) {
  DFS_AWAIT_OK(call.find_bucket());
  const auto list = DFS_AWAIT(call.client().xattrs({call.name.bucket, kTagsAttribute}));
  if (list) co_return list->xattrs.at(0).value.bytes;
  if (list.code() != Code::not_found) co_return list.error();
  co_return std::string();
}

Task<Result<void>> set_tags_of_bucket(const Call& call, std::string tags) {
  const SetXattr request{call.name.bucket, kTagsAttribute, {tags}, tags.empty()};
  const Result<SetXattrReply> set = DFS_AWAIT(call.client().set_xattr(request));
  if (!set && !set.error().cause.contains("xattr")) co_return set.error();
  co_return Result<void>();
}

Reply get_tags(Call& call) {
  KeyView view;
  if (call.name.key.empty()) {
    DFS_AWAIT_VALUE(view.metadata[kTagsMetadata], tags_of_bucket(call));
    if (view.metadata[kTagsMetadata].empty()) {
      co_return fault("NoSuchTagSet", "the bucket has no tags");
    }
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
  DFS_AWAIT_VALUE(const Tags wanted, tags_in_request(call));
  if (call.operation->action == kByFlow) {
    DFS_AWAIT_OK(authorize(call, "PutObjectTagging", {.tags = wanted}));
  }
  const std::string tags = tags_text(wanted);
  if (!call.name.key.empty()) {
    DFS_AWAIT_VALUE(const auto changed, call.ask(ChangeKey{call.name, KeyAction::set_tags, tags}));
    co_return changed_response(changed, {call.request.method == "DELETE" ? 204 : 200});
  }
  DFS_AWAIT_OK(call.find_bucket());
  DFS_AWAIT_OK(set_tags_of_bucket(call, tags));
  co_return HttpResponse{204};
}

}  // namespace dfs::gateway::s3
