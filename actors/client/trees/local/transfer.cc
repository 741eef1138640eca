#include "actors/client/trees/local/transfer.h"

#include <sys/stat.h>

#include <algorithm>
#include <cerrno>
#include <map>
#include <set>

#include "actors/client/descriptor.h"
#include "actors/client/trees/local/listing.h"
#include "cli/commands/links.h"
#include "cli/commands/walking.h"

namespace dfs::cli {

namespace {

// Reads a tree of this machine directory by directory, those above first.
class LocalWalk {
 public:
  LocalWalk(Context& context, FileAttributes& attributes, const GlobFilter& filter)
      : context_(context), attributes_(attributes), filter_(filter) {}

  Tree run(const std::string& from, const std::string& to) {
    struct stat root {};
    if (::stat(from.c_str(), &root) != 0) {
      context_.fail(from, local_error("cannot look at", from, errno));
      return {};
    }
    add_directory({from, to, ""}, root);
    while (!left_.empty() && !context_.interrupted()) {
      const Pair at = std::move(left_.back());
      left_.pop_back();
      const auto entries = list_local(at.from);
      if (!entries) {
        context_.fail(at.from, entries.error());
        continue;
      }
      for (const LocalEntry& entry : *entries) {
        const std::string name = at.name.empty() ? entry.name : join_path(at.name, entry.name);
        if (!filter_.takes(name, entry.directory())) continue;
        add({join_path(at.from, entry.name), join_path(at.to, entry.name), name}, entry);
      }
    }
    return std::move(tree_);
  }

 private:
  struct Pair {
    std::string from;
    std::string to;
    std::string name;  // as seen from where the walk began
  };

  Told told(const std::string& path, const struct stat& info) {
    Unkept unkept;
    const LocalAttributes local = read_attributes(path, info, attributes_.all(), unkept);
    attributes_.count(unkept);
    return attributes_.told(type_in_mode(info.st_mode), local);
  }

  void add_directory(Pair pair, const struct stat& info) {
    tree_.directories.push_back({pair.to, told(pair.from, info)});
    left_.push_back(std::move(pair));
  }

  void add(Pair pair, const LocalEntry& entry) {
    if (entry.directory()) return add_directory(std::move(pair), entry.info);
    if (entry.link()) {
      tree_.links.push_back({pair.to, entry.target, told(pair.from, entry.info)});
    } else if (entry.file()) {
      if (entry.info.st_nlink > 1 && add_hard_link(pair.to, entry.info)) return;
      tree_.moves.push_back({std::move(pair.from), std::move(pair.to),
                             static_cast<uint64_t>(entry.info.st_size), modified_ns(entry.info)});
      tree_.moves.back().over_link = true;
    } else if (attributes_.all()) {
      const FileType type = type_in_mode(entry.info.st_mode);
      tree_.links.push_back({pair.to, "", told(pair.from, entry.info), type, entry.info.st_rdev});
    } else {
      attributes_.count(LeftOut::special);
    }
  }

  // False: the content must travel.
  bool add_hard_link(const std::string& to, const struct stat& info) {
    if (!attributes_.all()) {
      attributes_.count(LeftOut::hard_link);
      return false;
    }
    const auto [first, is_first] = first_names_.try_emplace({info.st_dev, info.st_ino}, to);
    if (!is_first) tree_.links.push_back({to, first->second, {}, FileType::file});
    return !is_first;
  }

