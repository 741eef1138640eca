// Where a tree is to be, in the cluster or on this machine: its directories and links, with what
// travels with them. Files go by the Mover.
#pragma once

#include <atomic>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "actors/client/trees/attributes.h"
#include "cli/commands/many_steps.h"

namespace dfs::cli {

struct PlacedDirectory {
  std::string path;
  Told told = {};
  // Found out by make().
  bool is_there = false;
  bool is_new = false;
  std::optional<uint32_t> mode_before = {};  // of an old one that is open until finish()
};
// A name without content of its own: a symbolic link, a special file, or a hard link.
struct PlacedLink {
  std::string path;
  std::string target;
  Told told = {};
  FileType type = FileType::link;  // `file`: one more name of what is at `target`
  uint64_t device = 0;
};

class TreeTarget {
 public:
  TreeTarget(Context& context, FileAttributes& attributes, Outage& outage)
      : context_(context), attributes_(attributes), outage_(outage) {}
  virtual ~TreeTarget() = default;

  // Makes the directories, and those above the first, through no link below it. Until finish()
  // their owner may write in them, whatever their mode is to be. False when one cannot be made;
  // why is told. It leaves out those below that one, and goes on with the others.
  bool make(std::vector<PlacedDirectory>& directories);
  // Whether make() failed at this path or above it. Nothing may be written there, because a link
  // may be in the way.
  bool is_cut_off(std::string_view path) const;
  // Gives those that are there mode and time, and what else travels, when all that belongs into
  // them is there.
  void finish(const std::vector<PlacedDirectory>& directories);
  // Each at once in the place of a file or link that is there. Returns how many were made.
  uint64_t link(const std::vector<PlacedLink>& links);

  // One of each; a directory above is there.
  virtual Result<void> make_one(PlacedDirectory& directory, bool with_those_above) = 0;
  virtual Result<void> link_one(const PlacedLink& link) = 0;
  // A special file or a hard link; `exists` if the name is taken.
  virtual Result<void> add(const PlacedLink& node) = 0;
  // The same at once in the place of what is there.
  Result<void> place(const PlacedLink& node);
  // Gives what `told` says to what is there, links not followed.
  virtual Result<void> set(const std::string& path, FileType type, const Told& told) = 0;

 protected:
  // Afterwards `from` is gone, also if it failed or if both were names of one file.
  virtual Result<void> replace(const std::string& from, const std::string& to) = 0;
  void tell(const std::string& path, const Error& error, Instant begun);

  Context& context_;
  FileAttributes& attributes_;
  Outage& outage_;
  std::set<std::string, std::less<>> not_made_;
};

std::unique_ptr<TreeTarget> remote_target(Context& context, FileAttributes& attributes,
                                          Outage& outage);
std::unique_ptr<TreeTarget> local_target(Context& context, FileAttributes& attributes,
                                         Outage& outage);

}  // namespace dfs::cli
