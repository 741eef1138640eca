// The imports that a rebuild and a restore share. The heads may refuse a single object. That never
// stops the work: the object is named, and its blocks stay on the nodes.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "actors/client/assembly.h"
#include "broker/calls.h"
#include "broker/task.h"

namespace dfs {

// `calls` and `assembled` must outlive it.
class Importer {
 public:
  Importer(Calls& calls, const Assembled& assembled, Duration deadline);

  // Each request has one pool, because a head makes one key for a request.
  Task<Result<void>> import_groups(Epoch above, std::string default_class);
  // Returns how many objects have got another layout.
  Task<Result<uint64_t>> adopt_layouts(std::vector<FoundLayout> objects);
  Task<Result<void>> import_packs();
  // Nothing if the heads refuse the file.
  Task<Result<std::optional<ImportFilesReply>>> import_file(FoundFile file);
  Task<Result<void>> release_packs();

  // All that has not come back, also what the assembly left.
  std::vector<LeftObject> left() const;
  // Whether the heads refuse what a request says, and not the request as such.
  static bool is_refusal(Code code);

 private:
  template <Request R>
  Task<Result<Answer<R>>> ask(R request);

  Calls& calls_;
  const Assembled& assembled_;
  const Duration deadline_;
  std::map<ObjectId, std::string> left_;
};

}  // namespace dfs
