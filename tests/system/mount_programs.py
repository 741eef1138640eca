"""People's programs on a mount. A storage node and the leading head die while each of them works.

With --full the work has its real size, and the programs that CI does not install run too.
"""
import glob
import os
import random
import shutil
import sqlite3

from marks import about_failures, keeps_history, release
from mounting import Mount, token_for_others
from support import MIB, Skipped, check, check_equal, test, wait_until, write_bytes

about_failures.whole_file(__name__)

ROOT = os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
SECONDS_MAX = 3600


def mounted(t):
    cluster = t.cluster(heads=3, storages=4, secure=True)
    return Mount(cluster, token_for_others(cluster), "suid", "dev")


def kill_two(cluster):
    cluster.kill_at_once([cluster.leader(), "storage-1"])


def work(mount, script, sign):
    """Runs the script. The processes die as soon as it has made the file `sign`."""
    run = mount.begin(script)
    wait_until(lambda: mount.cluster.exists("/" + sign) or not run.running(), sign, SECONDS_MAX)
    kill_two(mount.cluster)
    return run.finish(seconds=SECONDS_MAX)


def need(program):
    if not shutil.which(program):
        raise Skipped(f"needs {os.path.basename(program)}")


def make_sources(top, count):
    """Most files are small, and a few are large."""
    chance = random.Random(2)
    for i in range(count):
        directory = f"{top}/d{i // 400}/d{i // 16}"
        os.makedirs(directory, exist_ok=True)
        size = min(int(chance.lognormvariate(7.7, 1.4)), MIB)
        write_bytes(f"{directory}/f{i}.c", chance.randbytes(size).hex().encode())
    return top


@test
def mounted_tar_rsync_and_rm(t):
    mount, source = mounted(t), make_sources(t.path("tree"), 50_000 if t.full else 150)
    mount.run(f"""cd {source}; echo x > a; ln a b; ln -s a c; mkfifo d; truncate -s 9M e
        setfattr -n user.k -v v a; setfacl -m u:7:r e; tar cf ../tree.tar -C .. tree""")
    # The limit is there to find a program that hangs. At full size, all of them together need
    # most of it on a busy machine. So each program has its own limit.
    check_equal(work(mount, f"tar xf {source}.tar", "tree").out, "", "what tar says")
    for script, what in (
            (f"tar df {source}.tar", "what differs"),
            (f"rsync -aHAXS {source}/ copy", "what rsync says"),
            (f"rsync -aHAXS --checksum --itemize-changes {source}/ copy", "what was copied again"),
            ("rm -rf tree copy; ls -A", "what is left")):
        check_equal(mount.run(script, seconds=SECONDS_MAX).out, "", what)


@test
def mounted_git_editor_and_resumed_download(t):
    mount, source = mounted(t), make_sources(t.path("origin"), 5000 if t.full else 100)
    git, large = "git -c user.name=a -c user.email=a@example.org", t.source(10 * MIB)
    mount.run(f"cd {source}; git init -qb main; git add .; {git} commit -qm first")
    run = work(mount, f"""curl -sr 0-5000000 -o download file://{large}
        git clone -q --no-local {source} clone; cd clone; git checkout -qb edited
        sed -i s/a/b/ d0/d0/*; {git} commit -qam edited; git checkout -q main
        git gc -q; git fsck --strict; git status --short; diff -r d0 {source}/d0
        cd ..; curl -sC - -o download file://{large}; cmp download {large}""", "clone")
    check_equal(run.out, "", "what git finds")


