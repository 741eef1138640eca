#include "actors/client/trees/local/mover.h"

#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <thread>

#include "actors/client/local_files.h"
#include "actors/client/trees/local/file_window.h"
#include "broker/config.h"
#include "cli/commands/files/resuming.h"
#include "cli/commands/walking.h"
#include "messages/reasons.h"

namespace dfs::cli {

namespace {

constexpr uint64_t kSmallBytes = 64 * 1024;
constexpr size_t kSmallPerJob = 8;  // at first, and on a slow line
constexpr size_t kSmallMax = 64;
constexpr size_t kQuickPerJob = 32;
constexpr size_t kQuickMax = 128;   // half of the unfinished blocks that a node takes
constexpr size_t kTogetherMax = 8;  // steps under way, each of kFilesPerCommitMax files

// Gives out the files of one command to threads.
class Queue {
 public:
  Queue(const Mover::Moves& moves, bool together) {
    for (const Move& move : moves) {
      const bool tiny = together && move.bytes <= kInlineBytesMax;
      (tiny ? tiny_ : move.bytes <= kSmallBytes ? small_ : large_).push_back(&move);
    }
  }
  size_t small() const { return small_.size(); }
  // The next files that may go together; none: there are no more.
  std::vector<const Move*> take_tiny() {
    const size_t begin = std::min(next_tiny_.fetch_add(kFilesPerCommitMax), tiny_.size());
    const size_t end = std::min(begin + kFilesPerCommitMax, tiny_.size());
    return {tiny_.begin() + static_cast<ptrdiff_t>(begin),
            tiny_.begin() + static_cast<ptrdiff_t>(end)};
  }
  // All of them go by themselves. Before anything is taken by several threads.
  void part_tiny() {
    small_.insert(small_.end(), tiny_.begin(), tiny_.end());
    tiny_.clear();
  }
  const Move* take_small() { return take(small_, next_small_); }
  const Move* take_any() {
    const Move* const large = take(large_, next_large_);
    return large != nullptr ? large : take_small();
  }

 private:
  using Moves = std::vector<const Move*>;
  static const Move* take(const Moves& moves, std::atomic<size_t>& next) {
    const size_t i = next++;
    return i < moves.size() ? moves[i] : nullptr;
  }

