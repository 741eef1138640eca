"""Files come back from the vault into the living cluster."""
import base64
import hashlib
import os
import shlex
import stat

from cold_data import pools_of
from local_files import md5_of
from marks import release, shows
from mounting import Mount, need_fuse
from packing import wait_packed, write_files
from people import add_user, administrator
from restoring import await_health
from s3_client import S3, element, s3_of, upload_of
from s3_files import put_locked
from server_farm import manual_block
from support import MIB, check, check_equal, make_bytes, test, wait_until, write_bytes
from vault_sites import Site, Vault, await_vault, minio, newest_point, second_zdfs

PAGE = "operate/vault_restore.md"
SIZES = (0, 100, 3000, 20_000, 70_000, MIB + 1, 9 * MIB)
SSE = "x-amz-server-side-encryption"
OWN_KEY = {f"{SSE}-customer-algorithm": "AES256",
           f"{SSE}-customer-key": base64.b64encode(bytes(32)).decode(),
           f"{SSE}-customer-key-md5": base64.b64encode(hashlib.md5(bytes(32)).digest()).decode()}


def site_with_vault(t, s3, servers=1):
    vault, site = Vault(t, s3), Site(t).found(servers)
    vault.add(site)
    await_vault(site)
    return vault, site


def forget(site):
    site.ctl("history", "forget", "/")
    site.ctl("events", "history-forgotten", "--since", "0", "--count", "1")


def restore(site, *words, wanted=0):
    return site.ctl("--json", "vault", "restore", *words, wanted=wanted,
                    seconds=900).report["restore"]


@test
@shows(f"deploy/manual/{PAGE}")
def a_folder_comes_back_from_the_vault_as_the_manual_says(t):
    vault, site = site_with_vault(t, second_zdfs(t))
    site.ctl("mkdir", "/projects")
    for seed, name in enumerate(("plan", "rotten")):
        site.put_bytes(make_bytes(MIB, seed), f"/projects/{name}")
    then = newest_point(site)
    site.ctl("rm", "-r", "/projects")
    forget(site)
    last = vault.keys("objects/")[-1]
    good = vault.damage(last)
    look, bring = (shlex.split(line)[1:]
                   for line in manual_block(PAGE, "vault-folder", **{"3d": then}))
    check("plan" in site.ctl(*look).out, "vault ls lacks a file")
    said = site.ctl(*bring, wanted=6).out
    check("timeline 1" in said and "missed: /projects/rotten" in said, said)
    check_equal(site.ctl("ls", "/projects").out.split(), ["plan"], "the restored files")
    check("--missing" in site.ctl(*bring, wanted=1).err, "the refusal names no way on")
    vault.put(last, good)
    done = restore(site, "/projects", "--at", then, "--missing")
    check_equal((done["files"], done["kept"], done["fetched_bytes"]), (1, 1, MIB), "the counts")
    site.ctl("tasks", "pause", "vault-restore")
    number = restore(site, "/projects", "--at", then, "--to", "/old", "--no-wait")["number"]
    check("paused" in site.ctl("vault", "restores").out, "the list hides the pause")
    check("cancelled" in site.ctl("vault", "cancel", str(number)).out, "it is not cancelled")
    add_user(administrator(site), "ada").ctl("vault", "ls", wanted=5)


def picture_of_tree(site, top):
    mount, picture, first_names = Mount(site), {}, {}
    for folder, _, files in sorted(os.walk(mount / top)):
        for path in [folder] + [os.path.join(folder, name) for name in sorted(files)]:
            info, name = os.lstat(path), path[len(mount.directory):]
            content = (os.readlink(path) if stat.S_ISLNK(info.st_mode) else
                       md5_of(path) if stat.S_ISREG(info.st_mode) else None)
            xattrs = {each: os.getxattr(path, each, follow_symlinks=False)
                      for each in os.listxattr(path, follow_symlinks=False)}
            picture[name] = (first_names.setdefault(info.st_ino, name), info.st_mode, info.st_uid,
                             info.st_gid, info.st_nlink, info.st_size, info.st_blocks,
                             info.st_atime_ns, info.st_mtime_ns, xattrs, content)
    picture["getfacl"] = mount.run(f"find {top} | sort | xargs getfacl -n").out
    mount.end()
    return picture


