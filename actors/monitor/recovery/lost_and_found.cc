#include "actors/monitor/recovery/lost_and_found.h"

namespace dfs {

Result<Place> find_free_name(Rows& rows, Ino parent, std::string name,
                             const SuitsDirectory& suits) {
  constexpr size_t kSpareBytes = 16;  // for what makes a name different from another
  if (name.size() > kNameBytesMax - kSpareBytes) {
    size_t end = kNameBytesMax - kSpareBytes;
    while (end > 1 && (static_cast<unsigned char>(name[end]) & 0xc0) == 0x80) --end;
    name.resize(end);
  }
  for (int i = 1;; ++i) {
    Place place{parent, i == 1 ? name : name + "." + std::to_string(i), {}};
    DFS_VALUE(place.entry, rows.get<EntryRow>(keys::entry(parent, place.name)));
    if (!place.entry) return place;
    if (!suits || !place.is_directory()) continue;
    DFS_VALUE(const InodeRow directory, rows.require<InodeRow>(keys::inode(place.entry->ino)));
    if (suits(directory)) return place;
  }
}

}  // namespace dfs
