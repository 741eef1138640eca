#include "actors/gateway/views.h"

#include <algorithm>
#include <cstdio>

namespace dfs::gateway {

namespace {

std::string formatted(const char* format, uint32_t value) {
  char text[16];
  std::snprintf(text, sizeof text, format, value);
  return text;
}

}  // namespace

// Numbers of files and versions begin anew in a cluster that was rebuilt; the checksum does not.
std::string etag_of(const InodeInfo& info) {
  const std::string crc = info.crc32c_known ? formatted("-%08x", info.crc32c) : "";
  return "\"" + std::to_string(info.ino) + "-" + std::to_string(info.version) + crc + "\"";
}

std::string name_in(const std::string& path) {
  return path == "/" ? path : path.substr(path.rfind('/') + 1);
}

std::string parent_of(const std::string& path) {
  return path.substr(0, std::max<size_t>(path.rfind('/'), 1));
}

bool is_within(const std::string& path, const std::string& directory) {
  return path == directory || path.starts_with(path_in(directory, ""));
}

std::string path_in(const std::string& directory, const std::string& name) {
  return (directory == "/" ? "" : directory) + "/" + name;
}

EntryView view_of(const std::string& path, const InodeInfo& info) {
  EntryView view;
  view.name = name_in(path);
  view.path = path;
  view.type = type_word(info.type);
  view.size = info.size;
  view.mode = formatted("%04o", info.mode);
  view.uid = info.uid;
  view.gid = info.gid;
  view.created_ms = info.created_ms;
  view.modified_ms = info.modified_ms;
  view.modified_ns = info.modified_ns;
  view.version = info.version;
  view.ino = info.ino;
  view.target = info.target;
  if (info.type != FileType::file) return view;
  view.crc32c = info.crc32c_known ? formatted("%08x", info.crc32c) : "";
  view.encrypted = info.encrypted;
  view.etag = etag_of(info);
  return view;
}

}  // namespace dfs::gateway
