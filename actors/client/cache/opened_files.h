// What the heads said of files that were opened lately. A client that hears of every change
// (ClientSettings::trusts_events) opens such a file again without asking.
#pragma once

#include <map>
#include <string>

#include "broker/bus.h"
#include "messages/events.h"
#include "messages/namespace.h"

namespace dfs {

class OpenedFiles {
 public:
  static constexpr size_t kFilesMax = 1000;
  // Rights may hang on what is no event of the namespace, and grants to read blocks end.
  static constexpr Duration kKeptFor = std::chrono::minutes(1);
  // Without a word from the heads for so long nothing is known any more.
  static constexpr Duration kSilenceMax = std::chrono::seconds(3);

  explicit OpenedFiles(const Bus& bus) : bus_(bus) {}

  // The last answer for this path, when nothing can have changed since; else nullptr.
  const OpenFileReply* find(const std::string& path) const;
  // Around a question: an answer is not kept when a change was heard of in between.
  uint64_t asks(const std::string& path);
  void keep(const std::string& path, uint64_t question, const OpenFileReply& answer);

  // A change that was published, or a page of all changes, which may be empty.
  void hear(const Event& event);
  void hear(const ReadEventsReply& page);
  void forget_all() { files_.clear(); }
  // A change of this client's own: nothing is known until all up to it was heard of, so that
  // whoever wrote reads what was written.
  void changed(LogIndex index) { own_change_ = std::max(own_change_, index); }

 private:
  struct Opened {
    uint64_t question = 0;
    Instant since = {};
    bool answered = false;
    OpenFileReply answer = {};
  };
  void forget(const std::string& path);  // and all below it

  const Bus& bus_;
  std::map<std::string, Opened> files_;  // by path
  uint64_t questions_ = 0;
  LogIndex heard_ = 0;
  LogIndex own_change_ = 0;
  Instant last_heard_ = {};
};

}  // namespace dfs
