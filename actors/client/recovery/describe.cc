#include "actors/client/recovery/describe.h"

#include <algorithm>
#include <iterator>

namespace dfs {

namespace {

std::vector<uint64_t> numbers_from(const std::vector<uint64_t>& all, size_t begin, size_t most) {
  const auto first = all.begin() + static_cast<ptrdiff_t>(begin);
  return {first, first + static_cast<ptrdiff_t>(std::min(most, all.size() - begin))};
}

}  // namespace

Task<Result<ObjectFactsList>> describe_all(Calls* calls, std::vector<ObjectId> objects,
                                           std::vector<Ino> files) {
  ObjectFactsList all;
  for (size_t done = 0, files_done = 0; done < objects.size() || files_done < files.size();) {
    DescribeObjects request;
    request.objects = numbers_from(objects, done, kDescribedMax);
    request.files = numbers_from(files, files_done, kDescribedMax - request.objects.size());
    DFS_AWAIT_VALUE(Answer<DescribeObjects> answer, calls->ask("monitor", request));
    ObjectFactsList& page = answer.message;
    if (page.answered > request.objects.size() || page.answered + request.files.size() == 0) {
      co_return Error{Code::malformed, "the monitor described another number of objects"};
    }
    done += page.answered;
    files_done += request.files.size();
    std::ranges::move(page.objects, std::back_inserter(all.objects));
    std::ranges::move(page.routes, std::back_inserter(all.routes));
  }
  co_return all;
}

}  // namespace dfs
