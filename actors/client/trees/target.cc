#include "actors/client/trees/target.h"

#include <algorithm>
#include <cerrno>
#include <map>

namespace dfs::trees {

namespace {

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

// The time of a directory that belongs to another is for its owner to set.
bool is_not_permitted(const Error& error) {
  const auto number = error.cause.find("errno");
  const bool here =
      error.code == Code::local_io && number != error.cause.end() &&
      (number->second == std::to_string(EPERM) || number->second == std::to_string(EACCES));
  return here || error.code == Code::denied;
}

}  // namespace

uint32_t PlacedDirectory::mode_while_filled() const {
  return (told.given.acl.empty() ? told.mode : told.mode & ~070u) | kOwnerAll;
}

Error PlacedDirectory::in_the_way(Code code, const std::string& at, bool is_link) {
  const std::string what = is_link ? "a symbolic link" : "a file";
  return Error{
      code, at + " is " + what + ", and a directory is to be there; remove it first", {{"at", at}}};
}

Task<void> Target::make_step(PlacedDirectory& directory, bool with_those_above, bool& all_made) {
  const Instant begun = job_.now();
  const std::string path = directory.path;
  directory.is_there = false;
  if (is_cut_off(path)) co_return;
  const Result<void> made = DFS_AWAIT(make_one(directory, with_those_above));
  directory.is_there = made.ok();
  if (made) {
    ++job_.counts.directories;
    co_return job_.step_done();
  }
  job_.fail_step(path, made.error(), begun);
  not_made_.emplace(without_last_slashes(path));
  all_made = false;
}

Task<bool> Target::make(std::vector<PlacedDirectory>& directories) {
  std::map<size_t, std::vector<PlacedDirectory*>> levels;
  for (PlacedDirectory& directory : directories) levels[depth_of(directory)].push_back(&directory);
  bool all_made = true;
  for (const auto& level : levels) {
    const bool first = level.first == levels.begin()->first;
    const auto step = [&](size_t i) { return make_step(*level.second[i], first, all_made); };
    DFS_AWAIT(job_.each(level.second.size(), job_.requests_at_once(), step));
    if (job_.over()) co_return false;
  }
  co_return all_made;
}

bool Target::is_cut_off(std::string_view path) const {
  while (!not_made_.empty()) {
    path = without_last_slashes(path);
    if (not_made_.contains(path)) return true;
    const size_t slash = path.rfind('/');
    if (slash == std::string_view::npos) break;
    path = path.substr(0, slash);
  }
  return false;
}

Task<void> Target::finish_step(const PlacedDirectory& directory) {
  const Instant begun = job_.now();
  const Result<void> done =
      DFS_AWAIT(set(directory.path, FileType::directory, told_at_end(directory)));
  if (done) {
    job_.step_done();
  } else if (!directory.is_new && is_not_permitted(done.error())) {
    job_.leave_out(LeftOut::time);
  } else {
    job_.fail_step(directory.path, done.error(), begun);
  }
}

Task<void> Target::finish(std::vector<PlacedDirectory> directories) {
  // Those that stay open come first, in any order. The others close what is below them.
  constexpr size_t kOpen = SIZE_MAX;
  std::map<size_t, std::vector<const PlacedDirectory*>> levels;
  for (const PlacedDirectory& directory : directories) {
    const Told told = told_at_end(directory);
    const bool open = !told.given.set_mode || (told.mode & kOwnerAll) == kOwnerAll;
    if (directory.is_there) levels[open ? kOpen : depth_of(directory)].push_back(&directory);
  }
  for (auto level = levels.rbegin(); level != levels.rend(); ++level) {
    const auto step = [&](size_t i) { return finish_step(*level->second[i]); };
    DFS_AWAIT(job_.each(level->second.size(), job_.requests_at_once(), step));
  }
}

Task<Result<void>> Target::place(PlacedLink name) {
  if (name.type == FileType::file && is_cut_off(name.target)) {
    co_return Error{Code::not_found,
                    "it is another name of " + name.target + ", which was not copied"};
  }
  Result<void> added = DFS_AWAIT(add(name));
  if (added.code() != Code::exists) co_return added;
  if (name.type == FileType::link) {
    DFS_AWAIT_VALUE(const bool kept, keep_link(name));
    if (kept) co_return Result<void>();
  }
  PlacedLink beside = name;
  const std::string unique = ".link-" + std::to_string(job_.client.bus().random());
  beside.path = name.path.substr(0, name.path.rfind('/') + 1) + unique;
  DFS_AWAIT_OK(add(beside));
  co_return DFS_AWAIT(replace(beside.path, name.path));
}

Task<void> Target::link_step(const PlacedLink& link, uint64_t& made) {
  const Instant begun = job_.now();
  const Result<void> done = DFS_AWAIT(place(link));
  if (done) {
    job_.step_done();
    ++job_.counts.links;
    ++made;
  } else if (is_device(link.type) && is_not_permitted(done.error())) {
    job_.leave_out(LeftOut::special);
  } else {
    job_.fail_step(link.path, done.error(), begun);
  }
}

Task<uint64_t> Target::link(std::vector<PlacedLink> links) {
  uint64_t made = 0;
  const auto step = [&](size_t i) { return link_step(links[i], made); };
  DFS_AWAIT(job_.each(links.size(), job_.requests_at_once(), step));
  co_return links.size() - made;
}

}  // namespace dfs::trees
