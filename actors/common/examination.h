// How a head and a storage node answer ExamineMachine.
#pragma once

#include <memory>

#include "broker/bus.h"
#include "messages/cluster/examination.h"
#include "messages/dispatch.h"

namespace dfs {

inline void answer_examination(Bus& bus, const Examiner& examiner, const Envelope& envelope,
                               const ExamineMachine& request) {
  const auto facts = std::make_shared<MachineFacts>();
  const Result<void> queued = bus.run(
      [facts, examiner, request] {
        if (examiner) *facts = examiner(request);
      },
      [facts, envelope, &bus, asked_ms = bus.wall_ms()] {
        facts->asked_ms = asked_ms;
        facts->answered_ms = bus.wall_ms();
        (void)bus.reply(reply_to(envelope, *facts));
      });
  if (!queued) (void)bus.reply(reply_to(envelope, queued.error()));
}

}  // namespace dfs
