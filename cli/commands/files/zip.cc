// zip
#include <unistd.h>

#include "actors/client/local_files.h"
#include "actors/client/trees/zip_archive.h"
#include "cli/command_line.h"
#include "cli/commands/walking.h"

namespace dfs::cli {

namespace {

constexpr size_t kZipPieceBytes = 8 << 20;

struct ZipOptions {
  std::vector<std::string> paths;
  std::string output = "-";
};

// The deepest directory that holds all these paths.
std::string directory_of_all(const std::vector<std::string>& paths) {
  std::string directory = parent_path(paths.front());
  for (const std::string& path : paths) {
    while (directory != "/" && !path.starts_with(directory + "/")) {
      directory = parent_path(directory);
    }
  }
  return directory;
}

Result<uint64_t> write_archive(Context& context, ZipArchive& archive, Sink& sink) {
  DFS_CHECK(sink.prepare(0));
  for (uint64_t written = 0;;) {
    DFS_VALUE(const std::string piece, context.session().run<std::string>(
                                           [&](Client&) { return archive.next(kZipPieceBytes); }));
    if (piece.empty()) return written;
    DFS_CHECK(sink.write(written, piece.data(), piece.size()));
    written += piece.size();
  }
}

int zip(Context& context, const ZipOptions& options) {
  const bool to_stdout = options.output == "-";
  if (to_stdout && ::isatty(STDOUT_FILENO) == 1) {
    return misuse(context, "an archive is not for a terminal; use -o FILE, or a pipe");
  }
  std::vector<std::string> roots;
  for (const std::string& text : expanded(context, options.paths)) {
    auto path = normal_path(text);
    if (!path) return context.fail(text, path.error());
    roots.push_back(std::move(*path));
  }
  if (roots.empty() || context.status() != 0) return context.status();
  std::optional<ZipArchive> archive;
  const Result<void> begun = context.session().run<void>([&](Client& client) {
    return archive.emplace(client, roots, context.at, directory_of_all(roots)).begin();
  });
  if (!begun) return context.fail("", begun.error());
  const auto sink = to_stdout ? stream_sink(STDOUT_FILENO, "stdout") : file_sink(options.output);
  const Result<uint64_t> bytes = write_archive(context, *archive, *sink);
  if (!bytes) return context.fail("", bytes.error());
  if (const Result<void> done = sink->finish(); !done) return context.fail("", done.error());
  for (const auto& [number, name] : archive->left_out()) {
    const Error deep{Code::bad_name, "its path is over 4096 bytes, so it is not in the archive"};
    const Error denied{Code::denied, "you may not read it, so it is not in the archive"};
    context.fail(name, archive->is_too_deep(number) ? deep : denied);
  }
  JsonLine line;
  line.add("command", context.command).add("output", options.output).add("bytes", *bytes);
  context.remark(context.json() ? line.str() : options.output + "  " + human_bytes(*bytes),
                 to_stdout);
  return context.status();
}

void declare_zip(Command dfsctl) {
  Command command = dfsctl.add(
      "zip", "write files and directories as a ZIP archive",
      {"dfsctl zip /photos -o photos.zip", "dfsctl zip --at monday '/docs/*.pdf' >a.zip"});
  ZipOptions& options = command.runs(zip);
  command.option("PATH", options.paths, "remote files and directories; may be patterns").required();
  command.option("-o,--output", options.output, "the local file; without it, stdout");
  add_at_option(command);
  command.notes("The archive shows all files at one moment. It does not compress them.");
}
const Registration kZipCommand(Section::transfer, {"zip"}, declare_zip);

}  // namespace

}  // namespace dfs::cli
