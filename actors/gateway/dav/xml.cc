#include "actors/gateway/dav/xml.h"

#include <expat.h>

#include <memory>

#include "actors/gateway/http/http.h"

namespace dfs::gateway::dav {

namespace {

constexpr char kAfterNamespace = '\n';
constexpr std::string_view kNamespaceOfXml = "http://www.w3.org/XML/1998/namespace";

std::string quoted_xml(std::string_view value) {
  std::string out = "\"";
  for (const char c : xml_text(value)) out += c == '"' ? "&quot;" : std::string(1, c);
  return out + '"';
}

class NodeBuilder {
 public:
  Result<Node> parse(std::string_view text) {
    DFS_ASSERT(parser_ != nullptr);
    XML_SetUserData(parser_.get(), this);
    XML_SetElementHandler(parser_.get(), begin, end);
    XML_SetCharacterDataHandler(parser_.get(), add_text);
    XML_SetStartDoctypeDeclHandler(parser_.get(), refuse_doctype);
    if (XML_Parse(parser_.get(), text.data(), static_cast<int>(text.size()), 1) == XML_STATUS_OK) {
      return std::move(open_.front().children.front());
    }
    const std::string why = refusal_ ? refusal_ : XML_ErrorString(XML_GetErrorCode(parser_.get()));
    return Error{Code::malformed, "the XML of the request is not valid: " + why};
  }

 private:
  XmlName name_of(std::string_view full) {
    name_bytes_ += full.size();
    if (name_bytes_ > kNodeNameBytesMax) refuse("its names are too long");
    const size_t cut = full.rfind(kAfterNamespace);
    if (cut == full.npos) return {{}, std::string(full)};
    return {std::string(full.substr(0, cut)), std::string(full.substr(cut + 1))};
  }
  static void begin(void* builder, const char* name, const char** attributes) {
    auto& self = *static_cast<NodeBuilder*>(builder);
    if (self.open_.size() > kNodeDepthMax) self.refuse("it has too many levels");
    Node node{self.name_of(name)};
    for (; *attributes != nullptr && self.refusal_ == nullptr; attributes += 2) {
      node.attributes.emplace_back(self.name_of(attributes[0]), attributes[1]);
    }
    self.open_.push_back(std::move(node));
  }
  static void end(void* builder, const char*) {
    std::vector<Node>& open = static_cast<NodeBuilder*>(builder)->open_;
    open[open.size() - 2].children.push_back(std::move(open.back()));
    open.pop_back();
  }
  static void add_text(void* builder, const char* text, int size) {
    std::vector<Node>& siblings = static_cast<NodeBuilder*>(builder)->open_.back().children;
    if (siblings.empty() || siblings.back().is_element()) siblings.emplace_back();
    siblings.back().text.append(text, static_cast<size_t>(size));
  }
  // Only a DOCTYPE can declare entities, which blow up or name files.
  static void refuse_doctype(void* builder, const char*, const char*, const char*, int) {
    static_cast<NodeBuilder*>(builder)->refuse("it has a DOCTYPE");
  }
  void refuse(const char* why) {
    refusal_ = why;
    XML_StopParser(parser_.get(), XML_FALSE);
  }

  std::unique_ptr<XML_ParserStruct, void (*)(XML_Parser)> parser_{
      XML_ParserCreateNS(nullptr, kAfterNamespace), XML_ParserFree};
  std::vector<Node> open_ = std::vector<Node>(1);
  size_t name_bytes_ = 0;
  const char* refusal_ = nullptr;
};

}  // namespace

// Windows expects the prefix at the elements of DAV:, which the root of each answer declares.
// The namespace of XML itself has a fixed prefix, and nobody may declare it as the default.
std::string XmlName::element(const std::string& content, const std::string& attributes) const {
  const std::string prefix = space == "DAV:" ? "D:" : space == kNamespaceOfXml ? "xml:" : "";
  const std::string tag = prefix + local;
  const std::string start =
      tag + (prefix.empty() ? " xmlns=" + quoted_xml(space) : "") + attributes;
  return content.empty() ? "<" + start + "/>" : "<" + start + ">" + content + "</" + tag + ">";
}

const Node* Node::dav_child(std::string_view local) const {
  for (const Node& child : children) {
    if (child.name.is_dav(local)) return &child;
  }
  return nullptr;
}

std::string Node::all_text() const {
  std::string all = text;
  for (const Node& child : children) all += child.all_text();
  return all;
}

std::string Node::xml() const {
  if (!is_element()) return xml_text(text);
  std::string given;
  for (size_t i = 0; i < attributes.size(); ++i) {
    const auto& [attribute, value] = attributes[i];
    std::string prefix = attribute.space.empty() ? "" : "xml:";
    if (!prefix.empty() && attribute.space != kNamespaceOfXml) {
      prefix = "a" + std::to_string(i);
      given += " xmlns:" + prefix + "=" + quoted_xml(attribute.space);
      prefix += ':';
    }
    given += " " + prefix + attribute.local + "=" + quoted_xml(value);
  }
  std::string content;
  for (const Node& child : children) content += child.xml();
  return name.element(content, given);
}

Result<Node> parse_document(std::string_view text, std::string_view root) {
  Result<Node> node = NodeBuilder().parse(text);
  if (!node || node->name.is_dav(root)) return node;
  return Error{Code::malformed, "the root of the XML is not DAV:" + std::string(root)};
}

}  // namespace dfs::gateway::dav
