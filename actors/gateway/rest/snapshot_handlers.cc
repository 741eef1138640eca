// Snapshots of folders. The routes with ?at= read them and restore from them.
#include "actors/client/ask.h"
#include "actors/client/snapshot_lists.h"
#include "actors/gateway/rest/handlers.h"
#include "actors/gateway/rest/strict_body.h"
#include "actors/gateway/rest/team_views.h"
#include "messages/crypto/hashes.h"
#include "messages/encoding/hex.h"
#include "messages/path_text.h"

namespace dfs::gateway {

namespace {

// All snapshots of a cluster share one set of names. With a random ending, a name neither collides
// with that of another user, nor can they guess it.
constexpr char kBeforeEnding = '~';
constexpr size_t kEndingDigits = 8;
constexpr size_t kSnapshotLabelBytesMax = kNameBytesMax - 1 - kEndingDigits;

std::string without_ending(const std::string& id) {
  const size_t cut = id.rfind(kBeforeEnding);
  const bool has_ending = cut != id.npos && cut > 0 && id.size() - cut == 1 + kEndingDigits &&
                          from_hex(id.substr(cut + 1));
  return has_ending ? id.substr(0, cut) : id;
}

Task<Result<FolderSnapshots>> readable_snapshots(Client& client, ListSnapshots request) {
  DFS_AWAIT_VALUE(const std::vector<SnapshotView> found, all_snapshots(client, request));
  FolderSnapshots all;
  for (const SnapshotView& each : found) {
    all.snapshots.push_back({each.name, without_ending(each.name), each.path, each.created_ms,
                             each.by, each.uid, each.scheduled});
  }
  co_return all;
}

}  // namespace

Answered list_folder_snapshots(Call call) {
  DFS_CO_VALUE(const std::string path, path_of_text(call.request->parameter("path")));
  const ListSnapshots request{.below = path, .above = true};
  if (const char* why = request.invalid()) co_return Error{Code::bad_name, why};
  co_return answer_of(DFS_AWAIT(readable_snapshots(call.client(), request)));
}

Answered make_folder_snapshot(Call call) {
  DFS_AWAIT_VALUE(const SnapshotOrder order, body_as<SnapshotOrder>(call));
  DFS_CO_VALUE(const std::string given, path_of_text(order.path));
  if (const char* why = bad_path(given)) co_return Error{Code::bad_name, why};
  if (order.name.empty() || order.name.size() > kSnapshotLabelBytesMax ||
      !is_plain_text(order.name)) {
    co_return Error{Code::invalid, "a name has 1 to 246 bytes, and no control character"};
  }
  const ResolvePath request{given};
  DFS_AWAIT_VALUE(const std::string path, call.client().resolve(request));
  const ListSnapshots in_folder{.below = path};
  DFS_AWAIT_VALUE(const FolderSnapshots known, readable_snapshots(call.client(), in_folder));
  for (const FolderSnapshot& each : known.snapshots) {
    if (each.path != path || each.name != order.name) continue;
    co_return Error{Code::exists, "this folder has a snapshot of that name; take another name"};
  }
  const std::string id = order.name + kBeforeEnding + to_hex(secure_random(kEndingDigits / 2));
  DFS_AWAIT_VALUE(const InodeInfo folder, call.client().stat(path));
  DFS_AWAIT_OK(call.client().create_snapshot(id, path));
  const Session& asker = *call.session;
  const FolderSnapshot made{id, order.name, path, asker.bus.wall_ms(), asker.user, folder.uid};
  co_return json_response(made, 201);
}

Answered delete_folder_snapshot(Call call) {
  DFS_CO_VALUE(const std::string id, path_of_text(call.request->parameter("id")));
  if (const char* why = bad_snapshot_name(id)) co_return Error{Code::invalid, why};
  co_return answer_of(DFS_AWAIT(call.client().delete_snapshot(id)));
}

Answered list_folder_schedules(Call call) {
  DFS_AWAIT_VALUE(std::vector<SnapshotSchedule> all, all_snapshot_schedules(call.client()));
  co_return json_response(FolderSchedules{std::move(all)});
}

Answered set_folder_schedule(Call call) {
  DFS_AWAIT_VALUE(const ScheduleOrder order, strict_body_as<ScheduleOrder>(call, "keep"));
  DFS_CO_VALUE(const std::string path, path_of_text(order.path));
  const SetSnapshotSchedule request{path, order.keep};
  if (const char* why = request.invalid()) co_return Error{Code::invalid, why};
  co_return answer_of(DFS_AWAIT(ask_monitor(call.client(), request)));
}

}  // namespace dfs::gateway
