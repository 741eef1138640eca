#include "actors/client/recovery/vault_kit.h"

#include <algorithm>
#include <map>

#include "actors/client/ask.h"
#include "messages/cluster/servers.h"
#include "messages/crypto/hashes.h"
#include "messages/key_wrap.h"

namespace dfs {

namespace {

constexpr std::string_view kKitFormat = "zdfs-kit-1";
constexpr size_t kKitLineBytes = 64;
constexpr size_t kKitChecksumDigits = 16;
constexpr PasswordCost kKitCostMax{16, 1 << 30};
// The head tries a silent bucket six times, and the lists of a trial may be slow.
constexpr Duration kBucketTrialMax = std::chrono::minutes(15);

struct SealedKit {
  Blob salt = {};
  uint64_t passes = 0;
  uint64_t memory_bytes = 0;
  Blob kit = {};
  DFS_FIELDS(salt, passes, memory_bytes, kit)
};

std::string_view without_blanks(std::string_view text) {
  constexpr std::string_view kBlanks = " \t\r\"'";
  text.remove_prefix(std::min(text.find_first_not_of(kBlanks), text.size()));
  return text.substr(0, text.find_last_not_of(kBlanks) + 1);
}

using NamedValues = std::map<std::string, std::vector<std::string>>;

// Takes the text up to the next `end` away, and returns it.
std::string_view take_until(std::string_view& text, char end) {
  const std::string_view piece = text.substr(0, text.find(end));
  text.remove_prefix(std::min(piece.size() + 1, text.size()));
  return piece;
}

std::string name_of_value(std::string_view text) {
  std::string name(without_blanks(text));
  std::ranges::transform(name, name.begin(),
                         [](char c) { return c >= 'A' && c <= 'Z' ? char(c - 'A' + 'a') : c; });
  if (name.starts_with("export ")) name.erase(0, name.find(' ') + 1);
  if (name == "access key id" || name == "awsaccesskeyid") return "aws_access_key_id";
  if (name == "secret access key" || name == "awssecretkey") return "aws_secret_access_key";
  return name == "session token" ? "aws_session_token" : name;
}

// The values of the lines `name = value`, in their order. It passes over all other lines.
NamedValues values_by_name(std::string_view text) {
  NamedValues values;
  while (!text.empty()) {
    std::string_view line = take_until(text, '\n');
    if (!line.contains('=')) continue;
    const std::string name = name_of_value(take_until(line, '='));
    values[name].emplace_back(without_blanks(line));
  }
  return values;
}

// The cells of a CSV file, by the titles of their columns.
NamedValues values_by_column(std::string_view text) {
  NamedValues values;
  std::vector<std::string> titles;
  const size_t first = text.find_first_of(",;\t");
  const char separator = first == text.npos ? ',' : text[first];
  while (!text.empty()) {
    std::vector<std::string> cells(1);
    bool is_quoted = false;
    for (const char c : take_until(text, '\n')) {
      if (c == '"') is_quoted = !is_quoted;
      if (c == separator && !is_quoted) {
        cells.emplace_back();
      } else {
        cells.back() += c;
      }
    }
    for (size_t i = 0; i < std::min(cells.size(), titles.size()); ++i) {
      const std::string_view cell = without_blanks(cells[i]);
      if (!cell.empty()) values[name_of_value(titles[i])].emplace_back(cell);
    }
    if (titles.empty() && cells.size() > 1 && !cells[0].starts_with("sep=")) titles = cells;
  }
  return values;
}

// No value of a kit is empty, or has a blank or a backslash. So this undoes what password managers
// and their exports do to line ends and quotes.
std::string squeezed_kit(std::string_view text) {
  std::string out;
  for (; !text.empty(); text.remove_prefix(1)) {
    if (text.starts_with("\\n") || text.starts_with("\\r")) {
      text.remove_prefix(1);
    } else if (text[0] == '"' || text.starts_with("“") || text.starts_with("”") ||
               text.starts_with("„")) {
      if (!out.ends_with('"')) out += '"';
    } else if (text[0] > ' ' && text[0] <= '~' && text[0] != '\\') {
      out += text[0];
    }
  }
  return out;
}

NamedValues values_between_quotes(std::string_view text) {
  NamedValues values;
  while (!text.empty()) {
    const std::string_view before = take_until(text, '"');
    for (const std::string name :
         {"format", "cluster", "vault", "endpoint", "sealed", "checksum"}) {
      if (before.ends_with(name + "=")) values[name].emplace_back(take_until(text, '"'));
    }
  }
  return values;
}

std::string sealed_bytes_in(NamedValues& values) {
  std::string body;
  for (const std::string& line : values["sealed"]) body += line;
  return from_base64(body).value_or("");
}

std::string kit_checksum(std::string_view sealed) {
  return to_hex(hash_bytes(HashKind::sha256, sealed)).substr(0, kKitChecksumDigits);
}

// Whole lines come first, because they may lack their quotes or have notes between them.
NamedValues values_of_kit(std::string_view text) {
  NamedValues lines = values_by_name(text);
  if (lines["checksum"] == std::vector{kit_checksum(sealed_bytes_in(lines))}) return lines;
  const NamedValues quoted = values_between_quotes(squeezed_kit(text));
  return quoted.contains("format") ? quoted : lines;
}

Result<WrappingKey> key_of_kit(std::string_view passphrase, const SealedKit& sealed) {
  DFS_VALUE(PasswordHash hash,
            hash_password(passphrase, sealed.salt.bytes, {sealed.passes, sealed.memory_bytes}));
  return WrappingKey{0, std::move(hash.hash.bytes)};
}

// An empty place if the cluster has no vault.
Task<Result<VaultPlace>> present_place(Client& client) {
  DFS_AWAIT_VALUE(const ClusterStatus status, client.status());
  if (status.vault.role.empty()) co_return VaultPlace();
  const GetVaultPlace request;
  const Result<VaultPlaceReply> told = DFS_AWAIT(ask_monitor(client, request));
  if (told) co_return told->place;
  if (told.code() != Code::unsupported) co_return told.error();
  co_return Error{Code::unsupported,
                  "the heads are too old to tell the options of their vault; upgrade them first"};
}

void keep_options(VaultPlace& place, const VaultPlace& present) {
  if (place.endpoint.empty()) place.endpoint = present.endpoint;
  for (const auto option : {&VaultPlace::region, &VaultPlace::authorities, &VaultPlace::proxy}) {
    if (place.*option == kNoVaultOption) {
      (place.*option).clear();
    } else if ((place.*option).empty()) {
      place.*option = present.*option;
    }
  }
}

}  // namespace

Result<std::string> kit_text(const VaultKit& kit, std::string_view passphrase,
                             const PasswordCost& cost) {
  if (passphrase.size() < kPassphraseBytesMin) {
    return Error{Code::invalid,
                 "the passphrase needs at least 8 characters; the kit opens all data"};
  }
  SealedKit sealed{{secure_random(kSaltBytes)}, cost.passes, cost.memory_bytes};
  DFS_VALUE(const WrappingKey key, key_of_kit(passphrase, sealed));
  sealed.kit.bytes = wrap(key, kKitFormat, encode(kit), secure_random);
  const std::string bytes = encode(sealed);
  std::string text =
      "# The kit of a ZDFS vault. Keep it and its passphrase outside of the cluster's building.\n"
      "# It brings the cluster back: dfsd server --data DIR --from-vault THIS_FILE\n";
  const auto add = [&text](const char* name, std::string_view value) {
    text.append(name).append(" = \"").append(value).append("\"\n");
  };
  add("format", kKitFormat);
  add("cluster", kit.cluster);
  add("vault", kit.place.address);
  add("endpoint", kit.place.endpoint);
  const std::string body = to_base64(bytes);
  for (size_t at = 0; at < body.size(); at += kKitLineBytes) {
    add("sealed", body.substr(at, kKitLineBytes));
  }
  add("checksum", kit_checksum(bytes));
  return text;
}

Result<VaultKit> open_kit(std::string_view text, std::string_view passphrase) {
  auto values = values_of_kit(text);
  const std::vector<std::string>& format = values["format"];
  if (format.empty() || !format.front().starts_with("zdfs-kit-")) {
    return Error{Code::invalid, "this is no kit; give the file that dfsctl vault add has written"};
  }
  if (format.front() != kKitFormat) {
    return Error{Code::unsupported, "a newer version has written this kit; install that version"};
  }
  const std::string bytes = sealed_bytes_in(values);
  const Result<SealedKit> sealed = decode<SealedKit>(bytes);
  if (values["checksum"] != std::vector{kit_checksum(bytes)} || !sealed ||
      sealed->salt.bytes.size() != kSaltBytes || sealed->passes > kKitCostMax.passes ||
      sealed->memory_bytes > kKitCostMax.memory_bytes) {
    return Error{Code::corrupt, "the kit is damaged or cut off; use another copy of it"};
  }
  DFS_VALUE(const WrappingKey key, key_of_kit(passphrase, *sealed));
  const Result<std::string> plain = unwrap(key, kKitFormat, sealed->kit.bytes);
  if (!plain) return Error{Code::denied, "the passphrase does not open this kit"};
  DFS_VALUE(VaultKit kit, decode<VaultKit>(*plain));
  if (is_kit_like(text, kit) && values["endpoint"] == std::vector{kit.place.endpoint}) return kit;
  return Error{Code::invalid,
               "the lines cluster, vault or endpoint of the kit were changed; they must be " +
                   kit.cluster + ", " + kit.place.address + " and " + kit.place.endpoint +
                   ". A restore takes another place with --vault-address and --vault-endpoint"};
}

bool is_kit_like(std::string_view text, const VaultKit& kit) {
  auto values = values_of_kit(text);
  return values["format"] == std::vector{std::string(kKitFormat)} &&
         values["cluster"] == std::vector{kit.cluster} &&
         values["vault"] == std::vector{kit.place.address};
}

void keep_sealing_keys(VaultKit& kit, std::string_view text, std::string_view passphrase) {
  const Result<VaultKit> former = open_kit(text, passphrase);
  if (!former || !is_kit_like(text, kit)) return;
  SealingKeys all = kit.sealing_keys();
  all.learn(former->sealing_keys());
  if (all.all().size() <= kSealingKeysMax) kit.set_sealing_keys(all);
}

Result<VaultKey> parse_vault_key(std::string_view text) {
  auto values = values_by_name(text);
  if (!values.contains("aws_access_key_id")) values = values_by_column(text);
  const std::vector<std::string>& names = values["aws_access_key_id"];
  const std::vector<std::string>& secrets = values["aws_secret_access_key"];
  if (names.size() != 1 || secrets.size() != 1 || names[0].empty() || secrets[0].empty()) {
    return Error{Code::invalid,
                 "a key file has one line aws_access_key_id = KEY, and one line "
                 "aws_secret_access_key = SECRET; or it is a CSV file with one key, in the columns "
                 "Access key ID and Secret access key"};
  }
  if (values.contains("aws_session_token")) {
    return Error{Code::invalid,
                 "a key with a session token ends soon; a vault needs a lasting key"};
  }
  return VaultKey{names[0], {secrets[0]}};
}

Task<Result<VaultKit>> try_vault(Client& client, AddVault trial, std::vector<std::string>* risks) {
  trial.dry_run = true;
  DFS_AWAIT_VALUE(const VaultPlace present, present_place(client));
  keep_options(trial.place, present);
  DFS_AWAIT_VALUE(const VaultChanged tried, ask_within(client, trial, kBucketTrialMax));
  if (tried.risks.empty() && !trial.place.proxy.empty()) {
    co_return Error{Code::unsupported, "a proxy needs newer heads; upgrade all heads first"};
  }
  if (risks != nullptr) *risks = tried.risks;
  const ExportKeys request;
  DFS_AWAIT_VALUE(const SavedKeys saved, ask_monitor(client, request));
  trial.place.address = tried.address;
  co_return VaultKit{std::move(trial.place), std::move(trial.key), tried.cluster,
                     saved.keys.sealing_secret, saved.keys.sealing_ring};
}

Task<Result<void>> add_vault(Client& client, VaultKit kit, AddVault wanted,
                             std::optional<bool> history) {
  wanted.place = kit.place;
  wanted.key = kit.key;
  wanted.cluster = kit.cluster;
  DFS_AWAIT_VALUE(const ClusterStatus status, client.status());
  wanted.history = history.value_or(status.vault.history);
  const ConfirmKit saved{kit.digest(), true};
  if (!wanted.dry_run) DFS_AWAIT_OK(announce_kit(client, saved));
  DFS_AWAIT_OK(ask_within(client, wanted, kBucketTrialMax));
  co_return Result<void>();
}

// An older leader keeps no record. After its upgrade, the health asks for the kit if it must.
Task<Result<void>> announce_kit(Client& client, ConfirmKit request) {
  const Result<VaultChanged> noted = DFS_AWAIT(ask_monitor(client, request));
  if (noted || noted.code() == Code::unsupported) co_return Result<void>();
  co_return noted.error();
}

}  // namespace dfs
