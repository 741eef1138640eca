// mount.zdfs: the program behind `mount -t zdfs`, /etc/fstab and `dfsctl mount`.
#include <sys/resource.h>
#include <sys/stat.h>
#include <unistd.h>

#include <CLI/CLI.hpp>
#include <csignal>
#include <filesystem>
#include <fstream>
#include <iostream>

#include "actors/client/invite.h"
#include "actors/mount/fuse_device.h"
#include "broker/log.h"
#include "broker/runtime/process.h"
#include "broker/text_file.h"
#include "cli/command_line.h"
#include "cli/local/client_file.h"
#include "cli/local/mount_table.h"
#include "cli/mount/mount_arguments.h"
#include "cli/mount/mount_point.h"
#include "cli/mount/mount_watchdog.h"
#include "messages/crypto/ticket_text.h"
#include "messages/ticket.h"

namespace dfs::cli {

namespace {

namespace fs = std::filesystem;
using std::chrono::seconds;

constexpr const char* kDefaultConfig = "/etc/zdfs/mount.conf";
constexpr const char* kMountFooter =
    "Give each setting as an option: -o NAME=VALUE,NAME=VALUE. The options of mount(8) work too,\n"
    "such as ro, suid, dev, noexec and remount, and so does allow_other. -s ignores unknown\n"
    "options, and -f only checks. Without `config`, root reads /etc/zdfs/mount.conf if it exists.\n"
    "\n"
    "Examples:\n"
    "  mount -t zdfs zdfs:/ /mnt/zdfs\n"
    "  mount -t zdfs zdfs:/films /mnt/films -o ro,config=/etc/zdfs/films.conf";

struct MountOptions {
  mount::MountSettings settings;
  KernelOptions kernel;
  std::string log_file;
  bool foreground = false;
};

int refuse(const Error& error) {
  std::cerr << "mount.zdfs: " << printable(error.text) << std::endl;
  return exit_code_of(error.code);
}

void add_mount_settings(Settings& settings, MountOptions& options) {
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
  settings.add("log-file", options.log_file,
               "log of a mount in the background; default: in ticket-dir");
  settings.add("foreground", options.foreground, "stay in the foreground, and log to stderr");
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
  std::string token = global.ticket.starts_with("@") ? global.ticket.substr(1) : "";
  if (!token.empty()) global.ticket = "@" + fs::absolute(token, error).string();
  for (std::string* path :
       {&global.cache_directory, &global.ticket_directory, &options.log_file, &token}) {
    if (path->empty()) continue;
    *path = fs::weakly_canonical(fs::absolute(*path, error), error);
    if (!(*path + "/").starts_with(directory + "/")) continue;
    return Error{Code::usage, "the mount needs " + *path +
                                  " and would hide it; choose another directory, or set cache-dir, "
                                  "ticket-dir and log-file"};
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

// True if the same path is mounted there already, as when `mount -a` runs twice.
Result<bool> check_places(const std::vector<std::string>& places, mount::MountSettings& settings) {
  DFS_VALUE(settings.path, normal_path(path_of_source(places[0])));
  std::error_code error;
  if (const auto mounted = mount_behind(places[1])) {
    (void)fs::space(mounted->directory, error);
    if (!error && mounted->path == settings.path) return true;
    return Error{Code::exists, mounted->directory +
                                   (error ? " has a mount whose process has ended"
                                          : " has a mount of " + mounted->path) +
                                   "; run dfsctl umount first"};
  }
  settings.directory = fs::canonical(places[1], error);
  if (error || !fs::is_directory(settings.directory, error)) {
    return Error{Code::not_found, places[1] + " is no directory; make it with mkdir -p"};
  }
  std::getline(std::ifstream("/proc/sys/kernel/hostname"), settings.host);
  return false;
}

// The disk cache has a file open for each object that is being read.
void allow_many_files() {
  rlimit limit{};
  if (::getrlimit(RLIMIT_NOFILE, &limit) != 0) return;
  limit.rlim_cur = limit.rlim_max;
  ::setrlimit(RLIMIT_NOFILE, &limit);
}

// Only root may. The stat(2) waits for the first exchange with the kernel, which resets the value.
void read_ahead_further(const std::string& directory, const MountPoint& point) {
  struct stat ignored {};
  if (::stat(directory.c_str(), &ignored) != 0) return;
  std::ofstream("/sys/class/bdi/" + point.device() + "/read_ahead_kb") << 2 * kPartBytes / 1024;
}

Task<void> give_signs(Bus& bus, SignOfLife sign, int abort_file) {
  while (true) {
    sign(abort_file);
    DFS_AWAIT(sleep(bus, std::chrono::milliseconds(500)));
  }
}

Task<Result<void>> end_device(std::unique_ptr<mount::FuseDevice>& device) {
  Result<void> stopped = DFS_AWAIT(device->stop());
  DFS_AWAIT(sleep(device->system.common().bus, Duration::zero()));  // off the stack of its flows
  device.reset();
  co_return stopped;
}

Result<std::string> ticket_on_disk(const GlobalOptions& options) {
  if (options.ticket.starts_with("@")) {
    DFS_VALUE(const std::string text, read_text_file(options.ticket.substr(1), only_word));
    return ticket_of_text(text);
  }
  DFS_VALUE(const auto stored, TicketStore(options.ticket_directory).find(options.brokers));
  return stored && options.ticket.empty() ? stored->ticket.bytes : std::string();
}

// A mount outlives its tickets. Until a signal comes, it takes each new one of the same user.
void follow_ticket(Context& context, const sigset_t& ending) {
  std::string used = context.ticket();
  const auto first = unverified_ticket(used);
  const timespec period{2, 0};
  while (sigtimedwait(&ending, nullptr, &period) < 0) {
    const Result<std::string> found = ticket_on_disk(context.options);
    if (!first || !found || *found == used) continue;
    const auto next = unverified_ticket(*found);
    if (!next || next->user != first->user || next->others != first->others) continue;
    used = *found;
    context.session().post([used](Client& client) { client.set_ticket(used); });
  }
}

int serve(Context& context, const MountOptions& options, const SignOfLife& sign) {
  const sigset_t ending = ending_signals(options.foreground);
  pthread_sigmask(SIG_BLOCK, &ending, nullptr);
  allow_many_files();
  // The session gets a thread for each job. Notices to the kernel may block four of them.
  if (context.options.jobs < 6) context.options.jobs = 6;
  Session& session = context.session();
  if (!session.ready()) return refuse(session.ready().error());
  MountPoint point(options.settings.path, options.settings.directory, options.kernel);
  std::unique_ptr<mount::FuseDevice> device;
  Result<void> served = session.run<void>([&](Client& client) {
    const auto unmounted = [] { ::kill(::getpid(), SIGTERM); };
    auto& watching = dynamic_cast<Watching&>(client.bus());
    device = std::make_unique<mount::FuseDevice>(client, watching, options.settings, unmounted);
    return device->mount(point.attachment());
  });
  if (served) served = open_log({options.log_file, context.options.log_level});
  const Descriptor abort_file = point.open_abort_file();
  if (served) {
    read_ahead_further(options.settings.directory, point);
    if (!options.foreground) leave_terminal();
    session.post([sign, file = abort_file.get()](Client& client) {
      client.scope().spawn(give_signs(client.bus(), sign, file));
    });
    if (context.options.find_heads) {
      session.post([](Client& client) { client.scope().spawn(keep_finding_heads(client)); });
    }
    follow_ticket(context, ending);
  }
  point.detach();
  const Result<void> stopped = session.run<void>([&](Client&) { return end_device(device); });
  if (!stopped) log_event(Level::error, "mount", "unmounted", {{"why", stopped.error().text}});
  flush_log();
  if (!served) return refuse(served.error());
  return stopped ? kExitOk : exit_code_of(stopped.code());
}

void drop_unknown_settings(const CLI::App& app, std::vector<std::string>& settings) {
  std::erase_if(settings, [&](const std::string& flag) {
    const std::string name = flag.substr(0, flag.find('='));
    if (!name.starts_with("--") || app.get_option_no_throw(name) != nullptr) return false;
    std::cerr << "mount.zdfs: ignores the option " << printable(name.substr(2)) << std::endl;
    return true;
  });
}

// mount(8) repeats the whole line of fstab. Its settings are for a new process, and stay unused.
int run_remount(MountArguments& arguments) {
  const std::string& directory = arguments.places[1];
  const auto mounted = mount_behind(directory);
  if (!mounted) {
    return refuse({Code::not_found, directory + " has no mount of ZDFS; leave out remount"});
  }
  if (arguments.fake) return kExitOk;
  recover_trust(calling_mount_command(), mounted->directory, arguments);
  const Result<void> done = remount(mounted->directory, arguments.kernel);
  return done ? kExitOk : refuse(done.error());
}

int run_mount(const std::vector<std::string>& words) {
  Result<MountArguments> arguments = read_mount_arguments(words);
  if (!arguments) return refuse(arguments.error());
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
  Settings settings(app);
  add_global_settings(settings, context.options);
  add_mount_settings(settings, options);
  if (arguments->sloppy) drop_unknown_settings(app, arguments->settings);
  try {
    app.parse(std::vector<std::string>(arguments->settings.rbegin(), arguments->settings.rend()));
  } catch (const CLI::ParseError& error) {
    if (error.get_exit_code() == 0) return app.exit(error);
    return refuse({Code::usage, std::string(error.what()) + "; see mount.zdfs --help"});
  }
  const bool has_places = arguments->places.size() == 2;
  if (arguments->remount && has_places) return run_remount(*arguments);
  if (const auto complete = complete_client_settings(settings); !complete) {
    return refuse(complete.error());
  }
  if (settings.print_requested()) return context.write(settings.print()) ? kExitOk : kExitFailed;
  if (settings.source_of("ticket").starts_with("flag") &&
      !context.options.ticket.starts_with("@")) {
    return refuse({Code::usage, "all users can read the options; give ticket=@FILE"});
  }
  context.waits_for_brokers = settings.source_of("timeout") != "default";
  const MadeSecurity security = client_security(context.options.security_options);
  if (!security) return refuse(security.error());
  context.options.security = *security;
  if (!has_places) {
    return refuse(
        {Code::usage,
         "name a path of the cluster and a directory: mount.zdfs zdfs:/PATH DIR [-o OPTIONS]"});
  }
  const bool syncs = (arguments->kernel.flags & (MS_SYNCHRONOUS | MS_DIRSYNC)) != 0;
  if (options.settings.write_back && (syncs || !options.settings.leases)) {
    return refuse({Code::usage, std::string("write-back does not work with ") +
                                    (syncs ? "sync or dirsync" : "leases=off") +
                                    "; leave one out"});
  }
  const Result<bool> mounted = check_places(arguments->places, options.settings);
  if (!mounted) return refuse(mounted.error());
  if (*mounted || arguments->fake) return kExitOk;
  if (const auto placed = place_own_files(context.options, options); !placed)
    return refuse(placed.error());
  recover_trust(calling_mount_command(), options.settings.directory, *arguments);
  options.kernel = arguments->kernel;
  const auto silence_max = std::clamp<Duration>(options.settings.patience, seconds(5), seconds(60));
  return run_watched(silence_max, options.foreground,
                     [&](const SignOfLife& sign) { return serve(context, options, sign); });
}

}  // namespace

}  // namespace dfs::cli

int main(int argc, char** argv) {
  dfs::tune_malloc();
  return dfs::cli::run_mount({argv + 1, argv + argc});
}
