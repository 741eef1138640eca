// Files by which others see that a daemon runs: its pid, and that it is ready.
#pragma once

#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <string>

#include "messages/result.h"

namespace dfs::cli {

// A file that exists while this object does.
class Marker {
 public:
  Marker() = default;
  Marker(const Marker&) = delete;
  Marker& operator=(const Marker&) = delete;
  ~Marker() {
    if (!path_.empty()) (void)::unlink(path_.c_str());
  }
  // Whoever waits for the file never sees half of it.
  Result<void> write(const std::string& path, const std::string& text) {
    const std::string fresh = path + ".new";
    std::ofstream(fresh) << text << '\n' << std::flush;
    std::error_code error;
    std::filesystem::rename(fresh, path, error);
    if (error) return Result<void>(Code::local_io, "cannot write " + path + ": " + error.message());
    path_ = path;
    return {};
  }

 private:
  std::string path_;
};

}  // namespace dfs::cli
