// What the head itself does for buckets: questions, keys of pools, and grants.
#include "actors/monitor/buckets.h"
#include "actors/monitor/monitor_state.h"

namespace dfs {

void Monitor::State::on(const Envelope& envelope, const GetBucket& request) {
  read(envelope, request,
       [who = asker](Rows& rows, const GetBucket& asked) { return get_bucket(rows, asked, who); });
}

void Monitor::State::on(const Envelope& envelope, const ListKeys& request) {
  read(envelope, request,
       [who = asker](Rows& rows, const ListKeys& asked) { return list_keys(rows, asked, who); });
}

void Monitor::State::on(const Envelope& envelope, const ListParts& request) {
  read(envelope, request,
       [who = asker](Rows& rows, const ListParts& asked) { return list_parts(rows, asked, who); });
}

void Monitor::State::on(const Envelope& envelope, const OpenKey& request) {
  read(envelope, request, [this, who = asker](Rows& rows, const OpenKey& asked) {
    WalkedRows now(table, machine.ways());
    const auto open = [&](Rows& then) {
      return open_key(then, cluster(), asked, who, unwrapper(rows));
    };
    Result<KeyView> view = answer_at(now, {asked.at}, asked.name.path(), replica.applied(), open);
    if (view) grant_reading(view->content, who);
    return view;
  });
}

// The request as the log is to have it; empty when that is just as it came.
Result<std::string> Monitor::State::prepare_put(const PutKey& request) {
  if (request.stored.empty()) return std::string();
  const CommitFile& content = request.stored.front();
  if (content.content_wrapped) return Error{Code::invalid, "the head sets content_wrapped"};
  const ObjectId object = content.layout.object;
  if (object != 0) DFS_CHECK(check_upload_of(asker, object, content.grant));
  DFS_CHECK(check_seal(content));
  DFS_VALUE(std::string wrapped, wrap_content(content));
  if (wrapped.empty()) return wrapped;
  PutKey prepared = request;
  DFS_VALUE(prepared.stored.front(), decode<CommitFile>(wrapped));
  return encode(prepared);
}

void Monitor::State::on(const Envelope& envelope, const PutKey& request) {
  Result<std::string> prepared = prepare_put(request);
  if (!prepared) return refuse(envelope, prepared.error());
  if (prepared->empty()) return change(envelope);
  propose_for(
      envelope, PutKey::kType, std::move(*prepared),
      [this](const Envelope& origin, const Result<Outcome>& outcome) { answer(origin, outcome); });
}

}  // namespace dfs
