// The directories and inodes that the mount knows under its leases. Nothing here is out of date:
// no other client changes it, and the mount applies its own changes.
#pragma once

#include <algorithm>
#include <functional>
#include <list>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <unordered_map>

#include "messages/doors/slices.h"

namespace dfs::mount {

struct NameIn {
  Ino directory = 0;
  std::string name;  // in a mark, an empty name stands for the inode `directory` itself
  auto operator<=>(const NameIn&) const = default;
};
inline NameIn name_in(const At& at) {
  return {at.in, at.path.substr(1)};
}

struct Listing {
  bool knows(const std::string& name) const { return complete || name <= until; }
  // True while requests go to the heads in place of a page. This one counts as `look_ups`.
  bool pays(uint32_t look_ups) {
    if (complete || owed == 0) return false;
    owed -= std::min(owed, look_ups);
    return true;
  }

  std::map<std::string, Ino> names;
  LogIndex since = 0;
  std::string until = {};  // no name up to this one is missing
  bool complete = false;
  bool too_large = false;
  bool in_kernel = false;  // the kernel may keep these names
  uint32_t misses = 0;     // look-ups behind `until`
  uint32_t owed = 0;       // look-ups that go to the heads before the next page
  uint32_t reads = 0;      // of small files, since the last read-ahead
  uint64_t used = 0;
};

// What InodeInfo does not tell.
struct InodeLists {
  std::vector<AclEntry> acl;
  std::vector<AclEntry> default_acl;
  std::vector<std::string> xattrs;
};

// Few inodes need these.
struct InodeExtras {
  std::optional<InodeLists> lists;
  std::optional<std::vector<Xattr>> xattrs;  // for a user who may read the inode
  OpenPermit permit;
  uint32_t permit_uid = 0;
  std::unique_ptr<SliceList> content;  // read ahead, or written by queued changes
  size_t bytes = 0;
};

struct CachedInode {
  bool is_directory() const { return listing != nullptr; }
  // Another client may change a file through a name outside of the leases.
  bool has_all_names() const { return is_directory() || names.size() == info.links; }
  const SliceList* content() const { return extras ? extras->content.get() : nullptr; }

  InodeInfo info;
  LogIndex index = 0;  // of `info`
  std::vector<NameIn> names = {};
  std::unique_ptr<Listing> listing = {};
  std::unique_ptr<InodeExtras> extras = {};
  bool lent = false;  // the kernel keeps its name and attributes for long
  bool was_read = false;
};

class TreeCache {
 public:
  static constexpr size_t kDirectoryNamesMax = 65'536;

  // Notes what this mount changes while an answer is on its way.
  class Watch {
   public:
    explicit Watch(TreeCache& tree);
    ~Watch() { tree_.watches_.erase(place_); }
    Watch(const Watch&) = delete;
    Watch& operator=(const Watch&) = delete;
    bool has_seen(Ino ino) const { return lost_track_ || changed_.contains(ino); }

   private:
    friend class TreeCache;
    TreeCache& tree_;
    std::list<Watch*>::iterator place_;
    std::set<Ino> changed_;
    bool lost_track_ = false;
  };
  // The heads may have changed these already. So memory does not answer for them.
  class Marks {
   public:
    Marks(TreeCache& tree, const std::vector<NameIn>& names);
    ~Marks();
    Marks(const Marks&) = delete;
    Marks& operator=(const Marks&) = delete;

   private:
    TreeCache& tree_;
    std::vector<std::multiset<NameIn>::iterator> places_;
  };

  explicit TreeCache(size_t bytes_max) : bytes_max_(bytes_max) {}

  CachedInode* find(Ino ino);
  const auto& inodes() const { return inodes_; }
  size_t bytes() const { return bytes_; }
  bool is_full() const { return bytes_ > bytes_max_; }
  size_t directory_names_max() const;
  void use(Listing& listing) { listing.used = ++uses_; }

  // The directory of a lease stays in memory without the directory above it.
  void pin(Ino top) { pinned_.insert(top); }
  void add_top(const InodeInfo& info, LogIndex index, std::optional<NameIn> name);
  // Its tree stays only if another lease covers it, and `keeps` is true.
  void unpin(Ino top, bool keeps);

  // The directory must be known. An inode that has all its names keeps its attributes.
  void link(const NameIn& name, const InodeInfo& info, LogIndex index);
  void unlink(const NameIn& name);
  // Takes the attributes of a known inode, unless it has later ones.
  void update(const InodeInfo& info, LogIndex index);
  void change_extras(CachedInode& inode, const std::function<void(InodeExtras&)>& change);
  void forget_names_in(CachedInode& directory);
  // Forgets the directories that were used longest ago. No queued change may wait.
  // Each of them owes look-ups for its names, so random access does not load it again and again.
  void trim();

  void note_change(Ino ino);
  bool is_marked(Ino ino) const { return !marks_.empty() && marks_.contains({ino, ""}); }
  bool is_marked(const NameIn& name) const { return marks_.contains(name); }
  bool has_marked_names(Ino directory) const;

  void take_back(CachedInode& inode);  // from the kernel
  void take_back_all();
  std::function<void(Ino)> on_take_back = [](Ino) {};

 private:
  CachedInode& add(const InodeInfo& info, LogIndex index);
  void forget_extras(CachedInode& inode);
  void drop_name(Ino ino, const NameIn& name, std::vector<Ino>& nameless);
  void empty_listing(CachedInode& directory, std::vector<Ino>& nameless);
  void erase_all(std::vector<Ino> nameless);

  const size_t bytes_max_;
  size_t bytes_ = 0;
  uint64_t uses_ = 0;
  std::unordered_map<Ino, CachedInode> inodes_;
  std::set<Ino> pinned_;
  std::multiset<NameIn> marks_;
  std::list<Watch*> watches_;
};

}  // namespace dfs::mount
