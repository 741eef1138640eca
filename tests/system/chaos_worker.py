"""One program of the chaos test: chaos_worker.py FOLDER JOB DOOR. It runs until FOLDER/stop exists.

FOLDER is local. It has the settings, a link to each mount, and each worker's journal and marks.
"""
import contextlib
import errno
import glob
import itertools
import json
import os
import random
import subprocess
import sys
import time

from chaos_doors import DfsctlDoor, MountDoor, NoAnswer, S3Door
from chaos_sequences import changes_of, tree_after
from linearizable import UNKNOWN, size_of
from support import read_bytes, write_bytes

EXACT = ("exact-1", "exact-2")
WRITE_BACK = "write-back"
WITNESSES = (*EXACT, "s3", "dfsctl")
REGISTERS = ("register-1", "register-2")
FLAG = "flag"
# A mount gives no other error because of a fault.
OF_FAULTS = (errno.EIO, errno.ENOTCONN, errno.ECONNABORTED, errno.ESTALE)


def content_of(value):
    return value.encode().ljust(size_of(value), b".")


def value_of(content):
    if content is None:
        return None
    value = content.rstrip(b".").decode(errors="replace")
    return value if content == content_of(value) else f"{len(content)} bytes: {value[:60]}"


class Worker:
    def __init__(self, folder, job, door):
        self.folder, self.name, self.who = folder, f"{job}-{door}", door
        self.settings = json.loads(read_bytes(f"{folder}/settings"))
        self.chance = random.Random(f"{self.settings['seed']} {self.name}")
        self.numbers = itertools.count()
        self.journal = os.open(f"{folder}/{self.name}.journal", os.O_WRONLY | os.O_CREAT)

    def open(self, door):
        return contextlib.closing(
            S3Door(self.settings["s3"]) if door == "s3" else
            DfsctlDoor(self.settings["dfsctl"]) if door == "dfsctl" else
            MountDoor(f"{self.folder}/{door}"))

    def record(self, **fields):
        os.write(self.journal, json.dumps({"who": self.who, **fields}).encode() + b"\n")

    def mark(self, what):
        write_bytes(f"{self.folder}/{self.name}.{what}", b"")

    def run(self):
        parent = os.getppid()
        while os.getppid() == parent and not os.path.exists(f"{self.folder}/stop"):
            try:
                with self.open(self.who) as door:
                    self.burst(door)
                self.mark("progress")
            except OSError as error:
                # After the loss of its changes, a write-back mount may miss any name.
                lost = self.who == WRITE_BACK and error.errno == errno.ENOENT
                if error.errno not in OF_FAULTS and not lost:
                    raise
                print(f"{time.monotonic():.3f} {error}", flush=True)
                self.recover()
            time.sleep(self.pause())

    def recover(self):
        time.sleep(0.2)


class Sharer(Worker):
    """Calls on the registers and the flag of shared directories.

    A directory that is in dispute gets no lease for a long time. So the workers keep making new
    ones, and most bursts only read. A mount has a lease on the directories that it makes, and may
    take one on those of dfsctl."""

    def pause(self):
        return self.chance.uniform(0.1, 0.8)

    def burst(self, door):
        mounted = isinstance(door, MountDoor)
        directory = self.choose_directory(door)
        if directory is None:
            raise NoAnswer("nobody has made a directory yet")
        kinds = ["read", "size"] + (["test"] if self.who != "s3" else [])
        if self.chance.random() < 0.4:
            kinds += ["write", "write"] + (["raise", "lower"] if self.who != "s3" else [])
        for _ in range(self.chance.randint(50, 80) if mounted else 6):
            self.call(door, directory, self.chance.choice(kinds))
            time.sleep(0.003)

    def choose_directory(self, door):
        own = f"{self.folder}/{self.name}.latest"
        if self.who != "s3" and (not os.path.lexists(own) or self.chance.random() < 0.2):
            directory = f"shared/{self.who}-{next(self.numbers)}"
            door.mkdir(directory)
            self.call(door, directory, "write")
            os.symlink(directory, own + ".new")
            os.replace(own + ".new", own)
        links = sorted(glob.glob(f"{self.folder}/*.latest"))
        links += [own] * 2 if own in links else []
        return os.readlink(self.chance.choice(links)) if links else None

    def call(self, door, directory, kind):
        name = FLAG if kind in ("raise", "lower", "test") else self.chance.choice(REGISTERS)
        path = f"{directory}/{name}"
        value = f"{self.who}-{next(self.numbers)}" if kind == "write" else None
        action = {"write": lambda: door.write(path, content_of(value)),
                  "read": lambda: value_of(door.read(path)),
                  "size": lambda: door.size(path),
                  "raise": lambda: door.mkdir(path),
                  "lower": lambda: door.rmdir(path),
                  "test": lambda: door.size(path) is not None}[kind]
        begin, result = time.monotonic(), UNKNOWN
        try:
            result = action()
        finally:
            self.record(type="call", path=path, begin=begin, end=time.monotonic(), kind=kind,
                        value=value, result=result)


