// What travels with a file besides its content: always mode and time, and on demand also owner,
// group, access lists and extended attributes.
#pragma once

#include "actors/client/trees/tracker.h"

namespace dfs::trees {

class Job;

struct AttributeChoice {
  bool all = false;       // owner, group, lists and extended attributes as well
  bool replaced = false;  // what is there already gets the mode too
  bool numeric = false;   // owners keep their numbers, whatever names these have on each side

  bool sets_mode() const { return all || replaced; }
};

// Mode, time and all that goes with them, by the numbers of the cluster: the form in which they
// travel, either way.
struct Told {
  uint32_t mode = 0644;
  bool mode_known = true;  // else nobody chose it: usual_rights() limit it here
  GivenAttributes given = {};
};

// What `info` says. That is all, apart from access lists and extended attributes.
Told told_in(const InodeInfo& info, AttributeChoice choice);
// All that travels of the entry at `path`. It asks the heads only if `choice` wants all.
Task<Result<Told>> read_told(Job& job, std::string path, InodeInfo info, Moment at,
                             AttributeChoice choice);
// The same with all attributes, for an entry that is no link.
Task<Result<Told>> read_all_told(Job& job, std::string path, Moment at);

int64_t time_of(const InodeInfo& info);  // in nanoseconds since 1970

// Modes as they are, but no setuid or setgid for a file that has another owner then.
uint32_t travelling_mode(FileType type, uint32_t mode, bool same_owner);
// Of what is in the cluster; `all`: its access list and owner travel, too.
uint32_t travelling_mode(const InodeInfo& info, bool all);

}  // namespace dfs::trees
