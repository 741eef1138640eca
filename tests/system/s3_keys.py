"""Access keys with a policy, and temporary keys for the tokens of jobs and pods."""
import base64
import http.server
import json
import subprocess
import threading
import time
import urllib.parse

from marks import shows
from people import DENIED as EXIT_DENIED
from s3_browsers import form, signed_fields
from s3_client import S3, Request, Upload, deletion_of, element, s3_of
from s3_policies import DENIED, TAGS, Scene, Temporary, assume_role, set_policy, statement
from support import check, check_equal, test, wait_until, write_bytes

USAGE, NOT_FOUND = 2, 3
ENDED = "403 InvalidAccessKeyId"
OWN_FOLDER = statement("Allow", None, ["s3:GetObject", "s3:PutObject", "s3:DeleteObject"],
                       ["box/ci/*"])
POD = "system:serviceaccount:web:uploader"
CLUSTER_ISSUER = "https://kubernetes.default.svc.cluster.local"


def policy_file(t, *statements):
    text = json.dumps({"Version": "2012-10-17", "Statement": statements}, indent=1)
    return write_bytes(t.path("policy.json"), text.encode())


def wait_for(s3, path, outcome):
    wait_until(lambda: s3.get(path, wanted=None).outcome == outcome, f"{path} gives {outcome}")


def check_only_own_folder(s3):
    s3.put("/box/ci/a", b"a")
    s3.copy("/box/ci/a", "/box/ci/b")
    s3.copy("/box/file", "/box/ci/taken", wanted=DENIED)
    s3.copy("/box/ci/a", "/box/file", wanted=DENIED)
    Upload(s3, "/box/ci/big").put(1, b"", {"x-amz-copy-source": "/box/file"}, DENIED)
    s3.ask("POST", "/box/big", query={"uploads": ""}, wanted=DENIED)
    s3.get("/box/file", wanted=DENIED)
    s3.put("/box/ci/a", b"a", {"x-amz-acl": "public-read"}, wanted=DENIED)
    gone = s3.ask("POST", "/box", deletion_of(["ci/b", "file"]), query={"delete": ""})
    check_equal((gone.all("Deleted/Key"), gone.all("Error/Key")), (["ci/b"], ["file"]), "deletes")
    for query in ({}, {"list-type": 2}, {"versions": ""}, {"uploads": ""}, {"policy": ""}):
        s3.get("/box", query=query, wanted=DENIED)
    set_policy(s3, statement("Allow", "*"), wanted=DENIED)
    s3.put("/box", TAGS, query={"tagging": ""}, wanted=DENIED)
    s3.put("/new", wanted=DENIED)


def a_policy_holds_on_each_path(t, scene):
    key = s3_of(scene.ada, "--policy", policy_file(t, OWN_FOLDER))
    check_only_own_folder(key)
    check_only_own_folder(Temporary(key))
    check_only_own_folder(Temporary(key, [statement("Allow", None, resource=["*"])]))
    Temporary(key, [statement("Allow", None, "s3:GetObject")]).put("/box/ci/a", wanted=DENIED)
    key.send(key.presign("GET", "/box/ci/a"))
    key.send(key.presign("GET", "/box/file"), DENIED)
    for version in (2, 4):
        fields = signed_fields(key, version, [["starts-with", "$key", ""]])
        key.send(form({"key": "ci/form"} | fields, b"x"), 204)
        key.send(form({"key": "form"} | fields, b"x"), DENIED)
    scene.ada.ctl("ln", "-s", "../file", "/s3/box/ci/link")
    key.get("/box/ci/link", wanted="404 NoSuchKey")
    wide = s3_of(scene.eva, "--policy", policy_file(t, statement("Allow", None, resource=["*"])))
    wide.get("/box/file", wanted=DENIED)
    set_policy(scene.owner, statement("Allow", "eva"))
    check_only_own_folder(s3_of(scene.eva, "--policy", policy_file(t, OWN_FOLDER)))
    scene.owner.delete("/box", query={"policy": ""})


