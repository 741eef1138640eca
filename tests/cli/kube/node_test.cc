#include <doctest/doctest.h>

#include <fstream>

#include "cli/kube/common/credentials.h"
#include "cli/kube/common/mount_options.h"
#include "cli/kube/node/cgroups.h"
#include "cli/kube/node/mount_logs.h"
#include "cli/kube/node/mount_probe.h"
#include "tests/actors/client/folder.h"

namespace dfs::kube {

using Texts = std::vector<std::string>;

TEST_SUITE("kube") {
  TEST_CASE("the options of a volume come from a list, and keep the limits of a mount") {
    const auto options =
        parse_volume_options({"write-back,notify,memory=32M", "ro", "noatime", "noexec"});
    REQUIRE(options);
    CHECK(options->settings == Texts{"write-back", "notify", "memory=32M"});
    CHECK((options->read_only && options->no_exec));
    CHECK(parse_volume_options({"attributes-last=0", "patience=7d", "leases=off", "snapshots=no"}));
    for (const char* wrong :
         {"log-file=/etc/passwd", "ticket=@/x", "suid", "dev", "memory=31M", "memory", "patience=0",
          "attributes-last=61m", "leases=maybe", "write-back,leases=off", "write-back=1,x"}) {
      CAPTURE(wrong);
      CHECK(parse_volume_options({wrong}).code() == Code::invalid);
    }
    CHECK(parse_volume_options(Texts(32, "rw")));
    CHECK_FALSE(parse_volume_options(Texts(33, "rw")));
  }

  TEST_CASE("a mount finds each hierarchy of cgroups once, in the tables of usual systems") {
    const std::string v2 =
        "30 24 0:26 / /sys/fs/cgroup rw,nosuid shared:9 - cgroup2 cgroup2 rw,nsdelegate\n"
        "91 27 0:26 / /run/cilium/cgroupv2 rw shared:50 - cgroup2 none rw,nsdelegate\n";
    CHECK(hierarchies_in(v2) == Texts{"/sys/fs/cgroup"});
    const std::string hybrid =
        "25 19 0:22 / /sys/fs/cgroup ro shared:9 - tmpfs tmpfs ro,mode=755\n"
        "26 25 0:23 / /sys/fs/cgroup/unified rw shared:10 - cgroup2 cgroup2 rw\n"
        "31 25 0:28 / /sys/fs/cgroup/cpu,cpuacct rw shared:14 - cgroup cgroup rw,cpu,cpuacct\n"
        "40 31 0:28 /a /sys/fs/cgroup/cpu,cpuacct/a rw - cgroup cgroup rw,cpu,cpuacct\n";
    CHECK(hierarchies_in(hybrid) == Texts{"/sys/fs/cgroup/unified", "/sys/fs/cgroup/cpu,cpuacct"});
    CHECK(hierarchies_in("short line\n").empty());
  }

  TEST_CASE("the driver takes each whole line of a mount's log once") {
    const Folder folder;
    const auto append = [&](const std::string& text) {
      std::ofstream(folder.at("mount.log"), std::ios::app) << text;
    };
    CHECK(take_log_lines(folder.at("")).empty());
    const std::string long_line(10'000, 'x');
    append("one\n" + long_line + "\ntw");
    CHECK(take_log_lines(folder.at("")) == Texts{"one", long_line});
    CHECK(take_log_lines(folder.at("")).empty());
    append("o\n");
    std::filesystem::rename(folder.at("mount.log"), folder.at("mount.1.log"));
    append("three\n");
    CHECK(take_log_lines(folder.at("")) == Texts{"two", "three"});
  }

  TEST_CASE("the condition of a volume names the worst trouble") {
    MountLook look;
    look.space.f_frsize = 4096;
    look.space.f_blocks = 1 << 20;
    look.space.f_bavail = 257;
    CHECK(trouble_of(look) == "");
    look.space.f_bavail = 256;
    CHECK(trouble_of(look).starts_with("the volume is full"));
    look.status.connected = false;
    CHECK(trouble_of(look).starts_with("the mount waits"));
    look.status.failure = "a conflict";
    CHECK(trouble_of(look).starts_with("changes were lost: a conflict"));
    CHECK(trouble_of(Error{Code::timeout, ""}).starts_with("the mount does not answer"));
    CHECK(trouble_of(Error{Code::io_error, ""}).starts_with("both processes"));
  }

  TEST_CASE("the keys of the Secret may be written as editors and shells write them") {
    const Folder folder;
    const SecretFolder secret{folder.at(""), "zdfs-driver"};
    CHECK(read_credentials(secret, kNodeTokenKey).code() == Code::login_needed);
    write_file(folder.at(kBrokersKey), "\xef\xbb\xbftcp://a:7000, tcp://b:7000\r\n");
    write_file(folder.at(kClusterKeyKey), std::string(64, 'a') + "\n");
    write_file(folder.at(kNodeTokenKey), " \n");
    CHECK(read_credentials(secret, kNodeTokenKey).error().text.find("lacks the key node-token") !=
          std::string::npos);
    write_file(folder.at(kNodeTokenKey), "no token!\n");
    CHECK(read_credentials(secret, kNodeTokenKey).error().text.find("damaged") !=
          std::string::npos);
    CHECK(words_in("tcp://a:7000, tcp://b:7000\r\n") == Texts{"tcp://a:7000", "tcp://b:7000"});
  }
}

}  // namespace dfs::kube
