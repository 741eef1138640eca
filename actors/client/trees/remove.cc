#include "actors/client/trees/remove.h"

#include "actors/client/ask.h"
#include "actors/client/trees/in_place.h"
#include "actors/client/trees/job.h"

namespace dfs::trees {

namespace {

constexpr size_t kPartsPerTry = 1000;  // then the rest may be small enough

// No request follows a link. So a link that appears meanwhile leads nothing out of the tree.
class RemovalInParts {
 public:
  RemovalInParts(Client& client, const LockOptions& lock)
      : job_(client, tracker_), under_{lock.take, lock.owner, {}} {}

  // The heads have refused to remove this tree at once. Their check looks mostly at directories, so
  // those go first.
  Task<Result<RemoveReply>> run(Remove top) {
    top.under = under_;
    Result<RemoveReply> removed = DFS_AWAIT(shrink(top, true));
    if (removed.code() == Code::too_large) removed = DFS_AWAIT(shrink(top, false));
    co_return removed;
  }

 private:
  Task<Result<RemoveReply>> shrink(const Remove& top, bool directories_only) {
    WalkRules rules{.depth_max = 1};
    rules.keep = [=](const WalkedEntry& entry) { return entry.directory() || !directories_only; };
    TreeWalk walk(job_.client.scope(), lister_of(job_.client, {}, Links::refused), {}, rules);
    walk.enter({top.path, {}});
    while (true) {
      std::vector<std::string> parts;
      while (parts.size() < kPartsPerTry) {
        DFS_AWAIT_VALUE(std::optional<WalkedEntry> entry, walk.read());
        if (!entry) break;
        parts.push_back(std::move(entry->path));
      }
      std::vector<Remove> large;
      const auto step = [&](size_t i) { return remove_part(parts[i], large); };
      DFS_AWAIT(job_.each(parts.size(), job_.requests_at_once(), step));
      DFS_CO_CHECK(job_.outcome());
      for (const Remove& part : large) DFS_AWAIT_OK(run(part));
      Result<RemoveReply> rest = DFS_AWAIT(ask_within(job_.client, top, Duration::zero()));
      if (rest.code() != Code::too_large || parts.size() < kPartsPerTry) co_return rest;
    }
  }

  // Adds the part to `large` if the heads cannot remove it at once either.
  Task<void> remove_part(std::string path, std::vector<Remove>& large) {
    if (!job_.outcome()) co_return;
    Remove request{path, true};
    request.under = under_;
    Result<RemoveReply> removed = DFS_AWAIT(ask_within(job_.client, request, Duration::zero()));
    if (removed.code() == Code::too_large) {
      large.push_back(std::move(request));
    } else if (!removed && removed.code() != Code::not_found) {
      (void)job_.fail(path, removed.error());
    }
  }

  Tracker tracker_;
  Job job_;
  const UnderLocks under_;
};

}  // namespace

Task<Result<RemoveReply>> remove(Client& client, Remove request, LockOptions lock) {
  Result<RemoveReply> removed = DFS_AWAIT(client.remove(request, lock));
  if (removed.code() != Code::too_large || !request.recursive) co_return removed;
  DFS_AWAIT_VALUE(request.path, real_place_at(client, request.path, Moment()));
  RemovalInParts removal(client, lock);
  co_return DFS_AWAIT(removal.run(request));
}

}  // namespace dfs::trees
