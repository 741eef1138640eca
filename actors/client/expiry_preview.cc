#include "actors/client/expiry_preview.h"

#include "actors/client/ask.h"

namespace dfs {

Task<Result<DueSummary>> summarize_expiry(Client& client, PreviewExpiry request,
                                          uint64_t judged_max) {
  constexpr uint64_t kEmptyPageCost = 64;  // the heads may have read many rows for it
  if (const char* why = request.invalid()) co_return Error{Code::invalid, why};
  DueSummary summary;
  for (uint64_t work = 0; work < judged_max && !summary.complete;) {
    Result<ExpiryPreview> page = DFS_AWAIT(ask_monitor(client, request));
    if (page.code() == Code::unsupported) {
      co_return Error{Code::unsupported, "a preview needs a newer version on all heads"};
    }
    if (page.code() == Code::denied && work > 0) {
      summary.trouble = page.error().text;
      break;
    }
    if (!page) co_return page.error();
    for (KeyEntry& entry : page->due) {
      ++summary.count;
      summary.bytes += entry.size;
      if (summary.first.size() == kDueShownMax) continue;
      summary.first.push_back({std::move(entry), request.place.uploads});
    }
    summary.judged += page->judged;
    summary.complete = !page->more;
    work += page->judged > 0 ? page->judged : kEmptyPageCost;
    request.place = std::move(page->next);
  }
  co_return summary;
}

}  // namespace dfs
