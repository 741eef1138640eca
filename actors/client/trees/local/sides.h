// The two ends of a put, a get or a sync, as far as the flows read them.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "actors/client/trees/local/attribute_bridge.h"
#include "actors/client/trees/local/listing.h"
#include "actors/client/trees/local/sync_plan.h"

namespace dfs::trees {

class Side : public SyncSide {
 public:
  using Times = std::vector<std::optional<int64_t>>;

  explicit Side(std::string root) : SyncSide(std::move(root)) {}

  virtual Task<Result<InodeInfo>> stat(std::string path, bool follows) = 0;
  // Follows a link. Gives nothing if nothing is there.
  Task<Result<std::optional<InodeInfo>>> find(std::string path);
  // What travels of an entry.
  virtual Task<Result<Told>> told(WalkedEntry entry) = 0;
  // The same by its path below the root.
  Task<Result<Told>> told_of(std::string relative);
  // When each of these was changed, if it is there.
  virtual Task<Times> times_of(std::vector<std::string> paths) = 0;

  Task<Result<std::string>> more(std::string relative) override;
};

class LocalSide : public Side {
 public:
  // `for_sync`: the lists have all that describe() needs.
  LocalSide(Job& job, AttributeBridge& attributes, std::string root, bool for_sync);

  Lister lister() override;
  Task<Result<InodeInfo>> stat(std::string path, bool follows) override;
  Task<Result<Told>> told(WalkedEntry entry) override;
  Task<Times> times_of(std::vector<std::string> paths) override;
  Task<Result<InodeInfo>> look_at_root() override;
  Task<SyncEntry> describe(InodeInfo info) override;
  Task<Result<uint32_t>> crc32c(std::string file) override;
  Task<bool> keeps_as(std::string path, int64_t wanted, int64_t kept) override;

 private:
  Bus& bus_;
  AttributeBridge& attributes_;
  const LocalDetails details_;
  bool keeps_modes_ = true;  // look_at_root() finds it out
};

class ClusterSide : public Side {
 public:
  ClusterSide(Job& job, AttributeChoice choice, std::string root, Moment at)
      : Side(std::move(root)), job_(job), choice_(choice), at_(std::move(at)) {}

  Lister lister() override { return job_.lister(at_); }
  Task<Result<InodeInfo>> stat(std::string path, bool follows) override;
  Task<Result<Told>> told(WalkedEntry entry) override;
  Task<Times> times_of(std::vector<std::string> paths) override;
  Task<Result<InodeInfo>> look_at_root() override { return stat(root, true); }
  Task<SyncEntry> describe(InodeInfo info) override;
  // The list tells it, but of files whose record was lost.
  Task<Result<uint32_t>> crc32c(std::string file) override;

 private:
  Task<Result<std::map<std::string, int64_t>>> times_in(std::string directory);

  Job& job_;
  const AttributeChoice choice_;
  const Moment at_;
};

}  // namespace dfs::trees
