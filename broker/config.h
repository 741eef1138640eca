// Settings of a program: declared once with name, variable and help, then filled from the command
// line, the environment and a file, in this order of precedence:
//
//   --block-size 16M   >   DFS_BLOCK_SIZE=16M   >   block-size = "16M" in the file   >   default
//
//   CLI::App app;
//   Settings settings(app);                 // adds --config FILE and --print-config
//   settings.add("broker", brokers, "…");   // variables keep their value as the default
//   settings.add("jobs", jobs, "…", {1, 64});
//   CLI11_PARSE(app, argc, argv);
//   if (auto done = settings.complete(); !done) …;
//   if (settings.print_requested()) { std::cout << settings.print(); return 0; }
//
// With subcommands, make one Settings per CLI::App that has settings of its own and complete() the
// one that was chosen (or give the parent's, with app.fallthrough(), to all).
#pragma once

#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "broker/bus.h"
#include "broker/quantities.h"
#include "messages/result.h"

namespace CLI {
class App;
}

namespace dfs {

// The one of `known` nearest to `word` by edit distance, or empty when none is near.
std::string nearest(std::string_view word, const std::vector<std::string>& known);

// True for names of texts that are never shown: …ticket…, …password…, …token…, …secret…, unless
// they name a file or a directory.
bool is_secret_name(std::string_view name);

// The values of one key in a file of settings, whatever other keys it has. `usage`.
Result<std::vector<std::string>> values_in_file(const std::string& file, const std::string& name);

// Of a setting's value. One outside is an error that names them.
template <class T>
struct Limits {
  std::optional<T> least = {};
  std::optional<T> most = {};
};

// What the cluster stores of a setting (dfsctl settings set). It seals all but values and
// documents.
enum class Stored : uint8_t {
  no,
  value,
  address,       // a URL, which may be secret
  certificates,  // the content of the PEM file that the setting names
  secret,        // the first line of the file that the setting names
  document,      // the whole content of that file
};

// A setting with the mark storable() or alike().
struct MarkedSetting {
  std::string name;
  std::string help;
  std::string source;
  std::vector<std::string> values;  // of its variable, as a flag would give them
  Stored stored = Stored::no;
  bool list = false;
  bool named = false;
};

class Settings {
 public:
  // `file_variable` is the environment variable that may name the file instead of --config.
  explicit Settings(CLI::App& app, const std::string& file_variable = "DFS_CONFIG");
  ~Settings();
  Settings(const Settings&) = delete;
  Settings& operator=(const Settings&) = delete;

  // `name` is in kebab-case: it is the flag (--name) and the file's key; the environment's is
  // DFS_NAME_IN_CAPITALS. The variable must outlive this object and holds the default until then.
  // A bad value on the command line ends the parse with CLI::ValidationError.
  void add(const std::string& name, std::string& value, const std::string& help);
  void add(const std::string& name, bool& value, const std::string& help);  // --name, --name=false
  void add(const std::string& name, uint32_t& value, const std::string& help,
           Limits<uint64_t> limits = {});
  void add(const std::string& name, uint64_t& value, const std::string& help,
           Limits<uint64_t> limits = {});
  // A list: the flag repeated, or one value with commas; an array in the file.
  void add(const std::string& name, std::vector<std::string>& value, const std::string& help);
  void add_size(const std::string& name, uint64_t& value, const std::string& help,
                Limits<uint64_t> limits = {});
  void add_duration(const std::string& name, Duration& value, const std::string& help,
                    Limits<Duration> limits = {});
  // A word out of `choices`.
  void add_choice(const std::string& name, std::string& value, std::vector<std::string> choices,
                  const std::string& help);

  // What is added from here on belongs together, in --help and on the page. `about` is for the
  // page.
  void group(const std::string& title, const std::string& about = "");
  // The default of the setting that was added last, where it depends on the machine.
  void default_in_words(const std::string& words);
  // The flag of the list that was added last also takes several words: --data /a /b.
  void take_several_words();
  // The setting that was added last may hold a secret, although its name does not say so.
  void secret();
  // The cluster can store the setting that was added last.
  void storable(Stored as = Stored::value);
  // The same for a list of NAME=VALUE, or NAME=@FILE, in which each name changes by itself.
  void storable_by_name(Stored as);
  // The cluster cannot store the setting that was added last, but the heads should agree on it.
  void alike();

  std::vector<MarkedSetting> marked() const;
  // Gives the variable these values, whatever it had. After `usage` it is unchanged.
  Result<void> assign(const std::string& name, const std::vector<std::string>& values);

  // After the command line is parsed: takes from environment and file what it left open. Fails with
  // `usage`: an unreadable file, a key nobody declared (the text names file, key and the nearest
  // known name), a bad value (the text says where it came from).
  Result<void> complete();

  // After complete(): takes from one more file what is still open. It fails in the same way.
  Result<void> complete_from(const std::string& file);
  const std::string& file() const;  // of --config, or of its variable; empty: none

  // --print-config, or --print-settings: that is not in --help, and prints a table for each group
  // in Markdown, for the manual.
  bool print_requested() const;
  // The effective configuration as a file that would give the same, each line with its source:
  //   block-size = "16M"  # environment DFS_BLOCK_SIZE
  // Secrets are masked. An empty value or @FILE is no secret.
  std::string print() const;
  // The settings that were given in any way, as a file. Secrets are in it.
  std::string given() const;
  // "default", "flag --x", "environment DFS_X" or "file PATH".
  std::string source_of(const std::string& name) const;

 private:
  struct State;
  std::unique_ptr<State> state_;
};

}  // namespace dfs
