#include "cli/commands/files/transfer_choice.h"

#include "broker/quantities.h"
#include "cli/commands/walking.h"

namespace dfs::cli {

void add_move_options(Command command, MoveChoice& choice) {
  add_filter_options(command, choice.filter);
  command.flag("-a,--archive", choice.archive,
               "owners, access lists and extended attributes too; all below directories");
  command.flag("--numeric-ids", choice.numeric_ids, "with -a: owners keep their numbers");
  command.flag("-u,--update", choice.newer, "only files that are newer than what is there");
  command.flag("-n,--dry-run", choice.dry_run, "only print what would be done");
  add_verbose_flag(command);
  command.flag("-q", command.context().options.quiet, "as --quiet");
  command.ignored_flag("-f,--force", "as always: asks no question");
  command.ignored_flag("-P,--progress", "as always, on a terminal");
  command.ignored_flag("-z,--compress", "as without it: nothing is compressed");
  command.option("--bwlimit", choice.rate, "bytes per second at most, such as 10M")
      .type_name("RATE");
  command.option("--node-timeout", choice.node_timeout, "a node that is silent so long has failed")
      .type_name("TIME");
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

Result<Duration> node_timeout_of(const MoveChoice& choice) {
  if (choice.node_timeout.empty()) return TransferOptions().part_deadline;
  DFS_VALUE(const Duration time, parse_duration(choice.node_timeout));
  if (time >= std::chrono::seconds(1) && time <= std::chrono::hours(1)) return time;
  return Error{Code::usage, "it must be from 1s to 1h"};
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

trees::TransferOrder order_of(const MoveChoice& choice, TransferOptions transfer, bool modes) {
  return {std::move(transfer),
          {choice.archive, modes, choice.numeric_ids},
          choice.filter,
          choice.newer,
          choice.dry_run};
}

}  // namespace dfs::cli
