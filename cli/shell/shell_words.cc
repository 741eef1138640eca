// cd pwd lcd lpwd lls exit quit: what only the shell has.
#include <unistd.h>

#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <filesystem>

#include "cli/shell/shell.h"
#include "cli/terminal/programs.h"

namespace dfs::cli {

namespace fs = std::filesystem;

int Shell::change_directory(const std::string& typed) {
  auto path = typed == "-" ? Result<std::string>(before_) : normal_path(typed);
  if (!path) return context_.fail(typed, path.error());
  auto kind = context_.kind_of(*path);
  if (!kind) return context_.fail(*path, kind.error());
  if (*kind == TargetKind::missing) {
    return context_.fail(*path, Error{Code::not_found, "there is no such directory"});
  }
  if (*kind == TargetKind::file) {
    return context_.fail(*path, Error{Code::not_directory, "cd wants a directory"});
  }
  before_ = working_directory();
  set_working_directory(std::move(*path));
  return kExitOk;
}

int Shell::change_local_directory(const std::string& typed) {
  const char* const home = std::getenv("HOME");
  const std::string path = !typed.empty() ? typed : home != nullptr ? home : "/";
  if (::chdir(path.c_str()) == 0) return kExitOk;
  return context_.fail(path, Error{Code::local_io, path + ": " + std::strerror(errno)});
}

// By the program that everybody knows, with its options.
int Shell::list_local(const Words& words) {
  Words command = {"ls"};
  command.insert(command.end(), words.begin(), words.end());
  const auto child = start_program(command);
  if (!child) return context_.fail("", child.error());
  return wait_for_program(*child, [this] { return context_.interrupted(); });
}

void Shell::add_words(Command dfsctl) {
  Command cd = dfsctl.add("cd", "change the remote directory; - goes back", {"cd /films"});
  auto path = std::make_shared<std::string>("/");
  cd.option("PATH", *path, "the directory; the root unless given");
  cd.runs([this, path](Context&) { return change_directory(*path); });
  dfsctl.add("pwd", "print the remote directory", {"pwd"}).runs([](Context& context) {
    context.print(printable(working_directory()));
    return context.status();
  });

  Command lcd = dfsctl.add("lcd", "change the local directory", {"lcd ~/films"});
  auto local = std::make_shared<std::string>();
  lcd.option("DIRECTORY", *local, "the directory; your home unless given");
  lcd.runs([this, local](Context&) { return change_local_directory(*local); });
  dfsctl.add("lpwd", "print the local directory", {"lpwd"}).runs([](Context& context) {
    std::error_code error;
    context.print(printable(fs::current_path(error).string()));
    return context.status();
  });
  // run_words() passes the options of ls around this parser.
  Command lls = dfsctl.add("lls", "list local directories, with the options of ls", {"lls -l"});
  auto words = std::make_shared<Words>();
  lls.option("FILE", *words, "what to list");
  lls.runs([this, words](Context&) { return list_local(*words); });

  for (const char* name : {"exit", "quit"}) {
    dfsctl.add(name, "end the shell", {name}).runs([this](Context&) {
      over_ = true;
      return kExitOk;
    });
  }
}

}  // namespace dfs::cli
