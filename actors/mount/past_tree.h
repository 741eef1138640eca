// The past, as the calls of a kernel see it: the hidden .snapshots of each directory, or a whole
// mount of one moment. Nothing changes there, so it needs no session, no lease and no check of
// names.
#pragma once

#include <memory>
#include <optional>

#include "actors/mount/file_system.h"
#include "actors/mount/hidden_name.h"
#include "actors/mount/past_views.h"

namespace dfs::mount {

struct PastEntry {
  std::string name;
  InodeView view;
  bool has_attributes = false;  // else the view has only the type and the node
};
struct PastPage {
  std::vector<PastEntry> entries = {};
  bool more = false;
};

class PastTree {
 public:
  // The attributes of so many inodes stay in memory.
  static constexpr size_t kKnownMax = 16 * 1024;

  explicit PastTree(FileSystem& system)
      : finder(system), hidden(system, finder), system_(system), common_(system.common()) {}

  bool is_whole_mount() const { return !common_.settings.at.is_now(); }
  bool has(Node node) const { return is_whole_mount() || (node & kPastBit) != 0; }
  // Of a whole mount, in place of the start of the FileSystem.
  Task<Result<void>> start();
  void inherit();

  // It is a hidden .snapshots itself.
  bool may_become_real(Node node) const {
    return has(node) && !is_whole_mount() && slot_in(node) == kByNameSlot;
  }

  // The rest takes nodes of the past.
  bool is_top_by_time(Node node);  // an entry of .by-time
  Task<Result<InodeView>> look_up(Who who, Node directory, std::string name);
  Task<Result<InodeView>> look_up_parent(Who who, Node node);
  Task<Result<InodeView>> attributes(Who who, Node node);
  Task<Result<void>> check_access(Who who, Node node, uint32_t rights);
  Task<Result<PastPage>> list(Who who, Node directory, std::string after);
  Task<Result<std::string>> get_xattr(Who who, Node node, std::string name);
  Task<Result<std::string>> list_xattrs(Who who, Node node);

  struct Opened {
    PastPlace place;
    SliceList first;  // from the offset 0 on
  };
  Task<Result<Opened>> open(Who who, Node node, OpenMode mode);
  Task<Result<SliceList>> read_slices(PastPlace place, Caller as, FileRange range);

  SnapshotFinder finder;
  HiddenName hidden;

 private:
  static constexpr size_t kNamesMax = 16;  // of one file

  struct PastName {
    Ino directory = 0;
    std::string name = {};
  };
  struct KnownPast {
    InodeInfo info;
    // A file with several names may have its first one elsewhere, or in a closed directory. So it
    // is asked for by these, the latest first.
    std::vector<PastName> names = {};
    std::optional<std::vector<std::string>> xattrs = {};  // their names
  };

  template <Request R>
  Task<Result<typename R::Reply>> ask(R request);
  bool is_hidden(Node node) const { return !is_whole_mount() && slot_in(node) <= kByTimeSlot; }
  Ino ino_of(Node node) const { return is_whole_mount() ? node : node & kPastInoMax; }
  Result<PastView> view_of(Node node);
  PastPlace place_in(const PastView& view, PastName name) const;
  // Tries the known names of the node. `request` keeps the place of the answer.
  template <Request R>
  Task<Result<typename R::Reply>> ask_about(Node node, R& request);
  Result<InodeView> shown(const PastView& view, const InodeInfo& info) const;
  Result<InodeView> learn(const PastView& view, const InodeInfo& info, PastName name);
  Task<Result<StatReply>> ask_attributes(Who who, Node node, uint32_t rights);
  Task<Result<bool>> has_xattr(Who who, Node node, std::string name);

  Task<Result<InodeView>> attributes_of_top(Who who, PastView view);
  Result<InodeView> shown_top(const PastView& view, const FoundSnapshot& snapshot);
  Result<InodeView> enter(Node parent, const std::string& path, const FoundSnapshot& snapshot);
  Task<Result<InodeView>> look_up_snapshot(Who who, Node parent, std::string name);
  Task<Result<PastPage>> list_snapshots(Who who, Node parent);

  FileSystem& system_;
  MountCommon& common_;
  PastViews views_{common_.session.notebook};
  std::optional<Inherited<PastView>> whole_;
  LruList<Node, KnownPast> known_;
};

}  // namespace dfs::mount
