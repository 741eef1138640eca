"""The rows of the mount's benchmark that take long: a large file and a large repository."""
import os
import time

from measures import output_of
from mount_figures import Figures
from mount_inputs import GIT
from mount_rows import CACHE_SECONDS
from mount_subjects import Subject, Zdfs
from mount_timer import seconds_of
from support import MIB

DD = "dd bs=1M status=none"
RANDOM_READS = 3000


def large_file(subject: Subject, folder: str, source: str, figures: Figures) -> None:
    mib = os.path.getsize(source) / MIB

    def measure(row: str, script: str) -> None:
        before = subject.cpu_seconds()
        seconds = subject.timed(folder, "shell", script, writes=False)
        after = subject.cpu_seconds()
        figures.add(f"{row}, MiB/s", subject.name, mib / seconds)
        if before is not None and after is not None:
            figures.add(row, subject.name, (after - before) * 1024 / mib,
                        table="CPU of the mount, s per GiB")

    forget = f"{DD} if=large of=/dev/null iflag=nocache count=0"
    measure("write and fsync", f"{DD} if={source} of=large conv=fsync")
    subject.timed(folder, "shell", forget)
    measure("read cold", f"{DD} if=large of=/dev/null")
    measure("read again", f"{DD} if=large of=/dev/null")
    for row in ("first", "again"):
        subject.timed(folder, "shell", forget)
        seconds = subject.timed(folder, "random_reads", RANDOM_READS, writes=False)
        figures.add(f"random reads of 4 KiB, {row}, /s", subject.name, RANDOM_READS / seconds)
    subject.timed(folder, "shell", forget)


def large_file_by_dfsctl(subject: Zdfs, folder: str, source: str, figures: Figures) -> None:
    """Like the mount, which fills the page cache, the get leaves the file in memory."""
    mib = os.path.getsize(source) / MIB
    remote, copy = f"/put-{folder}", source + ".got"
    name = "dfsctl, " + subject.name.partition(", ")[2]
    figures.add("write and fsync, MiB/s", name,
                mib / seconds_of(lambda: subject.cluster.ctl("put", source, remote)))
    figures.add("read cold, MiB/s", name,
                mib / seconds_of(lambda: subject.cluster.ctl("get", remote, copy)))
    figures.add("read again, MiB/s", "tmpfs",
                mib / seconds_of(lambda: output_of(*DD.split(), f"if={copy}", "of=/dev/null")))
    os.unlink(copy)


def large_status(subjects: list[Zdfs], repository: str, files: int, rounds: int,
                 figures: Figures) -> None:
    """dfsctl puts the repository. The first status then reads every file."""
    for subject in subjects:
        subject.cluster.ctl("put", "-r", repository, f"{subject.remote}/many", seconds=600)
    for turn in ["first", *["again"] * rounds]:
        for subject in subjects:
            time.sleep(CACHE_SECONDS)
            figures.add(f"git status of {files} files {turn}, s", subject.name,
                        subject.timed("many", "shell", f"{GIT} status", writes=turn == "first"))
