// The rules of the tree that a program can check. Each rule is a function from files to complaints,
// tried first on small samples that break it and then on the tree itself.
#include "tests/tidy.h"

#include <cctype>
#include <set>

using namespace dfs::tidy;

namespace {

bool is_word_byte(char c) {
  return std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '_';
}

// True when `word` stands in `text` by itself, not as a part of a longer word.
bool has_word(std::string_view text, std::string_view word) {
  for (size_t at = text.find(word); at != text.npos; at = text.find(word, at + 1)) {
    const size_t end = at + word.size();
    const bool begins = at == 0 || !is_word_byte(text[at - 1]) || !is_word_byte(word.front());
    const bool ends = end == text.size() || !is_word_byte(text[end]) || !is_word_byte(word.back());
    if (begins && ends) return true;
  }
  return false;
}

// A line without its // comment. Good enough for code that has no block comments.
std::string_view code_of(std::string_view line) {
  return line.substr(0, line.find("//"));
}

// --- actors see only Bus, Disk and Table --------------------------------------------------------

const Words kForbiddenInActors = words_of(
    "zmq std::thread std::jthread std::mutex std::shared_mutex std::condition_variable std::async "
    "std::future std::promise system_clock steady_clock high_resolution_clock clock_gettime "
    "gettimeofday std::time time(nullptr) random_device std::rand sleep_for sleep_until usleep "
    "nanosleep getenv");

struct Exception {
  std::string prefix;
  Words allowed;
  std::string reason;
};
const std::vector<Exception> kActorExceptions = {
    {"actors/client/session.",
     words_of("zmq std::mutex std::condition_variable std::promise std::future random_device"),
     "blocking code waits here for flows that run on the client's thread"},
    {"actors/client/local_files.", {"std::mutex"}, "threads of the pool write into one file"},
    {"actors/accounts/outside/ldap_",
     words_of("std::thread std::mutex std::condition_variable steady_clock"),
     "it runs on the pool, and cuts the connection to a silent server"},
    {"actors/accounts/outside/oidc_provider.", words_of("std::mutex steady_clock"),
     "it runs on the pool"},
    {"actors/accounts/outside/web_identity.", words_of("std::mutex steady_clock"),
     "it runs on the pool"},
    {"actors/mount/lane_threads.", words_of("std::mutex std::condition_variable"),
     "a notice to the kernel may wait for a read, which needs the pool"},
    {"actors/table/rocks_files.", words_of("std::mutex std::condition_variable"),
     "RocksDB writes on threads of its own"},
    {"actors/table/rocks_table.", {"std::mutex"}, "flushes and checkpoints are made on the pool"},
    {"actors/table/rocks_worker.",
     words_of("std::thread std::mutex std::condition_variable steady_clock"),
     "a compaction or a scrub takes too long for the pool"},
    {"actors/table/rocks_reclaimer.", {"steady_clock"}, "it runs on a RocksWorker"},
    {"actors/table/rocks_damage.", {"std::mutex"}, "a RocksWorker finds damage, too"},
    {"actors/vault/key_reader.", {"std::mutex"}, "it runs on the pool"},
    {"actors/gateway/http/guarded.", {"std::mutex"}, "the actors of a gateway share a few tables"},
    {"actors/storage/blocks/buffer_pool.",
     {"std::mutex"},
     "libzmq releases a payload on its own thread"},
};

Complaints check_actors(const Files& files) {
  Complaints complaints;
  for (const SourceFile& file : files) {
    if (!is_cxx(file.path) || !file.path.starts_with("actors/")) continue;
    each_line(file, complaints, [&](const std::string& line) -> std::string {
      for (const std::string& word : kForbiddenInActors) {
        if (!has_word(code_of(line), word)) continue;
        const bool excused =
            std::any_of(kActorExceptions.begin(), kActorExceptions.end(), [&](const Exception& e) {
              return file.path.starts_with(e.prefix) &&
                     std::count(e.allowed.begin(), e.allowed.end(), word) > 0;
            });
        if (!excused) return "an actor sees only Bus, Disk and Table, not " + word;
      }
      return "";
    });
  }
  return complaints;
}

// --- form ---------------------------------------------------------------------------------------

constexpr size_t kColumnsMax = 100;

size_t columns_of(std::string_view line) {
  // Bytes that begin a UTF-8 sequence; the rest continue one.
  return static_cast<size_t>(
      std::count_if(line.begin(), line.end(), [](char c) { return (c & 0xc0) != 0x80; }));
}

Complaints check_form(const Files& files) {
  Complaints complaints;
  for (const SourceFile& file : files) {
    const bool prose = file.path.ends_with(".md");
    each_line(file, complaints, [&](const std::string& line) -> std::string {
      if (line.find('\t') != line.npos) return "a tab";
      if (line.find('\r') != line.npos) return "a carriage return";
      if (line.ends_with(' ')) return "spaces at the end of the line";
      if (!prose && columns_of(line) > kColumnsMax) return "longer than 100 columns";
      return "";
    });
    if (!file.text.empty() && file.text.back() != '\n') {
      complaints.push_back(file.path + ": no newline at the end");
    }
    if (file.path.ends_with(".h") && file.text.find("#pragma once\n") == std::string::npos) {
      complaints.push_back(file.path + ": no #pragma once");
    }
  }
  return complaints;
}

// A call stays outside of the co_await expression: see broker/task.h.
Complaints check_awaits(const Files& files) {
  Complaints complaints;
  for (const SourceFile& file : files) {
    const bool exempt = file.path.starts_with("tests/") || file.path == "broker/task.h";
    if (!is_cxx(file.path) || exempt) continue;
    each_line(file, complaints, [](const std::string& line) -> std::string {
      const std::string_view code = code_of(line);
      const bool awaits_call = code.find('(', code.find("co_await ")) != code.npos;
      return awaits_call ? "wait for a call with DFS_AWAIT" : "";
    });
  }
  return complaints;
}

// A misspelt reason would compile, and never match.
Complaints check_reasons(const Files& files) {
  const Words literals = {"{\"reason\", \"", "has_reason(\"", "[\"reason\"] = \"", "because(\""};
  Complaints complaints;
  for (const SourceFile& file : files) {
    if (!is_cxx(file.path) || file.path.starts_with("tests/")) continue;
    each_line(file, complaints, [&](const std::string& line) -> std::string {
      for (const std::string& literal : literals) {
        const size_t at = line.find(literal);
        if (at == line.npos) continue;
        // Events have a field of this name, too. Its value is a sentence.
        const size_t end = line.find_first_of("\" ", at + literal.size());
        if (end != line.npos && line[end] == '"') return "take the reason from messages/reasons.h";
      }
      return "";
    });
  }
  return complaints;
}

// Written in two halves, so that this file does not complain of itself.
const Words kUnfinished = {
    "TO"
    "DO",
    "FIX"
    "ME",
    "XX"
    "X",
    "HA"
    "CK",
    "for "
    "now",
    "st"
    "ub",
    "place"
    "holder",
    "not yet "
    "implemented"};

Complaints check_finished(const Files& files) {
  Complaints complaints;
  for (const SourceFile& file : files) {
    each_line(file, complaints, [](const std::string& line) -> std::string {
      for (const std::string& word : kUnfinished) {
        if (has_word(line, word)) return "unfinished: \"" + word + "\"";
      }
      return "";
    });
  }
  return complaints;
}

// --- the tree -----------------------------------------------------------------------------------

// Every source is named in the CMakeLists.txt of its folder or of one above.
Complaints check_built(const Files& files) {
  Complaints complaints;
  for (const SourceFile& file : files) {
    if (!file.path.ends_with(".cc")) continue;
    const bool named = std::any_of(files.begin(), files.end(), [&](const SourceFile& list) {
      if (!list.path.ends_with("CMakeLists.txt")) return false;
      const std::string folder = list.path.substr(0, list.path.size() - 14);
      return file.path.starts_with(folder) && has_word(list.text, file.path.substr(folder.size()));
    });
    if (!named) complaints.push_back(file.path + ": no CMakeLists.txt names it");
  }
  return complaints;
}

const std::set<std::string> kTopFolders = {"actors", "broker",   "cli",
                                           "deploy", "messages", "tests"};
const std::set<std::string> kTopFiles = {"CMakeLists.txt", "CMakePresets.json", "LICENSE",
                                         "README.md"};

Complaints check_top(const Files& files) {
  Complaints complaints;
  std::set<std::string> paths, tops;
  for (const SourceFile& file : files) {
    paths.insert(file.path);
    const size_t slash = file.path.find('/');
    const std::string top = file.path.substr(0, slash);
    if (top.starts_with('.') || !tops.insert(top).second) continue;
    const bool known =
        slash == file.path.npos ? kTopFiles.contains(top) : kTopFolders.contains(top);
    if (!known) complaints.push_back(top + ": does not belong at the top of the tree");
  }
  for (const std::string& name : kTopFiles) {
    if (!paths.contains(name)) complaints.push_back(name + ": missing");
  }
  for (const std::string& folder : kTopFolders) {
    if (!paths.contains(folder + "/README.md")) {
      complaints.push_back(folder + "/README.md: missing");
    }
  }
  return complaints;
}

}  // namespace

