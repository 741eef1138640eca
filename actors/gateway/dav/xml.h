// Reads the XML of WebDAV requests. Names have namespaces, and content may be mixed.
#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "messages/result.h"

namespace dfs::gateway::dav {

inline constexpr size_t kNodeDepthMax = 32;
// Of all names with their namespaces. A short prefix can stand for a long namespace.
inline constexpr size_t kNodeNameBytesMax = 512 * 1024;

struct XmlName {
  std::string space;
  std::string local;
  bool operator==(const XmlName&) const = default;
  bool is_dav(std::string_view name) const { return space == "DAV:" && local == name; }
  // The element, with the declaration of its namespace.
  std::string element(const std::string& content = {}, const std::string& attributes = {}) const;
};

// An element, or a text without a name.
struct Node {
  XmlName name;
  std::string text = {};
  std::vector<std::pair<XmlName, std::string>> attributes = {};
  std::vector<Node> children = {};

  bool is_element() const { return !name.local.empty(); }
  const Node* dav_child(std::string_view local) const;  // the first one, or null
  std::string all_text() const;
  // It declares its namespaces itself, but for DAV:, which has the prefix D.
  std::string xml() const;
};

// `malformed` also for a DOCTYPE, a root other than DAV:`root`, or a document over the limits.
Result<Node> parse_document(std::string_view text, std::string_view root);

}  // namespace dfs::gateway::dav
