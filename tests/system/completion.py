"""Tab in real shells, on names that another user chose. A name stays text, and stays whole."""
import os
import shutil

from marks import shares_cluster
from support import Skipped, check, check_equal, read_bytes, test, write_bytes
from terminal import Terminal

shares_cluster.whole_file(__name__)

NAMES = ["$(touch ran)", "`touch ran`", "(touch ran)", "!!", "a!b", "x;touch ran;", "*", "?[a]",
         '";touch ran;"', "';touch ran;'", "\\';touch ran;#", '\\";touch ran;#', "end\\", "end$",
         "$HOME", "${x:=y}", "{a,b}", "~", "a b", "k=v:w@h", "$'x'", "ä ö", "\x1b]0;title\x07",
         "\x9b2J", "\udcff\udcfe", "\rtouch ran\r", "x\ntouch ran\n", "x\ttab"]
PROMPTS = {"bash": "PS1=$'\\x3e ready '", "zsh": "PS1=$'\\x3e ready '",
           "fish": "function fish_prompt; printf '\\x3e ready '; end"}
SETUP = {"bash": 'eval "$(dfsctl completion bash)"',
         "zsh": 'autoload compinit; compinit -uD; eval "$(dfsctl completion zsh)"',
         "fish": "set fish_autosuggestion_enabled 0; dfsctl completion fish | source"}
IN_BACKTICKS = "\x01: `\x05`"  # Ctrl-A and Ctrl-E go to the ends of the line
FLAGS = {"bash": ["--norc", "--noprofile"], "zsh": ["-f"], "fish": ["--no-config"]}
# In place of dfsctl: it completes as dfsctl does, and notes the arguments of other commands. So
# no deadline of a completion decides the test: it asks again until the cluster has answered.
RECORDER = """#!/bin/bash
case $1 in
  completion) exec "$REAL" "$@" ;;
  complete)
    for _ in {1..30}; do
      "$REAL" "$@" >"$NOTED.replies"
      [[ -s $NOTED.replies ]] && break
    done
    exec cat "$NOTED.replies" ;;
esac
printf '%s\\0' "$@" >"$NOTED"
"""


def cluster_with_names(t):
    """The directory /N has the name NAMES[N] alone, in a file with that number as its content."""
    cluster = t.cluster(storages=1, replicas=1)
    for number, name in enumerate(NAMES):
        os.makedirs(t.path(f"names/{number}"))
        write_bytes(t.path(f"names/{number}/{name}"), f"content {number}.\n".encode())
    os.makedirs(t.path("names/two"))
    for name in ("a`1", "a\\2", "b$(touch ran)1", "b$(touch ran)2"):
        write_bytes(t.path(f"names/two/{name}"), b"")
    cluster.ctl("sync", t.path("names"), "zdfs:/")
    return cluster


