// Nobody lends out the rights of a group that they are not in. The heads do not know the groups of
// a caller on a mount for all users. So the mount applies these rules, by the present group.
#include "actors/mount/file_system.h"

namespace dfs::mount {

// The change itself reports an error of the look-up.
Task<Result<void>> FileSystem::check_present_group(Who who, ChangeInode& request) {
  const GivenAttributes& given = request.given;
  const bool sets_bit = given.set_mode && (request.mode & kSetGid) != 0;
  const bool is_of_program = claims_.are_needed(who.as) && request.as.claims.empty();
  if (!is_of_program) co_return Result<void>();
  const bool names_foreign_group =
      given.set_group && claims_.is_outside_group(who.pid, who.as, given.gid, who.as.uid);
  if (!names_foreign_group && (!sets_bit || given.set_group)) co_return Result<void>();
  const Ino ino = request.at.in;
  const FilePointer file = find_file(ino);
  if (file && file->commits.holds_attributes()) DFS_AWAIT(file->commits.flush());
  const LookUp question{{ino}, who.as};
  const Result<StatReply> now = DFS_AWAIT(ask_about(ino, question));
  if (!now || !claims_.is_outside_group(
                  who.pid, who.as, given.set_group ? given.gid : now->info.gid, now->info.uid)) {
    co_return Result<void>();
  }
  if (given.set_group && given.gid != now->info.gid) co_return posix_error(EPERM);
  request.mode &= ~kSetGid;
  co_return Result<void>();
}

Task<void> FileSystem::check_present_group(Who who, MakeInode& request) {
  constexpr uint32_t kRunsAsGroup = kSetGid | 010;
  if ((request.mode & kRunsAsGroup) != kRunsAsGroup || request.type == FileType::directory ||
      !claims_.are_needed(who.as)) {
    co_return;
  }
  const LookUp question{{request.at.in}, who.as};
  const Result<StatReply> directory = DFS_AWAIT(common_.heads.ask(question));
  if (directory && (directory->info.mode & kSetGid) != 0 &&
      claims_.is_outside_group(who.pid, who.as, directory->info.gid, directory->info.uid)) {
    request.mode &= ~kSetGid;
  }
}

}  // namespace dfs::mount
