#include "actors/client/trees/target.h"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <map>
#include <mutex>

#include "actors/client/ask.h"
#include "actors/client/descriptor.h"
#include "cli/commands/links.h"
#include "messages/doors/inodes.h"

namespace dfs::cli {

namespace {

namespace fs = std::filesystem;

constexpr uint32_t kOwnerAll = 0700;

Error in_the_way(Code code, const std::string& path, const std::string& what) {
  return Error{code,
               path + " is " + what + ", and a directory is to be there; remove it first",
               {{"at", path}}};
}

// While it is filled. A group that only an access list keeps out comes in with that list.
uint32_t mode_for_now(const Told& told) {
  const uint32_t mode = told.given.acl.empty() ? told.mode : told.mode & ~070u;
  return mode | kOwnerAll;
}

// What is there keeps its mode, unless that travels too.
Told told_at_end(const PlacedDirectory& directory) {
  Told told = directory.told;
  if (directory.is_new) told.given.set_mode = true;
  if (!told.given.set_mode && directory.mode_before) {
    told.given.set_mode = true;
    told.mode = *directory.mode_before;
  }
  return told;
}

size_t depth_of(const PlacedDirectory& directory) {
  return static_cast<size_t>(std::count(directory.path.begin(), directory.path.end(), '/'));
}

std::string_view without_last_slashes(std::string_view path) {
  return path.substr(0, path.find_last_not_of('/') + 1);
}

class RemoteTarget : public TreeTarget {
 public:
  using TreeTarget::TreeTarget;

  Result<void> make_one(PlacedDirectory& directory, bool with_those_above) override {
    MakeDir request{directory.path, false, mode_for_now(directory.told)};
    auto made = ask(request);
    if (made.code() == Code::not_found && with_those_above) {
      request.parents = true;
      made = ask(request);
    }
    directory.is_new = made.ok();
    if (made) return {};
    if (made.code() == Code::is_link) {
      return in_the_way(Code::not_directory, made.error().cause["at"], "a symbolic link");
    }
    if (made.code() != Code::exists) return made.error();
    auto there = context_.stat(directory.path, Moment());
    if (!there) return there.error();
    if (there->type != FileType::directory) {
      return in_the_way(Code::not_directory, directory.path,
                        there->type == FileType::link ? "a symbolic link" : "a file");
    }
    if ((there->mode & kOwnerAll) == kOwnerAll || attributes_.is_administrator()) return {};
    SetAttributes opened;
    opened.path = directory.path;
    opened.set_mode = true;
    opened.mode = there->mode | kOwnerAll;
    if (change(std::move(opened))) directory.mode_before = there->mode;
    return {};
  }

  Result<void> link_one(const PlacedLink& link) override {
    const auto make = [&](const std::string& path) {
      return context_.session().run<MakeLinkReply>([&](Client& client) {
        return client.make_link(MakeLink{path, link.target, link.told.given});
      });
    };
    auto made = make(link.path);
    if (made) return {};
    if (made.code() != Code::exists) return made.error();
    auto there = context_.stat(link.path, Moment());
    if (there && there->type == FileType::link && there->target == link.target) {
      const GivenAttributes& given = link.told.given;
      const bool same_time = !given.set_modified || time_of(*there) == given.modified_ns;
      if (same_time && !attributes_.all()) return {};
      return set(link.path, FileType::link, link.told);
    }
    const std::string beside = name_for_now(link.path);
    made = make(beside);
    if (!made) return made.error();
    return replace(beside, link.path);
  }

  Result<void> add(const PlacedLink& node) override {
    const At at{kRootIno, node.path};
    const bool special = is_special(node.type);
    DFS_CHECK(context_.session().run<InodesChanged>([&](Client& client) {
      if (!special) return ask_monitor(client, AddName{{kRootIno, node.target}, at});
      return ask_monitor(client, MakeInode{at, {}, node.type, 0, 0, node.device});
    }));
    return special ? set(node.path, node.type, node.told) : Result<void>();
  }

  Result<void> replace(const std::string& from, const std::string& to) override {
    const auto renamed = context_.session().rename(from, to);
    (void)context_.session().remove(from);
    return renamed ? Result<void>() : renamed.error();
  }