  Context& context_;
  FileAttributes& attributes_;
  const GlobFilter& filter_;
  Tree tree_;
  std::vector<Pair> left_;
  std::map<std::pair<dev_t, ino_t>, std::string> first_names_;
};

// Files that were asked for by --include bring just the directories that they are in.
void drop_idle_directories(Tree& tree, const GlobFilter& filter, const std::string& root,
                           bool to_cluster) {
  if (filter.include.empty()) return;
  std::set<std::string> busy;
  const auto note = [&](std::string path) {
    while (path.size() > root.size()) {
      path.resize(path.rfind('/'));
      if (path.size() < root.size() || !busy.insert(path).second) return;
    }
  };
  for (const Move& move : tree.moves) note(to_cluster ? move.remote : move.local);
  for (const PlacedLink& link : tree.links) note(link.path);
  std::erase_if(tree.directories,
                [&](const PlacedDirectory& directory) { return !busy.contains(directory.path); });
}

void add_special(Tree& tree, FileAttributes& attributes, const Found& found,
                 const std::string& local, const Moment& at) {
  const auto more = attributes.more_of(found.path, at);
  if (!attributes.all() || !more) return attributes.count(LeftOut::special);
  const InodeInfo& info = found.info;
  tree.links.push_back({local, "", attributes.told(info, *more), info.type, info.device});
}

bool is_there(const std::string& path) {
  struct stat info {};
  return ::stat(path.c_str(), &info) == 0;
}

}  // namespace

Tree tree_to_put(Context& context, FileAttributes& attributes, const GlobFilter& filter,
                 const std::string& from, const std::string& to) {
  Tree tree = LocalWalk(context, attributes, filter).run(from, to);
  drop_idle_directories(tree, filter, to, true);
  return tree;
}

Tree tree_to_get(Context& context, FileAttributes& attributes, const GlobFilter& filter,
                 const std::string& from, const std::string& to) {
  Tree tree;
  std::vector<Found> directories;
  std::map<Ino, std::string> first_names;
  WalkRules rules;
  rules.keep = [&](const Found& found) {
    return filter.takes(found.below(from), found.directory());
  };
  walk_remote(context, from, std::move(rules), [&](const Found& found) {
    const std::string name = found.below(from);
    const std::string local = name.empty() ? to : join_path(to, name);
    if (found.directory()) {
      directories.push_back(found);
      tree.directories.push_back({local});
    } else if (found.info.type == FileType::link) {
      tree.links.push_back({local, found.info.target, attributes.told(found.info, {})});
    } else if (is_special(found.info.type)) {
      add_special(tree, attributes, found, local, context.at);
    } else if (found.info.links > 1 && attributes.all() &&
               !first_names.try_emplace(found.info.ino, local).second) {
      tree.links.push_back({local, first_names[found.info.ino], {}, FileType::file});
    } else {
      tree.moves.push_back({local, found.path, found.info.size, time_of(found.info), true});
    }
    return true;
  });
  const Outage outage(context);
  do_steps(outage, directories.size(), requests_at_once(context), [&](size_t i) {
    const auto more = attributes.more_of(directories[i].path, context.at);
    if (!more) return (void)context.fail(directories[i].path, more.error());
    tree.directories[i].told = attributes.told(directories[i].info, *more);
  });
  drop_idle_directories(tree, filter, to, false);
  return tree;
}

void drop_older(Context& context, Tree& tree, bool to_cluster) {
  std::map<std::string, std::map<std::string, int64_t>> known;  // times by directory and name
  const auto time_there = [&](const std::string& path) -> std::optional<int64_t> {
    const std::string directory = parent_path(path);
    const bool first = !known.contains(directory);
    std::map<std::string, int64_t>& times = known[directory];
    if (first) {
      const auto listed = for_each_entry_at(context, Moment(), directory, [&](const ListEntry& e) {
        times[e.name] = time_of(e.info);
        return !context.interrupted();
      });
      if (!listed && listed.code() != Code::not_found) context.fail(path, listed.error());
    }
    const auto found = times.find(base_name(path));
    return found == times.end() ? std::nullopt : std::optional<int64_t>(found->second);
  };
  const auto time_here = [](const std::string& path) -> std::optional<int64_t> {
    struct stat info {};
    if (::lstat(path.c_str(), &info) != 0) return std::nullopt;
    return modified_ns(info);
  };
  std::erase_if(tree.moves, [&](const Move& move) {
    const auto there = to_cluster ? time_there(move.remote) : time_here(move.local);
    return there && *there >= move.modified_ns;
  });
  // A hard link must not replace a file that may be newer.
  std::erase_if(tree.links, [&](const PlacedLink& link) {
    return link.type != FileType::link &&
           (to_cluster ? time_there(link.path) : time_here(link.path));
  });
}

void pretend(Context& context, const Tree& tree, bool local) {
  Lines lines(context);
  for (const PlacedDirectory& directory : tree.directories) {
    if (context.json()) break;
    const auto there = local ? Result<TargetKind>(is_there(directory.path) ? TargetKind::directory
                                                                           : TargetKind::missing)
                             : context.kind_of(directory.path);
    if (!there) return (void)context.fail(directory.path, there.error());
    if (*there == TargetKind::missing) {
      lines.print("would make " + Context::shown(directory.path) + "/");
    }
  }
  for (const Move& move : tree.moves) {
    if (!lines.print(pretended(context, move))) return;
  }
  for (const PlacedLink& link : tree.links) {
    if (!lines.print(pretended(context, Link{link.path, link.target}))) return;
  }
}

void move_tree(Mover& mover, TreeTarget& target, Tree& tree, const std::string& name,
               bool to_cluster) {
  if (!target.make(tree.directories)) {
    const auto is_cut_off = [&](const Move& move) {
      return target.is_cut_off(to_cluster ? move.remote : move.local);
    };
    std::erase_if(tree.moves, is_cut_off);
    std::erase_if(tree.links, [&](const PlacedLink& link) { return target.is_cut_off(link.path); });
  }
  if (!mover.outage().over()) {
    // A new tree has no links yet, so its files need no look at their names.
    if (std::ranges::all_of(tree.directories, &PlacedDirectory::is_new)) {
      for (Move& move : tree.moves) move.over_link = false;
    }
    mover.run(tree.moves, name);
    target.link(tree.links);
  }
  target.finish(tree.directories);
}

}  // namespace dfs::cli
