// chmod chown chgrp acl

#include "actors/client/local_attributes.h"
#include "cli/commands.h"
#include "cli/commands/links.h"
#include "cli/commands/walking.h"
#include "cli/parsing/rights_text.h"

namespace dfs::cli {

namespace {

struct RightsOptions {
  std::string what;  // a mode, owners or entries
  std::vector<std::string> paths;
  bool recursive = false;
};

// What to ask for, of a file or directory that is at `path` and as `info` says.
using Wanted = std::function<Result<SetAttributes>(const std::string& path, const InodeInfo& info)>;

Result<void> set(Context& context, const std::string& path, const InodeInfo& info,
                 const Wanted& wanted) {
  auto request = wanted(path, info);
  if (!request) return request.error();
  const bool changes = request->set_mode || request->set_owner || request->set_group ||
                       request->set_acl || request->set_default_acl;
  if (!changes) return {};
  request->path = path;
  auto reply = context.session().run<SetAttributesReply>(
      [&](Client& client) { return client.set_attributes(*request, context.links); });
  if (!reply) return reply.error();
  if (context.json()) {
    JsonLine line;
    line.add("command", context.command).add("path", path);
    context.print(line.raw("receipt", to_json(reply->receipt)).str());
  } else if (context.verbose) {
    context.print("changed " + context.shown(path));
  }
  return {};
}

// What is below comes first where a directory's own change might keep us out, as with chmod -R.
void set_below(Context& context, const std::string& root, const Wanted& wanted) {
  const auto change = [&](const WalkedEntry& entry) {
    // What a link leads to may be anywhere.
    if (entry.info.type == FileType::link || entry.closed) return true;
    const auto done = set(context, entry.path, entry.info, wanted);
    if (!done) context.fail(entry.path, done.error());
    return true;
  };
  const auto visit = [&](const WalkedEntry& entry) { return entry.directory() || change(entry); };
  walk_remote(context, root, {}, visit, change);
}

int set_all(Context& context, const RightsOptions& options, const Wanted& wanted) {
  for (const std::string& text : options.paths) {
    auto path = normal_path(text);
    if (!path) {
      context.fail(text, path.error());
      continue;
    }
    if (options.recursive) {
      // Who may change the tree meanwhile must not lead us out of it.
      auto real = real_path(context, *path);
      if (!real) {
        context.fail(*path, real.error());
        continue;
      }
      *path = std::move(*real);
      context.links = Links::refused;
    }
    auto info = context.stat_followed(*path);
    if (!info) {
      context.fail(*path, info.error());
    } else if (options.recursive) {
      set_below(context, *path, wanted);
    } else if (const auto done = set(context, *path, *info, wanted); !done) {
      context.fail(*path, done.error());
    }
  }
  return context.status();
}

int change_modes(Context& context, const RightsOptions& options) {
  return set_all(context, options,
                 [&](const auto&, const InodeInfo& info) -> Result<SetAttributes> {
                   auto mode = changed_mode(options.what, info.type, info.mode, process_umask());
                   if (!mode) return mode.error();
                   SetAttributes request;
                   request.set_mode = true;
                   request.mode = *mode;
                   return request;
                 });
}

int change_owners(Context& context, const RightsOptions& options, const Result<Owners>& owners) {
  if (!owners) return context.fail("", owners.error());
  return set_all(context, options, [&](const auto&, const InodeInfo&) -> Result<SetAttributes> {
    SetAttributes request;
    request.set_owner = owners->user;
    request.uid = owners->uid;
    request.set_group = owners->group;
    request.gid = owners->gid;
    return request;
  });
}

int change_group(Context& context, const RightsOptions& options) {
  auto gid = parse_group(options.what, context.owner_finder());
  if (!gid) return context.fail("", gid.error());
  return change_owners(context, options, Owners{false, 0, true, *gid});
}

// Files below a directory have no default list, and need none.
SetAttributes request_of(const AccessLists& lists, const InodeInfo& info) {
  SetAttributes request;
  request.set_acl = lists.set_access;
  request.acl = lists.access;
  request.set_default_acl = lists.set_default && info.type == FileType::directory;
  if (request.set_default_acl) request.default_acl = lists.standard;
  return request;
}

// Entries as they are for what runs, and for what does not: X is x for the first alone.
struct ReadLists {
  Result<AccessLists> running;
  Result<AccessLists> resting;
  const AccessLists& of(const InodeInfo& info) const {
    const bool runs = info.type == FileType::directory || (info.mode & 0111) != 0;
    return runs ? *running : *resting;
  }
};

int set_acl(Context& context, const RightsOptions& options) {
  const FindOwner find = context.owner_finder();
  const ReadLists lists{parse_access_lists(options.what, find, true),
                        parse_access_lists(options.what, find, false)};
  if (!lists.running) return context.fail("", lists.running.error());
  return set_all(context, options, [&](const auto&, const InodeInfo& info) {
    return Result<SetAttributes>(request_of(lists.of(info), info));
  });
}

Result<StatReply> ask_rights(Context& context, const std::string& path) {
  return context.session().run<StatReply>([&](Client& client) {
    return client.stat(Stat{path, context.stale});
  });
}

std::vector<AclEntry> access_list(const StatReply& reply) {
  return reply.acl.empty() ? list_of_mode(reply.info.mode) : reply.acl;
}

int add_to_acl(Context& context, const RightsOptions& options) {
  const FindOwner find = context.owner_finder();
  const ReadLists added{parse_access_entries(options.what, find, true),
                        parse_access_entries(options.what, find, false)};
  if (!added.running) return context.fail("", added.running.error());
  return set_all(context, options,
                 [&](const std::string& path, const InodeInfo& info) -> Result<SetAttributes> {
                   const auto there = ask_rights(context, path);
                   if (!there) return there.error();
                   const auto access = access_list(*there);
                   const auto& standard = there->default_acl.empty() ? access : there->default_acl;
                   AccessLists lists = added.of(info);
                   if (lists.set_access) lists.access = with_entries(access, lists.access);
                   if (lists.set_default) lists.standard = with_entries(standard, lists.standard);
                   return request_of(lists, info);
                 });
}

// What has none of the entries is left as it is, and with a single file that is said.
int remove_from_acl(Context& context, const RightsOptions& options) {
  const auto names = parse_entry_names(options.what, context.owner_finder());
  if (!names) return context.fail("", names.error());
  return set_all(context, options,
                 [&](const std::string& path, const InodeInfo& info) -> Result<SetAttributes> {
                   const auto there = ask_rights(context, path);
                   if (!there) return there.error();
                   AccessLists lists;
                   lists.access = without_entries(there->acl, names->access);
                   lists.standard = without_entries(there->default_acl, names->standard);
                   lists.set_access = lists.access.size() != there->acl.size();
                   lists.set_default = lists.standard.size() != there->default_acl.size();
                   if (lists.set_access || lists.set_default || options.recursive) {
                     return request_of(lists, info);
                   }
                   return Error{
                       Code::not_found,
                       "there is no such entry; dfsctl acl get shows those that there are"};
                 });
}

// With names, as far as anybody knows them.
std::string shown_entry(Context& context, const AclEntry& entry) {
  if (entry.tag == AclTag::user) return text_of(entry, context.users().user(entry.id));
  if (entry.tag == AclTag::group) return text_of(entry, context.users().group(entry.id));
  return text_of(entry);
}

void print_acl(Context& context, const std::string& path, const StatReply& reply) {
  const InodeInfo& info = reply.info;
  if (context.json()) {
    JsonLine line;
    line.add("path", path);
    context.print(context.add_entry_to(line, info).raw("stat", to_json(reply)).str());
    return;
  }
  context.print("# path: " + context.shown(path));
  context.print("# owner: " + context.users().user(info.uid));
  context.print("# group: " + context.users().group(info.gid));
  for (const AclEntry& entry : access_list(reply)) context.print(shown_entry(context, entry));
  for (const AclEntry& entry : reply.default_acl) {
    context.print("default:" + shown_entry(context, entry));
  }
}

int get_acl(Context& context, const RightsOptions& options) {
  for (const std::string& text : options.paths) {
    auto path = normal_path(text);
    if (!path) {
      context.fail(text, path.error());
      continue;
    }
    const auto reply = ask_rights(context, *path);
    if (!reply) {
      context.fail(*path, reply.error());
      continue;
    }
    context.note(reply->freshness);
    print_acl(context, *path, *reply);
  }
  return context.status();
}

int change_owner(Context& context, const RightsOptions& options) {
  return change_owners(context, options, parse_owners(options.what, context.owner_finder()));
}

void add_change(Command command, int (*run)(Context&, const RightsOptions&), const char* what,
                const char* what_help) {
  RightsOptions& options = command.runs(run);
  command.option(what, options.what, what_help).required();
  command.option("PATH", options.paths, "files and directories").required();
  command.flag("-R,--recursive", options.recursive, "and all below");
  add_verbose_flag(command);
}

void declare_rights_commands(Command dfsctl) {
  add_change(dfsctl.add("chmod", "change what owner, group and others may",
                        {"dfsctl chmod 750 /films", "dfsctl chmod -R go-w /films"}),
             change_modes, "MODE", "640, or u+rw,go-w");
  add_change(dfsctl.add("chown", "give to another owner", {"dfsctl chown ada /films"}),
             change_owner, "OWNER", "USER, USER:GROUP, USER: or :GROUP; names or numbers");
  add_change(dfsctl.add("chgrp", "give to another group", {"dfsctl chgrp ada /films"}),
             change_group, "GROUP", "of a user, or a number");
  Command acl = dfsctl.add_group("acl", "access control lists", {"dfsctl acl get /films"});
  add_change(acl.add("add", "add or change entries of users and groups",
                     {"dfsctl acl add -R u:ada:r-x /films"}),
             add_to_acl, "ENTRIES",
             "u:ada:r-x,g:team:rwx; d: before those of the default list, for what will be made");
  add_change(acl.add("set", "replace the access list, or the default one",
                     {"dfsctl acl set u::rwx,u:ada:r-x,g::r-x,o::--- /films"}),
             set_acl, "ENTRIES",
             "u::rwx,u:ada:r-x,g::r-x,o::---; d: before those of the default list; or none");
  add_change(acl.add("remove", "take users and groups out of the list",
                     {"dfsctl acl remove u:ada /films"}),
             remove_from_acl, "ENTRIES", "u:ada,g:team; d: before those of the default list");
  Command get = acl.add("get", "show who may do what", {"dfsctl acl get /films"});
  RightsOptions& options = get.runs(get_acl);
  get.option("PATH", options.paths, "files and directories").required();
  add_stale_flag(get);
}
const Registration kRightsCommands(Section::access, {"chmod", "chown", "chgrp", "acl"},
                                   declare_rights_commands);

}  // namespace

}  // namespace dfs::cli
