// The settings of a monitor. cli/daemon/daemon_settings.cc has their names for operators.
#pragma once

#include <algorithm>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "actors/archive/settings.h"
#include "actors/lock/lock.h"
#include "actors/replica/replica.h"
#include "actors/vault/settings.h"
#include "messages/agents.h"
#include "messages/cluster.h"
#include "messages/cluster/examination.h"
#include "messages/cluster/requester.h"
#include "messages/cluster/servers.h"
#include "messages/crypto/grant.h"
#include "messages/crypto/saved_keys.h"
#include "messages/key_wrap.h"
#include "messages/packs/pack_format.h"

namespace dfs {

// For a head that is a part of a server. The monitor calls them on its thread.
struct ServerHooks {
  std::function<std::vector<std::string>()> aliases = {};                 // see ClusterCard
  std::function<void(const std::string&)> reached_at = {};                // see DescribeCluster
  std::function<void(const std::vector<std::string>&)> found_heads = {};  // see CallHead
};

class SettingCatalog;  // settings/catalog.h

// Posts JSON to the webhook of the health. It blocks.
using PostHealth = std::function<Result<void>(const std::string& json)>;

// When pools get more groups by themselves (growth.h).
struct GrowthSettings {
  uint32_t groups_per_node = 12;  // a pool doubles while a node has fewer of its groups; 0: never
  uint32_t nodes_min = 9;         // a smaller cluster keeps its groups
  uint64_t group_bytes_min = 256 << 20;  // no work is worth a smaller group
  bool applies_to(size_t nodes) const { return groups_per_node != 0 && nodes >= nodes_min; }
};

// What one count of the unreadable files may keep in memory (../census.md).
struct CensusLimits {
  size_t node_lists = 8192;        // of 2 KB each; beyond that, the nodes are asked more often
  size_t verdicts = 250'000;       // on harmed blocks; likewise
  size_t listed_bytes = 16 << 20;  // further files are only counted
};

struct MonitorSettings {
  std::string directory;  // of the identity and the log; the table has its own
  // A fresh directory needs one of these two; with any other, the head goes on as who it is.
  bool found = false;   // begin a new cluster, of this head alone
  bool join = false;    // become a head of the cluster that the brokers know
  std::string rebuild;  // with `found`: the id of a cluster that lost all its heads; it is rebuilt
  // Any directory may have one of these two instead. The head then waits for RestoreHeads.
  std::string restore = {};       // the id of a cluster that lost its heads, or their majority
  std::string restore_from = {};  // the path of a backup
  Duration join_deadline = std::chrono::seconds(30);  // for an answer to that
  std::string broker;  // where clients reach this head's broker; the others are told
  // Brokers of other heads. A head with data looks there for heads whose addresses have changed.
  std::vector<std::string> other_brokers = {};
  // Called, on the actor's thread, when this head turns out to be a clone. It must end then.
  std::function<void(Error)> refused_as_clone = {};
  uint32_t replicas = 2;                // of the default pool; used when the cluster is founded
  uint32_t min_copies = 0;              // 0: one less than replicas, at least 1
  uint32_t groups = 64;                 // a power of two
  bool grows = false;                   // from one copy to two, when a second node joins
  JoinRule join_rule = JoinRule::open;  // likewise
  Authentication authentication = Authentication::off;  // likewise
  Duration grant_lasts = std::chrono::minutes(10);      // of the right to read or write blocks
  // Without word from the lock actor tickets are believed for so long; 0: as long as they last.
  Duration ticket_trust = std::chrono::seconds(60);
  uint64_t block_bytes = kBlockBytesDefault;
  Duration heartbeat_period = std::chrono::milliseconds(500);  // told to nodes that join
  Duration check_interval = std::chrono::milliseconds(500);
  Duration down_after = std::chrono::seconds(3);
  Duration repair_after =
      std::chrono::seconds(60);  // a node down for longer is given up; 0: at once
  // A spare server takes the place of a server's head that is silent for so long; 0: never.
  Duration replace_head_after = std::chrono::minutes(10);
  uint32_t fills_per_node = 4;           // groups that one node is filled with at a time
  uint64_t repair_bytes_per_second = 0;  // of one node, where no task says otherwise; 0: no limit
  // Data moves by itself when the fullest and the emptiest node differ by more than so many percent
  // of their size; 0: only when somebody asks for it.
  uint32_t balance_percent = 10;
  GrowthSettings growth = {};
  // When the nodes have less than so many percent free, the oldest former versions are forgotten
  // before their time; 0: never.
  uint32_t yield_percent = 10;
  // All members of a group are asked so often whether they hold the same; 0: never.
  Duration digest_period = std::chrono::minutes(10);
  // Events of older entries than these, by time or by number, are forgotten. The leader's count.
  Duration events_kept_for = std::chrono::hours(7 * 24);
  uint64_t events_entries_max = 500'000;
  // An upload whose client is silent for so long is given up. The same on every head.
  Duration upload_lease = std::chrono::minutes(10);
  // A mount that is silent for so long loses its locks, and its open files without a name.
  Duration mount_lease = std::chrono::seconds(10);
  // Former versions of files, and removed ones, are kept so long. The leader's count.
  Duration history_retention = std::chrono::hours(24);
  Duration lifecycle_day = std::chrono::hours(24);  // in the rules of buckets; tests shorten it
  // Objects that died are remembered one by one for so long.
  Duration object_retention = std::chrono::hours(7 * 24);
  ReplicaSettings replica;
  archive::Settings archive = {};
  std::optional<LockSettings> lock = {};  // nothing: users and locks are not served
  // Earlier lock actors have users and locks that a cluster which is rebuilt goes on with.
  bool has_former_users = false;
  // Makes keys of grants. Chance that nobody can guess: not the bus's, which a seed may decide.
  std::function<std::string()> make_grant_key = dfs::make_grant_key;
  bool secure = false;  // connections to this head are encrypted; shown in the status
  std::function<SocketRefusals()> socket_refusals = {};  // likewise
  // Wraps the keys of encrypted pools wherever a head keeps them; the same on every head. Without
  // it they are kept bare.
  SealingKeys key_of_keys = {};
  // Stores these keys beside those that the head has, durably. It runs on the pool. Without it the
  // sealing key cannot change.
  std::function<Result<void>(const SealingKeys&)> store_sealing_keys = {};
  // What fences of locks are proved with (fence_proof.h); the same on every head. Empty: they are
  // believed.
  std::string fence_key = {};
  HeadKeys head_keys = {};  // for servers that become heads; empty in an insecure cluster
  Examiner examiner = {};
  ServerHooks server = {};
  RandomBytes random_bytes = secure_random;  // of which keys are made
  // Told of the nodes as this head knows them, now and whenever that changes, on its thread.
  std::function<void(const ClusterMap&)> map_changed = {};
  // Told, on the monitor's thread, that its replica has stopped for good. The process should end.
  std::function<void(const Error&)> failed = {};
  bool packs = false;  // of a new cluster (packs.md)
  // The heads keep the bytes of a small file for so long. A half-dead pack waits as long.
  Duration pack_after = std::chrono::minutes(1);
  uint64_t unpacked_bytes_max = 1 << 30;  // then writers of small files wait for the packer
  uint64_t resident_bytes_max = 1 << 30;  // of files up to kResidentBytesMax; then the oldest go

