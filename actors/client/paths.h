// Takes paths apart and joins them, as texts alone.
#pragma once

#include <string>
#include <string_view>

namespace dfs {

std::string base_name(std::string_view path);    // of "/a/b" "b"; of "/" and "" ""
std::string parent_path(std::string_view path);  // of "/a/b" "/a"; of "/" "/"
std::string join_path(std::string_view directory, std::string_view name);

// Ends the name of a file or tree that is not complete yet.
inline constexpr std::string_view kPartialSuffix = ".zdfs-part";
// "/a/film.mkv.1f2e….zdfs-part": beside `path`, and within the limit of a name.
std::string partial_path(const std::string& path, const std::string& id);

}  // namespace dfs
