#include "cli/mount/mount_worker.h"

#include <fcntl.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <unistd.h>

#include <fstream>
#include <iostream>

#include "actors/client/ask.h"
#include "actors/mount/fuse_device.h"
#include "broker/log.h"
#include "broker/text_file.h"
#include "cli/local/client_file.h"
#include "cli/mount/cluster_watch.h"
#include "cli/mount/keeper_link.h"
#include "cli/mount/kept_memory.h"
#include "cli/mount/libraries.h"
#include "cli/mount/mount_point.h"
#include "cli/mount/mount_will.h"
#include "messages/crypto/ticket_text.h"
#include "messages/doors/rights.h"
#include "messages/ticket.h"

namespace dfs::cli {

namespace {

// What the keeper gives a worker at its start.
struct Start {
  int socket = -1;
  Descriptor memory;
  Descriptor connection;
  Briefing briefing;
};

Result<Start> hear_start(int socket) {
  std::optional<Said> memory = hear(socket);
  std::optional<Said> briefed = memory ? hear(socket) : std::nullopt;
  if (!briefed) return Error{Code::usage, "only the keeper of a mount starts a successor"};
  DFS_VALUE(Briefing briefing, decode<Briefing>(briefed->text));
  return Start{socket, std::move(memory->descriptor), std::move(briefed->descriptor),
               std::move(briefing)};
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
  DFS_VALUE(const auto stored, TicketStore(options.ticket_directory)
                                   .find(options.brokers, options.security_options.cluster_keys));
  return stored && options.ticket.empty() ? stored->ticket.bytes : std::string();
}

// A token with fewer rights would fail the changes that a write-back mount has accepted already.
// A token for others has no uid. So its user may have another name only after a refusal.
bool can_replace(const std::string& ticket, const std::string& other,
                 const mount::MountSettings& settings, bool is_refused = false) {
  const auto first = unverified_ticket(ticket);
  const auto next = unverified_ticket(other);
  if (!first || !next) return false;
  const bool keeps_rights = (!next->read_only || first->read_only) &&
                            (next->below == first->below || is_within(settings.path, next->below));
  const bool is_same_user = next->cluster == first->cluster && next->uid == first->uid &&
                            (first->uid != kNobodyUid || next->user == first->user || is_refused);
  return is_same_user && next->others == first->others && (keeps_rights || !settings.write_back);
}

Task<void> give_signs(Bus& bus, int socket) {
  while (true) {
    say(socket, Word::alive);
    DFS_AWAIT(sleep(bus, std::chrono::milliseconds(500)));
  }
}

class Worker {
 public:
  Worker(Context& context, const MountOptions& options, Start start)
      : context_(context),
        options_(options),
        start_(std::move(start)),
        point_(options.settings.path, options.settings.directory, options.kernel) {}

  void continue_with(const Will& will) {
    point_.inherit(std::move(start_.connection), will.device);
    cluster_ = will.cluster;
  }

  int run() {
    pthread_sigmask(SIG_BLOCK, &ending_, nullptr);
    load_all_libraries();
    allow_many_files();
    // The session gets a thread for each job.
    if (context_.options.jobs < 6) context_.options.jobs = 6;
    Session& session = context_.session();
    if (!session.ready()) return refuse_mount(session.ready().error());
    ticket_ = context_.ticket();
    Result<void> served = session.run<void>([this](Client& client) { return mount(client); });
    if (!served && !is_first()) leave_to_successor(served.error());
    if (served && is_first()) served = introduce_mount();
    if (served) serve();
    point_.detach();
    say(start_.socket, Word::ending);
    const Result<void> stopped =
        device_ ? session.run<void>([this](Client&) { return end_device(device_); })
                : Result<void>();
    if (!stopped) log_event(Level::error, "mount", "unmounted", {{"why", stopped.error().text}});
    flush_log();
    if (!served) return refuse_mount(served.error());
    return stopped ? kExitOk : exit_code_of(stopped.code());
  }

 private:
  bool is_first() const { return start_.briefing.restarts == 0; }

  Task<Result<void>> mount(Client& client) {
    DFS_CO_VALUE(const std::span<char> memory, take_kept_memory(start_.memory));
    const Briefing& briefing = start_.briefing;
    device_ = std::make_unique<mount::FuseDevice>(
        client, dynamic_cast<Watching&>(client.bus()), options_.settings,
        mount::Keeping{memory, briefing.restarts, briefing.keeper, version_number()},
        [] { ::kill(::getpid(), SIGTERM); });
    DFS_AWAIT_OK(device_->mount(point_.attachment()));
    if (is_first()) {
      const Result<ClusterCard> card = DFS_AWAIT(ask_monitor(client, DescribeCluster{}));
      if (card) cluster_ = card->cluster;
    }
    co_return Result<void>();
  }

  // It must neither unmount nor change the notes.
  [[noreturn]] static void leave_to_successor(const Error& error) {
    log_event(Level::error, "mount", "cannot continue the mount", {{"why", error.text}});
    flush_log();
    std::_Exit(exit_code_of(error.code));
  }

