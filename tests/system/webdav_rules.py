"""WebDAV: conditions, locks through links, odd names, stored properties and limited tokens."""
import concurrent.futures
import os
import urllib.parse
import xml.etree.ElementTree as xml

from gateway_client import basic
from marks import separate_daemons, shows
from support import check, check_equal, test, write_bytes
from webdav import LOCK, Dav, cluster_with_ada, run

LONG_AGO = "Sun, 09 Sep 2001 01:46:40 GMT"


def patch(properties):
    return (f"<D:propertyupdate xmlns:D='DAV:'><D:set><D:prop>{properties}</D:prop></D:set>"
            "</D:propertyupdate>").encode()


class Scene:
    """The folder /real has the file f."""

    def __init__(self, t):
        self.cluster, self.admin, _ = cluster_with_ada(t, storages=1, replicas=1)
        self.ctl = self.admin.ctl
        self.token = self.ctl("token", "create").out.strip()
        self.dav = self.another()
        self.dav.do("MKCOL", "/real", 201)
        self.dav.do("PUT", "/real/f", 201, b"first")

    def another(self):
        return Dav(self.cluster, "admin", self.token)

    def limited(self, *flags):
        return Dav(self.cluster, "admin", self.ctl("token", "create", *flags).out.strip())

    def etag(self, path):
        return self.dav.do("HEAD", path, 200).headers["etag"]

    def listing(self, path, body=None):
        return xml.fromstring(self.dav.do("PROPFIND", path, 207, body, Depth="1").body)


@test
@shows("deploy/manual/use/webdav.md")
def webdav_conditions_hold_for_every_method(t):
    scene = Scene(t)
    dav, etag = scene.dav, scene.etag("/real/f")
    bodies = {"PUT": b"new", "LOCK": LOCK, "PROPPATCH": patch("<colour>red</colour>")}
    wrong = [{"If_Match": '"other"'}, {"If_Unmodified_Since": LONG_AGO}, {"If": '(["other"])'},
             {"If_None_Match": "*"}]
    for path, more in (("/real/f", [{"If_None_Match": etag}, {"If": f"(Not [{etag}])"}]),
                       ("/real", [])):
        for method in "GET HEAD PUT DELETE PROPFIND PROPPATCH COPY MOVE LOCK UNLOCK".split():
            for condition in wrong + more if (method, path) != ("PUT", "/real") else []:
                cached = method in ("GET", "HEAD") and "If_None_Match" in condition
                dav.do(method, path, 304 if cached else 412, bodies.get(method), **condition,
                       Destination="/dav/to", Lock_Token="<urn:x>",
                       Depth="0" if method == "PROPFIND" else "infinity")
    for method in ("MKCOL", "LOCK", "PUT"):
        dav.do(method, "/real/new", 412, bodies.get(method), If_Match="*")
    dav.do("MOVE", "/real/f", 400, If_Match="no tag", Destination="/dav/to")
    dav.do("MOVE", "/real/none", 404, If_Match="*", Destination="/dav/to")
    check_equal((scene.cluster.names_in("/real"), scene.etag("/real/f")), (["f"], etag), "/real")
    check(not scene.cluster.exists("/to"), "a refused request has made its destination")

    dav.do("MKCOL", "/real/new", 201, If_None_Match="*")
    dav.do("PROPPATCH", "/real/f", 207, bodies["PROPPATCH"], If_Match=etag)
    dav.do("COPY", "/real/f", 201, If_Match=etag, Destination="/dav/copy")
    check(b"red" in dav.do("PROPFIND", "/copy", 207).body, "the copy has the property")
    dav.do("COPY", "/real/f", 412, If='</dav/copy> (["other"])', Destination="/dav/copy")
    dav.do("COPY", "/real/f", 204, If=f"</dav/copy> ([{scene.etag('/copy')}])",
           Destination="/dav/copy")
    token = dav.lock("/real/f", If_Match=etag)
    dav.do("MOVE", "/real/f", 423, If_Match=etag, Destination="/dav/copy")
    dav.do("MOVE", "/real/f", 204, If=f"({token} [{etag}])", Destination="/dav/copy")
    dav.do("MOVE", "/real", 201, If_Match="*", Destination="/dav/moved")
    check_equal(scene.ctl("--json", "lock", "list").json, [], "the locks that are left")


