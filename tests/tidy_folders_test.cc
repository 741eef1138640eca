// Folders show the design: includes lead from one to another in one direction.
#include <map>
#include <set>

#include "tests/tidy.h"

using namespace dfs::tidy;

namespace {

std::string folder_of(const std::string& path) {
  return path.substr(0, path.rfind('/'));
}

// Installed headers keep their paths. So two kinds of files go against the direction of their
// folder.
bool serves_installed_header(const std::string& path, const std::string& header) {
  // It only leads from a released path to the present one.
  if (path == "messages/doors/pack_format.h") return true;
  // These folders have the headers of the library. Their sources use the folders below them.
  const std::string folder = folder_of(path);
  return (folder == "messages" || folder == "actors/client") && path.ends_with(".cc") &&
         header.starts_with(folder + "/");
}

// For each folder: the other folders that it includes, each with one line that does so.
using Includes = std::map<std::string, std::map<std::string, std::string>>;

Includes includes_of(const Files& files) {
  constexpr std::string_view kInclude = "#include \"";
  Includes includes;
  for (const SourceFile& file : files) {
    if (!is_cxx(file.path) || file.path.starts_with("tests/")) continue;
    for (const std::string& line : lines_of(file.text)) {
      if (!line.starts_with(kInclude)) continue;
      const std::string header = line.substr(kInclude.size(), line.rfind('"') - kInclude.size());
      if (folder_of(header) == folder_of(file.path)) continue;
      if (serves_installed_header(file.path, header)) continue;
      includes[folder_of(file.path)].emplace(folder_of(header), file.path + " includes " + header);
    }
  }
  return includes;
}

bool leads_to(const Includes& includes, const std::string& from, const std::string& to,
              std::set<std::string>& seen) {
  if (from == to) return true;
  if (!seen.insert(from).second || !includes.contains(from)) return false;
  return std::ranges::any_of(includes.at(from), [&](const auto& next) {
    return leads_to(includes, next.first, to, seen);
  });
}

Complaints check_folder_cycles(const Files& files) {
  const Includes includes = includes_of(files);
  Complaints complaints;
  for (const auto& [folder, others] : includes) {
    for (const auto& [other, example] : others) {
      std::set<std::string> seen;
      if (leads_to(includes, other, folder, seen)) complaints.push_back(example + ": a cycle");
    }
  }
  return complaints;
}

}  // namespace

TEST_SUITE("tidy") {
  TEST_CASE("only the sources of the library's headers may use the folders below them") {
    Files files = {{"messages/a.cc", "#include \"messages/crypto/b.h\"\n"},
                   {"messages/crypto/b.h", "#include \"messages/a.h\"\n"}};
    CHECK(check_folder_cycles(files).empty());
    files.push_back({"messages/a.h", "#include \"messages/crypto/b.h\"\n"});
    CHECK(check_folder_cycles(files).size() == 2);
  }

  TEST_CASE("the tree: folders include each other in one direction") {
    Files files = {{"cli/a.cc", "#include \"cli/b.h\"\n#include \"cli/views/c.h\"\n"},
                   {"cli/views/c.h", "#include \"cli/terminal/d.h\"\n"}};
    CHECK(check_folder_cycles(files).empty());
    files.push_back({"cli/terminal/d.h", "#include \"cli/b.h\"\n"});
    CHECK(check_folder_cycles(files).size() == 3);
    expect_none(check_folder_cycles(tree()));
  }
}
