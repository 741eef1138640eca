// What an administrator watches: the trends, the doctor's findings and the audit.
#include <algorithm>

#include "actors/client/ask.h"
#include "actors/client/audit_log.h"
#include "actors/client/diagnosis.h"
#include "actors/gateway/rest/admin_views.h"
#include "actors/gateway/rest/handlers.h"

namespace dfs::gateway {

namespace {

constexpr uint64_t kAuditPageDefault = 200;

}  // namespace

Answered show_trends(Call call) {
  const std::string name = call.request->parameter("range");
  const auto range = std::ranges::find_if(
      kTrendRanges, [&](const TrendRange& each) { return name.empty() || name == each.name; });
  if (range == kTrendRanges.end()) {
    co_return Error{Code::invalid, "range is none of hour, day, month"};
  }
  const GetTrends request;
  const Result<Trends> trends = DFS_AWAIT(ask_monitor(call.client(), request));
  if (trends.code() == Code::unsupported) {
    co_return Error{Code::unsupported, "the heads are too old to keep trends; upgrade them"};
  }
  if (!trends) co_return trends.error();
  DFS_AWAIT_VALUE(const ClusterStatus status, call.client().status());
  const TrendsView view{trends->time_ms, range->span_ms(), range->step_ms, (*trends).*range->points,
                        space_forecast(status, *trends)};
  co_return json_response(view);
}

Answered run_doctor(Call call) {
  DFS_AWAIT_VALUE(Symptoms symptoms, gather_symptoms(call.client()));
  symptoms.version = DFS_VERSION;
  symptoms.asker = "this gateway";
  DoctorView view;
  for (const Diagnosis& found : diagnose(symptoms)) {
    view.findings.push_back({found.topic, severity_text(found.severity), found.text, found.remedy});
  }
  co_return json_response(view);
}

Answered show_audit(Call call) {
  const HttpRequest& request = *call.request;
  DFS_CO_VALUE(const uint64_t since_ms, number_of(request, "since_ms", 0, INT64_MAX));
  DFS_CO_VALUE(const uint64_t until_ms, number_of(request, "until_ms", INT64_MAX, INT64_MAX));
  DFS_CO_VALUE(const uint64_t limit, number_of(request, "limit", kAuditPageDefault, kEventsMax));
  const AuditFilter filter{static_cast<int64_t>(since_ms), static_cast<int64_t>(until_ms),
                           request.parameter("user"), limit};
  DFS_AWAIT_VALUE(const AuditEvents found, read_audit(call.client(), filter));
  const AuditView view{{found.events.rbegin(), found.events.rend()},
                       found.more ? found.events.front().time_ms - 1 : 0};
  co_return json_response(view);
}

}  // namespace dfs::gateway