def a_policy_is_set_shown_and_removed(t, scene):
    ada, key = scene.ada, s3_of(scene.ada)
    derived = Temporary(key)
    derived.get("/box/file")
    key.get("/box/file")
    path = policy_file(t, OWN_FOLDER)
    scene.eva.ctl("token", "policy", key.access_key, "--set", path, wanted=NOT_FOUND)
    ada.ctl("token", "policy", key.access_key, "--set", path)
    wait_for(key, "/box/file", DENIED)
    wait_for(derived, "/box/file", ENDED)
    for person in (ada, scene.admin):
        shown = json.loads(person.ctl("token", "policy", key.access_key).out)
        check_equal(shown["Statement"], [OWN_FOLDER], "the policy")
    check("within a policy" in ada.ctl("token", "list").out, "the list hides the policy")
    token = ada.ctl("--json", "token", "create").report["token"]
    scene.cluster.begin_shell(f"DFS_TICKET={token} {t.bin}/dfsctl token policy {key.access_key} "
                              "--remove").finish(EXIT_DENIED)
    ada.ctl("token", "policy", key.access_key, "--remove")
    wait_for(key, "/box/file", "200")
    fitting = json.dumps({"Statement": [OWN_FOLDER]}).encode().ljust(6144)
    s3_of(ada, "--policy", write_bytes(path, fitting)).get("/box/ci/a")
    with_principal = json.dumps({"Statement": [statement("Allow", "*")]}).encode()
    for text in (b"", b"{no JSON}", fitting + b" ", with_principal):
        ada.ctl("token", "create", "--s3", "--policy", write_bytes(path, text), wanted=USAGE)


def text_of(data):
    data = data if isinstance(data, bytes) else json.dumps(data).encode()
    return base64.urlsafe_b64encode(data).decode().rstrip("=")


def openssl(*arguments, data=b""):
    return subprocess.run(["openssl", *arguments], input=data, check=True,
                          capture_output=True).stdout


class SigningKey:
    def __init__(self, t, name):
        self.name, self.path = name, t.path(name + ".pem")
        openssl("genrsa", "-out", self.path, "2048")
        modulus = openssl("rsa", "-in", self.path, "-noout", "-modulus").decode().split("=")[1]
        self.public = {"keys": [{"kty": "RSA", "use": "sig", "alg": "RS256", "kid": name,
                                 "n": text_of(bytes.fromhex(modulus)), "e": "AQAB"}]}

    def token(self, claims, **header):
        now = int(time.time())
        text = (text_of({"alg": "RS256", "kid": self.name} | header) + "."
                + text_of({"iat": now, "nbf": now - 600, "exp": now + 600} | claims))
        return text + "." + text_of(openssl("dgst", "-sha256", "-sign", self.path,
                                            data=text.encode()))


class Issuer(http.server.ThreadingHTTPServer):
    """Tells its keys as GitHub Actions does."""

    class Handler(http.server.BaseHTTPRequestHandler):
        def do_GET(self):
            url = self.server.url
            told = {"/.well-known/openid-configuration": {"issuer": url, "jwks_uri": url + "/jwks"},
                    "/jwks": self.server.key.public}
            self.send_response(200 if self.path in told else 404)
            self.end_headers()
            self.wfile.write(json.dumps(told.get(self.path)).encode())

        def log_message(self, *_):
            pass

    def __init__(self, t):
        super().__init__(("127.0.0.1", 0), self.Handler)
        self.url, self.key = f"http://127.0.0.1:{self.server_port}", SigningKey(t, "first")
        threading.Thread(target=self.serve_forever, args=(0.05,), daemon=True).start()
        t.at_end(self.shutdown)


def assume(s3, role, token, wanted=200, **more):
    fields = {"Action": "AssumeRoleWithWebIdentity", "RoleArn": f"arn:aws:iam:::role/{role}",
              "RoleSessionName": "job", "WebIdentityToken": token} | more
    return s3.send(Request("POST", "/", {}, urllib.parse.urlencode(fields).encode()), wanted)


class OfRole(Temporary):
    def __init__(self, s3, role, token, **more):
        answer = assume(s3, role, token, **more)
        key, secret, self.token = (answer.one("*/Credentials/" + name)
                                   for name in ("AccessKeyId", "SecretAccessKey", "SessionToken"))
        S3.__init__(self, s3.url, key, secret)


def bad_roles_are_refused(t, admin, issuer):
    good = f"issuer={issuer.url} audience=zdfs subject=a user=ada"
    for old, new in (("subject=a", "subject=*"), ("subject=a", "subjects=a"), ("audience=zdfs", ""),
                     ("user=ada", "user=nobody-here"), ("user=ada", "user=ada uid=7"),
                     ("subject=a", "subject=a,b"), (issuer.url, "http://plain.example"),
                     ("user=ada", "user=ada seconds-max=604801")):
        admin.ctl("settings", "set", "sts-role=x=" + good.replace(old, new), wanted=USAGE)
    admin.ctl("settings", "set", f"sts-role=x={good}",
              f"sts-role-policy=y=@{policy_file(t, OWN_FOLDER)}", wanted=USAGE)
    admin.ctl("settings", "set", f"sts-role=x={good}",
              f"sts-role-policy=x=@{policy_file(t, statement('Allow', '*'))}", wanted=USAGE)


