// What all parts of one mount share.
#pragma once

#include "actors/client/transfers/slice_reader.h"
#include "actors/mount/attribute_cache.h"
#include "actors/mount/heads/errors.h"
#include "actors/mount/heads/heads.h"
#include "actors/mount/kernel.h"
#include "actors/mount/unreported_losses.h"

namespace dfs::mount {

// A read or an upload is stuck when the storage nodes have left it without progress for so long.
inline constexpr Duration kStuckAfter = std::chrono::seconds(5);

// What files with a stuck upload hold.
struct StuckWrites {
  uint64_t bytes = 0;
  size_t uploads = 0;
  bool operator==(const StuckWrites&) const = default;
};

// The writes that are not committed yet, of all files.
struct WriteMemory {
  // Beyond `bytes_max`, while stuck files fill that. Each further file may get stuck too, so it
  // gets little.
  static constexpr uint64_t kReserveBytes = 256 << 20;
  static constexpr uint64_t kReserveBytesOfFile = 1 << 20;

  bool has_reserve() const {
    return stuck.bytes >= bytes_max / 8 && bytes < bytes_max + kReserveBytes;
  }
  bool is_full() const { return bytes + tree.bytes() >= bytes_max && bytes >= bytes_max / 4; }

  const uint64_t bytes_max;
  const TreeCache& tree;  // it takes its memory from this share
  uint64_t bytes = 0;
  size_t uploads = 0;
  uint64_t timed_commits = 0;  // they have left because their attributes could wait no longer
  StuckWrites stuck = {};      // as of the last tick
  Signal freed = {};
  std::function<void()> commit_all = {};
};

struct MountCommon {
  MountCommon(Client& its_client, Kernel& its_kernel, MountSettings its_settings)
      : client(its_client), kernel(its_kernel), settings(std::move(its_settings)) {}

  Workbench workbench() const {
    Workbench bench = client.workbench();
    bench.ask_deadline = settings.patience;
    return bench;
  }
  TransferOptions transfer_options() const {
    TransferOptions options;
    options.deadline = settings.patience;
    return options;
  }
  // Starts the work in the background, and waits until it ends or the time is over.
  Task<void> wait_at_most(Duration limit, Task<void> work);

  Client& client;
  Bus& bus = client.bus();
  Kernel& kernel;
  const MountSettings settings;
  MountSession session{client, settings};
  Heads heads{bus, session};
  UnreportedLosses unreported{session.notebook, heads.losses};
  AttributeCache attributes;
  std::multiset<Ino> open_directories;
  // The last quarter is for attributes, directories and messages.
  WriteMemory writes{settings.memory_bytes / 2, heads.tree};
  ReadMemory reads{bus, settings.memory_bytes / 4};
  // For work that must go on when the program that caused it stops waiting.
  TaskScope background;
};

}  // namespace dfs::mount
