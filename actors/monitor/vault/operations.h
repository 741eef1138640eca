// The operations of the vault (../vault.md).
#pragma once

#include "actors/monitor/rows/commands.h"
#include "actors/monitor/tree/versioned_rows.h"
#include "actors/monitor/vault/commands.h"
#include "messages/cluster/vault_kit.h"

namespace dfs {

// set_vault.cc
Result<VaultChanged> keep_vault(VersionedRows& rows, const KeepVault& command);
Result<VaultChanged> remove_vault(VersionedRows& rows, const RemoveVault& request);
Result<VaultChanged> resume_vault(VersionedRows& rows, const ResumeVault& request);
Result<VaultChanged> set_pool_vault(VersionedRows& rows, const SetPoolVault& request);
Result<Pruned> clear_vault(VersionedRows& rows, const ClearVault& command);
Result<VaultPlaceReply> get_vault_place(Rows& rows, const GetVaultPlace& request,
                                        const Requester& who);
// `exists` if the cluster has a vault at another address.
Result<void> check_same_vault(Rows& rows, const VaultPlace& place);
// Times of 0 become those of the present vault, or the defaults. `invalid` if they do not fit.
Result<void> complete_vault_times(Rows& rows, VaultSettingsRow& settings);

// note_progress.cc
Result<Done> note_writer(VersionedRows& rows, const NoteWriter& command);
Result<Done> begin_stamps(VersionedRows& rows, const BeginStamps& command);
Result<Done> walk_for_vault(VersionedRows& rows, const WalkForVault& command);
Result<Done> note_sent(VersionedRows& rows, const NoteSent& command);
Result<Done> note_chain(VersionedRows& rows, const NoteChain& command);
Result<Done> plan_point(VersionedRows& rows, const PlanPoint& command);
Result<Done> note_point(VersionedRows& rows, const NotePoint& command);
Result<Done> note_checked(VersionedRows& rows, const NoteChecked& command);
Result<Done> note_rehearsed(VersionedRows& rows, const NoteRehearsed& command);

// come_back.cc
Result<Done> leave_machines(VersionedRows& rows, const LeaveMachines& command);
Result<Done> mark_away(VersionedRows& rows, const MarkAway& command);
Result<Done> forget_lost(VersionedRows& rows, const ForgetLost& command);
Result<Done> finish_fetch(VersionedRows& rows, const FinishFetch& command);
Result<Done> note_healed(VersionedRows& rows, const NoteHealed& command);
Result<Done> note_lost(VersionedRows& rows, const NoteLost& command);

// heal_operations.cc
Result<Done> heal_successor(VersionedRows& rows, const HealSuccessor& command);
Result<Done> heal_members(VersionedRows& rows, const HealMembers& command);
Result<Done> heal_from_point(VersionedRows& rows, const HealFromPoint& command);
Result<Done> give_up_source_points(VersionedRows& rows, const ReleaseSourcePoints& command);

// shapes.cc
Result<Done> regain_shape(VersionedRows& rows, const RegainShape& command);

}  // namespace dfs
