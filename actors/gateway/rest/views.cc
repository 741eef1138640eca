#include "actors/gateway/rest/views.h"

#include <cstdio>

#include "actors/gateway/common/content_headers.h"
#include "actors/gateway/common/paths.h"

namespace dfs::gateway {

namespace {

std::string formatted(const char* format, uint32_t value) {
  char text[16];
  std::snprintf(text, sizeof text, format, value);
  return text;
}

}  // namespace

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

EntryView view_of(const std::string& path, const InodeInfo& info, const OwnerNames& names) {
  EntryView view = view_of(path, info);
  view.owner = names.user(info.uid);
  view.group = names.group(info.gid);
  return view;
}

Task<EntryView> named_view_of(std::string path, InodeInfo info, OwnerNames names) {
  names.want(info);
  DFS_AWAIT(names.learn());
  co_return view_of(path, info, names);
}

}  // namespace dfs::gateway
