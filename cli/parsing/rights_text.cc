#include "cli/parsing/rights_text.h"

#include <algorithm>
#include <charconv>

#include "messages/teams/groups.h"

namespace dfs::cli {

namespace {

Error misused(std::string text) {
  return Error{Code::usage, std::move(text)};
}

// Takes the bytes up to `end` off the front, and `end` itself.
std::string_view take_until(std::string_view& text, char end) {
  const size_t at = std::min(text.find(end), text.size());
  const std::string_view word = text.substr(0, at);
  text.remove_prefix(std::min(at + 1, text.size()));
  return word;
}

constexpr uint32_t kSetUid = 04000;
constexpr uint32_t kSetGid = 02000;
constexpr uint32_t kSticky = 01000;

constexpr const char* kNoOwner = "no owner is named; write USER, USER:GROUP, USER: or :GROUP";

// `text` is no number. Only the name of an outside user or an e-mail address begins with a digit.
Result<UserName> find_user(std::string_view text, const FindOwner& find) {
  const std::string name(text);
  const Error neither = misused("'" + name + "' is neither a user nor a number");
  if (name.empty() || name[0] == '-') return neither;
  Result<UserName> found = find.user(name);
  const bool odd = name[0] >= '0' && name[0] <= '9' && !is_mail_address(name);
  if (odd && !found && !is_retryable(found.code())) return neither;
  return found;
}

Result<uint32_t> parse_user(std::string_view text, const FindOwner& find) {
  auto number = parse_id(text);
  if (number) return find.meant ? find.meant(std::string(text), *number) : number;
  const auto found = find_user(text, find);
  if (!found) return found.error();
  return found->uid;
}

struct Who {
  bool user = false, group = false, others = false;
  uint32_t spread(uint32_t rights) const {
    return (user ? rights << 6 : 0) | (group ? rights << 3 : 0) | (others ? rights : 0);
  }
  uint32_t special() const {
    return (user ? kSetUid : 0) | (group ? kSetGid : 0) | (others ? kSticky : 0);
  }
};

Error no_mode(std::string_view clause) {
  return misused("'" + std::string(clause) +
                 "' is no change of a mode; write 640, u+rw, go-w or a=rX");
}

// What the letters behind "+", "-" or "=" say.
struct Change {
  uint32_t rights = 0;  // of each that is meant
  uint32_t special = 0;
};
// Takes them off the front of `text`. As in chmod(1) a single u, g or o means what those have now.
Change take_change(std::string_view& text, Who who, bool runs, uint32_t mode) {
  Change change;
  const size_t copied =
      text.empty() ? std::string_view::npos : std::string_view("ogu").find(text[0]);
  if (copied != std::string_view::npos) {
    text.remove_prefix(1);
    change.rights = mode >> (3 * copied) & 7;
    return change;
  }
  for (; !text.empty(); text.remove_prefix(1)) {
    const char letter = text[0];
    if (letter == 'r') change.rights |= 4;
    if (letter == 'w') change.rights |= 2;
    if (letter == 'x' || (letter == 'X' && runs)) change.rights |= 1;
    if (letter == 's') change.special |= who.special() & (kSetUid | kSetGid);
    if (letter == 't') change.special |= who.special() & kSticky;
    if (std::string_view("rwxXst").find(letter) == std::string_view::npos) break;
  }
  return change;
}

// What a new mode of a directory leaves as it is, unless it names them.
uint32_t kept_bits(FileType type) {
  return type == FileType::directory ? kSetUid | kSetGid : 0;
}

// "u+rwx", "=", "u+r-w": one clause of a symbolic mode.
Result<uint32_t> apply_clause(std::string_view clause, FileType type, uint32_t mode,
                              uint32_t umask) {
  Who who;
  const size_t end = std::min(clause.find_first_not_of("ugoa"), clause.size());
  for (const char letter : clause.substr(0, end)) {
    who.user = who.user || letter == 'u' || letter == 'a';
    who.group = who.group || letter == 'g' || letter == 'a';
    who.others = who.others || letter == 'o' || letter == 'a';
  }
  if (end == 0) who = {true, true, true};
  // "+w" gives what a new file would have; "a+w" gives it to all.
  const uint32_t given = end == 0 ? ~umask : ~0u;
  std::string_view rest = clause.substr(end);
  if (rest.empty()) return no_mode(clause);
  while (!rest.empty()) {
    const bool runs = type == FileType::directory || (mode & 0111) != 0;
    const char operation = rest[0];
    if (std::string_view("+-=").find(operation) == std::string_view::npos) return no_mode(clause);
    rest.remove_prefix(1);
    const Change change = take_change(rest, who, runs, mode);
    const uint32_t bits = who.spread(change.rights) | change.special;
    if (operation == '=') mode &= ~(who.spread(7) | (who.special() & ~kept_bits(type)));
    mode = operation == '-' ? mode & ~bits : mode | (bits & given);
  }
  return mode;
}

Result<AclTag> parse_tag(std::string_view word, bool named) {
  if (word == "u" || word == "user") return named ? AclTag::user : AclTag::owner;
  if (word == "g" || word == "group") return named ? AclTag::group : AclTag::owning_group;
  if ((word == "m" || word == "mask") && !named) return AclTag::mask;
  if ((word == "o" || word == "other") && !named) return AclTag::others;
  return misused("'" + std::string(word) + "' is not one of user, group, mask, other");
}

// `runs`: what X means.
Result<uint32_t> parse_rights(std::string_view text, bool runs) {
  uint32_t rights = 0;
  for (const char letter : text) {
    if (letter == 'X') {
      rights |= runs ? 1 : 0;
      continue;
    }
    const size_t at = std::string_view("xwr-").find(letter);
    if (at == std::string_view::npos) {
      return misused("'" + std::string(text) + "' are no rights; write rwx, r-x or ---");
    }
    if (letter != '-') rights |= 1u << at;
  }
  return rights;
}

// With `rights` they must be there, else they need not.
Result<AclEntry> parse_entry(std::string_view text, const FindOwner& find, bool runs,
                             bool with_rights) {
  const std::string whole(text);
  const std::string_view word = take_until(text, ':');
  const bool single =
      (word.starts_with("m") || word.starts_with("o")) && text.find(':') == std::string_view::npos;
  const std::string_view name = single ? std::string_view() : take_until(text, ':');
  auto tag = parse_tag(word, !name.empty());
  if (!tag) return tag.error();
  AclEntry entry{*tag, 0, 0};
  if (!name.empty()) {
    auto id = entry.tag == AclTag::user ? parse_user(name, find) : parse_group(name, find);
    if (!id) return id.error();
    entry.id = *id;
  }
  if (!with_rights) return entry;
  if (text.empty()) return misused("'" + whole + "' names no rights; write user:ada:rwx");
  auto rights = parse_rights(text, runs);
  if (!rights) return rights.error();
  entry.rights = *rights;
  return entry;
}

void add_mask(std::vector<AclEntry>& acl) {
  uint32_t together = 0;
  bool named = false;
  for (const AclEntry& entry : acl) {
    if (entry.tag == AclTag::mask) return;
    named = named || entry.tag == AclTag::user || entry.tag == AclTag::group;
    const bool of_class = entry.tag != AclTag::owner && entry.tag != AclTag::others;
    if (of_class) together |= entry.rights;
  }
  if (named) acl.push_back({AclTag::mask, 0, together});
}

Result<AccessLists> parse_entries(std::string_view text, const FindOwner& find, bool runs,
                                  bool with_rights) {
  AccessLists lists;
  while (!text.empty()) {
    std::string_view word = take_until(text, ',');
    bool standard = false;
    for (const std::string_view prefix : {"default:", "d:"}) {
      if (!word.starts_with(prefix)) continue;
      word.remove_prefix(prefix.size());
      standard = true;
      break;
    }
    auto entry = parse_entry(word, find, runs, with_rights);
    if (!entry) return entry.error();
    (standard ? lists.standard : lists.access).push_back(*entry);
    (standard ? lists.set_default : lists.set_access) = true;
  }
  if (!lists.set_access && !lists.set_default) {
    return misused("no entries; write u:ada:r-x");
  }
  return lists;
}

}  // namespace

Result<uint32_t> changed_mode(std::string_view text, FileType type, uint32_t mode, uint32_t umask) {
  if (text.empty()) return misused("an empty mode; write 640, u+rw, go-w or a=rX");
  if (text.find_first_not_of("01234567") == std::string_view::npos) {
    uint32_t bits = 0;
    std::from_chars(text.data(), text.data() + text.size(), bits, 8);
    if (text.size() > 5 || bits > 07777) return misused("a mode is 0 to 7777, in octal digits");
    return text.size() == 5 ? bits : bits | (mode & kept_bits(type));
  }
  while (!text.empty()) {
    auto next = apply_clause(take_until(text, ','), type, mode, umask);
    if (!next) return next;
    mode = *next;
  }
  return mode;
}

Result<uint32_t> parse_id(std::string_view text) {
  uint32_t id = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), id);
  if (error == std::errc() && end == text.data() + text.size()) return id;
  return misused("'" + std::string(text) + "' is no number of a user or group");
}

