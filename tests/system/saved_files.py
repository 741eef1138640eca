"""Files that people write for ZDFS, as their editors save them."""
import os
import subprocess

from context import Context
from marks import keeps_history, shows
from people import administrator
from support import check, check_equal, read_bytes, test, write_bytes

USAGE = 2
BOM = b"\xef\xbb\xbf"


def as_editors_save(text: str) -> dict[str, bytes]:
    """All of these say the same."""
    plain = text.encode()
    return {"plain": plain, "bom": BOM + plain, "windows": plain.replace(b"\n", b"\r\n"),
            "old mac": plain.replace(b"\n", b"\r"), "no end": plain.rstrip(b"\n"),
            "blank lines": plain + b"\n\n"}


@test
@shows("deploy/manual/reference/settings.md")
def settings_are_read_as_editors_save_them(t: Context) -> None:
    cluster = t.cluster(storages=1)
    cluster.put_bytes(b"", "/here")
    settings = read_bytes(cluster.environment["DFS_CONFIG"]).decode() + 'timeout = "7s"  # "x"\n'
    path = t.path("client.conf")
    forms = as_editors_save(settings)
    forms["no-break space"] = settings.replace("timeout =", "timeout\u00a0=\u00a0").encode()
    forms["a list of many lines"] = settings.replace('["', '[\n  "').replace('"]', '",\n]').encode()
    forms["comment in a code page"] = b"# caf\xe9\n" + settings.encode()
    for name, data in forms.items():
        write_bytes(path, data)
        check_equal(cluster.ctl("--config", path, "ls").out, "here\n", f"ls with {name}")
        shown = cluster.ctl("--config", path, "--print-config").out
        check('timeout = "7s"' in shown, f"{name}: {shown}")
    refused = {"UTF-16": settings.encode("utf-16"),
               "Markdown fence": f"```\n{settings}```\n".encode(),
               "its end is missing": settings.replace("]", "").encode(),
               "line 2, column 11: a curly quote": "jobs = 1\ntimeout = \u201c7s\u201d\n".encode(),
               "line 1, column 14: a no-break space": 'timeout = "7s\u00a0"\n'.encode()}
    for cause, data in refused.items():
        write_bytes(path, data)
        said = cluster.ctl("--config", path, "ls", wanted=USAGE).err
        check(cause in said and path in said, f"{cause}: {said}")
        daemon = subprocess.run([os.path.join(t.bin, "dfsd"), "head", "--config", path],
                                capture_output=True, text=True, timeout=30, check=False)
        check(daemon.returncode == USAGE and cause in daemon.stderr, f"dfsd: {daemon.stderr}")


@test
@keeps_history
def password_and_token_files_are_read_as_editors_save_them(t: Context) -> None:
    cluster = t.cluster(storages=1, secure=True)
    admin = administrator(cluster)
    admin.ctl("user", "sign-up", "open")
    path = t.path("passwords")
    for number, (name, data) in enumerate(as_editors_save("correct horse 7\n").items()):
        user = f"user{number}"
        write_bytes(path, data)
        admin.ctl("signup", user, "--password-file", path)
        write_bytes(path, b"correct horse 7\n")
        admin.ctl("login", user, "--password-file", path)
        t.note(name)
    write_bytes(path, "correct horse 7\n".encode("utf-16"))
    wide = admin.ctl("login", "user0", "--password-file", path, wanted=USAGE)
    check("UTF-16" in wide.err, wide.err)
    admin.login()
    check("login" in admin.ctl("audit", "--since", "1 hour ago").out, "audit since an hour ago")
    token = admin.ctl("--json", "token", "create", "--label", "files").report["token"]
    for name, data in (as_editors_save(token + "\n") | {"quoted": f'"{token}"\n'.encode()}).items():
        write_bytes(path, data)
        os.chmod(path, 0o600)
        listed = cluster.ctl("--ticket", f"@{path}", "ls")
        check_equal(listed.out, "home\n", f"a ticket in a file, {name}")


@test
def lists_of_patterns_are_read_as_editors_save_them(t: Context) -> None:
    cluster = t.cluster(storages=1)
    for name in ("a.o", "b.c", "c.tmp"):
        cluster.put_bytes(b"", f"/{name}")
    path = t.path("excludes")
    for name, data in as_editors_save("# what is made anew\n*.o\n*.tmp\n").items():
        write_bytes(path, data)
        found = cluster.ctl("find", "/", "-type", "f", "--exclude-from", path)
        check_equal(found.out, "/b.c\n", name)
    write_bytes(path, "*.o\n".encode("utf-16"))
    check("UTF-16" in cluster.ctl("find", "--exclude-from", path, wanted=USAGE).err, "UTF-16")
    write_bytes(path, b"*.c\n")
    both = cluster.ctl("find", "/", "--type", "f", "--exclude", "*.o", "--exclude-from", path)
    check_equal(both.out, "/c.tmp\n", "with --exclude")
