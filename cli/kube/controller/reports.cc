#include "cli/kube/controller/reports.h"

#include "cli/terminal/output.h"
#include "messages/pod_users.h"

namespace dfs::kube {

std::string volumes_text(const std::vector<volumes::ListedVolume>& all, bool as_json) {
  if (all.empty()) return as_json ? "" : "the driver has made no volume there\n";
  constexpr auto kRight = cli::TextTable::Align::right;
  cli::TextTable table({{"CLAIM"}, {"USED", kRight}, {"OF", kRight}, {"DIRECTORY"}});
  std::string lines;
  for (const auto& [handle, record, bytes_used] : all) {
    if (as_json) {
      cli::JsonLine line;
      line.add("claim", record.claim).add("path", handle).add("bytes", record.bytes);
      if (bytes_used) line.add("bytes_used", *bytes_used);
      lines += line.add("whole", record.whole).str() + "\n";
    } else {
      table.add({record.claim.empty() ? "-" : cli::printable(record.claim),
                 bytes_used ? cli::human_bytes(*bytes_used) : "-", cli::human_bytes(record.bytes),
                 cli::printable(handle)});
    }
  }
  return as_json ? lines : table.str();
}

Task<Result<std::vector<std::string>>> shared_quota_warnings(Client& client) {
  std::vector<std::string> warnings;
  ListQuotas request;
  do {
    DFS_AWAIT_VALUE(const QuotaList page, client.quotas(request));
    for (const QuotaView& quota : page.quotas) {
      if (quota.path.empty() && quota.uid <= kImageUidMax)
        warnings.push_back(shared_quota_warning(quota.uid));
    }
    request.after = page.next;
  } while (!request.after.bytes.empty());
  co_return warnings;
}

}  // namespace dfs::kube
