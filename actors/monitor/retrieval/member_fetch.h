// Fetches packs of a point, and writes the members that a restore needs into new packs.
#pragma once

#include <functional>
#include <map>

#include "actors/monitor/retrieval/context.h"

namespace dfs::retrieval {

// Why each of these objects does not come.
using Damages = std::map<FormerObject, std::string>;

class MemberFetch {
 public:
  MemberFetch(const RetrievalContext& context, Damages& damages)
      : context_(context), damages_(damages) {}

  Result<void> add(const PointObject& member, RetrievedObject wanted);
  // Reads the content from this member of the living cluster instead. Several flows may call.
  Task<Result<void>> copy(ObjectId living, RetrievedObject wanted);
  bool has_members() const { return !packs_.empty(); }
  // Fetches nothing. A later flush() takes these members along when it reads their packs. They may
  // be too many for the memory, so the table of the point lists them.
  Task<Result<void>> note_for_later();
  // The restore then holds each member so far, unless it has a damage.
  Task<Result<void>> flush();

 private:
  struct FormerPack {
    SavedRow saved;
    std::string key;
    std::map<FormerObject, RetrievedObject> members;  // with their offsets in this pack
  };
  struct NextPack {
    bool has_room_for(const RetrievedObject& member) const;

    std::vector<RetrievedObject> members;
    std::vector<PackItem> items;
    size_t bytes = 0;
    size_t path_bytes = 0;
  };

  Task<Result<void>> add_noted(ObjectId id, FormerPack* pack);
  Result<void> check_room(const FormerPack& pack);
  Task<Result<void>> unpack(ObjectId id, FormerPack pack);
  Task<Result<void>> append(RetrievedObject member, std::string content);
  Task<Result<void>> write(NextPack next);
  Task<Result<void>> commit(const NextPack* next, WrittenPack pack);

  const RetrievalContext& context_;
  Damages& damages_;
  std::map<ObjectId, FormerPack> packs_;
  std::map<std::string, NextPack> next_;  // by their pools
};

}  // namespace dfs::retrieval
