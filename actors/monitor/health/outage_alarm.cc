#include "actors/monitor/health/outage_alarm.h"

#include "actors/accounts/machine/health_machine.h"
#include "actors/monitor/health/machine_list.h"
#include "messages/cluster/finding_words.h"

namespace dfs {

namespace {

constexpr Duration kAlarmAnsweredWithin = std::chrono::seconds(2);
constexpr Duration kAlarmStagger = std::chrono::milliseconds(700);  // for each place in the list
constexpr int kElectionsWaited = 3;

}  // namespace

void OutageAlarm::begin() {
  const Result<bool> found = disk_.exists(debt_file());
  owes_ = called_ = found && *found;
}

HeadAlarm OutageAlarm::own_alarm() const {
  return {head_.replica.leader() != 0, calling_, called_};
}

void OutageAlarm::on(const Envelope& envelope, const GetHeadAlarm&) {
  head_.service.answer_with(envelope, Result<HeadAlarm>(own_alarm()));
}

void OutageAlarm::tick(Duration step) {
  const bool has_leader = head_.replica.leader() != 0;
  leaderless_ = has_leader ? Duration::zero() : leaderless_ + step;
  if (scope_.size() != 0) return;
  if (has_leader) {
    pauses_.reset();
    called_ = owes_;
    if (owes_) scope_.spawn(note_outage());
    return;
  }
  const MonitorSettings& settings = head_.settings;
  const Duration wait =
      std::max<Duration>(settings.health_delay, kElectionsWaited * settings.replica.election_max);
  if (!called_ && settings.post_health && leaderless_ > wait) scope_.spawn(raise());
}

HealthNews OutageAlarm::news(const std::set<MemberId>& in_contact) const {
  Rows rows(rows_);
  Result<lock::HealthRow> previous = lock::HealthRow{""};
  if (head_.replica.staleness()) previous = lock::told_health(rows);
  ClusterStatus status;
  status.health = kHealthUnavailable;
  status.heads = head_.replica.status();
  for (const NodeView& node : head_.cluster.map().nodes) status.nodes.push_back({node, {}});
  status.machines = list_machines(head_, status);
  for (MachineStatus& machine : status.machines) {
    machine.answers = std::ranges::any_of(machine.heads, [&](MemberId id) {
      return id == head_.replica.id() || in_contact.contains(id);
    });
  }
  const int64_t since_ms = head_.bus.wall_ms() - leaderless_ / std::chrono::milliseconds(1);
  status.findings = {no_majority_finding(status.machines, since_ms)};
  status.reason = "no head leads; head " + std::to_string(head_.replica.id()) +
                  " is in contact with " + std::to_string(in_contact.size()) + " of the " +
                  std::to_string(head_.replica.places().size() - 1) +
                  " other heads. Start the missing heads, or mend the network between them";
  HealthNews told = health_news(head_, status, previous ? previous->health : "");
  told.began = {status.findings.front().id};
  return told;
}

Task<void> OutageAlarm::raise() {
  const std::vector<Member> heads = head_.replica.places();
  const auto own = std::ranges::find(heads, head_.replica.id(), &Member::id);
  if (own == heads.end()) co_return;
  // Two heads that see each other's flag both step back. Different pauses let one of them through.
  const Duration stagger = kAlarmStagger * (own - heads.begin());
  DFS_AWAIT(sleep(head_.bus, stagger));
  calling_ = true;
  std::set<MemberId> in_contact;
  bool steps_back = false;
  CallOptions options;
  options.deadline = kAlarmAnsweredWithin;
  for (size_t i = 0; i < heads.size() && !steps_back; ++i) {
    if (heads[i].id == head_.replica.id()) continue;
    const std::string address = "monitor/" + std::to_string(heads[i].id);
    const auto answer = DFS_AWAIT(head_.calls.ask(address, GetHeadAlarm(), options));
    if (!answer) continue;
    in_contact.insert(heads[i].id);
    const HeadAlarm& other = answer->message;
    called_ = other.called;
    steps_back = other.called || other.calling || other.has_leader;
  }
  if (steps_back || head_.replica.leader() != 0) {
    calling_ = false;
    co_return;
  }
  const Result<void> posted = DFS_AWAIT(post_news(head_, news(in_contact)));
  calling_ = false;
  if (!posted) {
    head_.bus.log(Level::warn, "the health webhook fails; the head tries again",
                  {{"why", posted.error().text}});
    DFS_AWAIT(sleep(head_.bus, pauses_.next()));
    co_return;
  }
  head_.bus.log(Level::info, "health webhook called", {{"health", kHealthUnavailable}});
  owes_ = called_ = true;
  const std::function<void()> write = [&disk = disk_, file = debt_file()] {
    (void)write_file_atomically(disk, file, "1\n");
  };
  (void)DFS_AWAIT(run(head_.bus, write));
}

Task<void> OutageAlarm::note_outage() {
  const auto noted = DFS_AWAIT(head_.calls.ask("monitor", NoteOutage()));
  if (!noted && noted.code() != Code::unsupported) co_return;
  owes_ = called_ = false;
  const std::function<void()> remove = [&disk = disk_, file = debt_file()] {
    (void)disk.remove(file);
  };
  (void)DFS_AWAIT(run(head_.bus, remove));
}

}  // namespace dfs
