#include "tests/sim/mounts/promises.h"

#include <algorithm>
#include <sstream>

#include "actors/client/ask.h"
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

// The numbers of its files mean nothing.
Task<TreeState> read_tree(Client& client, Findings& findings, const PromisedTree& tree) {
  TreeState state;
  std::set<std::string> guests = tree.guests;
  for (std::vector<std::string> left = {""}; !left.empty();) {
    const std::string directory = left.back();
    left.pop_back();
    const List request{kMountedDirectory + ("/" + tree.name) + directory, {}};
    const Result<ListReply> page = DFS_AWAIT(ask_monitor(client, request));
    if (!page) findings.fault(tree.name + ": " + page.error().describe());
    for (size_t i = 0; page && i < page->entries.size(); ++i) {
      const ListEntry& entry = page->entries[i];
      const std::string path = directory + "/" + entry.name;
      guests.erase(entry.name);
      if (entry.name.starts_with(kGuest)) continue;
      state[path].mode = entry.info.mode;
      if (entry.info.type == FileType::directory) {
        left.push_back(path);
      } else {
        state[path].content = DFS_AWAIT(read_back(client, findings, tree.name + path));
      }
    }
  }
  if (!guests.empty()) findings.fault(tree.name + " lost " + *guests.begin());
  co_return state;
}

bool is_a_prefix(const PromisedTree& tree, const TreeState& found) {
  const auto same_entry = [](const auto& a, const auto& b) {
    return a.first == b.first && a.second.mode == b.second.mode &&
           a.second.content == b.second.content;
  };
  return std::any_of(
      tree.states.begin() + static_cast<long>(tree.durable), tree.states.end(),
      [&](const TreeState& state) { return std::ranges::equal(state, found, same_entry); });
}

}  // namespace

Task<void> MountPromises::check(Client& client, Findings& findings, bool* done) {
  for (const PromisedTree& tree : trees) {
    if (!tree.exists) continue;
    const TreeState found = DFS_AWAIT(read_tree(client, findings, tree));
    if (is_a_prefix(tree, found)) continue;
    findings.fault(tree.name + " is no prefix of its changes that has all durable ones");
  }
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
