// DeleteObject and DeleteObjects.
#include "actors/gateway/s3/headers.h"
#include "actors/gateway/s3/operations.h"

namespace dfs::gateway::s3 {

namespace {

constexpr size_t kDeletionsMax = 1000;
constexpr size_t kDeletionsAtOnce = 32;  // they share the syncs of the log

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
    const DeleteKey request{{call_.name.bucket, object["Key"].text, object["VersionId"].text},
                            {etags_in(object["ETag"].text)},
                            bypasses_governance(call_.request)};
    ++running_;
    const Result<KeyChanged> outcome = DFS_AWAIT(call_.ask(request));
    report(request.name, outcome);
    --running_;
    ended_.notify();
  }

  void report(const KeyName& name, const Result<KeyChanged>& outcome) {
    if (outcome && quiet_) return;
    xml_.open(outcome ? "Deleted" : "Error").add("Key", name.key);
    xml_.unless_empty("VersionId", name.version);
    if (!outcome) {
      const std::string code = error_name(outcome.error());
      if (code == "SlowDown") outage_ = outcome.error();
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
  const DeleteKey request{
      call.name, {etags_in(call.request.header("if-match"))}, bypasses_governance(call.request)};
  DFS_AWAIT_VALUE(const KeyChanged changed, call.ask(request));
  co_return changed_response(changed, {204});
}

Reply delete_objects(Call& call) {
  DFS_AWAIT_VALUE(const Element wanted, call.read_xml("Delete"));
  DFS_CO_CHECK(wanted.check_children("Object Quiet"));
  std::vector<const Element*> objects;
  for (const Element& child : wanted.children) {
    DFS_CO_CHECK(child.check_children("Key VersionId ETag"));
    if (child.name == "Object") objects.push_back(&child);
  }
  if (objects.empty() || objects.size() > kDeletionsMax) {
    co_return malformed_xml("it must name 1 to 1000 objects");
  }
  DFS_AWAIT_OK(call.find_bucket());
  Deletions deletions(call, lower_case(wanted["Quiet"].text) == "true");
  co_return DFS_AWAIT(deletions.run(objects));
}

}  // namespace dfs::gateway::s3