  std::shared_ptr<const SettingCatalog> catalog = {};  // null: the cluster stores no settings
  // A node or a gateway may not answer for so long. 0: the head watches only heartbeats.
  Duration unreachable_after = {};
  Duration probe_log_after = {};                             // without an entry; 0: never
  Duration forget_gateway_after = std::chrono::minutes(10);  // of a bad health because of it
  PostHealth post_health = {};                               // empty: there is no webhook
  PostHealth send_heartbeat = {};                            // it gets no body
  Duration health_delay = std::chrono::seconds(10);  // a change lasts so long before the call
  bool keeps_trends = false;                         // for the plots of the console
  vault::Settings vault = {};
  CensusLimits census = {};

  // A dead node does not answer either, and it shall be called down.
  Duration patience() const { return std::max(unreachable_after, down_after); }
  // Of packs (pack_format.h). Without encrypted links, no node could learn it in secret.
  std::string transit_key() const { return secure ? transit_key_of(archive.secret.present()) : ""; }
  SealingKeys transit_keys() const {
    return secure ? transit_keys_of(archive.secret) : SealingKeys();
  }
  void seal_with(const SealingKeys& keys) {
    key_of_keys = archive.secret = vault.secret = keys;
    if (lock) lock->key_of_keys = keys;
    set_sealing_keys(head_keys, keys);
  }
};

}  // namespace dfs
