"""The hidden .snapshots takes no name away, gives no power, and serves several users at once."""
import errno
import os
import shutil
import stat
import struct

from marks import keeps_history
from mounting import Mount, as_user, fails_with, need_fuse, token_for_others
from people import add_user, administrator
from support import Skipped, check, check_equal, read_bytes, test, wait_until, write_bytes

ADA, BEN, TEAM = 1000, 1001, 2000
READS_ALL_FILES = struct.pack("<5I", 0x02000001, 1 << 2, 0, 0, 0)  # cap_dac_read_search+ep


def as_uid(uid, command):
    return f"setpriv --reuid {uid} --regid {uid} --clear-groups sh -ec '{command}'"


def small_cluster(t, **more):
    need_fuse()
    return t.cluster(storages=1, replicas=1, **more)


@test
def programs_copy_a_tree_with_a_folder_of_the_hidden_name(t):
    for program in "git", "rsync", "unzip":
        if not shutil.which(program):
            raise Skipped(f"needs {program}")
    cluster = small_cluster(t)
    source = t.path("source")
    cluster.begin_shell(f"""set -e; umask 022; mkdir -p {source}/.snapshots/deep; cd {source}
        echo one > .snapshots/f; echo two > .snapshots/deep/g; git init -q; git add .
        git -c user.name=a -c user.email=a@example.com commit -qm first
        git archive -o ../tree.zip HEAD; git archive -o ../tree.tar HEAD
        git bundle create ../tree.git HEAD; rm -rf .git""").finish()
    folders = {"git": f"HOME=/none git clone -q {t.path('tree.git')} .",
               "unzip": f"unzip -q {t.path('tree.zip')}", "tar": f"tar xf {t.path('tree.tar')}",
               "rsync": f"rsync -a --delete {source}/ .", "plain": f"rsync -r {source}/ .",
               "cp": f"cp -a {source}/. .", "mv": f"cp -a {source}/.snapshots x; mv x .snapshots",
               "inside": f"mkdir -p x; cd .snapshots || {{ mv x .snapshots; cd .snapshots; }}; "
                         f"cp -r {source}/.snapshots/* .; ls | grep deep"}
    others = {"file": "echo x > .snapshots", "link": "echo x > x; ln -s x .snapshots",
              "renamed": "echo x > x; mv x .snapshots"}
    for top, options in ("direct", ()), ("queued", ("write-back",)):
        mount = Mount(cluster, *options)
        names = " ".join([*folders, *others])
        mount.run(f"mkdir -p {top}/old; cd {top}/old; mkdir {names}; chown {ADA} .. *")
        cluster.ctl("snapshot", "create", top, f"/{top}")
        with as_user(BEN), fails_with(errno.EACCES):
            os.mkdir(mount / f"{top}/old/git/.snapshots/of-a-stranger")
        for age in "old", "new":
            for name, command in {**folders, **others}.items():
                place = f"{top}/{age}/{name}"
                mount.run(as_uid(ADA, f"mkdir -p {place}; cd {place}; ls; {command}"))
                check(".snapshots" in os.listdir(mount / place), f"the listing of {place}")
                mount.run(f"diff -r {source}/.snapshots {place}/.snapshots" if name in folders
                          else f"grep x {place}/.snapshots")
        mount.run(f"cd {top}/old/cp; rm -r .snapshots; test -d .snapshots/{top}")


@test
def old_programs_and_devices_have_no_power(t):
    cluster = small_cluster(t)
    mount = Mount(cluster, "suid", "dev")
    mount.run("mkdir p; cp /bin/true p/able; cp /bin/true p/plain; mknod -m 666 p/null c 1 3")
    os.setxattr(mount / "p/able", "security.capability", READS_ALL_FILES)
    os.setxattr(mount / "p/plain", "user.color", b"red")
    cluster.ctl("snapshot", "create", "monday", "/p")
    mount.run(as_uid(ADA, "p/able; cat p/null") + "; rm p/*")
    then = mount / "p/.snapshots/monday"
    mount.run(as_uid(ADA, f"{then}/plain"))
    mount.run(as_uid(ADA, f"{then}/able"), wanted=126)
    with as_user(ADA), fails_with(errno.EACCES):
        read_bytes(f"{then}/null")
    check_equal(os.getxattr(f"{then}/able", "security.capability"), READS_ALL_FILES, "for cp -a")


