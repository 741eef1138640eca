"""Root and the user of a daemon, in the same data directory."""
import glob
import os
import pathlib
import shutil

from marks import mostly_waits
from network import enter_own_network
from support import Run, Skipped, check, check_equal, test, wait_until

USER = 4242
WRONG_DIRECTORY = 2  # the exit status
BROKER = ("--insecure", "--broker", "tcp://127.0.0.1:7000")
SMALL = ("--segment-size", "256M")


class Machine:
    def __init__(self, t):
        if os.geteuid() != 0 or shutil.which("setpriv") is None:
            raise Skipped("only root becomes somebody else")
        enter_own_network(t)
        self.t, self.program = t, shutil.copy(f"{t.bin}/dfsd", t.directory)
        os.chmod(t.directory, 0o711)
        self.home = self.folder("home")

    def folder(self, name):
        os.mkdir(self.t.path(name))
        os.chown(self.t.path(name), USER, USER)
        return self.t.path(name)

    def begin(self, uid, *words):
        become = ["setpriv", f"--reuid={uid}", f"--regid={uid}", "--clear-groups"]
        run = Run([*become, self.program, *words], self.t.directory, {
            "PATH": os.environ["PATH"], "HOME": self.home, "XDG_CONFIG_HOME": self.home,
            "DFS_PASSWORD_MEMORY": "1M"})
        self.t.at_end(run.end)
        return run

    def start(self, uid, *words):
        run = self.begin(uid, *words)
        wait_until(lambda: "ready role=" in run.out or not run.running(), f"{run} is ready")
        check(run.running(), f"{run} has ended: {run.err}")
        return run

    def check_refusal(self, uid, words, *wanted):
        said = self.begin(uid, *words).finish(WRONG_DIRECTORY).err
        check(all(each in said for each in wanted) and "disk" not in said, said)

    def check_owners(self, words, directory, *files, founding=()):
        """`files`: root may have left each of them."""
        self.check_refusal(0, words, f"start it as {USER}")
        check_equal(os.listdir(directory), [], "what root has left in an empty directory")
        self.start(USER, *words, *founding).end()
        self.check_refusal(0, words, f"start it as {USER}")
        tree = list(pathlib.Path(directory).rglob("*"))
        check_equal([path for path in tree if path.lstat().st_uid != USER], [], "files of root")
        for name in files:
            path, *_ = glob.glob(os.path.normpath(f"{directory}/{name}"))
            os.chown(path, 0, 0)
            self.check_refusal(USER, words, f"chown -R {USER} {directory}")
            os.chown(path, USER, USER)
        os.mkdir(f"{directory}/lost+found", 0o700)
        return self.start(USER, *words)


@test
@mostly_waits
def a_server_starts_only_as_the_owner_of_its_data(t):
    machine = Machine(t)
    first, second = machine.folder("first"), machine.folder("second")
    words = ("server", "--listen", "tcp://127.0.0.1:7000", *SMALL, "--data", first, second)
    machine.check_owners(words, first, "server/state", "keys/sealing.key", "head/table/*/CURRENT",
                         "storage/segments").end()
    os.chown(f"{second}/storage/table", 0, 0)
    machine.check_refusal(USER, words, f"chown -R {USER} {second}")


@test
@mostly_waits
def a_new_directory_of_root_is_no_broken_disk_and_a_missing_disk_stops_no_server(t):
    machine = Machine(t)
    first, second = machine.folder("first"), t.path("second")
    words = ("server", "--listen", "tcp://127.0.0.1:7000", *SMALL, "--data", first)
    machine.start(USER, *words).end()
    words += (second,)
    machine.check_refusal(USER, words, f"install -d -o {USER} {second}")
    os.mkdir(second, 0o755)
    machine.check_refusal(USER, words, f"chown -R {USER} {second}")
    os.chown(second, USER, USER)
    machine.start(USER, *words).end()
    os.rename(second, t.path("away"))
    os.mkdir(second, 0o755)
    machine.start(USER, *words)


@test
@mostly_waits
def separate_daemons_start_only_as_the_owner_of_their_data(t):
    machine = Machine(t)
    head, node, agent = map(machine.folder, ("head", "node", "agent"))
    machine.check_owners(("head", "--insecure", "--data", head), head, "table/*/CURRENT", ".",
                         founding=["--bootstrap"])
    machine.check_owners(("storage", *BROKER, *SMALL, "--data", node), node, "identity", "segments")
    machine.check_owners(("agent", *BROKER, "--dir", agent), agent, "role")
    keys = machine.folder("keys")
    machine.begin(0, "key", "--dir", keys).finish()
    machine.begin(USER, "key", "--dir", keys).finish()


@test
def root_goes_on_with_its_own_data_in_the_directory_of_another_user(t):
    machine = Machine(t)
    words = ("head", "--insecure", "--data", t.path("head"))
    machine.start(0, *words, "--bootstrap").end()
    os.chown(t.path("head"), USER, USER)
    machine.start(0, *words)
