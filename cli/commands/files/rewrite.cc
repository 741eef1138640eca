// append truncate
#include <unistd.h>

#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <memory>

#include "actors/client/local_attributes.h"
#include "actors/client/local_files.h"
#include "broker/config.h"
#include "cli/commands.h"
#include "cli/commands/lock_choice.h"

namespace dfs::cli {

namespace {

constexpr const char* kCost =
    "Above 4 MiB, the bytes that the file keeps do not move. A smaller file is written anew.";

struct AppendOptions {
  std::vector<std::string> paths;  // local files, then the target
  std::shared_ptr<LockChoice> lock;
};

Error no_room(const std::string& where) {
  return Error{Code::local_io,
               "cannot keep what comes in a stream in " + where + ": " + std::strerror(errno),
               {{"file", where}}};
}

// What can be read only once is kept on this machine until it is stored, in a file without a name.
Result<std::shared_ptr<Source>> kept(const std::shared_ptr<Source>& stream) {
  const char* const chosen = std::getenv("TMPDIR");
  std::string path = chosen != nullptr && *chosen != '\0' ? chosen : "/tmp";
  path += "/dfsctl-append-XXXXXX";
  const int file = ::mkstemp(path.data());
  if (file < 0) return no_room(path);
  ::unlink(path.c_str());
  std::vector<char> bytes(kPartBytes);
  Result<std::shared_ptr<Source>> source = Error{};
  for (uint64_t offset = 0;;) {
    const auto got = stream->read(offset, bytes.data(), bytes.size());
    if (!got) {
      source = got.error();
      break;
    }
    if (*got == 0) {
      source = open_source("/proc/self/fd/" + std::to_string(file));
      break;
    }
    size_t done = 0;
    while (done < *got) {
      const ssize_t put = ::write(file, bytes.data() + done, *got - done);
      if (put < 0 && errno != EINTR) break;
      done += put < 0 ? 0 : static_cast<size_t>(put);
    }
    if (done < *got) {
      source = no_room(path);
      break;
    }
    offset += *got;
  }
  ::close(file);
  return source;
}

Result<std::shared_ptr<Source>> to_append(const std::string& local) {
  auto source = local == "-" ? Result<std::shared_ptr<Source>>(stream_source(STDIN_FILENO, "stdin"))
                             : open_source(local);
  return !source || (*source)->seekable() ? source : kept(*source);
}

// Shows progress, takes the lock that was chosen.
Result<TransferReport> rewrite(
    Context& context, const std::string& path, const LockChoice& choice,
    const std::function<Task<Result<TransferReport>>(Client&, TransferOptions)>& how) {
  TransferOptions transfer;
  transfer.jobs = context.options.jobs;
  transfer.deadline = context.options.timeout;
  transfer.mode = 0666;  // of a file that is new
  transfer.given.umask = process_umask();
  auto lock = lock_options(context, choice);
  if (!lock) return lock.error();
  transfer.lock = *lock;
  const bool draws = !context.options.quiet && !context.json();
  ProgressLine progress(context.command + " " + printable(path), draws);
  transfer.progress = [&](const Progress& now) { progress.show(now.done_bytes, now.total_bytes); };
  return context.session().run<TransferReport>(
      [&](Client& client) { return how(client, transfer); });
}

void tell(Context& context, const std::string& path, const TransferReport& report,
          const std::string& what) {
  if (context.json()) {
    JsonLine line;
    line.add("command", context.command).add("path", path).add("size", report.info.size);
    line.add("version", report.info.version).add("crc32c", hex32(report.info.crc32c));
    if (!report.info.crc32c_known) line.add("crc32c_known", false);
    line.add("seconds", std::chrono::duration<double>(report.elapsed).count());
    return context.summary(line.raw("receipt", to_json(report.receipt)).str());
  }
  context.summary(context.command + " " + printable(path) + "  " + what +
                  human_bytes(report.info.size) + "  in " + human_duration(report.elapsed) +
                  "  version " + std::to_string(report.info.version));
}

int append(Context& context, const AppendOptions& options) {
  auto path = normal_path(options.paths.back());
  if (!path) return context.fail(options.paths.back(), path.error());
  std::vector<std::shared_ptr<Source>> sources;
  uint64_t more = 0;
  for (size_t i = 0; i + 1 < options.paths.size(); ++i) {
    auto source = to_append(options.paths[i]);
    if (!source) return context.fail(options.paths[i], source.error());
    more += (*source)->size();
    sources.push_back(std::move(*source));
  }
  auto report =
      rewrite(context, *path, *options.lock, [&](Client& client, const TransferOptions& transfer) {
        return client.append(sources, *path, transfer);
      });
  if (!report) return context.fail(*path, report.error());
  tell(context, *path, *report, human_bytes(more) + " more, now ");
  return context.status();
}

struct TruncateOptions {
  std::vector<std::string> paths;
  std::string size;
  bool no_create = false;
  std::shared_ptr<LockChoice> lock;
};

Result<Resize> parse_resize(std::string text) {
  Resize resize;
  if (text.starts_with('+')) resize.how = Resize::How::larger_by;
  if (text.starts_with('-')) resize.how = Resize::How::smaller_by;
  if (resize.how != Resize::How::to) text.erase(0, 1);
  auto bytes = parse_size(text);
  if (!bytes) {
    return Result<Resize>(Code::usage, "--size: `" + text +
                                           "` is no size; write 4096, 10M, or +1K and -1K for "
                                           "that much more or less");
  }
  resize.bytes = *bytes;
  return resize;
}

int truncate(Context& context, const TruncateOptions& options) {
  const auto resize = parse_resize(options.size);
  if (!resize) return context.fail("", resize.error());
  for (const std::string& text : options.paths) {
    if (context.interrupted()) break;
    auto path = normal_path(text);
    if (!path) {
      context.fail(text, path.error());
      continue;
    }
    const auto kind = options.no_create ? context.kind_of(*path) : TargetKind::file;
    if (!kind) context.fail(*path, kind.error());
    if (!kind || *kind == TargetKind::missing) continue;
    auto report = rewrite(context, *path, *options.lock,
                          [&](Client& client, const TransferOptions& transfer) {
                            return client.truncate(*path, *resize, transfer);
                          });
    report ? tell(context, *path, *report, "") : (void)context.fail(*path, report.error());
  }
  return context.status();
}

void declare_rewrite_commands(Command dfsctl) {
  Command append_app =
      dfsctl.add("append", "add to the end of a file, or begin one",
                 {"dfsctl append today.log /logs/all.log", "date | dfsctl append - /logs/all.log"});
  AppendOptions& appending = append_app.runs(append);
  append_app.option("PATH", appending.paths, "local files (- for stdin), then the remote file")
      .at_least(2);
  appending.lock = add_lock_options(append_app, true);
  append_app.notes(std::string(kCost) + "\nSeveral at once all arrive, each whole.");

  Command truncate_app = dfsctl.add("truncate", "make files shorter, or longer by zeros",
                                    {"dfsctl truncate -s 0 /logs/all.log"});
  TruncateOptions& resizing = truncate_app.runs(truncate);
  truncate_app.option("-s,--size", resizing.size, "4096, 10M; +1K and -1K: that much more or less")
      .required();
  truncate_app.option("PATH", resizing.paths, "remote files").required();
  truncate_app.flag("-c,--no-create", resizing.no_create, "leave out what is not there");
  resizing.lock = add_lock_options(truncate_app, true);
  truncate_app.notes(std::string(kCost));
}
const Registration kRewriteCommands(Section::content, {"append", "truncate"},
                                    declare_rewrite_commands);

}  // namespace

}  // namespace dfs::cli
