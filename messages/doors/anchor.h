// What a path meant when a user made a token, a key, a link or a schedule for it.
#pragma once

#include "messages/ids.h"
#include "messages/message.h"

namespace dfs {

struct Anchor {
  // The directory at the path. Editors replace files, and S3 prunes the directories that its puts
  // have made. For those it is the nearest lasting directory above.
  Ino directory = 0;
  uint32_t owner = 0;  // of what is at the path
  bool is_file = false;
  DFS_FIELDS(directory, owner, is_file)
};

}  // namespace dfs