@test
def of_webdav_writers_with_one_entity_tag_one_wins(t):
    scene = Scene(t)
    # The gateway has judged the header If when it asks for the body.
    slow = scene.another().connection
    slow.putrequest("PUT", "/dav/real/f")
    for header in (basic("admin", scene.token) | {"If": f"([{scene.etag('/real/f')}])",
                                                  "Content-Length": 4,
                                                  "Expect": "100-continue"}).items():
        slow.putheader(*header)
    slow.endheaders()
    with slow.sock.makefile("rb", buffering=0) as heard:
        check(b" 100 " in heard.readline() + heard.readline(), "the gateway asks for the body")
    scene.dav.do("PUT", "/real/f", 204, b"quick")
    slow.send(b"slow")
    check_equal(slow.getresponse().status, 412, "the slow writer")

    writers = [(scene.another(), method) for method in ("PUT", "MOVE", "PUT", "MOVE")]
    with concurrent.futures.ThreadPoolExecutor(len(writers)) as pool:
        for _ in range(20):
            etag = scene.dav.do("PUT", "/real/f", None, b"old").headers["etag"]
            answers = [pool.submit(dav.do, method, "/real/f", None, b"new", If_Match=etag,
                                   Destination="/dav/to") for dav, method in writers]
            statuses = [answer.result().status for answer in answers]
            check_equal(sum(status < 300 for status in statuses), 1, f"the winners of {statuses}")


@test
@separate_daemons
def a_webdav_lock_holds_under_every_name_of_its_file(t):
    scene = Scene(t)
    dav = scene.dav
    scene.ctl("ln", "-s", "real", "/folder-link")
    scene.ctl("ln", "-s", "real/f", "/file-link")
    scene.ctl("ln", "/real/f", "/hard")
    dav.do("PUT", "/other", 201, b"other")
    names = ["/real/f", "/folder-link/f", "/file-link", "/hard"]
    for locked in names:
        token = dav.lock(locked)
        for name in names:
            dav.lock(name, 423)
            dav.do("PUT", name, 423, b"no")
            dav.do("PROPPATCH", name, 423, patch("<a/>"))
            dav.do("PUT", name, 204, b"yes", If=f"({token})")
            dav.do("LOCK", name, 200, If=f"({token})")
            check(token[1:-1].encode() in dav.do("PROPFIND", name, 207).body, f"{name} shows it")
        for name in ("/real/f", "/folder-link/f", locked):
            dav.do("DELETE", name, 423)
            dav.do("MOVE", name, 423, Destination="/dav/away")
            dav.do("COPY", "/other", 423, Destination="/dav" + name)
        check_equal([each["target"]["path"] for each in scene.ctl("--json", "lock", "list").json],
                    ["/hard" if locked == "/hard" else "/real/f"], "the lock of the cluster")
        dav.do("UNLOCK", "/file-link", 204, Lock_Token=token)

    token = dav.lock("/folder-link")
    dav.do("PUT", "/real/new", 423, b"no")
    dav.do("MKCOL", "/real/new", 423)
    dav.do("DELETE", "/folder-link", 423)
    dav.do("UNLOCK", "/real", 204, Lock_Token=token)
    token = dav.lock("/folder-link/new", 201)
    dav.do("DELETE", "/real", 423)
    dav.do("DELETE", "/real/new", 204, If=f"({token})")
    dav.do("PUT", "/folder-link/new", 201, b"the lock has ended with its file")
    token = dav.lock("/real/f")
    dav.do("DELETE", "/file-link", 204)
    dav.do("PUT", "/real/f", 423, b"the lock outlives a link")
    dav.do("COPY", "/home", 204, Destination="/dav/real", If=f"</dav/real/f> ({token})")
    check_equal(scene.ctl("--json", "lock", "list").json, [], "the locks in a replaced folder")


