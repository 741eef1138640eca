#include "cli/commands/files/transfer_teller.h"

#include <unistd.h>

#include <algorithm>
#include <cerrno>

#include "actors/client/local_files.h"
#include "cli/commands/files/resuming.h"
#include "messages/reasons.h"

namespace dfs::cli {

namespace {

using Action = trees::Step::Action;

// `dfsctl cat FILE | head`: who reads has seen enough, and nothing failed.
bool reader_left(const Error& error) {
  const auto number = error.cause.find("errno");
  return error.code == Code::local_io && number != error.cause.end() &&
         number->second == std::to_string(EPIPE);
}

std::string report_json(const std::string& command, const trees::Places& move,
                        const TransferReport& report) {
  const double seconds = std::chrono::duration<double>(report.elapsed).count();
  JsonLine line;
  line.add("command", command).add("path", move.remote).add("local", move.local);
  line.add("bytes", report.bytes).add("seconds", seconds);
  line.add("bytes_per_second", static_cast<double>(report.bytes) / std::max(seconds, 1e-6));
  line.add("crc32c", hex32(report.info.crc32c)).add("version", report.info.version);
  line.add("object", report.info.object).add("blocks", report.blocks);
  line.add("copies", report.copies_min);
  if (command == "put") line.add("copies_wanted", report.copies_wanted);
  line.add("blocks_resent", report.blocks_resent).add("bytes_resumed", report.bytes_resumed);
  line.add("reads_hedged", report.reads_hedged);
  line.add("reads_failed_over", report.reads_failed_over);
  if (command != "put") line.add("bytes_cached", report.bytes_cached);
  line.add("longest_stall_ms",
           std::chrono::duration_cast<std::chrono::milliseconds>(report.longest_stall).count());
  if (command == "put") line.raw("receipt", to_json(report.receipt));
  if (report.freshness.stale) add_freshness(line, report.freshness);
  return line.str();
}

}  // namespace

TransferTeller::TransferTeller(Context& context, bool up)
    : relay(context), context_(context), up_(up) {
  relay.failed = [this](const std::string& path, const Error& error) { fail(path, error); };
}

void TransferTeller::fail(const std::string& path, Error error) {
  if (reader_left(error) || (explain && !explain(error))) return;
  // What is not there any more cannot be taken, whatever is allowed.
  if (up_ && error.code == Code::local_changed && !error.has_reason(reason::kShorter)) {
    error.text += "; --allow-changing takes it as it begins";
  }
  context_.fail(path, error);
}

void TransferTeller::add_journals(trees::TransferOrder& order) {
  order.resume = [&context = context_, up = up_](const trees::Places& file, ResumeOptions& resume) {
    add_journal(context, file, up, resume);
  };
  order.unfinished = [this](const trees::Places& file, std::shared_ptr<Journal> journal) {
    relay.post([this, file, journal] { tell_how_to_go_on(context_, file, *journal); });
  };
}

void TransferTeller::run(const std::string& remote, bool in_tree, bool dry_run,
                         const Relay::Flow& flow,
                         const std::function<void(const trees::Step&)>& other) {
  const trees::Counts before = relay.tracker.counts;
  {
    const bool draws = !context_.options.quiet && !context_.json() && !shows_content_;
    ProgressLine line(context_.command + " " + printable(remote), draws);
    relay.moved = [&](const Progress& now) { line.show(now.done_bytes, now.total_bytes); };
    relay.did = [&](const trees::Step& step) {
      dry_run || step.action != Action::copy ? other(step) : report(step);
    };
    if (in_tree && !dry_run && !context_.verbose && !context_.json()) relay.did = nullptr;
    relay.run(flow);
  }
  const trees::Counts& counts = relay.tracker.counts;
  const uint64_t due = counts.due - before.due;
  const uint64_t left = due - std::min(due, counts.files - before.files);
  if (relay.tracker.away && left > 1) {
    context_.warn("the cluster does not answer, so the command gives up; " + counted(left, "file") +
                  " are not there; run it again when it is back");
  }
}

bool TransferTeller::move_file(const trees::Places& file, trees::TransferOrder order) {
  stdout_is_data_ = file.local == "-" && !up_;
  shows_content_ = stdout_is_data_ && isatty(STDOUT_FILENO) != 0;
  if (stdout_is_data_) order.sink = stream_sink(STDOUT_FILENO, "stdout");
  if (file.local == "-" && up_) order.source = stream_source(STDIN_FILENO, "stdin");
  add_journals(order);
  const uint64_t before = relay.tracker.counts.files;
  const auto flow = [&](Client& client) {
    return (up_ ? trees::put_file : trees::get_file)(client, file, order, relay.tracker);
  };
  run(file.remote, false, order.dry_run, flow, [this](const trees::Step& step) { pretend(step); });
  return relay.tracker.counts.files > before;
}

void TransferTeller::move_tree(const trees::Places& roots, trees::TransferOrder order) {
  stdout_is_data_ = shows_content_ = false;
  add_journals(order);
  const Instant begun = steady_now();
  const uint64_t before = relay.tracker.counts.due;
  const auto flow = [&](Client& client) {
    return (up_ ? trees::put_tree : trees::get_tree)(client, roots, order, relay.tracker);
  };
  run(roots.remote, true, order.dry_run, flow, [this](const trees::Step& step) { pretend(step); });
  if (relay.tracker.counts.due > before) report_tree(roots.remote, steady_now() - begun);
}

trees::Places TransferTeller::places_of(const trees::Step& step) const {
  return up_ ? trees::Places{step.from, step.to} : trees::Places{step.to, step.from};
}

void TransferTeller::pretend(const trees::Step& step) {
  const std::string to = Context::shown(step.to);
  if (!context_.json()) {
    return context_.print(step.action == Action::make ? "would make " + to + "/"
                          : step.action == Action::link
                              ? "would link " + to + " -> " + Context::shown(step.target)
                              : "would " + context_.command + " " + Context::shown(step.from) +
                                    " to " + to);
  }
  if (step.action == Action::make) return;
  JsonLine line;
  line.add("command", context_.command);
  if (step.action == Action::link) {
    line.add("path", step.to).add("target", step.target);
  } else {
    line.add("path", places_of(step).remote).add("local", places_of(step).local);
  }
  context_.print(line.add("dry_run", true).str());
}

void TransferTeller::report(const trees::Step& step) {
  const trees::Places move = places_of(step);
  const TransferReport& report = step.report;
  if (shows_content_) return;
  if (context_.json()) {
    return context_.summary(report_json(context_.command, move, report), stdout_is_data_);
  }
  std::string line = context_.command + " " + printable(move.remote) + "  " +
                     human_bytes(report.bytes) + "  in " + human_duration(report.elapsed) + "  " +
                     human_rate(report.bytes, report.elapsed) +
                     "  crc32c=" + hex32(report.info.crc32c);
  if (context_.command == "put" && report.blocks != 0) {
    line += report.copies_min >= report.copies_wanted
                ? "  " + counted(report.copies_min, "copy")
                : "  " + std::to_string(report.copies_min) + " of " +
                      counted(report.copies_wanted, "copy") + ", the rest to follow";
  }
  if (report.bytes_resumed != 0) {
    line += "  " + human_bytes(report.bytes_resumed) + " were there";
  }
  if (report.blocks_resent != 0) line += "  " + counted(report.blocks_resent, "block") + " resent";
  if (report.reads_failed_over != 0) {
    line += "  " + counted(report.reads_failed_over, "read") + " from another copy";
  }
  if (report.bytes_cached != 0) line += "  " + human_bytes(report.bytes_cached) + " from the cache";
  context_.verbose && !stdout_is_data_ ? context_.print(line)
                                       : context_.summary(line, stdout_is_data_);
}

void TransferTeller::report_tree(const std::string& tree, Duration elapsed) {
  const trees::Counts& counts = relay.tracker.counts;
  const double seconds = std::max(std::chrono::duration<double>(elapsed).count(), 1e-6);
  const double files_per_second = static_cast<double>(counts.files) / seconds;
  if (context_.json()) {
    JsonLine line;
    line.add("command", context_.command).add("tree", tree).add("files", counts.files);
    line.add("files_failed", counts.failed).add("bytes", counts.bytes).add("seconds", seconds);
    return context_.summary(line.add("files_per_second", files_per_second).str());
  }
  std::string line = context_.command + " " + printable(tree) + "  " +
                     counted(counts.files, "file") + "  " + human_bytes(counts.bytes) + "  in " +
                     human_duration(elapsed) + "  " + human_rate(counts.bytes, elapsed) + "  " +
                     std::to_string(static_cast<uint64_t>(files_per_second)) + " files/s";
  if (counts.failed != 0) line += "  " + std::to_string(counts.failed) + " failed";
  context_.summary(line);
}

}  // namespace dfs::cli
