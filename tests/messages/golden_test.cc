// The bytes of the protocol. Each message has a vector golden/NAME.msgpack and, for people, the
// same value as golden/NAME.json. A change of either is a change of the protocol: when it is meant,
// run the suite once with DFS_WRITE_GOLDEN=1 and commit the new files.
#include <doctest/doctest.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <map>
#include <set>

#include "tests/messages/enumerators.h"
#include "tests/messages/message_kinds.h"
#include "tests/messages/samples.h"
#include "tests/source_tree.h"

namespace dfs {
namespace {

std::string path_of(const std::string& name) {
  return in_source_tree("tests/messages/golden/" + name);
}

std::string read_file(const std::string& path) {
  std::ifstream in(path, std::ios::binary);
  REQUIRE_MESSAGE(in.good(), "cannot read " << path);
  return {std::istreambuf_iterator<char>(in), {}};
}

// Compares `bytes` with the file of that name, or writes the file when that was asked for.
void check_golden(const std::string& name, const std::string& bytes) {
  if (std::getenv("DFS_WRITE_GOLDEN") != nullptr) {
    std::ofstream(path_of(name), std::ios::binary) << bytes;
    MESSAGE("wrote " << path_of(name));
  }
  CHECK_MESSAGE(read_file(path_of(name)) == bytes, name << " differs from what is encoded now");
}

void check_vector(const samples::MessageKind& kind, const std::string& name,
                  const std::string& bytes) {
  CAPTURE(name);
  check_golden(name + ".msgpack", bytes);
  check_golden(name + ".json", Document::parse(bytes)->root().to_json() + "\n");
  const auto recoded = kind.recode(read_file(path_of(name + ".msgpack")));
  REQUIRE_MESSAGE(recoded, recoded.error().text);
  CHECK(*recoded == bytes);
}

// Further vectors, for messages whose fields exclude each other.
std::map<std::string, std::string> variant_vectors() {
  return {{"AddUser.outside", encode(samples::outside_user())},
          {"ChangeUser.renamed", encode(samples::renamed_user())},
          {"ChangeUser.bound", encode(samples::bound_user())},
          {"CommitFile.inline", encode(samples::inline_file())},
          {"PutKey.copied", encode(samples::copied_key())},
          {"PutKey.joined", encode(samples::joined_key())}};
}

// Each enumerator of a header as a line "Enum::name=number".
std::string enumerators_in(const std::string& header) {
  std::string code;
  std::ifstream in(header);
  for (std::string line; std::getline(in, line);) code += line.substr(0, line.find("//"));
  std::erase(code, ' ');
  constexpr std::string_view kKeyword = "enumclass";
  std::string lines;
  for (size_t at = code.find(kKeyword); at != code.npos; at = code.find(kKeyword, at)) {
    at += kKeyword.size();
    const std::string name = code.substr(at, code.find_first_of(":{", at) - at);
    const size_t begin = code.find('{', at) + 1;
    std::istringstream body(code.substr(begin, code.find('}', begin) - begin));
    for (std::string each; std::getline(body, each, ',');) lines += name + "::" + each + "\n";
  }
  return lines;
}

}  // namespace

TEST_SUITE("messages") {
  TEST_CASE("every message encodes to its golden vector and decodes from it") {
    const auto variants = variant_vectors();
    for (const auto& kind : samples::all_kinds()) {
      check_vector(kind, kind.name, kind.sample);
      for (const auto& [name, bytes] : variants) {
        if (name.starts_with(kind.name + ".")) check_vector(kind, name, bytes);
      }
    }
  }

  TEST_CASE("enumerators and flags keep their numbers") {
    namespace fs = std::filesystem;
    std::multimap<std::string, std::string> headers;  // by name, whatever their folder is
    for (const auto& file : fs::recursive_directory_iterator(in_source_tree("messages"))) {
      if (file.path().extension() == ".h") headers.emplace(file.path().filename(), file.path());
    }
    std::string all = enumerators_in(in_source_tree("actors/lock/lock_commands.h"));
    for (const auto& header : headers) all += enumerators_in(header.second);
    all += "left_out: owner, group, mode, time =";
    for (const uint32_t flag : {kOwnerLeftOut, kGroupLeftOut, kModeLeftOut, kTimeLeftOut}) {
      all += " " + std::to_string(flag);
    }
    check_golden("enumerators.txt", all + "\n");
  }

  TEST_CASE("a message without a vector gets a valid sample from its fields") {
    CreateSnapshot request;
    samples::make_up("", request);
    CHECK(to_json(request) == R"({"name":"name","path":"/path"})");
    CHECK(request.invalid() == nullptr);
  }

  TEST_CASE("the header encodes to its golden vector and decodes from it") {
    const std::string bytes = encode_header(samples::header());
    check_golden("Header.msgpack", bytes);
    auto document = Document::parse(bytes);
    REQUIRE(document);
    check_golden("Header.json", document->root().to_json() + "\n");
    const auto decoded = decode_header(bytes);
    REQUIRE(decoded);
    CHECK(*decoded == samples::header());
  }

  TEST_CASE("a sample leaves no field at its default, so that its vector shows every field") {
    const std::set<std::string> excluded_by_others = {
        "CommitFile.content",      "CommitWrites.content", "PutKey.copied",
        "PutKey.joined",           "AddUser.source",       "AddUser.id",
        "ChangeUser.new_name",     "ChangeUser.source",    "ChangeUser.id",
        "RestoreFromVault.missing"};
    for (const auto& kind : samples::all_kinds()) {
      for (size_t i = 0; i < kind.fields.size(); ++i) {
        const std::string name = kind.name + "." + kind.fields[i].name;
        if (excluded_by_others.contains(name)) continue;
        CHECK_MESSAGE(kind.fields[i].value != kind.defaults[i].value, name);
      }
    }
  }

  TEST_CASE("every number is given once and every type has a vector") {
    std::vector<std::pair<std::string, int>> declared = {{"None", 0}, {"Error", 1}};
#define DFS_TYPE(name, number) declared.emplace_back(#name, number);
#include "messages/type_list.inc"
#undef DFS_TYPE
    for (const auto& type : samples::enumerators("types.h", "Type")) {
      CHECK_MESSAGE(std::ranges::count(declared, type) == 1, type.first << " is not in the list");
    }
    std::set<int> numbers;
    for (const auto& type : declared) {
      CHECK_MESSAGE(numbers.insert(type.second).second, type.second << " is given twice");
    }
    std::map<std::string, int> sampled;
    for (const auto& kind : samples::all_kinds()) sampled[kind.name] = static_cast<int>(kind.type);
    for (const auto& type : declared) {
      if (type.second == 0) continue;  // None
      CHECK_MESSAGE(sampled.count(type.first) == 1, type.first << " has no sample");
      CHECK_MESSAGE(sampled[type.first] == type.second,
                    type.first << " has the number of another message");
    }
    CHECK(sampled.size() == declared.size() - 1);
  }

  TEST_CASE("the list in types.h is closed") {
    CHECK_MESSAGE(samples::enumerators("types.h", "Type").size() == 496,
                  "declare a new message with DFS_NUMBERED_MESSAGE");
  }

  TEST_CASE("the folder of vectors holds nothing else") {
    std::set<std::string> expected = {"Header", "enumerators"};
    for (const auto& kind : samples::all_kinds()) expected.insert(kind.name);
    for (const auto& [name, bytes] : variant_vectors()) expected.insert(name);
    for (const auto& file :
         std::filesystem::directory_iterator(in_source_tree("tests/messages/golden"))) {
      CHECK_MESSAGE(expected.count(file.path().stem().string()) == 1, file.path());
    }
  }
}

}  // namespace dfs
