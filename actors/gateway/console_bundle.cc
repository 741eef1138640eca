#include "actors/gateway/console_bundle.h"

#include <algorithm>
#include <map>
#include <utility>

namespace dfs::gateway {

namespace {

class Bundler {
 public:
  explicit Bundler(const ReadConsole& read) : read_(read) {}

  // Adds the module after those that it imports, as a browser would run them.
  Result<void> add(const std::string& path) {
    const auto [state, fresh] = added_.emplace(path, false);
    if (!fresh) return state->second ? Result<void>() : refusal(path, "is part of an import cycle");
    DFS_VALUE(const std::string source, read_(path));
    std::string body;
    std::string exports;
    for (std::string_view rest = source; !rest.empty();) {
      const bool imports = rest.starts_with("import ");
      std::string_view piece =
          rest.substr(0, std::min(rest.find(imports ? ';' : '\n'), rest.size() - 1) + 1);
      rest.remove_prefix(piece.size());
      if (imports) {
        DFS_VALUE(const std::string line, import(path, piece));
        body += line;
        continue;
      }
      if (skip(piece, "export ")) {
        DFS_VALUE(const std::string name, exported(path, piece));
        exports += name + ", ";
      }
      body += piece;
    }
    script_ += "modules[\"" + path.substr(1) + "\"] = (() => {\n" + body + "return { " + exports +
               "};\n})();\n";
    state->second = true;
    return {};
  }

  std::string take() { return std::exchange(script_, {}); }

 private:
  static Error refusal(const std::string& path, const std::string& why) {
    return Error{Code::unsupported, "the module " + path + " of the console " + why};
  }

  static bool skip(std::string_view& text, std::string_view word) {
    if (!text.starts_with(word)) return false;
    text.remove_prefix(word.size());
    return true;
  }

  Result<std::string> import(const std::string& path, std::string_view statement) {
    constexpr std::string_view kFrom = "} from \"./";
    const size_t from = statement.find(kFrom);
    if (!statement.starts_with("import {") || from == statement.npos ||
        !statement.ends_with("\";") || statement.contains(" as ")) {
      return refusal(path, "has an import of another form: " + std::string(statement));
    }
    std::string other(statement.substr(from + kFrom.size()));
    other.resize(other.size() - 2);
    DFS_CHECK(add("/" + other));
    const size_t names = statement.find('{');
    return "const " + std::string(statement.substr(names, from + 1 - names)) + " = modules[\"" +
           other + "\"];";
  }

  static Result<std::string> exported(const std::string& path, std::string_view line) {
    const bool known = skip(line, "const ") || skip(line, "class ") || skip(line, "function ") ||
                       skip(line, "async function ");
    const std::string_view name = line.substr(0, line.find_first_of(" ({["));
    if (known && !name.empty()) return std::string(name);
    return refusal(path, "has an export of another form: " + std::string(line));
  }

  const ReadConsole& read_;
  std::map<std::string, bool> added_;  // false while its imports are being added
  std::string script_ = "const modules = {};\n";
};

}  // namespace

Result<std::string> bundle(const std::string& entry, const ReadConsole& read) {
  Bundler bundler(read);
  DFS_CHECK(bundler.add(entry));
  return bundler.take();
}

Result<std::string> bundle_rest(const std::string& entry, const std::string& first,
                                const ReadConsole& read) {
  Bundler bundler(read);
  DFS_CHECK(bundler.add(first));
  bundler.take();
  DFS_CHECK(bundler.add(entry));
  return "export default (modules) => {\n" + bundler.take() + "return modules[\"" +
         entry.substr(1) + "\"];\n};\n";
}

}  // namespace dfs::gateway
