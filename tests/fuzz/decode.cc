// Any bytes at all, given to everything that reads bytes of a peer. Whatever decodes must encode to
// something that decodes to the same.
#include <cstdint>
#include <map>
#include <vector>

#include "messages/dispatch.h"
#include "tests/messages/all_messages.h"

namespace {

template <class T>
void try_message(std::string_view bytes) {
  const auto decoded = dfs::decode<T>(bytes);
  if (!decoded) return;
  const std::string again = dfs::encode(*decoded);
  // What was absent is written out now, so a body may grow past its limit.
  if (again.size() > dfs::kBodyBytesMax) return;
  const auto twice = dfs::decode<T>(again);
  DFS_ASSERT(twice.ok());
  DFS_ASSERT(dfs::same(*decoded, *twice));
  DFS_ASSERT(dfs::to_json(*decoded) != "null");
}

using Trial = void (*)(std::string_view bytes);
using TrialsByField = std::map<std::string_view, std::vector<Trial>>;

// The field "" has all messages.
TrialsByField list_trials() {
  TrialsByField trials;
  dfs::samples::for_each_message([&]<class T>() {
    T message;
    dfs::detail::FieldList list;
    dfs::detail::list_fields<T>(&message, list);
    for (const auto& field : list.fields()) {
      trials[{field.name, field.name_size}].push_back(try_message<T>);
    }
    trials[""].push_back(try_message<T>);
  });
  return trials;
}

// A message ignores unknown fields, so a map would cost a round trip of each message. Only the
// messages that have its first field get it, and one other.
void try_messages(std::string_view bytes, std::string_view first_field) {
  static const TrialsByField trials = list_trials();
  const std::vector<Trial>& all = trials.at("");
  all[std::hash<std::string_view>()(bytes) % all.size()](bytes);
  if (first_field.empty() || !trials.contains(first_field)) return;
  for (const Trial trial : trials.at(first_field)) trial(bytes);
}

void try_header(std::string_view bytes) {
  const auto header = dfs::decode_header(bytes);
  if (!header) return;
  const auto twice = dfs::decode_header(dfs::encode_header(*header));
  DFS_ASSERT(twice.ok());
  DFS_ASSERT(*twice == *header);
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  const std::string_view bytes(reinterpret_cast<const char*>(data), size);
  auto document = dfs::Document::parse(bytes);
  std::string_view first_field;
  if (document) {
    const dfs::Value root = document->root();
    (void)root.to_json();
    if (root.is_map() && root.size() > 0) (void)root.key_at(0).as_str(first_field);
  }
  try_header(bytes);
  try_messages(bytes, first_field);
  (void)dfs::json_quote(bytes);
  const std::string text(bytes);
  (void)dfs::bad_path(text);
  (void)dfs::bad_name(text);
  return 0;
}
