// The requests about passes, the key of grants and the keys of pools.
#pragma once

#include "actors/monitor/authority.h"
#include "actors/replica/identity.h"
#include "messages/cluster/passes.h"
#include "messages/doors/found_packs.h"
#include "messages/grant_keys.h"
#include "messages/pool_keys.h"
#include "messages/rebuild.h"
#include "messages/tasks.h"

namespace dfs {

class KeyRequests {
 public:
  KeyRequests(const Leadership& head, const Authority& authority, const Identity& identity,
              Grants& grants, PoolKeys& pool_keys)
      : head_(head),
        authority_(authority),
        identity_(identity),
        grants_(grants),
        pool_keys_(pool_keys) {}

  void on(const Envelope& envelope, const GetNodePass& request);
  void on(const Envelope& envelope, const OpenPack& request);
  void on(const Envelope& envelope, const ImportPack& request);
  void on(const Envelope& envelope, const ImportFiles& request);
  void on(const Envelope& envelope, const GetGrantKeys& request);
  void on(const Envelope& envelope, const RotateGrantKey& request);
  void on(const Envelope& envelope, const SetPool& request);
  void on(const Envelope& envelope, const RotatePoolKey& request);
  void on(const Envelope& envelope, const ImportGroups& request);
  void on(const Envelope& envelope, const ExportPoolKeys& request);
  void on(const Envelope& envelope, const ImportPoolKeys& request);

 private:
  const Leadership& head_;
  const Authority& authority_;
  const Identity& identity_;
  Grants& grants_;
  PoolKeys& pool_keys_;
};

}  // namespace dfs
