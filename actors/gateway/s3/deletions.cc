// DeleteObject and DeleteObjects.
#include "actors/gateway/http/http_time.h"
#include "actors/gateway/s3/access.h"
#include "actors/gateway/s3/headers.h"
#include "actors/gateway/s3/key_content.h"
#include "actors/gateway/s3/operations.h"
#include "actors/gateway/s3/origins.h"
#include "messages/reasons.h"

namespace dfs::gateway::s3 {

namespace {

constexpr size_t kDeletionsMax = 1000;
constexpr size_t kDeletionsAtOnce = 32;  // they share the syncs of the log

// What the client believes of the key. An empty text is no condition.
struct Expected {
  std::string etags;
  std::string size;
  std::string time;
};

// A missing key is a failure only with If-Match: of several writers with one tag, one wins.
Task<Result<KeyChanged>> delete_if(Call& call, Expected expected) {
  DeleteKey request{call.name, {etags_in(expected.etags)}, bypasses_governance(call.request)};
  DFS_AWAIT_OK(authorize(call, "DeleteObject", {.bypasses_governance = request.bypass_governance}));
  DFS_CO_VALUE(request.origin, origin_in(call));
  const Error unmet = fault("PreconditionFailed", "a condition of the request does not hold");
  const Result<KeyChanged> if_missing =
      expected.etags.empty() ? Result<KeyChanged>(KeyChanged{{call.name.key}}) : unmet;
  if (!expected.size.empty() || !expected.time.empty()) {
    const Result<KeyView> view = DFS_AWAIT(open_key(call, call.name));
    if (view.code() == Code::not_found && !view.error().has_reason(reason::kBucket))
      co_return if_missing;
    if (!view) co_return view.error();
    std::optional<int64_t> seconds = seconds_of_date(expected.time, call.bus().wall_ms());
    if (const auto ms = ms_of_iso_time(expected.time)) seconds = seconds_of(*ms);
    const auto& tags = request.conditions.match;
    const bool holds = (expected.size.empty() || whole_number(expected.size) == view->entry.size) &&
                       (expected.time.empty() || seconds == seconds_of(view->entry.modified_ms)) &&
                       (tags.empty() || std::ranges::contains(tags, "*") ||
                        std::ranges::contains(tags, view->entry.etag));
    if (!holds) co_return unmet;
    request.conditions.match = {view->entry.etag};
  }
  Result<KeyChanged> changed = DFS_AWAIT(call.ask(request));
  if (!changed && changed.error().cause.contains("missing")) co_return if_missing;
  co_return changed;
}

Task<Result<KeyChanged>> delete_named(const Call& call, const Element& object) {
  const KeyName name{call.name.bucket, without_slashes(object["Key"].text),
                     object["VersionId"].text};
  if (const char* why = name.invalid()) co_return fault("InvalidArgument", why);
  DFS_AWAIT_VALUE(Call one, call_for(call, name));
  const Expected expected{object["ETag"].text, object["Size"].text,
                          object["LastModifiedTime"].text};
  co_return DFS_AWAIT(delete_if(one, expected));
}

class Deletions {
 public:
  Deletions(const Call& call, bool quiet) : call_(call), quiet_(quiet) {}

  Reply run(const std::vector<const Element*>& objects) {
    for (const Element* object : objects) {
      while (running_ == kDeletionsAtOnce) DFS_AWAIT(ended_.wait());
      if (!outage_) scope_.spawn(remove(*object));
    }
    while (running_ > 0) DFS_AWAIT(ended_.wait());
    DFS_AWAIT(sleep(call_.bus(), Duration::zero()));  // leaves the stack of the last deletion
    if (outage_) co_return *outage_;
    co_return xml_response(xml_);
  }

 private:
  Task<void> remove(const Element& object) {
    ++running_;
    const Result<KeyChanged> outcome = DFS_AWAIT(delete_named(call_, object));
    report({"", object["Key"].text, object["VersionId"].text}, outcome);
    --running_;
    ended_.notify();
  }

  void report(const KeyName& name, const Result<KeyChanged>& outcome) {
    if (outcome && quiet_) return;
    xml_.open(outcome ? "Deleted" : "Error").add("Key", name.key);
    xml_.unless_empty("VersionId", name.version);
    if (!outcome) {
      const std::string code = error_name(outcome.error());
      if (code == "SlowDown" || outcome.code() == Code::login_needed) outage_ = outcome.error();
      xml_.add("Code", code).add("Message", outcome.error().text);
    } else if (outcome->entry.kind == KeyKind::marker) {
      xml_.flag("DeleteMarker", true).add("DeleteMarkerVersionId", outcome->entry.version);
    }
    xml_.close();
  }

  const Call& call_;
  const bool quiet_;
  Xml xml_{"DeleteResult"};
  std::optional<Error> outage_;  // then the whole request fails, and the client repeats it
  size_t running_ = 0;
  Signal ended_;
  TaskScope scope_;  // last: its flows use all of the above
};

}  // namespace

Reply delete_object(Call& call) {
  const HttpRequest& request = call.request;
  const Expected expected{request.header("if-match"), request.header("x-amz-if-match-size"),
                          request.header("x-amz-if-match-last-modified-time")};
  DFS_AWAIT_VALUE(const KeyChanged changed, delete_if(call, expected));
  co_return changed_response(changed, {204});
}

Reply delete_objects(Call& call) {
  const bool may_borrow = lends_rights(call.rules->documents);
  if (call.signer.anonymous && !may_borrow) DFS_AWAIT_OK(authorize(call, "DeleteObject"));
  DFS_AWAIT_VALUE(const Element wanted, call.read_xml("Delete"));
  DFS_CO_CHECK(wanted.check_children("Object Quiet"));
  std::vector<const Element*> objects;
  for (const Element& child : wanted.children) {
    DFS_CO_CHECK(child.check_children("Key VersionId ETag Size LastModifiedTime"));
    if (child.name == "Object") objects.push_back(&child);
  }
  if (objects.empty() || objects.size() > kDeletionsMax) {
    co_return malformed_xml("it must name 1 to 1000 objects");
  }
  if (!may_borrow) DFS_AWAIT_OK(call.find_bucket());
  Deletions deletions(call, lower_case(wanted["Quiet"].text) == "true");
  co_return DFS_AWAIT(deletions.run(objects));
}

}  // namespace dfs::gateway::s3