class Sequencer(Worker):
    """Runs numbered sequences, each in a new directory. Another door then looks at the result.

    A sequence ends at its first error. Only this worker resumes its mount, and only between two
    sequences. So no change follows a lost one."""

    def __init__(self, *arguments):
        super().__init__(*arguments)
        self.witnesses = itertools.cycle(door for door in WITNESSES if door != self.who)
        self.last_look = time.monotonic()  # the begin of the last one that had an answer

    def pause(self):
        return 0.1 if self.who == WRITE_BACK else self.chance.uniform(1, 3)

    def recover(self):
        super().recover()
        if self.who == WRITE_BACK:  # it may be dead or cut off; the next error repeats this
            subprocess.run([self.settings["dfsctl"], "mount", "resume",
                            os.readlink(f"{self.folder}/{self.who}")], check=False)

    def burst(self, door):
        directory = f"{self.who}/{next(self.numbers)}"
        changes = changes_of(directory)
        counts = {"begun": 0, "durable": 0}
        try:
            self.change_all(door, directory, changes, counts)
            if self.look(directory, changes):
                counts["durable"] = len(changes)  # what another client saw is in the log
        finally:
            self.record(type="sequence", path=directory, **counts)

    def change_all(self, door, directory, changes, counts):
        def local(path):
            return door.local(os.path.normpath(f"{directory}/{path}"))

        # The last changes get no fsync, so that the witness must fetch them from the mount.
        barriers = self.chance.sample(range(1, len(changes) - 20), self.chance.randint(0, 2))
        with contextlib.ExitStack() as open_files:
            for number, (kind, path, argument) in enumerate(changes, 1):
                counts["begun"] = number
                if kind in ("create", "append"):
                    mode = "xb" if kind == "create" else "ab"
                    file = open_files.enter_context(open(local(path), mode, buffering=0))
                if kind in ("fill", "append"):
                    file.write(argument)
                    file.close()
                elif kind == "rename":
                    os.rename(local(path), local(argument))
                elif kind != "create":
                    {"mkdir": os.mkdir, "unlink": os.unlink}[kind](local(path))
                if self.who != WRITE_BACK:
                    counts["durable"] = number
                elif number in barriers:
                    sync_directory(local("."))
                    counts["durable"] = number
                if number == 30:
                    self.mark("midway")
                time.sleep(0.002)

    def look(self, directory, changes):
        """Returns whether the witness saw the whole sequence. Any of its calls may come first."""
        tree, last = tree_after(changes), changes[-1][1]
        path, witness = os.path.normpath(f"{directory}/{last}"), next(self.witnesses)
        folder, name = os.path.split(path)
        files = sorted(os.path.basename(each) for each, content in tree.items()
                       if content is not None and os.path.dirname(each) == os.path.dirname(last))
        begin = time.monotonic()
        try:
            with self.open(witness) as door:
                questions = [
                    (f"content of {name}", lambda: door.read(path), tree[last]),
                    (f"size of {name}", lambda: door.size(path), len(tree[last])),
                    ("files", lambda: sorted(each for each in door.names(folder)
                                             if each.startswith("f")), files)]
                self.chance.shuffle(questions)
                wrong = [f"{what}: got {got}, wanted {wanted}" for what, ask, wanted in questions
                         if (got := ask()) != wanted]
        except OSError as error:
            if error.errno not in OF_FAULTS:
                raise
            return False
        self.record(type="look", path=folder, witness=witness, since=self.last_look,
                    end=time.monotonic(), wrong=wrong)
        self.last_look = begin
        return not wrong


def sync_directory(path):
    directory = os.open(path, os.O_RDONLY)
    try:
        os.fsync(directory)
    finally:
        os.close(directory)


if __name__ == "__main__":
    {"share": Sharer, "sequence": Sequencer}[sys.argv[2]](*sys.argv[1:]).run()
