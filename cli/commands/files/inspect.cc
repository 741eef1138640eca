// stat checksum
#include <algorithm>
#include <map>
#include <memory>
#include <optional>

#include "actors/client/ask.h"
#include "cli/commands.h"
#include "cli/commands/walking.h"
#include "cli/views/check_view.h"
#include "cli/views/digest.h"
#include "messages/cluster/following.h"
#include "messages/path_text.h"

namespace dfs::cli {

namespace {

struct StatOptions {
  std::vector<std::string> paths;
  bool blocks = false;
  bool durability = false;
  bool numeric = false;
};

// What one node holds of a file.
struct Share {
  uint64_t blocks = 0;
  uint64_t bytes = 0;
};

struct Places {
  std::vector<BlockLocation> blocks;
  std::map<NodeId, Share> shares;
  size_t copies_min = 0;

  explicit Places(std::vector<BlockLocation> located) : blocks(std::move(located)) {
    copies_min = blocks.empty() ? 0 : SIZE_MAX;
    for (const BlockLocation& block : blocks) {
      copies_min = std::min<size_t>(copies_min, block.copies);
      for (const NodeId node : block.nodes) {
        shares[node].blocks += 1;
        shares[node].bytes += block.stored_length;
      }
    }
  }
};

std::string numbers(const std::vector<NodeId>& nodes, std::string_view between) {
  std::string out;
  for (const NodeId node : nodes) {
    if (!out.empty()) out += between;
    out += std::to_string(node);
  }
  return out;
}

std::string places_json(const Places& places) {
  std::string out = "[";
  for (const BlockLocation& block : places.blocks) {
    JsonLine line;
    line.add("index", block.index).add("length", block.length).add("group", block.group);
    if (block.pack != 0) line.add("pack", block.pack);
    if (block.code.is_set()) line.add("code", block.code.text());
    line.raw("nodes", "[" + numbers(block.nodes, ",") + "]");
    out += (out.size() > 1 ? "," : "") + line.str();
  }
  return out + "]";
}

std::string shares_json(const Places& places) {
  JsonLine all;
  for (const auto& [node, share] : places.shares) {
    JsonLine line;
    line.add("blocks", share.blocks).add("bytes", share.bytes);
    all.raw(std::to_string(node), line.str());
  }
  return all.str();
}

std::string places_tables(const Places& places) {
  using Align = TextTable::Align;
  TextTable blocks({{"BLOCK", Align::right},
                    {"LENGTH", Align::right},
                    {"GROUP", Align::right},
                    {"COPIES", Align::right},
                    {"NODES"}});
  for (const BlockLocation& block : places.blocks) {
    blocks.add(
        {block.pack != 0 ? "pack " + std::to_string(block.pack) : std::to_string(block.index),
         human_bytes(block.length), std::to_string(block.group),
         std::to_string(block.copies) + (block.code.is_set() ? " (" + block.code.text() + ")" : ""),
         block.nodes.empty() ? "none" : numbers(block.nodes, " ")});
  }
  TextTable nodes({{"NODE", Align::right}, {"BLOCKS", Align::right}, {"BYTES", Align::right}});
  for (const auto& [node, share] : places.shares) {
    nodes.add({std::to_string(node), std::to_string(share.blocks), human_bytes(share.bytes)});
  }
  return blocks.str() + "\n" + nodes.str();
}

uint64_t compressed_bytes_of(const StatReply& file) {
  return file.info.size - file.info.holes - file.saved_bytes;
}

std::string content_of(const StatReply& file) {
  const InodeInfo& info = file.info;
  if (info.size == 0) return "empty";
  const std::string how = info.encrypted ? ", encrypted" : "";
  if (info.sliced) {
    return "in slices" + (info.holes > 0 ? ", " + human_bytes(info.holes) + " in holes" : "") + how;
  }
  if (info.object == 0) return "kept with the name, on the heads" + how;
  // Heads of earlier releases do not count the blocks, and have no frames.
  const uint64_t stored = info.encrypted ? sealed_bytes(info.size) : info.size;
  const uint64_t count =
      file.blocks != 0 ? file.blocks : (stored + info.block_bytes - 1) / info.block_bytes;
  return counted(count, "block") + " of " + human_bytes(info.block_bytes) + ", object " +
         std::to_string(info.object) + how;
}

std::string owner_text(Context& context, const InodeInfo& info, bool numeric) {
  const auto text = [&](const char* kind, uint32_t id, const std::string& name) {
    const std::string number = std::string(kind) + " " + std::to_string(id);
    return numeric || name == std::to_string(id) ? number : name + " (" + number + ")";
  };
  const std::string user = numeric ? "" : context.users().user(info.uid);
  const std::string group = numeric ? "" : context.users().group(info.gid);
  return text("uid", info.uid, user) + ", " + text("gid", info.gid, group);
}

void print_info(Context& context, const std::string& path, const StatReply& file, bool numeric) {
  const InodeInfo& info = file.info;
  context.print("path      " + context.shown(path));
  const bool link = info.type == FileType::link;
  context.print(std::string("type      ") + (link ? "symbolic link" : name_of(info.type)) + ", " +
                human_mode(info.type, info.mode) + ", " + counted(info.links, "link") + ", inode " +
                std::to_string(info.ino));
  context.print("owner     " + owner_text(context, info, numeric) +
                (info.has_acl ? "; dfsctl acl get tells who else" : ""));
  context.print("created   " + human_time(info.created_ms));
  context.print("modified  " + human_time(info.modified_ms));
  if (info.changed_ms != 0) context.print("changed   " + human_time(info.changed_ms));
  if (link) context.print("target    " + context.shown(info.target));
  if (is_device(info.type)) context.print("device    " + device_text(info.device));
  if (info.type != FileType::file) return;
  context.print("size      " + human_bytes(info.size) +
                (info.size < 1024 ? "" : " (" + counted(info.size, "byte") + ")"));
  context.print("version   " + std::to_string(info.version));
  context.print("crc32c    " + (info.crc32c_known ? hex32(info.crc32c)
                                : info.sliced     ? "unknown; dfsctl checksum reads it"
                                                  : "unknown since the heads were lost"));
  context.print("content   " + content_of(file));
  if (file.saved_bytes == 0) return;
  context.print("stored    " + human_bytes(compressed_bytes_of(file)) +
                " before replication; compression saves " + human_bytes(file.saved_bytes));
}

// What is promised of the file, and what the nodes hold of it.
struct Durability {
  FileSurvey file;
  HeadList heads;
  Following following;
};

std::string following_text(const Following& following) {
  std::string text = "the file still moves to the pool " + printable(following.pool);
  if (following.lacks_encryption) text += "; until then, it is not encrypted";
  if (following.lacks_vault) text += "; until then, the vault leaves it out";
  return text;
}

// Only the head that leads tells it. Earlier releases let no file follow.
Result<Following> following_of(Context& context, const std::string& path) {
  if (context.stale) return Following();
  Result<Following> following = context.session().run<Following>(
      [&](Client& client) { return ask_monitor(client, GetFollowing{path}); });
  return following.code() == Code::unsupported ? Following() : following;
}

Result<Durability> durability_of(Context& context, const std::string& path) {
  DFS_VALUE(Following following, following_of(context, path));
  auto file = context.session().run<FileSurvey>(
      [&](Client& client) { return client.survey(path, context.stale); });
  if (!file) return std::move(file).error();
  auto heads =
      context.session().run<HeadList>([&](Client& client) { return client.heads(context.stale); });
  if (!heads) return std::move(heads).error();
  return Durability{std::move(*file), std::move(*heads), std::move(following)};
}

std::string json_of(const std::vector<std::string>& texts) {
  std::string list;
  for (const std::string& text : texts) {
    list += (list.empty() ? "" : ",") + json_quote(path_text(text));
  }
  return "[" + list + "]";
}

std::string in_a_row(const std::vector<std::string>& names) {
  std::string row;
  for (const std::string& name : names) row += (row.empty() ? "" : " ") + Context::shown(name);
  return row;
}

void stat_one(Context& context, const StatOptions& options, const std::string& text) {
  auto path = normal_path(text);
  if (!path) return (void)context.fail(text, path.error());
  const auto reply = context.session().run<StatReply>([&](Client& client) {
    return client.stat(Stat{*path, context.stale, context.at, true});
  });
  if (!reply) return (void)context.fail(*path, reply.error());
  context.note(reply->freshness);
  const InodeInfo* const info = &reply->info;
  const bool locate = options.blocks && info->type == FileType::file;
  std::vector<BlockLocation> located;
  if (locate) {
    auto found = context.session().run<std::vector<BlockLocation>>(
        [&](Client& client) { return client.locate(*path, context.stale); });
    if (!found) return (void)context.fail(*path, found.error());
    located = std::move(*found);
  }
  std::optional<Durability> durability;
  if (options.durability && info->type == FileType::file) {
    auto asked = durability_of(context, *path);
    if (!asked) return (void)context.fail(*path, asked.error());
    durability = std::move(*asked);
  }
  const Places places(std::move(located));
  if (context.json()) {
    JsonLine line;
    context.add_entry_to(line.add("path", *path).add("name", base_name(*path)), *info);
    line.raw("xattrs", json_of(reply->xattrs));
    if (reply->saved_bytes != 0) {
      line.add("compressed_bytes", compressed_bytes_of(*reply))
          .add("saved_bytes", reply->saved_bytes);
    }
    context.add_freshness_to(line);
    if (locate) {
      line.add("copies_min", places.copies_min).raw("nodes", shares_json(places));
      line.raw("blocks", places_json(places));
    }
    if (durability) line.raw("durability", durability_json(durability->file, durability->heads));
    if (durability && !durability->following.pool.empty()) {
      const Following& following = durability->following;
      JsonLine lacks;
      lacks.add("pool", following.pool).add("lacks_vault", following.lacks_vault);
      line.raw("following", lacks.add("lacks_encryption", following.lacks_encryption).str());
    }
    return context.print(line.str());
  }
  print_info(context, *path, *reply, options.numeric);
  if (!reply->xattrs.empty()) context.print("xattrs    " + in_a_row(reply->xattrs));
  if (durability) {
    for (const auto& line : durability_lines(durability->file, durability->heads)) {
      context.print(line);
    }
    const Following& following = durability->following;
    if (!following.pool.empty()) context.print("moves     " + following_text(following));
  }
  if (!locate || places.blocks.empty()) return;
  context.print("copies    at least " + std::to_string(places.copies_min) + " of every block\n");
  std::string tables = places_tables(places);
  tables.pop_back();
  context.print(tables);
}

struct ChecksumOptions {
  std::vector<std::string> paths;
  bool md5 = false;
  bool sha256 = false;
  bool crc = false;
  bool read = false;

