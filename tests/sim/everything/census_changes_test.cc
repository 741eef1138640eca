// The count of unreadable files, while their names come and go.
#include "messages/cluster/troubled_files.h"
#include "messages/snapshots.h"
#include "tests/sim/everything/vault_rig.h"

using namespace dfs;
using namespace dfs::sim;
using namespace dfs::sim::everything;

TEST_SUITE("sim") {
  TEST_CASE("census: the list follows each change within 30 s, also after a long rest") {
    VaultRig rig;
    Site& site = rig.site;
    Client& client = site.stage.client();
    site.must(client.make_dir("/d", false));
    site.put("/d/a", noise_of(1));
    const Moment before{site.status().applied};
    const auto listed = [&] {
      site.stage.world.run_for(30s);
      std::string paths;
      for (const TroubledFile& file : site.ask(ListTroubledFiles()).files) paths += file.path + " ";
      site.stage.world.run_for(12min);  // the pauses between two counts grow meanwhile
      return paths;
    };
    for (Process* node : site.stage.cluster.storages()) node->kill(Crash::process);
    CHECK(listed() == "/d/a ");
    for (const std::string path : {"/b", "/c"}) {
      site.remove(path == "/b" ? "/d" : "/b");
      CHECK(listed() == "");
      site.must(client.copy({"/d/a", path, before}, {}));
      CHECK(listed() == path + " ");
    }
    site.must(client.rename("/c", "/e", false));
    CHECK(listed() == "/e ");
  }
}
