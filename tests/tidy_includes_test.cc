// What each part of the tree may include.
#include "tests/tidy.h"

using namespace dfs::tidy;

namespace {

// What a line includes: `"folder/file.h"` or `<header>`, with its delimiters; else empty.
std::string_view included(std::string_view line) {
  if (!line.starts_with("#include ")) return {};
  line.remove_prefix(9);
  return line.substr(0, line.find_first_of("\">", 1) + 1);
}

// What an actor may know of the broker: its seams, which have no zmq in them.
const Words kSeams = {"broker/bus.h",   "broker/actor.h",     "broker/task.h",
                      "broker/calls.h", "broker/announcer.h", "broker/backoff.h"};
const Words kTicketChecker = {"actors/common/ticket_checker.h", "actors/common/hearing.h"};
const Words kShared = {"actors/disk.h", "actors/common/leases.h", "actors/table.h"};

struct IncludeRule {
  std::string folder;  // the longest that is a prefix of the path decides
  Words ours;          // prefixes of "…" that are allowed
  Words theirs;        // prefixes of <…> of other libraries that are allowed
};

Words operator+(Words a, const Words& b) {
  a.insert(a.end(), b.begin(), b.end());
  return a;
}

const std::vector<IncludeRule> kIncludeRules = {
    {"messages/", {"messages/"}, {"msgpack", "isa-l"}},
    {"messages/crypto/", {"messages/"}, {"openssl", "sodium"}},
    {"messages/frames/frames.cc", {"messages/"}, {"zstd"}},
    {"messages/key_wrap.cc", {"messages/"}, {"sodium"}},
    {"messages/secure_random.cc", {"messages/"}, {"sodium"}},
    {"messages/signature.cc", {"messages/"}, {"sodium"}},
    {"broker/", {"messages/", "broker/"}, {"zmq", "spdlog", "CLI"}},
    {"actors/", Words{"messages/"} + kShared + Words{"actors/table/mem_table.h"}, {}},
    {"actors/disk/posix_disk.", Words{"messages/", "actors/disk/posix_disk.h"} + kShared, {}},
    {"actors/agent/posix_launcher.",
     {"messages/", "actors/agent/launcher.h", "actors/agent/posix_launcher.h",
      "broker/proc_folder.h", "broker/whole_file.h"},
     {}},
    {"actors/table/rocks_",
     Words{"messages/", "actors/table/rocks_", "actors/table/held_rows.h",
           "actors/table/reclaim_patience.h", "actors/disk/posix_disk.h"} +
         kShared,
     {"rocksdb"}},
    {"actors/table/rocks_options.",
     {"actors/table/rocks_options.h", "actors/table/rocks_table.h"},
     {"rocksdb"}},
    {"actors/table/rocks_files.", {"messages/", "actors/table/rocks_files.h"}, {"rocksdb"}},
    {"actors/table/held_rows.", Words{"messages/", "actors/table/held_rows.h"} + kShared, {}},
    {"actors/raft/", {"messages/", "actors/raft/"}, {}},
    {"actors/replica/",
     Words{"messages/", "actors/raft/", "actors/replica/"} + kSeams + kShared,
     {}},
    {"actors/archive/",
     Words{"messages/", "actors/archive/", "actors/raft/log.h", "actors/replica/"} + kSeams +
         kShared,
     {}},
    {"actors/vault/",
     Words{"messages/", "actors/archive/", "actors/replica/", "actors/vault/"} + kSeams + kShared,
     {"zstd"}},
    {"actors/common/ticket_checker.", Words{"messages/"} + kTicketChecker + kSeams, {}},
    {"actors/common/examination.", Words{"messages/"} + kSeams, {}},
    {"actors/common/node_probe.", Words{"messages/", "actors/common/node_probe.h"} + kSeams, {}},
    {"actors/common/fill_room.", {"messages/"}, {}},
    {"actors/common/disk_hang.", {"messages/"}, {}},
    {"actors/common/hearing.", Words{"messages/"} + kSeams, {}},
    {"actors/monitor/",
     Words{"messages/", "actors/archive/", "actors/replica/", "actors/lock/",
           "actors/accounts/machine/", "actors/monitor/", "actors/common/examination.h",
           "actors/client/pack_store.h", "actors/common/node_probe.h", "actors/vault/",
           "actors/common/fill_room.h", "actors/common/disk_hang.h", "actors/server/ports.h"} +
         kTicketChecker + kSeams + kShared,
     {}},
    {"actors/monitor/tls/x509.", {"messages/", "actors/monitor/tls/"}, {"gnutls"}},
    {"actors/lock/",
     Words{"messages/", "actors/replica/", "actors/accounts/", "actors/targets/", "actors/lock/"} +
         kSeams + kShared,
     {}},
    {"actors/targets/",
     Words{"messages/", "actors/replica/", "actors/targets/"} + kSeams + kShared,
     {}},
    {"actors/accounts/",
     Words{"messages/", "actors/replica/", "actors/accounts/"} + kSeams + kShared,
     {}},
    {"actors/accounts/passwords/password_forms.",
     {"actors/accounts/passwords/"},
     {"unictype", "uninorm", "unistr"}},
    {"actors/accounts/passwords/one_time_codes.",
     {"messages/", "actors/accounts/passwords/"},
     {"liboath", "qrencode"}},
    {"actors/accounts/outside/ldap_",
     {"messages/", "actors/accounts/outside/", "actors/common/system_authorities.h"},
     {"ldap"}},
    {"actors/accounts/outside/name_forms.", {"actors/accounts/outside/"}, {"uninorm"}},
    {"actors/accounts/outside/id_token.",
     {"messages/", "actors/accounts/outside/"},
     {"jose", "jansson"}},
    {"actors/accounts/outside/json.", {}, {"jansson"}},
    {"actors/accounts/outside/web_request.",
     {"messages/", "actors/accounts/outside/", "actors/common/libcurl.h"},
     {}},
    {"actors/common/libcurl.", {"messages/", "actors/common/system_authorities.h"}, {"curl"}},
    {"actors/common/system_authorities.", {}, {}},
    {"actors/storage/",
     Words{"messages/", "actors/storage/", "actors/common/examination.h",
           "actors/client/band_store.h", "actors/common/node_probe.h", "actors/common/fill_room.h",
           "actors/common/disk_hang.h"} +
         kTicketChecker + kSeams + kShared,
     {}},
    {"actors/client/", Words{"messages/", "actors/client/"} + kSeams + kShared, {}},
    {"actors/client/sheets/sheet.", {"messages/", "actors/client/sheets/"}, {"csv"}},
    {"actors/gateway/",
     Words{"messages/", "actors/gateway/", "actors/client/", "broker/local_line.h",
           "broker/watching.h", "actors/common/xml_reader.h"} +
         kSeams + kShared,
     {}},
    {"actors/gateway/http/http_",
     Words{"messages/", "actors/gateway/", "actors/common/libcurl.h", "broker/watching.h"} + kSeams,
     {"microhttpd", "gnutls"}},
    {"actors/gateway/s3/checksums.",
     {"messages/", "actors/gateway/s3/", "actors/gateway/http/"},
     {"isa-l"}},
    {"actors/common/xml_reader.", {"messages/", "actors/common/xml_reader.h"}, {"expat"}},
    {"actors/vault/s3_answers.", {"messages/", "actors/vault/", "actors/common/xml_reader.h"}, {}},
    {"actors/gateway/http/gzip.", {"messages/", "actors/gateway/"}, {"isa-l"}},
    {"actors/mount/", Words{"messages/", "actors/mount/", "actors/client/"} + kSeams, {}},
    {"actors/mount/fuse_",
     {"actors/mount/", "actors/client/", "broker/proc_folder.h", "broker/watching.h"},
     {"fuse_lowlevel"}},
    {"actors/mount/lane_threads.", Words{"actors/mount/", "broker/watching.h"} + kSeams, {}},
    {"actors/mount/processes.", {"messages/", "actors/mount/", "broker/proc_folder.h"}, {}},
    {"actors/server/",
     Words{"messages/", "actors/accounts/passwords/first_password.h", "actors/client/",
           "actors/replica/identity.h", "actors/server/"} +
         kSeams,
     {}},
    {"actors/volumes/", Words{"messages/", "actors/client/", "actors/volumes/"} + kSeams, {}},
    {"actors/agent/", Words{"messages/", "actors/agent/"} + kSeams + kShared, {}},
    // The door between blocking code and the client actor: it starts the actor's thread.
    {"actors/client/session.",
     Words{"messages/", "actors/client/", "broker/head_book.h", "broker/runtime/actor_thread.h"} +
         kSeams + kShared,
     {"zmq"}},
    {"cli/", {"messages/", "broker/", "actors/", "cli/"}, {"zmq", "spdlog", "CLI"}},
    {"cli/kube/csi/", {"messages/", "broker/", "actors/volumes/", "cli/"}, {"grpc"}},
    {"cli/terminal/line_editor.", {"cli/"}, {"histedit"}},
    {"tests/", {""}, {""}},
};
const Words kLibraries = {"msgpack",    "isa-l",         "zmq",     "spdlog", "CLI",
                          "rocksdb",    "doctest",       "openssl", "sodium", "histedit",
                          "microhttpd", "fuse_lowlevel", "expat",   "gnutls", "unictype",
                          "uninorm",    "unistr",        "curl",    "ldap",   "jose",
                          "jansson",    "csv",           "zstd",    "grpc"};

Complaints check_includes(const Files& files) {
  Complaints complaints;
  for (const SourceFile& file : files) {
    if (!is_cxx(file.path)) continue;
    const IncludeRule* rule = nullptr;
    for (const IncludeRule& r : kIncludeRules) {
      const bool closer = rule == nullptr || r.folder.size() > rule->folder.size();
      if (file.path.starts_with(r.folder) && closer) rule = &r;
    }
    if (rule == nullptr) {
      complaints.push_back(file.path + ": no rule says what this folder may include");
      continue;
    }
    each_line(file, complaints, [&](const std::string& line) -> std::string {
      const std::string_view header = included(line);
      if (header.empty()) return "";
      const std::string_view name = header.substr(1, header.size() - 2);
      const bool ours = header[0] == '"';
      if (ours ? starts_with_any(name, rule->ours)
               : !starts_with_any(name, kLibraries) || starts_with_any(name, rule->theirs)) {
        return "";
      }
      return rule->folder + " must not include " + std::string(header);
    });
  }
  return complaints;
}

// Headers of heavy libraries stay in sources, so that a change of ours rebuilds quickly.
Complaints check_light_headers(const Files& files) {
  Complaints complaints;
  for (const SourceFile& file : files) {
    if (!file.path.ends_with(".h") || file.path.starts_with("tests/")) continue;
    Words heavy = {"<msgpack", "<spdlog", "<CLI", "<rocksdb"};
    if (!file.path.starts_with("broker/")) heavy.push_back("<zmq");
    each_line(file, complaints, [&](const std::string& line) -> std::string {
      return starts_with_any(included(line), heavy) ? "a header must not include this" : "";
    });
  }
  return complaints;
}

}  // namespace

