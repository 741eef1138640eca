// The file of `dfsctl cluster save-keys`. It is text, so a password manager or paper can keep it:
// comments, lines of `name = "value"`, and a checksum of the values.
#pragma once

#include <string>
#include <string_view>

#include "messages/cluster/servers.h"
#include "messages/result.h"
#include "messages/sealing_keys.h"

namespace dfs {

SealingKeys sealing_keys_of(const HeadKeys& keys);
void set_sealing_keys(HeadKeys& keys, const SealingKeys& sealing);

std::string saved_keys_text(const SavedKeys& saved);
// `invalid` if the text is no such file, `corrupt` if a value has changed or is missing.
Result<SavedKeys> parse_saved_keys(std::string_view text);

// Tells the secrets of `keys` from all others, and does not reveal them.
std::string digest_of(const HeadKeys& keys);

// Shows a restoring head that the sender has the secret of its archive. See RestoreHeads::confirm.
std::string restore_word_of(std::string_view archive_secret);
std::string restore_word_of(const HeadKeys& keys);

}  // namespace dfs