@test
def webdav_moves_no_link_over_what_it_leads_to(t):
    scene = Scene(t)
    scene.ctl("ln", "-s", "real", "/folder-link")
    scene.ctl("ln", "-s", "real/f", "/file-link")
    for source, target in (("/file-link", "/real/f"), ("/folder-link", "/real"),
                           ("/folder-link/f", "/real/f"), ("/folder-link/f", "/real"),
                           ("/real", "/folder-link/in")):
        for method in ("MOVE", "COPY"):
            scene.dav.do(method, source, 403, Destination="/dav" + target)
    check_equal(scene.cluster.get_bytes("/real/f"), b"first", "the file")


@test
def a_token_ends_no_webdav_lock_that_it_could_not_take(t):
    scene = Scene(t)
    scene.dav.do("MKCOL", "/real/in", 201)
    token = scene.dav.lock("/real")
    reader, inner = scene.limited("--read-only"), scene.limited("--below", "/real/in")
    for limited in (reader, inner):
        limited.do("UNLOCK", "/real/in", 403, Lock_Token=token)
        limited.do("LOCK", "/real/in", 403, If=f"({token})", Timeout="Second-1")
    reader.do("LOCK", "/free", 403, LOCK.replace(b"exclusive", b"shared"))
    scene.dav.do("PUT", "/real/f", 423, b"no")
    scene.limited("--below", "/real").do("UNLOCK", "/real", 204, Lock_Token=token)


@test
def every_name_in_a_webdav_listing_can_be_fetched(t):
    scene = Scene(t)
    dav = scene.dav
    names = [b"a%cb" % byte for byte in range(1, 256) if byte != ord("/")]
    names += [b"%41", b"bytes:%0A", b" ", b"...", b"a\r\nX-Forged: 1", b"\xff" * 255]
    os.mkdir(t.path("odd"))
    for name in names:
        write_bytes(t.path("odd/" + os.fsdecode(name)), name)
    for name, target in (("link", "a\nb"), ("broken", "none"), ("loop", "loop"), ("in", "aab/x")):
        os.symlink(target, t.path("odd/" + name))
    scene.ctl("put", "-r", t.path("odd"), "/odd")
    wanted = {name: name for name in names} | {b"link": b"a\nb"}
    found = {}
    for href in dav.hrefs("/odd")[1:]:
        answer = dav.do("GET", href.removeprefix("/dav"), 200)
        check("x-forged" not in answer.headers, "a name has made a header")
        found[urllib.parse.unquote_to_bytes(href.removeprefix("/dav/odd/"))] = answer.body
    check_equal(found, wanted, "the files")
    dav.do("MOVE", "/odd/a%0Ab", 201, Destination="/dav/odd/%01%FF")
    dav.do("DELETE", "/odd/%01%FF", 204)
    dav.do("GET", "/odd/a%00b", 400)

    deep = "/real" + ("/" + "%FF" * 254) * 16
    scene.ctl("mkdir", "-p", os.fsdecode(urllib.parse.unquote_to_bytes(deep)))
    dav.do("PUT", deep + "/" + "x" * 10, 201, b"its path has 4096 bytes")
    check_equal(len(dav.hrefs(deep)), 2, "the longest path")
    dav.do("MOVE", "/real", 201, Destination="/dav/real2")
    check_equal(len(dav.hrefs(deep.replace("/real", "/real2"))), 1, "a path that is too long")


