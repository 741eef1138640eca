#include "cli/kube/common/mount_options.h"

#include <algorithm>
#include <set>

#include "broker/quantities.h"
#include "cli/kube/common/credentials.h"
#include "cli/terminal/output.h"

namespace dfs::kube {

namespace {

constexpr size_t kVolumeOptionsMax = 32;

// The limits are those of mount.zdfs. A claim shall fail, and not each pod after it.
bool is_setting(const std::string& name, const std::string& value) {
  using std::chrono::hours;
  const auto lasts = [&](Duration least, Duration most) {
    const Result<Duration> time = parse_duration(value);
    return time && *time >= least && *time <= most;
  };
  if (name == "memory") return parse_size(value) && *parse_size(value) >= (32 << 20);
  if (name == "attributes-last") return lasts(Duration::zero(), hours(1));
  if (name == "patience") return lasts(std::chrono::seconds(1), hours(24 * 7));
  const std::set<std::string> switches = {"on", "off", "yes", "no", "true", "false"};
  return (name == "leases" || name == "snapshots") && switches.contains(value);
}

}  // namespace

Result<VolumeOptions> parse_volume_options(const std::vector<std::string>& flags) {
  const std::set<std::string> as_usual = {"rw", "nosuid", "nodev", "noatime", "relatime"};
  const std::vector<std::string> words = words_in(with_commas(flags));
  if (words.size() > kVolumeOptionsMax) return Error{Code::invalid, "give at most 32 mountOptions"};
  VolumeOptions options;
  for (const std::string& word : words) {
    const size_t equals = word.find('=');
    const bool has_value = equals != std::string::npos;
    if (word == "write-back" || word == "notify" ||
        (has_value && is_setting(word.substr(0, equals), word.substr(equals + 1)))) {
      options.settings.push_back(word);
    } else if (word == "ro" || word == "noexec") {
      (word == "ro" ? options.read_only : options.no_exec) = true;
    } else if (!as_usual.contains(word)) {
      return Error{
          Code::invalid,
          "mountOptions has " + cli::printable(word.substr(0, 100)) +
              ", which a volume does not take; use write-back, notify, memory=SIZE (from 32M), "
              "attributes-last=TIME (to 1h), patience=TIME (1s to 7d), leases=off, "
              "snapshots=no, ro or noexec"};
    }
  }
  const auto has = [&](const char* word) { return std::ranges::contains(words, word); };
  if (has("write-back") && (has("leases=off") || has("leases=no") || has("leases=false"))) {
    return Error{Code::invalid, "write-back needs leases; take one of the two out of mountOptions"};
  }
  return options;
}

}  // namespace dfs::kube
