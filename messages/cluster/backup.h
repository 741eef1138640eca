// The conversation "backup": an administrator saves, checks and restores the data of the heads.
//
//   administrator → monitor:  ReadBackup → BackupPart;  CheckArchive → ArchiveCheck
//   anyone → monitor:         RestoreHeads → RestoreState
//   administrator → monitor:  NoteMissing → NoteMissingReply
//
// The first three start long work. The client repeats its request until the answer says that the
// work has ended. A restore goes on with the imports of rebuild.h.
#pragma once

#include <string>
#include <vector>

#include "messages/ids.h"
#include "messages/message.h"

namespace dfs {

// The payload continues the file of the backup.
struct BackupPart {
  bool ready = false;  // false: ask again for the same part
  bool last = false;
  LogIndex index = 0;  // the backup has the state after this entry
  int64_t time_ms = 0;
  DFS_MESSAGE(BackupPart, ready, last, index, time_ms)
};
// Reads a backup, part by part. Errors: `busy` during another backup, `expired` after a pause of
// 30 s and at a new leader.
struct ReadBackup {
  uint64_t backup = 0;  // random, the same for all parts
  uint64_t part = 0;
  using Reply = BackupPart;
  DFS_MESSAGE(ReadBackup, backup, part)
};

struct CheckedCopy {
  NodeId node = 0;
  LogIndex index = 0;  // the copy gave the state after this entry
  int64_t time_ms = 0;
  uint64_t hash = 0;
  std::string fault = {};  // empty: the hash is that of the heads
  DFS_FIELDS(node, index, time_ms, hash, fault)
};
// What each copy of the archive gave.
struct ArchiveCheck {
  bool done = false;
  std::vector<CheckedCopy> copies = {};
  DFS_MESSAGE(ArchiveCheck, done, copies)
};
// The leader restores each copy of the archive into a temporary directory. Errors: `busy` during
// another check, `invalid` if the heads keep no archive.
struct CheckArchive {
  uint64_t check = 0;  // random, the same in each repetition
  using Reply = ArchiveCheck;
  DFS_MESSAGE(CheckArchive, check)
};

enum class RestorePhase : uint8_t {
  none = 1,     // the cluster has its heads
  waiting = 2,  // for more nodes
  working = 3,
  planned = 4,  // a dry run has ended
  loaded = 5,   // the head has the table, and takes no changes until EndRebuild
};
// How far a restore has come.
struct RestoreState {
  RestorePhase phase = RestorePhase::none;
  std::vector<NodeId> nodes = {};  // that have reported
  std::string source = {};         // of the newest entry: "archive", "disk" or "backup"
  LogIndex index = 0;              // that entry
  int64_t time_ms = 0;
  uint64_t incarnation = 0;                // the new one
  std::vector<std::string> warnings = {};  // each says why a newer state may exist
  DFS_MESSAGE(RestoreState, phase, nodes, source, index, time_ms, incarnation, warnings)
};
// A head that was started with --restore loads the newest state. It knows no user before, so this
// needs no ticket. Error `denied`, reason "confirm": nodes are absent, and the word is wrong.
struct RestoreHeads {
  uint64_t attempt = 0;  // random, the same in each repetition
  uint32_t nodes = 0;    // so many must have reported
  bool dry_run = false;
  std::string confirm = {};  // the word in the file `restoring` of that head, or of the keys
  using Reply = RestoreState;
  const char* invalid() const { return confirm.size() > 64 ? "confirm is long" : nullptr; }
  DFS_MESSAGE(RestoreHeads, attempt, nodes, dry_run, confirm)
};

struct MissingFile {
  Ino ino = 0;
  uint64_t version = 0;
  Blob row = {};  // in place of these, for content of a snapshot: FormerFile::row
  DFS_FIELDS(ino, version, row)
};
// The heads have the list.
struct NoteMissingReply {
  DFS_MESSAGE(NoteMissingReply)
};
// These files lack blocks after a restore. Health is not "ok" while one of them has that version.
struct NoteMissing {
  std::vector<MissingFile> files;  // replaces the former list
  using Reply = NoteMissingReply;
  const char* invalid() const {
    return files.size() > kListEntriesMax ? "more than 1000 files" : nullptr;
  }
  DFS_MESSAGE(NoteMissing, files)
};

}  // namespace dfs
