#include "actors/monitor/tree/moments.h"

#include "actors/monitor/tree/tree.h"

namespace dfs {

namespace {

Error no_such_snapshot(const std::string& name) {
  return Error{
      Code::not_found,
      "there is no snapshot " + shown(name) + "; dfsctl snapshot list tells which there are",
      {{"snapshot", name}}};
}

}  // namespace

Result<Snapshot> find_snapshot(Rows& rows, const std::string& name) {
  auto named = rows.get<SnapshotNameRow>(keys::snapshot_name(name));
  if (!named) return named.error();
  if (!*named) return no_such_snapshot(name);
  auto row = rows.require<SnapshotRow>(keys::snapshot((*named)->index));
  if (!row) return row.error();
  return Snapshot{(*named)->index, std::move(*row)};
}

Result<Moment> moment_in_log(Rows& rows, const Moment& at, const std::string& path) {
  if (at.snapshot.empty()) return at;
  const auto snapshot = find_snapshot(rows, at.snapshot);
  if (!snapshot) return snapshot.error();
  const std::string& top = snapshot->row.path;
  if (is_within(path, top)) return Moment{snapshot->index, 0, {}};
  return Error{Code::invalid,
               "the snapshot " + shown(at.snapshot) + " is of " + shown(top) + ", and " +
                   shown(path) + " is not in it",
               {{"snapshot", at.snapshot}, {"path", path}, {"at", top}}};
}

}  // namespace dfs
