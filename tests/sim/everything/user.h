// A user who works at random in the one tree, through one door.
#pragma once

#include "tests/sim/everything/door.h"

namespace dfs::sim::everything {

// Which part of the tree a user may reach, and how.
struct Seat {
  enum class Way { dfsctl, s3, mount, write_back_mount };
  Way way = Way::dfsctl;
  std::string top = "/";
  std::string ticket = {};
};

class User {
 public:
  User(Stage& stage, Process& process, Seat seat, Random random)
      : stage_(stage), process_(process), seat_(std::move(seat)), random_(random) {}

  void poll();  // begins again after a kill

 private:
  using Wanted = std::function<bool(const Promise&)>;
  struct Action {
    const char* name;
    uint64_t weight;
    Door::Ability needs;
    Done (User::*run)(Door&);
  };
  static const Action kActions[];

  Task<void> run();
  std::unique_ptr<Door> make_door();
  const Action& some_action(const Door& door);

  Done store_one(Door& door);
  Done store_many(Door& door);
  Done replace(Door& door);
  Done write(Door& door);
  Done copy(Door& door);
  Done link(Door& door);
  Done rename_file(Door& door);
  Done rename_directory(Door& door);
  Done make_directory(Door& door);
  Done remove_file(Door& door);
  Done remove_neighbours(Door& door);
  Done remove_tree(Door& door);
  Done read_recent(Door& door);
  Done read_any(Door& door);

  Done store(Door& door, std::vector<NewFile> files);
  Done rename(Door& door, std::string from, std::string to);
  Done remove(Door& door, std::string path);
  Done read(Door& door, PromisePointer promise);
  // Sends the change that the ledger was told of, and tells it the answer.
  Done send(Door& door, Ledger::Claim& claim, std::string what, Done change);

  bool reaches(const Promise& promise) const;
  std::vector<PromisePointer> usable(const Wanted& wanted) const;
  PromisePointer some_file(const Wanted& wanted = nullptr);
  PromisePointer some_movable_directory();
  std::string some_new_path(const std::string& stem, const std::string& outside = {});
  std::string some_bytes(uint64_t size);
  uint64_t some_size();

  Stage& stage_;
  Ledger& ledger_ = stage_.ledger;
  Process& process_;
  const Seat seat_;
  Random random_;
  uint64_t incarnation_ = 0;
};

}  // namespace dfs::sim::everything
