// What the commands of dfsctl share. Parsing a command line leaves the chosen command in
// Context::run. command.h shows how to declare one.
#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "actors/client/client.h"
#include "actors/client/session.h"
#include "cli/command.h"
#include "cli/local/local_cache.h"
#include "cli/local/security_options.h"
#include "cli/local/ticket_store.h"
#include "cli/parsing/exit_codes.h"
#include "cli/parsing/paths.h"
#include "cli/parsing/rights_text.h"
#include "cli/terminal/output.h"
#include "cli/views/heads_view.h"
#include "cli/views/user_directory.h"
#include "messages/users.h"

namespace dfs::cli {

struct GlobalOptions {
  std::vector<std::string> brokers = {"tcp://127.0.0.1:7000"};
  bool json = false;
  bool quiet = false;
  Duration timeout = std::chrono::seconds(30);
  uint32_t jobs = 4;
  bool spread_reads = false;
  bool find_heads = true;
  std::string brokers_file = {};  // a log-in writes the heads into it; empty: into no file
  std::string cluster_file = {};  // the file that has named the brokers; a mount follows it
  std::string ticket;             // as text, or @FILE with that text
  std::string ticket_directory = TicketStore::default_directory();
  std::string log_level = "warn";
  std::string cache_directory = default_cache_directory();
  uint64_t cache_bytes = kCacheBytesDefault;
  SecurityOptions security_options = {};
  std::shared_ptr<Security> security = {};  // what follows from them
};

// A moment that an option names, and that may as well be the name of a snapshot.
struct DoubtfulMoment {
  std::string option;  // "--at"
  std::string text;
  Moment* moment = nullptr;
  const CLI::App* command = nullptr;
};

// What a command works with: the options, the cluster, and where its results go. One per process.
// fail(), warn() and print() may be called from any thread.
class Context {
 public:
  Context();
  ~Context();
  GlobalOptions options;
  std::string command;             // "put", "cluster status"
  bool local = false;              // the command needs no cluster and no keys
  bool stale = false;              // let any head answer
  bool verbose = false;            // print each thing that is done
  bool waits_for_brokers = false;  // for as long as --timeout says, also while none is there at all
  Moment at = {};                  // show what was then
  Links links = Links::followed;   // in directories that are listed
  bool no_cache = false;           // of content, on this machine
  bool trusts_events = false;      // see ClientSettings
  std::vector<DoubtfulMoment> doubtful_moments = {};
  std::function<Result<void>()> look_up;  // finds the machine that an argument names
  std::function<int()> run;
  // Does what the command line said, when it is clear which moments it meant.
  int perform();

  // Connects at first use. Aborts nothing: an unreachable cluster shows in the first request.
  Session& session();
  // The brokers of the options, and the heads that commands have found with these options.
  std::vector<std::string> known_brokers() const;
  // The ticket that requests carry: that of the options, else the one that was kept; empty: none.
  const std::string& ticket();
  void use_ticket(std::string ticket) { ticket_ = std::move(ticket); }  // before the first request
  // Keeps what a log-in gave for the commands to come, or forgets it. `local_io`.
  Result<void> keep_ticket(const TicketReply& session);
  Result<void> drop_ticket();
  // Ends what is under way, from the thread that watches for Ctrl-C.
  void interrupt();
  bool interrupted() const { return interrupted_; }
  // For the shell, before each of its commands: forgets how the last one ended, but keeps the
  // connection and who is logged in.
  void begin_command();
  std::atomic<bool> in_shell = false;   // an interrupt ends a command, and not the program
  std::atomic<bool> at_prompt = false;  // nothing is under way that would have to be ended first
  std::atomic<bool> ending = false;     // by a signal that is for the program

