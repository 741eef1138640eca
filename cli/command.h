// How a file declares commands of dfsctl, and registers them:
//
//   void declare_touch(Command dfsctl) {
//     Command command = dfsctl.add("touch", "make empty files", {"dfsctl touch /projects/.keep"});
//     TouchOptions& options = command.runs(touch);  // int touch(Context&, const TouchOptions&)
//     command.option("PATH", options.paths, "the files").required();
//   }
//   const Registration kTouchCommand(Section::names, {"touch"}, declare_touch);
//
// Help, manual pages and completion follow from that. Option and Command are handles to the objects
// of CLI11. They keep its large header out of the commands, and they hand over each text exactly as
// the user typed it (arguments.h).
#pragma once

#include <concepts>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <type_traits>
#include <vector>

#include "messages/result.h"

namespace CLI {
class App;
class Option;
}  // namespace CLI

namespace dfs::cli {

class Context;

inline constexpr const char* kExamplesTitle = "Examples:";

class Option {
 public:
  explicit Option(CLI::Option* option) : option_(option) {}

  Option required();
  Option at_least(int values);  // and required
  Option repeatable();          // with one value each time
  Option delimiter(char between_values);
  Option excludes(Option other);
  Option needs(Option other);
  Option one_of(std::vector<std::string> values);
  Option whole_number(uint64_t least = 0);
  // `why_not` says what is wrong with a value, or returns an empty text.
  Option check(std::function<std::string(const std::string&)> why_not);
  Option type_name(const std::string& name);
  Option description(const std::string& help);

 private:
  CLI::Option* option_;
};

class Command {
 public:
  using Examples = std::vector<std::string>;

  Command(CLI::App& parser, Context& context) : parser_(&parser), context_(&context) {}
  CLI::App& parser() const { return *parser_; }
  Context& context() const { return *context_; }

  // A command below this one. A group does nothing itself: it needs one of its commands.
  Command add(const std::string& name, const std::string& summary, const Examples& examples);
  Command add_group(const std::string& name, const std::string& summary, const Examples& examples);
  Command notes(const std::string& text);  // for the help, above the examples
  Command alias(const std::string& name);
  Command hidden();
  Command local();           // it needs no cluster and no keys
  Command long_help_only();  // -h means something else here

  // What the command does; `run` returns the exit status.
  void runs(std::function<int(Context&)> run);
  // The same with options. Returns them, for option() and flag(). `more` are further arguments.
  template <class Options, class... More>
  std::decay_t<Options>& runs(int (*run)(Context&, Options, More...),
                              std::type_identity_t<More>... more) {
    const auto call = [=](Context& context, auto& options) {
      return run(context, options, more...);
    };
    auto* const typed = new ActionWith<std::decay_t<Options>, decltype(call)>(call);
    runs(std::unique_ptr<Action>(typed));
    return typed->options;
  }

  // A name without a dash is a positional argument.
  Option option(const std::string& name, std::string& value, const std::string& help);
  Option option(const std::string& name, std::vector<std::string>& values, const std::string& help);
  template <std::unsigned_integral Number>
  Option option(const std::string& name, std::vector<Number>& values, const std::string& help);
  template <std::unsigned_integral Number>
  Option option(const std::string& name, Number& value, const std::string& help);
  // `read` gets each value. Its error is reported as a wrong usage.
  Option option(const std::string& name, std::function<Result<void>(const std::string&)> read,
                const std::string& help);
  Option flag(const std::string& name, bool& value, const std::string& help);
  Option flag(const std::string& name, std::function<void()> given, const std::string& help);
  Option ignored_flag(const std::string& name, const std::string& help);  // people type it by habit

 private:
  // The base class hides the type of the options, which keeps the code of each command small.
  struct Action {
    virtual ~Action() = default;
    virtual int run(Context& context) = 0;
  };
  template <class Options, class Call>
  struct ActionWith final : Action {
    explicit ActionWith(const Call& its_call) : call(its_call) {}
    int run(Context& context) override { return call(context, options); }
    Call call;
    Options options = Options();
  };
  void runs(std::unique_ptr<Action> action);

  CLI::App* parser_;
  Context* context_;
};

// The headings in `dfsctl --help`, in their order.
enum class Section { transfer, content, names, history, access, events, cluster, program };

// A constant of this type adds commands to dfsctl (command_table.h).
struct Registration {
  using Declare = void (*)(Command parent);
  // `names` lists each command and alias that `declare` adds.
  Registration(Section section, std::vector<std::string_view> names, Declare declare);
  // `declare` adds commands below `parent`, which another file declares.
  Registration(std::string_view parent, Declare declare);
};

}  // namespace dfs::cli
