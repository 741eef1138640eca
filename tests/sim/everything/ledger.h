// What the users were told, and so what the cluster owes them. It never looks into the cluster.
//
// No name is used twice. So a change without an answer, which may take effect at any later time,
// casts doubt only on what it names.
#pragma once

#include <cstdint>
#include <functional>
#include <list>
#include <memory>
#include <string>
#include <vector>

#include "messages/doors/buckets.h"
#include "messages/doors/rights.h"

namespace dfs::sim::everything {

using dfs::is_within;  // that of the model does not know the root

inline constexpr int64_t kNeverMs = INT64_MAX / 2;

// All hard links of a file share it.
struct PromisedContent {
  std::vector<std::string> choices;  // more than one: a write got no answer
  int64_t written_ms = 0;            // at the earliest
  bool linked = false;
};

struct Promise {
  enum class Kind { name, version, snapshot, history };
  Kind kind = Kind::name;
  std::vector<std::string> places = {};           // more than one: a rename got no answer
  std::shared_ptr<PromisedContent> content = {};  // null: a directory
  std::string version = {};                       // the id that S3 has told
  Moment at = {};                                 // of a snapshot, or in history
  bool may_be_gone = false;                       // a user or a rule was entitled to remove it
  bool fixed = false;                             // users do not rename, change or remove it
  int64_t named_ms = 0;                           // at the earliest
  int64_t replaced_ms = kNeverMs;                 // of a version, at the earliest
  int64_t kept_until_ms = kNeverMs;               // in history
  int64_t told_ms = 0;                            // when its last change ended

  const std::string& path() const { return places.front(); }
  bool is_certain() const {
    return places.size() == 1 && (!content || content->choices.size() == 1);
  }
  std::string describe() const;
};
using PromisePointer = std::shared_ptr<Promise>;

// The part of a lifecycle rule that removes something. 0 days remove nothing.
struct Expiry {
  std::string prefix = {};
  uint32_t days = 0;
  uint32_t former_days = 0;
};

// A file that a user stores, and what the answer tells about it.
struct NewFile {
  std::string path;
  std::string bytes;
  std::string version = {};  // in a bucket with versioning
  LogIndex index = 0;        // of the receipt, where the door shows one
};

class Ledger {
 public:
  enum class End { done, refused, unknown };

  // One operation, from its request to its answer. Meanwhile other users avoid these paths, what is
  // below them, or other names of their files.
  class Claim {
   public:
    Claim(Ledger& ledger, std::vector<std::string> paths);
    ~Claim();  // without end(), the process has died and the end is unknown
    Claim(const Claim&) = delete;
    Claim& operator=(const Claim&) = delete;
    void end(End end);

   private:
    friend class Ledger;
    Ledger& ledger_;
    std::vector<std::string> paths_;
    const int64_t begun_ms_;
    std::function<void(End)> effect_;
  };

  Ledger(std::function<int64_t()> now_ms, int64_t day_ms, int64_t history_ms)
      : now_ms_(std::move(now_ms)), day_ms_(day_ms), history_ms_(history_ms) {}

  std::string fresh_name(const std::string& stem) { return stem + std::to_string(++names_); }
  // No operation under way concerns it.
  bool is_free(const std::string& path) const;
  std::vector<PromisePointer> promises(const std::function<bool(const Promise&)>& wanted) const;
  // Marks what the rules and the retention of history may have removed by now.
  void let_time_pass();
  void drop(const PromisePointer& promise) { promises_.remove(promise); }

  // Each of these says what a claim is about to ask for. `files` must outlive the claim.
  void will_store(Claim& claim, const std::vector<NewFile>& files);
  void will_write(Claim& claim, const PromisePointer& file, std::string after);
  void will_make_directory(Claim& claim, std::string path, bool fixed = false);
  void will_link(Claim& claim, const PromisePointer& file, std::string to);
  void will_rename(Claim& claim, std::string from, std::string to);
  void will_remove(Claim& claim, std::string path);
  void will_snapshot(Claim& claim, std::string name, std::string path);
  void will_set_expiry(Claim& claim, std::string bucket, Expiry expiry);
  void will_forget_history(Claim& claim);
  // For a request that entitles the cluster to remove these, whatever its answer is.
  void give_up(const std::function<bool(const Promise&)>& which);

  // The heads are back in their state of that time. What was unchanged since then stays promised.
  void go_back_to(int64_t state_ms);

 private:
  struct Rule {
    std::string bucket;
    Expiry expiry;
    bool certain = false;  // else a request without an answer may set it at any time
    int64_t ended_ms = kNeverMs;
  };

  std::vector<PromisePointer> names_within(const std::string& path) const;
  PromisePointer name_at(const std::string& path) const;
  Promise& add(Promise promise);
  void stored(const NewFile& file, End end, int64_t begun_ms);
  void written(const PromisePointer& file, std::string bytes, End end, int64_t begun_ms);
  void renamed(const std::string& from, const std::string& to, End end, int64_t begun_ms);
  void move_rules(const std::string& from, const std::string& to, End end);
  void forget_names(const std::string& path);
  void note_replacement(const std::vector<std::string>& paths);
  int64_t due_ms(const std::string& path, int64_t from_ms, uint32_t Expiry::*days) const;

  const std::function<int64_t()> now_ms_;
  const int64_t day_ms_;
  const int64_t history_ms_;
  uint64_t names_ = 0;
  size_t forgettings_ = 0;    // requests to forget history that may still take effect
  int64_t forgotten_ms_ = 0;  // when the last of the others ended
  std::list<PromisePointer> promises_;
  std::vector<Rule> rules_;
  std::vector<const Claim*> claims_;
};

// A directory directly below /s3.
bool is_bucket(const std::string& path);
// Of a path in a bucket; else the bucket is empty.
KeyName key_of(const std::string& path);

}  // namespace dfs::sim::everything