  Result<void> introduce_mount() {
    DFS_CHECK(open_log({options_.log_file, context_.options.log_level}));
    read_ahead_further(options_.settings.directory, point_);
    leave_will();
    say(start_.socket, Word::connection, {}, point_.connection());
    say(start_.socket, Word::abort_file, {}, point_.open_abort_file().get());
    std::string& program = start_.briefing.program;
    if (program.starts_with(options_.settings.directory + "/")) {
      program.clear();
      say(start_.socket, Word::no_upgrades);
    }
    if (!options_.foreground) leave_terminal();
    return {};
  }

  void leave_will() const {
    const Will will{context_.options, options_, ticket_, point_.device_number(), cluster_};
    say(start_.socket, Word::will, encode_will(will));
  }

  // Until a signal comes.
  void serve() {
    context_.session().post(
        [this](Client& client) { client.scope().spawn(give_signs(client.bus(), start_.socket)); });
    const timespec period{1, 0};
    while (sigtimedwait(&ending_, nullptr, &period) < 0) {
      follow_cluster();
      follow_ticket();
      follow_program();
    }
  }

  bool has_keeper() const { return ::getppid() == static_cast<pid_t>(start_.briefing.keeper); }

  // This is like a crash, but between two steps of the client's thread.
  void give_way_to_successor() {
    flush_log();
    context_.session().post([](Client&) { ::kill(::getpid(), SIGKILL); });
  }

  // The sockets of a worker keep their keys, so new keys need a successor.
  void follow_cluster() {
    GlobalOptions& global = context_.options;
    std::vector<std::string>& keys = global.security_options.cluster_keys;
    const auto card = watch_.look(global.cluster_file, {global.brokers, keys, cluster_});
    if (!card) return;
    log_event(Level::warn, "mount", "the mount takes new addresses or keys of its cluster",
              {{"file", global.cluster_file}});
    global.brokers = card->brokers;
    const bool has_new_keys = std::exchange(keys, card->cluster_keys) != card->cluster_keys;
    leave_will();
    if (has_new_keys && has_keeper()) return give_way_to_successor();
    context_.session().post([brokers = card->brokers](Client& client) {
      for (const std::string& broker : brokers) client.bus().add_broker(broker);
    });
  }

  Task<Result<bool>> needs_ticket() { co_return device_->system.common().session.needs_ticket(); }

  // A mount outlives its tickets. It takes each new one of the same user.
  void follow_ticket() {
    const Result<std::string> found = ticket_on_disk(context_.options);
    if (!found || *found == ticket_) return;
    const auto is_refused =
        context_.session().run<bool>([this](Client&) { return needs_ticket(); });
    if (!can_replace(ticket_, *found, options_.settings, is_refused && *is_refused)) return;
    ticket_ = *found;
    leave_will();
    context_.session().post([ticket = ticket_](Client& client) { client.set_ticket(ticket); });
  }

  // A new file counts when it has stayed the same for two looks.
  void follow_program() {
    const Briefing& briefing = start_.briefing;
    if (briefing.program.empty() || !has_keeper()) return;
    const std::string stamp = stamp_of(briefing.program);
    if (std::exchange(last_stamp_, stamp) != stamp || stamp.empty() || stamp == briefing.stamp) {
      return;
    }
    log_event(Level::warn, "mount", "the worker ends for an upgrade",
              {{"program", briefing.program}});
    give_way_to_successor();
  }

  Context& context_;
  const MountOptions& options_;
  Start start_;
  MountPoint point_;
  const sigset_t ending_ = ending_signals(options_.foreground);
  std::unique_ptr<mount::FuseDevice> device_;
  std::string ticket_;
  std::string cluster_;  // its id
  ClusterWatch watch_;
  std::string last_stamp_;
};

// The ticket on the disk may be newer than that of the will. It may also be another user's, or
// gone.
void choose_ticket(Context& context, const std::string& last,
                   const mount::MountSettings& settings) {
  const Result<std::string> found = ticket_on_disk(context.options);
  if (found && (*found == last || can_replace(last, *found, settings))) return;
  context.use_ticket(last);
}

}  // namespace

int refuse_mount(const Error& error) {
  std::cerr << "mount.zdfs: " << printable(error.text) << std::endl;
  return exit_code_of(error.code);
}

int run_first_worker(Context& context, const MountOptions& options, int socket) {
  Result<Start> start = hear_start(socket);
  return start ? Worker(context, options, std::move(*start)).run() : refuse_mount(start.error());
}

int run_successor() {
  ::prctl(PR_SET_NAME, "mount.zdfs");
  ::fcntl(kKeeperSocket, F_SETFD, FD_CLOEXEC);
  Result<Start> start = hear_start(kKeeperSocket);
  const Result<Will> will = start ? decode_will(start->briefing.will) : start.error();
  if (!will) return refuse_mount(will.error());
  Context context;
  context.command = "mount";
  context.options = will->global;
  choose_ticket(context, will->ticket, will->options.settings);
  (void)open_log({will->options.log_file, context.options.log_level});  // the mount matters more
  log_event(Level::warn, "mount", "a new worker continues the mount",
            {{"why", start->briefing.why},
             {"version", version_number()},
             {"restarts", start->briefing.restarts}});
  Worker worker(context, will->options, std::move(*start));
  worker.continue_with(*will);
  return worker.run();
}

}  // namespace dfs::cli
