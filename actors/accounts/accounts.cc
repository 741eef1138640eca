#include "actors/accounts/accounts.h"

namespace dfs::lock {

Accounts::Accounts(Service& service, Bus& bus, Replica& replica, Table& table,
                   const AccountSettings& settings, const MonitorFacts& host, const bool& stopping,
                   const Hooks& hooks)
    : context_{service, bus, replica, table, settings, scope_, stopping},
      audit_(context_),
      tickets_(context_, audit_),
      passwords_(context_, limits_, audit_),
      granter_(context_),
      founder_(context_, host, passwords_, hooks.has_taken_over, hooks.serve),
      tidier_(context_, hooks.last_number),
      follower_(context_, host),
      outside_(context_, host, limits_, audit_, passwords_, granter_, follower_),
      users_(context_, limits_, tickets_, passwords_, granter_),
      resets_(context_, limits_, audit_, passwords_),
      groups_(context_, tickets_),
      exports_(context_, tickets_),
      sessions_(context_, audit_, tickets_, passwords_, granter_, follower_, outside_),
      access_keys_(context_, host, audit_, tickets_, granter_, follower_),
      roles_(context_, audit_, access_keys_),
      shares_(context_, host, tickets_, passwords_, granter_, follower_),
      own_roles_(context_),
      factors_(context_, tickets_, passwords_, granter_) {}

void Accounts::lead() {
  forget_reign();
  founder_.begin();
}

void Accounts::begin_upkeep() {
  tidier_.tidy();
  own_roles_.note();
  follow_directory();
}

void Accounts::follow_directory() {
  if (context_.settings.outside.directory) follower_.follow_directory_after(Duration::zero());
}

void Accounts::follow() {
  forget_reign();
  founder_.end_founding();
}

void Accounts::forget_reign() {
  limits_ = LogInLimits();
  tickets_.reset();
  audit_.reset();
  founder_.reset();
  tidier_.reset();
  follower_.reset();
  own_roles_.reset();
}

void Accounts::stop() {
  tickets_.cancel_timer();
  audit_.cancel_timer();
  founder_.cancel_timer();
  tidier_.cancel_timer();
  follower_.cancel_timer();
  scope_.clear();
}

bool Accounts::receive(const Envelope& envelope) {
  if (repetitions_.receive(envelope)) return true;
  return sessions_.receive(envelope) || access_keys_.receive(envelope) ||
         shares_.receive(envelope) || users_.receive(envelope) || groups_.receive(envelope) ||
         tickets_.receive(envelope) || outside_.receive(envelope) || exports_.receive(envelope) ||
         resets_.receive(envelope) || own_roles_.holds_back(envelope) || roles_.receive(envelope) ||
         prolongs_.receive(envelope) || factors_.receive(envelope) || policies_.receive(envelope) ||
         serve_if_among<NoteCertificate>(context_.service, *this, envelope);
}

void Accounts::on(const Envelope& envelope, const NoteCertificate& request) {
  endings_.note_certificate(peer_of(envelope.header), request, context_.bus.now());
  context_.service.answer_with(envelope, Result<CertificateNoted>(CertificateNoted()));
}

Result<std::vector<Ending>> Accounts::endings() {
  Rows rows(context_.table);
  return endings_.soon(rows, context_.replica.time_ms(), context_.settings.ticket_ms(),
                       context_.bus.now());
}

}  // namespace dfs::lock
