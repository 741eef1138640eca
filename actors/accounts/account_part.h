// What each part of the accounts works with. A part gets other parts only through its constructor.
#pragma once

#include <string>

#include "actors/accounts/account_settings.h"
#include "actors/replica/service.h"
#include "broker/task.h"

namespace dfs::lock {

// All of it outlives the parts.
struct AccountContext {
  Service& service;
  Bus& bus;
  Replica& replica;
  Table& table;
  const AccountSettings& settings;
  TaskScope& scope;  // its flows end before any part does
  const bool& stopping;
};

class AccountPart {
 public:
  AccountPart(const AccountPart&) = delete;
  AccountPart& operator=(const AccountPart&) = delete;

 protected:
  explicit AccountPart(const AccountContext& context);
  ~AccountPart() = default;

  // `unsupported` until all heads know ids from outside, new names and imports.
  Result<void> check_people_level() const;
  // Whether pods use this cluster. New users then get far numbers, which no image has.
  bool is_used_by_pods() const;
  void command_failed(const char* name, const Error& error) const;

  Service& service_;
  Bus& bus_;
  Replica& replica_;
  Table& table_;
  const AccountSettings& settings_;
  TaskScope& scope_;
  const bool& stopping_;
};

// The machine that sent a request, as far as is known. No sender can choose it.
std::string peer_of(const Header& header);
// For the audit: the same, or "CLIENT via GATEWAY".
std::string source_of(const Header& header);

// Returns whether the request is one of Requests. Then `desk` gets it, or it is refused because it
// does not decode.
template <Message... Requests, class Handler>
bool serve_if_among(Service& service, Handler& desk, const Envelope& envelope) {
  if (((envelope.header.type != Requests::kType) && ...)) return false;
  const Result<void> understood = dispatch<Requests...>(desk, envelope);
  if (!understood) service.refuse(envelope, understood.error());
  return true;
}

}  // namespace dfs::lock
