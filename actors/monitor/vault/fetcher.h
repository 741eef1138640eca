// The job "fetch": after a restore from the vault, it brings the objects to the nodes, and gives
// the pools their shapes again (../vault.md). What a reader waits for comes at once, whatever the
// pause and the limit of the job say. It also heals objects that the nodes have lost.
#pragma once

#include <map>
#include <set>

#include "actors/monitor/vault/chunk_window.h"
#include "actors/monitor/vault/loss_search.h"
#include "actors/monitor/vault/writer.h"

namespace dfs {

class Fetcher final : public LeaderJob {
 public:
  static constexpr JobLane kContent = 0;
  static constexpr JobLane kShapes = 1;
  static constexpr JobLane kLosses = 2;

  Fetcher(const VaultWorld& world, VaultConnection& connection);

  JobPace pace() const override;
  std::vector<JobLane> lanes() const override { return {kContent, kShapes, kLosses}; }
  Task<Result<JobStep>> step(JobLane lane, JobGate& gate) override;
  JobState state() const override;
  void stop();  // before the runner stops, because the fetches use its gate

  // A reader waits for these objects, and will ask again. An error says why they do not come.
  Result<void> want(const std::vector<ObjectId>& objects);
  // Another job cannot read this object. The fetch obeys the gate of that job, until the job has
  // ended or anybody else needs the object. It does nothing if the vault lacks the content.
  Task<Result<void>> bring_for(ObjectId id, JobGate* gate, std::function<bool()> has_ended);
  bool is_under_way(ObjectId id) const { return under_way_.contains(id); }
  const std::string& trouble() const { return trouble_; }

 private:
  struct Failure {
    std::string text;
    Instant again;
  };

  ObjectCount work_left() const;
  std::optional<ObjectRow> in_vault(ObjectId id) const;
  Result<std::vector<ObjectId>> next_page();
  Task<Result<JobStep>> fetch_page(JobGate* gate);
  Task<Result<JobStep>> regain_shapes();
  bool has_vault() const;
  Task<Result<JobStep>> heal_page(JobGate* gate);
  Task<Result<void>> fetch(ObjectId id, ObjectRow row, JobGate* gate);
  bool joins(ObjectId id);
  Task<Result<void>> bring(ObjectId id, ObjectRow row, JobGate* gate,
                           std::function<bool()> has_ended = {});
  Task<Result<std::optional<Error>>> bring_own(ObjectId id, ObjectRow row, SavedRow saved,
                                               ChunkWindow::Gate gate);
  Task<Result<void>> give_up(ObjectId id, Error why);
  Task<void> pass_gate(ObjectId id, JobGate* gate, std::function<bool()> has_ended, uint64_t bytes);
  Result<ObjectLabel> label_for(ObjectId id, const ObjectRow& row, const std::string& stored) const;

  const VaultWorld& world_;
  const Leadership& head_;
  VaultConnection& connection_;
  ObjectId next_ = 0;
  std::map<ObjectId, bool> under_way_;  // whether a reader or another job waits for it
  std::map<ObjectId, Failure> failures_;
  std::string trouble_;
  LossSearch losses_{head_};
  uint64_t healed_ = 0;       // objects, in this pass
  vault::Parallel healings_;  // these three last: their flows use all of the above
  vault::Parallel background_;
  vault::Parallel awaited_;
};

}  // namespace dfs
