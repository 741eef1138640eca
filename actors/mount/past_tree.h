// The past, as the calls of a kernel see it: the hidden .snapshots of each directory, or a whole
// mount of one moment. Nothing changes there, so it needs no session, no lease and no check of
// names.
#pragma once

#include <memory>
#include <optional>

#include "actors/mount/file_system.h"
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

  explicit PastTree(FileSystem& system) : system_(system), common_(system.common()) {}

  bool is_whole_mount() const { return !common_.settings.at.is_now(); }
  bool has(Node node) const { return is_whole_mount() || (node & kPastBit) != 0; }
  // Of a whole mount, in place of the start of the FileSystem.
  Task<Result<void>> start();
  void inherit();

  // Whether a look-up of this name in a present directory belongs to look_up_hidden().
  bool hides(std::string_view name) const;
  // An entry that really has the name wins.
  Task<Result<InodeView>> look_up_hidden(Who who, Ino directory, std::string name);

  // The rest takes nodes of the past.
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

  bool serves_all_users = false;  // as in FuseDevice

 private:
  // A file with several names may have its first one elsewhere. So it is asked for by this one.
  struct KnownPast {
    InodeInfo info;
    Ino directory = 0;
    std::string name = {};
  };

  template <Request R>
  Task<Result<typename R::Reply>> ask(R request);
  bool is_hidden(Node node) const { return !is_whole_mount() && slot_in(node) <= kByTimeSlot; }
  Ino ino_of(Node node) const { return is_whole_mount() ? node : node & kPastInoMax; }
  Result<PastView> view_of(Node node);
  PastPlace place_in(const PastView& view, Node node) const;
  Result<InodeView> shown(const PastView& view, const InodeInfo& info) const;
  Result<InodeView> learn(const PastView& view, KnownPast known);
  Task<Result<StatReply>> ask_attributes(Who who, Node node, uint32_t rights);

  InodeView hidden_directory(Node node) const;
  Task<Result<SnapshotsFound>> find_snapshots(Who who, FindSnapshots request);
  Result<InodeView> enter(Node hidden, const std::string& path, const FoundSnapshot& snapshot);
  Task<Result<InodeView>> look_up_snapshot(Who who, Node hidden, std::string name);
  Task<Result<PastPage>> list_snapshots(Who who, Node hidden);

  FileSystem& system_;
  MountCommon& common_;
  PastViews views_{common_.session.notebook};
  std::optional<Inherited<PastView>> whole_;
  LruList<Node, KnownPast> known_;
};

}  // namespace dfs::mount
