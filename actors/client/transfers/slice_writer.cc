#include "actors/client/transfers/slice_writer.h"

#include "actors/client/transfers/upload.h"

namespace dfs {

namespace {

Task<Result<void>> commit_piece(CommitWrites request, CommitFile stored, const SendWrites& send,
                                CommitWritesReply& reply) {
  request.crc32c = stored.crc32c;
  request.content = std::move(stored.content);
  if (stored.layout.object != 0) {
    request.objects = {{stored.layout, stored.writes, stored.copies, stored.grant, stored.seal}};
  }
  DFS_AWAIT_VALUE(reply, send(std::move(request)));
  co_return Result<void>();
}

}  // namespace

Task<Result<CommitWritesReply>> write_slices(Workbench bench, std::shared_ptr<Source> source,
                                             CommitWrites request, InodeInfo file,
                                             TransferOptions options, SendWrites send) {
  CommitWritesReply reply;
  options.mode = file.mode;
  options.lock = {};
  options.resume = {};
  Upload upload(bench, std::move(source), request.file.path, std::move(options));
  if (request.edit == Edit::rewrite) upload.make_replacement(false);
  upload.make_piece(
      {request.file.in, request.as, file.ino, hinted_offset(request.ranges, file.size),
       [&](CommitFile stored) { return commit_piece(request, std::move(stored), send, reply); }});
  DFS_AWAIT_OK(upload.run());
  co_return reply;
}

}  // namespace dfs
