// The documents of a bucket, and the settings that are the same for all buckets.
#include <span>

#include "actors/gateway/s3/acls.h"
#include "actors/gateway/s3/formats/cors.h"
#include "actors/gateway/s3/formats/lifecycle.h"
#include "actors/gateway/s3/headers.h"
#include "actors/gateway/s3/operations.h"
#include "actors/gateway/s3/writes.h"
#include "messages/encoding/sparse.h"
#include "messages/user_names.h"

namespace dfs::gateway::s3 {

namespace {

constexpr const char* kBucketKeyWord = "bucket-key";
constexpr const char* kSmallKeysHeader = "x-amz-transition-default-minimum-object-size";
constexpr const char* kSmallKeysStay = "all_storage_classes_128K";
constexpr const char* kSmallKeysMove = "varies_by_storage_class";

// S3 tells of a missing setting by an error, or by an empty document.
struct Setting {
  const char* parameter;
  const char* document;  // nullptr: no bucket has this setting
  const char* error;
  const char* root = nullptr;
  const char* field = nullptr;  // the one that a put may have, with this value
  const char* value = nullptr;
};
constexpr Setting kSettings[] = {
    {"cors", document::kCors, "NoSuchCORSConfiguration"},
    {"lifecycle", document::kLifecycle, "NoSuchLifecycleConfiguration"},
    {"ownershipControls", document::kOwnership, "OwnershipControlsNotFoundError"},
    {"policy", document::kPolicy, "NoSuchBucketPolicy"},
    {"publicAccessBlock", document::kPublicBlocks, "NoSuchPublicAccessBlockConfiguration"},
    {"encryption", document::kEncryption, "ServerSideEncryptionConfigurationNotFoundError"},
    {"replication", nullptr, "ReplicationConfigurationNotFoundError"},
    {"website", nullptr, "NoSuchWebsiteConfiguration"},
    {"accelerate", nullptr, nullptr, "AccelerateConfiguration", "Status", "Suspended"},
    {"logging", nullptr, nullptr, "BucketLoggingStatus"},
    {"requestPayment", nullptr, nullptr, "RequestPaymentConfiguration", "Payer", "BucketOwner"},
};

const Setting& setting_of(const Call& call) {
  for (const Setting& setting : kSettings) {
    if (call.operation->selectors == setting.parameter) return setting;
  }
  DFS_ASSERT(false);
  return kSettings[0];
}

Error missing(const Setting& setting) {
  return fault(setting.error, "the bucket has no such setting");
}

Result<void> check_owner(const Call& call) {
  if (call.lent || call.is_by_owner()) return {};
  return fault("AccessDenied", "this is only for the owner of the bucket");
}

Task<Result<std::string>> stored_text(Call& call) {
  const Setting& setting = setting_of(call);
  DFS_AWAIT_OK(call.refresh_rules());
  std::string text = call.rules->text_of(setting.document);
  if (text.empty()) co_return missing(setting);
  DFS_CO_CHECK(check_owner(call));
  co_return text;
}

Reply store_text(const Call& call, std::string text) {
  if (text.size() > kDocumentBytesMax) {
    co_return fault("MaxMessageLengthExceeded", "a setting of a bucket has at most 64 KiB");
  }
  const BucketDocuments documents = {{setting_of(call).document, std::move(text)}};
  DFS_AWAIT_OK(call.set_documents(documents));
  co_return HttpResponse();
}

// Empty if that user or group is gone.
std::string present_name(const UserNames& names, bool is_group, uint32_t id) {
  const auto user = std::ranges::find(names.names, id, &UserName::uid);
  const auto group = std::ranges::find(names.groups, id, &GroupName::gid);
  if (is_group) return group == names.groups.end() ? "" : group->group;
  return user == names.names.end() ? "" : user->user;
}

// An owner edits this text and stores it again. So each name in it must still mean the same id: a
// renamed principal gets its new name, and a removed one its number.
Task<Result<std::string>> with_present_names(const Call& call, std::string policy) {
  if (!call.rules->principals || call.session().user.empty()) co_return policy;
  const BoundPrincipals& bound = *call.rules->principals;
  const std::vector<Mention> mentions = mentions_in(policy);
  std::map<std::string, Principal> others;
  for (size_t begin = 0; begin < mentions.size(); begin += GetUserNames::kMax) {
    const auto page =
        std::span(mentions).subspan(begin, std::min(GetUserNames::kMax, mentions.size() - begin));
    GetUserNames request;
    for (const Mention& each : page) {
      const std::optional<uint32_t> id = bound.id_of(each.principal);
      if (id) (each.principal.is_group() ? request.gids : request.uids).push_back(*id);
    }
    DFS_AWAIT_VALUE(const UserNames names, call.client().user_names(request));
    for (const Mention& each : page) {
      const Principal& written = each.principal;
      const std::optional<uint32_t> id = bound.id_of(written);
      if (!id || id == id_as_name(written)) continue;
      const std::string name = present_name(names, written.is_group(), *id);
      if (name == written.name) continue;
      others[written.arn()] = {written.kind, name.empty() ? std::to_string(*id) : name};
    }
  }
  co_return with_principals(policy, others);
}

HttpResponse with_type(const char* type, std::string text) {
  return {200, {{"Content-Type", type}}, std::move(text)};
}

HttpResponse with_small_keys_header(HttpResponse response, const Lifecycle& lifecycle) {
  response.headers.emplace_back(kSmallKeysHeader,
                                lifecycle.spares_small ? kSmallKeysStay : kSmallKeysMove);
  return response;
}

}  // namespace

Reply get_policy(Call& call) {
  DFS_AWAIT_VALUE(const std::string stored, stored_text(call));
  DFS_AWAIT_VALUE(std::string text, with_present_names(call, stored));
  co_return with_type("application/json", std::move(text));
}

Reply put_policy(Call& call) {
  DFS_AWAIT_VALUE(const std::string json, call.read_text(kPolicyBytesMax));
  DFS_AWAIT_VALUE(const BucketView bucket, call.refresh_rules());
  DFS_CO_VALUE(const Policy policy, Policy::parse(json, call.bucket));
  if (policy.names_groups() && !bucket.binds_principals) {
    co_return fault("NotImplemented", "a group as a principal needs a newer version on all heads");
  }
  if (policy.is_public() && call.rules->blocks("BlockPublicPolicy")) {
    co_return fault("AccessDenied", "the bucket or the administrator blocks public policies");
  }
  const BucketDocuments documents = {{document::kPolicy, json},
                                     {document::kPublicPolicy, policy.is_public() ? "yes" : ""}};
  DFS_AWAIT_OK(call.set_documents(documents));
  co_return HttpResponse{204};
}

Reply get_policy_status(Call& call) {
  DFS_AWAIT_VALUE(const BucketView bucket, call.refresh_rules());
  DFS_CO_CHECK(check_owner(call));
  const bool is_open = call.settings.may_be_public && is_among(bucket.publicity, "policy acl");
  co_return xml_response(Xml("PolicyStatus").flag("IsPublic", is_open));
}

Reply get_public_blocks(Call& call) {
  DFS_AWAIT_OK(stored_text(call));
  Xml xml("PublicAccessBlockConfiguration");
  for (const std::string_view block : items_of(kPublicBlocks, ' ')) {
    const std::string name(block);
    xml.flag(name.c_str(), call.rules->blocks(name.c_str()));
  }
  co_return xml_response(xml);
}

Reply put_public_blocks(Call& call) {
  DFS_AWAIT_VALUE(const Element wanted, call.read_xml("PublicAccessBlockConfiguration"));
  DFS_CO_CHECK(wanted.check_children(kPublicBlocks));
  std::string text = "on:";  // it is not empty, also if all are off
  for (const Element& block : wanted.children) {
    const std::string flag = lower_case(block.text);
    if (!is_among(flag, "true false")) co_return malformed_xml(block.name + " is true or false");
    if (flag == "true") text += " " + block.name;
  }
  co_return DFS_AWAIT(store_text(call, text));
}

Reply get_ownership(Call& call) {
  DFS_AWAIT_VALUE(const std::string name, stored_text(call));
  co_return xml_response(Xml("OwnershipControls").open("Rule").add("ObjectOwnership", name));
}

Reply put_ownership(Call& call) {
  DFS_AWAIT_VALUE(const Element wanted, call.read_xml("OwnershipControls"));
  const std::string& name = wanted["Rule"]["ObjectOwnership"].text;
  DFS_CO_CHECK(check_ownership(name));
  DFS_AWAIT_OK(call.refresh_rules());
  if (name == "BucketOwnerEnforced" && call.rules->documents.contains(document::kGrants)) {
    co_return fault("InvalidBucketAclWithObjectOwnership", "first make the bucket's ACL private");
  }
  co_return DFS_AWAIT(store_text(call, name));
}

Reply get_cors(Call& call) {
  DFS_AWAIT_VALUE(std::string text, stored_text(call));
  co_return with_type("application/xml", std::move(text));
}

Reply put_cors(Call& call) {
  DFS_AWAIT_VALUE(const Element wanted, call.read_xml("CORSConfiguration"));
  DFS_CO_VALUE(std::string text, cors_text(wanted));
  co_return DFS_AWAIT(store_text(call, std::move(text)));
}

Reply get_lifecycle(Call& call) {
  DFS_AWAIT_OK(stored_text(call));
  const Lifecycle& lifecycle = call.rules->lifecycle;
  co_return with_small_keys_header(with_type("application/xml", lifecycle_xml(lifecycle)),
                                   lifecycle);
}

Reply put_lifecycle(Call& call) {
  DFS_AWAIT_VALUE(const Element wanted,
                  call.read_xml("LifecycleConfiguration BucketLifecycleConfiguration"));
  DFS_CO_VALUE(Lifecycle lifecycle, lifecycle_in(wanted));
  const std::string small_keys = call.request.header(kSmallKeysHeader);
  lifecycle.spares_small = small_keys == kSmallKeysStay;
  if (!small_keys.empty() && !lifecycle.spares_small && small_keys != kSmallKeysMove) {
    co_return fault("InvalidArgument", std::string(kSmallKeysHeader) + " is " + kSmallKeysStay +
                                           " or " + kSmallKeysMove);
  }
  std::map<std::string, std::string> pools;  // by class
  for (LifecycleRule& rule : lifecycle.rules) {
    for (Transition& transition : rule.transitions) {
      std::string& pool = pools[transition.storage_class];
      if (pool.empty()) {
        DFS_AWAIT_VALUE(pool, pool_of_class(call, transition.storage_class, true));
      }
      transition.pool = pool;
    }
  }
  DFS_AWAIT_VALUE(HttpResponse stored, store_text(call, sparse_bytes_of(lifecycle)));
  co_return with_small_keys_header(std::move(stored), lifecycle);
}

// An encrypted pool encrypts also without the setting.
Reply get_encryption(Call& call) {
  DFS_AWAIT_VALUE(const BucketView bucket, call.refresh_rules());
  const bool is_set = call.rules->documents.contains(document::kEncryption);
  if (!is_set && !bucket.encrypted) co_return missing(setting_of(call));
  Xml xml("ServerSideEncryptionConfiguration");
  xml.open("Rule").open("ApplyServerSideEncryptionByDefault").add("SSEAlgorithm", "AES256");
  if (is_among(kBucketKeyWord, call.rules->text_of(document::kEncryption))) {
    xml.close().flag("BucketKeyEnabled", true);
  }
  co_return xml_response(xml);
}

// With the setting, the heads refuse each put of plain content. A bucket key only saves calls to
// KMS, so it changes nothing here.
Reply put_encryption(Call& call) {
  DFS_AWAIT_VALUE(const Element wanted, call.read_xml("ServerSideEncryptionConfiguration"));
  const std::string& cipher =
      wanted["Rule"]["ApplyServerSideEncryptionByDefault"]["SSEAlgorithm"].text;
  if (cipher.starts_with("aws:kms")) co_return not_implemented("KMS");
  if (cipher != "AES256") co_return malformed_xml("SSEAlgorithm is AES256");
  DFS_AWAIT_OK(pool_encrypts(call));
  const bool has_bucket_key = lower_case(wanted["Rule"]["BucketKeyEnabled"].text) == "true";
  const std::string text = has_bucket_key ? cipher + " " + kBucketKeyWord : cipher;
  co_return DFS_AWAIT(store_text(call, text));
}

Reply delete_setting(Call& call) {
  const Setting& setting = setting_of(call);
  DFS_AWAIT_OK(call.refresh_rules());
  DFS_CO_CHECK(check_owner(call));
  if (setting.document == nullptr) co_return HttpResponse{204};
  // With a condition, the heads must tell whether another writer has removed the document.
  if (!call.expected && !call.rules->documents.contains(setting.document)) {
    co_return HttpResponse{204};
  }
  BucketDocuments documents = {{setting.document, ""}};
  if (documents.contains(document::kPolicy)) documents[document::kPublicPolicy] = "";
  DFS_AWAIT_OK(call.set_documents(documents));
  co_return HttpResponse{204};
}

Reply get_fixed_setting(Call& call) {
  const Setting& setting = setting_of(call);
  DFS_AWAIT_OK(call.find_bucket());
  if (setting.error != nullptr) co_return missing(setting);
  Xml xml(setting.root);
  if (call.request.query.contains("requestPayment")) xml.add(setting.field, setting.value);
  co_return xml_response(xml);
}

Reply put_fixed_setting(Call& call) {
  const Setting& setting = setting_of(call);
  DFS_AWAIT_VALUE(const Element wanted, call.read_xml(setting.root));
  for (const Element& field : wanted.children) {
    if (setting.field != nullptr && field.name == setting.field && field.text == setting.value) {
      continue;
    }
    co_return not_implemented("this " + field.name + " in " + wanted.name);
  }
  DFS_AWAIT_OK(call.find_bucket());
  co_return HttpResponse();
}

}  // namespace dfs::gateway::s3