@test
def a_closed_way_of_then_refuses_strangers_and_disturbs_nobody(t):
    cluster = small_cluster(t)
    mount = Mount(cluster)
    mount.run(f"mkdir -p p/docs; echo text > p/docs/f; chgrp {TEAM} p; chmod 750 p")
    cluster.ctl("snapshot", "create", "monday", "/p")
    for each in mount, Mount(cluster, "attributes-last=0"):
        then = each / "p/docs/.snapshots/monday"
        each.run("chmod 750 p")
        check_equal(each.run(f"stat -c %a {then}").out, "755\n", "while the way is as it was")
        each.run("chmod 755 p")
        check_equal(stat.S_IMODE(os.stat(then).st_mode), 0o700, "what an NFS server sees")
        with as_user(ADA, [TEAM]):
            check_equal(read_bytes(f"{then}/f"), b"text\n", "for a member")
        with as_user(BEN), fails_with(errno.ENOENT):
            read_bytes(f"{then}/f")
        look = as_uid(BEN, f"ls {then} || mkdir {each / 'p/docs/.snapshots'} || true")
        check_equal(each.run(f"cd {then}; {look}; /bin/pwd -P").out, then + "\n", "the cwd")


@test
def an_administrator_switches_the_hidden_directory_off_for_a_tree(t):
    cluster = small_cluster(t, secure=True)
    ada = add_user(administrator(cluster), "ada", home=True)
    mount = Mount(cluster)
    mount.run("cd home; mkdir ada/deep; echo text | tee ada/deep/f other")
    cluster.ctl("snapshot", "create", "monday", "/home")
    ways = ("ada/deep/.snapshots/monday/f", "ada/.snapshots/monday/deep/f",
            ".snapshots/monday/ada/deep/f")
    mount.run("cd home; cat " + " ".join(ways))
    switch = ("--json", "setattr", "/home/ada", "--snapshot-dir")
    check_equal(cluster.ctl(*switch, "off").report["snapshot_dir"], "off", "the report")
    ada.ctl(*switch, "inherit", wanted=5)
    for way in ways:
        mount.run(f"cat home/{way}", wanted=1)
    wait_until(lambda: not os.path.exists(mount / "home/ada/.snapshots"), "the end of the name")
    mount.run("cat home/.snapshots/monday/other; mv home/ada home/moved")
    mount.run("ls home/.snapshots/monday/ada", wanted=2)
    Mount(cluster, "at=monday", path="/home").run("cat ada/deep/f")
    mount.run("mv home/moved home/ada")
    for _ in range(2):
        cluster.ctl(*switch, "inherit")
    mount.run("cd home; cat " + " ".join(ways))


@test
def squash_root_serves_hard_links_and_programs_that_nobody_may_read(t):
    cluster = small_cluster(t, secure=True)
    Mount(cluster).run(f"""mkdir -p p/public p/private; cd p; echo text > public/f
        ln public/f private/f; chown {BEN} private; chmod 700 private
        install -m 711 /bin/bash tool; install -m 700 /bin/true own""")
    cluster.ctl("snapshot", "create", "monday", "/p")
    mount = Mount(cluster, token_for_others(cluster, "--squash-root"), path="/p")
    for place in ".", ".snapshots/monday":
        for uid, name in (ADA, "public"), (BEN, "private"), (ADA, "public"):
            mount.run(as_uid(uid, f"cat {place}/{name}/f"))
        mount.run(as_uid(ADA, f"{place}/tool -c true"))
        mount.run(f"{place}/own", wanted=126)
        with fails_with(errno.EACCES):
            read_bytes(mount / f"{place}/tool")


@test
@keeps_history
def a_long_listing_of_a_snapshot_asks_the_heads_rarely(t):
    files = 1000
    cluster = small_cluster(t)
    mount = Mount(cluster, "write-back")
    mount.run(f"mkdir p; cd p; seq {files} | xargs touch")
    cluster.ctl("snapshot", "create", "nightly", "/p")
    before = mount.listed()["status"]["requests"]
    mount.run("ls -l p/.snapshots/nightly")
    asked = mount.listed()["status"]["requests"] - before
    check(asked < files, f"{asked} requests")

    write_bytes(mount / "p/1", b"new")
    check_equal(read_bytes(mount / "p/.snapshots/nightly/1"), b"", "the first snapshot")
    cluster.ctl("snapshot", "delete", "nightly")
    cluster.ctl("snapshot", "create", "nightly", "/p")
    check_equal(read_bytes(mount / "p/.snapshots/nightly/1"), b"new", "the next of that name")
