// Each limit of the protocol, just kept and just broken, with the reason that the peer is told.
#include <doctest/doctest.h>

#include "messages/cluster/lost_sessions.h"
#include "messages/cluster/maintenance.h"
#include "messages/cluster/rescue.h"
#include "messages/cluster/vault_restore.h"
#include "tests/messages/reason.h"

namespace dfs {
namespace {

using samples::reason;

std::string path_of_size(size_t size) {
  std::string path;
  while (path.size() + 202 < size) path += "/" + std::string(200, 'p');
  return path + "/" + std::string(size - path.size() - 1, 'q');
}

}  // namespace

TEST_SUITE("messages") {
  TEST_CASE("names") {
    const char* const good[] = {"a",           "...",      ".hidden",       "-rf",
                                "with space",  "tab\t",    "new\nline",     "\"q\"",
                                "caf\xc3\xa9", "\xff\xfe", "directory.txt", "a.b.c"};
    for (const char* name : good) CHECK_MESSAGE(bad_name(name) == nullptr, name);
    CHECK(bad_name(std::string(255, 'x')) == nullptr);
    CHECK(std::string(bad_name("")) == "a name is empty");
    CHECK(std::string(bad_name(".")) == "a name is '.' or '..'");
    CHECK(std::string(bad_name("..")) == "a name is '.' or '..'");
    CHECK(std::string(bad_name("a/b")) == "a name contains '/'");
    CHECK(std::string(bad_name(std::string("a\0b", 3))) == "a name contains a NUL byte");
    CHECK(std::string(bad_name(std::string(256, 'x'))) == "a name is longer than 255 bytes");
  }

  TEST_CASE("paths") {
    for (const char* path : {"/", "/a", "/a/b", "/.../..a", "/ ", "/a\nb"}) {
      CHECK_MESSAGE(bad_path(path) == nullptr, path);
    }
    for (const char* path : {"", "a", "a/b", "./a", "//", "//a", "/a/", "/a//b", "/.", "/..",
                             "/a/..", "/../a", "/a/./b"}) {
      CHECK_MESSAGE(bad_path(path) != nullptr, path);
    }
    CHECK(bad_path(std::string("/a\0", 3)) != nullptr);
    CHECK(bad_path(path_of_size(kPathBytesMax)) == nullptr);
    CHECK(bad_path(path_of_size(kPathBytesMax + 1)) != nullptr);
    CHECK(bad_path("/" + std::string(255, 'x') + "/y") == nullptr);
    CHECK(bad_path("/" + std::string(256, 'x') + "/y") != nullptr);
  }

  TEST_CASE("every request with a path refuses a bad one") {
    const std::string why = "a name is '.' or '..'";
    CHECK(reason<Stat>([](auto& m) { m.path = "/.."; }) == why);
    CHECK(reason<List>([](auto& m) { m.path = "/.."; }) == why);
    CHECK(reason<MakeDir>([](auto& m) { m.path = "/.."; }) == why);
    CHECK(reason<ShowFence>([](auto& m) { m.path = "/.."; }) == why);
    CHECK(reason<ShowFence>([](auto& m) { m.fence = 0; }) == "fence is missing");
    CHECK(reason<Rename>([](auto& m) { m.from = "/.."; }) == why);
    CHECK(reason<Rename>([](auto& m) { m.to = "/.."; }) == why);
    CHECK(reason<RenameIfUnchanged>([](auto& m) { m.from = "/.."; }) == why);
    CHECK(reason<RenameIfUnchanged>([](auto& m) { m.to = "/.."; }) == why);
    CHECK(reason<SetDocumentsIfUnchanged>([](auto& m) { m.bucket = "/.."; }) == why);
    CHECK(reason<Remove>([](auto& m) { m.path = "/.."; }) == why);
    CHECK(reason<PlanFile>([](auto& m) { m.path = "/.."; }) == why);
    CHECK(reason<CommitFile>([](auto& m) { m.path = "/.."; }) == why);
    CHECK(reason<OpenFile>([](auto& m) { m.path = "/.."; }) == why);
    CHECK(reason<GetHistory>([](auto& m) { m.path = "/.."; }) == why);
    CHECK(reason<CopyFile>([](auto& m) { m.from = "/.."; }) == why);
    CHECK(reason<CopyFile>([](auto& m) { m.to = "/.."; }) == why);
    CHECK(reason<MakeLink>([](auto& m) { m.path = "/.."; }) == why);
    CHECK(reason<ResolvePath>([](auto& m) { m.path = "/.."; }) == why);
    CHECK(reason<SetXattr>([](auto& m) { m.path = "/.."; }) == why);
    CHECK(reason<GetXattrs>([](auto& m) { m.path = "/.."; }) == why);
    CHECK(reason<CreateSnapshot>([](auto& m) { m.path = "/.."; }) == why);
    CHECK(reason<SetSnapshotSchedule>([](auto& m) { m.path = "/.."; }) == why);
    CHECK(reason<CheckMoment>([](auto& m) { m.top = "/.."; }) == why);
    CHECK(reason<OpenPast>([](auto& m) { m.path = "/.."; }) == why);
    CHECK(reason<FindSnapshots>([](auto& m) { m.path = "/.."; }) == why);
    CHECK(reason<LookUpPast>([](auto& m) { m.place.top = "/.."; }) == why);
    CHECK(reason<SetQuota>([](auto& m) { m.path = "/.."; }) == why);
    CHECK(reason<ListQuotas>([](auto& m) { m.path = "/.."; }) == why);
  }

  TEST_CASE("ReadNameChanges: it begins after a log entry") {
    CHECK(reason<ReadNameChanges>([](auto& m) { m.since = 0; }) == "since is 0");
  }

  TEST_CASE("CommitPack: 1 to 256 files of up to 1 MiB, in a pack of up to 8 MiB") {
    CHECK(reason<CommitPack>([](auto& m) { m.files.resize(256, m.files[0]); }).empty());
    CHECK(reason<CommitPack>([](auto& m) { m.files.resize(257, m.files[0]); }) ==
          "not between 1 and 256 files");
    CHECK(reason<CommitPack>([](auto& m) { m.files[0].size = 1 << 20; }).empty());
    CHECK(reason<CommitPack>([](auto& m) { m.files[0].size = (1 << 20) + 1; }) ==
          "a file is empty or over 1 MiB");
    CHECK(reason<CommitPack>([](auto& m) { m.pack.size = 8 << 20; }).empty());
    CHECK(reason<CommitPack>([](auto& m) { m.pack.size = (8 << 20) + 1; }) ==
          "the pack is empty or over 8 MiB");
    CHECK(reason<CommitPack>([](auto& m) { m.pack.key.bytes.pop_back(); }) == "the key is no key");
  }

  TEST_CASE("ImportPack: up to 1024 members of up to 1 MiB") {
    CHECK(reason<ImportPack>([](auto& m) { m.members.resize(1024, {1, 1 << 20}); }).empty());
    CHECK(reason<ImportPack>([](auto& m) {
            m.members.resize(1025, {1, 1});
          }) == "more than 1024 members");
    CHECK(reason<ImportPack>([](auto& m) { m.members[0].length = (1 << 20) + 1; }) ==
          "a member is empty or over 1 MiB");
    CHECK(reason<ImportPack>([](auto& m) { m.highest_ino = kFoundInoMax + 1; }) ==
          "highest_ino is above 2^46");
  }

  TEST_CASE("the requests of a restore and of fsck have limits") {
    CHECK(reason<AdoptLayouts>([](auto& m) { m.objects.resize(201); }) == "more than 200 objects");
    CHECK(reason<DescribeObjects>([](auto& m) { m.objects.resize(257); }) ==
          "more than 256 objects");
    CHECK(reason<ListFormer>([](auto& m) { m.from.bytes.resize(65); }) == "a row is over 64 bytes");
  }

  TEST_CASE("CommitFiles: 1 to 32 small files") {
    CHECK(reason<CommitFiles>([](auto& m) { m.files.resize(32, m.files[0]); }).empty());
    CHECK(reason<CommitFiles>([](auto& m) { m.files.resize(33, m.files[0]); }) ==
          "not between 1 and 32 files");
    CHECK(reason<CommitFiles>([](auto& m) { m.files.clear(); }) == "not between 1 and 32 files");
    CHECK(reason<CommitFiles>([](auto& m) { m.files[0].path = "/.."; }) == "a name is '.' or '..'");
    CHECK(reason<CommitFiles>([](auto& m) { m.files[0].content.bytes.resize(4096); }).empty());
    CHECK(reason<CommitFiles>([](auto& m) { m.files[0].content.bytes.resize(4097); }) ==
          "inline content is over 4 KiB");
  }

  TEST_CASE("CopyFiles: 1 to 256 files") {
    CHECK(reason<CopyFiles>([](auto& m) { m.copies.resize(256, m.copies[0]); }).empty());
    CHECK(reason<CopyFiles>([](auto& m) { m.copies.resize(257, m.copies[0]); }) ==
          "not between 1 and 256 files");
    CHECK(reason<CopyFiles>([](auto& m) { m.copies.clear(); }) == "not between 1 and 256 files");
    CHECK(reason<CopyFiles>([](auto& m) { m.copies[0].from = "/.."; }) == "a name is '.' or '..'");
    CHECK(reason<CopyFiles>([](auto& m) { m.copies[0].to = "/.."; }) == "a name is '.' or '..'");
  }

  TEST_CASE("given attributes are refused over a limit, wherever they are given") {
    const auto check = [&]<class M>(const auto& given_in) {
      CAPTURE(M::kName);
      const auto why = [&](const auto& spoil) {
        return reason<M>([&](auto& m) { spoil(given_in(m)); });
      };
      CHECK(why([](GivenAttributes&) {}).empty());
      CHECK(why([](GivenAttributes& given) { given.umask = 01000; }) ==
            "the umask has unknown bits");
      CHECK(why([](GivenAttributes& given) { given.acl.pop_back(); }) != "");
      CHECK(why([](GivenAttributes& given) { given.default_acl.pop_back(); }) != "");
      CHECK(why([](GivenAttributes& given) { given.xattrs[0].name = "system.x"; }) != "");
      CHECK(why([](GivenAttributes& given) { given.xattrs.push_back(given.xattrs[0]); }) ==
            "the extended attributes are not in the order of their names");
      CHECK(why([](GivenAttributes& given) {
              given.xattrs[0].value.bytes.resize(kXattrBytesMax + 1);
            }) == "the extended attributes are over 64 KiB");
    };
    check.operator()<CommitFile>([](auto& m) -> GivenAttributes& { return m.given; });
    check.operator()<CommitFiles>([](auto& m) -> GivenAttributes& { return m.files[0].given; });
    check.operator()<MakeDir>([](auto& m) -> GivenAttributes& { return m.given; });
    check.operator()<MakeLink>([](auto& m) -> GivenAttributes& { return m.given; });
  }

  TEST_CASE("the target of a link has 1 to 4096 bytes, and may be anything else") {
    CHECK(bad_target("..") == nullptr);
    CHECK(bad_target("//a b/./") == nullptr);
    CHECK(bad_target(std::string(kTargetBytesMax, 'x')) == nullptr);
    CHECK(bad_target(std::string(kTargetBytesMax + 1, 'x')) != nullptr);
    CHECK(bad_target("") != nullptr);
    CHECK(bad_target(std::string("a\0", 2)) != nullptr);
    CHECK(reason<MakeLink>([](auto& m) { m.target = ""; }) == "a link needs a target");
  }

  TEST_CASE("the name of an extended attribute has a known prefix and at most 255 bytes") {
    for (const char* name : {"user.x", "security.x", "trusted.x"})
      CHECK(bad_xattr(name) == nullptr);
    CHECK(bad_xattr("user." + std::string(250, 'x')) == nullptr);
    CHECK(bad_xattr("user." + std::string(251, 'x')) != nullptr);
    for (const std::string name : {"", "x", "user", "user.", "system.x", "trusted.", "USER.x"}) {
      CHECK_MESSAGE(bad_xattr(name) != nullptr, name);
    }
    CHECK(bad_xattr(std::string("user.\0", 6)) != nullptr);
    CHECK(reason<SetXattr>([](auto& m) { m.value.bytes.resize(kXattrBytesMax); }).empty());
    CHECK(reason<SetXattr>([](auto& m) { m.value.bytes.resize(kXattrBytesMax + 1); }) ==
          "the value is over 64 KiB");
    CHECK(reason<GetXattrs>([](auto& m) { m.name = ""; }).empty());
  }

  TEST_CASE("moves: the name of a pool and the age have limits") {
    CHECK(reason<MovePath>([](auto& m) { m.older_ms = kMoveAgeMsMax; }).empty());
    CHECK(reason<MovePath>([](auto& m) { m.older_ms = kMoveAgeMsMax + 1; }) ==
          "the age is over 1000 years");
    CHECK(reason<SetMoveRule>([](auto& m) { m.pool.assign(255, 'p'); }).empty());
    CHECK(reason<SetMoveRule>([](auto& m) { m.pool.assign(256, 'p'); }) ==
          "the name of the pool is too long");
    CHECK(reason<ListMoves>([](auto& m) { m.path.clear(); }).empty());
    CHECK_FALSE(reason<ListMoves>([](auto& m) { m.path = "/.."; }).empty());
  }

  TEST_CASE("names of snapshots, limits of quotas and retentions") {
    const std::string why = "the name of a snapshot has 1 to 255 bytes";
    CHECK(reason<CreateSnapshot>([](auto& m) { m.name = std::string(255, 's'); }).empty());
    CHECK(reason<CreateSnapshot>([](auto& m) { m.name = std::string(256, 's'); }) == why);
    CHECK(reason<CreateSnapshot>([](auto& m) { m.name = ""; }) == why);
    CHECK(reason<DeleteSnapshot>([](auto& m) { m.name = std::string(256, 's'); }) == why);
    CHECK(reason<SetQuota>([](auto& m) { m.bytes = INT64_MAX; }).empty());
    CHECK(reason<SetQuota>([](auto& m) { m.bytes = 1ull << 63; }) == "a limit is above 2^63");
    CHECK(reason<SetQuota>([](auto& m) { m.remove = m.set_bytes = m.set_files = false; }) ==
          "neither bytes nor files are limited");
    CHECK(reason<SetAttributes>([](auto& m) { m.retention_ms = 1000; }).empty());
    CHECK(reason<SetAttributes>([](auto& m) { m.retention_ms = 999; }) ==
          "retention_ms is less than a second");
  }

  TEST_CASE("the header: its size, its addresses, its ticket, its source") {
    Header header = samples::header();
    header.from = std::string(kAddressBytesMax, 'f');
    header.to = std::string(kAddressBytesMax, 't');
    header.ticket = std::string(kTicketBytesMax, 'x');
    CHECK(decode_header(encode_header(header)).ok());
    header.source = std::string(kSourceBytesMax, 's');
    CHECK(decode_header(encode_header(header)).ok());
    Header long_source = header;
    long_source.source += 's';
    CHECK(decode_header(encode_header(long_source)).code() == Code::too_large);
    Header long_from = header, long_to = header, long_ticket = header;
    long_from.from += 'f';
    long_to.to += 't';
    long_ticket.ticket += 'x';
    CHECK(decode_header(encode_header(long_from)).code() == Code::too_large);
    CHECK(decode_header(encode_header(long_to)).code() == Code::too_large);
    CHECK(decode_header(encode_header(long_ticket)).code() == Code::too_large);
    CHECK(decode_header(std::string(kHeaderBytesMax, '\xc0')).code() == Code::malformed);
    CHECK(decode_header(std::string(kHeaderBytesMax + 1, '\xc0')).code() == Code::too_large);
  }

  TEST_CASE("the body: one MiB") {
    const auto body_of = [](size_t size) {
      std::string body;
      Writer writer(body);
      writer.map(1);
      writer.str("unknown");
      const size_t text = size - body.size() - 5;  // behind the 5 bytes of a str32
      writer.str(std::string(text, 'x'));
      REQUIRE(body.size() == size);
      return body;
    };
    CHECK(decode<Ping>(body_of(kBodyBytesMax)).ok());
    CHECK(decode<Ping>(body_of(kBodyBytesMax + 1)).code() == Code::too_large);
  }

  TEST_CASE("lists and maps: 4096 elements") {
    PlanFile plan = samples::sample<PlanFile>();
    plan.avoid.assign(kBatchMax, 7);
    CHECK(decode<PlanFile>(encode(plan)).ok());
    plan.avoid.push_back(7);
    CHECK(decode<PlanFile>(encode(plan)).code() == Code::malformed);
    ErrorReply error = samples::sample<ErrorReply>();
    error.cause.clear();
    while (error.cause.size() < kBatchMax) error.cause[std::to_string(error.cause.size())] = "";
    CHECK(decode<ErrorReply>(encode(error)).ok());
    error.cause["one more"] = "";
    CHECK(decode<ErrorReply>(encode(error)).code() == Code::malformed);
  }

  TEST_CASE("Announce: the service has a name of at most 255 bytes") {
    CHECK(reason<Announce>([](auto& m) { m.service = std::string(255, 's'); }) == "");
    CHECK(reason<Announce>([](auto& m) { m.service = std::string(256, 's'); }) ==
          "service name is empty or long");
    CHECK(reason<Announce>([](auto& m) { m.service.clear(); }) == "service name is empty or long");
  }

  TEST_CASE("Join: uuid, endpoint and labels") {
    const std::string uuid = "uuid is not 32 hex digits";
    CHECK(reason<Join>([](auto& m) { m.uuid.pop_back(); }) == uuid);
    CHECK(reason<Join>([](auto& m) { m.uuid += '0'; }) == uuid);
    CHECK(reason<Join>([](auto& m) { m.uuid[31] = 'g'; }) == uuid);
    CHECK(reason<Join>([](auto& m) { m.endpoint.clear(); }) == "endpoint is empty or long");
    CHECK(reason<Join>([](auto& m) { m.endpoint = std::string(255, 'e'); }) == "");
    CHECK(reason<Join>([](auto& m) { m.endpoint = std::string(256, 'e'); }) ==
          "endpoint is empty or long");
    CHECK(reason<Join>([](auto& m) { m.host = m.rack = std::string(255, 'h'); }) == "");
    CHECK(reason<Join>([](auto& m) { m.host = std::string(256, 'h'); }) == "host or rack is long");
    CHECK(reason<Join>([](auto& m) { m.rack = std::string(256, 'r'); }) == "host or rack is long");
    CHECK(reason<Join>([](auto& m) { m.classes.assign(16, {std::string(32, 's')}); }) == "");
    CHECK(reason<Join>([](auto& m) { m.classes.assign(17, {"ssd"}); }) == "more than 16 classes");
    CHECK(reason<Join>([](auto& m) { m.classes = {{std::string(33, 's')}}; }) != "");
    CHECK(reason<Join>([](auto& m) { m.token = std::string(255, 't'); }) == "");
    CHECK(reason<Join>([](auto& m) { m.token = std::string(256, 't'); }) == "token is long");
  }

  TEST_CASE("List: 1 to 1000 entries behind a name") {
    const std::string why = "limit is not between 1 and 1000";
    CHECK(reason<List>([](auto& m) { m.limit = 1; }) == "");
    CHECK(reason<List>([](auto& m) { m.limit = 1000; }) == "");
    CHECK(reason<List>([](auto& m) { m.limit = 0; }) == why);
    CHECK(reason<List>([](auto& m) { m.limit = 1001; }) == why);
    CHECK(reason<GetHistory>([](auto& m) { m.limit = 1000; }) == "");
    CHECK(reason<GetHistory>([](auto& m) { m.limit = 0; }) == why);
    CHECK(reason<GetHistory>([](auto& m) { m.limit = 1001; }) == why);
    CHECK(reason<List>([](auto& m) { m.after = std::string(255, 'a'); }) == "");
    CHECK(reason<List>([](auto& m) { m.after = std::string(256, 'a'); }) ==
          "after is longer than a name");
  }

  TEST_CASE("PlanFile: blocks of 1 to 128 whole MiB, or the cluster's choice") {
    const std::string why = "block_bytes is not a multiple of 1 MiB between 1 MiB and 128 MiB";
    for (const uint64_t bytes : {0ull, 1ull << 20, 3ull << 20, 128ull << 20}) {
      CHECK(reason<PlanFile>([&](auto& m) { m.block_bytes = bytes; }) == "");
    }
    for (const uint64_t bytes : {1ull, (1ull << 20) - 1, (1ull << 20) + 1, 129ull << 20}) {
      CHECK(reason<PlanFile>([&](auto& m) { m.block_bytes = bytes; }) == why);
    }
  }

  TEST_CASE("CommitFile: inline content") {
    const auto check = [](auto change) {
      CommitFile file = samples::inline_file();
      change(file);
      const auto result = decode<CommitFile>(encode(file));
      return result ? std::string() : result.error().text;
    };
    const auto resize = [](CommitFile& m, size_t size) {
      m.content.bytes.assign(size, 'x');
      m.size = size;
    };
    CHECK(check([&](auto& m) { resize(m, 0); }) == "");
    CHECK(check([&](auto& m) { resize(m, kInlineBytesMax); }) == "");
    CHECK(check([&](auto& m) { resize(m, kSmallWriteBytesMax); }) == "");
    CHECK(check([&](auto& m) { resize(m, kSmallWriteBytesMax + 1); }) ==
          "the content is over 64 KiB");
    CHECK(check([](auto& m) { m.size += 1; }) == "size is not that of the inline content");
    CHECK(check([](auto& m) { m.layout = samples::sample<CommitFile>().layout; }) ==
          "both a layout and inline content");
  }

  TEST_CASE("CommitFile: the layout") {
    const auto check = [](auto change) {
      return reason<CommitFile>([&](CommitFile& m) { change(m); });
    };
    const auto groups = [](size_t count) {
      return [=](CommitFile& m) { m.layout.groups.assign(count, 1); };
    };
    const auto overrides = [](size_t count) {
      return [=](CommitFile& m) {
        m.layout.overrides.clear();
        for (uint32_t i = 0; i < count; ++i) m.layout.overrides.push_back({.index = i, .group = 1});
      };
    };
    CHECK(check(groups(1)) == "");
    CHECK(check(groups(kLayoutGroupsMax)) == "");
    CHECK(check(groups(0)) == "the layout has no groups or more than 64");
    CHECK(check(groups(kLayoutGroupsMax + 1)) == "the layout has no groups or more than 64");
    CHECK(check(overrides(kOverridesMax)) == "");
    CHECK(check(overrides(kOverridesMax + 1)) != "");  // also over the length of any list
    CHECK(check([](auto& m) { std::swap(m.layout.overrides[0], m.layout.overrides[1]); }) ==
          "the overrides are not in the order of their blocks");
    CHECK(check([](auto& m) { m.layout.overrides[1] = m.layout.overrides[0]; }) ==
          "the overrides are not in the order of their blocks");
    CHECK(check([](auto& m) { m.layout.block_bytes = 0; }) ==
          "block_bytes is not between 1 MiB and 128 MiB");
    CHECK(check([](auto& m) { m.layout.block_bytes = 129ull << 20; }) ==
          "block_bytes is not between 1 MiB and 128 MiB");
    CHECK(check([](auto& m) { m.layout.block_bytes += 1; }) ==
          "block_bytes is not a multiple of 1 MiB");
    const uint64_t largest = (uint64_t{UINT32_MAX} + 1) * (16ull << 20);
    CHECK(check([&](auto& m) { m.size = largest; }) == "");
    CHECK(check([&](auto& m) { m.size = largest + 1; }) == "the file has too many blocks");
    CHECK(check([](auto& m) { m.seal.cipher = static_cast<Cipher>(3); }) ==
          "the cipher is not known");
    CHECK(check([](auto& m) { m.seal.key.bytes.pop_back(); }) ==
          "the object's key is not a wrapped key");
  }

  TEST_CASE("replies that a client could not work with are malformed") {
    const auto plan = [](auto change) {
      return reason<PlanFileReply>([&](PlanFileReply& m) { change(m); });
    };
    CHECK(plan([](auto& m) { m.groups.clear(); }) == "the plan has no groups or more than 64");
    CHECK(plan([](auto& m) { m.groups.assign(64, {}); }) == "");
    CHECK(plan([](auto& m) { m.groups.assign(65, {}); }) ==
          "the plan has no groups or more than 64");
    CHECK(plan([](auto& m) { m.object = 0; }) == "object is 0");
    CHECK(plan([](auto& m) { m.block_bytes = 0; }) ==
          "block_bytes is not between 1 MiB and 128 MiB");
    const auto open = [](auto change) {
      return reason<OpenFileReply>([&](OpenFileReply& m) { change(m); });
    };
    CHECK(open([](auto& m) { m.layout = Layout(); }) == "the layout is that of another object");
    CHECK(open([](auto& m) {
            m.layout = Layout();
            m.info.object = 0;
          }) == "");  // inline
    CHECK(open([](auto& m) { m.layout.groups.clear(); }) ==
          "the layout has no groups or more than 64");
    CHECK(open([](auto& m) { m.layout.block_bytes = 0; }) ==
          "block_bytes is not between 1 MiB and 128 MiB");
  }

  TEST_CASE("WriteBlock") {
    const auto check = [](auto change) {
      return reason<WriteBlock>([&](WriteBlock& m) { change(m); });
    };
    CHECK(check([](auto& m) { m.object = 0; }) == "object is 0");
    CHECK(check([](auto& m) { m.capacity = kBlockBytesMax; }) == "");
    CHECK(check([](auto& m) { m.capacity = kBlockBytesMax + 1; }) ==
          "capacity is not in 1 byte … 128 MiB");
    CHECK(check([](auto& m) { m.capacity = 0; }) == "capacity is not in 1 byte … 128 MiB");
    CHECK(check([](auto& m) { m.offset += 1; }) == "offset is not that of a part");
    CHECK(check([](auto& m) { m.offset = m.capacity; }) == "offset is not that of a part");
    CHECK(check([](auto& m) { m.offset = m.capacity - kPartBytes; }) == "");
    CHECK(check([](auto& m) { m.chain.resize(kReplicasMax - 1); }) == "");
    CHECK(check([](auto& m) { m.chain.resize(kReplicasMax); }) == "the chain is too long");
    CHECK(check([](auto& m) { m.path_hint = std::string(kPathBytesMax, 'p'); }) == "");
    CHECK(check([](auto& m) { m.path_hint = std::string(kPathBytesMax + 1, 'p'); }) ==
          "path_hint is over 4096 bytes");
    const auto sealed = [](size_t size) {
      return [=](auto& m) {
        m.path_hint.clear();
        m.file_hint.sealed_path.bytes = std::string(size, 'p');
      };
    };
    CHECK(check(sealed(kWrappedBytesMax)) == "");
    CHECK(check(sealed(kWrappedBytesMax + 1)) == "sealed_path is too long");
    CHECK(check([](auto& m) { m.file_hint.sealed_path.bytes = "p"; }) == "two paths");
    CHECK(check([](auto& m) { m.file_hint.seal.cipher = Cipher::aes_256_gcm; }) ==
          "the object's key is not a wrapped key");
  }

  TEST_CASE("ReadBlock") {
    const auto check = [](auto change) {
      return reason<ReadBlock>([&](ReadBlock& m) { change(m); });
    };
    CHECK(check([](auto& m) { m.object = 0; }) == "object is 0");
    CHECK(check([](auto& m) { m.length = 1; }) == "");
    CHECK(check([](auto& m) { m.length = 0; }) == "length is not in 1 byte … 1 MiB");
    CHECK(check([](auto& m) { m.length = kPartBytes + 1; }) == "length is not in 1 byte … 1 MiB");
    CHECK(check([](auto& m) { m.offset = kBlockBytesMax; }) == "");
    CHECK(check([](auto& m) { m.offset = kBlockBytesMax + 1; }) ==
          "offset is past the largest block");
  }

  TEST_CASE("ListBlocks and Event") {
    const std::string why = "limit is not between 1 and 1000";
    CHECK(reason<ListBlocks>([](auto& m) { m.limit = 1000; }) == "");
    CHECK(reason<ListBlocks>([](auto& m) { m.limit = 0; }) == why);
    CHECK(reason<ListBlocks>([](auto& m) { m.limit = 1001; }) == why);
    CHECK(reason<Event>([](auto& m) { m.topic = std::string(255, 't'); }) == "");
    CHECK(reason<Event>([](auto& m) { m.topic = std::string(256, 't'); }) ==
          "topic is empty or long");
    CHECK(reason<Event>([](auto& m) { m.topic.clear(); }) == "topic is empty or long");
  }

  TEST_CASE("ReadEvents: pages of 1 to 1000 events, a topic's length of prefix") {
    const std::string why = "limit is not between 1 and 1000";
    CHECK(reason<ReadEvents>([](auto& m) { m.limit = 1; }) == "");
    CHECK(reason<ReadEvents>([](auto& m) { m.limit = 1000; }) == "");
    CHECK(reason<ReadEvents>([](auto& m) { m.limit = 0; }) == why);
    CHECK(reason<ReadEvents>([](auto& m) { m.limit = 1001; }) == why);
    CHECK(reason<ReadEvents>([](auto& m) { m.prefix = std::string(255, 'p'); }) == "");
    CHECK(reason<ReadEvents>([](auto& m) { m.prefix = std::string(256, 'p'); }) ==
          "prefix is longer than a topic");
  }

  TEST_CASE("the lists of a mount") {
    CHECK(reason<ReadSmallFiles>([](auto& m) { m.inos.resize(256); }) == "");
    CHECK(reason<ReadSmallFiles>([](auto& m) { m.inos.resize(257); }) ==
          "there are more than 256 files");
    CHECK(reason<RenewMount>([](auto& m) { m.above.resize(64); }) == "");
    CHECK(reason<RenewMount>([](auto& m) { m.above.resize(65); }) ==
          "there are more than 64 directories");
    CHECK(reason<RenewMount>([](auto& m) { m.room.resize(2); }) ==
          "it asks for the room of several directories");
    CHECK(reason<ReturnLeases>([](auto& m) { m.leases.resize(256); }) == "");
    CHECK(reason<ReturnLeases>([](auto& m) { m.leases.resize(257); }) ==
          "there are more than 256 leases");
    CHECK(reason<ReturnLeases>([](auto& m) { m.leases[0].locks.resize(2048); }) == "");
    CHECK(reason<ReturnLeases>([](auto& m) { m.leases[0].locks.resize(2049); }) ==
          "a file has more than 2048 locks");
  }

  TEST_CASE("a full page of the longest names fits into a body") {
    ListReply page;
    for (size_t i = 0; i < kListEntriesMax; ++i) {
      page.entries.push_back(
          {.name = std::string(kNameBytesMax, 'n'), .info = samples::sample<StatReply>().info});
    }
    CHECK(decode<ListReply>(encode(page)).ok());
  }

  TEST_CASE("the layout tells the group of each block, overrides first") {
    const Layout layout = samples::sample<CommitFile>().layout;
    CHECK(layout.group_of(0) == 1);
    CHECK(layout.group_of(1) == 5);
    CHECK(layout.group_of(3) == 1);
    CHECK(layout.group_of(4) == 12);
    CHECK(layout.group_of(5) == 9);
    CHECK(layout.group_of(70'000) == 13);
  }

  TEST_CASE("maintenance") {
    for (const uint64_t lasts : {kMaintenanceMsMin, kMaintenanceMsMax}) {
      CHECK(MaintainNode{1, MaintainAction::begin, lasts}.invalid() == nullptr);
    }
    for (const uint64_t lasts : {kMaintenanceMsMin - 1, kMaintenanceMsMax + 1}) {
      CHECK(MaintainNode{1, MaintainAction::begin, lasts}.invalid() != nullptr);
    }
    CHECK(MaintainNode{1, MaintainAction{4}}.invalid() != nullptr);
    CHECK(ControlDisk{DiskAction{5}}.invalid() != nullptr);
    CHECK(ControlDisk{DiskAction::drain, std::string(kPathBytesMax, 'x')}.invalid() == nullptr);
    CHECK(ControlDisk{DiskAction::drain, std::string(kPathBytesMax + 1, 'x')}.invalid() != nullptr);
    CHECK(RetirePool{std::string(kNameBytesMax, 'x')}.invalid() == nullptr);
    CHECK(RetirePool{std::string(kNameBytesMax + 1, 'x')}.invalid() != nullptr);
  }

  TEST_CASE("the vault") {
    const auto check = [](size_t limit, const auto& request_with) {
      CAPTURE(limit);
      CHECK(request_with(std::string(limit, 'x')).invalid() == nullptr);
      CHECK(request_with(std::string(limit + 1, 'x')).invalid() != nullptr);
    };
    using Text = const std::string&;
    check(kVaultTextBytesMax, [](Text text) { return AddVault{{.address = text}}; });
    check(kVaultTextBytesMax, [](Text text) { return AddVault{{.endpoint = text}}; });
    check(kNameBytesMax, [](Text text) { return AddVault{{.region = text}}; });
    check(kVaultTextBytesMax, [](Text text) { return AddVault{{.proxy = text}}; });
    check(kVaultAuthoritiesBytesMax, [](Text text) { return AddVault{{.authorities = text}}; });
    check(kVaultTextBytesMax, [](Text text) { return AddVault{.key = {text}}; });
    check(kKitDigestBytesMax, [](Text text) { return ConfirmKit{{.sealing_keys = {text}}}; });
    check(kKitDigestBytesMax, [](Text text) { return ConfirmKit{{.access = text}}; });
    check(kVaultTextBytesMax, [](Text text) { return CheckVault{.key = {"key", Blob{text}}}; });
    check(kNameBytesMax, [](Text text) { return SetPoolVault{text}; });
    check(kVaultTextBytesMax, [](Text text) { return ListVaultPoints{text}; });
    check(kNameBytesMax, [](Text text) { return ListVaultFiles{.after = text}; });
    check(kNameBytesMax, [](Text text) { return RestoreFromVault{"/" + text}; });
    check(kNameBytesMax, [](Text text) { return RestoreFromVault{.to = "/" + text}; });
    CHECK(RestoreFromVault{.missing = true, .overwrite = true}.invalid() != nullptr);
    check(kFetchedObjectsMax,
          [](Text text) { return FetchObjects{std::vector<ObjectId>(text.size())}; });
  }

  TEST_CASE("the lists of a rescue") {
    const auto check = []<class M, class Item>(std::vector<Item> M::*list, size_t most) {
      M message;
      (message.*list).resize(most);
      CHECK(message.invalid() == nullptr);
      (message.*list).emplace_back();
      CHECK(message.invalid() != nullptr);
    };
    check(&FindFork::milestones, kRescueBatchMax);
    check(&CompareRescue::files, kRescueBatchMax);
    check(&CompareRescue::objects, kRescueBatchMax);
    check(&CompareRescue::grants, kRescueBatchMax);
    check(&NoteRescue::missed_paths, kMissedNamesMax);
    check(&LeaveTimeline::objects, kRescueBatchMax);
    check(&EndLostSessions::sessions, kRescueBatchMax);
    check(&CallHead::brokers, kRescueBatchMax);
    check(&RetireHead::brokers, kRescueBatchMax);
  }

  TEST_CASE("a block id prints as object in hex and index") {
    CHECK(to_string(BlockId{0x1f, 3}) == "1f:3");
    CHECK(to_string(BlockId{UINT64_MAX, UINT32_MAX}) == "ffffffffffffffff:4294967295");
  }
}

}  // namespace dfs
