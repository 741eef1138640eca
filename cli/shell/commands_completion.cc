// completion complete man
#include <CLI/CLI.hpp>
#include <algorithm>
#include <cstdlib>
#include <filesystem>

#include "cli/command_line.h"
#include "cli/commands.h"
#include "cli/man_pages.h"
#include "cli/shell/completion.h"
#include "cli/shell/completion_scripts.h"
#include "cli/shell/completion_words.h"
#include "cli/terminal/programs.h"
#include "cli/terminal/words.h"

namespace dfs::cli {

namespace {

namespace fs = std::filesystem;

struct CompleteOptions {
  std::vector<std::string> words;
  bool as_line = false;
  bool with_nul = false;
};

// Says nothing of failures: whoever presses Tab without a cluster just gets nothing.
int complete(Context& context, const CompleteOptions& options, Command dfsctl) {
  const CLI::App& app = dfsctl.parser();
  auto security = client_security(context.options.security_options);
  if (security) context.options.security = *security;
  context.options.quiet = true;
  context.options.timeout = std::chrono::milliseconds(kCompletionMsMax);
  const std::vector<std::string>& words = options.words;
  if (!options.as_line) {
    for (const Suggestion& one : suggestions(app, context, words, security.ok())) {
      if (options.with_nul) {
        context.write(one.word + '\0');
      } else if (printable("/" + one.word) == "/" + one.word) {
        // A tab or a newline would end the word, and fish shows some control characters raw.
        context.print(one.word + "\t" + one.about);
      }
    }
    return kExitOk;
  }
  BashTab tab{words.empty() ? "" : words.front()};
  if (words.size() > 1) tab.replaced = words[1];
  // COMP_TYPE: '?' lists the replies, '%' goes through them, and '*' inserts them all.
  if (words.size() > 2)
    tab.inserts_common = words[2] != "63" && words[2] != "37" && words[2] != "42";
  OpenLine line = open_words(tab.line);
  if (line.words.size() > 1) line.words.erase(line.words.begin());
  const std::vector<Suggestion> choices = suggestions(app, context, line.words, security.ok());
  for (const std::string& reply : bash_replies(tab, choices)) context.print(reply);
  return kExitOk;
}

bool has_command(const CLI::App& app, const std::string& name) {
  const auto commands = app.get_subcommands({});
  return std::any_of(commands.begin(), commands.end(),
                     [&](const CLI::App* each) { return each->get_name() == name; });
}

// To man(1), which finds the terminal's width and a pager; as it is help where there is none.
// `name` is empty for the page of the whole program.
int show_page(Context& context, const CLI::App& app, const std::string& name) {
  const std::string file = (name.empty() ? "dfsctl" : "dfsctl-" + name) + ".1";
  std::vector<ManPage> pages = man_pages(app);
  std::erase_if(pages, [&](const ManPage& page) { return page.name != file; });
  std::string folder = (fs::temp_directory_path() / "dfsctl-man-XXXXXX").string();
  if (::mkdtemp(folder.data()) == nullptr) {
    return context.fail("", Error{Code::local_io, "cannot make " + folder});
  }
  const auto written = write_pages(pages, folder);
  const auto child = written ? start_program({"man", folder + "/" + file})
                             : Result<pid_t>(written.code(), written.error().text);
  int status = kExitFailed;
  if (child) status = wait_for_program(*child, [&context] { return context.interrupted(); });
  std::error_code ignored;
  fs::remove_all(folder, ignored);
  if (status == kExitOk) return status;
  const CLI::App* const command = name.empty() ? &app : app.get_subcommand(name);
  const std::string title = name.empty() ? "dfsctl" : "dfsctl " + name;
  context.print(app.get_formatter()->make_help(command, title, CLI::AppFormatMode::Normal));
  return context.status();
}

int write_all_pages(Context& context, const CLI::App& app, const std::string& target) {
  const std::vector<ManPage> pages = man_pages(app);
  if (auto written = write_pages(pages, target); !written) {
    return context.fail("", written.error());
  }
  context.say("wrote " + counted(pages.size(), "page") + " to " + printable(target));
  return context.status();
}

int print_script(Context& context, const std::string& shell) {
  std::string script = completion_script(shell);
  script.pop_back();
  context.print(script);
  return context.status();
}

int manual(Context& context, const std::vector<std::string>& words, Command dfsctl) {
  const CLI::App& app = dfsctl.parser();
  const std::string first = words.empty() ? std::string() : words.front();
  if (first.empty() || has_command(app, meant_command(first))) {
    return show_page(context, app, first.empty() ? first : meant_command(first));
  }
  if (words.size() > 1) return misuse(context, "there is no command " + first);
  return write_all_pages(context, app, first);
}

void declare_completion_commands(Command dfsctl) {
  Command script = dfsctl
                       .add("completion", "the script that completes dfsctl in a shell",
                            {"eval \"$(dfsctl completion bash)\""})
                       .local();
  script.option("SHELL", script.runs(print_script), "bash, zsh or fish")
      .required()
      .one_of({"bash", "zsh", "fish"});

  Command asked =
      dfsctl.add("complete", "what may come next, for those scripts", {}).hidden().local();
  CompleteOptions& options = asked.runs(complete, dfsctl);
  asked.option("WORD", options.words, "of the command line, the last one unfinished");
  asked.flag("--line", options.as_line, "for bash: the line, the text to replace, COMP_TYPE");
  asked.flag("--null", options.with_nul, "end each word with a NUL, and do not describe it");

  Command man = dfsctl
                    .add("man", "show the manual page of a command, or write them all",
                         {"dfsctl man ls", "dfsctl man ~/.local/share/man/man1"})
                    .local();
  man.option("COMMAND", man.runs(manual, dfsctl),
             "the command; dfsctl itself unless given; a DIRECTORY gets all pages");
}
const Registration kCompletionCommands(Section::program, {"completion", "complete", "man"},
                                       declare_completion_commands);

}  // namespace

}  // namespace dfs::cli
