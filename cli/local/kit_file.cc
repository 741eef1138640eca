#include "cli/local/kit_file.h"

#include <filesystem>

#include "broker/text_file.h"
#include "cli/local/key_copy.h"
#include "cli/terminal/passwords.h"

namespace dfs::cli {

namespace {

template <class T>
Result<T> about_file(const std::string& path, Result<T> result) {
  if (!result) result.error().text.insert(0, path + ": ");
  return result;
}

}  // namespace

Result<std::string> read_passphrase(const std::string& file, bool is_new) {
  PasswordSource source(file);
  const std::string prompt = "passphrase of the kit";
  Result<std::string> passphrase = is_new ? source.next_new(prompt) : source.next(prompt);
  if (passphrase || !file.empty() || !passphrase.error().text.contains("--password-file")) {
    return passphrase;
  }
  return Error{Code::usage,
               "there is no terminal to ask for the passphrase on; give --passphrase-file FILE"};
}

Result<VaultKey> read_vault_key(const std::string& path) {
  DFS_VALUE(const std::string text, read_text_file(path));
  return about_file(path, parse_vault_key(text));
}

Result<VaultKit> read_kit(const std::string& path, const std::string& passphrase_file) {
  DFS_VALUE(const std::string text, read_text_file(path));
  DFS_VALUE(const std::string passphrase, read_passphrase(passphrase_file, false));
  return about_file(path, open_kit(text, passphrase));
}

Result<void> write_kit(const std::string& path, const VaultKit& kit,
                       const std::string& passphrase) {
  std::error_code unknown;
  if (std::filesystem::exists(std::filesystem::symlink_status(path, unknown))) {
    const Result<std::string> former = read_text_file(path);
    if (!former || !is_kit_like(*former, kit)) {
      return {Code::exists,
              path + " exists, and is no kit of this vault; give the name of a new file"};
    }
  }
  DFS_VALUE(const std::string text, kit_text(kit, passphrase));
  DFS_CHECK(write_secret_file(path, text));
  DFS_VALUE(const std::string written, read_text_file(path));
  DFS_VALUE(const VaultKit opened, about_file(path, open_kit(written, passphrase)));
  if (same(opened, kit)) return {};
  return {Code::local_io, path + " does not have what was written; choose another place"};
}

}  // namespace dfs::cli
