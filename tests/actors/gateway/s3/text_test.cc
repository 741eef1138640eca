// XML, times and numbers of S3.
#include "actors/gateway/s3/formats/xml.h"
#include "tests/actors/gateway/s3/requests.h"

namespace dfs::gateway::s3 {

TEST_SUITE("gateway") {
  TEST_CASE("S3: XML is read without its namespaces, and with all blanks of a text") {
    const auto root = parse_xml("<s:a xmlns:s='x'><b> &lt;&#10;<![CDATA[&]]> </b><c/></s:a>", "a");
    REQUIRE(root.ok());
    CHECK((*root)["b"].text == " <\n& ");
    CHECK((*root)["c"].exists());
    CHECK_FALSE((*root)["d"]["e"].exists());
    CHECK(verdict_of(root->check_children("b c")) == "ok");
    CHECK(verdict_of(root->check_children("b")) == "NotImplemented");
  }

  TEST_CASE("S3: broken XML and entities are refused") {
    for (const std::string text :
         {"", "<a>", "<b/>", "<a/><a/>", "<a></b>", "<a>&x;</a>", "<a>\xff</a>", "<a>&#0;</a>",
          "<!DOCTYPE a [<!ENTITY x 'y'>]><a>&x;</a>", "<!DOCTYPE a SYSTEM 'a.dtd'><a/>"}) {
      CHECK_MESSAGE(verdict_of(parse_xml(text, "a")) == "MalformedXML", text);
    }
  }

  TEST_CASE("S3: XML has limits of depth and of elements") {
    const auto tree = [](size_t parents, size_t leaves) {
      std::string text;
      for (size_t i = 0; i < parents; ++i) text += "<a>";
      for (size_t i = 0; i < leaves; ++i) text += "<b/>";
      for (size_t i = 0; i < parents; ++i) text += "</a>";
      return verdict_of(parse_xml(text, "a"));
    };
    CHECK(tree(kXmlDepthMax - 1, 1) == "ok");
    CHECK(tree(kXmlDepthMax, 1) == "MalformedXML");
    CHECK(tree(100'000, 0) == "MalformedXML");
    CHECK(tree(1, kXmlElementsMax - 1) == "ok");
    CHECK(tree(1, kXmlElementsMax) == "MalformedXML");
  }

  TEST_CASE("S3: a text in an answer is read back as it was, if it is UTF-8") {
    const std::string key = "</b>&amp;]]>\"\r\n\t caf\xc3\xa9";
    const auto root = parse_xml(Xml("a").add("b", key).open("c").text("x\xc3").finish(), "a");
    REQUIRE(root.ok());
    CHECK((*root)["b"].text == key);
    CHECK((*root)["c"].text == "x\xef\xbf\xbd");
  }

  TEST_CASE("S3: times in the forms of ISO 8601") {
    constexpr int64_t kMs = 1'700'000'000'000;
    CHECK(iso_time(kMs + 7) == "2023-11-14T22:13:20.007Z");
    CHECK(iso_time(-1) == "1969-12-31T23:59:59.999Z");
    for (const std::string text : {"20231114T221320Z", "2023-11-14T22:13:20Z",
                                   "2023-11-15T00:43:20+02:30", "2023-11-14T21:13:20.000-0100"}) {
      CHECK_MESSAGE(ms_of_iso_time(text) == kMs, text);
    }
    CHECK(ms_of_iso_time("2023-11-14T22:13:20.5Z") == kMs + 500);
    CHECK(ms_of_iso_time("2023-11-14T22:13:20.123456789Z") == kMs + 123);
    for (const std::string text : {"", "2023-11-14", "2023-11-14T22:13:20", "2023-13-14T22:13:20Z",
                                   "2023-02-31T22:13:20Z", "20231114T221320Zx"}) {
      CHECK_MESSAGE(!ms_of_iso_time(text), text);
    }
  }

  TEST_CASE("S3: a whole number has only digits, and fits 64 bits") {
    CHECK(whole_number("18446744073709551615") == UINT64_MAX);
    CHECK(whole_number("fF", 16) == 255u);
    for (const std::string text : {"", "-1", "+1", " 1", "1 ", "1.0", "18446744073709551616"}) {
      CHECK_MESSAGE(!whole_number(text), text);
    }
  }
}

}  // namespace dfs::gateway::s3