  Result<void> set(const std::string& path, FileType type, const Told& told) override {
    const GivenAttributes& given = told.given;
    SetAttributes request;
    request.path = path;
    request.set_modified = given.set_modified;
    request.modified_ns = given.modified_ns;
    // Whoever copies a private directory to the root does not want to keep everybody else out.
    if (path == "/") return change(std::move(request));
    request.of_link = type == FileType::link;
    request.set_mode = given.set_mode;
    request.mode = told.mode;
    // Others give none away; told() has counted it.
    request.set_owner = given.set_owner && attributes_.is_administrator();
    request.uid = given.uid;
    request.set_group = given.set_group && attributes_.is_administrator();
    request.gid = given.gid;
    request.set_acl = given.set_acl;
    request.acl = given.acl;
    request.set_default_acl = given.set_default_acl;
    request.default_acl = given.default_acl;
    request.set_xattrs = given.set_xattrs;
    request.xattrs = given.xattrs;
    return change(std::move(request));
  }

 private:
  Result<MakeDirReply> ask(const MakeDir& request) {
    return context_.session().run<MakeDirReply>(
        [&](Client& client) { return client.make_dir(request, Links::refused); });
  }
  Result<void> change(SetAttributes request) {
    auto done = context_.session().run<SetAttributesReply>(
        [&](Client& client) { return client.set_attributes(std::move(request), Links::refused); });
    return done ? Result<void>() : Result<void>(done.error());
  }
};

class LocalTarget : public TreeTarget {
 public:
  using TreeTarget::TreeTarget;

  Result<void> make_one(PlacedDirectory& directory, bool with_those_above) override {
    const std::string path = directory.path;
    const fs::path above = fs::path(path).parent_path();
    std::error_code error;
    if (with_those_above && !above.empty()) fs::create_directories(above, error);
    if (error) return local_error("cannot make the directory", above.string(), error.value());
    if (!directory.told.mode_known) {
      directory.told.mode &= usual_rights(above.empty() ? "." : above.string());
    }
    const uint32_t mode = mode_for_now(directory.told);
    if (::mkdir(path.c_str(), kOwnerAll) == 0) {
      directory.is_new = true;
      if (::chmod(path.c_str(), mode) == 0 || errno == EPERM) return {};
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
      return in_the_way(Code::local_io, path,
                        S_ISLNK(there.st_mode) ? "a symbolic link" : "a file");
    }
    const uint32_t before = there.st_mode & 07777;
    const bool open = (before & kOwnerAll) == kOwnerAll || ::geteuid() == 0;
    if (!open && ::chmod(path.c_str(), before | kOwnerAll) == 0) directory.mode_before = before;
    return {};
  }

  Result<void> link_one(const PlacedLink& link) override {
    if (::symlink(link.target.c_str(), link.path.c_str()) == 0) {
      return set(link.path, FileType::link, link.told);
    }
    if (errno != EEXIST) return local_error("cannot make the link", link.path, errno);
    std::error_code error;
    if (fs::read_symlink(link.path, error) == link.target && !error) {
      return set(link.path, FileType::link, link.told);
    }
    const std::string beside = name_for_now(link.path);
    if (::symlink(link.target.c_str(), beside.c_str()) != 0) {
      return local_error("cannot make the link", link.path, errno);
    }
    Result<void> done = set(beside, FileType::link, link.told);
    if (done && ::rename(beside.c_str(), link.path.c_str()) != 0) {
      done = local_error("cannot make the link", link.path, errno);
    }
    if (!done) (void)::unlink(beside.c_str());
    return done;
  }

  Result<void> add(const PlacedLink& node) override {
    const char* const path = node.path.c_str();
    const bool special = is_special(node.type);
    const int failed = special ? ::mknod(path, mode_of_type(node.type), node.device)
                               : ::link(node.target.c_str(), path);
    if (failed == 0) return special ? set(node.path, node.type, node.told) : Result<void>();
    if (errno == EEXIST) return Error{Code::exists, node.path + " exists already"};
    return local_error("cannot make", node.path, errno);
  }

  Result<void> replace(const std::string& from, const std::string& to) override {
    const int error = ::rename(from.c_str(), to.c_str()) == 0 ? 0 : errno;
    (void)::unlink(from.c_str());
    return error == 0 ? Result<void>() : local_error("cannot replace", to, error);
  }

