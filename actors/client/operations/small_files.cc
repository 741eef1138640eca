// Files that are put or copied together, in one step.
#include "actors/client/operations/client_state.h"
#include "actors/client/transfers/pack_sender.h"
#include "actors/client/transfers/transfer.h"
#include "messages/encoding/crc32c.h"

namespace dfs {

namespace {

TransferReport report_of(const SmallFile& file) {
  TransferReport report;
  report.info.size = report.bytes = file.content.bytes.size();
  report.info.crc32c = file.crc32c;
  report.info.mode = file.mode;
  return report;
}

// Adds what the commit has told of each file.
Result<void> complete(std::vector<TransferReport>& reports, const CommitFilesReply& reply,
                      Duration elapsed) {
  if (reply.files.size() != reports.size()) {
    return Error{Code::malformed, "a head committed another number of files"};
  }
  for (size_t i = 0; i < reports.size(); ++i) {
    reports[i].info.ino = reply.files[i].ino;
    reports[i].info.version = reply.files[i].version;
    reports[i].receipt = reply.receipt;
    reports[i].left_out = reply.files[i].left_out;
    reports[i].copies_min = reports[i].copies_wanted = reply.receipt.replicas;
    reports[i].elapsed = elapsed;
  }
  return {};
}

Task<Result<void>> commit_packed(Client& client, CommitPack request, WrittenPack pack,
                                 CommitFilesReply& reply) {
  request.pack = std::move(pack.stored);
  for (size_t i = 0; i < request.files.size(); ++i) request.files[i].pack_offset = pack.offsets[i];
  DFS_AWAIT_VALUE(reply, ask_within(client, std::move(request), Duration::zero()));
  co_return Result<void>();
}

}  // namespace

Task<Result<std::vector<TransferReport>>> Client::put_small(std::vector<SmallFile> files,
                                                            LockOptions lock) {
  const Instant begun = state_->bus.now();
  CommitFiles request;
  request.under = {lock.take, lock.owner, {}};
  std::vector<TransferReport> reports;
  for (SmallFile& file : files) {
    file.crc32c = crc32c(file.content.bytes);
    reports.push_back(report_of(file));
  }
  request.files = std::move(files);
  DFS_AWAIT_VALUE(const CommitFilesReply reply, state_->ask(std::move(request)));
  DFS_CO_CHECK(complete(reports, reply, state_->bus.now() - begun));
  co_return reports;
}

Task<Result<std::vector<TransferReport>>> Client::put_packed(std::vector<SmallFile> files,
                                                             TransferOptions options) {
  if (files.empty()) co_return Error{Code::invalid, "a pack needs a file"};
  const Instant begun = state_->bus.now();
  CommitPack request{.pack = {}, .under = {options.lock.take, options.lock.owner, {}}};
  PackOrder order{.items = {}, .path = files.front().path};
  std::vector<TransferReport> reports;
  for (SmallFile& file : files) {
    file.crc32c = crc32c(file.content.bytes);
    reports.push_back(report_of(file));
    request.files.push_back(
        {file.path, 0, file.content.bytes.size(), file.crc32c, file.mode, std::move(file.given)});
    const PackEntry entry{
        .path = file.path, .mode = file.mode, .written_ms = state_->bus.wall_ms()};
    order.items.push_back({entry, std::move(file.content.bytes)});
  }
  CommitFilesReply reply;
  order.commit = [&](WrittenPack pack) {
    return commit_packed(*this, request, std::move(pack), reply);
  };
  const PackSender sender(kPacksOfTrees);
  DFS_AWAIT_VALUE(const TransferReport pack,
                  sender.send(workbench(), std::move(order), std::move(options)));
  DFS_CO_CHECK(complete(reports, reply, state_->bus.now() - begun));
  for (TransferReport& report : reports) {
    report.copies_min = pack.copies_min;
    report.copies_wanted = pack.copies_wanted;
  }
  co_return reports;
}

Task<Result<CopyFilesReply>> Client::State::copy_files(CopyFiles request, LockOptions lock) {
  request.under = {lock.take, lock.owner, {}};
  const size_t wanted = request.copies.size();
  Result<CopyFilesReply> reply = DFS_AWAIT(ask(std::move(request)));
  if (reply && reply->files.size() != wanted) {
    co_return Error{Code::malformed, "a head copied another number of files"};
  }
  co_return reply;
}

Task<Result<CopyFilesReply>> Client::copy_files(CopyFiles request, LockOptions lock) {
  if (const char* why = request.invalid()) co_return Error{Code::invalid, why};
  std::vector<State::Way> ways;
  for (FileCopy& copy : request.copies) ways.push_back({&copy.from, false, request.at});
  for (FileCopy& copy : request.copies) ways.push_back({&copy.to, false, {}});
  co_return DFS_AWAIT(state_->through_links<CopyFilesReply>(
      std::move(ways), [&] { return state_->copy_files(request, lock); }));
}

}  // namespace dfs
