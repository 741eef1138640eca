#include "actors/accounts/passwords/password_forms.h"

#include <unictype.h>
#include <uninorm.h>
#include <unistr.h>

#include <algorithm>
#include <cstdlib>
#include <memory>

namespace dfs::lock {

namespace {

const uint8_t* units_of(const std::string& text) {
  return reinterpret_cast<const uint8_t*>(text.data());
}

bool is_unicode(const std::string& text) {
  return u8_check(units_of(text), text.size()) == nullptr;
}

std::string with_plain_spaces(const std::string& text) {
  std::string plain;
  for (size_t at = 0; at < text.size();) {
    ucs4_t character = 0;
    const auto size =
        static_cast<size_t>(u8_mbtouc(&character, units_of(text) + at, text.size() - at));
    const bool space = uc_is_general_category_withtable(character, UC_CATEGORY_MASK_Zs);
    plain += space ? " " : text.substr(at, size);
    at += size;
  }
  return plain;
}

std::string in_form(uninorm_t form, const std::string& text) {
  size_t size = 0;
  const std::unique_ptr<uint8_t, decltype(&std::free)> made(
      u8_normalize(form, units_of(text), text.size(), nullptr, &size), &std::free);
  return made ? std::string(reinterpret_cast<const char*>(made.get()), size) : text;
}

}  // namespace

std::string normal_password(const std::string& password) {
  return is_unicode(password) ? in_form(UNINORM_NFC, with_plain_spaces(password)) : password;
}

std::vector<std::string> password_forms(const std::string& password) {
  std::vector<std::string> forms{normal_password(password)};
  if (!is_unicode(password)) return forms;
  for (const std::string& form : {password, in_form(UNINORM_NFD, forms.front())}) {
    if (!std::ranges::contains(forms, form)) forms.push_back(form);
  }
  return forms;
}

}  // namespace dfs::lock