  Moves tiny_;
  Moves small_;
  Moves large_;
  std::atomic<size_t> next_tiny_ = 0;
  std::atomic<size_t> next_small_ = 0;
  std::atomic<size_t> next_large_ = 0;
};

}  // namespace

uint64_t Mover::run(const Moves& moves, const std::string& tree) {
  if (moves.empty()) return 0;
  in_tree_ = !tree.empty();
  stdout_is_data_ = std::any_of(moves.begin(), moves.end(), [&](const Move& move) {
    return move.local == "-" && context_.command != "put";
  });
  shows_content_ = stdout_is_data_ && isatty(STDOUT_FILENO) != 0;
  const auto workers =
      in_tree_ ? std::min<size_t>(std::max(1u, options_.jobs), moves.size()) : size_t{1};
  TransferOptions each = options_;
  // Files and blocks at once together stay within --jobs, and so does the memory they need.
  each.jobs = std::max(1u, options_.jobs / static_cast<uint32_t>(workers));
  const Instant begun = steady_now();
  const uint64_t done_before = files_done_;
  {
    const std::string label = context_.command + " " + printable(in_tree_ ? tree : moves[0].remote);
    const bool draws = !context_.options.quiet && !context_.json() && !shows_content_;
    ProgressLine progress(label, draws);
    Queue queue(moves, in_tree_ && together_);
    // Whatever keeps the first ones from going together most likely does so with all.
    std::vector<const Move*> first = queue.take_tiny();
    const bool together = !first.empty() && move_some(first, each, progress);
    if (!together) queue.part_tiny();
    const auto move_next = [&](const Move* (Queue::*take)()) {
      const Move* const move = outage_.over() ? nullptr : (queue.*take)();
      if (move != nullptr) move_one(*move, each, progress);
      return move != nullptr;
    };
    const auto work = [&] {
      while (move_next(&Queue::take_any)) continue;
    };
    const size_t most = std::min(kQuickPerJob * options_.jobs, kQuickMax);
    // The workers take small files too, outside of the window.
    const size_t least = std::max(std::min(kSmallPerJob * options_.jobs, kSmallMax), workers + 1);
    FileWindow window(least - workers, most - workers);
    const auto work_on_small = [&] {
      for (bool more = true; more;) {
        window.enter();
        const Instant entered = steady_now();
        more = move_next(&Queue::take_small);
        window.leave(steady_now() - entered);
      }
    };
    const auto work_together = [&] {
      for (auto some = queue.take_tiny(); !some.empty(); some = queue.take_tiny()) {
        if (outage_.over()) return;
        if (move_some(some, each, progress)) continue;
        for (const Move* move : some) {
          if (!outage_.over()) move_one(*move, each, progress);
        }
      }
    };
    std::vector<std::jthread> threads;
    for (size_t i = 0; i < kTogetherMax && together; ++i) threads.emplace_back(work_together);
    for (size_t i = 1; i < workers; ++i) threads.emplace_back(work);
    const size_t small = in_tree_ ? std::min(most, queue.small()) : 0;
    for (size_t i = workers; i < small; ++i) threads.emplace_back(work_on_small);
    work();
  }
  const uint64_t left = moves.size() - (files_done_ - done_before);
  if (outage_.away() && left > 1) {
    context_.warn("the cluster does not answer, so the command gives up; " + counted(left, "file") +
                  " are not there; run it again when it is back");
  }
  if (in_tree_ && tells_sum_) report_tree(tree, steady_now() - begun);
  return left;
}

namespace {

// `dfsctl cat FILE | head`: who reads has seen enough, and nothing failed.
bool reader_left(const Error& error) {
  const auto number = error.cause.find("errno");
  return error.code == Code::local_io && number != error.cause.end() &&
         number->second == std::to_string(EPIPE);
}

}  // namespace

void Mover::move_one(const Move& move, const TransferOptions& options, ProgressLine& progress) {
  TransferOptions own = options;
  auto moved = std::make_shared<uint64_t>(0);
  own.progress = [this, &progress, moved](const Progress& now) {
    // The socket of a frozen node takes the first bytes of each file too.
    if (now.done_bytes > kPartBytes) outage_.goes_on();
    const std::scoped_lock lock(mutex_);
    bytes_moving_ += now.done_bytes - *moved;
    *moved = now.done_bytes;
    progress.show(bytes_done_ + bytes_moving_, in_tree_ ? Source::kUnknownSize : now.total_bytes);
  };
  const Instant begun = steady_now();
  auto outcome = step_(move, own);
  {
    const std::scoped_lock lock(mutex_);
    bytes_moving_ -= *moved;
  }
  settle(move, outcome, begun);
}

bool Mover::move_some(const std::vector<const Move*>& moves, const TransferOptions& options,
                      ProgressLine& progress) {
  const Instant begun = steady_now();
  const auto reports = together_(moves, options);
  // Where no head answers, each by itself would fail the same way.
  if (!reports && !reports.error().cause.contains("service")) return false;
  for (size_t i = 0; i < moves.size(); ++i) {
    settle(*moves[i], reports ? Result<TransferReport>((*reports)[i]) : reports.error(), begun);
  }
  const std::scoped_lock lock(mutex_);
  progress.show(bytes_done_ + bytes_moving_, Source::kUnknownSize);
  return true;
}

void Mover::settle(const Move& move, const Result<TransferReport>& outcome, Instant begun) {
  {
    const std::scoped_lock lock(mutex_);
    if (outcome) {
      bytes_done_ += in_tree_ ? outcome->bytes : 0;
      ++files_done_;
    } else {
      ++files_failed_;
    }
  }
  if (outcome) {
    outage_.moved();
    context_.note(outcome->freshness);
    if (!in_tree_ || tells_each_ || context_.json()) report(move, *outcome);
  } else if (outcome.code() == left_code_) {
    has_left_ = true;
  } else if (!reader_left(outcome.error()) && outage_.counts(outcome.error(), begun)) {
    context_.fail(move.remote, outcome.error());
  }
}

namespace {

std::string report_json(const std::string& command, const Move& move,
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

void Mover::report(const Move& move, const TransferReport& report) {
  if (shows_content_) return;
  if (context_.json()) {
    return context_.summary(report_json(context_.command, move, report), stdout_is_data());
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
  tells_each_ && !stdout_is_data() ? context_.print(line)
                                   : context_.summary(line, stdout_is_data());
}

void Mover::report_tree(const std::string& tree, Duration elapsed) {
  const double seconds = std::max(std::chrono::duration<double>(elapsed).count(), 1e-6);
  const double files_per_second = static_cast<double>(files_done_) / seconds;
  if (context_.json()) {
    JsonLine line;
    line.add("command", context_.command).add("tree", tree).add("files", files_done_);
    line.add("files_failed", files_failed_).add("bytes", bytes_done_).add("seconds", seconds);
    return context_.summary(line.add("files_per_second", files_per_second).str());
  }
  std::string line = context_.command + " " + printable(tree) + "  " +
                     counted(files_done_, "file") + "  " + human_bytes(bytes_done_) + "  in " +
                     human_duration(elapsed) + "  " + human_rate(bytes_done_, elapsed) + "  " +
                     std::to_string(static_cast<uint64_t>(files_per_second)) + " files/s";
  if (files_failed_ != 0) line += "  " + std::to_string(files_failed_) + " failed";
  context_.summary(line);
}

TransferOptions transfer_options(const Context& context) {
  TransferOptions options;
  options.jobs = context.options.jobs;
  options.deadline = context.options.timeout;
  options.stale = context.stale;
  options.at = context.at;
  if (context.no_cache) options.cache = CacheUse::none;
  return options;
}

namespace {

// What of it goes into the options of a put.
void carry(const Told& told, TransferOptions& options) {
  options.mode = told.mode;
  options.given = told.given;
}

Result<void> remove_if_link(Context& context, const std::string& path, const LockOptions& lock) {
  const auto there = context.stat(path, Moment());
  if (!there) return there.code() == Code::not_found ? Result<void>() : there.error();
  if (there->type != FileType::link) return {};
  Remove request{path};
  request.expected_ino = there->ino;
  DFS_CHECK(context.session().run<RemoveReply>(
      [&](Client& client) { return client.remove(request, lock); }));
  return {};
}

// What is not there any more cannot be taken, whatever is allowed.
Error with_advice(Error error) {
  if (error.code == Code::local_changed && !error.has_reason(reason::kShorter)) {
    error.text += "; --allow-changing takes it as it begins";
  }
  return error;
}

}  // namespace

Result<TransferReport> put_one(Context& context, FileAttributes& attributes, const Move& move,
                               const TransferOptions& options, bool may_change) {
  TransferOptions own = options;
  own.mode = 0666;
  own.given.umask = process_umask();
  if (move.local == "-") {
    return context.session().put(stream_source(STDIN_FILENO, "stdin"), move.remote, own);
  }
  auto opened = open_local(move.local, {attributes.all(), may_change});
  if (!opened) return std::move(opened).error();
  if (move.over_link) DFS_CHECK(remove_if_link(context, move.remote, own.lock));
  attributes.count(opened->unkept);
  const bool file = opened->attributes.mode.has_value();
  if (file) carry(attributes.told(FileType::file, opened->attributes), own);
  const bool resumable = opened->source->size() >= kResumableBytesMin && !may_change;
  if (resumable) own = with_journal(context, move, Direction::put, own);
  auto report = context.session().put(std::move(opened->source), move.remote, own);
  if (report) {
    attributes.count(*report);
    return report;
  }
  if (resumable) tell_how_to_go_on(context, move, own);
  return with_advice(report.error());
}

Mover::Together put_together(Context& context, FileAttributes& attributes,
                             const TransferOptions& options, bool may_change) {
  if (options.rate != nullptr || options.verify) return {};
  return [&context, &attributes, may_change](
             const std::vector<const Move*>& moves,
             const TransferOptions& own) -> Result<std::vector<TransferReport>> {
    std::vector<SmallFile> files;
    for (const Move* move : moves) {
      const auto opened = open_local(move->local, {attributes.all(), may_change});
      if (!opened) return opened.error();
      const std::string* const content = opened->source->content();
      if (content == nullptr || content->size() > kInlineBytesMax) {
        return {Code::local_changed, move->local + " has grown or changed"};
      }
      attributes.count(opened->unkept);
      Told told = attributes.told(FileType::file, opened->attributes);
      files.push_back({move->remote, 0, told.mode, {*content}, std::move(told.given)});
    }
    auto reports = context.session().run<std::vector<TransferReport>>(
        [&](Client& client) { return client.put_small(std::move(files), own.lock); });
    if (!reports) return reports;
    for (const TransferReport& report : *reports) attributes.count(report);
    return reports;
  };
}

Result<TransferReport> get_one(Context& context, FileAttributes& attributes, const Move& move,
                               const TransferOptions& options) {
  if (move.local == "-") {
    return context.session().get(move.remote, stream_sink(STDOUT_FILENO, "stdout"), options);
  }
  const auto more = attributes.more_of(move.remote, context.at);
  if (!more) return more.error();
  TransferOptions own = with_journal(context, move, Direction::get, options);
  const bool begun = !move.in_tree && own.resume.journal != nullptr && own.resume.journal->read();
  FileSinkOptions sink;
  sink.resume = options.resume.wanted;
  sink.part = move.in_tree ? PartFile::apart : begun ? PartFile::taken_over : PartFile::if_free;
  sink.attributes = [&](const InodeInfo& info) {
    return attributes.local(FileType::file, attributes.told(info, *more));
  };
  sink.unkept = [&](const Unkept& unkept) { attributes.count(unkept); };
  // A second copy on this machine would help nobody.
  if (own.cache == CacheUse::fill) own.cache = CacheUse::read;
  auto report = context.session().get(move.remote, file_sink(move.local, std::move(sink)), own);
  if (!report) tell_how_to_go_on(context, move, own);
  return report;
}

void add_move_options(Command command, MoveChoice& choice) {
  add_filter_options(command, choice.filter);
  command.flag("-a,--archive", choice.archive,
               "owners, access lists and extended attributes too; all below directories");
  command.flag("-u,--update", choice.newer, "only files that are newer than what is there");
  command.flag("-n,--dry-run", choice.dry_run, "only print what would be done");
  add_verbose_flag(command);
  command.flag("-q", command.context().options.quiet, "as --quiet");
  command.ignored_flag("-f,--force", "as always: asks no question");
  command.ignored_flag("-P,--progress", "as always, on a terminal");
  command.ignored_flag("-z,--compress", "as without it: nothing is compressed");
  command.option("--bwlimit", choice.rate, "bytes per second at most, such as 10M")
      .type_name("RATE");
}

Result<std::shared_ptr<RateLimit>> rate_of(const MoveChoice& choice) {
  if (choice.rate.empty()) return std::shared_ptr<RateLimit>();
  std::string_view text = choice.rate;
  if (text.ends_with("/s")) text.remove_suffix(2);
  auto rate = parse_size(text);
  if (rate && *rate > 0) return std::make_shared<RateLimit>(*rate);
  return Error{Code::usage,
               "`" + choice.rate + "` is no rate; write bytes per second, like 500K or 10M"};
}

std::string pretended(const Context& context, const Move& move) {
  const bool put = context.command == "put";
  const std::string& from = put ? move.local : move.remote;
  const std::string& to = put ? move.remote : move.local;
  if (context.json()) {
    JsonLine line;
    line.add("command", context.command).add("path", move.remote).add("local", move.local);
    return line.add("dry_run", true).str();
  }
  return "would " + context.command + " " + Context::shown(from) + " to " + Context::shown(to);
}

}  // namespace dfs::cli
