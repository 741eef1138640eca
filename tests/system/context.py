"""What one test gets: folders that vanish with it, and clusters that stop with it."""
import glob
import os
import re
import shutil
import tempfile

from checks import Failed
from local_files import make_file, read_bytes
from marks import QUIET
from server_cluster import ServerCluster
from support import Cluster


class Context:
    def __init__(self, bin_directory, full, conditions=QUIET, lender=None):
        """`lender` keeps the clusters that several tests share."""
        self.bin = os.path.abspath(bin_directory)
        self.full = full
        self.conditions = conditions
        self.lender = lender if conditions.shared else None
        self.borrowed = []
        self.directory = tempfile.mkdtemp(prefix="zdfs-system-")
        self.memory = tempfile.mkdtemp(prefix="zdfs-system-", dir="/dev/shm")
        self.clusters = []
        self.ends = []  # called when all processes are gone
        self.notes = []  # figures worth printing beside PASS

    def cluster(self, prepare=None, **options):
        """A running cluster; prepare(cluster) is called before its first process starts."""
        if self.lender:
            self.borrowed.append(self.lender.lend(self, prepare=prepare, **options))
            return self.borrowed[-1]
        directory = os.path.join(self.directory, f"cluster-{len(self.clusters) + 1}")
        is_servers = (self.conditions.servers and self.conditions.keys
                      and ServerCluster.can_be(**options))
        cluster = (ServerCluster if is_servers else Cluster)(self, directory)
        self.clusters.append(cluster)
        if prepare:
            prepare(cluster)
        return cluster.up(**options)

    def source(self, size, seed=0, name="source"):
        """A made-up file in memory."""
        return make_file(os.path.join(self.memory, name), size, seed)

    def path(self, name):
        return os.path.join(self.directory, name)

    def note(self, text):
        self.notes.append(text)

    def at_end(self, function):
        self.ends.append(function)

    def logs(self):
        """The last words of every process that complained."""
        lines = []
        for cluster in self.clusters + self.borrowed:
            lines += [f"{name} does not run" for name in cluster.ended()]
            folder = os.path.join(cluster.directory, "log")
            for name in sorted(os.listdir(folder) if os.path.isdir(folder) else []):
                path = os.path.join(folder, name)
                text = read_bytes(path).decode(errors="replace")
                lines += [f"{name}: {line}" for line in text.splitlines()
                          if re.search(r"warn|error|assert|Sanitizer|terminate", line)][-8:]
        return lines

    def save_logs(self, target):
        """Copies the logs of all daemons, and what each program printed as errors."""
        shutil.rmtree(target, ignore_errors=True)
        os.makedirs(target)
        for cluster in self.clusters + self.borrowed:
            if os.path.isdir(folder := os.path.join(cluster.directory, "log")):
                shutil.copytree(folder, os.path.join(target, os.path.basename(cluster.directory)),
                                dirs_exist_ok=True)
        for path in filter(os.path.getsize, glob.glob(os.path.join(self.directory, "*.err"))):
            shutil.copy2(path, target)

    def sanitizer_reports(self):
        """The beginnings of what a sanitizer has said of any process, those included that ended."""
        paths = glob.glob(os.path.join(self.directory, "*.err"))
        for cluster in self.clusters:
            paths += glob.glob(os.path.join(cluster.directory, "log", "*.out"))
        reports = []
        for path in sorted(paths):
            text = read_bytes(path).decode(errors="replace")
            found = re.search(r"^.*(\w+Sanitizer|runtime error): .*", text, re.M)
            if found:
                # Names of templates are long, and a race needs the stacks of both threads.
                lines = [line[:250] for line in text[found.start():].splitlines()[:150]]
                reports.append(f"{os.path.basename(path)}: " + "\n".join(lines))
        return reports

    def close(self, keep):
        problem = None
        for cluster in self.clusters:
            try:
                cluster.down()
            except Failed as failure:
                problem = failure
                cluster.end_all()
        for function in self.ends:
            function()
        reports = self.sanitizer_reports()
        if reports:
            problem = Failed("\n".join(([str(problem)] if problem else []) + reports))
        shutil.rmtree(self.memory, ignore_errors=True)
        if not keep:
            shutil.rmtree(self.directory, ignore_errors=True)
        if problem:
            raise problem
