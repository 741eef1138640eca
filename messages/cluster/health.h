// The conversation "health": gateways tell whether they can serve, and the heads agree on who calls
// the webhook of the health.
//
//   gateway → monitor:        ReportGateway → GatewayOrders, each second and for each ready check
//   monitor → monitor/N:      GetHeadAlarm → HeadAlarm, while no head leads
//   monitor → monitor:        NoteOutage → HealthKept, when one leads again
//   administrator → monitor:  TestHealthWebhook → WebhookTested
#pragma once

#include <algorithm>
#include <string>

#include "messages/cluster/stored_settings.h"
#include "messages/cluster/tls.h"

namespace dfs {

inline constexpr size_t kGatewaySettingsMax = 16;

// What a gateway knows about itself.
struct GatewayCondition {
  std::string version = {};
  uint64_t uptime_ms = 0;
  int64_t certificate_ends_ms = 0;       // 0: it has none
  std::string certificate_trouble = {};  // why it cannot load the files now
  std::string overload = {};             // why new connections wait
  bool lacks_memory = false;             // an upload has waited for it in vain
  std::string probe_failure = {};        // why it gets no answer from one of its own ports
  GatewayTls tls = {};
  DFS_FIELDS(version, uptime_ms, certificate_ends_ms, certificate_trouble, overload, lacks_memory,
             probe_failure, tls)
};

// What a gateway needs from the heads to serve.
struct GatewayOrders {
  std::string refusal;          // why its key is no good, and what to do; empty: it is good
  std::string standstill = {};  // why no gateway can serve now; empty: they can
  Blob pass = {};               // proves later that this gateway has had a good key
  uint64_t version = 0;         // of the stored settings
  SettingValues values = {};    // those of gateways; only if the report has another version
  TlsOrders tls = {};
  DFS_MESSAGE(GatewayOrders, refusal, standstill, pass, version, values, tls)
};
// A gateway tells that it runs. It needs no ticket. Without a good key or a pass, it gets no
// settings, and does not count for the health.
struct ReportGateway {
  std::string name;  // the same after a restart: "HOST/ADDRESS:PORT"
  Blob key = {};     // its s3-ticket
  Blob pass = {};
  uint64_t boot = 0;  // random per process start
  bool serves_s3 = false;
  bool leaves = false;  // it stops on purpose
  DaemonSettings settings = {};
  GatewayCondition condition = {};
  using Reply = GatewayOrders;
  const char* invalid() const {
    const auto is_control = [](unsigned char c) { return c < ' ' || c == 127; };
    if (name.size() > kNameBytesMax || std::ranges::any_of(name, is_control)) {
      return "name is long or has a control character";
    }
    if (key.bytes.size() > kTicketBytesMax || pass.bytes.size() > kNameBytesMax) {
      return "key or pass is long";
    }
    if (std::max({settings.trouble.size(), condition.certificate_trouble.size(),
                  condition.overload.size(), condition.probe_failure.size()}) > kTroubleBytesMax) {
      return "trouble is long";
    }
    if (condition.version.size() > kNameBytesMax) return "version is long";
    if (!are_few_tls_names(condition.tls.names) || condition.tls.stamp.size() > kNameBytesMax) {
      return "there are more than 64 names, or a name or the stamp is long";
    }
    if (settings.own.size() > kGatewaySettingsMax) return "there are more than 16 settings";
    for (const OwnSetting& own : settings.own) {
      if (std::max({own.name.size(), own.value.size(), own.source.size(), own.digest.size()}) >
          kShownSettingBytesMax) {
        return "a setting is long";
      }
    }
    return nullptr;
  }
  DFS_MESSAGE(ReportGateway, name, key, pass, boot, serves_s3, leaves, settings, condition)
};

// What a head knows about the loss of the majority.
struct HeadAlarm {
  bool has_leader = false;
  bool calling = false;  // it is about to call the webhook, or calls it now
  bool called = false;   // the webhook has taken the news
  DFS_MESSAGE(HeadAlarm, has_leader, calling, called)
};
// A head without a leader asks this of the others before it calls the webhook.
struct GetHeadAlarm {
  using Reply = HeadAlarm;
  DFS_MESSAGE(GetHeadAlarm)
};

// The log has the health that the webhook got last.
struct HealthKept {
  DFS_MESSAGE(HealthKept)
};
// A head has told the webhook that no head leads. So the leader tells it the present health.
struct NoteOutage {
  using Reply = HealthKept;
  DFS_MESSAGE(NoteOutage)
};

inline constexpr uint64_t kMuteMsMax = 90 * 24 * 3'600'000ULL;
inline constexpr size_t kFindingIdBytesMax = 512;

// When the silence of a finding ends.
struct FindingMuted {
  int64_t until_ms = 0;
  DFS_NUMBERED_MESSAGE(FindingMuted, 541, until_ms)
};
// A muted finding stays in the list, but calls nobody unless it gets worse. Error: `not_found`.
struct MuteFinding {
  std::string id;
  uint64_t for_ms = 0;  // 0 ends the silence
  using Reply = FindingMuted;
  const char* invalid() const {
    if (id.empty() || id.size() > kFindingIdBytesMax) return "id is empty or long";
    return for_ms > kMuteMsMax ? "a finding can be muted for 90 days at most" : nullptr;
  }
  DFS_NUMBERED_MESSAGE(MuteFinding, 540, id, for_ms)
};

// What came of a test of the webhook.
struct WebhookTested {
  MemberId head = 0;         // that called
  std::string failure = {};  // empty: the webhook took the call
  DFS_MESSAGE(WebhookTested, head, failure)
};
// Makes the leader call the webhook once. Error: `not_found`, it has none.
struct TestHealthWebhook {
  using Reply = WebhookTested;
  DFS_MESSAGE(TestHealthWebhook)
};

}  // namespace dfs
