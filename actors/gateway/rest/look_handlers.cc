// Looking around: searches, and where a file is kept.
#include <fnmatch.h>

#include <map>

#include "actors/client/trees/tree_walk.h"
#include "actors/gateway/common/paths.h"
#include "actors/gateway/rest/handlers.h"
#include "actors/gateway/rest/views.h"

namespace dfs::gateway {

namespace {

constexpr size_t kFoundMax = 1000;
constexpr size_t kDirectoriesMax = 10'000;  // that one search looks into

template <class T>
std::string field(const char* name, T value) {
  return "\"" + std::string(name) + "\":" + value;
}
const char* json_of(bool value) {
  return value ? "true" : "false";
}

// Which nodes hold which blocks, and what that comes to.
std::string blocks_json(const FileSurvey& file) {
  struct Share {
    uint64_t blocks = 0;
    uint64_t bytes = 0;
  };
  std::map<NodeId, Share> shares;
  std::string blocks;
  uint32_t wanted = 0;
  for (const BlockSurvey& block : file.blocks) {
    wanted = std::max(wanted, block.wanted);
    std::string nodes;
    for (const NodeId node : block.nodes_with(CopyState::good)) {
      nodes += (nodes.empty() ? "" : ",") + std::to_string(node);
      ++shares[node].blocks;
      shares[node].bytes += block.stored_length();
    }
    blocks += (blocks.empty() ? "{" : ",{") + field("index", std::to_string(block.index)) + "," +
              field("group", std::to_string(block.group)) + "," +
              field("length", std::to_string(block.length)) + "," +
              (block.code.is_set() ? field("code", '"' + block.code.text() + '"') + "," : "") +
              field("nodes", "[" + nodes + "]") + "}";
  }
  std::string nodes;
  for (const auto& [node, share] : shares) {
    nodes += (nodes.empty() ? "\"" : ",\"") + std::to_string(node) + "\":{" +
             field("blocks", std::to_string(share.blocks)) + "," +
             field("bytes", std::to_string(share.bytes)) + "}";
  }
  const std::string copies = file.blocks.empty() ? "0" : std::to_string(file.copies_min());
  const std::string durability = field("complete", json_of(file.complete())) + "," +
                                 field("copies", copies) + "," +
                                 field("copies_wanted", std::to_string(wanted)) + "," +
                                 field("checksum_right", json_of(file.checksum_right)) + "," +
                                 field("verified_ms", std::to_string(file.verified_ms()));
  return "{" + field("durability", "{" + durability + "}") + "," +
         field("nodes", "{" + nodes + "}") + "," + field("blocks", "[" + blocks + "]") + "}\n";
}

}  // namespace

Answered show_blocks(Call call) {
  DFS_AWAIT_VALUE(const FileSurvey file, call.client().survey(call.path));
  HttpResponse response;
  response.headers = {{"Content-Type", "application/json"}, {"Cache-Control", "no-store"}};
  response.body = blocks_json(file);
  co_return response;
}

Answered find_entries(Call call) {
  const std::string pattern = call.request->parameter("name");
  DFS_CO_VALUE(const uint64_t limit, number_of(*call.request, "limit", 100, kFoundMax));
  if (pattern.empty()) {
    co_return Error{Code::invalid, "?name= is missing: a pattern as *.txt"};
  }
  // Near entries come first.
  const std::vector<WalkedEntry> roots(1, {call.path, {.type = FileType::directory}});
  TreeWalk walk(call.client().scope(), lister_of(call.client()), roots, {.breadth_first = true});
  FoundView view;
  for (size_t directories = 0; !view.more;) {
    const Result<std::optional<WalkedEntry>> next = DFS_AWAIT(walk.next());
    // Directories below may be closed to the asker.
    if (!next && (walk.failed_at() == call.path || is_retryable(next.code())))
      co_return next.error();
    if (!next) continue;
    if (!*next) break;
    const WalkedEntry& entry = **next;
    if (entry.closed) co_return *entry.closed;
    if (entry.directory() && ++directories > kDirectoriesMax) view.more = true;
    if (entry.depth == 0 || fnmatch(pattern.c_str(), entry.name().c_str(), FNM_CASEFOLD) != 0)
      continue;
    view.more |= view.entries.size() == limit;
    if (view.entries.size() == limit) break;
    const EntryView known = view_of(entry.path, entry.info);
    view.entries.push_back(
        {entry.path, known.type, known.size, known.mode, known.uid, known.modified_ms});
  }
  OwnerNames names = call.session->owner_names();
  for (const FoundEntry& entry : view.entries) names.want_user(entry.uid);
  DFS_AWAIT(names.learn());
  for (FoundEntry& entry : view.entries) entry.owner = names.user(entry.uid);
  co_return json_response(view);
}

}  // namespace dfs::gateway
