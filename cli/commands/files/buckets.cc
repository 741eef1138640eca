// bucket create|list|remove

#include "messages/doors/buckets.h"
#include "actors/client/ask.h"
#include "actors/client/list_buckets.h"
#include "cli/commands.h"

namespace dfs::cli {

namespace {

struct BucketOptions {
  std::string root = kBucketsRoot;
  std::string name;
  bool object_lock = false;
};

int change_bucket(Context& context, const BucketOptions& options, BucketAction action) {
  if (const char* why = bad_bucket(options.name)) {
    return context.fail(options.name, Error{Code::usage, why});
  }
  const auto path = normal_path(options.root + "/" + options.name);
  if (!path) return context.fail(options.root, path.error());
  const auto reply = context.session().run<BucketChanged>([&](Client& client) {
    return ask_monitor(client, ChangeBucket{*path, action, {.object_lock = options.object_lock}});
  });
  if (!reply) return context.fail(options.name, reply.error());
  if (context.json()) {
    JsonLine line;
    line.add("command", context.command).add("bucket", options.name).add("path", *path);
    context.print(line.raw("receipt", to_json(reply->receipt)).str());
  } else if (action == BucketAction::create) {
    context.remark("bucket " + options.name + " is the directory " + printable(*path));
  } else {
    context.remark("bucket " + options.name + " is removed");
  }
  return context.status();
}

int show_buckets(Context& context, const BucketOptions& options) {
  const auto root = normal_path(options.root);
  if (!root) return context.fail(options.root, root.error());
  const auto found = context.session().run<ListReply>(
      [&](Client& client) { return list_buckets(client, {.root = *root, .limit = SIZE_MAX}); });
  if (!found) return context.fail(*root, found.error());
  const auto facts = context.session().run<std::vector<BucketFacts>>(
      [&](Client& client) { return facts_for_listing(client, *root, found->entries); });
  if (!facts) return context.fail(*root, facts.error());
  TextTable table({{"BUCKET"}, {"OWNER"}, {"CREATED"}, {"PUBLIC"}});
  for (size_t i = 0; i < facts->size(); ++i) {
    const auto& [name, info] = found->entries[i];
    const std::string& publicity = (*facts)[i].publicity;
    const std::string owner = context.owner_name(info.uid);
    table.add({name, owner, human_time(info.created_ms), publicity});
    if (!context.json()) continue;
    JsonLine line;
    line.add("bucket", name).add("uid", uint64_t{info.uid}).add("created_ms", info.created_ms);
    context.print(line.add("public", publicity).add("owner", owner).str());
  }
  const std::string text = table.str();
  if (!context.json()) context.print(text.substr(0, text.size() - 1));
  return context.status();
}

BucketOptions& below_root(Command command, BucketOptions& options) {
  command.option("--root", options.root, "the directory of the buckets, as --s3-root; default /s3");
  return options;
}

void declare_bucket_commands(Command dfsctl) {
  Command bucket = dfsctl.add_group("bucket", "buckets for S3", {"dfsctl bucket create backups"});
  Command create = bucket.add("create", "make a private bucket", {"dfsctl bucket create backups"});
  BucketOptions& created = below_root(create, create.runs(change_bucket, BucketAction::create));
  create.option("NAME", created.name, "3 to 63 small letters, digits, dots, hyphens").required();
  create.flag("--object-lock", created.object_lock, "keep versions, and let clients lock them");
  Command list = bucket.add("list", "show the buckets of all users", {"dfsctl bucket list"});
  below_root(list, list.runs(show_buckets));
  Command remove = bucket.add("remove", "remove an empty bucket", {"dfsctl bucket remove backups"});
  BucketOptions& removed = below_root(remove, remove.runs(change_bucket, BucketAction::remove));
  remove.option("NAME", removed.name, "of the bucket").required();
}
const Registration kBucketCommands(Section::names, {"bucket"}, declare_bucket_commands);

}  // namespace

}  // namespace dfs::cli