Result<Owners> parse_owners(std::string_view text, const FindOwner& find) {
  Owners owners;
  const bool two = text.find(':') != std::string_view::npos;
  const std::string_view user = take_until(text, ':');
  if (text.find(':') != std::string_view::npos) return misused(kNoOwner);
  bool own_group = false;
  if (!user.empty()) {
    owners.user = true;
    if (parse_id(user)) {
      DFS_VALUE(owners.uid, parse_user(user, find));
    } else {
      const auto found = find_user(user, find);
      if (!found) return found.error();
      owners.uid = found->uid;
      own_group = two && text.empty();
      owners.gid = found->gid;
    }
  }
  if (own_group) {
    owners.group = true;
  } else if (two) {
    const auto gid = parse_group(text, find);
    if (!gid) return gid.error();
    owners.group = true;
    owners.gid = *gid;
  }
  if (!owners.user && !owners.group) return misused(kNoOwner);
  return owners;
}

Result<uint32_t> parse_group(std::string_view text, const FindOwner& find) {
  auto number = parse_id(text);
  if (number) return number;
  const std::string name(text);
  if (bad_group(name) != nullptr) return misused("'" + name + "' is neither a group nor a number");
  return find.group(name);
}

Result<AccessLists> parse_access_entries(std::string_view text, const FindOwner& find, bool runs) {
  return parse_entries(text, find, runs, true);
}

