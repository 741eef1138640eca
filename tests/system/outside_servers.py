"""A directory (slapd) and a provider of OpenID Connect (oidc-provider), on loopback."""
import contextlib
import http.cookiejar
import json
import os
import shutil
import socket
import subprocess
import urllib.error
import urllib.parse
import urllib.request

from support import ROOT, Run, Skipped, check, wait_until, write_bytes

BASE = "dc=example,dc=org"
PEOPLE = f"ou=people,{BASE}"
GROUPS = f"ou=groups,{BASE}"
READER = f"cn=zdfs,{BASE}"
MODULES = os.path.join(ROOT, "build", "console")


def held_port(t):
    """A port that refuses connections until the test ends. A server that sets SO_REUSEADDR can
    listen on it."""
    holder = socket.socket()
    holder.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
    holder.bind(("127.0.0.1", 0))
    t.at_end(holder.close)
    return holder.getsockname()[1]


def private_file(path, content):
    os.chmod(write_bytes(path, content), 0o600)
    return path


def certificate(t, name):
    """The file of a certificate for 127.0.0.1; its key is beside it, with the ending .key."""
    path = t.path(name)
    subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt",
                    "ec_paramgen_curve:P-256", "-nodes", "-subj", f"/CN={name}", "-addext",
                    "subjectAltName=IP:127.0.0.1", "-out", path, "-keyout", path + ".key"],
                   check=True, capture_output=True)
    return path


def restart_heads(cluster, settings):
    """Starts the heads again, with these settings and no others of an earlier call."""
    before = cluster.of_processes
    cluster.of_processes = before | {"DFS_" + name.upper().replace("-", "_"): value
                                     for name, value in settings.items()}
    for name in cluster.names:
        if name.startswith("head-"):
            cluster.stop(name)
            cluster.start(name)
    cluster.of_processes = before
    wait_until(lambda: cluster.begin("user", "list").wait() == 0, "a head that leads")


def person_entry(uid, cn=None):
    return (f"dn: cn={cn or uid},{PEOPLE}\nobjectClass: inetOrgPerson\ncn: {cn or uid}\nsn: x\n"
            f"uid: {uid}\nmail: {uid}@example.org\nuserPassword: {uid.lower()}'s password\n\n")


def group_entry(cn, *members):
    lines = "".join(f"member: cn={member},{PEOPLE}\n" for member in members)
    return f"dn: cn={cn},{GROUPS}\nobjectClass: groupOfNames\ncn: {cn}\n{lines}\n"


