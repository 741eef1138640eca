// Serves ControlDisk: lists the data directories of the node, and drains and removes one.
#pragma once

#include "actors/storage/disk_drain.h"
#include "messages/cluster/maintenance.h"

namespace dfs::storage {

class DiskDesk {
 public:
  static constexpr size_t kWaitingMax = 16;

  // In a server, each directory is the folder `storage` of the one that the operator has named.
  DiskDesk(Bus& bus, Disk& disk, Volumes& store, Membership& membership, DiskDrain& drain,
           bool is_in_server)
      : bus_(bus),
        disk_(disk),
        store_(store),
        membership_(membership),
        drain_(drain),
        is_in_server_(is_in_server) {}

  void on(const Envelope& envelope, const ControlDisk& request);
  NodeDisk view_of(size_t number);
  void stop() { scope_.clear(); }

 private:
  Task<void> serve(Envelope origin, ControlDisk request);
  Task<Result<NodeDisks>> control(ControlDisk request);
  Task<Result<void>> set_draining(size_t number, bool draining);
  Task<Result<void>> remove(size_t number);
  Task<Result<NodeDisks>> list();
  Task<Result<void>> on_pool(std::function<Result<void>()> work);

  std::string name_of(size_t number) const;
  Result<size_t> number_of(std::string path) const;
  Result<void> check_works(size_t number);
  Result<void> check_drain(size_t number);
  Result<void> check_class_elsewhere(const std::string& disk_class) const;
  bool may_others_take_groups() const;

  Bus& bus_;
  Disk& disk_;
  Volumes& store_;
  Membership& membership_;
  DiskDrain& drain_;
  const bool is_in_server_;
  bool is_serving_ = false;  // one request after the other
  Signal served_;
  TaskScope scope_;  // last: its flows use all of the above
};

}  // namespace dfs::storage
