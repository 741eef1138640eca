#include "actors/monitor/file_requests.h"

#include "actors/monitor/tree/tree.h"

namespace dfs {

void FileRequests::on(const Envelope& envelope, const Rename& request) {
  if (authority_.has_fence(envelope, request.from, request.fence, request.fence_proof) &&
      authority_.has_fence(envelope, request.to, request.to_fence, request.to_fence_proof)) {
    head_.service.change(envelope);
  }
}

void FileRequests::on(const Envelope& envelope, const Remove& request) {
  if (authority_.has_fence(envelope, request.path, request.fence, request.fence_proof)) {
    head_.service.change(envelope);
  }
}

void FileRequests::on(const Envelope& envelope, const ShowFence& request) {
  const bool subtree = request.subtree;
  if (authority_.has_fence(envelope, request.path, request.fence, request.fence_proof, subtree)) {
    head_.service.change(envelope);
  }
}

void FileRequests::on(const Envelope& envelope, const CopyFile& request) {
  if (authority_.has_fence(envelope, request.to, request.fence, request.fence_proof)) {
    head_.service.change(envelope);
  }
}

void FileRequests::on(const Envelope& envelope, const CopyFiles& request) {
  for (const FileCopy& copy : request.copies) {
    if (!authority_.has_fence(envelope, copy.to, request.fence, request.fence_proof)) return;
  }
  head_.service.change(envelope);
}

// Whatever a directory says, what happened is forgotten after the setting of the heads.
void FileRequests::on(const Envelope& envelope, const SetAttributes& request) {
  const auto most =
      static_cast<uint64_t>(head_.settings.history_retention / std::chrono::milliseconds(1));
  if (!request.set_retention || request.retention_ms <= most) return head_.service.change(envelope);
  const std::string seconds = std::to_string(most / 1000);
  head_.service.refuse(
      envelope, Error{Code::invalid,
                      "the heads keep what was for " + seconds +
                          " s, and a directory cannot have it kept for longer; raise their setting "
                          "history-retention first",
                      {{"path", request.path}, {"limit_ms", std::to_string(most)}}});
}

// The operation does not check this, because heads of earlier releases would not.
void FileRequests::on(const Envelope& envelope, const SetQuota& request) {
  const Requester& who = authority_.asker();
  const Result<void> within = check_changes(who, request.path.empty() ? "/" : request.path);
  within ? head_.service.change(envelope) : head_.service.refuse(envelope, within.error());
}

void FileRequests::on(const Envelope& envelope, const PlanFile& request) {
  reign_->uploads.plan(envelope, request, authority_.asker());
}

void FileRequests::on(const Envelope& envelope, const RenewUploads& request) {
  head_.service.read(envelope, request,
                     [this, who = authority_.asker()](Rows& rows, const RenewUploads& asked) {
                       return reign_->uploads.renew(rows, asked, who);
                     });
}

}  // namespace dfs
