"""Sessions in the documents, kept true: what stands there is typed, what is shown is compared.

A session in a document is what stands in code blocks between two lines

    <!-- session NAME -->
    <!-- end of session -->

Lines that begin with a prompt, `$ ` or `zdfs:/…> `, are typed; what follows is their output. In it
numbers, checksums and the widths of columns may differ. A line `…` stands for any lines, `…` in
a line for any text, and `^C` for the key, which is pressed when all above it has been shown. What
only looks at the cluster is repeated until it shows what it should, for up to half a minute. Where
a line that is typed names a log entry that was shown before, this run's own is typed.

    python3 tests/system/transcripts.py --write DOCUMENT…

writes the present output into the documents, where it is no longer the same; look at it then.
"""
import argparse
import difflib
import os
import re
import sys
import time

import support
from checks import Failed, check
from context import Context
from marks import alone, shows
from support import ROOT, Cluster, test
from terminal import CTRL_C, Terminal

DOCUMENTS = ("deploy/manual/start/tour.md", "deploy/manual/reference/output.md")
DIRECTORY = "/tmp/zdfs"  # where the clusters of the documents are
INDENT = "    "
PROMPT = re.compile(r"^(\$|zdfs:\S*>) ", re.M)  # of bash, or of the shell of dfsctl
SECONDS = 30.0  # for what only looks
NAMED_ENTRY = re.compile(r"(--(?:at|from|to|since) )(\d+)\b")  # of the log, in what is typed
SHOWN_ENTRY = re.compile(r"(?:^\s*|#|entry |--since )(\d+)\b")
LOOKS = re.compile(
    r"dfsctl (cluster status|node list|tasks|explain|events|fsck|head list|quota show)\b")
UNIT = r"(?: ?(?:[KMGT]i)?B(?:/s)?| ?(?:ms|min|s|h|d)\b)?"
VARYING = (
    (re.compile(r"  \d+ reads? from another copy"), ""),  # a node was slow for a moment
    (re.compile(r"(?<=crc32c=)[0-9a-f]{8}"), "#"),  # it may have no digit
    (re.compile(r"\d+ m \d\d s"), "#"),  # a slow machine needs minutes
    (re.compile(r"\b(?=[0-9a-f]*\d)[0-9a-f]{8,}\b"), "#"),  # checksums and identities
    (re.compile(r"\d{4}-\d\d-\d\d[ T][\d:.+]+"), "#"),
    (re.compile(r"\d+(?:[.:]\d+)*" + UNIT), "#"),
    (re.compile(r"(?<=ago)\s+(?:ssd|hdd|other)\b"), " #"),  # the disk of this machine
    (re.compile(r"\s+"), " "),
)


class Step:
    """One typed line of a session, and the lines it is to show."""

    def __init__(self, line, number):
        self.prompt, self.typed = line.split(" ", 1)
        self.number = number  # of its line in the document
        self.end = number + 1  # of the first line behind its output
        self.wanted = []  # without empty lines, as are all that are compared


def sessions(text):
    """The steps of each session of a document by its name."""
    found = {}
    steps = None
    for number, line in enumerate(text.splitlines()):
        begin = re.fullmatch(r"<!-- session (\S+) -->", line)
        if begin:
            steps = found[begin.group(1)] = []
        elif line == "<!-- end of session -->":
            steps = None
        elif steps is not None and line.startswith(INDENT):
            if PROMPT.match(line[len(INDENT):]):
                steps.append(Step(line[len(INDENT):], number))
            else:
                check(steps, f"line {number + 1} belongs to no command")
                steps[-1].wanted.append(line[len(INDENT):])
                steps[-1].end = number + 1
    return found


def plain(line):
    for pattern, replacement in VARYING:
        line = pattern.sub(replacement, line)
    return line.strip()


def full(lines):
    return [line for line in lines if line.strip()]


def same_line(wanted, shown):
    parts = [re.escape(plain(part)) for part in wanted.split("…")]
    return re.fullmatch(r"\s*.*\s*".join(parts), plain(shown)) is not None


def pairs(wanted, shown):
    """Each line of the document with what is shown for it; None when the lines are not the same."""
    if not wanted:
        return None if shown else []
    if wanted[0].strip() == "…":
        found = (pairs(wanted[1:], shown[at:]) for at in range(len(shown) + 1))
        return next((each for each in found if each is not None), None)
    if not shown or not same_line(wanted[0], shown[0]):
        return None
    others = pairs(wanted[1:], shown[1:])
    return None if others is None else [(wanted[0], shown[0]), *others]


