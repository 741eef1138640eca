// How space, copies and what is wrong with them are shown.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "actors/client/assembly.h"
#include "actors/client/fsck.h"
#include "actors/client/survey.h"
#include "cli/terminal/output.h"
#include "messages/cluster.h"
#include "messages/cluster/space.h"
#include "messages/doors/packs.h"

namespace dfs::cli {

// One row per node and one for all of them.
std::string space_table(const ClusterStatus& status);
// What is stored, who needs it, and what waits to be reclaimed. Without `report` nobody knows who
// needs it.
std::vector<std::string> space_notes(const ClusterStatus& status,
                                     const std::optional<SpaceReport>& report = {},
                                     const Packing& packing = {});
std::string space_json(const ClusterStatus& status, const std::optional<SpaceReport>& report = {},
                       const Packing& packing = {});

// What the heads promise of every change that they acknowledged.
std::string metadata_text(const HeadList& heads);
// What is known of a file's copies; the last lines name blocks with fewer than promised.
std::vector<std::string> durability_lines(const FileSurvey& file, const HeadList& heads);
std::string durability_json(const FileSurvey& file, const HeadList& heads);

std::string finding_text(const FsckFinding& finding);
std::string finding_json(const FsckFinding& finding);
std::vector<std::string> summary_lines(const FsckSummary& summary);
std::string summary_json(const FsckSummary& summary);

// What follows the path of former content, such as ", in snapshot monday"; and the same as fields.
std::string keeper_text(const FsckFinding& finding);
void add_keeper(JsonLine& line, const FsckFinding& finding);

// What a rebuild or a restore could not take.
std::string left_text(const LeftObject& left);
std::string left_json(const std::vector<LeftObject>& left);

}  // namespace dfs::cli
