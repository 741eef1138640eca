"""A tree with a copy of deploy/test.sh and .ci/run. All programs that they start are stand-ins."""
import json
import os
import shutil

from support import ROOT, Run, read_bytes, write_bytes

# One case for each slice. The first does what the test says.
UNITS = """case "$*" in
  *--count) echo "[doctest] unskipped test cases passing the current filters: 48"; exit ;;
  *"--first=1 --last=1") %s ;;
esac
echo '[doctest] test cases: 48 | 48 passed | 0 failed | 0 skipped'"""
DEEP = ["locks", "mounts", "shell", "vault", "webdav"]  # files, each with a test of the same name
BATCHES = "\n".join(
    json.dumps({"file": name, "tests": [name], "lane": "alone",
                "layer": "deep" if name in DEEP else "first"}) for name in ["tour", *DEEP])
# A test notes that it has begun. Then it runs the script build/NAME, if there is one.
SYSTEM = f"""[ "$1" != --batches ] || exec echo '{BATCHES}'
for name; do :; done
echo $name >> build/begun
[ ! -e build/$name ] || . build/$name
echo 1 passed, 0 failed"""
STAND_INS = {
    "deploy/packages.sh": 'echo "$@" >> build/installed',
    "deploy/toolchain.sh": 'echo "$PWD/bin"',
    "bin/cmake": "",
    "bin/ninja": "",
    "tests/system/kube_tools.sh": "",
    "tests/system/minio_tools.sh": "",
    "tests/system/release_tools.sh": "",
    "tests/system/run.py": SYSTEM,
    "tests/console/run.sh": "echo 2 passed, 0 failed",
    "tests/differential/old_kernel.sh": "echo 1 passed, 0 failed",
    "tests/lint.sh": "echo 4 passed, 0 failed",
    **{f"tests/system/{name}.py": "" for name in DEEP},
    **{f"build/{preset}/bin/dfs_sim": "echo 1 passed, 0 failed" for preset in ("release", "asan")},
    **{f"build/{preset}/bin/dfs_tests": UNITS % "true" for preset in ("release", "asan")},
}


class Tree:
    def __init__(self, t, name="tree"):
        self.t = t
        self.root = t.path(name)
        self.record = f"{self.root}/build/cache/zdfs-tests/record.jsonl"
        self.environment = dict(os.environ, PATH=f"{self.root}/bin:{os.environ['PATH']}",
                                XDG_CACHE_HOME=f"{self.root}/build/cache", DFS_BASE="")
        self.write(STAND_INS)
        for folder in ("tests/layers", ".ci"):
            shutil.copytree(f"{ROOT}/{folder}", f"{self.root}/{folder}",
                            ignore=shutil.ignore_patterns("__pycache__"))
        shutil.copy(f"{ROOT}/deploy/test.sh", f"{self.root}/deploy")

    def write(self, scripts):
        for name, script in scripts.items():
            path = f"{self.root}/{name}"
            os.makedirs(os.path.dirname(path), exist_ok=True)
            os.chmod(write_bytes(path, f"#!/bin/sh\n{script}\n".encode()), 0o755)

    def start(self, *flags, program="deploy/test.sh"):
        return Run([f"{self.root}/{program}", *flags], self.t.directory, self.environment)

    def last_lines(self, *flags, program="deploy/test.sh", wanted=0):
        told = self.start(*flags, program=program).finish(wanted).out
        return [line for line in told.split("in seconds:")[-1].split("\n") if line]

    def take(self, name):
        """The lines that the stand-ins have added to build/NAME since the last look."""
        path = f"{self.root}/build/{name}"
        lines = read_bytes(path).decode().splitlines() if os.path.exists(path) else []
        write_bytes(path, b"")
        return lines

    def commit(self, date):
        Run(["sh", "-ec", 'cd "$0"; git init -q; git add --all -- . ":!build"; git -c user.name=a '
             "-c user.email=a@example.org commit -q --allow-empty -m change", self.root],
            self.t.directory, self.environment | {"GIT_COMMITTER_DATE": date}).finish()
