// Puts and gets files and trees, with their modes and times. A file appears whole or not at all.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "actors/client/trees/attributes.h"
#include "actors/client/trees/glob.h"
#include "actors/client/trees/tracker.h"

namespace dfs::trees {

// The two places of a file or a tree.
struct Places {
  std::string local;
  std::string remote;  // absolute
};

struct TransferOrder {
  TransferOptions transfer = {};  // of each file; `jobs` is for all files together
  AttributeChoice attributes = {};
  GlobFilter filter = {};
  bool newer = false;       // only what is newer than what is there
  bool dry_run = false;     // the tracker hears the steps, and nothing changes
  bool may_change = false;  // put: a file that others write to goes as far as it went at its start
  // A single file may come from a stream, or go to one. `local` is only a name then.
  std::shared_ptr<Source> source = {};
  std::shared_ptr<Sink> sink = {};
  // Gives a file its journal. The pool calls it, also after the flow was cancelled.
  std::function<void(const Places&, ResumeOptions&)> resume = {};
  // Hears of a file with a journal that has failed or was cancelled.
  std::function<void(const Places&, std::shared_ptr<Journal>)> unfinished = {};
};

// A symbolic link at the source is followed, unless all attributes travel: then the copy is a link.
Task<Result<void>> put_file(Client& client, Places file, TransferOrder order, Tracker& tracker);
Task<Result<void>> get_file(Client& client, Places file, TransferOrder order, Tracker& tracker);

// What is below the source comes to be below the target. Both roots may be reached through symbolic
// links. Below them, the flows follow none.
Task<Result<void>> put_tree(Client& client, Places roots, TransferOrder order, Tracker& tracker);
Task<Result<void>> get_tree(Client& client, Places roots, TransferOrder order, Tracker& tracker);

}  // namespace dfs::trees