def a_job_gets_a_key(t, scene, issuer):
    s3, admin = scene.nobody, scene.admin
    job = {"iss": issuer.url, "aud": "zdfs", "sub": "repo:acme/site:ref:refs/heads/main",
           "repository_owner_id": "42"}
    token = issuer.key.token(job)
    assume(s3, "deploy", token, DENIED)
    admin.ctl("settings", "set", f"sts-role-policy=deploy=@{policy_file(t, OWN_FOLDER)}",
              f"sts-role=deploy=issuer={issuer.url} audience=zdfs subject=repo:acme/*:ref:*/main "
              "claim.repository_owner_id=42 user=ada")
    key = OfRole(s3, "deploy", token + "\n")
    check_only_own_folder(key)
    key.send(assume_role(key), "403 InvalidClientTokenId")
    invalid, now = "400 InvalidIdentityToken", int(time.time())
    for change, outcome in (({"sub": "repo:other/site:ref:refs/heads/main"}, DENIED),
                            ({"repository_owner_id": "43"}, DENIED), ({"aud": "other"}, invalid),
                            ({"iss": issuer.url + "/x"}, invalid), ({"nbf": now + 3600}, invalid),
                            ({"exp": now - 60}, "400 ExpiredTokenException")):
        assume(s3, "deploy", issuer.key.token(job | change), outcome)
    second = SigningKey(t, "second")
    unsigned = issuer.key.token(job, alg="none").rsplit(".", 1)[0] + "."
    for bad in (second.token(job), second.token(job, kid="first"), unsigned, "x" * 20_000):
        assume(s3, "deploy", bad, invalid)
    assume(s3, "deploy", "x" * 20_001, "400 ValidationError")
    assume(s3, "deploy", token, "400 ValidationError", DurationSeconds=43_201)
    assume(s3, "deploy", token, "400 MalformedPolicyDocument", Policy="{no JSON}")
    wait_for(OfRole(s3, "deploy", token, DurationSeconds=1), "/box/ci/a", ENDED)
    issuer.key = second
    token = second.token(job)
    wait_until(lambda: assume(s3, "deploy", token, None).status == 200, "the issuer's new key")
    wait_until(lambda: job["sub"] in admin.ctl("audit").out, "the audit names the job")
    admin.ctl("settings", "unset", "sts-role=deploy", "sts-role-policy=deploy")
    wait_for(key, "/box/ci/a", ENDED)
    admin.ctl("settings", "set",
              f"sts-role=away=issuer={issuer.url}/x audience=a subject=a user=ada")
    assume(s3, "away", token, "400 IDPCommunicationError")


def a_pod_gets_a_key(t, scene, signer):
    s3, admin = scene.nobody, scene.admin
    admin.ctl("user", "add", "--service", "uploader")
    keys = write_bytes(t.path("jwks.json"), json.dumps(signer.public).encode())
    admin.ctl("settings", "set", f"sts-role-keys=pods=@{keys}",
              f"sts-role=pods=issuer={CLUSTER_ISSUER} audience=zdfs "
              "claim.kubernetes.io.namespace=web user=uploader")
    pod = {"iss": CLUSTER_ISSUER, "aud": [CLUSTER_ISSUER, "zdfs"], "sub": POD,
           "kubernetes.io": {"namespace": "web", "serviceaccount": {"name": "uploader"}}}
    token = signer.token(pod)
    check_equal(assume(s3, "pods", token).one("*/SubjectFromWebIdentityToken"), POD, "the subject")
    assume(s3, "pods", signer.token(pod | {"kubernetes.io": {"namespace": "db"}}), DENIED)
    key = OfRole(s3, "pods", token)
    key.put("/uploads")
    key.get("/box/file", wanted=DENIED)
    admin.ctl("user", "rename", "uploader", "sender")
    admin.ctl("user", "add", "--service", "uploader")
    OfRole(s3, "pods", token).put("/uploads/a", element("a"))
    wait_for(key, "/uploads/a", "200")
    admin.ctl("user", "remove", "sender")
    wait_for(key, "/uploads/a", ENDED)
    assume(s3, "pods", token, DENIED)


@test
@shows("deploy/manual/use/s3_keys.md")
def the_policy_of_an_access_key_only_narrows(t):
    scene = Scene(t)
    a_policy_holds_on_each_path(t, scene)
    a_policy_is_set_shown_and_removed(t, scene)


@test
@shows("deploy/manual/use/s3_keys.md")
def jobs_and_pods_get_temporary_keys_for_their_tokens(t):
    scene, issuer = Scene(t), Issuer(t)
    bad_roles_are_refused(t, scene.admin, issuer)
    a_job_gets_a_key(t, scene, issuer)
    a_pod_gets_a_key(t, scene, issuer.key)
