#include "actors/monitor/vault/restore.h"

#include <map>

#include "actors/accounts/machine/rows.h"
#include "actors/accounts/machine/settings_machine.h"
#include "actors/monitor/history/former_content.h"
#include "actors/monitor/recovery/new_incarnation.h"
#include "actors/monitor/tree/former_homes.h"
#include "actors/monitor/vault/commands.h"
#include "actors/monitor/vault/connection.h"
#include "actors/monitor/vault/saved_kit.h"
#include "actors/replica/section.h"
#include "messages/crypto/kit_digest.h"
#include "messages/encoding/hex.h"
#include "messages/rebuild.h"

namespace dfs {

namespace {

// The former cluster may still restore its heads a few times. It must not reach this incarnation,
// because it would take the vault back, and use the same numbers for other objects.
constexpr uint64_t kIncarnationsLeftOut = 8;
constexpr size_t kRestoredRowsAtOnce = 512;
constexpr size_t kClusterIdBytes = 16;

using RowPage = std::vector<std::pair<std::string, std::string>>;

// `visit` may change the table.
Result<void> each_page(Table& table, std::string from, const std::string& until,
                       const std::function<Result<void>(const RowPage&)>& visit) {
  while (true) {
    RowPage page;
    DFS_CHECK(table.scan(from, until, [&](std::string_view key, std::string_view value) {
      page.emplace_back(key, value);
      return page.size() < kRestoredRowsAtOnce;
    }));
    if (page.empty()) return {};
    DFS_CHECK(visit(page));
    from = page.back().first + '\0';
  }
}

Result<void> mark_all_away(Table& table, const Impose& impose) {
  const auto mark = [&](const RowPage& page) -> Result<void> {
    MarkAway command;
    for (const auto& [key, value] : page) {
      DFS_VALUE(const ObjectRow row, decode<ObjectRow>(value));
      if (row.has_own_bytes()) command.objects.push_back(read_u64(key, 1));
    }
    return command.objects.empty() ? Result<void>() : impose(command);
  };
  return each_page(table, keys::object(0), keys::object(kSmallObjectBit), mark);
}

// Finds the former versions that name a lost object. It gets the versions of each file in order.
class LostVersions {
 public:
  LostVersions(Table& table, const Impose& impose) : table_(table), impose_(impose) {}

  Result<void> take(const std::string& key, const std::string& value) {
    if (std::string file = keys::row_of_history(key); file != file_) {
      file_ = std::move(file);
      earlier_.clear();
      known_.clear();
    }
    DFS_VALUE(const HistoryRow row, decode<HistoryRow>(value));
    DFS_VALUE(const InodeRow version, version_in(row));
    if (version.slices.empty()) return {};
    DFS_VALUE(const bool is_lost, has_lost(version.slices));
    earlier_.push_back({{key}, is_lost});
    if (!is_lost) return {};
    for (JudgedVersion& each : std::exchange(earlier_, {})) {
      command_.versions.push_back(std::move(each));
      if (command_.versions.size() == kRestoredRowsAtOnce) DFS_CHECK(flush());
    }
    return {};
  }

  Result<void> flush() {
    return command_.versions.empty() ? Result<void>() : impose_(std::exchange(command_, {}));
  }

 private:
  Result<bool> has_lost(const std::vector<Slice>& slices) {
    for (const ObjectId id : objects_in(slices)) {
      DFS_VALUE(const bool lost, is_lost(id));
      if (lost) return true;
    }
    return false;
  }

  Result<bool> is_lost(ObjectId id) {
    if (const auto known = known_.find(id); known != known_.end()) return known->second;
    DFS_VALUE(const auto row, Rows(table_).get<ObjectRow>(keys::object(id)));
    if (!row) return false;
    DFS_VALUE(const bool below, row->pack != 0 ? is_lost(row->pack) : has_lost(row->slices));
    return known_[id] = below || row->absence == Absence::lost;
  }

