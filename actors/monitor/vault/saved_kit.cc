#include "actors/monitor/vault/saved_kit.h"

#include "actors/monitor/vault/connection.h"
#include "messages/crypto/kit_digest.h"

namespace dfs {

namespace {

bool has_present_key(const KitDigest& kit, const SealingKeys& secret) {
  return std::ranges::contains(kit.sealing_keys, digest_of_sealing_key(secret.present()));
}

bool has_present_access(const KitDigest& kit, const VaultSettingsRow& settings,
                        const SealingKeys& secret) {
  const Result<VaultKey> key = unwrap_vault_key(settings.key, secret);
  return key && kit.access == digest_of_kit(settings.place, *key, secret).access;
}

}  // namespace

Result<VaultChanged> note_kit(VersionedRows& rows, const NoteKit& command) {
  rows.put(keys::kVaultKit, KitRow{command.kit});
  return VaultChanged{};
}

Result<void> check_kit(Rows& rows, const SealingKeys& secret, const ConfirmKit& request) {
  if (!has_present_key(request.kit, secret)) {
    return {Code::invalid,
            "this kit lacks the present sealing key, so it opens no new point; take the newest "
            "kit, or write one with dfsctl vault add"};
  }
  if (request.precedes_add) return {};
  DFS_CHECK(require_vault(rows));
  DFS_VALUE(const auto settings, rows.require<VaultSettingsRow>(keys::kVaultSettings));
  if (has_present_access(request.kit, settings, secret)) return {};
  return {Code::invalid,
          "this kit has another way to the bucket, or another key for it, than the cluster; take "
          "the newest kit, or write one with dfsctl vault add"};
}

Result<std::string> doubt_about_kit(Rows& rows, const SealingKeys& secret) {
  DFS_VALUE(const auto settings, rows.require<VaultSettingsRow>(keys::kVaultSettings));
  DFS_VALUE(const auto saved, rows.get<KitRow>(keys::kVaultKit));
  const std::string advice =
      "; show a newer kit with dfsctl vault check-kit FILE, or write one with dfsctl vault add";
  // Without a row, the kit is that of the last AddVault. Its sealing key has wrapped
  // `settings.key`.
  const bool opens = saved ? has_present_key(saved->kit, secret)
                           : unwrap_vault_key(settings.key, secret.present()).ok();
  if (!opens) {
    return "the last known kit lacks the present sealing key, so it opens no new point" + advice;
  }
  if (!saved || has_present_access(saved->kit, settings, secret)) return std::string();
  return "the last known kit has another way to the bucket, or another key for it, than the "
         "cluster" +
         advice;
}

}  // namespace dfs
