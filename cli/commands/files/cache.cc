// cache
#include <memory>
#include <thread>

#include "actors/client/cache/disk_cache.h"
#include "cli/commands.h"
#include "cli/commands/files/transfer_choice.h"
#include "cli/commands/files/transfer_teller.h"
#include "cli/commands/walking.h"
#include "cli/views/line_sinks.h"

namespace dfs::cli {

namespace {

constexpr Duration kBusyPause = std::chrono::milliseconds(20);
constexpr int kBusyTriesMax = 250;

// What another process is doing with the cache takes a moment.
template <class T>
Result<T> patiently(const std::function<Result<T>()>& step) {
  for (int tries = 1;; ++tries) {
    Result<T> outcome = step();
    if (outcome.code() != Code::busy || tries == kBusyTriesMax) return outcome;
    std::this_thread::sleep_for(kBusyPause);
  }
}

std::string status_json(const Context& context, const DiskCache& cache, const CacheStatus& status) {
  std::string pins;
  for (const CacheStatus::Pin& pin : status.pins) {
    JsonLine line;
    line.add("path", pin.path).add("bytes", pin.bytes).add("bytes_kept", pin.kept_bytes);
    pins += (pins.empty() ? "" : ",") + line.str();
  }
  JsonLine line;
  line.add("command", context.command).add("directory", cache.directory());
  line.add("files", status.objects).add("bytes", status.bytes).add("bytes_max", status.bytes_max);
  line.add("bytes_served", status.served_bytes);
  return line.raw("pins", "[" + pins + "]").str();
}

int show_status(Context& context) {
  if (!context.cache()) return context.fail("", context.cache().error());
  const DiskCache& cache = **context.cache();
  const auto status = cache.status();
  if (!status) return context.fail("", status.error());
  if (context.json()) {
    context.print(status_json(context, cache, *status));
    return context.status();
  }
  context.print("directory  " + context.shown(cache.directory()));
  context.print("content    of " + counted(status->objects, "file") + ", " +
                human_bytes(status->bytes) + " of " + human_bytes(status->bytes_max));
  context.print("served     " + human_bytes(status->served_bytes) +
                ", which the cluster did not have to send");
  if (status->pins.empty()) return context.status();
  using Align = TextTable::Align;
  TextTable table({{"SIZE", Align::right}, {"HERE", Align::right}, {"PINNED"}});
  for (const CacheStatus::Pin& pin : status->pins) {
    table.add({human_bytes(pin.bytes), human_bytes(pin.kept_bytes), context.shown(pin.path)});
  }
  std::string text = "\n" + table.str();
  text.pop_back();
  context.print(text);
  return context.status();
}

int clear_cache(Context& context) {
  if (!context.cache()) return context.fail("", context.cache().error());
  DiskCache& cache = **context.cache();
  const auto bytes = patiently<uint64_t>([&] { return cache.clear(); });
  if (!bytes) return context.fail("", bytes.error());
  if (context.json()) {
    JsonLine line;
    context.print(line.add("command", context.command).add("bytes", *bytes).str());
  } else {
    context.print(human_bytes(*bytes) + " removed from " + context.shown(cache.directory()));
  }
  return context.status();
}

int pin(Context& context, const std::vector<std::string>& paths) {
  if (!context.cache()) return context.fail("", context.cache().error());
  trees::TransferOrder order{transfer_options(context)};
  order.transfer.cache = CacheUse::pin;
  TransferTeller teller(context, false);
  for (const std::string& text : expanded(context, paths)) {
    if (teller.relay.over()) break;
    const auto path = normal_path(text);
    if (path) {
      order.sink = std::make_shared<CrcSink>();
      teller.move_file({(*context.cache())->directory(), *path}, order);
    } else {
      context.fail(text, path.error());
    }
  }
  return context.status();
}

int unpin(Context& context, const std::vector<std::string>& paths) {
  if (!context.cache()) return context.fail("", context.cache().error());
  for (const std::string& text : paths) {
    const auto path = normal_path(text);
    if (!path) {
      context.fail(text, path.error());
      continue;
    }
    const auto removed = patiently<bool>([&] { return (*context.cache())->unpin(*path); });
    if (!removed) {
      context.fail(*path, removed.error());
    } else if (!*removed) {
      context.fail(*path,
                   Error{Code::not_found, "it is not pinned; dfsctl cache status shows what is"});
    }
  }
  return context.status();
}

void declare_cache_commands(Command dfsctl) {
  Command cache = dfsctl.add_group("cache", "content of files that is kept on this machine",
                                   {"dfsctl cache status"});
  cache.notes(
      "The cache keeps what cat, head, tail and get to stdout read. Each read asks the cluster\n"
      "whether the file still has that content.");
  cache
      .add("status", "how much there is, how much it was used, what is pinned",
           {"dfsctl cache status"})
      .local()
      .runs(show_status);
  cache.add("clear", "remove all of it, also what is pinned", {"dfsctl cache clear"})
      .local()
      .runs(clear_cache);
  Command pinning = cache.add("pin", "fetch files and keep them; once more for their new versions",
                              {"dfsctl cache pin /films/video.mkv"});
  pinning.option("PATH", pinning.runs(pin), "remote files; may be patterns").required();
  Command unpinning = cache
                          .add("unpin", "let the cache drop pinned files again",
                               {"dfsctl cache unpin /films/video.mkv"})
                          .local();
  unpinning.option("PATH", unpinning.runs(unpin), "the files, as they were pinned").required();
}
const Registration kCacheCommands(Section::content, {"cache"}, declare_cache_commands);

}  // namespace

void add_cache_flag(Command command) {
  command.flag("--no-cache", command.context().no_cache,
               "read all from the cluster, and keep nothing here");
}

}  // namespace dfs::cli