def versions_in(s3, kind):
    listed = s3.get("/docs", query={"versions": ""})
    return list(zip(listed.all(f"{kind}/Key"), listed.all(f"{kind}/VersionId")))


def picture_of_bucket(s3):
    picture = {name: s3.get("/docs", query={name: ""}).body
               for name in ("versions", "versioning", "object-lock", "cors", "acl")}
    for key, version in versions_in(s3, "Version"):
        got = s3.get(f"/docs/{key}", OWN_KEY if key == "own" else {}, query={"versionId": version})
        headers = {name: value for name, value in got.headers.items()
                   if name.lower() != "date" and "request-id" not in name.lower()}
        picture[key, version] = headers, hashlib.md5(got.body).hexdigest()
    return picture


def fill_tree(t, site):
    write_files(t.path("files"), SIZES)
    for pool, flags in (("secret", ("--encrypted", "--code", "2+1")), ("plain", ())):
        site.ctl("pool", "create", pool, *flags)
        site.ctl("mkdir", "-p", f"/tree/{pool}")
        site.ctl("setattr", "--pool", pool, f"/tree/{pool}")
        site.ctl("put", "-r", t.path("files"), f"/tree/{pool}/")
        mount = Mount(site, path=f"/tree/{pool}")
        mount.run("ln files/f0003 hard; ln -s hard soft; mkfifo fifo; chmod 4750 hard\n"
                  "echo patch | dd of=files/f0005 bs=1 seek=5000 conv=notrunc\n"
                  "echo end | dd of=sparse bs=1 seek=3000000")
        os.setxattr(mount / "hard", "user.colour", b"red")
        mount.end()
        site.ctl("acl", "set", "u::rwx,u:ada:r-x,g::r-x,o::---", f"/tree/{pool}/files")
        site.ctl("chown", "ada", f"/tree/{pool}/sparse")


def fill_bucket(s3):
    s3.put("/docs", headers={"x-amz-bucket-object-lock-enabled": "true"})
    rule = element("CORSRule", AllowedMethod="GET", AllowedOrigin="*")
    s3.put("/docs", element("CORSConfiguration", rule).encode(), query={"cors": ""})
    for size in SIZES[:-1]:
        s3.put("/docs/a/key", make_bytes(size), {"x-amz-meta-n": str(size), "x-amz-tagging": "a=b"})
    s3.put("/docs/gone", b"behind a marker")
    s3.delete("/docs/gone")
    s3.put("/docs/own", make_bytes(MIB + 5), OWN_KEY)
    s3.put("/docs/server", make_bytes(50), {SSE: "AES256"})
    upload_of(s3, "/docs/parts", make_bytes(5 * MIB), b"the end").complete()
    put_locked(s3, "/docs/locked", make_bytes(9000), "GOVERNANCE")


