#include "actors/monitor/content/joined_pack.h"

#include "actors/monitor/content/applier.h"

namespace dfs {

// The entry keeps the first reason of each member, until close_joined_pack().
Result<Done> open_joined_pack(VersionedRows& rows, const CommitPack& request) {
  JoinedPack& joined = *rows.joined_pack();
  Applier applier(rows, &request.pack);
  Reasons reasons(rows);
  const auto keep_for_its_put = [&](size_t i) -> Result<void> {
    const PackedFile& file = request.files[i];
    FileContent content;
    content.size = file.size;
    content.crc32c = file.crc32c;
    content.encrypted = applier.is_encrypted();
    DFS_CHECK(applier.make_content(reasons, {file.pack_offset, file.size}, content));
    if (joined.contents.emplace(file.path, std::move(content)).second) return {};
    return error_at(Code::invalid, "the pack has two members for", file.path);
  };
  DFS_CHECK(applier.run(request.files.size(), keep_for_its_put));
  joined.pool = applier.pool();
  return Done{};
}

// A change that was left out comes again alone. If a user later forgets that content for good,
// this pack must not still have it.
Result<Done> close_joined_pack(VersionedRows& rows, const CommitPack&) {
  Reasons reasons(rows);
  reasons.forget_for_good();
  for (const auto& [path, content] : rows.joined_pack()->contents) reasons.drop(content.slices);
  DFS_CHECK(reasons.settle());
  return Done{};
}

Result<FileContent> content_for(VersionedRows& rows, const CommitFile& request) {
  const JoinedPack* const pack = rows.joined_pack();
  if (pack == nullptr || !pack->contents.contains(request.path)) return content_in(request);
  if (request.size != 0 || request.layout.object != 0) {
    return error_at(Code::invalid, "both the pack and the change have content for", request.path);
  }
  DFS_CHECK(check_pool_of_pack(rows, first_missing(rows, request.path), pack->pool));
  FileContent content = pack->contents.at(request.path);
  content.edits = request.edits;
  return content;
}

}  // namespace dfs
