#include "actors/replica/proposer.h"

#include <utility>

#include "actors/replica/log/log_format.h"

namespace dfs {

void Proposer::propose(Command command, Proposals::Done done) {
  if (const auto refused = seat_.refusal(); !refused) return done(refused.error());
  if (auto remembered = applied_.reply_for(command); !remembered) {
    const auto alive = tools_.loop.shared_from_this();
    health_.table_failed(remembered.error());
    return done(seat_.running() ? seat_.not_leader() : remembered.error());
  } else if (*remembered) {
    return done(std::move(**remembered));
  }
  if (proposals_.waiting() >= tools_.settings.proposals_max) {
    return done(Error{
        Code::busy,
        std::to_string(proposals_.waiting()) + " changes are waiting already; ask again shortly",
        {},
        10});
  }
  if (command.client.size() > kAddressBytesMax || command.body.size() > kBodyBytesMax ||
      command.requester.size() > kRequesterBytesMax) {
    return done(Error{Code::too_large, "a change of over 1 MiB does not fit into the log"});
  }
  if (tools_.machine.level_of(command.type) > seat_.core().level()) {
    return done(Error{Code::unavailable,
                      "some heads run an earlier version, which does not know this change; install "
                      "this version on all heads, or ask again if they are just starting",
                      {},
                      500});
  }
  Proposals::Request request = Proposals::request_of(command);
  if (proposals_.join(request, done)) return;
  if (const auto room = space_.room_for(command, trimmer_.flush_wanted()); !room) {
    return done(room.error());
  }
  seat_.tell_clock();
  const auto index = seat_.core().propose(seat_.now(), std::move(command));
  if (!index) return done(index.error());
  proposals_.add(*index, seat_.core().term(), std::move(request), std::move(done));
  tools_.loop.pump();
}

}  // namespace dfs
