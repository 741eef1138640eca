// put get cat
#include <algorithm>
#include <filesystem>
#include <memory>

#include "broker/config.h"
#include "cli/commands.h"
#include "cli/commands/files/resuming.h"
#include "cli/commands/files/transfer_choice.h"
#include "cli/commands/files/transfer_teller.h"
#include "cli/commands/links.h"
#include "cli/commands/lock_choice.h"
#include "cli/commands/taken_names.h"
#include "cli/commands/walking.h"
#include "cli/machine_option.h"

namespace dfs::cli {

namespace {

namespace fs = std::filesystem;

TargetKind local_kind(const std::string& path) {
  std::error_code error;
  const fs::file_status status = fs::status(path, error);
  if (fs::is_directory(status)) return TargetKind::directory;
  return fs::exists(status) ? TargetKind::file : TargetKind::missing;
}

struct PutOptions {
  std::vector<std::string> paths;  // sources, then the target
  std::string block_size;
  std::string durability;
  bool recursive = false;
  bool modes = false;
  bool may_change = false;
  std::shared_ptr<LockChoice> lock;
  MoveChoice choice;
  ResumeChoice resume;

  bool takes_trees() const { return recursive || choice.archive; }
};

Result<CopyLevel> copy_level(const std::string& name) {
  if (name.empty() || name == "default") return CopyLevel::standard;
  if (name == "one") return CopyLevel::one;
  if (name == "quorum") return CopyLevel::quorum;
  if (name == "all") return CopyLevel::all;
  return Result<CopyLevel>(Code::usage, "it must be one, quorum, all or default");
}

// What is to be put, as its options say.
Result<TransferOptions> put_options(Context& context, const PutOptions& options) {
  TransferOptions transfer = transfer_options(context);
  const auto complain = [](const std::string& option, const std::string& text) {
    return Error{Code::usage, option + ": " + text};
  };
  if (!options.block_size.empty()) {
    auto size = parse_size(options.block_size);
    if (!size) return complain("--block-size", size.error().text);
    transfer.block_bytes = *size;
    const bool whole = *size % kPartBytes == 0;
    if (*size < kBlockBytesMin || *size > kBlockBytesMax || !whole) {
      return complain("--block-size", "it must be a multiple of 1M from 1M to 128M");
    }
  }
  auto level = copy_level(options.durability);
  if (!level) return complain("--durability", level.error().text);
  transfer.copies = *level;
  auto lock = lock_options(context, *options.lock);
  if (!lock) return lock.error();
  transfer.lock = *lock;
  auto rate = rate_of(options.choice);
  if (!rate) return complain("--bwlimit", rate.error().text);
  transfer.rate = *rate;
  auto node_timeout = node_timeout_of(options.choice);
  if (!node_timeout) return complain("--node-timeout", node_timeout.error().text);
  transfer.part_deadline = *node_timeout;
  transfer.resume.wanted = options.resume.resume;
  transfer.verify = options.resume.verify;
  return transfer;
}

// One put of a command, with what all of its sources share.
class Put {
 public:
  Put(Context& context, const PutOptions& options, const TransferOptions& transfer)
      : context_(context),
        options_(options),
        order_(order_of(options.choice, transfer, options.modes)),
        teller_(context, true) {
    order_.may_change = options.may_change;
  }

  void run(const std::string& local, const std::string& target, TargetKind kind);
  // The same for one file and a target that nobody has looked at: it may be a directory.
  void run_unseen(const std::string& local, const std::string& target);
  void end() { teller_.relay.tell_left_out(); }
  bool over() const { return teller_.relay.over(); }