class Directory:
    """It demands TLS, and takes a bind with an empty password as anonymous, as some servers do."""

    def __init__(self, t, *more):
        """`more`: further lines of slapd.conf, for its database."""
        program = shutil.which("slapd", path="/usr/sbin:" + os.environ["PATH"])
        if not program or not shutil.which("ldapmodify"):
            raise Skipped("needs slapd and ldap-utils")
        self.authority = certificate(t, "directory.pem")
        self.url = f"ldap://127.0.0.1:{held_port(t)}"
        self.tls_url = f"ldaps://127.0.0.1:{held_port(t)}"
        self.password_file = private_file(t.path("reader"), b"the reader's password\r\n")
        os.mkdir(t.path("directory"))
        settings = [
            *(f"include /etc/ldap/schema/{name}.schema"
              for name in ("core", "cosine", "inetorgperson", "nis")),
            "modulepath /usr/lib/ldap", "moduleload back_mdb", "moduleload memberof",
            "moduleload ppolicy",
            "allow bind_anon_dn", "security tls=1", f"TLSCertificateFile {self.authority}",
            f"TLSCertificateKeyFile {self.authority}.key", "database mdb", "dbnosync",
            f"directory {t.path('directory')}", f"suffix {BASE}", f"rootdn {READER}",
            'rootpw "the reader\'s password"', "overlay memberof", *more]
        config = write_bytes(t.path("slapd.conf"), "\n".join(settings).encode() + b"\n")
        self.run = Run([program, "-d", "0", "-f", config, "-h", f"{self.url} {self.tls_url}"],
                       t.directory)
        t.at_end(self.run.end)
        wait_until(self._listens, "slapd listens")
        self.change(f"dn: {BASE}\nobjectClass: dcObject\nobjectClass: organization\no: x\n\n"
                    + "".join(f"dn: {dn}\nobjectClass: organizationalUnit\n\n"
                              for dn in (PEOPLE, GROUPS)))

    def _listens(self):
        check(self.run.running(), f"slapd has ended: {self.run.err}")
        with socket.socket() as probe:
            return probe.connect_ex(("127.0.0.1", int(self.tls_url.rsplit(":", 1)[1]))) == 0

    def _run(self, program, *arguments, ldif=""):
        done = subprocess.run(
            [program, "-x", "-H", self.tls_url, "-D", READER, "-w", "the reader's password",
             *arguments], input=ldif, encoding="utf-8", capture_output=True, check=False,
            env=dict(os.environ, LDAPTLS_CACERT=self.authority))
        check(done.returncode == 0, done.stderr)
        return done.stdout

    def change(self, ldif):
        self._run("ldapmodify", "-a", ldif=ldif)

    def modify(self, dn, how, attribute, *values):
        """`how` is add, delete or replace."""
        self.change(f"dn: {dn}\nchangetype: modify\n{how}: {attribute}\n"
                    + "".join(f"{attribute}: {value}\n" for value in values))

    def rename(self, dn, first_part):
        self.change(f"dn: {dn}\nchangetype: modrdn\nnewrdn: {first_part}\ndeleteoldrdn: 1\n")

    def delete(self, dn):
        self.change(f"dn: {dn}\nchangetype: delete\n")

    def id_of(self, dn):
        return self._run("ldapsearch", "-LLL", "-s", "base", "-b", dn, "entryUUID").split()[-1]

    def settings(self):
        return {"ldap-url": self.url, "ldap-ca-file": self.authority, "ldap-bind-dn": READER,
                "ldap-bind-password-file": self.password_file, "ldap-user-base": PEOPLE,
                "ldap-group-base": GROUPS, "ldap-admin-group": f"CN=Storage Admins, {GROUPS}",
                "ldap-timeout": "30s"}


class StopAtConsole(urllib.request.HTTPRedirectHandler):
    def __init__(self, console):
        self.console = console

    def redirect_request(self, *arguments):
        at_console = arguments[-1].startswith(self.console)
        return None if at_console else super().redirect_request(*arguments)


class Provider:
    """tests/console/provider.mjs. `people` has the claims of each subject."""

    def __init__(self, t, console, people):
        if not os.path.isdir(os.path.join(MODULES, "node_modules", "oidc-provider")):
            raise Skipped("there is no provider; tests/console/run.sh --install brings one")
        self.console = console
        self.people = people
        self.state = t.path("provider.json")
        self.secret_file = private_file(t.path("client-secret"), b"a secret: 100%\n")
        self.tell()
        script = os.path.join(ROOT, "tests", "console", "provider.mjs")
        run = Run(["node", script, MODULES, self.state, console], t.directory)
        t.at_end(run.end)
        wait_until(lambda: run.out.endswith("\n") or not run.running(), "the provider", 120)
        check(run.running(), run.err)
        self.issuer = run.out.split()[0]

    def tell(self, fault=None):
        write_bytes(self.state, json.dumps({"people": self.people, "fault": fault}).encode())

    @contextlib.contextmanager
    def faulty(self, **fault):
        self.tell(fault)
        yield
        self.tell()

    def settings(self):
        return {"oidc-issuer": self.issuer, "oidc-client-id": "zdfs", "oidc-redirect": self.console,
                "oidc-client-secret-file": self.secret_file, "oidc-admin-group": "storage-admins",
                "oidc-label": "Example ID", "oidc-timeout": "30s"}

    def answer(self, browser, subject):
        """Begins a log-in and goes through the provider. Returns the body for oidc/finish."""
        begun = browser.api("POST", "oidc/begin").json
        opener = urllib.request.build_opener(
            urllib.request.ProxyHandler({}), StopAtConsole(self.console),
            urllib.request.HTTPCookieProcessor(http.cookiejar.CookieJar()))
        page = opener.open(begun["url"], timeout=30).url
        try:
            back = opener.open(f"{page}?person={subject}", timeout=30).url
        except urllib.error.HTTPError as stopped:
            back = stopped.headers["Location"]
        query = dict(urllib.parse.parse_qsl(urllib.parse.urlsplit(back).query))
        return {"code": query["code"], "state": query["state"], "secret": begun["secret"]}
