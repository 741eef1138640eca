#include "actors/accounts/account_part.h"

#include "actors/accounts/machine/operations.h"
#include "messages/doors/relayed.h"
#include "messages/pod_users.h"

namespace dfs::lock {

AccountPart::AccountPart(const AccountContext& context)
    : service_(context.service),
      bus_(context.bus),
      replica_(context.replica),
      table_(context.table),
      settings_(context.settings),
      scope_(context.scope),
      stopping_(context.stopping) {}

Result<void> AccountPart::check_people_level() const {
  if (replica_.level() >= kServersLevel) return {};
  return {Code::unsupported,
          "some heads run an earlier version, which cannot do that; upgrade all heads first"};
}

bool AccountPart::is_used_by_pods() const {
  // Older heads would give a local user the next low number.
  if (replica_.level() < kFencingLevel) return false;
  const auto driver = Rows(table_).get<UserRow>(keys::user(kKubernetesUser));
  return driver && driver->has_value();
}

void AccountPart::command_failed(const char* name, const Error& error) const {
  if (stopping_) return;
  bus_.log(error.code == Code::busy ? Level::warn : Level::error,
           "the lock actor's command was not logged",
           {{"command", name}, {"error", error.describe()}});
}

std::string source_of(const Header& header) {
  const std::string client = header.client.empty() ? relayed_client(header.from) : header.client;
  return client.empty() ? peer_of(header) : client + " via " + peer_of(header);
}

std::string peer_of(const Header& header) {
  return header.source.empty() ? header.from : header.source;
}

}  // namespace dfs::lock
