// For a rebuild: the files and pieces that the table of a pack names.
#include <algorithm>
#include <map>
#include <tuple>

#include "actors/client/assembly.h"

namespace dfs {

namespace {

// What stays the same when the packer copies a member. It renews the path of a known inode.
auto identity_of(const AssembledFile& file) {
  return std::tuple(file.found.written_ms, file.found.size, file.found.crc32c, file.file_offset,
                    file.ino, file.ino == 0 ? file.path : "");
}

}  // namespace

AssembledFile member_of(const AssembledFile& pack, const PackEntry& entry, uint32_t member) {
  AssembledFile file;
  if (bad_path(entry.path) == nullptr && entry.path != "/") file.path = entry.path;
  file.guess = pack.guess;
  if (pack.guess != Guess::none) file.text = "its pack is not whole: " + pack.text;
  if (file.path.empty()) {
    file.guess = Guess::no_path;
    file.text = "the table of its pack has no path for it";
  }
  file.bytes = entry.length;
  file.ino = entry.ino <= kFoundInoMax ? entry.ino : 0;
  file.file_offset = entry.file_offset;
  file.found = {.path = {},
                .name = file.path.substr(file.path.rfind('/') + 1),
                .size = entry.length,
                .crc32c = entry.crc32c,
                .mode = entry.mode != 0 ? entry.mode & 07777 : 0644,
                .written_ms = entry.written_ms != 0 ? entry.written_ms : pack.found.written_ms,
                .layout = pack.found.layout,
                .member = member};
  return file;
}

// A successor takes the place of the upload that brought its content. Of those with one content,
// the oldest whole one comes last, and so it gets the path.
void order_by_uploads(std::vector<AssembledFile>& files) {
  std::ranges::sort(files, {}, [](const AssembledFile& file) {
    const ObjectId own = file.found.layout.object;
    return std::tuple(file.first_upload != 0 ? file.first_upload : own, file.found.member,
                      file.guess == Guess::none, ~own);
  });
}

void drop_copied_members(std::vector<AssembledFile>& files) {
  std::map<decltype(identity_of(files.front())), size_t> places;
  std::vector<AssembledFile> kept;
  for (AssembledFile& file : files) {
    if (file.found.member != 0) {
      const auto [place, is_new] = places.try_emplace(identity_of(file), kept.size());
      if (!is_new && kept[place->second].found.layout.object != file.found.layout.object) {
        AssembledFile& earlier = kept[place->second];
        if (file.guess == Guess::none || earlier.guess != Guess::none) earlier = std::move(file);
        continue;
      }
    }
    kept.push_back(std::move(file));
  }
  files = std::move(kept);
}

// Clocks may be wrong. So the objects of one path stay in the order of their numbers.
void order_by_writing(std::vector<AssembledFile>& files) {
  std::map<std::string_view, int64_t> latest;
  std::vector<std::pair<int64_t, size_t>> order;
  for (const AssembledFile& file : files) {
    int64_t time_ms = file.found.written_ms;
    if (file.found.member == 0) {
      int64_t& of_path = latest[file.path];
      time_ms = of_path = std::max(of_path, time_ms);
    }
    order.emplace_back(time_ms, order.size());
  }
  std::ranges::sort(order);
  std::vector<AssembledFile> ordered;
  ordered.reserve(files.size());
  for (const auto& [time_ms, place] : order) ordered.push_back(std::move(files[place]));
  files = std::move(ordered);
}

}  // namespace dfs
