// The conversation "hand-over": users and locks move to the log of the monitors. Until feature
// level 2 (raft.h), the lock actors kept them in a log of their own.
//
//   leading lock actor → monitor:  HandOver → HandOverReply, one part after the other
#pragma once

#include <vector>

#include "messages/crypto/password.h"
#include "messages/ids.h"
#include "messages/message.h"

namespace dfs {

struct HandedRow {
  Blob key;
  Blob value;
  DFS_FIELDS(key, value)
};

struct HandOverReply {
  bool over = false;    // the users are there, and nothing more is taken
  bool unused = false;  // with `over`: the administrator's first password is
  DFS_MESSAGE(HandOverReply, over, unused)
};
// All rows with keys from `from` to before `until`, or to the end. A part that comes again replaces
// what it brought before, so whoever was interrupted begins anew.
struct HandOver {
  Blob from;
  Blob until = {};  // empty: to the end
  std::vector<HandedRow> rows = {};
  bool last = false;     // with this part, everything is there
  LogIndex numbers = 0;  // with `last`: no number above this was given out
  // Becomes that of the administrator, if the first one is unused.
  PasswordHash first_password = {};
  using Reply = HandOverReply;
  DFS_MESSAGE(HandOver, from, until, rows, last, numbers, first_password)
};

}  // namespace dfs
