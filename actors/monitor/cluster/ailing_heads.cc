#include "actors/monitor/cluster/ailing_heads.h"

#include <algorithm>
#include <cstdlib>
#include <utility>

#include "messages/clocks.h"

namespace dfs {

namespace {

constexpr uint32_t kLessAgain = 2;  // percent that have to be free again before it is over

std::string ahead_text(int64_t ms) {
  return span_text(ms) + (ms > 0 ? " ahead of" : " behind") + " that of the group";
}

bool is_off(const HeadStatus& head) {
  return std::abs(head.clock_off_ms) > kClockOffWarnMs;
}

bool has_good_table(const HeadList& list) {
  return std::any_of(list.heads.begin(), list.heads.end(), [](const HeadStatus& head) {
    return head.damaged.empty() && head.standing != Standing::learner;
  });
}

uint32_t percent_of(const NodeStatus& node) {
  const Heartbeat& heard = node.heartbeat;
  return percent_full(heard.total_bytes,
                      heard.total_bytes - std::min(heard.total_bytes, heard.used_bytes));
}

}  // namespace

SymptomList ailments(const ClusterStatus& status) {
  SymptomList found;
  const auto add_filling = [&](const std::string& name, uint32_t percent, NodeId node,
                               MemberId head) {
    if (percent < kDiskWarnPercent) return;
    found.push_back({Ailment::disk_filling, name + " is " + std::to_string(percent) + "% full",
                     percent < kDiskAlarmPercent ? ToldAs::finding_only : ToldAs::reason, node,
                     head});
  };
  for (const HeadStatus& head : status.heads.heads) {
    const std::string name = "head " + std::to_string(head.head);
    const auto add = [&](Ailment ailment, std::string text) {
      found.push_back({.ailment = ailment, .text = std::move(text), .head = head.head});
    };
    if (head.full.empty()) {
      add_filling("the disk of " + name, percent_full(head.disk_bytes, head.disk_free_bytes), 0,
                  head.head);
    } else {
      add(Ailment::head_full,
          name + " takes no changes, since the disk of " + head.full + " is full");
    }
    if (!head.damaged.empty()) {
      add(Ailment::table_damaged,
          "the table of " + name + " is damaged (" + head.damaged + "), and " +
              (has_good_table(status.heads) ? "it fetches a good one"
                                            : "no head has a good one: restore the heads"));
    }
    if (is_off(head))
      add(Ailment::clock_wrong, "the clock of " + name + " is " + ahead_text(head.clock_off_ms));
  }
  for (const NodeStatus& node : status.nodes) {
    if (!node.heartbeat.accepts_writes) continue;
    add_filling("storage/" + std::to_string(node.view.node), percent_of(node), node.view.node, 0);
  }
  return found;
}

void AilmentWatch::look_at_disk(const char* kind, uint64_t number, uint32_t percent) {
  const std::string name = kind + (" " + std::to_string(number));
  const auto known = disks_.find(name);
  const Disk before = known == disks_.end() ? Disk::has_room : known->second;
  const auto reaches = [&](uint32_t limit, Disk state) {
    return percent >= (before >= state ? limit - kLessAgain : limit);
  };
  const Disk now = reaches(kDiskAlarmPercent, Disk::full)     ? Disk::full
                   : reaches(kDiskWarnPercent, Disk::filling) ? Disk::filling
                                                              : Disk::has_room;
  if (now == before) return;
  now == Disk::has_room ? (void)disks_.erase(name) : (void)(disks_[name] = now);
  Event event;
  event.topic = now == Disk::full      ? "disk-nearly-full"
                : now == Disk::filling ? "disk-filling"
                                       : "disk-has-room";
  event.fields = {{kind, std::to_string(number)}, {"percent", std::to_string(percent)}};
  events_.push_back(std::move(event));
}

std::vector<Event> AilmentWatch::look(const std::vector<HeadStatus>& heads,
                                      const std::vector<NodeStatus>& nodes) {
  for (const HeadStatus& head : heads) {
    if (head.disk_bytes != 0) {
      look_at_disk("head", head.head, percent_full(head.disk_bytes, head.disk_free_bytes));
    }
    const bool off = is_off(head);
    if (std::exchange(clocks_[head.head], off) == off) continue;
    Event event;
    event.topic = off ? "clock-off" : "clock-right";
    event.fields = {{"head", std::to_string(head.head)},
                    {"ahead_ms", std::to_string(head.clock_off_ms)}};
    events_.push_back(std::move(event));
  }
  for (const NodeStatus& node : nodes) {
    if (node.heartbeat.total_bytes != 0) look_at_disk("node", node.view.node, percent_of(node));
  }
  return std::exchange(events_, {});
}

}  // namespace dfs
