// The files of a Copy that have several names in its tree. The first name gets the content, and
// each further one becomes a name of that copy.
#pragma once

#include <map>

#include "actors/client/trees/cluster_target.h"
#include "actors/client/trees/file_copier.h"

namespace dfs::trees {

class HardLinks {
 public:
  // Gives a name a file of its own.
  using CopyAlone = std::function<Task<void>(FilePair)>;
  HardLinks(Job& job, const Copy& order, ClusterTarget& target, CopyAlone copy_alone)
      : job_(job), order_(order), target_(target), copy_alone_(std::move(copy_alone)) {}

  // Call it for each name, in the order of the walk. True if the walk has passed another one.
  bool is_further_name(const FilePair& pair);
  // Whether the target of this name, which is `there`, needs a new file. Else the copy would change
  // another name too, or leave two files of the source joined.
  bool must_part(const FilePair& pair, const InodeInfo& there);
  // The target of this name has the content now.
  void note_content(const FilePair& pair);
  // After the copies of their first names. Counts and tells each name, and each failure.
  Task<void> add_names(std::vector<FilePair> names);

 private:
  struct FirstName {
    std::string path;  // in the target
    uint64_t names_left = 0;
    bool has_content = false;
  };

  Task<void> add_names_of_file(const std::vector<FilePair>& names);
  Task<bool> has_content(FirstName first, InodeInfo info);
  // False if the name needs a file of its own.
  Task<bool> add_name(FilePair name, std::string first);
  Task<Result<bool>> is_name_of(std::string path, std::string other);
  void count_name(const FilePair& name, const std::string& first);

  Job& job_;
  const Copy& order_;
  ClusterTarget& target_;
  const CopyAlone copy_alone_;
  std::map<Ino, FirstName> firsts_;  // until the last name of the file
  std::map<Ino, Ino> sources_;       // of the files with several names that stay in the target
};

}  // namespace dfs::trees
