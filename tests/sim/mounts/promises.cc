#include "tests/sim/mounts/promises.h"

#include <sstream>

#include "actors/client/memory_files.h"

namespace dfs::sim {

namespace {

Task<std::string> read_back(Client& client, Findings& findings, std::string name,
                            std::string snapshot = {}) {
  const auto sink = std::make_shared<MemorySink>();
  TransferOptions options;
  options.at.snapshot = std::move(snapshot);
  const auto got = DFS_AWAIT(client.get(kMountedDirectory + ("/" + name), sink, options));
  if (!got && got.code() != Code::not_found) findings.fault(name + ": " + got.error().describe());
  ++findings.files_checked;
  co_return sink->bytes();
}

bool keeps_promise(const PromisedFile& file, std::string found) {
  if (!file.touched.empty()) found.resize(file.durable.size());
  for (const auto& [from, until] : file.touched) {
    if (from < found.size()) found.replace(from, until - from, file.durable, from, until - from);
  }
  return found == file.durable;
}

}  // namespace

Task<void> MountPromises::check(Client& client, Findings& findings, bool* done) {
  for (const PromisedFile& file : files) {
    const std::string found = DFS_AWAIT(read_back(client, findings, file.name, file.snapshot));
    if (!keeps_promise(file, found))
      findings.fault(file.name + " lost confirmed bytes " + file.snapshot);
  }
  const std::string log = DFS_AWAIT(read_back(client, findings, "log"));
  std::istringstream text(log);
  std::set<std::string> seen;
  for (std::string line; std::getline(text, line);) {
    if (!seen.insert(line).second) findings.fault("appended twice: " + line.substr(0, 40));
  }
  for (const std::string& line : lines) {
    if (!seen.contains(line)) findings.fault("appended and lost: " + line.substr(0, 40));
  }
  const std::string counter = DFS_AWAIT(read_back(client, findings, "counter"));
  if (!counted.empty() && std::stoull("0" + counter) < *counted.rbegin()) {
    findings.fault("the counter went back to " + counter);
  }
  for (const std::string& fault : shared.check("", 2'000'000).faults) findings.fault(fault);
  *done = true;
}

}  // namespace dfs::sim