@test
def no_stored_property_spoils_or_forges_a_webdav_listing(t):
    scene = Scene(t)
    dav = scene.dav
    forged = "<D:response><D:href>/dav/other</D:href></D:response>"

    def check_listing(what):
        for body in (None, b"<propfind xmlns='DAV:'><propname/></propfind>"):
            listing = scene.listing("/real", body)
            check_equal([each.text for each in listing.iter("{DAV:}href")],
                        ["/dav/real/", "/dav/real/f"], what)
            check_equal(len(list(listing.iter("{DAV:}getcontentlength"))), 1, what)

    for value, status in (("<n xmlns='u'><xml:note>1</xml:note></n>", 200), ("<xml:n/>", 200),
                          (f"<n xmlns='u'>{forged}</n>", 409), ("<D:href>/dav/x</D:href>", 409),
                          ("<n xmlns='a}b'/>", 409), ("<D:getcontentlength/>", 403)):
        answer = dav.do("PROPPATCH", "/real/f", 207, patch(value))
        check(b"HTTP/1.1 %d" % status in answer.body, f"{value}: {answer.body}")
        check_listing(value)
    dav.do("LOCK", "/real/f", 400, LOCK.replace(b"Writer", b"<response/>"))

    def packed(*texts):
        return b"".join(bytes([0xD9, len(text)]) + text.encode() for text in texts)
    for space, local, value in (
            ("u", "n", f"</D:prop></D:propstat></D:response>{forged}"
                       "<D:response><D:propstat><D:prop>"),
            ("u", "n/><D:href", "<n xmlns='u'/>"), ("u", "n", "<n xmlns='u'>\x01</n>"),
            ("DAV:", "getcontentlength", "<D:getcontentlength>9</D:getcontentlength>")):
        write_bytes(t.path("value"), b"\x81" + packed("all") + b"\x92"
                    + b"\x83" + packed("space", space, "local", local, "xml", value)
                    + b"\x83" + packed("space", "u", "local", "good", "xml", "<good xmlns='u'/>"))
        scene.ctl("xattr", "set", "/real/f", "user.zdfs.dav", "--from", t.path("value"))
        check_listing(value)
        check(scene.listing("/real").find(".//{u}good") is not None, "the sound property stays")


@test
def a_token_for_one_folder_sees_only_its_way_in_webdav(t):
    scene = Scene(t)
    scene.ctl("mkdir", "-p", "/real/way/own", "/real/way/own2", "/real/wa")
    scene.dav.do("PUT", "/real/way/own/x", 201, b"x")
    scene.dav.do("PROPPATCH", "/real", 207, patch("<a>secret</a>"))
    scene.dav.do("LOCK", "/real", 200, LOCK.replace(b"Writer", b"secret"), Depth="0")
    token = scene.ctl("token", "create", "--below", "/real/way/own").out.strip()
    limited = Dav(scene.cluster, "admin", token)
    way = ["/", "/real/", "/real/way/", "/real/way/own/", "/real/way/own/x"]
    for folder, member in zip(way, way[1:]):
        check_equal(limited.hrefs(folder), ["/dav" + folder, "/dav" + member], folder)
        check(b"secret" not in limited.do("PROPFIND", folder, 207, Depth="1").body, folder)
    for path in ("/home", "/real/f", "/real/wa", "/real/none", "/real/way/own2"):
        limited.do("PROPFIND", path, 403, Depth="0")
    limited.do("MKCOL", "/real/way", 405)
    for method, body in (("DELETE", None), ("PROPPATCH", patch("<a/>")), ("LOCK", LOCK),
                         ("COPY", None), ("MOVE", None), ("PUT", b"x")):
        limited.do(method, "/real/way", 403, body, Destination="/dav/real/way/own/to")
    url = "http://{}:{}/dav/".format(*limited.address)
    listed = run(t, "rclone", "--config", "/dev/null", "--webdav-url", url,
                 "--webdav-bearer-token", token, "lsf", "-R", ":webdav:")
    check_equal(sorted(listed.split()), [path[1:] for path in way[1:]], "what rclone lists")
