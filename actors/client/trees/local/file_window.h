// How many small files of one flow are under way at once.
//
// Heads and nodes write what arrives together with one sync, so more files at once cost less each.
// On a slow line or disk they would only wait for each other. So the window grows with each quick
// file and shrinks with each slow one.
#pragma once

#include <algorithm>

#include "broker/bus.h"

namespace dfs::trees {

class FileWindow {
 public:
  static constexpr Duration kSlowFile = std::chrono::seconds(1);

  FileWindow(size_t least, size_t most) : least_(least), most_(most), size_(least) {}

  void file_took(Duration took) {
    size_ = std::clamp(took < kSlowFile ? size_ + 1 : size_ - 1, least_, most_);
  }
  size_t size() const { return size_; }

 private:
  const size_t least_;
  const size_t most_;
  size_t size_;
};

}  // namespace dfs::trees
