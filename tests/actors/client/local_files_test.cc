#include "actors/client/local_files.h"

#include <doctest/doctest.h>
#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <filesystem>

#include "tests/actors/client/fake_cluster.h"
#include "tests/actors/client/folder.h"

namespace dfs {
namespace {

namespace fs = std::filesystem;

TEST_SUITE("client") {
  TEST_CASE("a local file of up to 64 KiB is read when it is opened") {
    const Folder folder;
    write_file(folder.at("small"), pattern(65'536));
    write_file(folder.at("large"), pattern(65'537));
    const auto small = open_source(folder.at("small"));
    const auto large = open_source(folder.at("large"));
    REQUIRE((small.ok() && large.ok()));
    write_file(folder.at("small"), "another content");
    REQUIRE((*small)->content() != nullptr);
    CHECK(*(*small)->content() == pattern(65'536));
    CHECK((*large)->content() == nullptr);
  }

  TEST_CASE("a local file is read at any place, short only at its end") {
    const Folder folder;
    write_file(folder.at("a"), "0123456789");
    const auto source = open_source(folder.at("a"));
    REQUIRE(source.ok());
    CHECK((*source)->size() == 10);
    CHECK((*source)->seekable());
    char bytes[8];
    const Result<size_t> got = (*source)->read(4, bytes, sizeof bytes);
    REQUIRE(got.ok());
    CHECK(std::string(bytes, *got) == "456789");
    CHECK((*source)->unchanged().ok());
    write_file(folder.at("a"), "01234567890");
    CHECK((*source)->unchanged().code() == Code::local_changed);
  }

  TEST_CASE("a missing file and a directory are refused with their name") {
    const Folder folder;
    const auto missing = open_source(folder.at("nothing"));
    REQUIRE(missing.code() == Code::local_io);
    CHECK(missing.error().text.find("nothing") != std::string::npos);
    CHECK(open_source(folder.path).code() == Code::local_io);
  }

  TEST_CASE("a pipe is a stream of unknown size, read to its end") {
    int ends[2];
    REQUIRE(::pipe(ends) == 0);
    REQUIRE(::write(ends[1], "abc", 3) == 3);
    REQUIRE(::write(ends[1], "def", 3) == 3);
    ::close(ends[1]);
    const auto source = stream_source(ends[0], "stdin");
    CHECK(source->size() == Source::kUnknownSize);
    char bytes[16];
    const Result<size_t> got = source->read(0, bytes, sizeof bytes);
    REQUIRE(got.ok());
    CHECK(std::string(bytes, *got) == "abcdef");
    ::close(ends[0]);
  }

  TEST_CASE("a file without a size that has something to read is a stream") {
    const auto opened = open_source("/proc/self/status");
    REQUIRE(opened.ok());
    CHECK((*opened)->size() == Source::kUnknownSize);
    char bytes[5];
    const Result<size_t> got = (*opened)->read(0, bytes, sizeof bytes);
    REQUIRE(got.ok());
    CHECK(std::string(bytes, *got) == "Name:");
  }

  TEST_CASE("a file appears under its name only when it is finished") {
    const Folder folder;
    const auto sink = file_sink(folder.at("b"), {.sync = true});
    REQUIRE(sink->prepare(6).ok());
    CHECK(fs::exists(folder.at("b.part")));
    REQUIRE(sink->write(3, "def", 3).ok());
    REQUIRE(sink->write(0, "abc", 3).ok());
    CHECK(!fs::exists(folder.at("b")));
    REQUIRE(sink->finish().ok());
    CHECK(content(folder.at("b")) == "abcdef");
    CHECK(folder.files() == 1);
  }

  TEST_CASE("an unfinished file leaves nothing, and the old one as it was") {
    const Folder folder;
    write_file(folder.at("b"), "old");
    {
      const auto sink = file_sink(folder.at("b"));
      REQUIRE(sink->prepare(6).ok());
      REQUIRE(sink->write(0, "abc", 3).ok());
    }
    CHECK(content(folder.at("b")) == "old");
    CHECK(folder.files() == 1);
  }

  TEST_CASE("two writers of one name do not disturb each other; the last to finish stays") {
    const Folder folder;
    const auto one = file_sink(folder.at("b"));
    const auto two = file_sink(folder.at("b"));
    REQUIRE(one->prepare(3).ok());
    REQUIRE(two->prepare(3).ok());
    REQUIRE(one->write(0, "one", 3).ok());
    REQUIRE(two->write(0, "two", 3).ok());
    REQUIRE(one->finish().ok());
    CHECK(content(folder.at("b")) == "one");
    REQUIRE(two->finish().ok());
    CHECK(content(folder.at("b")) == "two");
    CHECK(folder.files() == 1);
  }

  TEST_CASE("what a dead writer left is taken over") {
    const Folder folder;
    write_file(folder.at("b.part"), std::string(100, 'x'));
    const auto sink = file_sink(folder.at("b"));
    REQUIRE(sink->prepare(3).ok());
    REQUIRE(sink->write(0, "abc", 3).ok());
    REQUIRE(sink->finish().ok());
    CHECK(content(folder.at("b")) == "abc");
    CHECK(folder.files() == 1);
  }

  TEST_CASE("somebody's file with the name of an unfinished one stays as it is") {
    const Folder folder;
    write_file(folder.at("b.part"), "mine");
    for (const PartFile part : {PartFile::if_free, PartFile::apart}) {
      const auto sink = file_sink(folder.at("b"), {.part = part});
      REQUIRE(sink->prepare(3).ok());
      REQUIRE(sink->write(0, "abc", 3).ok());
      REQUIRE(sink->finish().ok());
      CHECK(content(folder.at("b")) == "abc");
      CHECK(content(folder.at("b.part")) == "mine");
      CHECK(folder.files() == 2);
    }
    // What was left apart is taken over first, whoever goes on with it.
    write_file(folder.at("b.zdfs-part"), "left");
    const auto sink = file_sink(folder.at("b"));
    REQUIRE(sink->prepare(3).ok());
    REQUIRE(sink->finish().ok());
    CHECK(content(folder.at("b.part")) == "mine");
    CHECK(folder.files() == 2);
  }

  TEST_CASE("a directory is not overwritten, a name of 255 bytes is no problem") {
    const Folder folder;
    CHECK(file_sink(folder.path)->prepare(1).code() == Code::local_io);
    CHECK(file_sink(folder.at("none/b"))->prepare(1).code() == Code::local_io);
    const std::string name(255, 'n');
    const auto sink = file_sink(folder.at(name));
    REQUIRE(sink->prepare(0).ok());
    REQUIRE(sink->finish().ok());
    CHECK(fs::exists(folder.at(name)));
  }

  TEST_CASE("what is no regular file is written to, and never replaced") {
    const Folder folder;
    const std::string pipe = folder.at("pipe");
    REQUIRE(::mkfifo(pipe.c_str(), 0600) == 0);
    CHECK(file_sink(pipe)->prepare(3).code() == Code::local_io);  // nobody reads it
    const int reader = ::open(pipe.c_str(), O_RDONLY | O_NONBLOCK);
    const auto sink = file_sink(pipe);
    CHECK(!sink->seekable());
    REQUIRE(sink->prepare(3).ok());
    REQUIRE(sink->write(0, "abc", 3).ok());
    REQUIRE(sink->finish().ok());
    char bytes[8];
    CHECK(::read(reader, bytes, sizeof bytes) == 3);
    ::close(reader);
    CHECK(fs::is_fifo(pipe));
    CHECK(folder.files() == 1);
  }

  TEST_CASE("zeros become holes, and holes are read without the disk") {
    constexpr size_t kBytes = 4 << 20;
    const Folder folder;
    std::string bytes(kBytes, '\0');
    bytes.replace(1 << 20, 5, "hello");
    bytes.replace(kBytes - 3, 3, "end");
    const auto blocks = [&](const std::string& name) {
      struct stat info {};
      REQUIRE(::stat(folder.at(name).c_str(), &info) == 0);
      CHECK(info.st_size == kBytes);
      return static_cast<uint64_t>(info.st_blocks) * 512;
    };
    {
      const auto sink = file_sink(folder.at("a"));
      REQUIRE(sink->prepare(kBytes).ok());
      // As parts of encrypted files lie: not where blocks of the disk begin.
      for (size_t at = 0; at < kBytes;) {
        const size_t size = std::min<size_t>((1 << 20) - 16, kBytes - at);
        REQUIRE(sink->write(at, bytes.data() + at, size).ok());
        at += size;
      }
      REQUIRE(sink->finish().ok());
    }
    CHECK(content(folder.at("a")) == bytes);
    CHECK(blocks("a") <= 128 << 10);
    const auto source = open_source(folder.at("a"));
    REQUIRE(source.ok());
    std::string read(kBytes, 'x');
    for (size_t at = 0; at < kBytes; at += 1 << 20) {
      const auto got = (*source)->read(at, read.data() + at, 1 << 20);
      REQUIRE(got.ok());
      CHECK(*got == 1 << 20);
    }
    CHECK(read == bytes);
    // What an interrupted get left may hold something else where the zeros are to be.
    write_file(folder.at("b.part"), std::string(kBytes, 'x'));
    const auto again = file_sink(folder.at("b"), {.resume = true});
    REQUIRE(again->prepare(kBytes).ok());
    REQUIRE(again->write(0, bytes.data(), kBytes).ok());
    REQUIRE(again->finish().ok());
    CHECK(content(folder.at("b")) == bytes);
  }

  TEST_CASE("a file is its owner's alone until it is there, with the mode that it is to have") {
    const Folder folder;
    const auto mode = [&](const std::string& name) {
      struct stat info {};
      REQUIRE(::stat(folder.at(name).c_str(), &info) == 0);
      return info.st_mode & 07777;
    };
    const auto write = [&](uint32_t wanted, bool new_mode) {
      FileSinkOptions options;
      options.attributes = [&](const InodeInfo& info) {
        LocalAttributes attributes;
        attributes.mode_if_new = !new_mode;
        attributes.mode = info.mode;
        attributes.modified_ns = 1'234'567'891;
        return attributes;
      };
      const auto sink = file_sink(folder.at("a"), std::move(options));
      InodeInfo info;
      info.mode = wanted;
      info.mode_known = true;
      sink->describe(info);
      REQUIRE(sink->prepare(1).ok());
      CHECK(mode("a.part") == 0600);
      REQUIRE(sink->write(0, "x", 1).ok());
      REQUIRE(sink->finish().ok());
    };
    write(0640, false);
    CHECK(mode("a") == 0640);
    write(0644, false);
    CHECK(mode("a") == 0640);  // what is replaced keeps its mode
    write(0604, true);
    CHECK(mode("a") == 0604);
    struct stat info {};
    REQUIRE(::stat(folder.at("a").c_str(), &info) == 0);
    CHECK(modified_ns(info) == 1'234'567'891);
    write_file(folder.at("b"), "x");
    REQUIRE(::chmod(folder.at("b").c_str(), 0600) == 0);
    const auto sink = file_sink(folder.at("b"));
    REQUIRE(sink->prepare(0).ok());
    REQUIRE(sink->finish().ok());
    CHECK(mode("b") == 0600);
  }

  TEST_CASE("a file whose mode nobody chose has the rights of other new files there") {
    const Folder folder;
    const auto mode_of_new = [&](const std::string& name, bool known) {
      FileSinkOptions options;
      options.attributes = [](const InodeInfo& info) {
        LocalAttributes attributes;
        attributes.mode = info.mode;
        return attributes;
      };
      const auto sink = file_sink(folder.at(name), std::move(options));
      InodeInfo told;
      told.mode = 0644;
      told.mode_known = known;
      sink->describe(told);
      REQUIRE(sink->prepare(0).ok());
      REQUIRE(sink->finish().ok());
      struct stat info {};
      REQUIRE(::stat(folder.at(name).c_str(), &info) == 0);
      return info.st_mode & 07777;
    };
    const mode_t before = ::umask(077);
    CHECK(mode_of_new("a", false) == 0600);
    CHECK(mode_of_new("b", true) == 0644);
    ::umask(022);
    LocalAttributes private_folder;
    private_folder.default_acl = std::vector<AclEntry>{
        {AclTag::owner, 0, 7}, {AclTag::owning_group, 0, 5}, {AclTag::others, 0, 0}};
    const auto unkept = set_attributes(folder.path, private_folder);
    REQUIRE(unkept.ok());
    if (!unkept->acl) CHECK(mode_of_new("c", false) == 0640);
    ::umask(before);
  }

  TEST_CASE("a file that grows is read as far as it went when it was opened") {
    const Folder folder;
    write_file(folder.at("log"), std::string(10'000, 'a'));
    auto opened = open_local(folder.at("log"), {.may_change = true});
    REQUIRE(opened.ok());
    write_file(folder.at("log"), std::string(20'000, 'a'));
    std::string bytes(20'000, 'x');
    const auto got = opened->source->read(5'000, bytes.data(), bytes.size());
    REQUIRE(got.ok());
    CHECK(*got == 5'000);
    CHECK(opened->source->unchanged().ok());
  }

  TEST_CASE("a get whose checksum is wrong leaves no file, not even in part") {
    const Folder folder;
    FakeCluster cluster;
    REQUIRE(cluster.put(pattern(3 << 20)).ok());
    cluster.files["/f"].info.crc32c ^= 1;
    const Result<TransferReport> report =
        cluster.run(cluster.client.get("/f", file_sink(folder.at("f")), {}));
    CHECK(report.code() == Code::corrupt);
    cluster.bus.advance(seconds(20));
    CHECK(folder.files() == 0);
  }

  TEST_CASE("a local file goes in and comes out the same") {
    const Folder folder;
    const std::string bytes = pattern((5 << 20) + 17);
    write_file(folder.at("in"), bytes);
    FakeCluster cluster;
    const auto source = open_source(folder.at("in"));
    REQUIRE(source.ok());
    REQUIRE(cluster.run(cluster.client.put(*source, "/f", {})).ok());
    REQUIRE(cluster.run(cluster.client.get("/f", file_sink(folder.at("out")), {})).ok());
    CHECK(content(folder.at("out")) == bytes);
  }
}

}  // namespace
}  // namespace dfs