class Shell:
    def __init__(self, t, name):
        program = shutil.which(name)
        if not program:
            raise Skipped(f"{name} is not installed")
        self.name, self.noted, self.home, self.lines = name, t.path("noted"), t.path("home"), 0
        os.makedirs(t.path("home/bin"))
        os.chmod(write_bytes(t.path("home/bin/dfsctl"), RECORDER.encode()), 0o755)
        self.cluster = cluster_with_names(t)
        self.terminal = Terminal(
            self.cluster, *FLAGS[name], "-i", program=program, directory=self.home,
            environment={"PATH": t.path("home/bin") + os.pathsep + os.environ["PATH"],
                         "HOME": self.home, "HISTFILE": "/dev/null", "NOTED": self.noted,
                         "REAL": os.path.join(t.bin, "dfsctl")})
        self.run(f"{PROMPTS[name]}; {SETUP[name]}")

    def run(self, keys):
        """Types a line, and waits for the prompt after it."""
        self.lines += 1
        begin = len(self.terminal.raw)
        self.terminal.type(f"{keys}; printf 'line%s.' {self.lines}\r")

        def is_done():
            _, found, rest = self.terminal.raw[begin:].partition(b"line%d." % self.lines)
            return found and b"> ready" in rest
        for _ in range(2000):
            if is_done():
                return self.terminal.raw[begin:]
            if not shows_more(self.terminal):
                break
        check(False, f"{self.name} did not end {keys!r}: {self.terminal.raw[begin:][-600:]!r}")

    def check_completes(self, keys, path):
        write_bytes(self.noted, b"")
        shown = self.run(keys)
        what = f"{keys!r} in {self.name}, which shows {shown[-400:]!r}"
        check(not os.path.exists(os.path.join(self.home, "ran")), f"a name ran after {what}")
        check(b"]0;title\x07" not in shown and "\x9b".encode() not in shown, f"escapes: {what}")
        check_equal(read_bytes(self.noted), b"cat\0" + os.fsencode(path) + b"\0", what)

    def check_all(self, quotes, names=NAMES):
        for quote in quotes:
            for name in names:
                number = NAMES.index(name)
                self.check_completes(f"dfsctl cat {quote}/{number}/\t", f"/{number}/{name}")


def shows_more(terminal):
    """False if the terminal stays silent, as that of a shell does which waits for a quote."""
    before = len(terminal.raw)
    terminal.read(60)
    return len(terminal.raw) > before


@test
def bash_completes_hostile_names_as_text(t):
    bash = Shell(t, "bash")
    bash.check_all(["", '"', "'", "$'"])
    for number, name in enumerate(NAMES):
        # A quote that opens inside the word, one that has closed, and backticks around it all.
        for keys in ('dfsctl cat /{}/"\t', "dfsctl cat /{}/'\t", 'dfsctl cat "/{}"/\t',
                     "dfsctl cat /{}/\t" + IN_BACKTICKS, 'dfsctl cat "/{}/\t' + IN_BACKTICKS):
            bash.check_completes(keys.format(number), f"/{number}/{name}")
    # What the user typed must not join the rest of the name to a command.
    bash.check_completes('dfsctl cat "/0/$\t', "/0/$(touch ran)")
    bash.check_completes("dfsctl cat /0/\\\t", "/0/$(touch ran)")
    bash.check_completes("dfsctl cat /19/k=v:\t", "/19/k=v:w@h")
    for quote in ("", '"', "'", "$'"):
        bash.check_completes(f"dfsctl cat {quote}/two/b\t2\t", "/two/b$(touch ran)2")
        bash.check_completes(f"dfsctl cat {quote}/two/a\t{quote[-1:]}", "/two/a")


@test
def zsh_completes_hostile_names_as_text(t):
    zsh = Shell(t, "zsh")
    zsh.check_all(["", "$'"])
    zsh.check_all(['"', "'"], [name for name in NAMES if "\udcff" not in name])


@test
def fish_completes_hostile_names_as_text(t):
    fish = Shell(t, "fish")
    fish.check_all(["", '"', "'"], [name for name in NAMES if name.isprintable()])
    for number, name in enumerate(NAMES):
        if not name.isprintable():
            offered = fish.cluster.ctl("complete", "--", "cat", f"/{number}/").out
            check_equal(offered, "", f"what fish is offered for {name!r}")


@test
def the_own_shell_completes_hostile_names(t):
    shell = Terminal(cluster_with_names(t), "shell")
    shell.prompt()
    typed = [(f"{quote}/{number}/", number) for quote in ("", '"', "'", "$'")
             for number in range(len(NAMES))]
    for keys, number in [*typed, ("/21/ä", 21)]:
        shown = shell.command(f"cat {keys}\t")
        check(f"content {number}." in shown, f"{keys!r} for {NAMES[number]!r}: {shown!r}")
    check(b"]0;title\x07" not in shell.raw and "\x9b".encode() not in shell.raw, "no escapes")
