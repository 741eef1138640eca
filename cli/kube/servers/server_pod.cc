#include "cli/kube/servers/server_pod.h"

#include <sys/wait.h>
#include <unistd.h>

#include <filesystem>
#include <thread>

#include "broker/log.h"
#include "broker/text_file.h"
#include "cli/kube/common/key_folder.h"
#include "cli/kube/common/signals.h"
#include "cli/kube/servers/founding.h"
#include "cli/kube/servers/start_plan.h"
#include "cli/kube/servers/vault_keeper.h"
#include "cli/local/broker_doors.h"
#include "cli/local/key_copy.h"
#include "cli/terminal/programs.h"

namespace dfs::kube {

namespace {

namespace fs = std::filesystem;

// They last as long as the pod.
constexpr const char* kReadyFile = "/tmp/ready";
constexpr const char* kInvitationFile = "/tmp/invitation";
constexpr const char* kSettingsFile = "/tmp/server.conf";
const std::string kSettingsCopy = "/tmp/settings";
const std::string kVaultCopy = "/tmp/vault";

bool is_there(const std::string& path) {
  return ::access(path.c_str(), F_OK) == 0;
}

// For an fsGroup, kubelet lets the group read all files. dfsd refuses keys that others can read.
void repair_modes(const std::string& directory) {
  constexpr fs::perms kOfOthers = fs::perms::group_all | fs::perms::others_all;
  std::error_code error;
  fs::permissions(directory, kOfOthers, fs::perm_options::remove, error);
  for (fs::recursive_directory_iterator each(directory, error), end; each != end;
       each.increment(error)) {
    if (!each->is_symlink(error))
      fs::permissions(*each, kOfOthers, fs::perm_options::remove, error);
  }
}

// The same holds for the files of a Secret, whose modes no pod can change.
Result<SecretData> copy_keys(const std::string& folder, const std::string& copy) {
  DFS_VALUE(SecretData keys, read_key_folder(folder));
  std::error_code ignored;
  fs::create_directory(copy, ignored);
  for (const auto& [name, value] : keys)
    DFS_CHECK(cli::write_secret_file(copy + "/" + name, value + "\n"));
  return keys;
}

class ServerPod {
 public:
  ServerPod(const ServerPodOptions& options, Api api, uint32_t number)
      : options_(options), api_(std::move(api)), number_(number) {}

  Result<int> run() {
    StartPlan plan = plan_start(look());
    for (; plan.start == Start::wait; plan = plan_start(look())) {
      tell_once("the server waits", plan.why + (api_trouble_.empty() ? "" : "; " + api_trouble_));
      if (await_stop(std::chrono::seconds(1))) return 0;
    }
    repair_modes(data());
    ::unlink(kReadyFile);
    DFS_VALUE(const std::vector<std::string> command, prepare(plan.start));
    DFS_VALUE(const pid_t child, cli::start_program(command));
    if (number_ == 0) std::thread([this] { do_chores(); }).detach();
    int status = 0;
    while (::waitpid(child, &status, WNOHANG) == 0) {
      if (await_stop(std::chrono::seconds(60))) ::kill(child, SIGTERM);
    }
    return WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
  }

 private:
  std::string data() const { return options_.disk + "/data"; }
  // It exists from the decision to found until all Secrets exist. dfsd writes its welcome there.
  std::string founding_file() const { return options_.disk + "/founding"; }

  StartFacts look() {
    const Release& release = options_.release;
    StartFacts facts{number_, is_there(data() + "/server/state"), is_there(founding_file()),
                     options_.restores};
    Result<SecretData> servers = api_.secret(release.servers_secret());
    if (servers)
      invitation_ = (*servers)[number_ < kHeadPods ? kHeadInvitationKey : kInvitationKey];
    facts.has_invitation = !invitation_.empty();
    if (facts.has_data) return facts;
    api_trouble_.clear();
    const auto note = [&](const Result<SecretData>& secret) {
      facts.has_any_secret |= secret.ok();
      if (!secret && secret.code() != Code::not_found) api_trouble_ = secret.error().text;
    };
    note(servers);
    if (number_ == 0) {
      note(api_.secret(release.admin_secret()));
      note(api_.secret(release.driver_secret()));
      std::vector<std::string> greeters;
      for (uint32_t pod = 1; pod < kHeadPods; ++pod)
        greeters.push_back("tcp://" + release.host_of(pod) + ":7004");
      facts.others_answer = cli::any_accepts(greeters, std::chrono::seconds(2));
    }
    facts.knows_secrets = api_trouble_.empty();
    return facts;
  }

