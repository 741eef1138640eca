// put get cat
#include <sys/stat.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <memory>

#include "actors/client/descriptor.h"
#include "actors/client/trees/local/mover.h"
#include "actors/client/trees/local/transfer.h"
#include "broker/config.h"
#include "cli/commands.h"
#include "cli/commands/files/resuming.h"
#include "cli/commands/links.h"
#include "cli/commands/lock_choice.h"
#include "cli/commands/taken_names.h"
#include "cli/commands/walking.h"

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
        attributes_(context, {options.choice.archive, options.modes}),
        mover_(context, transfer, [this](const Move& move, const TransferOptions& own) {
          return put_one(context_, attributes_, move, own, options_.may_change);
        }) {
    mover_.move_together(put_together(context, attributes_, transfer, options.may_change));
    if (context.verbose) mover_.tell_each();
  }

  void run(const std::string& local, const std::string& target, TargetKind kind);
  // The same for one file and a target that nobody has looked at: it may be a directory.
  void run_unseen(const std::string& local, const std::string& target);
  void end() { attributes_.tell(); }
  bool over() const { return mover_.outage().over(); }

 private:
  Result<Tree> tree_at(const std::string& local, const std::string& remote, bool directory);

  Context& context_;
  const PutOptions& options_;
  FileAttributes attributes_;
  Mover mover_;
  TakenNames taken_;
};

// As cp(1) does it: with -a a link is one there too, else what it leads to is put.
Result<Tree> Put::tree_at(const std::string& local, const std::string& remote, bool directory) {
  std::error_code error;
  const bool link = options_.choice.archive && local != "-" && fs::is_symlink(local, error);
  if (link) {
    struct stat info {};
    Unkept unkept;
    if (::lstat(local.c_str(), &info) != 0) return local_error("cannot look at", local, errno);
    const auto own = read_attributes(local, info, true, unkept);
    return Tree{{}, {}, {{remote, fs::read_symlink(local), attributes_.told(FileType::link, own)}}};
  }
  if (directory) {
    return tree_to_put(context_, attributes_, options_.choice.filter, local, remote);
  }
  struct stat info {};
  const bool known = local != "-" && ::stat(local.c_str(), &info) == 0;
  return Tree{{{local, remote, Source::kUnknownSize, known ? modified_ns(info) : INT64_MAX}}};
}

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
  if (tree) {
    // What is below goes to where the name leads now, and through no link from there on.
    auto real = real_path(context_, *remote);
    if (!real) return (void)context_.fail(*remote, real.error());
    *remote = std::move(*real);
  } else if (const auto allowed = taken_.check(*remote, local); !allowed) {
    return (void)context_.fail(*remote, allowed.error());
  }
  auto files = tree_at(local, *remote, tree);
  if (!files) return (void)context_.fail(local, files.error());
  if (options_.choice.newer) drop_older(context_, *files, true);
  if (options_.choice.dry_run) return pretend(context_, *files, false);
  const auto there = remote_target(context_, attributes_, mover_.outage());
  const uint64_t before = mover_.files_done();
  move_tree(mover_, *there, *files, tree ? *remote : "", true);
  if (!tree && mover_.files_done() > before) taken_.add(*remote, local);
}

// A directory is found out by the first request, before any content is sent.
void Put::run_unseen(const std::string& local, const std::string& target) {
  mover_.leave(Code::is_directory);
  run(local, target, TargetKind::missing);
  mover_.leave(Code::ok);
  if (mover_.has_left()) run(local, target, TargetKind::directory);
}

// Whether it matters beforehand what is at the target.
bool must_look(const PutOptions& options) {
  return options.paths.size() != 2 || names_directory(options.paths.back()) ||
         options.takes_trees() || options.choice.newer || options.choice.dry_run ||
         local_kind(options.paths.front()) == TargetKind::directory;
}

