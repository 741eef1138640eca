// Reads the XML of requests, and writes that of answers.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "messages/result.h"

namespace dfs::gateway::s3 {

inline constexpr std::string_view kXmlDeclaration = "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n";
inline constexpr const char* kStsSpace = "https://sts.amazonaws.com/doc/2011-06-15/";
inline constexpr size_t kXmlDepthMax = 8;
inline constexpr size_t kXmlElementsMax = 65'536;

struct Element {
  std::string name;  // without the prefix of a namespace; empty: the element is missing
  std::string text = {};
  std::vector<Element> children = {};
  bool has_attributes = false;  // besides those that declare a namespace

  bool exists() const { return !name.empty(); }
  const Element& operator[](std::string_view child) const;  // the first with that name
  // NotImplemented for a child whose name is not among these words.
  Result<void> check_children(std::string_view names) const;
};

// MalformedXML also for another root, a DOCTYPE, or a document over the limits.
Result<Element> parse_xml(std::string_view text, std::string_view root);
Error malformed_xml(const std::string& why);

class Xml {
 public:
  explicit Xml(const char* root, const char* space = "http://s3.amazonaws.com/doc/2006-03-01/");
  Xml& open(const char* name, std::string_view attributes = "");
  Xml& close();
  Xml& text(std::string_view text);
  Xml& add(const char* name, std::string_view value) { return open(name).text(value).close(); }
  Xml& add(const char* name, uint64_t number) { return add(name, std::to_string(number)); }
  Xml& flag(const char* name, bool value) { return add(name, value ? "true" : "false"); }
  Xml& unless_empty(const char* name, std::string_view value) {
    return value.empty() ? *this : add(name, value);
  }
  std::string finish();  // closes all open elements

 private:
  std::string out_{kXmlDeclaration};
  std::vector<const char*> open_;
};

}  // namespace dfs::gateway::s3
