// mount.zdfs: the program behind `mount -t zdfs`, /etc/fstab and `dfsctl mount`.
#include <unistd.h>

#include <CLI/CLI.hpp>
#include <filesystem>
#include <fstream>
#include <iostream>

#include "actors/mount/status/mounted_moment.h"
#include "broker/log.h"
#include "broker/runtime/process.h"
#include "cli/command_line.h"
#include "cli/local/client_file.h"
#include "cli/local/mount_question.h"
#include "cli/local/mount_table.h"
#include "cli/mount/keeper_link.h"
#include "cli/mount/libraries.h"
#include "cli/mount/mount_arguments.h"
#include "cli/mount/mount_keeper.h"
#include "cli/mount/mount_point.h"
#include "cli/mount/mount_worker.h"
#include "cli/parsing/moment.h"

namespace dfs::cli {

namespace {

namespace fs = std::filesystem;
using std::chrono::seconds;

constexpr const char* kDefaultConfig = "/etc/zdfs/mount.conf";
// All users can reach it, unlike the ticket-dir of root.
constexpr const char* kRescueDirectoryOfRoot = "/var/lib/zdfs-rescued";
constexpr const char* kMountFooter =
    "Give each setting as an option: -o NAME=VALUE,NAME=VALUE. The options of mount(8) work too,\n"
    "such as ro, suid, dev, noexec and remount, and so does allow_other. -s ignores unknown\n"
    "options, and -f only checks. Without `config`, root reads /etc/zdfs/mount.conf if it exists.\n"
    "\n"
    "Examples:\n"
    "  mount -t zdfs zdfs:/ /mnt/zdfs\n"
    "  mount -t zdfs zdfs:/films /mnt/films -o ro,config=/etc/zdfs/films.conf";

void add_mount_settings(Settings& settings, MountOptions& options, std::string& moment) {
  mount::MountSettings& mount = options.settings;
  settings.add_duration("patience", mount.patience, "a call fails with EIO after waiting this long",
                        {seconds(1), std::chrono::hours(24 * 7)});
  settings.add_size("memory", mount.memory_bytes, "memory for writing behind and reading ahead",
                    {32 << 20});
  settings.add_duration("attributes-last", mount.attributes_last,
                        "names and attributes may be this old; 0: each call sees all changes",
                        {seconds(0), seconds(3600)});
  settings.add("leases", mount.leases, "answer from memory where no other client works");
  settings.add("write-back", mount.write_back,
               "changes are durable after about 1 s, or at fsync; needs leases");
  settings.add("snapshots", mount.snapshots, "each directory has a hidden .snapshots");
  settings.add("notify", mount.notify, "inotify reports the changes of other machines and doors");
  settings.add("at", moment, "mount the past, for reading: a snapshot, a time or a log entry");
  settings.add("log-file", options.log_file,
               "log of a mount in the background; default: in ticket-dir");
  settings.add(
      "rescue-dir", mount.rescue_directory,
      "gets files that the cluster does not take; default: in ticket-dir, or in /var/lib for root");
  settings.add("foreground", options.foreground, "stay in the foreground, and log to stderr");
}

Result<void> choose_moment(const std::string& text, mount::MountSettings& settings) {
  if (text.empty()) return {};
  if (settings.write_back) {
    return Error{Code::usage, "nothing is written to a mount of the past; leave write-back out"};
  }
  if (settings.notify) return Error{Code::usage, "the past does not change; leave notify out"};
  DFS_VALUE(settings.at, parse_moment_or_snapshot(text, wall_ms()));
  return {};
}

// The mount would wait for itself if its own files were inside it.
Result<void> place_own_files(GlobalOptions& global, MountOptions& options) {
  const std::string& directory = options.settings.directory;
  std::error_code error;
  if (options.log_file.empty() && !options.foreground) {
    std::string name = "zdfs-mount" + directory.substr(0, 200) + ".log";
    std::replace(name.begin(), name.end(), '/', '-');
    const std::string logs = global.ticket_directory.empty() ? "/var/log" : global.ticket_directory;
    if (fs::create_directories(logs, error)) fs::permissions(logs, fs::perms::owner_all, error);
    options.log_file = logs + "/" + name;
  }
  std::string& rescue = options.settings.rescue_directory;
  if (rescue.empty() && ::geteuid() == 0) rescue = kRescueDirectoryOfRoot;
  if (rescue.empty() && !global.ticket_directory.empty())
    rescue = global.ticket_directory + "/rescued";
  std::string& followed = global.cluster_file;
  if (!followed.empty()) followed = fs::absolute(followed, error);
  if (fs::weakly_canonical(followed, error).string().starts_with(directory + "/")) followed.clear();
  std::string token = global.ticket.starts_with("@") ? global.ticket.substr(1) : "";
  if (!token.empty()) global.ticket = "@" + fs::absolute(token, error).string();
  for (std::string* path :
       {&global.cache_directory, &global.ticket_directory, &options.log_file, &rescue, &token}) {
    if (path->empty()) continue;
    *path = fs::weakly_canonical(fs::absolute(*path, error), error);
    if (!(*path + "/").starts_with(directory + "/")) continue;
    return Error{Code::usage, "the mount needs " + *path +
                                  " and would hide it; choose another directory, or set cache-dir, "
                                  "ticket-dir, log-file and rescue-dir"};
  }
  return {};
}

// The directory may be a link to a mount. A dead mount has no canonical path.
std::optional<LocalMount> mount_behind(const std::string& directory) {
  if (auto mounted = mount_at(directory)) return mounted;
  std::error_code error;
  const fs::path real = fs::canonical(directory, error);
  return error ? std::nullopt : mount_at(real);
}

// True if the same path and moment are mounted there already, as when `mount -a` runs twice.
Result<bool> check_places(const std::vector<std::string>& places, mount::MountSettings& settings) {
  DFS_VALUE(settings.path, normal_path(path_of_source(places[0])));
  std::error_code error;
  if (const auto mounted = mount_behind(places[1])) {
    (void)fs::space(mounted->directory, error);
    const Moment at = mount::mounted_moment(mounted->directory);
    // The name of a snapshot may belong to another one by now.
    const bool is_same = mounted->path == settings.path && at == settings.at && at.snapshot.empty();
    if (!error && is_same) return true;
    return Error{
        Code::exists,
        mounted->directory +
            (error ? " has a mount whose process has ended" : " has a mount of " + mounted->path) +
            (at.is_now() ? "" : " in the past") + "; run dfsctl umount first"};
  }
  settings.directory = fs::canonical(places[1], error);
  if (error || !fs::is_directory(settings.directory, error)) {
    return Error{Code::not_found, places[1] + " is no directory; make it with mkdir -p"};
  }
  std::getline(std::ifstream("/proc/sys/kernel/hostname"), settings.host);
  return false;
}

void name_ignored(const std::string& option) {
  std::cerr << "mount.zdfs: ignores the option " << printable(option) << std::endl;
}

void drop_unknown_settings(const CLI::App& app, std::vector<std::string>& settings) {
  std::erase_if(settings, [&](const std::string& flag) {
    const std::string name = flag.substr(0, flag.find('='));
    if (!name.starts_with("--") || app.get_option_no_throw(name) != nullptr) return false;
    name_ignored(name.substr(2));
    return true;
  });
}

// Settings belong to the process, so only a new mount takes them.
void name_unused_settings(const MountArguments& arguments) {
  for (const std::string& flag : arguments.settings) {
    name_ignored(flag.substr(0, flag.find('=')).substr(flag.find_first_not_of('-')) +
                 ": the running mount keeps its settings");
  }
}

Result<void> check_flags(const KernelOptions& kernel, bool write_back) {
  if (!write_back || (kernel.flags & (MS_SYNCHRONOUS | MS_DIRSYNC)) == 0) return {};
  return Error{Code::usage, "write-back does not work with sync or dirsync; leave one out"};
}

Result<void> check_remount(const LocalMount& mounted, const KernelOptions& kernel) {
  const Result<mount::MountStatus> status = ask_mount(mounted.directory, mount::kStatusXattr);
  if (!status) return {};
  if (status->notify && (kernel.flags & MS_RDONLY) != 0) {
    return Error{Code::usage, "a read-only remount would end notify; unmount, and mount with ro"};
  }
  return check_flags(kernel, status->write_back);
}

// mount(8) repeats the whole line of fstab.
int run_remount(MountArguments& arguments) {
  const std::string& directory = arguments.places[1];
  const auto mounted = mount_behind(directory);
  if (!mounted) {
    return refuse_mount({Code::not_found, directory + " has no mount of ZDFS; leave out remount"});
  }
  if (const auto possible = check_remount(*mounted, arguments.kernel); !possible) {
    return refuse_mount(possible.error());
  }
  name_unused_settings(arguments);
  if (arguments.fake) return kExitOk;
  recover_trust(calling_mount_command(), mounted->directory, arguments);
  const Result<void> done = remount(mounted->directory, arguments.kernel);
  return done ? kExitOk : refuse_mount(done.error());
}

void log_last_crash(const Context& context, const MountOptions& options, const std::string& why) {
  (void)open_log({options.log_file, context.options.log_level});
  log_event(Level::error, "mount", "too many workers have crashed; unmount, and mount again",
            {{"last", why}});
  flush_log();
}

int run_mount(const std::vector<std::string>& words) {
  if (!words.empty() && words.front() == kSuccessorFlag) return run_successor();
  Result<MountArguments> arguments = read_mount_arguments(words);
  if (!arguments) return refuse_mount(arguments.error());
  if (::geteuid() == 0 && ::access(kDefaultConfig, R_OK) == 0 &&
      std::getenv("DFS_BROKER") == nullptr) {
    ::setenv("DFS_CONFIG", kDefaultConfig, 0);
  }
  Context context;
  context.command = "mount";
  MountOptions options;
  CLI::App app("Mounts a directory of a ZDFS cluster.", "mount.zdfs zdfs:/PATH DIR");
  app.footer(kMountFooter);
  app.set_version_flag("--version", version_text("mount.zdfs"));
  bool lists_libraries = false;
  app.add_flag("--libraries", lists_libraries, "print the files of all libraries that it loads");
  Settings settings(app);
  add_global_settings(settings, context.options);
  std::string moment;
  add_mount_settings(settings, options, moment);
  std::string& cluster_file = context.options.cluster_file;
  settings.add(
      "cluster-file", cluster_file,
      "follow broker and cluster-key in this file; default: the file that names the brokers");
  if (arguments->sloppy) drop_unknown_settings(app, arguments->settings);
  try {
    app.parse(std::vector<std::string>(arguments->settings.rbegin(), arguments->settings.rend()));
  } catch (const CLI::ParseError& error) {
    if (error.get_exit_code() == 0) return app.exit(error);
    return refuse_mount({Code::usage, std::string(error.what()) + "; see mount.zdfs --help"});
  }
  if (lists_libraries) {
    for (const std::string& file : all_libraries()) std::cout << file << std::endl;
    return kExitOk;
  }
  std::ranges::for_each(arguments->ignored, name_ignored);
  if (::access("/sys/fs/selinux/enforce", F_OK) != 0) {
    for (const std::string& label : std::exchange(arguments->kernel.labels, {})) {
      name_ignored(label.substr(0, label.find('=')) + ": this machine has no SELinux");
    }
  }
  const bool has_places = arguments->places.size() == 2;
  if (arguments->remount && has_places) return run_remount(*arguments);
  if (const auto complete = complete_client_settings(settings); !complete) {
    return refuse_mount(complete.error());
  }
  if (settings.print_requested()) return context.write(settings.print()) ? kExitOk : kExitFailed;
  if (settings.source_of("ticket").starts_with("flag") &&
      !context.options.ticket.starts_with("@")) {
    return refuse_mount({Code::usage, "all users can read the options; give ticket=@FILE"});
  }
  if (cluster_file.empty()) cluster_file = file_of_brokers(settings);
  context.waits_for_brokers = settings.source_of("timeout") != "default";
  const MadeSecurity security = client_security(context.options.security_options);
  if (!security) return refuse_mount(security.error());
  context.options.security = *security;
  if (!has_places) {
    return refuse_mount(
        {Code::usage,
         "name a path of the cluster and a directory: mount.zdfs zdfs:/PATH DIR [-o OPTIONS]"});
  }
  if (const auto fit = check_flags(arguments->kernel, options.settings.write_back); !fit) {
    return refuse_mount(fit.error());
  }
  if (options.settings.write_back && !options.settings.leases) {
    return refuse_mount({Code::usage, "write-back does not work with leases=off; leave one out"});
  }
  if (const auto chosen = choose_moment(moment, options.settings); !chosen)
    return refuse_mount(chosen.error());
  const Result<bool> mounted = check_places(arguments->places, options.settings);
  if (!mounted) return refuse_mount(mounted.error());
  if (*mounted) {
    std::cerr << "mount.zdfs: " << printable(arguments->places[1])
              << " has this mount already, and keeps its options" << std::endl;
  }
  if (*mounted || arguments->fake) return kExitOk;
  if (const auto placed = place_own_files(context.options, options); !placed)
    return refuse_mount(placed.error());
  recover_trust(calling_mount_command(), options.settings.directory, *arguments);
  options.kernel = arguments->kernel;
  return run_kept({options.foreground, options.settings.memory_bytes, words,
                   [&](int socket) { return run_first_worker(context, options, socket); },
                   [&](const std::string& why) { log_last_crash(context, options, why); }});
}

}  // namespace

}  // namespace dfs::cli

int main(int argc, char** argv) {
  dfs::tune_malloc();
  return dfs::cli::run_mount({argv + 1, argv + argc});
}
