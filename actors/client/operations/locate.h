// The request of a caller that only looks where the bytes of a file are. It takes each format.
#pragma once

#include "messages/namespace.h"

namespace dfs {

inline OpenFile open_to_locate(std::string path, bool stale = false, Moment at = {}) {
  OpenFile request{std::move(path), stale, std::move(at)};
  request.slices = request.locates = request.codes = request.frames = true;
  return request;
}

}  // namespace dfs
