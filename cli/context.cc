#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <cstdio>
#include <cstring>
#include <iostream>
#include <mutex>

#include "actors/client/ask.h"
#include "broker/head_book.h"
#include "broker/runtime/trace_notes.h"
#include "broker/text_file.h"
#include "cli/commands.h"
#include "cli/local/broker_doors.h"
#include "cli/local/client_file.h"
#include "cli/local/failures.h"
#include "cli/parsing/time_text.h"
#include "cli/terminal/colours.h"
#include "cli/terminal/line_editor.h"
#include "messages/clocks.h"
#include "messages/reasons.h"
#include "messages/ticket.h"

namespace dfs::cli {

namespace {

std::mutex& output_mutex() {
  static std::mutex mutex;
  return mutex;
}

// The time that finding out what is wrong may take.
constexpr Duration kDiagnosis = std::chrono::milliseconds(300);
// Names are for the eye: numbers do as well.
constexpr Duration kNamesDeadline = std::chrono::seconds(2);

// For an error that tells what is wrong.
constexpr Duration kLeastTime = std::chrono::milliseconds(200);

StoredTicket stored_ticket(const TicketReply& got, const std::string& cluster,
                           const std::vector<std::string>& brokers,
                           const std::vector<std::string>& cluster_keys) {
  StoredTicket stored;
  stored.ticket = got.ticket;
  stored.cluster = cluster;
  stored.user = got.user;
  stored.brokers = brokers;
  stored.cluster_keys = cluster_keys;
  stored.got_ms = wall_ms();
  stored.lasts_ms = got.lasts_ms;
  stored.must_change = got.must_change;
  return stored;
}

void clear_progress_line() {
  if (isatty(STDERR_FILENO) != 0) std::fputs("\r\x1b[K", stderr);
}

// "not_found" as a person says it.
std::string spoken(Code code) {
  switch (code) {
    case Code::is_directory:
      return "is a directory";
    case Code::not_directory:
      return "is not a directory";
    case Code::exists:
      return "exists already";
    default:
      break;
  }
  std::string name = name_of(code);
  for (char& letter : name) letter = letter == '_' ? ' ' : letter;
  return name;
}

// Keeps what explain may be asked about; returns its id, or nothing when no request was made.
std::string keep_failure(const Context& context, std::string_view subject, const Error& error) {
  const auto trace = error.cause.find("trace");
  if (trace == error.cause.end()) return {};
  Failure failure;
  failure.trace = trace->second;
  // All requests of a command that is traced have one trace.
  const uint64_t followed = TraceNotes::of_process().followed();
  if (followed != 0) failure.trace = trace_text(followed);
  failure.time_ms = wall_ms();
  failure.waited_ms = context.options.timeout / std::chrono::milliseconds(1);
  failure.command = context.command;
  failure.subject = subject;
  failure.code = static_cast<uint16_t>(error.code);
  failure.text = error.text;
  failure.cause = error.cause;
  (void)Failures(TicketStore::default_directory()).add(failure);
  return failure.id();
}

// Many texts end with the path, which stands at the beginning of the line already.
std::string without_subject(std::string text, std::string_view subject) {
  const std::string tail = ": " + std::string(subject);
  if (!subject.empty() && text.ends_with(tail)) text.erase(text.size() - tail.size());
  return text;
}

}  // namespace

// Shared with the client's thread, which renews the ticket of a long session by itself.
struct Context::RenewalTarget {
  std::mutex mutex;
  std::string cluster;  // empty: the ticket is not one that is kept
  std::vector<std::string> brokers;

