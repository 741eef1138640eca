// Any bytes as a policy, as the policy of a form, and as a form. The first byte chooses.
#include "actors/gateway/s3/formats/form_policy.h"
#include "actors/gateway/s3/policies/policy.h"

namespace {

using namespace dfs::gateway::s3;

void try_policy(std::string_view text) {
  dfs::Result<Policy> policy = Policy::parse(text, "box");
  if (!policy) return;
  const Attempt stranger{"GetObject", "box/a", {}, {{"aws:sourceip", "::1"}, {"s3:max-keys", "5"}}};
  const Effect before = policy->judge(stranger);
  policy->drop_public_statements();
  DFS_ASSERT(!policy->is_public() &&
             (policy->judge(stranger) == Effect::deny) == (before == Effect::deny));
}

// Returns the file. Nothing but `first` bytes come with the fields.
std::optional<std::string> file_in(std::string_view body, size_t first) {
  FormParser parser = *FormParser::of_type("multipart/form-data; boundary=b");
  if (!parser.read_head(body.substr(0, first))) return std::nullopt;
  std::string file;
  for (const char byte : body.substr(first)) {
    file += parser.take(SIZE_MAX);
    parser.add({&byte, 1});
  }
  return file + parser.take(SIZE_MAX);
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  if (size == 0) return 0;
  const std::string_view text(reinterpret_cast<const char*>(data) + 1, size - 1);
  if (data[0] % 3 == 0) try_policy(text);
  if (data[0] % 3 == 1) (void)check_form_policy(text, {{"bucket", "box"}, {"key", "a"}}, 0);
  if (data[0] % 3 == 2) {
    const std::optional<std::string> in_pieces = file_in(text, text.size() * 3 / 4);
    DFS_ASSERT(!in_pieces || in_pieces == file_in(text, text.size()));
  }
  return 0;
}
