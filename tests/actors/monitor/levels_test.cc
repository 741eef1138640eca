// Which heads understand which entries of the log.
#include <algorithm>

#include "tests/actors/monitor/machine.h"

using namespace dfs;

namespace {

// What the log of commit 25df456 may have, whose heads have feature level 1 (messages/raft.h).
const std::vector<Type> kFirstKinds = {
    Type::MakeDir,        Type::MakeLink,      Type::Rename,         Type::Remove,
    Type::SetAttributes,  Type::SetXattr,      Type::CommitFile,     Type::CommitFiles,
    Type::CopyFile,       Type::ShowFence,     Type::CreateSnapshot, Type::DeleteSnapshot,
    Type::SetQuota,       Type::ControlTask,   Type::SetPool,        Type::AddJoinToken,
    Type::SetJoinRule,    Type::RotatePoolKey, Type::ExportPoolKeys, Type::ImportPoolKeys,
    Type::ImportGroups,   Type::ImportFiles,   Type::EndRebuild,     Type::CreateCluster,
    Type::RegisterNode,   Type::SetNodeState,  Type::SetGroups,      Type::MoveGroups,
    Type::SetFilled,      Type::SetLacking,    Type::SetStanding,    Type::SetTask,
    Type::ReserveObjects, Type::DeclareDead,   Type::ForgetObjects,  Type::PruneOrphans,
    Type::TrimEvents,     Type::ExpireHistory, Type::CountQuotas,    Type::RaiseEpoch,
    Type::AddGrantKey,    Type::TurnGrantKey,  Type::NoteDenied,     Type::BecomeLeader,
    Type::ChangeMembers};

}  // namespace

TEST_SUITE_BEGIN("monitor");

// Heads of the first release stop at an entry that they do not know. So a new kind of entry needs a
// feature level, in its row of operation_table.cc; the log has it when all heads have the level.
TEST_CASE("every kind of log entry has the feature level that came with it") {
  const TestMachine machine;
  for (uint16_t number = 0; number < 2000; ++number) {
    const Type type = static_cast<Type>(number);
    if (!machine.machine.knows(type)) continue;
    const bool is_first = std::count(kFirstKinds.begin(), kFirstKinds.end(), type) != 0;
    CAPTURE(number);
    CHECK((machine.machine.level_of(type) == 1) == is_first);
    CHECK(machine.machine.level_of(type) <= kFeatureLevel);
  }
}

TEST_SUITE_END();