  Result<void> set(const std::string& path, FileType type, const Told& told) override {
    LocalAttributes wanted = attributes_.local(type, told);
    if (wanted.mode_if_new) wanted.mode.reset();
    const auto unkept = set_attributes(path, wanted);
    if (!unkept) return unkept.error();
    attributes_.count(*unkept);
    return {};
  }
};

// The time of a directory that belongs to another is for its owner to set.
bool is_refusal(const Error& error) {
  const auto number = error.cause.find("errno");
  const bool here =
      error.code == Code::local_io && number != error.cause.end() &&
      (number->second == std::to_string(EPERM) || number->second == std::to_string(EACCES));
  return here || error.code == Code::denied;
}

}  // namespace

void TreeTarget::tell(const std::string& path, const Error& error, Instant begun) {
  if (outage_.counts(error, begun)) context_.fail(path, error);
}

bool TreeTarget::make(std::vector<PlacedDirectory>& directories) {
  std::map<size_t, std::vector<PlacedDirectory*>> levels;
  for (PlacedDirectory& directory : directories) levels[depth_of(directory)].push_back(&directory);
  bool all = true;
  for (const auto& of_depth : levels) {
    const auto& level = of_depth.second;
    const bool first = of_depth.first == levels.begin()->first;
    std::mutex mutex;  // of `failed`
    std::vector<std::string> failed;
    do_steps(outage_, level.size(), requests_at_once(context_), [&](size_t i) {
      const Instant begun = steady_now();
      const std::string path = level[i]->path;
      level[i]->is_there = false;
      if (is_cut_off(path)) return;
      const auto made = make_one(*level[i], first);
      level[i]->is_there = made.ok();
      if (made) return outage_.moved();
      tell(path, made.error(), begun);
      const std::scoped_lock lock(mutex);
      failed.emplace_back(without_last_slashes(path));
    });
    not_made_.insert(failed.begin(), failed.end());
    all = all && failed.empty();
    if (outage_.over()) return false;
  }
  return all;
}

bool TreeTarget::is_cut_off(std::string_view path) const {
  while (!not_made_.empty()) {
    path = without_last_slashes(path);
    if (not_made_.contains(path)) return true;
    const size_t slash = path.rfind('/');
    if (slash == std::string_view::npos) break;
    path = path.substr(0, slash);
  }
  return false;
}

void TreeTarget::finish(const std::vector<PlacedDirectory>& directories) {
  // Those that stay open come first, in any order. The others close what is below them.
  constexpr size_t kOpen = SIZE_MAX;
  std::map<size_t, std::vector<const PlacedDirectory*>> levels;
  for (const PlacedDirectory& directory : directories) {
    const Told told = told_at_end(directory);
    const bool open = !told.given.set_mode || (told.mode & kOwnerAll) == kOwnerAll;
    if (directory.is_there) levels[open ? kOpen : depth_of(directory)].push_back(&directory);
  }
  for (auto at = levels.rbegin(); at != levels.rend(); ++at) {
    const auto& level = at->second;
    do_steps(outage_, level.size(), requests_at_once(context_), [&](size_t i) {
      const Instant begun = steady_now();
      const PlacedDirectory& directory = *level[i];
      const auto done = set(directory.path, FileType::directory, told_at_end(directory));
      if (done) return outage_.moved();
      if (!directory.is_new && is_refusal(done.error())) {
        return attributes_.count(LeftOut::time);
      }
      tell(directory.path, done.error(), begun);
    });
  }
}

Result<void> TreeTarget::place(const PlacedLink& node) {
  if (node.type == FileType::file && is_cut_off(node.target)) {
    return Error{Code::not_found,
                 "it is another name of " + node.target + ", which was not copied"};
  }
  Result<void> added = add(node);
  if (added.code() != Code::exists) return added;
  PlacedLink beside = node;
  beside.path = name_for_now(node.path);
  DFS_CHECK(add(beside));
  return replace(beside.path, node.path);
}

uint64_t TreeTarget::link(const std::vector<PlacedLink>& links) {
  std::atomic<uint64_t> made = 0;
  do_steps(outage_, links.size(), requests_at_once(context_), [&](size_t i) {
    const Instant begun = steady_now();
    const auto done = links[i].type == FileType::link ? link_one(links[i]) : place(links[i]);
    const bool refused = !done && is_device(links[i].type) && is_refusal(done.error());
    if (refused) return attributes_.count(LeftOut::special);
    if (!done) return tell(links[i].path, done.error(), begun);
    outage_.moved();
    ++made;
  });
  return made;
}

std::unique_ptr<TreeTarget> remote_target(Context& context, FileAttributes& attributes,
                                          Outage& outage) {
  return std::make_unique<RemoteTarget>(context, attributes, outage);
}

std::unique_ptr<TreeTarget> local_target(Context& context, FileAttributes& attributes,
                                         Outage& outage) {
  return std::make_unique<LocalTarget>(context, attributes, outage);
}

}  // namespace dfs::cli
