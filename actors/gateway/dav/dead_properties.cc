#include "actors/gateway/dav/dead_properties.h"

#include <algorithm>
#include <set>

#include "actors/gateway/http/text.h"
#include "messages/xattrs.h"

namespace dfs::gateway::dav {

namespace {

constexpr std::string_view kLiveProperties =
    "resourcetype creationdate getlastmodified getcontentlength getcontenttype getetag "
    "supportedlock lockdiscovery quota-available-bytes quota-used-bytes";
// Many clients search a listing for these at any depth.
constexpr std::string_view kListingElements =
    "multistatus response propstat prop status collection activelock locktoken lockroot";

// No URI has these characters. Parsers use them to join a namespace and a name.
bool is_sound_namespace(const std::string& space) {
  return std::ranges::none_of(space, [](unsigned char c) {
    return c <= ' ' || std::string_view("\"<>\\^`{|}").contains(static_cast<char>(c));
  });
}

bool fits_in_value(const Node& node) {
  const XmlName& name = node.name;
  if (is_live(name) || (name.space == "DAV:" && is_among(name.local, kListingElements))) {
    return false;
  }
  const auto is_sound = [](const auto& each) { return is_sound_namespace(each.first.space); };
  return is_sound_namespace(name.space) && std::ranges::all_of(node.attributes, is_sound) &&
         std::ranges::all_of(node.children, fits_in_value);
}

}  // namespace

bool is_live(const XmlName& name) {
  return name.space == "DAV:" && is_among(name.local, kLiveProperties);
}

// DAV:href is the usual way to put an address into a value, so only the top may not be one.
bool fits_in_listing(const Node& element) {
  return element.is_element() && !element.name.is_dav("href") && fits_in_value(element);
}

StoredProperties sound_properties(const std::string& value) {
  const Result<StoredProperties> stored = decode<StoredProperties>(value);
  StoredProperties sound;
  if (!stored) return sound;
  std::set<std::pair<std::string, std::string>> names;
  size_t bytes = 0;
  for (const StoredProperty& each : stored->all) {
    const Result<Node> root =
        parse_document("<D:prop xmlns:D='DAV:'>" + each.xml + "</D:prop>", "prop");
    if (!root || root->children.size() != 1) continue;
    const Node& property = root->children.front();
    if (property.name != each.name() || !fits_in_listing(property)) continue;
    if (!names.emplace(each.space, each.local).second) continue;
    std::string xml = property.xml();
    bytes += xml.size();
    if (bytes > kXattrBytesMax) break;  // a short prefix has stood for a long namespace
    sound.all.push_back({each.space, each.local, std::move(xml)});
  }
  return sound;
}

}  // namespace dfs::gateway::dav
