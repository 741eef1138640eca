// The names that the kernel has from this mount. The kernel follows a cached name without a
// request, so a call may arrive at an inode that its path no longer names. This table says which
// cached names may have led to an inode. name_checks.h has the heads check them.
#pragma once

#include <map>
#include <string>
#include <unordered_map>
#include <vector>

#include "actors/mount/evicted_names.h"
#include "actors/mount/heads/tree_cache.h"
#include "actors/mount/kept/notes.h"
#include "actors/mount/kernel.h"
#include "broker/bus.h"
#include "messages/doors/inodes.h"

namespace dfs::mount {

class KernelNames {
 public:
  // The kernel must not cache names above these limits.
  static constexpr size_t kInodesMax = 128 * 1024;
  static constexpr size_t kNamesMax = 16;  // of one inode
  static constexpr size_t kKeptDirectoriesMax = 1024 * 1024;
  // So long after a name has expired, a call that followed it may still arrive.
  static constexpr Duration kLateCalls = std::chrono::seconds(5);
  // So long the kernel must not cache a name that another machine has changed.
  static constexpr Duration kContended = std::chrono::seconds(2);

  explicit KernelNames(Bus& bus, Notebook* notebook = nullptr) : bus_(bus), notebook_(notebook) {}

  // Directories stay until the kernel forgets them, and do not count as kInodesMax. Any of them may
  // have a watcher.
  bool keeps_directories = false;

  // Takes the names of a predecessor. Returns the regular files among them.
  std::vector<Ino> inherit();
  // The inode is gone, or about to go. A successor gets its attributes, until the kernel forgets
  // it.
  void note_removed(const InodeInfo& info);

  // False if the kernel must ask before each use of the name. It follows symbolic links and opens
  // special files without a request, so nothing could check their names later.
  bool may_cache(Ino directory, const std::string& name, const InodeInfo& info);
  // The kernel gets the name. Returns how long it may cache it.
  Duration add(Ino directory, const std::string& name, const InodeInfo& info, Duration lasts);
  // The kernel gets the inode without a name; it forgets so many of all answers.
  void add(Ino ino);
  void forget(Ino ino, uint64_t answers);

  // The kernel drops a name that leads elsewhere now. False if it did not have the name.
  bool drop(Ino directory, const std::string& name);
  // This mount has changed names, and the kernel does the same in its cache.
  void remove(const At& at);
  void move(const At& from, const At& to, bool exchange);
  // The same for the move of another client. A call may still have followed the former names.
  void follow_move(const At& from, const At& to);
  // The heads may have applied a change of the name, and have not said so. add() ends the doubt.
  void set_in_doubt(const At& at, bool in_doubt);

  Ino find(const At& at) const;  // 0: not known
  Ino parent_of(Ino ino) const;  // likewise
  // For the last answer. It also knows directories that the kernel has evicted, but no name in
  // doubt.
  Ino find_last(const At& at);
  std::optional<NameIn> name_of_inode(Ino ino) const;
  Trail trail_of(Ino directory, std::string name) const;  // as far as the names are known
  bool has(Ino ino) const { return inodes_.contains(ino); }
  bool may_have(Ino ino) const { return was_full_ || has(ino); }
  bool is_directory(Ino ino) const { return has(ino) && inodes_.at(ino).is_directory; }
  // These have the present names.
  std::vector<NameIn> names_of(Ino ino) const;
  std::vector<CachedName> all() const;
  std::vector<Ino> directories() const;
  bool is_cached(Ino ino) const;
  bool has_cached_alias(const CachedName& name) const;
  bool may_be_below(Ino ino, Ino directory, Ino root) const;

  // The cached names that thread `pid` may have followed: to the inode, or to and including `at`.
  // They are added to `way`, up to kCachedNamesMax.
  void add_way(uint32_t pid, Ino ino, std::vector<CachedName>& way) const;
  void add_way(uint32_t pid, const At& at, std::vector<CachedName>& way) const;
  // The names of the inode that calls may follow, but for this one.
  std::vector<CachedName> aliases_of(const CachedName& name) const;

  void contend(const CachedName& name);
  bool must_expire(const CachedName& name);  // the kernel may still follow it
  // The name is no longer on the way of this thread. The caller makes the kernel expire it.
  void spare(uint32_t pid, const CachedName& name);
  void expired(const CachedName& name, Instant asked);

 private:
  struct Name {
    Ino directory = 0;
    std::string text;
    bool present = true;  // the kernel has it, though it may have expired
    Instant given = {};
    Instant expires = Instant::min();
    std::vector<uint32_t> spared = {};  // threads
    Note note = {};                     // while it is present
    bool in_doubt = false;
  };
  struct Inode {
    uint64_t answers = 0;
    std::vector<Name> names;
    bool is_file = false;
    bool is_directory = false;
    Note removed;
  };
  using Key = std::pair<Ino, size_t>;  // the directory, and the hash of the name
  struct KeyHash {
    size_t operator()(const Key& key) const { return key.first * 0x9e3779b97f4a7c15 ^ key.second; }
  };
  static Key key_of(Ino directory, std::string_view name);

  Name* name_of(const CachedName& name);
  bool is_suspect(const Name& name) const { return bus_.now() < name.expires + kLateCalls; }
  bool is_on_way(uint32_t pid, const Name& name) const;
  bool has_room(Ino ino, bool is_directory = false);
  void set_type(Inode& inode, bool is_file, bool is_directory);
  void note(Ino ino, Name& name);
  std::pair<Ino, Name> take(const At& at);
  void place(Ino ino, Name name, const At& at);
  void unlist(Ino ino, const Inode& inode);

  Bus& bus_;
  Notebook* const notebook_;
  std::unordered_map<Ino, Inode> inodes_;
  std::unordered_map<Key, Ino, KeyHash> present_;
  EvictedNames evicted_;
  std::map<Key, Instant> contended_;  // until then
  Instant next_sweep_;
  size_t directories_ = 0;
  bool was_full_ = false;
};

}  // namespace dfs::mount
