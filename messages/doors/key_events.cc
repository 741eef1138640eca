#include "messages/doors/key_events.h"

#include <algorithm>

#include "messages/doors/buckets.h"

namespace dfs {

namespace {

constexpr size_t kTargetNameBytesMax = 64;

const char* bad_event_place(const EventPlace& place) {
  return place.key.size() > 2 * kPathBytesMax ? "the key of the place is too long" : nullptr;
}

const char* bad_target_request(const std::string& gateway, const TargetName& target,
                               const EventPlace& place) {
  if (gateway.size() > kNameBytesMax) return "the key is too long";
  const char* const why = target.invalid();
  return why != nullptr ? why : bad_event_place(place);
}

}  // namespace

const char* bad_target_name(const std::string& name) {
  constexpr const char* kSigns = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-";
  const bool fits = !name.empty() && name.size() <= kTargetNameBytesMax &&
                    name.find_first_not_of(kSigns) == name.npos;
  return fits ? nullptr : "the name of a target has 1 to 64 letters, digits, _ and -";
}

bool EventFilter::has_name(const std::string& name) const {
  return std::ranges::any_of(names, [&](std::string_view each) {
    return each.ends_with('*') ? name.starts_with(each.substr(0, each.size() - 1)) : name == each;
  });
}

bool EventFilter::fits(const std::string& name, const std::string& key) const {
  return key.starts_with(prefix) && key.ends_with(suffix) && has_name(name);
}

const char* EventFilter::invalid() const {
  const auto is_long = [](const std::string& name) { return name.size() > kNameBytesMax; };
  if (names.size() > kEventNamesMax) return "a filter has at most 64 names of events";
  if (std::ranges::any_of(names, is_long)) return "the name of an event is too long";
  if (std::max(prefix.size(), suffix.size()) <= kKeyNameBytesMax) return nullptr;
  return "a prefix or a suffix has at most 1024 bytes";
}

const char* EventRules::invalid() const {
  if (rules.size() > kEventRulesMax) return "a bucket has at most 100 rules for events";
  for (const EventRule& rule : rules) {
    if (rule.id.size() > kNameBytesMax) return "the id of a rule has at most 255 bytes";
    if (const char* why = bad_target_name(rule.target)) return why;
    if (const char* why = rule.filter.invalid()) return why;
  }
  return nullptr;
}

const char* ReadKeyEvents::invalid() const {
  if (const char* why = GetBucket{bucket}.invalid()) return why;
  const char* const why = filter.invalid();
  return why != nullptr ? why : bad_event_place(place);
}

const char* TargetName::invalid() const {
  const char* const why = bad_path(path);
  return why != nullptr ? why : bad_target_name(name);
}

const char* ReadTargetEvents::invalid() const {
  return bad_target_request(gateway, target, place);
}

const char* HoldTarget::invalid() const {
  return sender == 0 ? "sender is missing" : bad_target_request(gateway, target, place);
}

}  // namespace dfs
