// Turns the attributes of this machine into those of the cluster, and back.
#pragma once

#include "actors/client/local_attributes.h"
#include "actors/client/trees/attributes.h"
#include "actors/client/trees/job.h"
#include "actors/client/trees/local/owner_numbers.h"

namespace dfs::trees {

class AttributeBridge {
 public:
  AttributeBridge(Job& job, AttributeChoice its_choice)
      : choice(its_choice), owners(job.client, !its_choice.numeric), job_(job) {}

  Task<Told> told(FileType type, LocalAttributes local);
  Task<LocalAttributes> local(FileType type, Told told);
  // The part of local() that needs no question: the mode and the time.
  static LocalAttributes mode_and_time(FileType type, const Told& told);

  // Both count what the other side has left out.
  void count(const Unkept& unkept) const;
  void count(const TransferReport& report) const;

  const AttributeChoice choice;
  OwnerNumbers owners;

 private:
  Job& job_;
};

}  // namespace dfs::trees
