#include "actors/mount/program_paths.h"

#include <algorithm>
#include <sstream>

namespace dfs::mount {

namespace {

void add_names(const std::string& path, std::vector<std::string>& names) {
  std::istringstream text(path);
  for (std::string name; std::getline(text, name, '/');) {
    if (!name.empty() && name != ".") names.push_back(name);
  }
}

// For each name of the path: how many names of the trail agree with the path up to there.
std::vector<size_t> fits_of(const Trail& trail, const ProgramPath& path) {
  std::vector<std::string> names;
  if (!path.text.starts_with('/')) add_names(path.start, names);
  const size_t above = names.size();
  add_names(path.text, names);
  std::vector<size_t> fits;
  for (size_t at = above; at < names.size(); ++at) {
    size_t fit = 0;
    while (fit <= at && fit < trail.size() && trail[fit] == names[at - fit]) ++fit;
    fits.push_back(fit);
  }
  return fits;
}

}  // namespace

SystemCall place_look_up(const Trail& trail, const ProgramPath& made, const ProgramPath& linked) {
  std::vector<size_t> fits = fits_of(trail, made);
  if (fits.empty()) return SystemCall::unknown;
  const size_t last = fits.back();
  fits.back() = 0;
  for (const size_t fit : fits_of(trail, linked)) fits.push_back(fit);
  const size_t earlier = std::ranges::max(fits);
  if (last == 0 || last < earlier) return SystemCall::other;
  return last > earlier ? SystemCall::makes_name : SystemCall::unknown;
}

bool ends_below(const Trail& trail, size_t count, const ProgramPath& path) {
  const std::vector<size_t> fits = fits_of(trail, path);
  return fits.size() > 1 && fits[fits.size() - 2] >= count;
}

}  // namespace dfs::mount
