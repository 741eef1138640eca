#include "actors/archive/catalog.h"

#include <algorithm>
#include <cinttypes>
#include <cstdio>

namespace dfs::archive {

namespace {

constexpr size_t kBasesKept = 2;

// With a fixed width, the order of the names is that of the numbers.
std::string pair_text(uint64_t first, uint64_t second) {
  char text[40];
  std::snprintf(text, sizeof text, "%016" PRIx64 "-%016" PRIx64, first, second);
  return text;
}

}  // namespace

std::string base_name(Position state) {
  return pair_text(state.incarnation, state.index) + ".base";
}

std::string log_name(Position first, uint64_t term, uint64_t serial) {
  return pair_text(first.incarnation, first.index) + "-" + pair_text(term, serial) + ".log";
}

std::string unfinished_name(uint64_t term, uint64_t serial) {
  return pair_text(term, serial) + ".part";
}

Catalog Catalog::of(const std::vector<ArchiveFile>& files) {
  Catalog catalog;
  for (const ArchiveFile& file : files) {
    if (bad_archive_name(file.name) != nullptr) continue;
    catalog.bytes += file.bytes;
    Position at;
    const bool placed =
        std::sscanf(file.name.c_str(), "%" SCNx64 "-%" SCNx64, &at.incarnation, &at.index) == 2;
    if (!placed || file.name.ends_with(".part")) {
      catalog.unfinished.push_back(file.name);
    } else {
      auto& kind = file.name.ends_with(".base") ? catalog.bases : catalog.logs;
      kind.push_back({file.name, at, file.bytes});
    }
  }
  std::ranges::sort(catalog.bases, {}, &File::name);
  std::ranges::sort(catalog.logs, {}, &File::name);
  return catalog;
}

std::vector<Catalog::File> Catalog::logs_after(Position state) const {
  std::vector<File> found;
  for (const File& log : logs) {
    if (log.position.incarnation != state.incarnation) continue;
    if (log.position.index <= state.index + 1) found.clear();
    found.push_back(log);
  }
  return found;
}

std::vector<std::string> Catalog::needless() const {
  std::vector<std::string> names;
  if (bases.empty()) return names;
  const size_t oldest = bases.size() - std::min(bases.size(), kBasesKept);
  for (size_t i = 0; i < oldest; ++i) names.push_back(bases[i].name);
  const Position state = bases[oldest].position;
  const std::vector<File> needed = logs_after(state);
  for (const File& log : logs) {
    const bool before = !needed.empty() && log.name < needed.front().name;
    if (before || log.position.incarnation < state.incarnation) names.push_back(log.name);
  }
  return names;
}

std::vector<std::string> Catalog::all() const {
  std::vector<std::string> names;
  for (const File& base : bases) names.push_back(base.name);
  for (const File& log : logs) names.push_back(log.name);
  names.insert(names.end(), unfinished.begin(), unfinished.end());
  return names;
}

}  // namespace dfs::archive
