#include "actors/monitor/tree/given.h"
#include "actors/monitor/tree/operations.h"
#include "messages/doors/bucket_rules.h"

namespace dfs {

Result<Ino> add_directory(VersionedRows& rows, Ino parent, const std::string& name, uint32_t mode,
                          const Requester& who) {
  auto ino = next_ino(rows);
  if (!ino) return ino.error();
  auto above = rows.require<InodeRow>(keys::inode(parent));
  if (!above) return above.error();
  InodeRow inode;
  inode.type = FileType::directory;
  inherit(inode, who, *above, mode);
  inode.links = 2;
  inode.stays = rows.level() >= kBucketRulesLevel;
  inode.parent = parent;
  inode.created_ms = inode.modified_ms = rows.stamp_ms();
  rows.insert(keys::inode(*ino), std::move(inode));
  rows.put(keys::entry(parent, name), EntryRow{*ino, FileType::directory, 0, 0});
  DFS_CHECK(touch_directory(rows, parent, 1, 1));
  DFS_CHECK(count(rows, 0, 1));
  return *ino;
}

namespace {

// The directory is there already. Its receipt names the entry that last changed it, not this one.
Result<MakeDirReply> existing(VersionedRows& rows, Ino ino) {
  auto inode = rows.require<InodeRow>(keys::inode(ino));
  if (!inode) return inode.error();
  Receipt receipt = rows.receipt();
  receipt.index = inode->since;
  return MakeDirReply{ino, receipt, 0};
}

void note_made(VersionedRows& rows, const std::string& path, Ino ino) {
  rows.note("directory-made", {{"path", path}, {"ino", std::to_string(ino)}});
}

struct Made {
  Ino ino = 0;
  uint32_t left_out = 0;  // of `given` (given.h)
};

// The last directory of the path, with all that it is given.
Result<Made> add_last(VersionedRows& rows, Ino parent, const std::string& name,
                      const MakeDir& request) {
  const auto asked = asked_mode(rows, parent, request.mode, request.given.umask);
  if (!asked) return asked.error();
  auto ino = add_directory(rows, parent, name, *asked, rows.requester());
  if (!ino) return ino.error();
  auto inode = rows.require<InodeRow>(keys::inode(*ino));
  if (!inode) return inode.error();
  const uint32_t left_out = give(rows, request.given, *asked, true, *inode);
  rows.put(keys::inode(*ino), std::move(*inode));
  give_xattrs(rows, request.given, *ino);
  return Made{*ino, left_out};
}

// Whoever makes a directory on the way can go on in it.
constexpr uint32_t kGoesOn = 0300;

// The first user may sign up before an administrator has made /home.
bool lacks_homes(const Requester& who, const std::string& path, size_t end) {
  constexpr std::string_view kHomes = "/home";
  if (who.admin || who.user.empty() || who.rules < 1 || end != kHomes.size()) return false;
  return is_within(path, std::string(kHomes) + "/" + who.user);
}

Result<MakeDirReply> make_with_parents(VersionedRows& rows, const MakeDir& request) {
  const std::string& path = request.path;
  const Requester& who = rows.requester();
  Ino directory = kRootIno;
  std::optional<Made> made;
  for (size_t begin = 1; begin < path.size();) {
    const size_t end = std::min(path.find('/', begin), path.size());
    const std::string name = path.substr(begin, end - begin);
    begin = end + 1;
    DFS_CHECK(check_may_search(rows, directory, who, path.substr(0, end)));
    auto entry = rows.get<EntryRow>(keys::entry(directory, name));
    if (!entry) return entry.error();
    if (*entry) {
      if (Result<void> plain = check_no_link((*entry)->type, path.substr(0, end)); !plain) {
        plain.error().cause["path"] = path;
        return plain.error();
      }
      if ((*entry)->type != FileType::directory) {
        Error error = error_at(Code::not_directory, "not a directory", path.substr(0, end));
        error.cause = {{"path", path}, {"at", path.substr(0, end)}};
        return error;
      }
      directory = (*entry)->ino;
      continue;
    }
    DFS_CHECK(check_changes(who, path.substr(0, end)));
    if (lacks_homes(who, path, end)) {
      auto homes = add_directory(rows, directory, name, 0755, superuser());
      if (!homes) return homes.error();
      directory = *homes;
      continue;
    }
    DFS_CHECK(check_may_add(rows, directory, who, path.substr(0, end), FileType::directory));
    if (end == path.size()) {
      auto last = add_last(rows, directory, name, request);
      if (!last) return last.error();
      made = *last;
      directory = made->ino;
      continue;
    }
    const auto asked = asked_mode(rows, directory, request.mode, request.given.umask);
    if (!asked) return asked.error();
    auto ino = add_directory(rows, directory, name, *asked | kGoesOn, who);
    if (!ino) return ino.error();
    directory = *ino;
  }
  if (!made) return existing(rows, directory);
  note_made(rows, path, directory);
  return MakeDirReply{directory, rows.receipt(), made->left_out};
}

}  // namespace

Result<MakeDirReply> make_dir(VersionedRows& rows, const MakeDir& request) {
  const Requester& who = rows.requester();
  DFS_CHECK(check_within(who, request.path));
  if (request.parents) return make_with_parents(rows, request);
  auto place = find_place(rows, request.path, who);
  if (!place) return place.error();
  if (place->entry) {
    return error_at(Code::exists,
                    place->is_directory() ? "the directory exists already"
                                          : "a file with that name exists already",
                    request.path);
  }
  DFS_CHECK(check_changes(who, request.path));
  DFS_CHECK(check_may_add(rows, place->parent, who, request.path, FileType::directory));
  auto made = add_last(rows, place->parent, place->name, request);
  if (!made) return made.error();
  note_made(rows, request.path, made->ino);
  return MakeDirReply{made->ino, rows.receipt(), made->left_out};
}

}  // namespace dfs
