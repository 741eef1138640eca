// The two ends of a sync: a directory of this machine, and one in the cluster.
#pragma once

#include <string>
#include <vector>

#include "actors/client/trees/attributes.h"
#include "actors/client/trees/local/listing.h"
#include "actors/client/trees/local/sync_plan.h"

namespace dfs::cli {

class LocalSide : public SyncSide {
 public:
  LocalSide(FileAttributes& attributes, std::string root);

  std::string path_of(const std::string& relative) const;
  Result<SyncEntry> root() override;
  Result<std::vector<SyncEntry>> list(const std::string& directory) override;
  Result<uint32_t> crc32c(const std::string& file) override;
  Result<std::string> more(const std::string& path) override;
  bool keeps_as(const std::string& path, int64_t wanted, int64_t kept) override;
  // What travels of one thing, to the cluster.
  Result<Told> told(const std::string& path);

 private:
  SyncEntry entry_of(const std::string& path, LocalEntry entry);

  FileAttributes& attributes_;
  std::string root_;
  bool keeps_modes_;
};

class RemoteSide : public SyncSide {
 public:
  RemoteSide(Context& context, FileAttributes& attributes, std::string root)
      : context_(context), attributes_(attributes), root_(std::move(root)) {}

  std::string path_of(const std::string& relative) const;
  Result<SyncEntry> root() override;
  Result<std::vector<SyncEntry>> list(const std::string& directory) override;
  // The list tells it, but of files whose record was lost.
  Result<uint32_t> crc32c(const std::string& file) override;
  Result<std::string> more(const std::string& path) override;
  Result<Told> told(const std::string& path);

 private:
  SyncEntry entry_of(const std::string& name, const InodeInfo& info) const;

  Context& context_;
  FileAttributes& attributes_;
  std::string root_;
};

}  // namespace dfs::cli
