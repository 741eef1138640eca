#include "cli/parsing/habits.h"

#include <doctest/doctest.h>

#include <CLI/CLI.hpp>

#include "cli/command_line.h"
#include "cli/parsing/arguments.h"

using namespace dfs;
using namespace dfs::cli;

namespace {

using Words = std::vector<std::string>;

Words changed(const Words& words) {
  Context context;
  CommandLine line(context);
  Words changed = with_habits(line.app(), words);
  unshield(changed);
  return changed;
}

}  // namespace

TEST_SUITE("cli") {
  TEST_CASE("the long options of find may have a single dash") {
    CHECK(changed({"find", "/", "-type", "f", "-name", "*.jpg", "-print0"}) ==
          Words{"find", "/", "--type", "f", "--name", "*.jpg", "--print0"});
    CHECK(changed({"--json", "--timeout", "5s", "find", "-size", "+1k"}) ==
          Words{"--json", "--timeout", "5s", "find", "--size", "+1k"});
    CHECK(changed({"find", "-0", "-exec"}) == Words{"find", "-0", "-exec"});
    CHECK(changed({"find", "--", "-name"}) == Words{"find", "--", "-name"});
    CHECK(changed({"ls", "-name"}) == Words{"ls", "-name"});
    CHECK(changed({"cat", "find", "-type"}) == Words{"cat", "find", "-type"});
  }

  TEST_CASE("head and tail take the number of lines as an option") {
    CHECK(changed({"head", "-5", "/f"}) == Words{"head", "-n", "5", "/f"});
    CHECK(changed({"tail", "-20", "-f", "/f"}) == Words{"tail", "-n", "20", "-f", "/f"});
    CHECK(changed({"head", "-n", "5"}) == Words{"head", "-n", "5"});
  }

  TEST_CASE("a mode that takes rights away is no option of chmod") {
    Context context;
    CommandLine line(context);
    const Words words = with_habits(line.app(), {"chmod", "-R", "-wx", "/f"});
    CHECK(words[1] == "-R");
    CHECK(words[2] != "-wx");  // the parser sees no dash
    CHECK(unshielded(words[2]) == "-wx");
    CHECK(unshielded(with_habits(line.app(), {"chmod", "-x,+X", "/f"})[1]) == "-x,+X");
    CHECK(with_habits(line.app(), {"chmod", "-r", "755"})[1] == "-r");  // -R is what is meant
  }

  TEST_CASE("a line without a command stays as it is") {
    CHECK(changed({}) == Words{});
    CHECK(changed({"--json"}) == Words{"--json"});
    CHECK(changed({"nosuch", "-5"}) == Words{"nosuch", "-5"});
  }
}
