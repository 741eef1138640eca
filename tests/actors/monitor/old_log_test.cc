// A head reads the log of earlier releases again after an upgrade, and must make the same rows of
// it as the heads that read it before.
#include <random>

#include "messages/encoding/crc32c.h"
#include "messages/small_files.h"
#include "tests/actors/monitor/past_walk.h"

namespace dfs {
namespace {

// Random requests of several users, with the fields that release 25df456 knew.
class OldLog {
 public:
  explicit OldLog(uint64_t seed) : random_(seed) {
    REQUIRE(machine_.make_dir("/home").ok());
    SetAttributes open;
    open.path = "/home";
    open.set_mode = true;
    open.mode = 01777;
    REQUIRE(machine_.ask(open).ok());
  }

  void step() {
    machine_.who = some_user();
    const std::string path = some_path();
    switch (random_() % 12) {
      case 0:
      case 1:
        return count(machine_.ask(MakeDir{path, flip(), some_mode()}));
      case 2:
      case 3:
        return put(path);
      case 4:
        return put_together(path);
      case 5:
        return count(machine_.put_block(path, 0, {1}));
      case 6:
        return count(machine_.ask(Rename{path, some_path(), flip()}));
      case 7:
        return count(machine_.ask(Remove{path, random_() % 8 == 0}));
      case 8:
        return copy(path);
      case 9:
        return link_or_tag(path);
      default:
        return set_attributes(path);
    }
  }

  uint32_t rows() {
    uint32_t crc = 0;
    REQUIRE(machine_.table
                ->scan("", "",
                       [&](auto key, auto value) {
                         crc = crc32c(value, crc32c(key, crc));
                         return true;
                       })
                .ok());
    return crc;
  }
  uint32_t done() const { return done_; }

 private:
  bool flip() { return random_() % 2 == 0; }
  uint32_t some_mode() { return static_cast<uint32_t>(random_() % 010000) | 0700; }
  std::string some_path() {
    std::string path = flip() ? "/home" : "";
    const size_t depth = random_() % 3 + 1;
    for (size_t i = 0; i < depth; ++i) path += "/user" + std::to_string(random_() % 3 + 1);
    return path;
  }
  Moment some_moment() { return after(machine_.index - random_() % 20); }
  std::optional<Requester> some_user() {
    const auto uid = static_cast<uint32_t>(random_() % 4);
    if (uid == 0) return std::nullopt;
    Requester who;
    who.user = "user" + std::to_string(uid);
    who.uid = who.gid = uid;
    who.groups = {uid % 3 + 1};
    return who;
  }
  std::vector<AclEntry> some_list() {
    const auto rights = [&] { return static_cast<uint32_t>(random_() % 8); };
    if (flip()) return {};
    return {{AclTag::owner, 0, 7},
            {AclTag::user, 2, rights()},
            {AclTag::owning_group, 0, rights()},
            {AclTag::mask, 0, rights()},
            {AclTag::others, 0, rights()}};
  }

  template <class R>
  void count(const R& reply) {
    done_ += reply ? 1 : 0;
  }
  // One random value after the other: compilers differ in the order of arguments.
  void copy(const std::string& path) {
    const std::string to = some_path();
    count(machine_.copy(path, to, flip() ? Moment() : some_moment()));
  }
  void put(const std::string& path) {
    CommitFile commit;
    commit.path = path;
    commit.content.bytes = std::to_string(random_());
    commit.size = commit.content.bytes.size();
    commit.mode = some_mode();
    count(machine_.ask(commit));
  }
  void put_together(const std::string& path) {
    CommitFiles commit;
    commit.files.resize(2);
    commit.files[0].path = path;
    commit.files[0].mode = some_mode();
    commit.files[1].path = some_path();
    count(machine_.ask(commit));
  }
  void link_or_tag(const std::string& path) {
    if (flip()) return count(machine_.ask(MakeLink{path, "user1"}));
    SetXattr tag;
    tag.path = path;
    tag.name = "user.tag";
    tag.value.bytes = std::to_string(random_() % 4);
    tag.remove = random_() % 4 == 0;
    count(machine_.ask(tag));
  }
  void set_attributes(const std::string& path) {
    SetAttributes request;
    request.path = path;
    request.set_mode = flip();
    request.mode = some_mode();
    request.set_owner = random_() % 4 == 0;
    request.uid = static_cast<uint32_t>(random_() % 4);
    request.set_group = random_() % 4 == 0;
    request.gid = static_cast<uint32_t>(random_() % 4);
    request.set_acl = random_() % 4 == 0;
    request.acl = some_list();
    request.set_default_acl = random_() % 4 == 0;
    request.default_acl = some_list();
    count(machine_.ask(request));
  }

  Past machine_;
  std::mt19937_64 random_;
  uint32_t done_ = 0;
};

}  // namespace

TEST_SUITE("monitor") {
  // The checksum is that of the rows which 25df456 makes of this log.
  TEST_CASE("the log of an earlier release leaves the rows that it left then") {
    OldLog log(1);
    for (int i = 0; i < 20'000; ++i) log.step();
    CHECK(log.done() == 2664);
    CHECK(log.rows() == 3902073376);
  }
}

}  // namespace dfs
