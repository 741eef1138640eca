// The rules by which a bucket sends events to webhooks.
#include "actors/gateway/s3/formats/notification.h"
#include "actors/gateway/s3/operations.h"
#include "messages/encoding/sparse.h"

namespace dfs::gateway::s3 {

Reply get_notification(Call& call) {
  DFS_AWAIT_OK(call.refresh_rules());
  const std::string text = call.rules->text_of(document::kNotification);
  if (!text.empty() && !call.lent && !call.is_by_owner()) {
    co_return fault("AccessDenied", "this is only for the owner of the bucket");
  }
  DFS_CO_VALUE(const EventRules rules,
               text.empty() ? Result<EventRules>(EventRules()) : decode<EventRules>(text));
  co_return HttpResponse{200, {{"Content-Type", "application/xml"}}, notification_xml(rules)};
}

Reply put_notification(Call& call) {
  DFS_AWAIT_VALUE(const Element wanted, call.read_xml("NotificationConfiguration"));
  DFS_CO_VALUE(const EventRules rules, event_rules_in(wanted, call.settings.targets));
  const std::string text = rules.rules.empty() ? "" : sparse_bytes_of(rules);
  if (text.size() > kDocumentBytesMax) {
    co_return fault("MaxMessageLengthExceeded", "a setting of a bucket has at most 64 KiB");
  }
  DFS_AWAIT_OK(call.refresh_rules());
  if (text == call.rules->text_of(document::kNotification) && call.is_by_owner()) {
    co_return HttpResponse();
  }
  const BucketDocuments documents = {{document::kNotification, text}};
  DFS_AWAIT_OK(call.set_documents(documents));
  co_return HttpResponse();
}

}  // namespace dfs::gateway::s3
