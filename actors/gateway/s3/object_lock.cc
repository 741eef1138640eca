// Object lock: the default of a bucket, and retention and legal hold of a version.
#include "actors/gateway/s3/access.h"
#include "actors/gateway/s3/headers.h"
#include "actors/gateway/s3/key_content.h"
#include "actors/gateway/s3/operations.h"

namespace dfs::gateway::s3 {

namespace {

Result<BucketSettings> lock_settings_in(const Element& wanted) {
  DFS_CHECK(wanted.check_children("ObjectLockEnabled Rule"));
  if (wanted["ObjectLockEnabled"].text != "Enabled")
    return malformed_xml("the lock must be Enabled");
  if (!wanted["Rule"].exists()) return BucketSettings();
  const Element& rule = wanted["Rule"]["DefaultRetention"];
  BucketSettings settings{.mode = mode_named(rule["Mode"].text)};
  const bool in_days = rule["Days"].exists();
  if (settings.mode == RetentionMode::none || in_days == rule["Years"].exists()) {
    return malformed_xml("DefaultRetention needs a Mode, and either Days or Years");
  }
  const uint64_t period = whole_number(rule[in_days ? "Days" : "Years"].text).value_or(0);
  if (period == 0 || period > (in_days ? 36'500 : 100)) {
    return fault("InvalidRetentionPeriod", "a default retention lasts from 1 day to 100 years");
  }
  (in_days ? settings.days : settings.years) = static_cast<uint32_t>(period);
  return settings;
}

}  // namespace

Reply get_lock_settings(Call& call) {
  DFS_AWAIT_VALUE(const BucketView bucket, call.find_bucket());
  const BucketSettings& settings = bucket.settings;
  if (!settings.object_lock) {
    co_return fault("ObjectLockConfigurationNotFoundError", "the bucket has no object lock");
  }
  Xml xml("ObjectLockConfiguration");
  xml.add("ObjectLockEnabled", "Enabled");
  if (settings.mode != RetentionMode::none) {
    xml.open("Rule").open("DefaultRetention").add("Mode", mode_word(settings.mode));
    if (settings.days > 0) xml.add("Days", settings.days);
    if (settings.years > 0) xml.add("Years", settings.years);
  }
  co_return xml_response(xml);
}

Reply put_lock_settings(Call& call) {
  DFS_AWAIT_VALUE(const Element wanted, call.read_xml("ObjectLockConfiguration"));
  DFS_CO_VALUE(const BucketSettings settings, lock_settings_in(wanted));
  DFS_AWAIT_OK(call.ask(ChangeBucket{call.name.bucket, BucketAction::set_lock, settings}));
  co_return HttpResponse();
}

Reply get_lock(Call& call) {
  DFS_AWAIT_VALUE(const BucketView bucket, call.find_bucket());
  if (!bucket.settings.object_lock)
    co_return fault("InvalidRequest", "the bucket has no object lock");
  DFS_AWAIT_VALUE(const KeyView view, open_key(call, call.name));
  const ObjectLock& lock = view.lock;
  if (call.request.query.contains("legal-hold")) {
    co_return xml_response(Xml("LegalHold").add("Status", lock.legal_hold ? "ON" : "OFF"));
  }
  if (lock.mode == RetentionMode::none) {
    co_return fault("NoSuchObjectLockConfiguration", "the version has no retention");
  }
  Xml xml("Retention");
  xml.add("Mode", mode_word(lock.mode)).add("RetainUntilDate", iso_time(lock.until_ms));
  co_return xml_response(xml);
}

// An empty document removes the retention.
Reply put_retention(Call& call) {
  DFS_AWAIT_VALUE(const Element wanted, call.read_xml("Retention ObjectLockRetention"));
  DFS_CO_CHECK(wanted.check_children("Mode RetainUntilDate"));
  ChangeKey request{call.name, KeyAction::set_retention, "", {}, bypasses_governance(call.request)};
  if (!wanted.children.empty()) {
    const RetentionMode mode = mode_named(wanted["Mode"].text);
    if (mode == RetentionMode::none) co_return malformed_xml("Mode is GOVERNANCE or COMPLIANCE");
    DFS_CO_VALUE(request.lock,
                 retention_of(mode, wanted["RetainUntilDate"].text, call.bus().wall_ms()));
  }
  const Intent intent{.lock = request.lock, .bypasses_governance = request.bypass_governance};
  DFS_AWAIT_OK(authorize(call, "PutObjectRetention", intent));
  DFS_AWAIT_VALUE(const KeyChanged changed, call.ask(request));
  co_return changed_response(changed);
}

Reply put_legal_hold(Call& call) {
  DFS_AWAIT_VALUE(const Element wanted, call.read_xml("LegalHold ObjectLockLegalHold"));
  const std::string& status = wanted["Status"].text;
  if (!is_among(status, "ON OFF")) co_return malformed_xml("Status is ON or OFF");
  const ChangeKey request{call.name, KeyAction::set_legal_hold, "", {.legal_hold = status == "ON"}};
  DFS_AWAIT_OK(
      authorize(call, "PutObjectLegalHold", {.lock = request.lock, .sets_legal_hold = true}));
  DFS_AWAIT_VALUE(const KeyChanged changed, call.ask(request));
  co_return changed_response(changed);
}

}  // namespace dfs::gateway::s3
