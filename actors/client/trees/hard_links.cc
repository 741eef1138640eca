#include "actors/client/trees/hard_links.h"

namespace dfs::trees {

bool HardLinks::is_further_name(const FilePair& pair) {
  if (!order_.whole || pair.info.links < 2) return false;
  return !firsts_.try_emplace(pair.info.ino, FirstName{pair.to, pair.info.links - 1}).second;
}

bool HardLinks::must_part(const FilePair& pair, const InodeInfo& there) {
  if (!order_.whole || there.type == FileType::directory || there.type == FileType::link)
    return false;
  if (there.links < 2) return false;
  if (there.ino != pair.info.ino && !trees::has_content(there, pair.info)) return true;
  return sources_.try_emplace(there.ino, pair.info.ino).first->second != pair.info.ino;
}

void HardLinks::note_content(const FilePair& pair) {
  const auto first = firsts_.find(pair.info.ino);
  if (first != firsts_.end() && first->second.path == pair.to) first->second.has_content = true;
}

Task<void> HardLinks::add_names(std::vector<FilePair> names) {
  std::map<Ino, std::vector<FilePair>> by_file;
  for (FilePair& name : names) by_file[name.info.ino].push_back(std::move(name));
  std::vector<const std::vector<FilePair>*> files;
  files.reserve(by_file.size());
  for (const auto& file : by_file) files.push_back(&file.second);
  const auto step = [&](size_t i) { return add_names_of_file(*files[i]); };
  DFS_AWAIT(job_.each(files.size(), job_.requests_at_once(), step));
}

// The first name may have failed, or kept another file. The next name then takes its place.
Task<void> HardLinks::add_names_of_file(const std::vector<FilePair>& names) {
  const Ino ino = names.front().info.ino;
  for (const FilePair& name : names) {
    if (job_.over()) co_return;
    FirstName& first = firsts_[ino];
    bool is_done = target_.is_cut_off(name.to);
    if (is_done) ++job_.counts.failed;
    if (!is_done && order_.existing == Existing::keep) {
      const Result<InodeInfo> there = DFS_AWAIT(job_.stat(name.to));
      is_done = there.ok();
    }
    if (!is_done) {
      const bool can_link = DFS_AWAIT(has_content(first, name.info));
      if (can_link) is_done = DFS_AWAIT(add_name(name, first.path));
    }
    if (!is_done) {
      first.path = name.to;
      first.has_content = false;
      DFS_AWAIT(copy_alone_(name));
    }
    if (first.names_left-- <= 1) firsts_.erase(ino);
  }
}

Task<bool> HardLinks::has_content(FirstName first, InodeInfo info) {
  if (first.path.empty()) co_return false;  // the file got more names during the copy
  if (order_.dry_run || info.type != FileType::link) co_return order_.dry_run || first.has_content;
  const Result<InodeInfo> there = DFS_AWAIT(job_.stat(first.path));
  co_return there && there->type == FileType::link && there->target == info.target;
}

Task<bool> HardLinks::add_name(FilePair name, std::string first) {
  const Instant begun = job_.now();
  const PlacedLink link{name.to, first, {}, FileType::file};
  Result<void> added(Code::exists, "");
  if (!order_.dry_run) added = DFS_AWAIT(target_.add(link));
  if (added.code() == Code::exists) {
    const Result<bool> is_there = DFS_AWAIT(is_name_of(name.to, first));
    if (is_there && *is_there) {
      ++job_.counts.same;
      co_return true;
    }
    added = {};
    if (!order_.dry_run) added = DFS_AWAIT(target_.place(link));
  }
  // Only the owner of a file may link to it, and heads of release 0.1.0 know no hard links.
  if (added.code() == Code::denied || added.code() == Code::unsupported) {
    job_.leave_out(LeftOut::hard_link);
    co_return false;
  }
  if (added) {
    count_name(name, first);
  } else {
    ++job_.counts.failed;
    job_.fail_step(name.from, added.error(), begun);
  }
  co_return true;
}

Task<Result<bool>> HardLinks::is_name_of(std::string path, std::string other) {
  DFS_AWAIT_VALUE(const InodeInfo one, job_.stat(std::move(path)));
  DFS_AWAIT_VALUE(const InodeInfo two, job_.stat(std::move(other)));
  co_return one.ino == two.ino;
}

void HardLinks::count_name(const FilePair& name, const std::string& first) {
  job_.step_done();
  ++job_.counts.links;
  job_.tell({Step::Action::link, name.from, name.to, first});
}

}  // namespace dfs::trees
