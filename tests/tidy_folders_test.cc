// Folders show the design: each is small, and includes lead from one to another in one direction.
#include <map>
#include <set>

#include "tests/tidy.h"

using namespace dfs::tidy;

namespace {

constexpr size_t kSourcesMax = 55;  // of one folder: sources and headers

std::string folder_of(const std::string& path) {
  return path.substr(0, path.rfind('/'));
}

Complaints check_folder_sizes(const Files& files) {
  std::map<std::string, size_t> sources;
  for (const SourceFile& file : files) sources[folder_of(file.path)] += is_cxx(file.path) ? 1 : 0;
  Complaints complaints;
  for (const auto& [folder, count] : sources) {
    if (count > kSourcesMax) complaints.push_back(folder + ": too many files; split it by job");
  }
  return complaints;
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
  TEST_CASE("the tree: no folder has too many sources") {
    Files files(kSourcesMax, {"cli/a.cc", ""});
    files.push_back({"cli/README.md", ""});
    files.push_back({"cli/views/a.h", ""});
    CHECK(check_folder_sizes(files).empty());
    files.push_back({"cli/b.h", ""});
    CHECK(check_folder_sizes(files).size() == 1);
    expect_none(check_folder_sizes(tree()));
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