  Table& table_;
  const Impose& impose_;
  std::string file_;
  std::vector<JudgedVersion> earlier_;  // of that file, since the last lost one
  std::map<ObjectId, bool> known_;      // its versions share most of their indexes
  ForgetLost command_;
};

Result<void> forget_lost_versions(Table& table, const Impose& impose) {
  Rows rows(table);
  DFS_VALUE(const VaultRow vault, require_vault(rows));
  if (vault.lost.objects == 0) return {};
  LostVersions versions(table, impose);
  const std::string prefix = {keys::kHistory, keys::kInode};
  DFS_CHECK(
      each_page(table, prefix, after_prefix(prefix), [&](const RowPage& page) -> Result<void> {
        for (const auto& [key, value] : page) DFS_CHECK(versions.take(key, value));
        return {};
      }));
  return versions.flush();
}

Result<void> unset_webhooks(Table& table, uint64_t version, const Impose& impose) {
  Section section(table, kLockRows);
  Rows rows(section);
  lock::KeepSettings command{.version = version, .by = "rehearsal"};
  DFS_VALUE(command.base, lock::settings_version(rows));
  DFS_VALUE(const auto stored, lock::stored_settings(rows));
  for (const lock::StoredSetting& each : stored) {
    if (each.name.contains("webhook") || each.name == "health-heartbeat")
      command.unset.push_back(each.name);
  }
  return command.unset.empty() ? Result<void>() : impose(command);
}

// The former writer deletes a point, then looks for a later claim, and only then deletes objects.
// So a point that is still there after the claim keeps all its objects.
Result<void> take_vault_over(vault::Store& store, vault::PointReader& reader,
                             const vault::FoundPoint& found, vault::Claim& own,
                             LeaveMachines& leave) {
  DFS_VALUE(const vault::LastClaim last,
            reader.patiently([&] { return store.last_claim(found.name.writer); }));
  const uint64_t unread = last.claim ? 0 : last.writer - found.name.writer;
  own.incarnation = std::max(found.point.incarnation, last.claim ? last.claim->incarnation : 0) +
                    kIncarnationsLeftOut * (1 + std::min(unread, kIncarnationsMax));
  if (own.incarnation >= kIncarnationsMax) {
    return Error{Code::too_large,
                 "the cluster was restored too often; use --rehearse, and copy the files to a new "
                 "cluster"};
  }
  const Result<uint64_t> claimed =
      reader.patiently([&] { return store.take_over(own, last.writer); });
  leave.lacks_claim = claimed.code() == Code::denied;
  DFS_VALUE(leave.writer, leave.lacks_claim ? Result<uint64_t>(last.writer) : claimed);
  const Result<Payload> again =
      reader.patiently([&] { return store.get(vault::point_name(found.name)); });
  if (again) return {};
  if (again.code() != Code::not_found) return again.error();
  return Error{Code::conflict, "the former cluster has just pruned this point; run this again"};
}

}  // namespace

// The claim comes after the table. So a vault that does not load stays with its writer.
Result<Identity> restore_from_vault(const VaultRestore& order, vault::Store& store,
                                    vault::PointReader& reader, const vault::FoundPoint& found,
                                    Disk& disk, Table& table) {
  const archive::Machinery& machinery = order.machinery;
  const std::string& directory = machinery.replica.directory;
  const auto random_number = [&] { return read_u64(order.random(sizeof(uint64_t)), 0); };
  Replay replay(std::shared_ptr<Table>(&table, [](Table*) {}), machinery.make_machine,
                machinery.replica);
  DFS_CHECK(disk.make_directories(directory));
  DFS_CHECK(reader.load(found.point, order.secret, replay, disk, directory + "/from-vault"));

  LeaveMachines leave{.cluster = order.cluster, .point = found.name};
  DFS_VALUE(leave.settings, Rows(table).require<VaultSettingsRow>(keys::kVaultSettings));
  vault::Claim own{found.point.incarnation + 1, random_number()};
  if (order.rehearses) {
    leave.cluster = to_hex(order.random(kClusterIdBytes));
  } else {
    DFS_CHECK(take_vault_over(store, reader, found, own, leave));
  }
  leave.settings.place = order.place;
  leave.settings.key = wrap_vault_key(order.key, order.secret, order.random);
  leave.settings.token = own.token;
  leave.settings.begun_ms = order.now_ms;
  NoteKit kit{digest_of_kit(order.place, order.key, order.secret)};
  if (!order.kit_access.empty()) kit.kit.access = order.kit_access;

  NewIncarnation next{own.incarnation, found.point.incarnation, leave.cluster, order.head, 0,
                      random_number()};
  next.go_on = [&](const Impose& impose) -> Result<void> {
    DFS_CHECK(impose(leave));
    DFS_CHECK(impose(kit));
    DFS_CHECK(mark_all_away(table, impose));
    DFS_CHECK(forget_lost_versions(table, impose));
    if (order.rehearses) DFS_CHECK(unset_webhooks(table, random_number(), impose));
    return impose(EndRebuild());
  };
  return begin_incarnation(std::move(next), replay, disk, machinery.replica);
}

}  // namespace dfs
