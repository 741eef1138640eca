// shell

#include "cli/commands.h"
#include "cli/shell/shell.h"

namespace dfs::cli {

namespace {

void declare_shell_command(Command dfsctl) {
  if (dfsctl.context().in_shell) return;
  Command shell = dfsctl.add("shell", "work with many commands, over one connection",
                             {"dfsctl shell", "dfsctl shell < commands.txt"});
  shell.notes(
      "Besides the commands of dfsctl there are cd, pwd, lcd, lpwd and lls, and the words upload,\n"
      "download, create, delete and open. Relative remote paths begin at the directory of cd.\n"
      "Without a terminal on stdin, commands are read from it, and the exit status is that of the\n"
      "first that failed.");
  shell.flag("--trust-events", dfsctl.context().trusts_events,
             "read again without asking until an event says that a file changed");
  shell.runs([](Context& context) { return Shell(context).run(); });
}
const Registration kShellCommand(Section::program, {"shell"}, declare_shell_command);

}  // namespace

}  // namespace dfs::cli
