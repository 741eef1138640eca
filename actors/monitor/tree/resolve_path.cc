#include <algorithm>

#include "actors/monitor/tree/operations.h"

namespace dfs {

namespace {

constexpr size_t kStepsMax = kPathBytesMax;  // twice those of the longest path without links

// POSIX, 4.13 "Pathname Resolution", step by step.
class Walk {
 public:
  Walk(Rows& rows, const Requester& who, const std::string& path)
      : rows_(rows), who_(who), asked_(path) {
    add(path);
  }

  Result<ResolvePathReply> run() {
    for (size_t steps = 0; !left_.empty(); ++steps) {
      if (steps > kStepsMax) {
        return error_at(Code::loop, "symbolic links make the way too long", asked_);
      }
      const std::string name = std::move(left_.back());
      left_.pop_back();
      DFS_CHECK(name == ".." ? go_up() : go_to(name));
    }
    return ResolvePathReply{path(), links_, {}};
  }

 private:
  struct Step {
    Ino ino = 0;  // 0: nothing is there, so all behind it is taken as it is written
    FileType type = FileType::directory;
    size_t end = 0;  // of its path in `path_`
  };

  const Step& here() const { return passed_.back(); }
  std::string path() const { return path_.empty() ? "/" : path_; }

  // The names of `path` are the next ones. "" and "." need no step.
  void add(const std::string& path) {
    std::vector<std::string> names;
    for (size_t begin = 0; begin < path.size();) {
      const size_t end = std::min(path.find('/', begin), path.size());
      std::string name = path.substr(begin, end - begin);
      if (!name.empty() && name != ".") names.push_back(std::move(name));
      begin = end + 1;
    }
    left_.insert(left_.end(), std::make_move_iterator(names.rbegin()),
                 std::make_move_iterator(names.rend()));
  }

  Result<void> check_directory() {
    if (here().ino == 0) return no_such_path(path());
    if (here().type != FileType::directory) {
      return error_at(Code::not_directory, "not a directory", path());
    }
    if (who_.admin) return {};
    auto inode = rows_.require<InodeRow>(keys::inode(here().ino));
    if (!inode) return inode.error();
    return check_rights(who_, *inode, kMaySearch, path());
  }

  Result<void> go_up() {
    DFS_CHECK(check_directory());
    if (passed_.size() > 1) passed_.pop_back();  // the root is its own parent
    path_.resize(here().end);
    return {};
  }

  Result<void> go_to(const std::string& name) {
    if (const char* why = bad_name(name)) return error_at(Code::bad_name, why, asked_);
    Step next;
    const bool known = here().ino != 0;
    if (known) DFS_CHECK(check_directory());
    path_ += "/" + name;
    if (known) {
      // A ticket for a directory learns nothing of what is beside the way there.
      if (!is_within(who_.below, path_)) DFS_CHECK(check_within(who_, path_));
      auto entry = rows_.get<EntryRow>(keys::entry(here().ino, name));
      if (!entry) return entry.error();
      if (*entry && (*entry)->type == FileType::link) return follow((*entry)->ino);
      if (*entry) next = {(*entry)->ino, (*entry)->type, 0};
    }
    if (path_.size() > kPathBytesMax) {
      return error_at(Code::bad_name, "symbolic links make a path of more than 4096 bytes", asked_);
    }
    next.end = path_.size();
    passed_.push_back(next);
    return {};
  }

  Result<void> follow(Ino link) {
    if (++links_ > kLinksMax) {
      return error_at(Code::loop, "more than 40 symbolic links on the way", asked_);
    }
    auto inode = rows_.require<InodeRow>(keys::inode(link));
    if (!inode) return inode.error();
    const std::string& target = inode->content.bytes;
    if (target.front() == '/') passed_.resize(1);
    path_.resize(here().end);
    add(target);
    return {};
  }

  Rows& rows_;
  const Requester& who_;
  const std::string& asked_;
  std::vector<std::string> left_;  // names, the next one last
  std::vector<Step> passed_ = {{kRootIno, FileType::directory, 0}};
  std::string path_;  // without links; of the root empty
  uint32_t links_ = 0;
};

}  // namespace

Result<ResolvePathReply> resolve_path(Rows& rows, const ResolvePath& request,
                                      const Requester& who) {
  DFS_CHECK(check_within(who, request.path));
  return Walk(rows, who, request.path).run();
}

}  // namespace dfs
