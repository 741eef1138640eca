// Where a tree is to be, in the cluster or on this machine: its directories and links, with what
// travels with them. Files go another way.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "actors/client/trees/attributes.h"
#include "actors/client/trees/job.h"

namespace dfs::trees {

inline constexpr uint32_t kOwnerAll = 0700;

struct PlacedDirectory {
  std::string path;
  Told told = {};
  // Found out by make().
  bool is_there = false;
  bool is_new = false;
  std::optional<uint32_t> mode_before = {};  // of an old one that is open until finish()

  // A group that only an access list keeps out comes in with that list, at the end.
  uint32_t mode_while_filled() const;
  // The error for something else at `at`, where a directory is to be.
  static Error in_the_way(Code code, const std::string& at, bool is_link);
};

// A name without content of its own: a symbolic link, a special file, or a hard link.
struct PlacedLink {
  std::string path;
  std::string target;
  Told told = {};
  FileType type = FileType::link;  // `file`: one more name of what is at `target`
  uint64_t device = 0;
};

class Target {
 public:
  explicit Target(Job& job) : job_(job) {}
  virtual ~Target() = default;

  // Makes the directories, and those above the first, through no link below it. Until finish()
  // their owner may write in them, whatever their mode is to be. False when one cannot be made;
  // why is told. It leaves out those below that one, and goes on with the others.
  Task<bool> make(std::vector<PlacedDirectory>& directories);
  // Whether make() failed at this path or above it. Nothing may be written there, because a link
  // may be in the way.
  bool is_cut_off(std::string_view path) const;
  // Gives those that are there mode and time, and what else travels, when all that belongs into
  // them is there.
  Task<void> finish(std::vector<PlacedDirectory> directories);
  // Places each, and counts it. Returns how many it could not make.
  Task<uint64_t> link(std::vector<PlacedLink> links);

  // Makes the name at once in the place of a file or link that is there.
  Task<Result<void>> place(PlacedLink name);
  // The same, but `exists` if the name is taken.
  virtual Task<Result<void>> add(PlacedLink name) = 0;
  // Gives what `told` says to what is there, links not followed.
  virtual Task<Result<void>> set(std::string path, FileType type, Told told) = 0;
  // It is no error if nothing is there. `whole`: a directory goes with all that is in it.
  virtual Task<Result<void>> remove(std::string path, bool whole) = 0;

 protected:
  virtual Task<Result<void>> make_one(PlacedDirectory& directory, bool with_those_above) = 0;
  // True if this symbolic link is there already. It has its attributes then.
  virtual Task<Result<bool>> keep_link(PlacedLink link) = 0;
  // Afterwards `from` is gone, also if it failed or if both were names of one file.
  virtual Task<Result<void>> replace(std::string from, std::string to) = 0;

  Job& job_;

 private:
  Task<void> make_step(PlacedDirectory& directory, bool with_those_above, bool& all_made);
  Task<void> finish_step(const PlacedDirectory& directory);
  Task<void> link_step(const PlacedLink& link, uint64_t& made);

  std::set<std::string, std::less<>> not_made_;
};

}  // namespace dfs::trees
