#include "cli/command.h"

#include <CLI/CLI.hpp>
#include <algorithm>

#include "cli/commands.h"
#include "cli/parsing/arguments.h"

namespace dfs::cli {

namespace {

// Without one of these, a command gives more rights or reaches further. So an unset variable of a
// script must not count as a missing option.
constexpr std::string_view kNarrowingOptions[] = {
    "--below", "--bytes",      "--expires", "--files", "--fingerprint", "--id",
    "--lasts", "--older-than", "--policy",  "--set",   "--user",        "--uses"};

Option filled_if_narrowing(const std::string& name, CLI::Option* option) {
  if (!std::ranges::contains(kNarrowingOptions, std::string_view(name))) return Option(option);
  return Option(option).check([](const std::string& text) {
    return std::string(text.empty() ? "it is empty; give it a value, or leave it out" : "");
  });
}

}  // namespace

Option Option::required() {
  return Option(option_->required());
}
Option Option::at_least(int values) {
  return Option(option_->required()->expected(values, CLI::detail::expected_max_vector_size));
}
Option Option::repeatable() {
  return Option(option_->expected(1)->allow_extra_args(false)->take_all());
}
Option Option::delimiter(char between_values) {
  return Option(option_->delimiter(between_values));
}
Option Option::excludes(Option other) {
  return Option(option_->excludes(other.option_));
}
Option Option::needs(Option other) {
  return Option(option_->needs(other.option_));
}
Option Option::one_of(std::vector<std::string> values) {
  return Option(option_->check(CLI::IsMember(std::move(values))));
}
Option Option::whole_number(uint64_t least) {
  return check([least](const std::string& text) { return not_a_number(text, least); });
}
Option Option::check(std::function<std::string(const std::string&)> why_not) {
  return Option(
      option_->check([why_not](const std::string& text) { return why_not(unshielded(text)); }));
}
Option Option::type_name(const std::string& name) {
  return Option(option_->type_name(name));
}
Option Option::description(const std::string& help) {
  return Option(option_->description(help));
}

Command Command::add(const std::string& name, const std::string& summary,
                     const Examples& examples) {
  std::string footer = examples.empty() ? "" : kExamplesTitle;
  for (const std::string& example : examples) footer += "\n  " + example;
  return {*parser_->add_subcommand(name, summary)->footer(footer), *context_};
}
Command Command::add_group(const std::string& name, const std::string& summary,
                           const Examples& examples) {
  return {*add(name, summary, examples).parser_->require_subcommand(1), *context_};
}
Command Command::notes(const std::string& text) {
  parser_->footer(text + "\n\n" + parser_->get_footer());
  return *this;
}
Command Command::alias(const std::string& name) {
  parser_->alias(name);
  return *this;
}
Command Command::hidden() {
  parser_->group("");
  return *this;
}
Command Command::local() {
  parser_->preparse_callback([context = context_](size_t) { context->local = true; });
  return *this;
}
Command Command::long_help_only() {
  parser_->set_help_flag("--help", "Print this help message and exit");
  return *this;
}

void Command::runs(std::function<int(Context&)> run) {
  parser_->callback([parser = parser_, context = context_, run = std::move(run)] {
    if (parser->get_subcommands().empty()) {
      context->run = [context, &run] { return run(*context); };
      return;
    }
    // A command below this one runs instead, and would ignore the arguments of this one.
    for (const CLI::Option* option : parser->get_options()) {
      if (option->get_positional() && !option->empty()) throw CLI::ExtrasError(option->results());
    }
  });
}

void Command::runs(std::unique_ptr<Action> action) {
  runs([own = std::shared_ptr(std::move(action))](Context& context) { return own->run(context); });
}

Option Command::option(const std::string& name, std::string& value, const std::string& help) {
  const auto take = [&value](const std::string& text) { value = unshielded(text); };
  return filled_if_narrowing(name, parser_->add_option_function<std::string>(name, take, help));
}
Option Command::option(const std::string& name, std::vector<std::string>& values,
                       const std::string& help) {
  const auto take = [&values](const std::vector<std::string>& texts) {
    values = texts;
    unshield(values);
  };
  return Option(parser_->add_option_function<std::vector<std::string>>(name, take, help));
}
template <std::unsigned_integral Number>
Option Command::option(const std::string& name, std::vector<Number>& values,
                       const std::string& help) {
  return Option(parser_->add_option(name, values, help));
}
template <std::unsigned_integral Number>
Option Command::option(const std::string& name, Number& value, const std::string& help) {
  return filled_if_narrowing(name, parser_->add_option(name, value, help));
}
template Option Command::option(const std::string&, std::vector<uint32_t>&, const std::string&);
template Option Command::option(const std::string&, std::vector<uint64_t>&, const std::string&);
template Option Command::option(const std::string&, uint16_t&, const std::string&);
template Option Command::option(const std::string&, uint32_t&, const std::string&);
template Option Command::option(const std::string&, uint64_t&, const std::string&);

Option Command::option(const std::string& name,
                       std::function<Result<void>(const std::string&)> read,
                       const std::string& help) {
  const CLI::callback_t take = [read](const CLI::results_t& texts) {
    for (const std::string& text : texts) {
      const Result<void> taken = read(unshielded(text));
      if (!taken) throw CLI::ValidationError(taken.error().text);
    }
    return true;
  };
  return Option(parser_->add_option(name, take, help)->type_name("TEXT"));
}

Option Command::flag(const std::string& name, bool& value, const std::string& help) {
  return Option(parser_->add_flag(name, value, help));
}
Option Command::flag(const std::string& name, std::function<void()> given,
                     const std::string& help) {
  return Option(parser_->add_flag_callback(name, std::move(given), help));
}
Option Command::ignored_flag(const std::string& name, const std::string& help) {
  return Option(parser_->add_flag(name)->description(help));
}

}  // namespace dfs::cli