  // Says on stderr what went wrong with `subject` (a path, or empty) and what to try; returns the
  // exit status, which is also kept as status() unless an earlier failure is.
  int fail(std::string_view subject, const Error& error);
  void warn(std::string_view text);
  void say(std::string_view line);  // on stderr, unless --quiet
  // A line of results on stdout. Its failure (a full disk, and not a closed pipe) ends in status().
  void print(std::string_view line);
  // The same for any bytes, such as many lines; false when it failed.
  bool write(std::string_view bytes);
  // The line that says what was done, on stdout, unless --quiet. Scripts read it. When stdout
  // carries a file, it goes to stderr, and only to a terminal or as JSON.
  void summary(std::string_view line, bool stdout_is_data = false);
  // The same for a command whose stdout stays empty without --json.
  void remark(std::string_view line, bool stdout_is_data = false);

  int status() const { return status_; }
  bool reader_left() const { return reader_left_; }  // of stdout, as head(1) does
  bool json() const { return options.json; }
  // A name for people on a terminal, as it is for a pipe.
  static std::string shown(std::string_view name);

  // The content that is kept on this machine; an error tells why none is. For all that read files
  // it is only a help.
  const Result<std::shared_ptr<DiskCache>>& cache();

  // What the numbers in the namespace mean, and the other way round; asked for when needed.
  UserDirectory& users();
  FindOwner owner_finder();  // the same, for the parsers of owners and access lists
  // The name, or the number as text. Without a ticket it asks nothing.
  std::string owner_name(uint32_t uid);
  // add_info(), with the names of the owner and the group.
  JsonLine& add_entry_to(JsonLine& line, const InodeInfo& info);

  Result<StatReply> look_at(const std::string& path, Moment moment);
  Result<InodeInfo> stat(const std::string& path);
  Result<InodeInfo> stat(const std::string& path, Moment moment);
  // The same of what a symbolic link at `path` leads to, as stat(2) tells it; the others tell of
  // the link itself, as lstat(2).
  Result<InodeInfo> stat_followed(const std::string& path);
  Result<InodeInfo> stat_followed(const std::string& path, Moment moment);
  // The kind of thing at the remote `path`, links followed; an absent one is no error.
  Result<TargetKind> kind_of(const std::string& path);

  // Remembers how old an answer may be, with --stale; the oldest of all is told by tell_freshness()
  // at the end.
  void note(const Freshness& freshness);
  void tell_freshness();
  JsonLine& add_freshness_to(JsonLine& line) const;  // what is known so far, if anything

 private:
  Error explained(Error error);
  Result<std::string> find_ticket();
  void renew_ticket();
  void find_heads();
  Duration wait_for_brokers();

  struct RenewalTarget;  // where a renewed ticket is kept
  std::unique_ptr<Session> session_;
  std::optional<std::string> ticket_;
  std::optional<StoredTicket> stored_;  // where it comes from, unless from the options
  std::shared_ptr<RenewalTarget> renewal_;
  std::atomic<Session*> live_session_ = nullptr;
  std::mutex interrupting_;  // so that no Ctrl-C of one command ends the next
  std::atomic<bool> interrupted_ = false;
  std::atomic<int> status_ = kExitOk;
  bool reader_left_ = false;  // of stdout
  std::optional<Freshness> freshness_;
  std::unique_ptr<UserDirectory> users_;
  std::optional<Result<std::shared_ptr<DiskCache>>> cache_;
};

// The heads as any of them knows them, and what each says when it is asked directly; either takes
// at most `deadline`.
Result<HeadsView> look_at_heads(Context& context, Duration deadline);

// Declares --stale for a command that reads.
void add_stale_flag(Command command);
// Declares -v for a command that changes things, one by one.
void add_verbose_flag(Command command);
// Declares --no-cache for one that reads files.
void add_cache_flag(Command command);
// Declares --at for one that can read the past; it is then in Context::at.
Option add_at_option(Command command);
// A moment as a parameter named `name`.
Option add_moment_option(Command command, const std::string& name, Moment& moment,
                         const std::string& description);
// Asks the cluster whether there are snapshots of the names in Context::doubtful_moments, which are
// meant then, and says so.
Result<void> settle_moments(Context& context);

// Calls `visit` for every entry of the remote directory, in order of names, page by page, until it
// returns false.
Result<void> for_each_entry(Context& context, const std::string& directory,
                            const std::function<bool(const ListEntry&)>& visit);

}  // namespace dfs::cli