class Session:
    """A person at a shell in a fresh clone, with an empty home."""

    def __init__(self, context):
        self.directory = os.path.join(context.directory, "cluster")
        clone, home = context.path("clone"), context.path("home")
        os.mkdir(clone)
        os.mkdir(home)
        for name in os.listdir(ROOT):
            os.symlink(os.path.join(ROOT, name), os.path.join(clone, name))
        cluster = Cluster(context, self.directory)
        context.clusters.append(cluster)  # it ends with the test
        kept = {name: os.environ[name] for name in ("PATH", "LANG") if name in os.environ}
        cluster.environment = dict(kept, HOME=home, PS1="$ ", PS2="> ", TMPDIR=context.directory,
                                   BASH_SILENCE_DEPRECATION_WARNING="1")
        cluster.environment["PATH"] = context.bin + ":" + kept["PATH"]
        self.terminal = Terminal(cluster, "--norc", "--noprofile", "--noediting", directory=clone,
                                 program="/bin/bash")
        self._prompt()
        self.numbers = {}  # those of this run, by those of the document

    def _prompt(self):
        return self.terminal.expect(PROMPT)

    def _lines(self, shown):
        return shown.replace(self.directory, DIRECTORY).rstrip("\n").split("\n") if shown else []

    def _type(self, step):
        """What a typed line shows up to the next prompt."""
        typed = NAMED_ENTRY.sub(lambda its: its[1] + self.numbers.get(its[2], its[2]), step.typed)
        self.terminal.line(typed.replace(DIRECTORY, self.directory))
        interrupt = step.wanted.index("^C") if "^C" in step.wanted else None
        deadline = time.monotonic() + 4 * SECONDS
        while True:
            unseen = self.terminal.unseen()
            found = PROMPT.search(unseen)
            if found:
                prompt = self.terminal.prompt if found[0].startswith("zdfs") else self._prompt
                return self._lines(prompt())
            if interrupt is not None and pairs(
                    step.wanted[:interrupt], full(self._lines(unseen))) is not None:
                self.terminal.type(CTRL_C)
                interrupt = None
            if time.monotonic() > deadline:
                raise Failed(f"{step.typed} has not ended; it shows {unseen!r}")
            self.terminal.read(0.1)

    def run(self, step):
        """The lines it shows; those of the document, when they are what is shown."""
        deadline = time.monotonic() + SECONDS
        while True:
            shown = self._type(step)
            found = pairs(step.wanted, full(shown))
            if found is not None:
                for line, its in found:
                    self._learn(line, its)
                return step.wanted
            if not LOOKS.match(step.typed) or time.monotonic() > deadline:
                return shown
            time.sleep(0.3)


    def _learn(self, wanted, shown):
        self.numbers.update(zip(SHOWN_ENTRY.findall(wanted), SHOWN_ENTRY.findall(shown)))


def compare(context, document, name):
    with open(os.path.join(ROOT, document), encoding="utf-8") as file:
        steps = sessions(file.read())[name]
    session = Session(context)
    for step in steps:
        shown = session.run(step)
        if shown is not step.wanted:
            lacking = [line for line in step.wanted
                       if not any(same_line(line, its) for its in shown)]
            lines = "\n".join([*(f"no line is like: {line}" for line in lacking),
                               *difflib.ndiff(step.wanted, shown)])
            raise Failed(f"{document}:{step.number + 1}: {step.typed}\n{lines}")


@test
@alone
def a_cluster_survives_deaths_as_the_tour_shows_it(t):
    compare(t, "deploy/manual/start/tour.md", "failures")


@test
@shows("deploy/manual/start/tour.md")
def the_further_features_are_as_the_tour_shows_them(t):
    compare(t, "deploy/manual/start/tour.md", "more")


@test
@shows("deploy/manual/start/tour.md")
def the_ten_tasks_of_a_newcomer_are_done_as_the_tour_shows_them(t):
    compare(t, "deploy/manual/start/tour.md", "tasks")


@test
@shows("deploy/manual/reference/output.md")
def the_transcripts_of_the_commands_are_what_they_print(t):
    compare(t, "deploy/manual/reference/output.md", "transcripts")


def write(document, options):
    """Puts what is shown now in the place of output that is not the same."""
    path = os.path.join(ROOT, document)
    with open(path, encoding="utf-8") as file:
        text = file.read()
    lines = text.splitlines()
    changes = []
    for name, steps in sessions(text).items():
        if options.only not in (None, name):
            continue
        context = Context(options.bin, full=False)
        try:
            session = Session(context)
            for step in steps:
                shown = session.run(step)
                if shown is not step.wanted:
                    print(f"{document}:{step.number + 1}: {name}: {step.typed}")
                    changes.append((step, shown))
        except Failed as failure:
            print(f"{document}: {name}: {failure}")
        finally:
            context.close(keep=False)
    for step, shown in sorted(changes, key=lambda change: -change[0].number):
        lines[step.number + 1:step.end] = [(INDENT + line).rstrip() for line in shown]
    with open(path, "w", encoding="utf-8") as file:
        file.write("\n".join(lines) + "\n")


def main():
    parser = argparse.ArgumentParser(description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--write", action="store_true", required=True)
    parser.add_argument("--bin", default=os.path.join(ROOT, "build/release/bin"),
                        help="folder of dfsd and dfsctl")
    parser.add_argument("--only", metavar="SESSION", help="only the session of this name")
    parser.add_argument("documents", nargs="*", default=DOCUMENTS, metavar="DOCUMENT")
    options = parser.parse_args()
    for document in options.documents:
        write(document, options)


if __name__ == "__main__":
    sys.exit(main())
