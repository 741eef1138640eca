// The properties that clients set. All of a resource are one extended attribute, so they change at
// once. Each writer of a file can set that attribute to any bytes, so the gateway trusts none.
#pragma once

#include <string>
#include <vector>

#include "actors/gateway/dav/xml.h"
#include "messages/message.h"

namespace dfs::gateway::dav {

inline constexpr const char* kPropertiesXattr = "user.zdfs.dav";

struct StoredProperty {
  std::string space;
  std::string local;
  std::string xml;  // the whole element
  XmlName name() const { return {space, local}; }
  DFS_FIELDS(space, local, xml)
};
struct StoredProperties {
  std::vector<StoredProperty> all;
  DFS_FIELDS(all)
};

// The gateway computes a live property itself.
bool is_live(const XmlName& name);
// Whether a listing may have this element of a client. It may not if a reader could take a part of
// it for a part of the listing, or would refuse one of its namespaces.
bool fits_in_listing(const Node& element);
// The properties in the value of the attribute, each written anew from its parsed form. It leaves
// out each one that PROPPATCH would not have stored.
StoredProperties sound_properties(const std::string& value);

}  // namespace dfs::gateway::dav
