#include "cli/kube/node/mount_logs.h"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <sstream>

#include "actors/client/descriptor.h"

namespace dfs::kube {

namespace {

constexpr size_t kLogBytesAtOnce = 1 << 20;

void take_from(const std::string& path, std::vector<std::string>& lines) {
  const Descriptor file(::open(path.c_str(), O_RDWR | O_CLOEXEC));
  const off_t begin = file.is_open() ? ::lseek(file.get(), 0, SEEK_DATA) : -1;
  if (begin < 0) return;
  const auto rest = static_cast<size_t>(::lseek(file.get(), 0, SEEK_END) - begin);
  std::string text(std::min(rest, kLogBytesAtOnce), '\0');
  const Result<size_t> size =
      read_at(file.get(), path, static_cast<uint64_t>(begin), text.data(), text.size());
  text.resize(size ? *size : 0);
  const size_t whole = text.rfind('\n') + 1;
  if (whole == 0) return;
  text.resize(whole);
  std::erase(text, '\0');
  std::istringstream in(text);
  for (std::string line; std::getline(in, line);) lines.push_back(line);
  ::fallocate(file.get(), FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, 0,
              begin + static_cast<off_t>(whole));
}

}  // namespace

std::vector<std::string> take_log_lines(const std::string& folder) {
  std::vector<std::string> lines;
  for (const char* name : {"/mount.1.log", "/mount.log"}) take_from(folder + name, lines);
  return lines;
}

}  // namespace dfs::kube