TEST_SUITE("tidy") {
  TEST_CASE("the include rule knows friend from stranger") {
    const auto check = [](const std::string& path, const std::string& line) {
      return complaint(check_includes, path, line + "\n");
    };
    CHECK(check("messages/a.cc", "#include <vector>") == "");
    CHECK(check("messages/a.cc", "#include <msgpack.hpp>") == "");
    CHECK(check("messages/a.cc", "#include <zmq.hpp>") ==
          "messages/a.cc:1: messages/ must not include <zmq.hpp>");
    CHECK(check("messages/a.cc", "#include \"broker/bus.h\"") ==
          "messages/a.cc:1: messages/ must not include \"broker/bus.h\"");
    CHECK(check("actors/monitor/m.cc", "#include \"broker/bus.h\"") == "");
    CHECK(check("actors/monitor/m.cc", "#include \"broker/runtime/sockets.h\"") != "");
    CHECK(check("actors/monitor/m.cc", "#include \"actors/storage/storage.h\"") != "");
    CHECK(check("actors/replica/r.h", "#include \"actors/monitor/monitor.h\"") != "");
    CHECK(check("actors/client/session.cc", "#include \"broker/runtime/actor_thread.h\"") == "");
    CHECK(check("actors/client/put.cc", "#include \"broker/runtime/actor_thread.h\"") != "");
    CHECK(check("tests/sim/world.cc", "#include \"actors/storage/storage.h\"") == "");
    CHECK(check("elsewhere/x.cc", "") != "");
    CHECK(complaint(check_light_headers, "broker/log.h", "#include <spdlog/spdlog.h>\n") != "");
    CHECK(complaint(check_light_headers, "broker/log.cc", "#include <spdlog/spdlog.h>\n") == "");
    CHECK(complaint(check_light_headers, "broker/runtime/sockets.h", "#include <zmq.hpp>\n") == "");
    CHECK(complaint(check_light_headers, "cli/x.h", "#include <zmq.hpp>\n") != "");
  }

  TEST_CASE("the tree: folders include only what they may") {
    expect_none(check_includes(tree()));
    expect_none(check_light_headers(tree()));
  }
}
