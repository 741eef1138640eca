#include "actors/gateway/s3/formats/xml.h"

#include <expat.h>

#include <memory>

#include "actors/gateway/http/http.h"
#include "actors/gateway/http/text.h"
#include "actors/gateway/s3/formats/errors.h"

namespace dfs::gateway::s3 {

namespace {

class TreeBuilder {
 public:
  Result<Element> parse(std::string_view text) {
    DFS_ASSERT(parser_ != nullptr);
    XML_SetUserData(parser_.get(), this);
    XML_SetElementHandler(parser_.get(), begin, end);
    XML_SetCharacterDataHandler(parser_.get(), add_text);
    XML_SetStartDoctypeDeclHandler(parser_.get(), refuse_doctype);
    if (XML_Parse(parser_.get(), text.data(), static_cast<int>(text.size()), 1) == XML_STATUS_OK) {
      return std::move(open_.front().children.front());
    }
    return malformed_xml(refusal_ ? refusal_ : XML_ErrorString(XML_GetErrorCode(parser_.get())));
  }

 private:
  static void begin(void* builder, const char* full_name, const char** attributes) {
    auto& self = *static_cast<TreeBuilder*>(builder);
    const std::string_view name = full_name;
    if (self.open_.size() > kXmlDepthMax || ++self.elements_ > kXmlElementsMax) {
      self.refuse("it has too many elements or levels");
    }
    self.open_.push_back({std::string(name.substr(name.find(':') + 1))});
    for (const char** each = attributes; *each != nullptr; each += 2) {
      if (!is_among(*each, "xmlns xmlns:*")) self.open_.back().has_attributes = true;
    }
  }
  static void end(void* builder, const char*) {
    std::vector<Element>& open = static_cast<TreeBuilder*>(builder)->open_;
    open[open.size() - 2].children.push_back(std::move(open.back()));
    open.pop_back();
  }
  static void add_text(void* builder, const char* text, int size) {
    static_cast<TreeBuilder*>(builder)->open_.back().text.append(text, size);
  }
  // Only a DOCTYPE can declare entities, which blow up or name files.
  static void refuse_doctype(void* builder, const char*, const char*, const char*, int) {
    static_cast<TreeBuilder*>(builder)->refuse("it has a DOCTYPE");
  }
  void refuse(const char* why) {
    refusal_ = why;
    XML_StopParser(parser_.get(), XML_FALSE);
  }

  std::unique_ptr<XML_ParserStruct, void (*)(XML_Parser)> parser_{XML_ParserCreate(nullptr),
                                                                  XML_ParserFree};
  std::vector<Element> open_ = std::vector<Element>(1);
  size_t elements_ = 0;
  const char* refusal_ = nullptr;
};

}  // namespace

const Element& Element::operator[](std::string_view child) const {
  static const Element missing;
  for (const Element& each : children) {
    if (each.name == child) return each;
  }
  return missing;
}

Result<void> Element::check_children(std::string_view names) const {
  for (const Element& child : children) {
    if (!is_among(child.name, names)) return not_implemented(child.name + " in " + name);
  }
  return {};
}

Error malformed_xml(const std::string& why) {
  return fault("MalformedXML", "the XML of the request is not valid: " + why);
}

Result<Element> parse_xml(std::string_view text, std::string_view root) {
  Result<Element> element = TreeBuilder().parse(text);
  if (!element || is_among(element->name, root)) return element;
  return malformed_xml("its root is not " + std::string(cut_at(root, ' ').first));
}

// Clients expect no namespace in an error, and in the answer to a form.
Xml::Xml(const char* root, const char* space) {
  open(root, is_among(root, "Error PostResponse") ? "" : " xmlns=\"" + std::string(space) + "\"");
}

Xml& Xml::open(const char* name, std::string_view attributes) {
  out_.append("<").append(name).append(attributes).append(">");
  open_.push_back(name);
  return *this;
}

Xml& Xml::close() {
  out_.append("</").append(open_.back()).append(">");
  open_.pop_back();
  return *this;
}

// For a key that is not UTF-8, encoding-type=url gives the real bytes.
Xml& Xml::text(std::string_view text) {
  out_ += xml_text(text);
  return *this;
}

std::string Xml::finish() {
  while (!open_.empty()) close();
  return std::move(out_);
}

}  // namespace dfs::gateway::s3
