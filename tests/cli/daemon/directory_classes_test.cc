#include "cli/daemon/directory_classes.h"

#include <doctest/doctest.h>
#include <stdlib.h>

#include <filesystem>
#include <fstream>

namespace dfs::cli {

namespace {

// Block devices as the kernel shows them below /sys.
struct MadeUpSysfs {
  std::string root = "/tmp/dfs_sysfs_XXXXXX";
  MadeUpSysfs() { REQUIRE(mkdtemp(root.data()) != nullptr); }
  MadeUpSysfs(const MadeUpSysfs&) = delete;
  MadeUpSysfs& operator=(const MadeUpSysfs&) = delete;
  ~MadeUpSysfs() {
    std::error_code ignored;
    std::filesystem::remove_all(root, ignored);
  }

  std::filesystem::path place(const std::string& name) const {
    const std::filesystem::path path = root + "/" + name;
    std::filesystem::create_directories(path.parent_path());
    return path;
  }
  void write(const std::string& name, const char* text) const {
    std::ofstream(place(name)) << text << "\n";
  }
  void link(const std::string& name, const std::string& to) const {
    std::filesystem::create_directory_symlink(root + "/" + to, place(name));
  }
  std::string class_of(const std::string& name) const { return class_of_device(root + "/" + name); }
};

}  // namespace

TEST_SUITE("cli") {
  TEST_CASE("the class of a device is found for disks, partitions and mapped devices") {
    const MadeUpSysfs sys;
    sys.write("sda/queue/rotational", "1");
    sys.write("sda/sda1/partition", "1");
    sys.write("nvme0n1/queue/rotational", "0");
    sys.write("nvme0n1/nvme0n1p2/partition", "2");
    sys.link("8:1", "sda/sda1");
    sys.link("259:2", "nvme0n1/nvme0n1p2");
    sys.write("dm-0/queue/rotational", "1");
    sys.link("dm-0/slaves/nvme0n1p2", "nvme0n1/nvme0n1p2");
    sys.write("dm-1/queue/rotational", "0");
    sys.link("dm-1/slaves/dm-0", "dm-0");
    sys.link("dm-1/slaves/sda1", "sda/sda1");
    sys.write("odd/size", "0");
    CHECK(sys.class_of("sda") == "hdd");
    CHECK(sys.class_of("8:1") == "hdd");
    CHECK(sys.class_of("259:2") == "ssd");
    CHECK(sys.class_of("dm-0") == "ssd");
    CHECK(sys.class_of("dm-1") == "hdd");
    CHECK(sys.class_of("odd") == "other");
    CHECK(sys.class_of("none") == "other");
    CHECK(class_of_directory({}, "/proc") == "other");
    CHECK(class_of_directory({"tape"}, "/proc") == "tape");
  }

  TEST_CASE("the choice with the longest directory gives the class") {
    const std::vector<std::string> choices{"/a/b/=fast", "slow", "/a=mid", "/x=y=odd"};
    CHECK(chosen_class(choices, "/a/b") == "fast");
    CHECK(chosen_class(choices, "/a/b/storage") == "fast");
    CHECK(chosen_class(choices, "/a/bc") == "mid");
    CHECK(chosen_class(choices, "/c") == "slow");
    CHECK(chosen_class(choices, "/x=y") == "odd");
    CHECK(chosen_class({"/a=mid"}, "/c").empty());
    CHECK(check_class_choices(choices, {"/a/b", "/x=y"}).ok());
  }

  TEST_CASE("a choice that is malformed, repeated or for no directory is refused") {
    const auto code = [](const std::vector<std::string>& choices) {
      return check_class_choices(choices, {"/a", "/b"}).code();
    };
    CHECK(code({std::string(32, 's')}) == Code::ok);
    CHECK(code({std::string(33, 's')}) == Code::usage);
    for (const char* bad : {"", "SSD", "any", "/a=", "=ssd", "/a", "/c=ssd"}) {
      CAPTURE(bad);
      CHECK(code({bad}) == Code::usage);
    }
    CHECK(code({"ssd", "hdd"}) == Code::usage);
    CHECK(code({"/a=ssd", "/a/=hdd"}) == Code::usage);
  }
}

}  // namespace dfs::cli
