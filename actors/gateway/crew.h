// What the actors of one gateway have in common. README.md says why each part is here.
#pragma once

#include <deque>
#include <functional>

#include "actors/gateway/common/downloads.h"
#include "actors/gateway/common/sessions.h"
#include "actors/gateway/http/relay.h"
#include "actors/gateway/http/traffic.h"
#include "actors/gateway/s3/front.h"

namespace dfs::gateway {

class Servers;

struct Crew {
  static constexpr size_t kMain = 0;  // the other actors are workers

  // One actor. Only its own thread follows the pointers, and only while its mailbox is open.
  struct Member {
    Mailbox mailbox;
    Servers* servers = nullptr;
    s3::Front* s3 = nullptr;
  };
  using Done = std::function<void()>;

  Crew(size_t actors, uint64_t hot_bytes) : downloads(hot_bytes), members(actors) {}

  // The main actor calls these. A step runs on the thread of the member that it gets.
  void tell(size_t actor, std::function<void(Member&)> step);
  void tell_all(const std::function<void(Member&)>& step);
  // Calls `all_done` on the main actor when each step has called its `Done`.
  void ask_all(const std::function<void(Member&, Done)>& step, Done all_done);

  Traffic traffic;
  AllDownloads downloads;
  const std::shared_ptr<SessionRoll> sessions = std::make_shared<SessionRoll>();
  s3::Knowledge s3;
  std::deque<Member> members;
  Relay web_relay{members[kMain].mailbox};
  Relay s3_relay{members[kMain].mailbox};
};

}  // namespace dfs::gateway