  DigestKind kind() const {
    return md5 ? DigestKind::md5 : sha256 ? DigestKind::sha256 : DigestKind::crc32c;
  }
};

Result<std::string> checksum_of(Context& context, const ChecksumOptions& options,
                                const std::string& path) {
  if (options.kind() == DigestKind::crc32c && !options.read) {
    auto info = context.stat_followed(path);
    if (!info) return std::move(info).error();
    if (info->type == FileType::directory) {
      return Result<std::string>(Code::is_directory, "only files have a checksum; name one");
    }
    if (info->crc32c_known && !is_special(info->type)) return hex32(info->crc32c);
  }
  auto sink = std::make_shared<DigestSink>(options.kind());
  TransferOptions transfer;
  transfer.jobs = context.options.jobs;
  transfer.deadline = context.options.timeout;
  transfer.cache = CacheUse::none;  // what the cluster has is the question
  ProgressLine progress("checksum " + printable(path), !context.options.quiet && !context.json());
  transfer.progress = [&](const Progress& now) { progress.show(now.done_bytes, now.total_bytes); };
  auto report = context.session().get(path, sink, transfer);
  if (!report) return std::move(report).error();
  return sink->hex();
}

int checksum(Context& context, const ChecksumOptions& options) {
  for (const std::string& text : expanded(context, options.paths)) {
    auto path = normal_path(text);
    if (!path) {
      context.fail(text, path.error());
      continue;
    }
    auto sum = checksum_of(context, options, *path);
    if (!sum) {
      context.fail(*path, sum.error());
    } else if (context.json()) {
      JsonLine line;
      line.add("path", *path).add("algorithm", name_of(options.kind())).add("checksum", *sum);
      context.print(line.str());
    } else {
      const SumLine line = sum_line(*sum, *path);
      context.print(line.sum + "  " + context.shown(line.path));
    }
  }
  return context.status();
}

int stat_paths(Context& context, const StatOptions& options) {
  for (const auto& path : expanded(context, options.paths)) stat_one(context, options, path);
  return context.status();
}

void declare_inspect_commands(Command dfsctl) {
  Command stat =
      dfsctl.add("stat", "all that is known about files and directories",
                 {"dfsctl stat /films/video.mkv", "dfsctl stat --blocks /films/video.mkv"});
  StatOptions& stating = stat.runs(stat_paths);
  stat.option("PATH", stating.paths, "what to look at; may be a pattern").required();
  Option blocks =
      stat.flag("--blocks", stating.blocks, "ask the storage nodes what they really hold of it");
  Option durability = stat.flag("--durability", stating.durability,
                                "ask the storage nodes for every copy, and tell what is promised");
  stat.flag("-n,--numeric", stating.numeric, "owner and group as numbers");
  add_stale_flag(stat);
  add_at_option(stat).excludes(blocks).excludes(durability);

  Command sum = dfsctl.add("checksum", "of the content, in the form of md5sum",
                           {"dfsctl checksum --md5 /films/video.mkv"});
  ChecksumOptions& summing = sum.runs(checksum);
  sum.option("PATH", summing.paths, "the files; may be a pattern").required();
  Option md5 = sum.flag("--md5", summing.md5, "read the content and hash it");
  Option sha256 = sum.flag("--sha256", summing.sha256, "read the content and hash it");
  Option crc = sum.flag("--crc32c", summing.crc, "as recorded with the file (the default)");
  md5.excludes(sha256).excludes(crc);
  sha256.excludes(crc);
  sum.flag("--read", summing.read, "with --crc32c: compute it from the content");
}
const Registration kInspectCommands(Section::names, {"stat", "checksum"}, declare_inspect_commands);

}  // namespace

}  // namespace dfs::cli
