// pool list|create|set|rotate-key|export-key|import-key, setattr

#include "actors/client/ask.h"
#include "broker/config.h"
#include "cli/commands.h"
#include "cli/commands/cluster/moves.h"
#include "cli/local/key_file.h"
#include "messages/cluster/vault.h"
#include "messages/doors/past.h"

namespace dfs::cli {

namespace {

// What compression saves is in the status. The list must work without it.
ClusterStatus status_if_known(Context& context) {
  auto status =
      context.session().run<ClusterStatus>([](Client& client) { return client.status(); });
  return status ? std::move(*status) : ClusterStatus();
}

std::string pool_json(const PoolView& pool, const PoolSavings& savings) {
  JsonLine more;
  more.add("compressed_bytes", savings.stored_bytes).add("saved_bytes", savings.saved_bytes);
  std::string own = to_json(pool);
  own.back() = ',';
  return own + more.str().substr(1);
}

int list_pools(Context& context) {
  auto map = context.session().run<ClusterMap>([](Client& client) { return client.map(); });
  if (!map) return context.fail("", map.error());
  const ClusterStatus status = status_if_known(context);
  if (context.json()) {
    for (const PoolView& pool : map->pools)
      context.print(pool_json(pool, status.savings_of(pool.name)));
    return context.status();
  }
  using Align = TextTable::Align;
  const bool coded =
      std::ranges::any_of(map->pools, [](const PoolView& its) { return its.code.is_set(); });
  std::vector<TextTable::Column> columns = {{"POOL"},
                                            {"COPIES", Align::right},
                                            {"TO WRITE", Align::right},
                                            {"GROUPS", Align::right},
                                            {"ENCRYPTED"},
                                            {"CLASS"}};
  if (coded) columns.push_back({"CODE"});
  const bool framed = std::ranges::any_of(map->pools, &PoolView::frames);
  if (framed) columns.push_back({"FORMAT"});
  if (!status.savings.empty()) {
    columns.push_back({"COMPRESSED", Align::right});
    columns.push_back({"SAVED", Align::right});
  }
  TextTable table(columns);
  for (const PoolView& pool : map->pools) {
    std::vector<std::string> row = {
        printable(pool.name) + (pool.retired ? " (retired)" : ""),
        std::to_string(pool.replicas),
        std::to_string(pool.min_copies),
        std::to_string(pool.groups),
        pool.encrypted ? "yes" : "no",
        printable(pool.disk_class.empty() ? std::string(kAnyClass) : pool.disk_class)};
    if (coded) row.push_back(pool.code.is_set() ? pool.code.text() : "-");
    if (framed) row.push_back(pool.compress ? "zstd" : pool.frames ? "frames" : "-");
    if (!status.savings.empty()) {
      const PoolSavings savings = status.savings_of(pool.name);
      row.push_back(human_bytes(savings.stored_bytes));
      row.push_back(human_bytes(savings.saved_bytes));
    }
    table.add(std::move(row));
  }
  std::string text = table.str();
  text.pop_back();
  context.print(text);
  return context.status();
}

struct SwitchFlags {
  bool on = false;
  bool off = false;
  PoolSwitch value() const {
    return on ? PoolSwitch::on : off ? PoolSwitch::off : PoolSwitch::as_it_is;
  }
};

struct PoolOptions {
  SetPool request;
  std::string code;
  std::string vault;
  SwitchFlags compress;
  SwitchFlags frames;
};

// A head of an earlier release ignores both switches.
Result<void> check_pool_has_frames(Context& context, PoolId id) {
  DFS_VALUE(const ClusterMap map,
            context.session().run<ClusterMap>([](Client& client) { return client.map(); }));
  if (const PoolView* const pool = find_pool(map.pools, id); pool && pool->frames) return {};
  return {Code::unsupported,
          "the pool has neither compression nor frames, because the heads are too old; upgrade "
          "them, and then use dfsctl pool set"};
}

int set_pool(Context& context, const PoolOptions& options) {
  SetPool request = options.request;
  request.compress = options.compress.value();
  request.frames = options.frames.value();
  if (!options.code.empty()) {
    const Result<ErasureCode> code = parse_code(options.code);
    if (!code) return context.fail("--code", Error{Code::usage, code.error().text});
    request.code = *code;
  }
  auto reply =
      context.session().run<SetPoolReply>([&](Client& client) { return client.set_pool(request); });
  if (!reply) return context.fail(request.name, reply.error());
  if (!options.vault.empty()) {
    const SetPoolVault choice{request.name, options.vault == "off"};
    const auto chosen = context.session().run<VaultChanged>(
        [&](Client& client) { return ask_monitor(client, choice); });
    if (!chosen) return context.fail(request.name, chosen.error());
  }
  if (options.compress.on || options.frames.on) {
    const Result<void> taken = check_pool_has_frames(context, reply->id);
    if (!taken) return context.fail(request.name, taken.error());
    context.say("clients of release 0.4.0 and older cannot read content in this format");
    if (!request.create) context.say("existing content gets it with: dfsctl pool move PATH");
  }
  if (context.json()) {
    JsonLine line;
    line.add("command", context.command).add("pool", request.name).add("id", reply->id);
    context.print(line.str());
  } else if (request.create) {
    context.print("pool " + printable(request.name) +
                  " is there; have a directory use it: dfsctl setattr --pool " +
                  printable(request.name) + " PATH");
  } else {
    context.print("pool " + printable(request.name) + " is changed");
  }
  return context.status();
}

int rotate_key(Context& context, const std::string& pool) {
  auto reply = context.session().run<RotatePoolKeyReply>(
      [&](Client& client) { return client.rotate_pool_key(pool); });
  if (!reply) return context.fail(pool, reply.error());
  if (context.json()) {
    context.print(JsonLine().add("command", context.command).add("pool", pool).str());
  } else {
    context.print("files that are put into pool " + printable(pool) +
                  " from now on are encrypted with a new key; those there are stay as they are");
  }
  return context.status();
}

struct KeyFile {
  std::string pool;
  std::string file;
};

int export_keys(Context& context, const KeyFile& wanted) {
  auto list = context.session().run<PoolKeyList>(
      [&](Client& client) { return client.export_pool_keys(wanted.pool); });
  if (!list) return context.fail(wanted.pool, list.error());
  if (auto written = write_key_file(wanted.file, *list); !written) {
    return context.fail(wanted.file, written.error());
  }
  if (context.json()) {
    JsonLine line;
    line.add("command", context.command).add("pool", wanted.pool).add("keys", list->keys.size());
    context.print(line.str());
  } else {
    context.print(counted(list->keys.size(), "key") + " of pool " + printable(wanted.pool) +
                  " in " + printable(wanted.file) +
                  "; that file gives access to the whole pool, and without it the pool is lost "
                  "with the heads");
  }
  return context.status();
}

int import_keys(Context& context, const std::string& file) {
  auto keys = read_key_file(file);
  if (!keys) return context.fail(file, keys.error());
  auto reply = context.session().run<ImportPoolKeysReply>(
      [&](Client& client) { return client.import_pool_keys(*keys); });
  if (!reply) return context.fail(file, reply.error());
  if (context.json()) {
    JsonLine line;
    line.add("command", context.command).add("imported", reply->imported);
    context.print(line.str());
  } else {
    context.print(counted(reply->imported, "key") + " imported, " +
                  std::to_string(keys->size() - reply->imported) + " known already");
  }
  return context.status();
}

struct Attributes {
  std::string path;
  std::string pool;
  std::string retention;
  std::string snapshot_directory;
  MoveRuleOptions move;
};

// What holds for a directory, after a change of it or when asked.
int show_attributes(Context& context, const std::string& path) {
  const auto reply =
      context.session().run<StatReply>([&](Client& client) { return client.stat(Stat{path}); });
  if (!reply) return context.fail(path, reply.error());
  const std::string& pool = reply->info.pool;
  const uint64_t retention_ms = reply->retention_ms;
  const bool hides_snapshots = std::ranges::count(reply->xattrs, kNoSnapshotsXattr) > 0;
  const Result<std::optional<MoveRule>> rule = move_rule_of(context, path);
  if (!rule) return context.fail(path, rule.error());
  if (context.json()) {
    JsonLine line;
    line.add("command", context.command).add("path", path).add("pool", pool);
    line.add("retention_ms", retention_ms);
    if (hides_snapshots) line.add("snapshot_dir", "off");
    if (*rule) line.add("move_to", (*rule)->pool).add("move_after_ms", (*rule)->after_ms);
    context.print(line.str());
    return context.status();
  }
  context.print("new files below " + Context::shown(path) + " go " +
                (pool.empty() ? std::string("where the directory above says")
                              : "to pool " + printable(pool)));
  context.print("content of former versions is kept " +
                (retention_ms == 0
                     ? std::string("as the directory above says")
                     : "for " + human_duration(std::chrono::milliseconds(retention_ms))));
  if (hides_snapshots) context.print("no .snapshots in a mount shows this tree");
  if (*rule) context.print(describe(**rule));
  return context.status();
}

bool is_inherited(const std::string& text) {
  return text == "-" || text == "inherit";
}

Result<void> switch_snapshot_directory(Context& context, const std::string& path, bool off) {
  DFS_VALUE(const StatReply found, context.session().run<StatReply>(
                                       [&](Client& client) { return client.stat(Stat{path}); }));
  if (found.info.type != FileType::directory) {
    return Error{Code::not_directory, "only a directory has .snapshots; name the directory"};
  }
  const SetXattr request{path, kNoSnapshotsXattr, {}, !off};
  const auto reply = context.session().run<SetXattrReply>(
      [&](Client& client) { return ask_monitor(client, request); });
  if (reply || reply.error().cause.contains("xattr")) return {};  // it was not off
  return reply.error();
}

int set_attributes(Context& context, const Attributes& wanted) {
  auto path = normal_path(wanted.path);
  if (!path) return context.fail(wanted.path, path.error());
  SetAttributes request;
  request.path = *path;
  request.set_pool = !wanted.pool.empty();
  if (!is_inherited(wanted.pool)) request.pool = wanted.pool;
  request.set_retention = !wanted.retention.empty();
  if (request.set_retention && !is_inherited(wanted.retention)) {
    const auto retention = parse_duration(wanted.retention);
    if (!retention) return context.fail("--retention", retention.error());
    if (*retention < std::chrono::seconds(1)) {
      return context.fail("--retention", Error{Code::usage, "it is a second at least"});
    }
    request.retention_ms = static_cast<uint64_t>(*retention / std::chrono::milliseconds(1));
  }
  const Result<std::optional<SetMoveRule>> rule = move_rule_in(wanted.move, *path);
  if (!rule) return context.fail("", rule.error());
  if (request.set_pool || request.set_retention) {
    auto reply = context.session().run<SetAttributesReply>(
        [&](Client& client) { return client.set_attributes(request); });
    if (!reply) return context.fail(*path, reply.error());
  }
  if (*rule) {
    const Result<void> set = send_move_rule(context, **rule);
    if (!set) return context.fail(*path, set.error());
  }
  if (!wanted.snapshot_directory.empty()) {
    const auto set = switch_snapshot_directory(context, *path, wanted.snapshot_directory == "off");
    if (!set) return context.fail(*path, set.error());
  }
  return show_attributes(context, *path);
}

void add_pool_options(Command command, bool create) {
  PoolOptions& options = command.runs(set_pool);
  SetPool& pool = options.request;
  pool.create = create;
  command.option("NAME", pool.name, "of the pool").required();
  command.option("--replicas", pool.replicas, "copies of each block, 1 to 3").whole_number(1);
  if (create) {
    command.option("--code", options.code,
                   "shards in place of copies, such as 4+2: data and parity");
  }
  command.option("--min-copies", pool.min_copies, "fewer live nodes take no new blocks")
      .whole_number(1);
  command.option("--groups", pool.groups, "placement groups, a power of two; may be doubled")
      .whole_number(1);
  command.option("--class", pool.disk_class, "use only such disks, for example ssd; or any");
  command.flag("--encrypted", pool.encrypted,
               "clients encrypt what they put from now on; nothing takes that back");
  Option compress =
      command.flag("--compress", options.compress.on, "clients compress what they put from now on");
  command.flag("--no-compress", options.compress.off, "they do not").excludes(compress);
  Option frames = command.flag("--frames", options.frames.on,
                               "fast small reads of encrypted files; a new encrypted pool has it");
  command.flag("--no-frames", options.frames.off, "the format that clients up to 0.4.0 can read")
      .excludes(frames)
      .excludes(compress);
  command.option("--vault", options.vault, "off: the vault leaves its content out")
      .one_of({"on", "off"});
}

}  // namespace

namespace {

void add_pool_key_commands(Command pool) {
  Command rotate =
      pool.add("rotate-key", "give an encrypted pool a new key", {"dfsctl pool rotate-key secret"});
  rotate.option("NAME", rotate.runs(rotate_key), "of the pool").required();
  Command exporting = pool.add("export-key", "all keys of an encrypted pool, to a file",
                               {"dfsctl pool export-key secret --output secret.keys"});
  KeyFile& wanted = exporting.runs(export_keys);
  exporting.option("NAME", wanted.pool, "of the pool").required();
  exporting.option("--output", wanted.file, "a new file, readable by you alone").required();
  Command importing = pool.add("import-key", "keys that the heads have lost",
                               {"dfsctl pool import-key secret.keys"});
  importing.option("FILE", importing.runs(import_keys), "that export-key wrote").required();
}

void declare_pool_commands(Command dfsctl) {
  Command pool =
      dfsctl.add_group("pool", "how many copies there are, and of what", {"dfsctl pool list"});
  pool.add("list", "every pool", {"dfsctl pool list"}).runs(list_pools);
  add_pool_options(
      pool.add("create", "make a new pool",
               {"dfsctl pool create scratch --replicas 2", "dfsctl pool create cold --code 4+2"}),
      true);
  add_pool_options(pool.add("set", "change a pool; raised copies are made in the background",
                            {"dfsctl pool set default --replicas 3"}),
                   false);
  add_pool_key_commands(pool);

  Command attributes =
      dfsctl.add("setattr", "change, or show, what holds for a directory",
                 {"dfsctl setattr --pool scratch /tmp", "dfsctl setattr --retention 1h /tmp",
                  "dfsctl setattr --move-to cold --move-after 30d /projects"});
  Attributes& wanted = attributes.runs(set_attributes);
  attributes.option("--pool", wanted.pool, "where new files below it go, or inherit");
  attributes.option("--retention", wanted.retention,
                    "how long content of former versions is kept, such as 7d, or inherit");
  attributes
      .option("--snapshot-dir", wanted.snapshot_directory,
              "off: no .snapshots in a mount shows this tree")
      .one_of({"off", "inherit"});
  add_move_rule_options(attributes, wanted.move);
  attributes.option("PATH", wanted.path, "the directory").required();
}
const Registration kPoolCommands(Section::cluster, {"pool", "setattr"}, declare_pool_commands);

}  // namespace

}  // namespace dfs::cli
