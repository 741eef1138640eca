// Reads people and their groups over one connection.
#pragma once

#include <map>

#include "actors/accounts/outside/ldap_connection.h"

namespace dfs::lock {

// `unavailable` means that the connection is of no further use.
class LdapPeople {
 public:
  // Both must outlive it.
  LdapPeople(const LdapSettings& settings, LdapConnection& connection)
      : settings_(settings), connection_(connection) {}

  // Afterwards the connection acts as that person.
  Vouched log_in(const std::string& user, const std::string& password);
  // Gives one element of Findings.
  Result<Person> look_up(const Sought& user, const std::vector<Sought>& witnesses);
  // Whether ldap-user-filter finds anybody.
  Result<bool> finds_anybody();

 private:
  using Entries = std::vector<LdapEntry>;

  Result<Entries> search_people(const std::string& filter);
  Result<Person> find(const Sought& user);
  std::string filter_for_any_name() const;
  Result<bool> fits_user_filter(const LdapEntry& entry);
  Result<bool> shows_people(const std::vector<Sought>& witnesses);
  Result<Person> person_of(const LdapEntry& entry, const std::string& typed);

  Result<void> add_groups(Person& person, const LdapEntry& entry);
  Result<void> add_first_group(Person& person);
  // The groups that have `member` itself. `name` takes the place of {user}.
  Result<Entries> groups_of(const LdapEntry& member, const std::string& name);
  Result<LdapEntry> group_at(const std::string& dn);
  OutsideGroup group_in(const LdapEntry& entry, const LdapName& name) const;
  std::vector<std::string> group_attributes() const;

  std::string id_in(const LdapEntry& entry) const;
  std::string filter_of_id(const std::string& id) const;

  const LdapSettings& settings_;
  LdapConnection& connection_;
  std::map<std::string, Entries> parents_;   // of groups, by DN
  std::map<std::string, LdapEntry> groups_;  // likewise
  bool seems_empty_ = false;
};

}  // namespace dfs::lock