 private:
  Context& context_;
  const PutOptions& options_;
  trees::TransferOrder order_;
  TransferTeller teller_;
  TakenNames taken_;
};

// "photos" of "../photos/", and of "." when that is the working directory.
std::string own_name(const std::string& local) {
  if (local == "-") return "";
  std::error_code error;
  const fs::path whole = fs::absolute(local, error);  // fails when the working directory is gone
  return base_name((error ? fs::path(local) : whole).lexically_normal().string());
}

void Put::run(const std::string& local, const std::string& target, TargetKind kind) {
  if (local.empty()) return (void)context_.fail("", no_local_path());
  const bool tree = local != "-" && local_kind(local) == TargetKind::directory;
  const std::string name = own_name(local);
  // A tree may get a name of its own: "new/" need not be there yet.
  const bool as_directory =
      names_directory(options_.paths.back()) && !(tree && kind == TargetKind::missing);
  auto remote = target_path(target, kind, as_directory, options_.paths.size() - 1, name);
  if (!remote) return (void)context_.fail(target, remote.error());
  if (tree && !options_.takes_trees()) {
    return (void)context_.fail(local, Error{Code::is_directory, "it was left out; try -r"});
  }
  // As cp(1) does it: with -a a link is one there too, else what it leads to is put.
  std::error_code unknown;
  if (tree && !(options_.choice.archive && fs::is_symlink(local, unknown))) {
    const auto real = real_path(context_, *remote);
    if (!real) return (void)context_.fail(*remote, real.error());
    return teller_.move_tree({local, *real}, order_);
  }
  if (const auto allowed = taken_.check(*remote, local); !allowed) {
    return (void)context_.fail(*remote, allowed.error());
  }
  if (teller_.move_file({local, *remote}, order_)) taken_.add(*remote, local);
}

// A directory is found out by the first request, before any content is sent.
void Put::run_unseen(const std::string& local, const std::string& target) {
  bool is_directory = false;
  teller_.explain = [&](const Error& error) {
    is_directory = error.code == Code::is_directory;
    return !is_directory;
  };
  run(local, target, TargetKind::missing);
  teller_.explain = nullptr;
  if (is_directory) run(local, target, TargetKind::directory);
}

// Whether it matters beforehand what is at the target.
bool must_look(const PutOptions& options) {
  return options.paths.size() != 2 || names_directory(options.paths.back()) ||
         options.takes_trees() || options.choice.newer || options.choice.dry_run ||
         local_kind(options.paths.front()) == TargetKind::directory;
}

int put(Context& context, PutOptions options) {
  if (options.paths.size() == 1) options.paths.emplace_back(".");  // in the shell
  const auto transfer = put_options(context, options);
  if (!transfer) return context.fail("", transfer.error());
  const std::string& target_text = options.paths.back();
  auto target = normal_path(target_text);
  if (!target) return context.fail(target_text, target.error());
  Put putting(context, options, *transfer);
  if (!must_look(options)) {
    putting.run_unseen(options.paths.front(), *target);
    putting.end();
    return context.status();
  }
  const auto kind =
      *target == "/" ? Result<TargetKind>(TargetKind::directory) : context.kind_of(*target);
  if (!kind) return context.fail(*target, kind.error());
  for (size_t i = 0; i + 1 < options.paths.size() && !putting.over(); ++i) {
    putting.run(options.paths[i], *target, *kind);
  }
  putting.end();
  return context.status();
}

struct GetOptions {
  std::vector<std::string> paths;  // sources, then the target
  std::string from;
  bool glob = false;
  bool recursive = false;
  bool modes = false;
  std::shared_ptr<LockChoice> lock;
  MoveChoice choice;
  ResumeChoice resume;
};

// One get of a command, with what all of its sources share.
class Get {
 public:
  Get(Context& context, const GetOptions& options, const TransferOptions& transfer)
      : context_(context),
        options_(options),
        order_(order_of(options.choice, transfer, options.modes)),
        teller_(context, false) {}

  void run(const std::string& text, const std::string& target, TargetKind kind, size_t sources);
  void end() { teller_.relay.tell_left_out(); }
  bool over() const { return teller_.relay.over(); }

