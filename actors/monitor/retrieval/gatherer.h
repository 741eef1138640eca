// Makes a restore hold the objects of some files, each by the cheapest way.
#pragma once

#include <set>

#include "actors/monitor/retrieval/member_fetch.h"
#include "actors/monitor/retrieval/read_proof.h"

namespace dfs::retrieval {

// The file that needs an object.
struct Recipient {
  PoolView pool;         // of its directory
  PackEntry file;        // for a rebuild; `length` is its size
  std::string held_for;  // as FormerObject::pool

  FormerObject former(ObjectId id) const { return {id, pool.encrypted, held_for}; }
};

class Gatherer {
 public:
  // It is awaited before packs are fetched.
  using Survey = std::function<Task<Result<void>>()>;
  // A gatherer without one is that of the survey. It holds nothing, and only notes the members of
  // packs that must come (MemberFetch::note_for_later()).
  Gatherer(const RetrievalContext& context, ReadProof& proof, Damages& damages, Survey survey);

  Task<Result<void>> add(std::vector<Slice> slices, const Recipient* recipient);
  // The restore then holds all objects so far, unless they have a damage.
  Task<Result<void>> flush();
  // Empty if none of the objects has one.
  std::string damage_of(const std::vector<Slice>& slices, bool sealed,
                        const std::string& pool) const;
  // Bytes that were on the heads, as the table is to have them for this pool.
  Result<SmallBytesRow> rewrap(SmallBytesRow bytes, const PoolView& pool) const;
  Result<PoolView> pool_for_object(const PointObject& object, const PoolView& usual) const;

 private:
  Task<Result<void>> add_object(const PointObject* object, Slice slice, const Recipient* recipient);
  Result<bool> may_share(const PointObject& object, const FormerObject& former,
                         const PoolView& usual) const;
  Task<Result<ObjectId>> find_copy(const PointObject* object, bool is_here);
  Result<bool> keeps_chosen_pool(const PointObject& object, const PoolView& usual) const;
  Result<void> plan(const PointObject& object, const PoolView& usual, RetrievedObject& wanted);
  Task<Result<void>> bring(PointObject object, RetrievedObject wanted, PoolView usual);
  Task<Result<void>> keep(RetrievedObject object);
  Task<Result<void>> send();

  const RetrievalContext& context_;
  ReadProof& proof_;
  Damages& damages_;
  const Survey survey_;
  std::set<FormerObject> under_way_;
  std::set<ObjectId> started_;  // the objects with blocks among these
  MemberFetch members_{context_, damages_};
  std::vector<RetrievedObject> indexes_;  // each behind those that it names
  std::vector<RetrievedObject> unsent_;
  size_t unsent_bytes_ = 0;
  vault::Parallel fetches_;  // last: its flows use all of the above
};

}  // namespace dfs::retrieval