TEST_SUITE("tidy") {
  TEST_CASE("the actor rule finds threads, clocks and sockets, but not in comments") {
    const auto check = [](const std::string& path, const std::string& line) {
      return complaint(check_actors, path, line + "\n");
    };
    CHECK(check("actors/monitor/m.cc", "std::thread t;") ==
          "actors/monitor/m.cc:1: an actor sees only Bus, Disk and Table, not std::thread");
    CHECK(check("actors/monitor/m.cc", "x = std::chrono::steady_clock::now();") != "");
    CHECK(check("actors/monitor/m.cc", "std::this_thread::sleep_for(1s);") != "");
    CHECK(check("actors/monitor/m.cc", "zmq::socket_t s;") != "");
    CHECK(check("actors/monitor/m.cc", "std::random_device r;") != "");
    CHECK(check("actors/monitor/m.cc", "f();  // no std::thread here") == "");
    CHECK(check("actors/monitor/m.cc", "my_std::threads t;") == "");
    CHECK(check("broker/runtime/pool.cc", "std::thread t;") == "");
    CHECK(check("actors/client/session.cc", "std::mutex m;") == "");
    CHECK(check("actors/client/session.cc", "std::this_thread::sleep_for(1s);") != "");
    CHECK(check("actors/client/client.cc", "std::mutex m;") != "");
  }

  TEST_CASE("the form rule counts columns and sees invisible characters") {
    const auto check = [](const std::string& path, const std::string& text) {
      return complaint(check_form, path, text);
    };
    CHECK(check("a.cc", std::string(100, 'x') + "\n") == "");
    CHECK(check("a.cc", std::string(101, 'x') + "\n") == "a.cc:1: longer than 100 columns");
    std::string arrows;
    for (int i = 0; i < 100; ++i) arrows += "\xe2\x86\x92";
    CHECK(check("a.cc", arrows + "\n") == "");
    CHECK(check("a.cc", arrows + "x\n") != "");
    CHECK(check("a.md", std::string(101, 'x') + "\n") == "");
    CHECK(check("a.cc", "a\tb\n") == "a.cc:1: a tab");
    CHECK(check("a.cc", "a\r\n") == "a.cc:1: a carriage return");
    CHECK(check("a.md", "ok\na \n") == "a.md:2: spaces at the end of the line");
    CHECK(check("a.cc", "a") == "a.cc: no newline at the end");
    CHECK(check("a.h", "int a;\n") == "a.h: no #pragma once");
    CHECK(check("a.h", "#pragma once\n") == "");
  }

  TEST_CASE("the rule against unfinished work finds words, not parts of words") {
    const auto check = [](const std::string& line) {
      return complaint(check_finished, "a.cc", line + "\n");
    };
    CHECK(check(std::string("// TO") + "DO: more") != "");
    CHECK(check(std::string("// good enough for ") + "now") != "");
    CHECK(check(std::string("a st") + "ub") != "");
    CHECK(check(std::string("a st") + "ubborn st" + "ubs") == "");
    CHECK(check("mktemp /tmp/XXXXXX") == "");
    CHECK(check("wait for nowhere") == "");
  }

  TEST_CASE("the rule of the tree finds what nobody builds and what lies about") {
    CHECK(complaint(check_built, "broker/a.cc", "") == "broker/a.cc: no CMakeLists.txt names it");
    CHECK(check_built({{"broker/a.cc", ""}, {"broker/CMakeLists.txt", "lib(\n  a.cc)"}}).empty());
    CHECK(check_built({{"broker/a.cc", ""}, {"broker/CMakeLists.txt", "lib(ba.cc)"}}).size() == 1);
    CHECK(check_built({{"tests/x/a.cc", ""}, {"tests/CMakeLists.txt", "x/a.cc"}}).empty());
    CHECK(check_built({{"tests/a.cc", ""}, {"cli/CMakeLists.txt", "a.cc"}}).size() == 1);

    Files good = {{"CMakeLists.txt", ""},
                  {"CMakePresets.json", ""},
                  {"LICENSE", ""},
                  {"README.md", ""},
                  {".ci/run", ""}};
    for (const std::string& folder : kTopFolders) good.push_back({folder + "/README.md", ""});
    CHECK(check_top(good).empty());
    Files strange = good;
    strange.push_back({"notes.txt", ""});
    strange.push_back({"scripts/a.sh", ""});
    CHECK(check_top(strange).size() == 2);
    CHECK(check_top({good.begin(), good.end() - 1}).size() == 1);
    CHECK(check_top({good.begin() + 1, good.end()}).size() == 1);
  }

  TEST_CASE("the tree: actors see only Bus, Disk and Table") {
    expect_none(check_actors(tree()));
  }
  TEST_CASE("the tree: lines, files and headers have their form") {
    expect_none(check_form(tree()));
  }
  TEST_CASE("the tree: flows wait for calls with DFS_AWAIT") {
    CHECK(complaint(check_awaits, "cli/a.cc", "x = co_await ask(Stat{path});\n") != "");
    CHECK(complaint(check_awaits, "cli/a.cc", "(void)co_await completion;\n") == "");
    expect_none(check_awaits(tree()));
  }
  TEST_CASE("the tree: each reason of an error is declared once") {
    CHECK(complaint(check_reasons, "cli/a.cc", "error.has_reason(\"stale\");\n") != "");
    CHECK(complaint(check_reasons, "cli/a.cc", "error.has_reason(reason::kStale);\n") == "");
    expect_none(check_reasons(tree()));
  }
  TEST_CASE("the tree: nothing is unfinished") {
    expect_none(check_finished(tree()));
  }
  TEST_CASE("the tree: every source is built") {
    expect_none(check_built(tree()));
  }
  TEST_CASE("the tree: the top level is as agreed") {
    expect_none(check_top(tree()));
  }
}