int put(Context& context, const PutOptions& options) {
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
  bool recursive = false;
  bool modes = false;
  std::shared_ptr<LockChoice> lock;
  MoveChoice choice;
  ResumeChoice resume;
};

Result<NodeId> node_of(const std::string& text) {
  std::string_view digits = text;
  if (digits.starts_with("storage/")) digits.remove_prefix(8);
  NodeId node = 0;
  for (const char digit : digits) {
    if (digit < '0' || digit > '9' || node > UINT32_MAX / 10 - 1) node = 0;
    if (digit < '0' || digit > '9') break;
    node = node * 10 + static_cast<NodeId>(digit - '0');
  }
  if (node == 0) {
    return Result<NodeId>(Code::usage,
                          "not a storage node; give its number, as cluster status shows it");
  }
  return node;
}

// One get of a command, with what all of its sources share.
class Get {
 public:
  Get(Context& context, const GetOptions& options, const TransferOptions& transfer)
      : context_(context),
        options_(options),
        attributes_(context, {options.choice.archive, options.modes}),
        mover_(context, transfer, [this](const Move& move, const TransferOptions& own) {
          auto report = get_one(context_, attributes_, move, own);
          if (report.code() == Code::is_directory) report.error().text = left_out(move.local);
          return report;
        }) {
    if (context.verbose) mover_.tell_each();
  }

  void run(const std::string& text, const std::string& target, TargetKind kind, size_t sources);
  void end() { attributes_.tell(); }
  bool over() const { return mover_.outage().over(); }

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
  FileAttributes attributes_;
  Mover mover_;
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
  Tree files;
  if (info->type == FileType::link) {
    files.links.push_back({*local, info->target, attributes_.told(*info, {})});
  } else if (tree) {
    auto real = real_path(context_, *remote);
    if (!real) return (void)context_.fail(*remote, real.error());
    files = tree_to_get(context_, attributes_, options_.choice.filter, *real, *local);
  } else {
    files.moves.push_back({*local, *remote, Source::kUnknownSize, time_of(*info)});
  }
  if (context_.status() == kExitUnavailable) return;
  if (options_.choice.newer && target != "-") drop_older(context_, files, false);
  if (options_.choice.dry_run) return pretend(context_, files, true);
  const auto here = local_target(context_, attributes_, mover_.outage());
  const uint64_t before = mover_.files_done();
  move_tree(mover_, *here, files, tree ? *remote : "", false);
  if (alone && mover_.files_done() > before) taken_.add(*local, *remote);
}

int get(Context& context, GetOptions options) {
  TransferOptions transfer = transfer_options(context);
  if (!options.from.empty()) {
    auto node = node_of(options.from);
    if (!node) return context.fail("--from", node.error());
    transfer.from = *node;
  }
  auto lock = lock_options(context, *options.lock);
  if (!lock) return context.fail("", lock.error());
  transfer.lock = *lock;
  auto rate = rate_of(options.choice);
  if (!rate) return context.fail("--bwlimit", rate.error());
  transfer.rate = *rate;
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
  const std::vector<std::string> sources = expanded(context, options.paths);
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
  FileAttributes attributes(context, {});
  Mover mover(context, transfer_options(context),
              [&](const Move& move, const TransferOptions& own) {
                return get_one(context, attributes, move, own);
              });
  for (const std::string& text : expanded(context, options.paths)) {
    if (mover.outage().over()) break;
    auto path = normal_path(text);
    if (path) {
      mover.run({{"-", *path}}, "");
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
      .at_least(2);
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
  get_app.option("--from", getting.from, "the storage node to read from where it has a copy");
  add_move_options(get_app, getting.choice);
  add_resume_options(get_app, getting.resume,
                     "read what was written back from the disk and compare its checksum");
  getting.lock = add_lock_options(get_app, false);
  add_stale_flag(get_app);
  add_cache_flag(get_app);
  add_at_option(get_app);
  get_app.notes("Sources may be patterns.");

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
