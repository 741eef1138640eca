#include "cli/kube/servers/server_pod.h"

#include <sys/wait.h>
#include <unistd.h>

#include <filesystem>
#include <thread>

#include "broker/log.h"
#include "broker/text_file.h"
#include "cli/kube/common/key_folder.h"
#include "cli/kube/common/signals.h"
#include "cli/kube/common/trouble.h"
#include "cli/kube/servers/founding.h"
#include "cli/kube/servers/rollout.h"
#include "cli/kube/servers/secret_repair.h"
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

constexpr std::chrono::seconds kChorePause(10);
constexpr Duration kStopLasts = std::chrono::seconds(60);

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
    TroubleLog waiting("the server waits");
    StartPlan plan = make_plan();
    for (; plan.start == Start::wait; plan = make_plan()) {
      waiting.tell(plan.why + (api_trouble_.empty() ? "" : "; " + api_trouble_));
      if (await_stop(std::chrono::seconds(1))) return 0;
    }
    repair_modes(data());
    ::unlink(kReadyFile);
    DFS_VALUE(const std::vector<std::string> command, prepare(plan.start));
    DFS_VALUE(const pid_t child, cli::start_program(command));
    if (number_ < kHeadPods) std::thread([this] { do_chores(); }).detach();
    const int status = supervise(child);
    return WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
  }

 private:
  std::string data() const { return options_.disk + "/data"; }
  // It exists from the decision to found until all Secrets exist. dfsd writes its welcome there.
  std::string founding_file() const { return options_.disk + "/founding"; }
  std::string first_secrets() const { return options_.disk + "/first-secrets"; }
  void end_founding() const {
    std::error_code ignored;
    fs::remove(founding_file(), ignored);
    fs::remove_all(first_secrets(), ignored);
  }

  // Returns the status of the child. A second signal opens the gate.
  int supervise(pid_t child) const {
    int status = 0;
    const auto has_ended = [&] { return ::waitpid(child, &status, WNOHANG) != 0; };
    do {
      if (has_ended()) return status;
    } while (!await_stop(std::chrono::seconds(60)));
    StopGate gate(api_, options_.release, number_, options_.revision);
    TroubleLog waiting("the upgrade waits");
    for (std::string why = gate.obstacle(); !why.empty(); why = gate.obstacle()) {
      waiting.tell(why);
      if (await_stop(std::chrono::seconds(2))) break;
      if (has_ended()) return status;
    }
    ::kill(child, SIGTERM);
    // The grace period of the pod is as long as the gate needs it, so kubelet would kill too late.
    for (const Instant end = steady_now() + kStopLasts; !has_ended();) {
      if (steady_now() > end) ::kill(child, SIGKILL);
      await_stop(std::chrono::seconds(1));
    }
    return status;
  }

  StartPlan make_plan() {
    if (const Result<void> known = learn_zone(); !known)
      return {Start::wait, "it cannot tell its zone; check zoneLabel (" + known.error().text + ")"};
    return plan_start(look(), options_.release);
  }

  // The disk remembers the zone, so a restart needs no API.
  Result<void> learn_zone() {
    if (options_.zone_label.empty() || !zone_.empty()) return {};
    const std::string file = options_.disk + "/zone";
    const Result<std::string> label = api_.node_label(options_.node, options_.zone_label);
    const Result<std::string> zone = label ? label : read_text_file(file, only_word);
    if (!zone) return label.error();
    zone_ = *zone;
    (void)cli::write_secret_file(file, zone_ + "\n");  // a full disk must not stop the start
    return {};
  }

  StartFacts look() {
    const Release& release = options_.release;
    StartFacts facts{number_, is_there(data() + "/server/state"), is_there(founding_file()),
                     options_.restores};
    Result<SecretData> servers = api_.secret(release.servers_secret());
    invitation_ =
        servers ? (*servers)[number_ < kHeadPods ? kHeadInvitationKey : kInvitationKey] : "";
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
    }
    std::vector<std::string> greeters;
    for (uint32_t pod = 0; pod < kHeadPods; ++pod) {
      if (pod != number_) greeters.push_back("tcp://" + release.host_of(pod) + ":7004");
    }
    facts.others_answer = cli::any_accepts(greeters, std::chrono::seconds(2));
    facts.knows_secrets = api_trouble_.empty();
    return facts;
  }

  Result<std::vector<std::string>> prepare(Start start) const {
    DFS_VALUE(SecretData settings, copy_keys(options_.settings, kSettingsCopy));
    if (options_.address.contains(':')) {
      settings.emplace("listen", "tcp://[::]:7000");
      settings.emplace("console-listen", "[::]:8080");
      settings.emplace("s3-listen", "[::]:9000");
    }
    if (!zone_.empty()) settings["rack"] = zone_;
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
      end_founding();
      if (invitation_.empty()) return command;
      DFS_CHECK(cli::write_secret_file(kInvitationFile, invitation_ + "\n"));
      command.push_back("--join=@" + std::string(kInvitationFile));
      return command;
    }
    if (!is_there(founding_file())) DFS_CHECK(cli::write_secret_file(founding_file(), ""));
    command.push_back("--welcome-file=" + founding_file());
    command.push_back("--secrets-dir=" + first_secrets());
    if (start == Start::restore) {
      DFS_VALUE(SecretData vault, copy_keys(options_.vault, kVaultCopy));
      if (!vault["timeline"].empty()) command.push_back("--vault-timeline=" + vault["timeline"]);
      command.insert(command.end(), {"--from-vault=" + kVaultCopy + "/kit",
                                     "--passphrase-file=" + kVaultCopy + "/passphrase"});
    }
    return command;
  }

  // Until dfsd is ready, it may still replace the password.
  Result<void> finish_founding() const {
    DFS_VALUE(SecretData admin, read_key_folder(first_secrets()));
    if (admin.empty()) {
      DFS_VALUE(SecretData vault, read_key_folder(options_.vault));
      admin["password"] = vault["password"];
    }
    DFS_VALUE(const SavedKeys saved, cli::read_key_copy(data() + "/keys"));
    const Credentials own{"tcp://" + options_.release.host_of(0) + ":7000",
                          with_commas(saved.keys.cluster_keys), ""};
    DFS_CHECK(publish_secrets(api_, options_.release, own, admin, options_.root));
    end_founding();
    log_event(Level::info, "server", "the Secrets of the cluster exist");
    return {};
  }

  // Only one head repairs the Secrets. Two would end each other's log-ins.
  bool is_first_that_serves() const {
    for (uint32_t pod = 0; pod < number_; ++pod) {
      if (is_serving(options_.release, pod)) return false;
    }
    return true;
  }

  void do_chores() const {
    while (!is_there(kReadyFile)) std::this_thread::sleep_for(std::chrono::milliseconds(200));
    for (TroubleLog founding("the Secrets are not made yet"); is_there(founding_file());) {
      const Result<void> done = finish_founding();
      if (done) break;
      founding.tell_of(done);
      std::this_thread::sleep_for(std::chrono::seconds(2));
    }
    SecretRepair repair(api_, options_.release, options_.root, data() + "/keys");
    VaultKeeper keeper(api_, options_.release, options_.vault);
    TroubleLog secrets("the server cannot check or renew the Secrets");
    TroubleLog vault("the vault is not as its Secret says");
    while (true) {
      if (is_first_that_serves()) secrets.tell_of(repair.run());
      if (number_ == 0 && !options_.vault.empty()) vault.tell_of(keeper.follow());
      std::this_thread::sleep_for(kChorePause);
    }
  }

  const ServerPodOptions options_;
  const Api api_;
  const uint32_t number_;
  std::string invitation_;
  std::string api_trouble_;
  std::string zone_;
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