def lose_tree_and_bucket(t, store):
    need_fuse()
    _, site = site_with_vault(t, store, 3)
    site.ctl("chmod", "1777", "/s3")
    s3 = s3_of(add_user(administrator(site), "ada"))
    fill_tree(t, site)
    fill_bucket(s3)
    wait_packed(site)
    before = picture_of_tree(site, "tree") | picture_of_bucket(s3)
    then = newest_point(site)
    for key, version in versions_in(s3, "Version") + versions_in(s3, "DeleteMarker"):
        s3.delete(f"/docs/{key}", query={"versionId": version},
                  headers={"x-amz-bypass-governance-retention": "true"})
    site.ctl("rm", "-r", "/tree", "/s3/docs")
    forget(site)

    site.ctl("tasks", "limit", "vault-restore", "10K")
    command = site.begin("--json", "vault", "restore", "/", "--at", then, "--missing")
    wait_until(lambda: any(line["restore"]["fetched_bytes"]
                           for line in site.ctl("--json", "vault", "restores").json),
               "the first content is back")
    site.restart_leader()
    site.ctl("tasks", "limit", "vault-restore", "0")
    done = command.finish().report["restore"]
    check(done["fetched_bytes"] > 2 * sum(SIZES) + 7 * MIB, f"the cluster had content: {done}")
    s3 = S3(site.s3_url(), s3.access_key, s3.secret)  # the port may be new
    after = picture_of_tree(site, "tree") | picture_of_bucket(s3)
    for name in before | after:
        check_equal(after.get(name), before.get(name), str(name))
    await_health(site)  # the restore went on while the server was down, so its node lacks blocks
    site.ctl("fsck")


@test
def a_tree_and_a_bucket_come_back_from_the_vault_while_a_leader_dies(t):
    lose_tree_and_bucket(t, second_zdfs(t))


@test
@release
def a_tree_and_a_bucket_come_back_from_minio_while_a_leader_dies(t):
    lose_tree_and_bucket(t, minio(t))


@test
def encrypted_keys_come_back_into_another_pool_without_the_vault(t):
    _, site = site_with_vault(t, second_zdfs(t))
    s3 = s3_of(administrator(site))
    for bucket in "from", "into":
        s3.put(f"/{bucket}")
    site.ctl("pool", "create", "scratch", "--replicas", "1")
    site.ctl("pool", "set", "scratch", "--vault", "off")
    site.ctl("setattr", "--pool", "scratch", "/s3/from")
    data = make_bytes(MIB + 5)
    keys = {"own": (OWN_KEY, OWN_KEY), "server": ({SSE: "AES256"}, {})}
    for key, (to_put, _) in keys.items():
        s3.put(f"/from/{key}", data, to_put)
    then = newest_point(site)
    site.ctl("tasks", "pause", "move")
    for key, (_, to_get) in keys.items():
        done = restore(site, f"/s3/from/{key}", "--at", then, "--to", f"/s3/into/{key}")
        check_equal(done["fetched_bytes"], 0, "the bytes from the vault")
        check_equal(pools_of(site, f"/s3/into/{key}"), {"default"}, f"the pools of {key}")
        s3.check_content(f"/into/{key}", data, headers=to_get)
        check(site.ctl("--json", "stat", f"/s3/into/{key}").report["encrypted"], f"{key} is plain")


@test
def ten_files_come_back_from_the_vault_without_the_content_of_others(t):
    vault, site = site_with_vault(t, second_zdfs(t))
    folders, files = (200, 1000) if t.full else (2, 100)
    os.mkdir(t.path("others"))
    for number in range(files):
        write_bytes(t.path(f"others/{number}"), os.urandom(4500))
    site.ctl("mkdir", "/others")
    for number in range(folders):
        site.ctl("put", "-r", t.path("others"), f"/others/{number}")
    wait_packed(site)
    await_vault(site)
    of_others = set(vault.keys("objects/"))
    write_files(t.path("ten"), [70_000, 2 * MIB] * 5)
    site.ctl("put", "-r", t.path("ten"), "/")
    then = newest_point(site)
    site.ctl("rm", "-r", "/ten")
    forget(site)
    vault.line.take()
    done = restore(site, "/ten", "--at", then)
    check_equal((done["files"], done["fetched_bytes"]), (10, 5 * (70_000 + 2 * MIB)), "the counts")
    # With --full, this has several pages.
    kept = restore(site, "/others", "--at", then, "--missing")["kept"]
    check_equal(kept, folders * files, "the files that stay")
    fetched = {key for method, key, *_ in vault.line.take()
               if method == "GET" and key.startswith("objects/")}
    check(fetched and of_others and not fetched & of_others, f"it has fetched {fetched}")