  Result<std::vector<std::string>> prepare(Start start) const {
    DFS_VALUE(const SecretData settings, copy_keys(options_.settings, kSettingsCopy));
    DFS_CHECK(cli::write_secret_file(kSettingsFile, settings_text(settings, kSettingsCopy)));
    std::vector<std::string> command = {"dfsd",
                                        "server",
                                        "--config=" + std::string(kSettingsFile),
                                        "--data=" + data(),
                                        "--advertise=" + options_.release.host_of(number_),
                                        "--host=" + options_.host,
                                        "--ready-file=" + std::string(kReadyFile)};
    if (start == Start::join) {
      command.insert(command.end(), {"--found=no", "--replace"});
      ::unlink(founding_file().c_str());
      if (invitation_.empty()) return command;
      DFS_CHECK(cli::write_secret_file(kInvitationFile, invitation_ + "\n"));
      command.push_back("--join=@" + std::string(kInvitationFile));
      return command;
    }
    if (!is_there(founding_file())) DFS_CHECK(cli::write_secret_file(founding_file(), ""));
    command.push_back("--welcome-file=" + founding_file());
    if (start == Start::restore) {
      DFS_CHECK(copy_keys(options_.vault, kVaultCopy));
      command.insert(command.end(), {"--from-vault=" + kVaultCopy + "/kit",
                                     "--passphrase-file=" + kVaultCopy + "/passphrase"});
    }
    return command;
  }

  // Until dfsd is ready, it may still replace the password.
  Result<void> finish_founding() const {
    DFS_VALUE(const std::string welcome, read_text_file(founding_file()));
    SecretData admin = read_welcome(welcome);
    if (admin.empty()) {
      DFS_VALUE(SecretData vault, read_key_folder(options_.vault));
      admin["password"] = vault["password"];
    }
    DFS_VALUE(const SavedKeys saved, cli::read_key_copy(data() + "/keys"));
    const Credentials own{"tcp://" + options_.release.host_of(0) + ":7000",
                          with_commas(saved.keys.cluster_keys), ""};
    DFS_CHECK(publish_secrets(api_, options_.release, own, admin, options_.root));
    ::unlink(founding_file().c_str());
    log_event(Level::info, "server", "the Secrets of the cluster exist");
    return {};
  }

  void do_chores() {
    while (!is_there(kReadyFile)) std::this_thread::sleep_for(std::chrono::milliseconds(200));
    while (is_there(founding_file())) {
      const Result<void> done = finish_founding();
      if (done) break;
      tell_once("the Secrets are not made yet", done.error().text);
      std::this_thread::sleep_for(std::chrono::seconds(2));
    }
    if (options_.vault.empty()) return;
    for (VaultKeeper keeper(api_, options_.release, options_.vault);;) {
      const Result<void> followed = keeper.follow();
      if (!followed) tell_once("the vault is not as its Secret says", followed.error().text);
      std::this_thread::sleep_for(std::chrono::seconds(10));
    }
  }

  void tell_once(const char* what, const std::string& why) {
    if (std::exchange(told_, why) != why) log_event(Level::warn, "server", what, {{"why", why}});
  }

  const ServerPodOptions options_;
  const Api api_;
  const uint32_t number_;
  std::string invitation_;
  std::string api_trouble_;
  std::string told_;
};

}  // namespace

Result<int> run_server_pod(const ServerPodOptions& options) {
  const std::optional<uint32_t> number = options.release.number_of_pod(options.pod);
  if (!number) return Error{Code::usage, options.pod + " is no pod of " + options.release.name};
  DFS_VALUE(Api api, Api::of_this_pod());
  // Its chores may wait for the network, so they end only with the process.
  static ServerPod pod(options, std::move(api), *number);
  return pod.run();
}

}  // namespace dfs::kube
