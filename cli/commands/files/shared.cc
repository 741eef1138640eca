// shared

#include <algorithm>

#include "actors/client/list_shared.h"
#include "cli/commands.h"

namespace dfs::cli {

namespace {

Result<SharedPage> read_all_shared(Context& context) {
  SharedPage all;
  ListShared request;
  do {
    DFS_VALUE(SharedPage page, context.session().run<SharedPage>(
                                   [&](Client& client) { return list_shared(client, request); }));
    std::ranges::move(page.list.entries, std::back_inserter(all.list.entries));
    all.list.indexing = all.list.indexing || page.list.indexing;
    all.owners.merge(page.owners);
    request.after = page.list.next;
  } while (!request.after.bytes.empty());
  std::ranges::sort(all.list.entries, {}, &SharedEntry::path);
  return all;
}

int show_shared(Context& context) {
  Result<SharedPage> all = read_all_shared(context);
  if (!all) return context.fail("", all.error());
  TextTable table({{"OWNER"}, {"RIGHT"}, {"MODIFIED"}, {"PATH"}});
  for (const SharedEntry& entry : all->list.entries) {
    const InodeInfo& info = entry.info;
    const std::string& owner = all->owners[info.uid];
    const bool is_directory = info.type == FileType::directory;
    table.add({owner.empty() ? std::to_string(info.uid) : printable(owner), right_of(entry),
               human_time(info.modified_ms), printable(entry.path) + (is_directory ? "/" : "")});
    if (!context.json()) continue;
    JsonLine line;
    line.add("path", entry.path).add("type", name_of(info.type));
    line.add("size", info.size).add("modified_ms", info.modified_ms);
    line.add("uid", uint64_t{info.uid}).add("owner", owner);
    context.print(line.add("right", right_of(entry)).str());
  }
  if (!context.json() && all->list.entries.empty()) {
    context.remark("no other user shares anything with you");
  } else if (!context.json()) {
    const std::string text = table.str();
    context.print(text.substr(0, text.size() - 1));
  }
  if (all->list.indexing) {
    context.warn("the heads still build their index, so the list may lack entries; ask again");
  }
  return context.status();
}

void declare_shared_command(Command dfsctl) {
  dfsctl.add("shared", "list what other users share with you", {"dfsctl shared"}).runs(show_shared);
}
const Registration kSharedCommand(Section::access, {"shared"}, declare_shared_command);

}  // namespace

}  // namespace dfs::cli
