// What the commands that go through trees share: the walk through the cluster's, --include and
// --exclude, patterns as arguments, and output of any length.
#pragma once

#include <string>
#include <vector>

#include "actors/client/trees/glob.h"
#include "actors/client/trees/tree_walk.h"
#include "cli/commands.h"

namespace dfs::cli {

// Declares --include and --exclude.
void add_filter_options(Command command, trees::GlobFilter& filter);

// The patterns in a file, one a line, for --include-from and --exclude-from. Empty lines and those
// that begin with # say nothing; blanks around a pattern are left out, and so is the "- " that
// rsync allows in front. `local_io`, or `usage` for what is no text.
Result<std::vector<std::string>> read_globs(const std::string& path);

// The first page of a directory, from the cluster.
Result<ListReply> list_page(Context& context, const std::string& directory);
// Like for_each_entry(), but faster: each `info` has only `ino` and `type`.
Result<void> for_each_name(Context& context, const std::string& directory,
                           const std::function<bool(const ListEntry&)>& visit);

struct RemoteWalk {
  uint32_t depth_max = UINT32_MAX;
  std::function<bool(const WalkedEntry&)> keep = {};  // see WalkRules; on the client's thread
  // The visitors need only `ino` and `type` of each `info`. The cluster lists that much faster.
  bool names_only = false;
};

// Walks through what is at the remote `root`. `leave` gets each directory after its entries. A
// directory that cannot be listed is told of and left out. Returns false when the walk was ended
// before all was visited, by a visitor or since the cluster does not answer.
bool walk_remote(Context& context, const std::string& root, const RemoteWalk& how,
                 const std::function<bool(const WalkedEntry&)>& visit,
                 const std::function<bool(const WalkedEntry&)>& leave = {});

// The remote paths that the arguments mean, patterns expanded in the order of names. What a
// pattern means literally is taken when it exists. Whatever means nothing is told of and left out;
// paths that are no patterns are taken as they are. Only for commands that destroy nothing.
std::vector<std::string> expanded(Context& context, const std::vector<std::string>& texts);

// For a command that destroys or replaces. Each argument is a name, or with `glob` a pattern,
// whatever exists. So the command means the same when it runs again.
std::vector<std::string> named(Context& context, const std::vector<std::string>& texts, bool glob);
// Declares --glob.
void add_glob_flag(Command command, bool& glob);
// What to add to `not_found` for an argument that its user may have meant as a pattern; or nothing.
std::string glob_hint(const std::string& text, bool glob);

// Lines of results of which there may be very many: written at once on a terminal, in pieces
// elsewhere.
class Lines {
 public:
  explicit Lines(Context& context, char end = '\n');
  ~Lines() { flush(); }
  Lines(const Lines&) = delete;
  Lines& operator=(const Lines&) = delete;
  // False when nobody reads them any more, or they cannot be written.
  bool print(std::string_view line);
  void flush();

 private:
  Context& context_;
  char end_;
  bool at_once_;
  bool open_ = true;
  std::string waiting_;
  Instant flushed_;
};

}  // namespace dfs::cli