Result<AccessLists> parse_entry_names(std::string_view text, const FindOwner& find) {
  auto names = parse_entries(text, find, false, false);
  if (!names) return names;
  for (const std::vector<AclEntry>* entries : {&names->access, &names->standard}) {
    for (const AclEntry& entry : *entries) {
      const bool removable = entry.tag == AclTag::user || entry.tag == AclTag::group;
      if (!removable) {
        return misused(
            "'" + std::string(text) +
            "' has an entry that every list needs; name users and groups, such as u:ada");
      }
    }
  }
  return names;
}

Result<AccessLists> parse_access_lists(std::string_view text, const FindOwner& find, bool runs) {
  if (text == "none") return AccessLists{true, {}, true, {}};
  auto lists = parse_access_entries(text, find, runs);
  if (!lists) return lists;
  for (std::vector<AclEntry>* acl : {&lists->access, &lists->standard}) {
    add_mask(*acl);
    if (const char* why = bad_acl(*acl)) {
      return misused(std::string(why) + "; write u::rwx,u:ada:r-x,g::r-x,o::---, or add entries");
    }
  }
  return lists;
}

std::vector<AclEntry> with_entries(std::vector<AclEntry> acl,
                                   const std::vector<AclEntry>& entries) {
  std::erase_if(acl, [](const AclEntry& entry) { return entry.tag == AclTag::mask; });
  for (const AclEntry& entry : entries) {
    const auto same = std::find_if(acl.begin(), acl.end(), [&](const AclEntry& other) {
      return other.tag == entry.tag && other.id == entry.id;
    });
    if (same != acl.end()) {
      *same = entry;
    } else {
      acl.push_back(entry);
    }
  }
  add_mask(acl);
  return acl;
}

std::vector<AclEntry> without_entries(std::vector<AclEntry> acl,
                                      const std::vector<AclEntry>& entries) {
  std::erase_if(acl, [&](const AclEntry& entry) {
    return entry.tag == AclTag::mask ||
           std::any_of(entries.begin(), entries.end(), [&](const AclEntry& named) {
             return named.tag == entry.tag && named.id == entry.id;
           });
  });
  add_mask(acl);
  return acl;
}

std::string text_of(const AclEntry& entry, const std::string& name) {
  std::string text;
  switch (entry.tag) {
    case AclTag::owner:
    case AclTag::user:
      text = "user:";
      break;
    case AclTag::owning_group:
    case AclTag::group:
      text = "group:";
      break;
    case AclTag::mask:
      text = "mask:";
      break;
    case AclTag::others:
      text = "other:";
      break;
  }
  if (entry.tag == AclTag::user || entry.tag == AclTag::group) {
    text += name.empty() ? std::to_string(entry.id) : name;
  }
  text += ':';
  for (const char letter : {'r', 'w', 'x'}) {
    const uint32_t right = letter == 'r' ? 4 : letter == 'w' ? 2 : 1;
    text += (entry.rights & right) != 0 ? letter : '-';
  }
  return text;
}

std::vector<AclEntry> list_of_mode(uint32_t mode) {
  return {{AclTag::owner, 0, mode >> 6 & 7},
          {AclTag::owning_group, 0, mode >> 3 & 7},
          {AclTag::others, 0, mode & 7}};
}

}  // namespace dfs::cli
