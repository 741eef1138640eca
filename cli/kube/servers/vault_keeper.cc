#include "cli/kube/servers/vault_keeper.h"

#include "actors/client/recovery/vault_kit.h"
#include "broker/log.h"
#include "broker/quantities.h"
#include "cli/kube/common/key_folder.h"
#include "cli/kube/servers/founding.h"

namespace dfs::kube {

namespace {

Result<AddVault> vault_request(SecretData given) {
  for (const char* key : {"address", "endpoint", "access-key", "secret-key", "passphrase"}) {
    if (given[key].empty())
      return Error{Code::usage, std::string("the Secret of the vault lacks the key ") + key};
  }
  AddVault request{{given["address"], given["endpoint"], given["region"], given["ca.crt"]},
                   {given["access-key"], {given["secret-key"]}}};
  request.place.proxy = given["proxy"];
  for (const auto& [key, ms] :
       {std::pair("keep", &request.keep_ms), std::pair("every", &request.every_ms)}) {
    if (given[key].empty()) continue;
    // A schedule of snapshots counts months with this letter.
    if (ms == &request.keep_ms && given[key].ends_with('m'))
      return Error{Code::usage, "in keep, m would mean minutes; give days, such as 365d"};
    DFS_VALUE(const Duration time, parse_duration(given[key]));
    *ms = static_cast<uint64_t>(time / std::chrono::milliseconds(1));
  }
  if (const char* why = request.invalid()) return Error{Code::usage, why};
  return request;
}

}  // namespace

Result<void> VaultKeeper::follow() {
  DFS_VALUE(SecretData given, read_key_folder(folder_));
  const std::string name = release_.kit_secret();
  Result<SecretData> stored = api_.secret(name);
  if (!stored && stored.code() != Code::not_found) return stored.error();
  if (stored && given == applied_ && !given.empty()) return {};
  DFS_VALUE(const AddVault request, vault_request(given));
  DFS_VALUE(const Credentials admin, admin_credentials(api_, release_));
  DFS_VALUE(SessionSettings settings, session_settings(admin));
  Session session(std::move(settings));
  DFS_VALUE(VaultKit kit,
            session.run<VaultKit>([&](Client& client) { return try_vault(client, request); }));

  const std::string passphrase = given.at("passphrase");
  if (stored && !is_kit_like((*stored)["kit"], kit)) {
    return {Code::exists, "the Secret " + name +
                              " has the kit of another vault; save it elsewhere, and delete it"};
  }
  if (stored) keep_sealing_keys(kit, (*stored)["kit"], passphrase);
  const Result<VaultKit> former = stored ? open_kit((*stored)["kit"], passphrase) : stored.error();
  if (!former || encode(*former) != encode(kit)) {
    DFS_VALUE(const std::string text, kit_text(kit, passphrase));
    DFS_CHECK(stored ? api_.replace_secret(name, {{"kit", text}})
                     : api_.create_secret(name, {{"kit", text}}));
    log_event(Level::warn, "server", "keep a copy of the vault's kit in another building",
              {{"in", name}});
  }
  DFS_CHECK(session.run<void>(
      [&](Client& client) { return add_vault(client, kit, request, std::nullopt); }));
  applied_ = std::move(given);
  return {};
}

}  // namespace dfs::kube
