#include "actors/client/trees/local/local_target.h"

#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <filesystem>

#include "actors/client/descriptor.h"
#include "actors/client/trees/local/listing.h"
#include "actors/client/trees/local/on_pool.h"

namespace dfs::trees {

namespace {

namespace fs = std::filesystem;

Result<PlacedDirectory> make_local_directory(PlacedDirectory directory, bool with_those_above) {
  const std::string path = directory.path;
  const fs::path above = fs::path(path).parent_path();
  std::error_code error;
  if (with_those_above && !above.empty()) fs::create_directories(above, error);
  if (error) return local_error("cannot make the directory", above.string(), error.value());
  if (!directory.told.mode_known) {
    directory.told.mode &= usual_rights(above.empty() ? "." : above.string());
  }
  if (::mkdir(path.c_str(), kOwnerAll) == 0) {
    directory.is_new = true;
    const bool set = ::chmod(path.c_str(), directory.mode_while_filled()) == 0;
    if (set || errno == EPERM) return directory;
    return local_error("cannot set the mode of", path, errno);
  }
  if (errno != EEXIST) return local_error("cannot make the directory", path, errno);
  struct stat there {};
  if (::lstat(path.c_str(), &there) != 0) return local_error("cannot look at", path, errno);
  // The root of the tree may be found through links, as any path that is typed.
  if (S_ISLNK(there.st_mode) && with_those_above) {
    directory.path = fs::canonical(path, error).string();
    if (error || ::stat(path.c_str(), &there) != 0) {
      return local_error("cannot look at", path, error ? error.value() : errno);
    }
  }
  if (!S_ISDIR(there.st_mode)) {
    return PlacedDirectory::in_the_way(Code::local_io, path, S_ISLNK(there.st_mode));
  }
  const uint32_t before = there.st_mode & 07777;
  const bool open = (before & kOwnerAll) == kOwnerAll || ::geteuid() == 0;
  if (!open && ::chmod(path.c_str(), before | kOwnerAll) == 0) directory.mode_before = before;
  return directory;
}

Result<void> make_local_name(const PlacedLink& name) {
  const char* const path = name.path.c_str();
  const bool symbolic = name.type == FileType::link;
  const int failed = symbolic                ? ::symlink(name.target.c_str(), path)
                     : is_special(name.type) ? ::mknod(path, mode_of_type(name.type), name.device)
                                             : ::link(name.target.c_str(), path);
  if (failed == 0) return {};
  if (errno == EEXIST) return Error{Code::exists, name.path + " exists already"};
  return local_error(symbolic ? "cannot make the link" : "cannot make", name.path, errno);
}

// Lets their owner remove what is in directories that are read-only. The removal tells any error.
void open_all(const std::string& directory) {
  (void)::chmod(directory.c_str(), kOwnerAll);
  std::error_code error;
  for (fs::recursive_directory_iterator at(directory, error), end; !error && at != end;
       at.increment(error)) {
    std::error_code unknown;
    if (fs::is_directory(at->symlink_status(unknown))) (void)::chmod(at->path().c_str(), kOwnerAll);
  }
}

}  // namespace

Task<Result<void>> LocalTarget::make_one(PlacedDirectory& directory, bool with_those_above) {
  const auto make = [directory, with_those_above] {
    return make_local_directory(directory, with_those_above);
  };
  DFS_AWAIT_VALUE(directory, on_pool<PlacedDirectory>(job_.client.bus(), make));
  co_return Result<void>();
}

Task<Result<void>> LocalTarget::add(PlacedLink name) {
  DFS_AWAIT_OK(on_pool<void>(job_.client.bus(), [name] { return make_local_name(name); }));
  if (name.type == FileType::file) co_return Result<void>();
  co_return DFS_AWAIT(set(name.path, name.type, name.told));
}

Task<Result<bool>> LocalTarget::keep_link(PlacedLink link) {
  const auto look = [path = link.path] { return stat_local(path, false); };
  const Result<InodeInfo> there = DFS_AWAIT(on_pool<InodeInfo>(job_.client.bus(), look));
  if (!there || there->type != FileType::link || there->target != link.target) co_return false;
  DFS_AWAIT_OK(set(link.path, FileType::link, link.told));
  co_return true;
}

Task<Result<void>> LocalTarget::replace(std::string from, std::string to) {
  return on_pool<void>(job_.client.bus(), [from, to]() -> Result<void> {
    const int error = ::rename(from.c_str(), to.c_str()) == 0 ? 0 : errno;
    (void)::unlink(from.c_str());
    return error == 0 ? Result<void>() : local_error("cannot replace", to, error);
  });
}

Task<Result<void>> LocalTarget::set(std::string path, FileType type, Told told) {
  LocalAttributes wanted = DFS_AWAIT(attributes_.local(type, told));
  if (wanted.mode_if_new) wanted.mode.reset();
  const auto give = [path, wanted] { return set_attributes(path, wanted); };
  DFS_AWAIT_VALUE(const Unkept unkept, on_pool<Unkept>(job_.client.bus(), give));
  attributes_.count(unkept);
  co_return Result<void>();
}

Task<Result<void>> LocalTarget::remove(std::string path, bool whole) {
  return on_pool<void>(job_.client.bus(), [path, whole]() -> Result<void> {
    std::error_code error;
    if (whole) {
      open_all(path);
      fs::remove_all(path, error);
    } else {
      fs::remove(path, error);
    }
    return error ? local_error("cannot remove", path, error.value()) : Result<void>();
  });
}

}  // namespace dfs::trees
