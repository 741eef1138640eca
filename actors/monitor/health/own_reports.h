// The symptoms in what gateways and nodes tell about themselves.
#pragma once

#include "actors/monitor/cluster/symptom.h"
#include "messages/cluster.h"
#include "messages/cluster/health.h"

namespace dfs {

// Each text goes on after "the gateway". `now_ms` is the time of the heads.
SymptomList symptoms_in(const GatewayCondition& condition, int64_t now_ms);
// A closed door of its server, and a disk that fails its probe.
SymptomList symptoms_in(const NodeStatus& node);

}  // namespace dfs
