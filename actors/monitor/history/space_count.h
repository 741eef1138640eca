// Who needs the content on the nodes and heads: files, former versions, snapshots; and where most
// of it is. It reads rows a stretch at a time, while the cluster goes on. So the outcome is about
// that of the moment.
#pragma once

#include <bitset>
#include <map>
#include <memory>
#include <string>
#include <unordered_map>
#include <vector>

#include "actors/monitor/history/snapshots.h"
#include "messages/cluster/space.h"

namespace dfs {

class SpaceCount {
 public:
  // `all` reads all inodes, for a cluster whose tallies are not complete. `snapshots` needs the
  // tallies, reads only history, and reports only the part of the snapshots.
  enum class Scope { all, snapshots };
  explicit SpaceCount(Table& table, Scope scope = Scope::all)
      : rows_(table),
        scope_(scope),
        stage_(scope == Scope::all ? Stage::files : Stage::snapshots) {}

  // Reads about so many rows; returns true when all is counted.
  Result<bool> go_on(size_t rows);
  // Then, and only then.
  const SpaceReport& report() const { return report_; }

 private:
  enum class Stage { files, key_versions, snapshots, former, names, done };
  // Objects by their numbers, which are handed out one after the other.
  class Objects {
   public:
    bool insert(ObjectId object);  // false when it was there

   private:
    static constexpr size_t kPage = 4096;
    std::unordered_map<uint64_t, std::bitset<kPage>> pages_;
  };
  // A directory that is to be named: the way up to the root, and the names found on it.
  struct Unnamed {
    uint64_t bytes = 0;
    std::vector<Ino> way;  // itself first; without the root
    std::string path;      // of what is below way.back()
  };

  Result<bool> step(size_t rows);
  Result<std::vector<std::pair<std::string, std::string>>> next_rows(const std::string& prefix,
                                                                     size_t limit);
  std::string prefix_of_stage() const;
  void next_stage(Stage stage);
  Result<void> count_file(const std::string& key, const std::string& value);
  Result<void> count_key_version(const std::string& key, const std::string& value);
  Result<void> skip_directory(const std::string& key, const std::string& value);
  Result<void> count_former(const std::string& key, const std::string& value);
  // `holder`: the directory or the snapshot, by the stage.
  void count_slices(const std::vector<Slice>& slices, bool sliced, uint64_t holder);
  Result<void> count_unread();
  enum class Place { nodes, heads };
  void add(uint64_t bytes, uint64_t holder, Place place = Place::nodes);
  void find_largest();
  Result<bool> name_largest(size_t rows);

  Rows rows_;
  const Scope scope_;
  Stage stage_;
  std::string after_;  // of this stage, the last key that was read
  size_t read_ = 0;    // rows, by this step
  std::unique_ptr<Pins> pins_;
  Objects seen_;
  struct Unread {
    ObjectId object = 0;
    uint64_t holder = 0;
    uint64_t named = 0;  // of a small object: the bytes that the slices name
  };
  std::vector<Unread> unread_;                // the objects of sliced files
  std::unordered_map<Ino, Ino> parents_;      // of directories
  std::unordered_map<Ino, uint64_t> bytes_;   // of files in a directory, then with all below
  std::map<LogIndex, uint64_t> by_snapshot_;  // that it alone needs, or first
  std::vector<Unnamed> unnamed_;
  SpaceReport report_;
};

}  // namespace dfs
