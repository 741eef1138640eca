// What a FileSystem does for the echoes of other clients' changes (notify.md).
#include "actors/mount/file_system.h"

namespace dfs::mount {

namespace {

constexpr Duration kPagesWait = std::chrono::seconds(1);

Task<void> settle_file(std::shared_ptr<MountedFile> file) {
  DFS_AWAIT(file->settle());
}

}  // namespace

void FileSystem::outdate(Ino ino, LogIndex changed) {
  listings_.forget();
  KnownInode* const known = common_.attributes.find(ino);
  if (known == nullptr || known->as_of.index >= changed) return;
  known->as_of.asked = kLongAgo;
  common_.kernel.drop_attributes(view_of(*known).node);
}

// Memory under a lease has a later state, which the heads may not have yet.
Task<void> FileSystem::hear_of(InodeInfo info, LogIndex index) {
  const KnownInode* const known = common_.attributes.find(info.ino);
  const bool is_news = known == nullptr || known->as_of.index < index;
  if (is_news && !common_.heads.queue.touches(info.ino) && !common_.heads.covered(info.ino)) {
    learn(info, {index, kLongAgo});
  }
  const FilePointer file = find_file(info.ino);
  if (file) DFS_AWAIT(common_.wait_at_most(kPagesWait, settle_file(file)));
}

std::vector<Node> FileSystem::take_earlier_nodes(Ino ino) {
  const FilePointer file = find_file(ino);
  return file ? file->take_earlier_nodes() : std::vector<Node>();
}

// With a token that squashes root, only the owner surely has a right.
Caller FileSystem::owner_of(Ino ino) {
  const ForOthers others = common_.session.opened().others;
  const KnownInode* const known = common_.attributes.find(ino);
  if (others != ForOthers::not_root || known == nullptr) return {others != ForOthers::none};
  return {true, known->info.uid, known->info.gid};
}

Task<InodeInfo> FileSystem::last_state_of(Ino ino) {
  const Result<StatReply> now = DFS_AWAIT(common_.heads.ask(LookUp{{ino}, owner_of(ino)}));
  if (now) co_return now->info;
  const KnownInode* const known = common_.attributes.find(ino);
  InodeInfo last{ino, kernel_names_.is_directory(ino) ? FileType::directory : FileType::file};
  if (known == nullptr || !is_stale(now.error())) co_return last;
  last = known->info;
  last.links = 0;
  co_return last;
}

// The kernel must be able to take a name from it.
Task<Result<InodeView>> FileSystem::view_for_echo(Node node) {
  const Ino ino = ino_in(node);
  if (common_.attributes.find(ino) == nullptr) {
    DFS_AWAIT_OK(present_attributes({owner_of(ino)}, ino));
  }
  InodeView view = view_of(*common_.attributes.find(ino));
  note_size(view);
  const FilePointer file = find_file(ino);
  if (const auto old = file ? file->earlier_at(node) : nullptr) view.info = old->replaced->info();
  if (view.info.links == 0) view.lasts = {};
  view.info.links = std::max<uint64_t>(view.info.links, 1);
  co_return view;
}

}  // namespace dfs::mount
