#include "actors/accounts/outside/ldap_people.h"

#include <algorithm>
#include <set>

#include "messages/crypto/hashes.h"
#include "messages/encoding/hex.h"
#include "messages/reasons.h"
#include "messages/utf8.h"

namespace dfs::lock {

namespace {

// So many people do not all leave between two rounds.
constexpr size_t kWitnessesEnough = 5;
constexpr size_t kPlaceBytesMax = 512;
constexpr size_t kGuidBytes = 16;
constexpr const char* kNoAttributes = "1.1";

bool is_guid_attribute(const std::string& attribute) {
  return folded_name(attribute) == "objectguid";
}

// Active Directory stores the first three fields of a GUID with the lowest byte first.
std::string with_swapped_fields(std::string guid) {
  std::reverse(guid.begin(), guid.begin() + 4);
  std::swap(guid[4], guid[5]);
  std::swap(guid[6], guid[7]);
  return guid;
}

std::string guid_text(const std::string& bytes) {
  std::string text = to_hex(with_swapped_fields(bytes));
  for (const size_t at : {20, 16, 12, 8}) text.insert(at, 1, '-');
  return text;
}

// For a filter. It is empty if the text is no GUID.
std::string escaped_guid(std::string text) {
  std::erase(text, '-');
  const auto bytes = from_hex(text);
  if (!bytes || bytes->size() != kGuidBytes) return {};
  std::string escaped;
  for (const char byte : with_swapped_fields(*bytes))
    escaped += "\\" + to_hex(std::string(1, byte));
  return escaped;
}

std::string equality(const std::string& attribute, const std::string& value) {
  return ldap_filter("(" + attribute + "={user})", value, "");
}

// Of "20260131235959Z" and "20260131235959.0Z"; 0 for any other text.
int64_t generalized_ms(const std::string& text) {
  using namespace std::chrono;
  if (text.find_first_not_of("0123456789") != 14 || !text.ends_with('Z')) return 0;
  const auto field = [&](size_t at, size_t size) { return outside_number(text.substr(at, size)); };
  const year_month_day date{year(static_cast<int>(field(0, 4))), month(field(4, 2)),
                            day(field(6, 2))};
  if (!date.ok()) return 0;
  const auto time = sys_days(date).time_since_epoch() + hours(field(8, 2)) + minutes(field(10, 2)) +
                    seconds(field(12, 2));
  return time / milliseconds(1);
}

// As Active Directory, 389 Directory Server and OpenLDAP say it. A lock after wrong passwords does
// not count, because a stranger can cause it.
bool is_disabled(const LdapEntry& entry) {
  constexpr uint32_t kAccountDisabled = 2;
  const uint32_t flags = outside_number(entry.first("userAccountControl"));
  const bool has_flags = flags != kNobodyUid && flags != kBadNumber;
  return (has_flags && (flags & kAccountDisabled) != 0) ||
         folded_name(entry.first("nsAccountLock")) == "true" ||
         entry.first("pwdAccountLockedTime") == "000001010000Z";
}

Person missing_person(const Sought& user) {
  Person person{user.name, user.subject};
  person.left = true;
  return person;
}

}  // namespace

Vouched LdapPeople::log_in(const std::string& user, const std::string& password) {
  const Error wrong = outside_refusal(reason::kPassword, "wrong password");
  const Result<Entries> found = search_people(ldap_filter(settings_.user_filter, user, ""));
  if (!found && found.code() != Code::too_large)
    return Error{Code::unavailable, found.error().text};
  if (!found || found->size() != 1 || found->front().dn.empty()) return wrong;
  const LdapEntry& entry = found->front();
  // The groups come first, because the user may lack the right to read them.
  DFS_VALUE(Person person, person_of(entry, user));
  DFS_VALUE(const PasswordVerdict verdict, connection_.try_password(entry.dn, password));
  if (verdict == PasswordVerdict::wrong) return wrong;
  if (verdict == PasswordVerdict::right) return person;
  return outside_refusal(reason::kIdentity,
                         "the directory takes this password only for its change; change it there, "
                         "and log in again");
}

Result<Person> LdapPeople::look_up(const Sought& user, const std::vector<Sought>& witnesses) {
  DFS_VALUE(Person person, find(user));
  if (!person.left || user.left) return person;
  // The directory may empty or fill at any time. So it must deny the user before and after it has
  // shown the witnesses.
  if (!seems_empty_) {
    DFS_VALUE(const bool shows, shows_people(witnesses));
    if (shows) return find(user);
    seems_empty_ = true;
  }
  return Error{Code::not_found,
               "the directory shows neither this user nor the others; an administrator must check "
               "the directory and the settings of the heads"};
}

Result<LdapPeople::Entries> LdapPeople::search_people(const std::string& filter) {
  std::vector<std::string> attributes = group_attributes();
  attributes.insert(attributes.end(),
                    {settings_.name_attribute, "createTimestamp", "whenCreated",
                     "userAccountControl", "nsAccountLock", "pwdAccountLockedTime"});
  if (!settings_.uid_attribute.empty()) attributes.push_back(settings_.uid_attribute);
  return connection_.search(
      {settings_.user_base, filter, attributes, 2, "the search in ldap-user-base"});
}

// Its errors are never `not_found`.
Result<Person> LdapPeople::find(const Sought& user) {
  connection_.restart_clock();
  const bool by_name = user.subject.empty();
  const Result<Entries> found = search_people(
      by_name ? equality(settings_.name_attribute, user.name) : filter_of_id(user.subject));
  if (found.code() == Code::unavailable) return found.error();
  if (!found) return Error{Code::denied, found.error().text};
  if (found->empty()) return missing_person(user);
  const LdapEntry& entry = found->front();
  if (found->size() > 1 || (!by_name && id_in(entry) != user.subject) ||
      entry.all(settings_.name_attribute).empty()) {
    return Error{Code::denied, "the directory does not show which entry the user is"};
  }
  DFS_VALUE(const bool fits, fits_user_filter(entry));
  DFS_VALUE(Person person, person_of(entry, user.name));
  person.left |= !fits;
  return person;
}

std::string LdapPeople::filter_for_any_name() const {
  std::string any = settings_.user_filter;
  constexpr std::string_view kUser = "{user}";
  for (size_t at = any.find(kUser); at != any.npos; at = any.find(kUser)) {
    any.replace(at, kUser.size(), "*");
  }
  return ldap_filter(any, "", "");
}

Result<bool> LdapPeople::finds_anybody() {
  std::string any = filter_for_any_name();
  if (!connection_.takes_filter(any)) any = "(" + settings_.name_attribute + "=*)";
  const Result<Entries> found = connection_.search(
      {settings_.user_base, any, {kNoAttributes}, 1, "the search in ldap-user-base"});
  if (found) return !found->empty();
  if (found.code() == Code::too_large) return true;
  return found.error();
}

// Whether ldap-user-filter finds the entry by any name. It may seek another attribute than the
// name, so a '*' stands for that. A filter that takes no '*' cannot speak against the entry.
Result<bool> LdapPeople::fits_user_filter(const LdapEntry& entry) {
  std::string any = filter_for_any_name();
  if (!connection_.takes_filter(any)) return true;
  for (const std::string& name : entry.all(settings_.name_attribute)) {
    any += ldap_filter(settings_.user_filter, name, "");
  }
  const Result<Entries> found = connection_.search(
      {entry.dn, "(|" + any + ")", {kNoAttributes}, 1, "the search in ldap-user-base", false});
  if (found) return !found->empty();
  return found.code() == Code::unavailable ? found.error()
                                           : Error{Code::denied, found.error().text};
}

// An empty replica, new ids for all, or an account that has lost its rights: each looks as if all
// people had left. The fewer witnesses there are, the less is enough to rule that out.
Result<bool> LdapPeople::shows_people(const std::vector<Sought>& witnesses) {
  for (const Sought& witness : witnesses) {
    const Result<Person> person = find(witness);
    if (person.code() == Code::unavailable) return person.error();
    if (person && !person->left) return true;
  }
  if (witnesses.size() >= kWitnessesEnough) return false;
  std::string filter = "(|";
  for (const std::string& attribute : settings_.id_attributes) filter += "(" + attribute + "=*)";
  filter += ")";
  if (witnesses.size() > 1) filter = "(&" + filter + "(" + settings_.name_attribute + "=*))";
  const Result<Entries> any = connection_.search(
      {settings_.user_base, filter, {kNoAttributes}, 1, "the search in ldap-user-base"});
  if (any.code() == Code::unavailable) return any.error();
  return any ? !any->empty() : any.code() == Code::too_large;
}

Result<Person> LdapPeople::person_of(const LdapEntry& entry, const std::string& typed) {
  Person person{{}, id_in(entry)};
  person.dn = entry.dn;
  person.names = entry.all(settings_.name_attribute);
  std::ranges::sort(person.names);
  // Another value may be an alias that several people share.
  const auto own = std::ranges::find(person.names, folded_name(typed), folded_name);
  if (!person.names.empty()) person.name = own == person.names.end() ? person.names.front() : *own;
  person.made_ms = std::max(generalized_ms(entry.first("createTimestamp")),
                            generalized_ms(entry.first("whenCreated")));
  person.uid = outside_number(entry.first(settings_.uid_attribute));
  person.gid = outside_number(entry.first(settings_.gid_attribute));
  if (person.name.empty()) {
    person.lack = "your entry in the directory has no " + settings_.name_attribute;
  } else if (person.subject.empty()) {
    person.lack = "the directory shows the heads no id of your entry (ldap-id-attribute)";
  }
  const Result<void> grouped = add_groups(person, entry);
  if (grouped.code() == Code::unavailable) return grouped.error();
  if (!grouped) {
    person.groups.clear();
    person.knows_groups = person.admin = person.left = false;
    person.remark = "the directory does not tell all groups: " + grouped.error().text;
    if (!settings_.user_group.empty()) person.lack = person.remark;
  }
  if (is_disabled(entry)) {
    person.left = true;
    person.remark = "your account in the directory is disabled";
  }
  return person;
}

Result<void> LdapPeople::add_groups(Person& person, const LdapEntry& entry) {
  if (person.names.empty()) return {Code::denied, "the entry has no name"};
  const auto admins = parse_ldap_name(settings_.admin_group);
  const auto users = parse_ldap_name(settings_.user_group);
  DFS_VALUE(Entries waiting, groups_of(entry, person.names.front()));
  std::set<std::string> seen;
  for (size_t at = 0; at < waiting.size(); ++at) {
    const LdapEntry group = waiting[at];
    const auto name = parse_ldap_name(group.dn);
    if (!name || !seen.insert(name->normal).second) continue;
    if (seen.size() > size_t{kLdapItemsMax}) return {Code::too_large, "there are more than 5000"};
    person.groups.push_back(group_in(group, *name));
    if (!settings_.nested_groups) continue;
    if (!parents_.contains(group.dn)) {
      // No user has a DN as the name, so memberUid finds nothing for a group.
      DFS_VALUE(Entries parents, groups_of(group, group.dn));
      parents_.emplace(group.dn, std::move(parents));
    }
    const Entries& parents = parents_.at(group.dn);
    waiting.insert(waiting.end(), parents.begin(), parents.end());
  }
  person.admin = admins && seen.contains(admins->normal);
  person.left = users && !person.admin && !seen.contains(users->normal);
  if (person.left) person.remark = "only members of the group " + users->first + " may log in here";
  return add_first_group(person);
}

// A posixGroup does not list the people whose gidNumber it is.
Result<void> LdapPeople::add_first_group(Person& person) {
  if (settings_.group_base.empty() || person.gid == kNobodyUid || person.gid == kBadNumber ||
      std::ranges::contains(person.groups, person.gid, &OutsideGroup::gid)) {
    return {};
  }
  const std::string filter = "(&(objectClass=posixGroup)" +
                             equality(settings_.gid_attribute, std::to_string(person.gid)) + ")";
  const Result<Entries> found = connection_.search(
      {settings_.group_base, filter, group_attributes(), 1, "the search in ldap-group-base"});
  if (!found && found.code() != Code::too_large) return found.error();
  if (!found || found->size() != 1) return {};
  if (const auto name = parse_ldap_name(found->front().dn)) {
    person.groups.push_back(group_in(found->front(), *name));
    person.groups.back().by_number = true;
  }
  return {};
}

Result<LdapPeople::Entries> LdapPeople::groups_of(const LdapEntry& member,
                                                  const std::string& name) {
  if (!settings_.group_base.empty()) {
    return connection_.search({settings_.group_base,
                               ldap_filter(settings_.group_filter, name, member.dn),
                               group_attributes(), kLdapItemsMax, "the search in ldap-group-base"});
  }
  if (!member.whole) return Error{Code::too_large, "it gives only a range of memberOf"};
  Entries groups;
  for (const std::string& dn : member.all("memberOf")) {
    DFS_VALUE(LdapEntry group, group_at(dn));
    groups.push_back(std::move(group));
  }
  return groups;
}

// A group that the heads may not read has only its DN.
Result<LdapEntry> LdapPeople::group_at(const std::string& dn) {
  if (const auto known = groups_.find(dn); known != groups_.end()) return known->second;
  if (!parse_ldap_name(dn)) return LdapEntry{dn};
  const Result<Entries> found = connection_.search(
      {dn, "(objectClass=*)", group_attributes(), 1, "the search of a group", false});
  if (!found && found.code() != Code::not_found) return found.error();
  return groups_[dn] = found && !found->empty() ? found->front() : LdapEntry{dn};
}

OutsideGroup LdapPeople::group_in(const LdapEntry& entry, const LdapName& name) const {
  const std::string place = name.normal.size() <= kPlaceBytesMax
                                ? name.normal
                                : to_hex(hash_bytes(HashKind::sha256, name.normal));
  return {name.first, id_in(entry), place_id(place),
          outside_number(entry.first(settings_.gid_attribute))};
}

std::vector<std::string> LdapPeople::group_attributes() const {
  std::vector<std::string> attributes = settings_.id_attributes;
  if (!settings_.gid_attribute.empty()) attributes.push_back(settings_.gid_attribute);
  if (settings_.group_base.empty()) attributes.emplace_back("memberOf");
  return attributes;
}

std::string LdapPeople::id_in(const LdapEntry& entry) const {
  for (const std::string& attribute : settings_.id_attributes) {
    const std::string value = entry.first(attribute);
    if (is_guid_attribute(attribute) && value.size() == kGuidBytes) {
      return entry_id(guid_text(value));
    }
    if (!value.empty() && value.size() <= kNameBytesMax && is_utf8(value)) return entry_id(value);
  }
  return {};
}

std::string LdapPeople::filter_of_id(const std::string& id) const {
  const std::string value = value_of_id(id);
  std::string filter = "(|";
  for (const std::string& attribute : settings_.id_attributes) {
    const std::string guid = is_guid_attribute(attribute) ? escaped_guid(value) : "";
    filter += guid.empty() ? equality(attribute, value) : "(" + attribute + "=" + guid + ")";
  }
  return filter + ")";
}

}  // namespace dfs::lock
