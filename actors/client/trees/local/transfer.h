// What `put -r` and `get -r` move: the files of a tree, the directories that they need where they
// go, and links.
#pragma once

#include <string>
#include <vector>

#include "actors/client/trees/attributes.h"
#include "actors/client/trees/glob.h"
#include "actors/client/trees/local/mover.h"
#include "actors/client/trees/target.h"

namespace dfs::cli {

struct Tree {
  Mover::Moves moves;
  std::vector<PlacedDirectory> directories = {};  // from above
  std::vector<PlacedLink> links = {};
};

// What is below the local directory `from`. What cannot be read is told of and left out.
Tree tree_to_put(Context& context, FileAttributes& attributes, const GlobFilter& filter,
                 const std::string& from, const std::string& to);
// What is below the remote directory `from`.
Tree tree_to_get(Context& context, FileAttributes& attributes, const GlobFilter& filter,
                 const std::string& from, const std::string& to);

// Leaves out what is not newer than what is there already, in the cluster or here.
void drop_older(Context& context, Tree& tree, bool to_cluster);

// Says what move_tree() would do, or a single file.
void pretend(Context& context, const Tree& tree, bool local);
// Makes the directories, moves the files, and gives the directories their times at the end.
// It leaves out what belongs below a directory that cannot be made.
void move_tree(Mover& mover, TreeTarget& target, Tree& tree, const std::string& name,
               bool to_cluster);

}  // namespace dfs::cli
