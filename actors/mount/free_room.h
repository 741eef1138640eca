// Answers statfs(2). Programs that walk a tree call fstatfs(2) once, to learn the kind of file
// system. Under a lease, the renewals keep that answer fresh, so a repeated walk needs no request.
#pragma once

#include <optional>

#include "actors/mount/common.h"

namespace dfs::mount {

class FreeRoom {
 public:
  explicit FreeRoom(MountCommon& common) : common_(common) {}

  // Without an answer in time, it gives the last one for the top of the mount.
  Task<RoomReply> of(Who who, Ino ino, Duration deadline);
  const RoomReply& last() const { return last_; }

  void prepare(RenewMount& request);
  void hear(const RenewMount& request, const RenewMountReply& reply);

 private:
  struct Watched {
    GetRoom question;
    RoomReply room;
    Instant told;
    Instant asked;  // by a program
    LogIndex index = 0;
  };
  bool is_watched(const GetRoom& question) const;
  bool is_fresh() const;

  MountCommon& common_;
  RoomReply last_;
  std::optional<Watched> watched_;
};

}  // namespace dfs::mount
