#include "actors/accounts/audit.h"

namespace dfs::lock {

namespace {

constexpr Duration kDenialsPeriod = std::chrono::seconds(1);

}  // namespace

void Audit::deny(const Envelope& envelope, const std::string& user, const std::string& what) {
  note("denied", user, source_of(envelope.header), what);
}

// A moment later, all together.
void Audit::note_denials() {
  if (stopping_ || !service_.serving() || noting_ || denials_.empty()) return;
  noting_ = true;
  denials_timer_ = bus_.after(kDenialsPeriod, [this] {
    service_.propose(denials_.take(), [this](const Result<Outcome>& outcome) {
      noting_ = false;
      if (!outcome) return command_failed("NoteDenials", outcome.error());
      note_denials();
    });
  });
}

void Audit::note(std::string topic, std::string user, std::string source, std::string what) {
  denials_.add(std::move(topic), std::move(user), std::move(source), std::move(what));
  note_denials();
}

void Audit::reset() {
  cancel_timer();
  denials_timer_ = 0;
  denials_ = Denials();
  noting_ = false;
}

}  // namespace dfs::lock
