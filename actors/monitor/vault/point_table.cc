#include "actors/monitor/vault/point_table.h"

#include "actors/replica/log/log_record.h"
#include "actors/vault/base_parts.h"
#include "actors/vault/points.h"

namespace dfs {

// The courier repeats only a GET that has failed. So no part and no piece counts twice.
Task<Result<vault::Point>> PointTable::load(OpenVault open, VaultPoint name) {
  const auto get_point = [name](vault::Store& store) {
    return store.get_as<vault::Point>(vault::point_name(name));
  };
  DFS_AWAIT_VALUE(vault::Point point, open.call(get_point));
  const vault::Chain& chain = point.chain;
  scratch_ = std::make_unique<archive::ScratchReplay>(head_.bus, *open.machinery);
  DFS_AWAIT_OK(
      scratch_->open(head_.settings.archive, &disk_, chain.base_bytes + chain.piece_bytes));
  const std::shared_ptr<Replay> replay = scratch_->replay();
  const std::string directory = scratch_->base_directory();
  const auto base =
      std::make_shared<vault::BaseParts>(head_.settings.vault.secret, disk_, directory);
  const std::vector<std::string> names = vault::names_of(chain);
  for (size_t i = 0; i < chain.parts; ++i) {
    // `replay` keeps the directory.
    const auto add_part = [replay, base, key = names[i]](vault::Store& store) -> Result<void> {
      DFS_VALUE(const Payload part, store.get(key));
      return base->add(part.view());
    };
    DFS_AWAIT_OK(open.call(add_part));
  }
  const auto open_base = [replay, base, &disk = disk_, directory]() -> Result<void> {
    DFS_CHECK(base->finish());
    DFS_CHECK(replay->table().restore(disk, directory));
    return replay->load();
  };
  DFS_AWAIT_OK(archive::on_pool(head_.bus, open_base));
  for (size_t i = chain.parts; i < names.size(); ++i) {
    const auto apply_piece = [replay, key = names[i]](vault::Store& store) -> Result<void> {
      DFS_VALUE(const Payload piece, store.get(key));
      DFS_VALUE(const LogEntries entries, decode_entries(piece.view()));
      return replay->apply(entries);
    };
    DFS_AWAIT_OK(open.call(apply_piece));
  }
  DFS_CO_CHECK(vault::check_reached(point, replay->applied()));
  co_return point;
}

}  // namespace dfs
