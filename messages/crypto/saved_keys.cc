#include "messages/crypto/saved_keys.h"

#include <array>
#include <map>
#include <vector>

#include "messages/crypto/join_token.h"
#include "messages/crypto/succession.h"

namespace dfs {

namespace {

using SavedValues = std::map<std::string, std::string, std::less<>>;

constexpr std::string_view kSavedKeysFormat = "zdfs-keys-1";
// With several sealing keys. A release that would read only one of them refuses this format.
constexpr std::string_view kRingFormat = "zdfs-keys-2";
constexpr size_t kSavedChecksumDigits = 16;
constexpr std::array<const char*, 8> kSavedNames = {"format",         "cluster",       "brokers",
                                                    "nodes",          "public",        "secret",
                                                    "sealing-public", "sealing-secret"};

std::string with_commas(const std::vector<std::string>& words) {
  std::string text;
  for (const std::string& word : words) text += (text.empty() ? "" : ",") + word;
  return text;
}

std::vector<std::string> parts_between(std::string_view text, char separator) {
  std::vector<std::string> parts;
  while (!text.empty()) {
    const size_t end = std::min(text.find(separator), text.size());
    parts.emplace_back(text.substr(0, end));
    text.remove_prefix(std::min(end + 1, text.size()));
  }
  return parts;
}

std::string saved_lines(SavedValues& values) {
  std::string text;
  for (const char* name : kSavedNames) text += std::string(name) + " = \"" + values[name] + "\"\n";
  if (values["format"] == kRingFormat)
    text += "sealing-ring = \"" + values["sealing-ring"] + "\"\n";
  return text;
}

std::string saved_checksum(SavedValues& values) {
  return hash_of_token(saved_lines(values)).substr(0, kSavedChecksumDigits);
}

// An editor may have changed the spaces and the ends of lines.
SavedValues saved_values(std::string_view text) {
  SavedValues values;
  for (const std::string& line : parts_between(text, '\n')) {
    const size_t name = line.find_first_not_of(" \t");
    const size_t open = line.find('"');
    const size_t close = line.rfind('"');
    if (open == close || line[name] == '#') continue;
    values[line.substr(name, line.find_first_of(" \t=", name) - name)] =
        line.substr(open + 1, close - open - 1);
  }
  return values;
}

}  // namespace

SealingKeys sealing_keys_of(const HeadKeys& keys) {
  return {keys.sealing_secret.bytes, keys.sealing_ring};
}

void set_sealing_keys(HeadKeys& keys, const SealingKeys& sealing) {
  const Result<std::string> public_key = public_key_of(sealing.present());
  keys.sealing_public = public_key ? *public_key : "";
  keys.sealing_secret.bytes = sealing.present();
  keys.sealing_ring = sealing.ring();
}

std::string saved_keys_text(const SavedKeys& saved) {
  SavedValues values = {{"format", std::string(kSavedKeysFormat)},
                        {"cluster", saved.cluster},
                        {"brokers", with_commas(saved.brokers)},
                        {"nodes", with_commas(saved.nodes)},
                        {"public", with_commas(saved.keys.cluster_keys)},
                        {"secret", saved.keys.cluster_secret.bytes},
                        {"sealing-public", saved.keys.sealing_public},
                        {"sealing-secret", saved.keys.sealing_secret.bytes}};
  if (!saved.keys.sealing_ring.empty()) {
    values["format"] = kRingFormat;
    values["sealing-ring"] = with_commas(sealing_keys_of(saved.keys).all());
  }
  // Endorsements prove themselves. Earlier releases do not know them, so the checksum omits them.
  const std::string chain = with_commas(saved.keys.endorsements);
  return "# The secret keys of a ZDFS cluster. Whoever has them can read and change all its "
         "files.\n"
         "# Keep this file outside of the cluster. After the loss of the heads, run:\n"
         "#   dfsd server --data DIR --restore THIS_FILE\n" +
         saved_lines(values) + (chain.empty() ? "" : "endorsements = \"" + chain + "\"\n") +
         "checksum = \"" + saved_checksum(values) + "\"\n";
}

Result<SavedKeys> parse_saved_keys(std::string_view text) {
  SavedValues values = saved_values(text);
  if (!values["format"].starts_with("zdfs-keys-"))
    return Error{Code::invalid, "this is no file of dfsctl cluster save-keys"};
  if (values["format"] != kSavedKeysFormat && values["format"] != kRingFormat)
    return Error{Code::invalid, "a newer version wrote this file; install that version"};
  if (values["checksum"] != saved_checksum(values) || values["public"].empty())
    return Error{Code::corrupt,
                 "this copy of the keys is damaged, cut off or edited; use another copy, and give "
                 "new addresses with --broker"};
  std::vector<Blob> ring;
  for (std::string& key : parts_between(values["sealing-ring"], ','))
    ring.push_back({std::move(key)});
  return SavedKeys{values["cluster"],
                   parts_between(values["brokers"], ','),
                   parts_between(values["nodes"], ','),
                   {parts_between(values["public"], ','),
                    {values["secret"]},
                    values["sealing-public"],
                    {values["sealing-secret"]},
                    parts_between(values["endorsements"], ','),
                    std::move(ring)}};
}

std::string digest_of(const HeadKeys& keys) {
  return hash_of_token("zdfs saved keys 1 " + keys.cluster_secret.bytes + " " +
                       keys.sealing_secret.bytes);
}

std::string restore_word_of(std::string_view archive_secret) {
  return hash_of_token(std::string("zdfs restore word 1 ").append(archive_secret));
}

std::string restore_word_of(const HeadKeys& keys) {
  const bool is_sealed = !keys.sealing_secret.bytes.empty();
  return restore_word_of(is_sealed ? keys.sealing_secret.bytes : keys.cluster_secret.bytes);
}

}  // namespace dfs
