#include "messages/users.h"

#include <algorithm>

#include "messages/utf8.h"

namespace dfs {

namespace {

constexpr int64_t kTokenMsMax = 366 * 24 * 3600 * int64_t{1000};

bool is_letter(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
}
bool is_digit(char c) {
  return c >= '0' && c <= '9';
}

bool is_made_of(std::string_view text, std::string_view marks) {
  return !text.empty() && std::ranges::all_of(text, [&](char c) {
    return is_letter(c) || is_digit(c) || marks.find(c) != marks.npos;
  });
}

const char* bad_mail_address(std::string_view name) {
  const size_t at = name.find('@');
  const bool good = is_made_of(name.substr(0, 1), "_") && is_made_of(name.substr(0, at), "-_.+'") &&
                    is_made_of(name.substr(at + 1), "-.");
  return good ? nullptr : "the name has '@', but is no e-mail address such as ada@example.org";
}

// Controls, spaces, punctuation, marks of direction and the like. They could fake another name.
bool is_sign(std::string_view character) {
  constexpr std::pair<std::string_view, std::string_view> kSigns[] = {
      {"\xc2\x80", "\u00bf"}, {"\u034f", "\u034f"},        {"\u061c", "\u061c"},
      {"\u115f", "\u1160"},   {"\u1680", "\u1680"},        {"\u180b", "\u180f"},
      {"\u2000", "\u2bff"},   {"\u3000", "\u3003"},        {"\u3164", "\u3164"},
      {"\ue000", "\uf8ff"},   {"\ufe00", "\ufe6f"},        {"\ufeff", "\uff65"},
      {"\uffa0", "\uffff"},   {"\U000e0000", "\U0010ffff"}};
  return std::ranges::any_of(kSigns, [&](const auto& range) {
    return character >= range.first && character <= range.second;
  });
}

// `name` with an 'a' in the place of each letter beyond ASCII. Other bytes stay.
std::string with_plain_letters(std::string_view name) {
  std::string plain;
  while (!name.empty()) {
    const size_t length = std::max<size_t>(utf8_length(name, 0), 1);
    plain += length > 1 && !is_sign(name.substr(0, length)) ? 'a' : name.front();
    name.remove_prefix(length);
  }
  return plain;
}

const char* bad_log_in(const std::string& user, const std::string& password) {
  if (const char* why = bad_any_user(user)) return why;
  return password.size() > kPasswordBytesMax ? "the password is longer than 1024 bytes" : nullptr;
}

const char* bad_new_user(const std::string& user, const std::string& password) {
  if (const char* why = bad_user(user)) return why;
  return bad_password(password);
}

}  // namespace

const char* bad_user(const std::string& name) {
  if (name.empty()) return "the name is empty";
  if (name.size() > kUserBytesMax) return "the name is longer than 64 bytes";
  if (is_mail_address(name)) return bad_mail_address(name);
  if (!is_letter(name[0]) && name[0] != '_') return "the name does not begin with a letter or '_'";
  const bool good = is_made_of(name, "-_.");
  return good ? nullptr : "the name has other characters than letters, digits, '-', '_' and '.'";
}

const char* bad_any_user(const std::string& name) {
  const char* const why = bad_user(name);
  if (why == nullptr || name.empty() || name.size() > kUserBytesMax) return why;
  std::string plain = with_plain_letters(name);
  if (is_digit(plain.front())) plain.front() = 'a';
  return bad_user(plain);
}

const char* bad_source(const std::string& source, const std::string& id) {
  if (source.empty()) return id.empty() ? nullptr : "an id needs a source";
  if (source != kLdapSource && source != kOidcSource) return "the source is not ldap or oidc";
  return id.size() > kNameBytesMax ? "the id is longer than 255 bytes" : nullptr;
}

std::string folded_name(std::string name) {
  for (char& c : name) {
    if (c >= 'A' && c <= 'Z') c = static_cast<char>(c - 'A' + 'a');
  }
  return name;
}

std::string normal_user(std::string name) {
  return is_mail_address(name) ? folded_name(std::move(name)) : name;
}

const char* bad_password(const std::string& password) {
  if (password.size() < kPasswordBytesMin) return "the password is shorter than 8 bytes";
  if (password.size() > kPasswordBytesMax) return "the password is longer than 1024 bytes";
  return nullptr;
}

const char* SignUp::invalid() const {
  return bad_new_user(user, password.bytes);
}

// A password that could not have been set is a wrong one, and is told so like any other.
const char* LogIn::invalid() const {
  if (code.size() > kFactorCodeBytesMax) return "the code is longer than 64 bytes";
  return bad_log_in(user, password.bytes);
}

const char* ChangePassword::invalid() const {
  if (code.size() > kFactorCodeBytesMax) return "the code is longer than 64 bytes";
  if (old_password.bytes.size() > kPasswordBytesMax) {
    return "the old password is longer than 1024 bytes";
  }
  return bad_password(new_password.bytes);
}

const char* AddUser::invalid() const {
  if (const char* why = bad_source(source, id)) return why;
  if (!source.empty()) {
    if (!password.bytes.empty()) return "an outside user has no password here";
    return role == Role::user ? bad_any_user(user) : "an outside user has the role from there";
  }
  if (const char* why = bad_new_user(user, password.bytes)) return why;
  if (role != Role::user && role != Role::admin) return "the role is not known";
  return nullptr;
}

const char* ResetPassword::invalid() const {
  return bad_new_user(user, password.bytes);
}

const char* ChangeUser::invalid() const {
  if (const char* why = bad_any_user(user)) return why;
  if (const char* why = bad_source(source, id)) return why;
  if (set_role && role != Role::user && role != Role::admin) return "the role is not known";
  if (groups.size() > kGroupsOfUserMax) return "more than 64 groups";
  const bool edits = set_role || set_locked || set_groups || !password.bytes.empty();
  const int kinds = (edits ? 1 : 0) + (new_name.empty() ? 0 : 1) + (source.empty() ? 0 : 1);
  if (kinds == 0) return "nothing is to be changed";
  if (kinds > 1) return "a new name or a new source comes without other changes";
  if (!new_name.empty()) return bad_any_user(new_name);
  return password.bytes.empty() ? nullptr : bad_password(password.bytes);
}

const char* AddServiceToken::invalid() const {
  if (others > ForOthers::not_root) return "others is not known";
  if (!user.empty()) {
    if (const char* why = bad_any_user(user)) return why;
  }
  if (label.size() > kNameBytesMax) return "the label is longer than 255 bytes";
  if (lasts_ms <= 0 || (lasts_ms > kTokenMsMax && lasts_ms != kNoEndMs)) {
    return "it lasts no time, or more than a year";
  }
  if (below.empty()) return nullptr;
  if (below.size() > kTicketPathBytesMax) return "the path is longer than 256 bytes";
  return bad_path(below);
}

}  // namespace dfs
