// ln xattr
#include <unistd.h>

#include <iostream>
#include <iterator>
#include <memory>

#include "actors/client/local_files.h"
#include "actors/client/trees/cluster_target.h"
#include "cli/commands/links.h"
#include "messages/path_text.h"

namespace dfs::cli {

namespace {

struct LinkOptions {
  std::string target;
  std::string path;
  bool symbolic = false;
  bool force = false;
  bool no_dereference = false;
};

// The name itself may be a symbolic link. Only those on the way to it are followed.
Result<std::string> in_real_directory(Context& context, const std::string& text) {
  DFS_VALUE(const std::string path, normal_path(text));
  DFS_VALUE(const std::string directory, real_path(context, parent_path(path)));
  return path == "/" ? path : join_path(directory, base_name(path));
}

Result<void> make_link(Context& context, const LinkOptions& options, const std::string& path) {
  trees::PlacedLink name{path, options.target};
  if (!options.symbolic) {
    name.type = FileType::file;
    DFS_VALUE(name.path, in_real_directory(context, path));
    DFS_VALUE(name.target, in_real_directory(context, options.target));
  }
  return context.session().run<void>(
      [&](Client& client) { return trees::make_name(client, name, options.force); });
}

int link(Context& context, LinkOptions options) {
  auto path = normal_path(options.path);
  if (!path) return context.fail(options.path, path.error());
  auto target = plain_path(options.target);
  if (!target) return context.fail(options.target, target.error());
  options.target = std::move(*target);
  const auto kind =
      options.no_dereference ? Result<TargetKind>(TargetKind::missing) : context.kind_of(*path);
  if (!kind) return context.fail(*path, kind.error());
  // As with cp: into a directory, under the name that the target has.
  if (*kind == TargetKind::directory) *path = join_path(*path, base_name(options.target));
  Result<void> made = make_link(context, options, *path);
  if (made.code() == Code::exists) made.error().text += "; -f puts the link in its place";
  if (!made) return context.fail(*path, made.error());
  if (context.json()) {
    JsonLine line;
    context.print(line.add("command", "ln").add("path", *path).add("target", options.target).str());
  } else if (context.verbose) {
    context.print("linked " + context.shown(*path) + " -> " + context.shown(options.target));
  }
  return context.status();
}

struct XattrOptions {
  std::string path;
  std::string name;
  std::string value;
  std::string file;  // with the value
};

// Everything that comes, up to what no attribute can hold.
Result<std::string> read_value(const std::string& file) {
  auto source = file == "-" ? Result<std::shared_ptr<Source>>(stream_source(STDIN_FILENO, "stdin"))
                            : open_source(file);
  if (!source) return source.error();
  std::string value(kXattrBytesMax + 1, '\0');
  const auto got = (*source)->read(0, value.data(), value.size());
  if (!got) return got.error();
  value.resize(*got);
  return value;
}

int set_xattr(Context& context, const XattrOptions& options, bool remove) {
  auto path = normal_path(options.path);
  if (!path) return context.fail(options.path, path.error());
  if (const char* why = bad_xattr(options.name)) {
    const bool bare = !options.name.starts_with(kXattrPrefix) && !options.name.empty();
    return context.fail(
        *path,
        Error{Code::usage, std::string(why) +
                               (bare ? "; try " + std::string(kXattrPrefix) + options.name : "")});
  }
  auto value = options.file.empty() ? Result<std::string>(options.value) : read_value(options.file);
  if (!value) return context.fail(options.file, value.error());
  if (value->size() > kXattrBytesMax) {
    return context.fail(*path, Error{Code::too_large, "a value has at most 64 KiB"});
  }
  auto reply = context.session().run<SetXattrReply>([&](Client& client) {
    return client.set_xattr(SetXattr{*path, options.name, {*value}, remove});
  });
  if (!reply) return context.fail(*path, reply.error());
  if (context.json()) {
    JsonLine line;
    line.add("command", context.command).add("path", *path).add("name", options.name);
    context.print(line.raw("receipt", to_json(reply->receipt)).str());
  }
  return context.status();
}

std::string xattr_json(const std::string& path, const Xattr& xattr) {
  JsonLine line;
  line.add("path", path).add("name", xattr.name).add("value", xattr.value.bytes);
  return line.add("bytes", xattr.value.bytes.size()).str();
}

int get_xattrs(Context& context, const XattrOptions& options, bool names_only) {
  auto path = normal_path(options.path);
  if (!path) return context.fail(options.path, path.error());
  auto list = context.session().run<XattrList>([&](Client& client) {
    return client.xattrs(GetXattrs{*path, options.name, context.stale, context.at});
  });
  if (!list) return context.fail(*path, list.error());
  context.note(list->freshness);
  for (const Xattr& xattr : list->xattrs) {
    const std::string& value = xattr.value.bytes;
    if (context.json()) {
      context.print(xattr_json(*path, xattr));
    } else if (names_only) {
      context.print(context.shown(xattr.name));
    } else if (options.name.empty()) {
      context.print(context.shown(xattr.name) + "=" + printable(value));
    } else {
      // To a pipe or a file the value goes as it is.
      const bool ends = value.ends_with('\n') || isatty(STDOUT_FILENO) == 0;
      context.write(value + (ends ? "" : "\n"));
    }
  }
  return context.status();
}

// The name may have the form that --json gives to names that are not UTF-8.
Option add_xattr_name(Command command, XattrOptions& options, const char* help) {
  const auto read = [&options](const std::string& text) {
    const auto name = path_of_text(text);
    options.name = name ? *name : text;
    return Result<void>();
  };
  return command.option("NAME", read, help);
}

void add_xattr_commands(Command dfsctl) {
  Command xattr = dfsctl.add_group("xattr", "extended attributes, as in xattr(7)",
                                   {"dfsctl xattr get /photos"});
  xattr.notes("Names begin with user. and values have up to 64 KiB together. cp keeps them.");
  const auto on_path = [](Command command, auto run, bool variant) -> XattrOptions& {
    XattrOptions& options = command.runs(run, variant);
    command.option("PATH", options.path, "a file or directory").required();
    return options;
  };
  Command get = xattr.add("get", "print one value, or all with their names",
                          {"dfsctl xattr get /photos user.colour"});
  add_xattr_name(get, on_path(get, get_xattrs, false), "such as user.colour; all unless given");
  Command list = xattr.add("list", "print the names", {"dfsctl xattr list /photos"});
  on_path(list, get_xattrs, true);
  for (const Command reading : {get, list}) {
    add_stale_flag(reading);
    add_at_option(reading);
  }
  Command set = xattr.add("set", "set one", {"dfsctl xattr set /photos user.colour blue"});
  XattrOptions& options = on_path(set, set_xattr, false);
  add_xattr_name(set, options, "such as user.colour").required();
  const Option value = set.option("VALUE", options.value, "any text");
  set.option("--from", options.file, "read the value from FILE; - is stdin")
      .type_name("FILE")
      .excludes(value);
  Command remove = xattr.add("remove", "remove one", {"dfsctl xattr remove /photos user.colour"});
  add_xattr_name(remove, on_path(remove, set_xattr, true), "such as user.colour").required();
}

void declare_link_commands(Command dfsctl) {
  Command ln =
      dfsctl.add("ln", "make hard and symbolic links",
                 {"dfsctl ln -s 2026/summer /photos/latest",
                  "dfsctl ln -sfn 2026/autumn /photos/latest", "dfsctl ln /photos/1.jpg /best/"});
  LinkOptions& options = ln.runs(link);
  ln.option("TARGET", options.target,
            "the file; with -s seen from the link, unless it begins with /")
      .required();
  ln.option("PATH", options.path, "the link, or the directory that it is to be in").required();
  ln.flag("-s,--symbolic", options.symbolic, "a symbolic link; else one more name of the file");
  ln.flag("-f,--force", options.force, "at once in the place of a link or file");
  ln.flag("-n,--no-dereference", options.no_dereference,
          "PATH is the link, even when one to a directory is there");
  add_verbose_flag(ln);
  ln.notes(
      "A symbolic link keeps its target as written. put, get, cat and cd follow such links;\n"
      "ls -l, stat, rm, mv, find and tree are about the link itself.");
  add_xattr_commands(dfsctl);
}
const Registration kLinkCommands(Section::names, {"ln", "xattr"}, declare_link_commands);

}  // namespace

}  // namespace dfs::cli