  void set(const StoredTicket* ticket) {
    const std::scoped_lock lock(mutex);
    cluster = ticket == nullptr ? "" : ticket->cluster;
    brokers = ticket == nullptr ? std::vector<std::string>() : ticket->brokers;
  }
};

Context::Context() : renewal_(std::make_shared<RenewalTarget>()) {}
Context::~Context() = default;

Session& Context::session() {
  if (!session_) {
    SessionSettings settings;
    settings.writes_packs = true;
    settings.brokers = options.brokers;
    settings.finds_heads = options.find_heads;
    settings.state_directory = options.ticket_directory;
    settings.deadline = wait_for_brokers();
    settings.pool_threads = std::max<size_t>(4, options.jobs);
    settings.ticket = ticket();
    settings.security = options.security;
    if (cache()) settings.cache = *cache();
    settings.trusts_events = trusts_events;
    settings.spreads_reads = options.spread_reads;
    settings.ticket_renewed = [store = TicketStore(options.ticket_directory),
                               keys = options.security_options.cluster_keys,
                               target = renewal_](const TicketReply& renewed) {
      const std::scoped_lock lock(target->mutex);
      if (target->cluster.empty()) return;
      (void)store.save(stored_ticket(renewed, target->cluster, target->brokers, keys));
    };
    session_ = std::make_unique<Session>(std::move(settings));
    live_session_ = session_.get();
    if (interrupted_) session_->cancel();  // before there was one to be ended
    renew_ticket();
  }
  return *session_;
}

std::vector<std::string> Context::known_brokers() const {
  if (!options.find_heads) return options.brokers;
  const auto book =
      open_head_book(options.brokers, options.security.get(), {options.ticket_directory});
  return book->known().brokers();
}

// A client gives up early when no broker accepts its connections. Who said how long to wait has
// brokers waited for that are being started; returns what is left of that time.
Duration Context::wait_for_brokers() {
  if (!waits_for_brokers) return options.timeout;
  const Instant begun = steady_now();
  const auto interrupted = [this] { return interrupted_.load(); };
  wait_for_a_door(known_brokers(), options.timeout, interrupted);
  // The connection of a shell is for commands to come, too.
  if (in_shell) return options.timeout;
  return std::max<Duration>(options.timeout - (steady_now() - begun), kLeastTime);
}

Result<std::string> Context::find_ticket() {
  if (options.ticket.starts_with("@")) {
    const auto text = read_text_file(options.ticket.substr(1), only_word);
    return text ? ticket_of_text(*text) : text.error();
  }
  if (!options.ticket.empty()) return ticket_of_text(options.ticket);
  auto stored = TicketStore(options.ticket_directory)
                    .find(options.brokers, options.security_options.cluster_keys);
  if (!stored) return stored.error();
  // Whether its time is over is for the heads to say: the clock here may be wrong.
  if (!*stored) return std::string();
  stored_ = std::move(**stored);
  renewal_->set(&*stored_);
  return stored_->ticket.bytes;
}

const std::string& Context::ticket() {
  if (!ticket_) {
    auto found = find_ticket();
    if (!found) warn(found.error().text);
    ticket_ = found ? std::move(*found) : std::string();
  }
  return *ticket_;
}

// When half of its time is over. Whatever keeps that from being done, the ticket is still good.
void Context::renew_ticket() {
  if (!stored_ || stored_->must_change || !stored_->wants_renewal(wall_ms())) return;
  const bool logs_in = command == "login" || command == "signup" || command == "logout";
  if (logs_in) return;
  auto renewed = session_->run<TicketReply>([](Client& client) { return client.renew_ticket(); });
  if (renewed) (void)keep_ticket(*renewed);
}

// Each new ticket is an occasion for this. So it costs a command no request, most of the time.
void Context::find_heads() {
  if (!options.find_heads || options.brokers_file.empty()) return;
  const auto card = session().run<ClusterCard>(
      [](Client& client) { return ask_within(client, DescribeCluster{}, kNamesDeadline); });
  if (!card || (card->brokers == options.brokers &&
                card->cluster_keys == options.security_options.cluster_keys))
    return;
  if (write_client_file(options.brokers_file, *card, "")) options.brokers = card->brokers;
}

Result<void> Context::keep_ticket(const TicketReply& session) {
  auto ticket = unverified_ticket(session.ticket.bytes);
  if (!ticket) return ticket.error();
  if (command != "connect") find_heads();
  StoredTicket stored = stored_ticket(session, ticket->cluster, options.brokers,
                                      options.security_options.cluster_keys);
  DFS_CHECK(TicketStore(options.ticket_directory).save(stored));
  ticket_ = session.ticket.bytes;
  this->session().post([bytes = *ticket_](Client& client) { client.set_ticket(bytes); });
  stored_ = std::move(stored);
  renewal_->set(&*stored_);
  users_.reset();
  return {};
}

Result<void> Context::drop_ticket() {
  ticket_ = std::string();
  renewal_->set(nullptr);
  if (session_) session_->post([](Client& client) { client.set_ticket({}); });
  if (!stored_) return {};
  const std::string cluster = stored_->cluster;
  stored_.reset();
  return TicketStore(options.ticket_directory).remove(cluster);
}

void Context::interrupt() {
  const std::scoped_lock lock(interrupting_);
  // It was typed before the prompt was there, for a command that is over.
  if (at_prompt && ctrl_c_is_key()) return;
  interrupted_ = true;
  status_ = kExitInterrupted;
  if (Session* session = live_session_) session->cancel();
}

int Context::perform() {
  Result<void> settled = settle_moments(*this);
  if (settled && look_up) settled = look_up();
  return settled ? run() : fail("", settled.error());
}

void Context::begin_command() {
  const std::scoped_lock lock(interrupting_);
  command.clear();
  stale = false;
  verbose = false;
  at = Moment();
  doubtful_moments.clear();
  links = Links::followed;
  no_cache = false;
  look_up = nullptr;
  run = nullptr;
  freshness_.reset();
  status_ = kExitOk;
  interrupted_ = false;
  reader_left_ = false;
  if (session_) session_->resume();
  std::cout.clear();
}

// When the heads were asked and none of them leads, that is what to tell.
Error Context::explained(Error error) {
  error = told_of_clocks(std::move(error), wall_ms());
  const auto service = error.cause.find("service");
  const bool of_heads = service != error.cause.end() &&
                        (service->second == "monitor" || service->second == kLockService);
  if (!of_heads || exit_code_of(error.code) != kExitUnavailable) return error;
  // Where no broker is there is no head to ask, and the error says so already.
  if (!any_accepts(known_brokers(), kDiagnosis)) return error;
  auto view = look_at_heads(*this, kDiagnosis);
  if (!view || view->list.leader != 0) return error;
  error.text = no_leader_text(*view);
  error.cause["reason"] = reason::kNoLeader;
  return error;
}

int Context::fail(std::string_view subject, const Error& failure) {
  // What a Ctrl-C tore down needs no explanation.
  if (interrupted_) return kExitInterrupted;
  const Error error = explained(failure);
  const std::string id = keep_failure(*this, subject, error);
  const int code = exit_code_of(error.code);
  int expected = kExitOk;
  status_.compare_exchange_strong(expected, code);
  const std::scoped_lock lock(output_mutex());
  clear_progress_line();
  if (json()) {
    JsonLine line;
    line.add("command", command).add("path", subject).add("error", name_of(error.code));
    line.add("text", error.text).add("exit", code);
    if (!id.empty()) line.add("id", id);
    for (const auto& [key, value] : error.cause) line.add("cause_" + key, value);
    std::cerr << line.str() << std::endl;
    return code;
  }
  std::string text = painted_for(STDERR_FILENO, Colour::bad, "dfsctl " + command + ":") + " ";
  // Messages about local files name them already.
  const bool local = error.code == Code::local_io || error.code == Code::local_changed;
  if (!subject.empty() && !local) text += printable(subject) + ": ";
  if (error.code != Code::usage && !local) text += spoken(error.code) + ": ";
  text += printable(without_subject(error.text, subject));
  if (const std::string hint = hint_for(error, command, std::string(subject)); !hint.empty())
    text += "; " + hint;
  if (!id.empty() && leaves_questions(error.code)) text += " (more: dfsctl explain " + id + ")";
  std::cerr << text << std::endl;
  return code;
}

void Context::say(std::string_view line) {
  if (options.quiet) return;
  const std::scoped_lock lock(output_mutex());
  clear_progress_line();
  std::cerr << line << std::endl;
}

void Context::warn(std::string_view text) {
  say("dfsctl " + command + ": warning: " + std::string(text));
}

void Context::print(std::string_view line) {
  write(std::string(line) + '\n');
}

bool Context::write(std::string_view bytes) {
  const std::scoped_lock lock(output_mutex());
  std::cout << bytes << std::flush;
  if (std::cout) return true;
  const int why = errno;
  // A closed pipe (`dfsctl find / | head`) is the reader's choice and no failure; a full disk is
  // one.
  reader_left_ |= why == EPIPE;
  if (reader_left_ || status_ != kExitOk) return false;
  status_ = kExitFailed;
  std::cerr << "dfsctl " << command << ": stdout: " << std::strerror(why) << '\n';
  return false;
}

void Context::summary(std::string_view line, bool stdout_is_data) {
  if (options.quiet) return;
  {
    const std::scoped_lock lock(output_mutex());
    clear_progress_line();
  }
  if (!stdout_is_data) return print(line);
  if (json() || isatty(STDERR_FILENO) != 0) say(line);
}

void Context::remark(std::string_view line, bool stdout_is_data) {
  summary(line, stdout_is_data || !json());
}

std::string Context::shown(std::string_view name) {
  return isatty(STDOUT_FILENO) != 0 ? printable(name) : std::string(name);
}

void Context::note(const Freshness& freshness) {
  if (!stale) return;
  const std::scoped_lock lock(output_mutex());
  if (!freshness_) freshness_ = freshness;
  freshness_->stale |= freshness.stale;
  freshness_->stale_ms = std::max(freshness_->stale_ms, freshness.stale_ms);
  freshness_->applied = std::min(freshness_->applied, freshness.applied);
}

void Context::tell_freshness() {
  if (!freshness_) return;
  JsonLine line;
  say(json() ? add_freshness(line.add("command", command), *freshness_).str()
             : "dfsctl " + command + ": " + freshness_text(*freshness_));
}

JsonLine& Context::add_freshness_to(JsonLine& line) const {
  const std::scoped_lock lock(output_mutex());
  return freshness_ ? add_freshness(line, *freshness_) : line;
}

const Result<std::shared_ptr<DiskCache>>& Context::cache() {
  if (!cache_) cache_ = open_cache(options.cache_directory, options.cache_bytes);
  return *cache_;
}

UserDirectory& Context::users() {
  if (!users_) {
    users_ = std::make_unique<UserDirectory>([this](const GetUserNames& request) {
      return session().run<UserNames>([&](Client& client) {
        return client.user_names(request, std::min<Duration>(options.timeout, kNamesDeadline));
      });
    });
  }
  return *users_;
}

FindOwner Context::owner_finder() {
  return {[this](const std::string& name) { return users().find(name); },
          [this](const std::string& name) { return users().find_group(name); },
          [this](const std::string& digits, uint32_t number) -> Result<uint32_t> {
            return ticket().empty() ? number : users().meant_uid(digits, number);
          }};
}

std::string Context::owner_name(uint32_t uid) {
  return ticket().empty() ? std::to_string(uid) : users().user(uid);
}

JsonLine& Context::add_entry_to(JsonLine& line, const InodeInfo& info) {
  add_info(line, info).add("owner", owner_name(info.uid));
  return line.add("group", ticket().empty() ? std::to_string(info.gid) : users().group(info.gid));
}

Result<InodeInfo> Context::stat(const std::string& path) {
  return stat(path, at);
}

Result<StatReply> Context::look_at(const std::string& path, Moment moment) {
  auto reply = session().run<StatReply>([&](Client& client) {
    return client.stat(Stat{path, stale, moment});
  });
  if (reply) note(reply->freshness);
  return reply;
}

Result<InodeInfo> Context::stat(const std::string& path, Moment moment) {
  auto reply = look_at(path, moment);
  if (!reply) return std::move(reply).error();
  return std::move(reply->info);
}

Result<InodeInfo> Context::stat_followed(const std::string& path) {
  return stat_followed(path, at);
}

Result<InodeInfo> Context::stat_followed(const std::string& path, Moment moment) {
  auto info = stat(path, moment);
  if (!info || info->type != FileType::link) return info;
  auto real = session().run<std::string>([&](Client& client) {
    return client.resolve(ResolvePath{path, stale, moment});
  });
  if (!real) return real.error();
  return stat(*real, moment);
}

Result<TargetKind> Context::kind_of(const std::string& path) {
  auto info = stat_followed(path);
  if (info) {
    return info->type == FileType::directory ? TargetKind::directory : TargetKind::file;
  }
  if (info.code() == Code::not_found) return TargetKind::missing;
  return std::move(info).error();
}

void add_stale_flag(Command command) {
  command.flag("--stale", command.context().stale,
               "let any head answer, even while none leads; says how old that may be");
}

void add_verbose_flag(Command command) {
  command.flag("-v,--verbose", command.context().verbose, "print each thing that is done");
}

}  // namespace dfs::cli