@test
def mounted_sqlite_keeps_its_commits_when_all_is_killed(t):
    mount, rows = mounted(t), 1000 if t.full else 30
    writers = {mode: mount.begin(f"""exec python3 -c '
import sqlite3
base = sqlite3.connect("{mode}.db", isolation_level=None)
base.executescript("pragma journal_mode={mode}; pragma synchronous=full; create table t(v unique)")
for row in range(10**6):
    base.execute("insert into t values (randomblob(3000))")
    print(row, flush=True)'""") for mode in ("delete", "wal")}

    def await_more_rows():
        wanted = {run: len(run.out.split()) + rows for run in writers.values()}
        wait_until(lambda: all(len(run.out.split()) >= count for run, count in wanted.items()),
                   "more rows", 300)

    await_more_rows()
    kill_two(mount.cluster)
    await_more_rows()
    mount.kill()
    again = Mount(mount.cluster)
    for mode, run in writers.items():
        run.end()
        base = sqlite3.connect(again / f"{mode}.db", timeout=120)  # the dead mount still has locks
        check_equal(base.execute("pragma integrity_check").fetchall(), [("ok",)], mode)
        found = base.execute("select count(*) from t").fetchone()[0]
        base.close()
        check(found >= len(run.out.split()), f"{mode} has only {found} rows")


@test
def mounted_fio_verifies_after_a_kill(t):
    """fio writes the same ranges in the same order each time, so it can verify a part of a run."""
    mount, step = mounted(t), (256 if t.full else 8) * MIB
    fio = ("fio --name=f --filename=f --size=4G --fallocate=none --rw=randwrite --thread --sync=1 "
           "--bsrange=4k-1m --verify=crc32c --verify_state_save=0")
    run = mount.begin(f"truncate -s 4G f; exec {fio}")

    def written():
        check(run.running(), f"fio has ended: {run.out}")
        with open(f"/proc/{run.process.pid}/io", encoding="ascii") as counts:
            return int(dict(line.split(": ") for line in counts)["wchar"])

    wait_until(lambda: written() > step, "the first writes", SECONDS_MAX)
    kill_two(mount.cluster)
    durable = written() + step
    wait_until(lambda: written() > durable + 2 * MIB, "more writes", SECONDS_MAX)
    run.process.kill()
    mount.kill()
    run.end()
    again = Mount(mount.cluster, "cache-size=0")
    check("READ:" in again.run(f"{fio} --io_size={durable} --verify_only").out, "fio read nothing")


@test
@release
@keeps_history
def mounted_postgresql_recovers(t):
    programs = max(glob.glob("/usr/lib/postgresql/*/bin"), default="")
    need(f"{programs}/pgbench")
    mount = mounted(t)
    script = write_bytes(mount / "script", f"""set -e
        export PATH={programs}:$PATH PGDATA=$PWD/data PGHOST=$PWD PGDATABASE=postgres
        start() {{ pg_ctl -t 600 -l log -o "-k $PWD -h ''" start; }}
        trap 'pg_ctl -m immediate stop' EXIT
        initdb --data-checksums; start; pgbench -i -s 2; touch begun; pgbench -c 4 -T 60
        pgbench -n -c 4 -T 60 & sleep 3
        server=$(head -n 1 data/postmaster.pid); all="$server $(pgrep -P $server)"
        kill -9 $all; for pid in $all; do timeout 60 tail --pid $pid -f /dev/null; done
        start; pg_amcheck --install-missing --heapallindexed
        psql -Atc 'select sum(abalance) = (select sum(delta) from pgbench_history)
                   from pgbench_accounts' | grep -x t""".encode())
    run = work(mount, f"install -d -o nobody pg; cd pg; runuser -u nobody sh {script}", "pg/begun")
    t.note(next(line for line in run.out.splitlines() if line.startswith("tps")))


@test
@release
def mounted_dbench(t):
    need("dbench")
    t.note(work(mounted(t), "dbench -t 60 -D . 8", "clients").out.strip().splitlines()[-1])


@test
@release
def mounted_stress_ng(t):
    need("stress-ng")
    work(mounted(t), "mkdir s; for each in filename dentry dir link rename; do "
         "stress-ng --temp-path s --verify -t 60 --$each 1; done", "s")


@test
@release
def mounted_build_of_this_project(t):
    need("cmake")
    work(mounted(t), f"""git clone -q {ROOT} zdfs; cd zdfs; cmake --preset release
        cmake --build --preset release --target dfsctl; build/release/bin/dfsctl --version""",
         "zdfs/build/release/.ninja_log")
