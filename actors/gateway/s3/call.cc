#include "actors/gateway/s3/call.h"
#include "actors/gateway/common/paths.h"
#include "actors/gateway/http/http_time.h"
#include "messages/doors/conditions.h"

namespace dfs::gateway::s3 {

namespace {

constexpr size_t kParsedAtOnceBytes = 16 * 1024;

// The body, the copy of the parser, and the tree. The shortest element is "<a/>".
int64_t memory_for_xml(size_t bytes) {
  return static_cast<int64_t>(3 * bytes + std::min(bytes / 4, kXmlElementsMax) * sizeof(Element));
}

Task<Result<std::string>> read_request(std::shared_ptr<RequestBody> body, size_t size) {
  co_return DFS_AWAIT(body->read(size));
}

}  // namespace

Task<Result<void>> Call::identify(std::optional<Signed> signature) {
  if (settings.ticket.empty()) co_return request.take_share(party());
  claim = std::move(signature);
  signer.anonymous = !claim;
  if (claim) {
    sessions.guest()->bus.speak_for(request.source);
    std::optional<uint64_t> version;
    if (rules->exists && !rules->names_groups()) version = rules->holders_version;
    DFS_AWAIT_VALUE(signer, signers.identify(*claim, version));
  }
  co_return request.take_share(party());
}

bool Call::is_by_owner() const {
  if (settings.ticket.empty()) return true;
  const bool reaches = signer.below.empty() || is_within(name.bucket, signer.below);
  return !signer.anonymous && reaches &&
         (signer.session->admin || signer.session->uid == rules->uid);
}

Task<Result<BucketView>> Call::refresh_rules() {
  DFS_AWAIT_VALUE(BucketView view, find_bucket());
  if (view.documents == rules->documents && view.uid == rules->uid) co_return view;
  if (by_owner_door) {
    rules = buckets.read(name.bucket, {view.uid, view.documents});
    co_return view;
  }
  buckets.forget(name.bucket);
  DFS_AWAIT_VALUE(rules, buckets.rules_of(name.bucket));
  co_return view;
}

// A change without an answer may have happened.
Task<Result<void>> Call::change_bucket(ChangeBucket change) const {
  const Result<BucketChanged> changed = DFS_AWAIT(ask(std::move(change)));
  if (changed.code() != Code::denied) buckets.forget(name.bucket);
  co_return changed ? Result<void>() : changed.error();
}

Task<Result<void>> Call::set_documents(BucketDocuments documents) const {
  SetDocumentsIfUnchanged request{name.bucket, std::move(documents)};
  if (!expected) co_return DFS_AWAIT(change_bucket(request.plain()));
  for (const auto& [document, text] : *expected) {
    if (request.documents.contains(document)) request.expected[document] = text;
  }
  const Result<BucketChanged> changed = DFS_AWAIT(ask(std::move(request)));
  buckets.forget(name.bucket);
  co_return changed ? Result<void>() : changed.error();
}

Result<uint32_t> Call::limit(const char* parameter, uint32_t most) const {
  if (!request.query.contains(parameter)) return most;
  const std::optional<uint64_t> number = whole_number(request.parameter(parameter));
  if (number) return static_cast<uint32_t>(std::min<uint64_t>(*number, most));
  return fault("InvalidArgument", std::string(parameter) + " is not a whole number");
}

Result<KeyName> Call::key_name(std::string_view of_bucket, std::string_view key) const {
  if (const char* why = bad_bucket(std::string(of_bucket))) return fault("InvalidBucketName", why);
  KeyName named{(settings.root == "/" ? "" : settings.root) + "/", without_slashes(key)};
  named.bucket += of_bucket;
  const char* const why = key.empty() ? nullptr : named.invalid();
  if (why == nullptr) return named;
  if (named.key.empty() && is_among(request.method, "GET HEAD")) {
    return fault("NoSuchKey", "no key has only slashes");
  }
  return fault("InvalidArgument", std::string("a key must be a valid path of a file: ") + why);
}

std::shared_ptr<Body> Call::body(const BodyTerms& terms) const {
  return std::make_shared<Body>(bus(), terms, std::bind_front(read_request, request.body));
}

Task<Result<std::string>> Call::read_text(size_t most) const {
  DFS_CO_VALUE(const BodyTerms terms, terms_of(request, signer.chain));
  if (terms.size > most) {
    co_return fault("MaxMessageLengthExceeded",
                    "the body has over " + std::to_string(most) + " bytes");
  }
  const std::shared_ptr<Body> source = body(terms);
  DFS_AWAIT_VALUE(const Payload text, source->borrow(terms.size));
  co_return std::string(text.view());
}

Task<Result<Element>> Call::read_xml(const char* root) {
  DFS_CO_VALUE(const BodyTerms terms, terms_of(request, signer.chain));
  if (terms.size > kXmlBytesMax)
    co_return fault("MaxMessageLengthExceeded", "XML has 4 MiB at most");
  const bool small = terms.size <= kParsedAtOnceBytes;
  const int64_t memory = memory_for_xml(terms.size);
  if (!small) xml_memory = DFS_AWAIT(uploads.take(bus(), party(), memory, memory));
  const std::shared_ptr<Body> source = body(terms);
  DFS_AWAIT_VALUE(const Payload text, source->borrow(terms.size));
  if (small) co_return parse_xml(text.view(), root);
  const auto parsed = std::make_shared<Result<Element>>(Element());
  DFS_AWAIT_OK(run(bus(), [parsed, text, root] { *parsed = parse_xml(text.view(), root); }));
  co_return std::move(*parsed);
}

Task<OwnerNames> Call::names_of(std::vector<uint32_t> uids) const {
  OwnerNames names = signer.session->owner_names();
  for (const uint32_t uid : uids) names.want_user(uid);
  if (!signer.anonymous) DFS_AWAIT(names.learn());
  co_return names;
}

Xml& add_owner(Xml& xml, uint32_t uid, const OwnerNames& names) {
  return xml.add("ID", uid).add("DisplayName", names.user(uid));
}

std::string iso_seconds(int64_t unix_ms) {
  return iso_time(seconds_of(unix_ms) * 1000);
}

std::string without_slashes(std::string_view key) {
  return std::string(key.substr(std::min(key.find_first_not_of('/'), key.size())));
}

std::string prefix_of(const HttpRequest& request) {
  const std::string given = request.parameter("prefix");
  const std::string prefix = without_slashes(given);
  return prefix.empty() ? given : prefix;
}

HttpResponse xml_response(Xml& xml) {
  return {200, {{"Content-Type", "application/xml"}}, xml.finish()};
}

HttpResponse changed_response(const KeyChanged& changed, HttpResponse response) {
  const KeyEntry& entry = changed.entry;
  if (!entry.version.empty()) response.headers.emplace_back("x-amz-version-id", entry.version);
  if (entry.kind == KeyKind::marker) response.headers.emplace_back("x-amz-delete-marker", "true");
  if (changed.encrypted) response.headers.emplace_back(kCipherHeader, "AES256");
  return response;
}

}  // namespace dfs::gateway::s3