 private:
  static const char* left_out(const std::string& target) {
    return target == "-" ? "it was left out; name files" : "it was left out; try -r";
  }
  // Whether it matters beforehand what is at a path. If not, to open it tells enough.
  bool must_look(bool archive) const {
    return archive || options_.recursive || options_.choice.newer || options_.choice.dry_run;
  }

  Context& context_;
  const GetOptions& options_;
  const trees::TransferOrder order_;
  TransferTeller teller_;
  TakenNames taken_;
};

void Get::run(const std::string& text, const std::string& target, TargetKind kind, size_t sources) {
  auto remote = normal_path(text);
  if (!remote) return (void)context_.fail(text, remote.error());
  // With -a a link is one here too, else what it leads to is fetched.
  const bool archive = options_.choice.archive && target != "-";
  Result<InodeInfo> info = InodeInfo();
  if (must_look(archive)) info = archive ? context_.stat(*remote) : context_.stat_followed(*remote);
  if (!info) return (void)context_.fail(*remote, info.error());
  const bool tree = info->type == FileType::directory;
  if (tree && (!(options_.recursive || archive) || target == "-")) {
    return (void)context_.fail(*remote, Error{Code::is_directory, left_out(target)});
  }
  const bool as_directory = names_directory(target) && !(tree && kind == TargetKind::missing);
  // The root has no name: its content goes right into the target.
  const bool bare = target == "-" || (*remote == "/" && kind == TargetKind::directory);
  auto local = bare ? Result<std::string>(target)
                    : target_path(target, kind, as_directory, sources, base_name(*remote));
  if (!local) return (void)context_.fail(target, local.error());
  const bool alone = !tree && target != "-";
  if (const auto allowed = taken_.check(*local, *remote); alone && !allowed) {
    return (void)context_.fail(*local, allowed.error());
  }
  teller_.explain = [&](Error& error) {
    if (error.code == Code::is_directory) error.text = left_out(target);
    return true;
  };
  if (tree) return teller_.move_tree({*local, *remote}, order_);
  if (teller_.move_file({*local, *remote}, order_) && alone) taken_.add(*local, *remote);
}

// Without --glob, an argument is a pattern only because nothing has that name. Such a guess must
// replace no local file.
std::vector<std::string> sources_of_get(Context& context, const GetOptions& options,
                                        const std::string& target, TargetKind kind) {
  if (options.glob) return named(context, options.paths, true);
  std::vector<std::string> sources;
  for (const std::string& text : options.paths) {
    const std::vector<std::string> found = expanded(context, {text});
    const auto replaces = [&](const std::string& path) {
      if (path == text || target == "-") return false;
      const fs::path local =
          kind == TargetKind::directory ? fs::path(target) / base_name(path) : fs::path(target);
      std::error_code unknown;
      return fs::exists(fs::symlink_status(local, unknown));
    };
    const auto taken = std::ranges::find_if(found, replaces);
    if (taken == found.end()) {
      sources.insert(sources.end(), found.begin(), found.end());
      continue;
    }
    context.fail(
        text, Error{Code::not_found, "nothing has this name, and its match " + printable(*taken) +
                                         " would replace a local file" + glob_hint(text, false)});
  }
  return sources;
}

int get(Context& context, GetOptions options) {
  TransferOptions transfer = transfer_options(context);
  if (!options.from.empty()) {
    auto node = node_called(context, options.from);
    if (!node) return context.fail("--from", node.error());
    transfer.from = *node;
  }
  auto lock = lock_options(context, *options.lock);
  if (!lock) return context.fail("", lock.error());
  transfer.lock = *lock;
  auto rate = rate_of(options.choice);
  if (!rate) return context.fail("--bwlimit", rate.error());
  transfer.rate = *rate;
  auto node_timeout = node_timeout_of(options.choice);
  if (!node_timeout) return context.fail("--node-timeout", node_timeout.error());
  transfer.part_deadline = *node_timeout;
  transfer.resume.wanted = options.resume.resume;
  transfer.verify = options.resume.verify;
  // A single argument is a file to be put here.
  std::string target = ".";
  if (options.paths.size() > 1) {
    target = options.paths.back();
    options.paths.pop_back();
  }
  if (target.empty()) return context.fail("", no_local_path());
  if (target == "/dev/stdout") target = "-";  // which may be a file, to be written and not replaced
  const TargetKind kind = target == "-" ? TargetKind::file : local_kind(target);
  const std::vector<std::string> sources = sources_of_get(context, options, target, kind);
  const size_t count = std::max(sources.size(), options.paths.size());
  Get getting(context, options, transfer);
  for (const std::string& text : sources) {
    if (getting.over()) break;
    getting.run(text, target, kind, count);
  }
  getting.end();
  return context.status();
}

struct CatOptions {
  std::vector<std::string> paths;
};

int cat(Context& context, const CatOptions& options) {
  TransferTeller teller(context, false);
  for (const std::string& text : expanded(context, options.paths)) {
    if (teller.relay.over()) break;
    auto path = normal_path(text);
    if (path) {
      teller.move_file({"-", *path}, {transfer_options(context)});
    } else {
      context.fail(text, path.error());
    }
  }
  return context.status();
}

void declare_transfer_commands(Command dfsctl) {
  Command put_app =
      dfsctl.add("put", "store files; a file that is there gets a new version",
                 {"dfsctl put -r --exclude '*.tmp' photos /", "tar c dir | dfsctl put - /dir.tar"});
  PutOptions& putting = put_app.runs(put);
  put_app.option("PATH", putting.paths, "local files (- for stdin), then the remote target")
      .at_least(dfsctl.context().in_shell ? 1 : 2);
  put_app.flag("-r,-R,--recursive", putting.recursive, "directories with all below");
  put_app.flag("-p,--preserve", putting.modes, "modes also for what is there already");
  put_app.flag("--allow-changing", putting.may_change,
               "put a file that is being written as far as it went at the beginning");
  put_app.option("--block-size", putting.block_size,
                 "1M to 128M; the cluster's choice unless given");
  put_app.option("--durability", putting.durability,
                 "succeed with copies on stable storage: one (as few as the pool permits, the "
                 "default), quorum (more than half) or all; all live nodes get one in any case");
  add_move_options(put_app, putting.choice);
  add_resume_options(put_app, putting.resume,
                     "read every copy back and compare it with the local file");
  putting.lock = add_lock_options(put_app, true);

  Command get_app =
      dfsctl.add("get", "fetch files; each appears whole or not at all",
                 {"dfsctl get '/films/*.mkv' .", "dfsctl get -r --include '*.pdf' /docs ."});
  GetOptions& getting = get_app.runs(get);
  get_app.option("PATH", getting.paths, "remote files, then the local target (- for stdout)")
      .at_least(1);
  get_app.flag("-r,-R,--recursive", getting.recursive, "directories with all below");
  get_app.flag("-p,--preserve", getting.modes, "modes also for what is there already");
  get_app.option("--from", getting.from, "the node or machine to read from where it has a copy");
  add_move_options(get_app, getting.choice);
  add_resume_options(get_app, getting.resume,
                     "read what was written back from the disk and compare its checksum");
  getting.lock = add_lock_options(get_app, false);
  add_stale_flag(get_app);
  add_cache_flag(get_app);
  add_at_option(get_app);
  add_glob_flag(get_app, getting.glob);
  get_app.notes("Sources may be patterns. To replace local files, a pattern needs --glob.");

  Command cat_app =
      dfsctl.add("cat", "write files to stdout", {"dfsctl cat '/logs/2026-01-*.log' | grep error"});
  CatOptions& showing = cat_app.runs(cat);
  cat_app.option("PATH", showing.paths, "remote files; may be patterns").required();
  add_stale_flag(cat_app);
  add_cache_flag(cat_app);
  add_at_option(cat_app);
}
const Registration kTransferCommands(Section::transfer, {"put", "get", "cat"},
                                     declare_transfer_commands);

}  // namespace

}  // namespace dfs::cli
