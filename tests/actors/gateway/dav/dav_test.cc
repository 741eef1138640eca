// The texts of WebDAV: the header If, XML with namespaces, and paths.
#include <doctest/doctest.h>

#include "actors/gateway/dav/dead_properties.h"
#include "actors/gateway/dav/if_header.h"
#include "actors/gateway/dav/request.h"
#include "actors/gateway/dav/xml.h"

namespace dfs::gateway::dav {
namespace {

std::string repeated(const std::string& text, size_t times) {
  std::string all;
  while (times-- > 0) all += text;
  return all;
}

Result<Node> in_prop(const std::string& content, const std::string& attributes = {}) {
  return parse_document("<prop xmlns='DAV:' " + attributes + ">" + content + "</prop>", "prop");
}

// What a listing gets of these stored properties.
std::string listed(std::vector<StoredProperty> stored) {
  std::string all;
  for (const StoredProperty& each :
       sound_properties(encode(StoredProperties{std::move(stored)})).all) {
    all += each.xml;
  }
  return all;
}

}  // namespace

TEST_SUITE("gateway") {
  TEST_CASE("WebDAV: the header If has lists, tags, negations and entity tags") {
    const auto lists = parse_if("</dav/a> (<urn:1> [\"x\"]) (Not<DAV:no-lock>)  </dav/b>(<urn:2>)");
    REQUIRE(lists.ok());
    const std::vector<IfList> wanted{{"/dav/a", {{false, false, "urn:1"}, {false, true, "\"x\""}}},
                                     {"/dav/a", {{true, false, "DAV:no-lock"}}},
                                     {"/dav/b", {{false, false, "urn:2"}}}};
    CHECK(*lists == wanted);
    CHECK(parse_if("")->empty());
    for (const char* bad : {"<urn:1>", "()", "(<urn:1>", "(<urn:1)", "(urn:1)", "(Not)", "x"}) {
      CHECK_MESSAGE(parse_if(bad).code() == Code::malformed, bad);
    }
    CHECK(parse_if(repeated("(<a>)", kIfListsMax)).ok());
    CHECK_FALSE(parse_if(repeated("(<a>)", kIfListsMax + 1)).ok());
  }

  TEST_CASE("WebDAV: a property keeps its namespaces, attributes and mixed content") {
    const auto root =
        in_prop("<z:p xml:lang='de' z:a='\"'>1 &lt; <b xmlns=''/>2</z:p>", "xmlns:z='urn:z'");
    REQUIRE(root.ok());
    CHECK(root->children.front().xml() ==
          R"(<p xmlns="urn:z" xml:lang="de" xmlns:a1="urn:z" a1:a="&quot;">)"
          R"(1 &#60; <b xmlns=""/>2</p>)");
  }

  TEST_CASE("WebDAV: an element in the namespace of XML keeps its prefix") {
    const auto root = in_prop("<xml:note>1</xml:note>");
    REQUIRE(root.ok());
    CHECK(root->children.front().xml() == "<xml:note>1</xml:note>");
  }

  TEST_CASE("WebDAV: a listing gets only the sound ones of the stored properties") {
    const StoredProperty good{"u", "g", R"(<g xmlns="u"><D:href>/a</D:href></g>)"};
    for (const char* xml :
         {"", "text", "<n xmlns='u'>", "<n xmlns='u'/><n xmlns='u'/>", "<other xmlns='u'/>",
          "<n xmlns='u'/></D:prop><D:prop>", "<n xmlns='u'/></D:prop><!--", "<n xmlns='u'>&x;</n>",
          "<n xmlns='u'>\x01</n>", "<n xmlns='u'>\xff</n>", "<n xmlns='u'><z:a/></n>",
          "<n xmlns='u'><D:response/></n>", "<n xmlns='u'><a><getetag xmlns='DAV:'/></a></n>",
          "<n xmlns='u'><a xmlns='a}b'/></n>", "<n xmlns='u' xmlns:z='a b' z:a=''/>"}) {
      CHECK_MESSAGE(listed({{"u", "n", xml}, good}) == good.xml, xml);
    }
    CHECK(listed({{"DAV:", "getcontentlength", "<D:getcontentlength>1</D:getcontentlength>"},
                  {"DAV:", "href", "<D:href>/dav/other</D:href>"},
                  {"u", "n/><x", "<n xmlns='u'/>"},
                  {"", "", "text"}})
              .empty());
    CHECK(listed({good, good}) == good.xml);
    CHECK(listed({{"u", "n", "<n xmlns='u'><!-- a --><![CDATA[<]]></n>"}}) ==
          R"(<n xmlns="u">&#60;</n>)");
    const std::string space(1000, 'z');
    CHECK(listed({{"u", "n",
                   "<n xmlns='u' xmlns:z='" + space + "'>" + repeated("<z:a/>", 99) + "</n>"}})
              .empty());
    CHECK(sound_properties("no msgpack").all.empty());
  }

  TEST_CASE("WebDAV: XML that would grow in memory is refused") {
    const auto nested = [](size_t levels) {
      return in_prop(repeated("<a>", levels) + repeated("</a>", levels));
    };
    CHECK(nested(kNodeDepthMax - 1).ok());
    CHECK_FALSE(nested(kNodeDepthMax).ok());
    const std::string long_space = "xmlns:z='" + std::string(1022, 'z') + "'";
    CHECK(in_prop(repeated("<z:a/>", 511), long_space).ok());
    CHECK_FALSE(in_prop(repeated("<z:a/>", 512), long_space).ok());
    CHECK_FALSE(parse_document("<!DOCTYPE a [<!ENTITY b 'c'>]><prop xmlns='DAV:'/>", "prop").ok());
    CHECK_FALSE(parse_document("<prop/>", "prop").ok());
  }

  TEST_CASE("WebDAV: an address stays below /dav") {
    CHECK(*path_below_root("/dav") == "/");
    CHECK(*path_below_root("/dav/a b/") == "/a b");
    for (const char* bad : {"", "/david", "/api/v1/files/a", "/dav/../a", "/dav/a//b"}) {
      CHECK_MESSAGE(path_below_root(bad).code() == Code::bad_name, bad);
    }
  }
}

}  // namespace dfs::gateway::dav
