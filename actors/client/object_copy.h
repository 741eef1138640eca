// Reads and writes the stored bytes of an object, under its own number: for a move to another pool,
// and for the vault. Only a new format needs a key.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "broker/calls.h"
#include "broker/task.h"
#include "messages/blocks.h"
#include "messages/doors/slices.h"

namespace dfs {

struct Workbench;

struct ObjectCopy {
  // The object as a file of one slice, without a seal. It is called again after a failed read.
  std::function<Result<SliceList>()> locate;
  std::string pool;
  Blob grant;              // to write
  int64_t created_ms = 0;  // for a first block that does not tell its time
  bool frees = false;      // as in PlanFile
  // Awaited with the length of each block, before its first byte moves. An error ends the copy.
  std::function<Task<Result<void>>(uint64_t)> before_block;
  // Called when all copies of the blocks are durable, and again after it has returned `stale_map`.
  std::function<Task<Result<void>>(CommitFile)> commit;
};

Task<Result<void>> copy_object(Workbench bench, ObjectCopy order);

// What the first block of an object says of its file. A rebuild needs it.
struct ObjectLabel {
  std::string path = {};
  FileHint hint = {};
  DFS_FIELDS(path, hint)
};

// `object` is as ObjectCopy::locate() gives it.
Task<Result<ObjectLabel>> label_of_object(Calls* calls, SliceList object);

// How the content of an object is stored anew. The upload then needs all copies.
struct NewFormat {
  bool compress = false;
  bool framed = false;
  std::string key = {};  // empty: no encryption
  Blob wrapped_key = {};
  bool frees = false;  // as in PlanFile
};

// An object whose bytes come from outside of the cluster, or from another object.
struct ObjectArrival {
  ObjectId object = 0;
  ObjectLabel label = {};  // its hint has the size, and that of the blocks
  std::string pool = {};
  Blob grant = {};  // to write
  // It gives all bytes of the range. The ranges mostly follow each other.
  std::function<Task<Result<std::string>>(FileRange)> read = {};
  std::function<Task<Result<void>>(CommitFile)> commit = {};  // as in ObjectCopy
  std::optional<NewFormat> format = {};  // with it, the size and the ranges are of the content
};

Task<Result<void>> store_object(Workbench bench, ObjectArrival order);

// Content that becomes a new object in the pool of `path`, however small it is.
struct ContentArrival {
  std::string path = {};
  std::string hinted_path = {};  // for a rebuild; it must differ from `path`
  uint64_t size = 0;
  bool encrypts = false;                                          // also in a plain pool
  std::function<Task<Result<std::string>>(FileRange)> read = {};  // these two as in ObjectArrival
  std::function<Task<Result<void>>(CommitFile)> commit = {};
};

Task<Result<void>> store_content(Workbench bench, ContentArrival order);

}  // namespace dfs
