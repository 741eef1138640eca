// The record of the rescues, and what the health says of them.
#include "actors/accounts/machine/rows.h"
#include "actors/monitor/rescue/operations.h"
#include "actors/monitor/tree/former_homes.h"

namespace dfs::rescue {

namespace {

constexpr int64_t kToldForMs = int64_t{7} * 86'400'000;

// A daemon that has heard the lost timeline ignores each lower version of the ticket keys.
Result<void> pass_numbers(VersionedRows& rows, const NoteRescue& note) {
  DFS_VALUE(ClusterRow cluster, rows.require<ClusterRow>(keys::cluster()));
  if (cluster.next_object < note.next_object) {
    cluster.next_object = note.next_object;
    rows.put(keys::cluster(), std::move(cluster));
  }
  const std::string key = kLockRows + lock::keys::users();
  DFS_VALUE(auto users, rows.get<lock::UsersRow>(key));
  if (users && users->told_version() < note.next_tickets) {
    users->version_lead = note.next_tickets - users->version;
    rows.put_encoded(key, encode_row(*users));
  }
  return {};
}

Result<void> make_room_for_rescue(VersionedRows& rows) {
  DFS_VALUE(const auto all, rows_with_prefix<RescueRow>(rows, kRescues));
  if (all.size() < kRescuesKept) return {};
  const auto oldest = std::ranges::min_element(all, {}, &RescueRow::noted_ms);
  rows.erase<RescueRow>(keys::numbered(kRescues, oldest->note.rescue));
  return {};
}

std::string files_text(uint64_t files) {
  return std::to_string(files) + (files == 1 ? " file" : " files");
}

void add_symptoms(const RescueRow& row, SymptomList& found) {
  const NoteRescue& note = row.note;
  const std::string head =
      (note.is_former ? "the former head " : "head ") + std::to_string(note.head);
  const auto add = [&](Ailment ailment, const std::string& text) {
    found.push_back({.ailment = ailment, .text = head + text, .told_as = ToldAs::warning});
  };
  if (!note.is_former) add(Ailment::table_differed, " has given up its table: " + note.why);
  if (row.files > 0) {
    add(Ailment::files_rescued, " has brought " + files_text(row.files) + " into " + row.directory);
  }
  if (!note.trouble.empty())
    add(Ailment::rescue_fails, " cannot rescue its files now; " + note.trouble);
  if (note.missed == 0) return;
  std::string names;
  for (const std::string& path : note.missed_paths)
    names += (names.empty() ? "; " : ", ") + shown(path);
  add(Ailment::rescue_fails,
      " could not read " + files_text(note.missed) + " of its table" + names);
}

}  // namespace

Result<RescueNoted> note_rescue(VersionedRows& rows, const NoteRescue& request) {
  DFS_CHECK(pass_numbers(rows, request));
  const std::string key = keys::numbered(kRescues, request.rescue);
  DFS_VALUE(const auto known, rows.get<RescueRow>(key));
  if (!known) DFS_CHECK(make_room_for_rescue(rows));
  RescueRow row = known.value_or(RescueRow());
  row.note = request;
  row.noted_ms = rows.time_ms();
  if (request.has_ended) {
    rows.note("files-rescued", {{"head", std::to_string(request.head)},
                                {"why", request.why},
                                {"files", std::to_string(row.files)},
                                {"missed", std::to_string(request.missed)}});
  }
  rows.put(key, std::move(row));
  return RescueNoted();
}

Result<SymptomList> rescue_symptoms(Rows& rows, int64_t now_ms) {
  DFS_VALUE(auto all, rows_with_prefix<RescueRow>(rows, kRescues));
  std::ranges::sort(all, std::greater(), &RescueRow::noted_ms);
  SymptomList found;
  for (const RescueRow& row : all) {
    if (now_ms - row.noted_ms < kToldForMs) add_symptoms(row, found);
  }
  return found;
}

}  // namespace dfs::rescue
