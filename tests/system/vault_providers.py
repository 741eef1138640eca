"""The vault at providers with habits of their own, behind a proxy, and with limited keys."""
import json
import os
import re
import secrets
import shutil
import socket
import time

from gateway_client import log_in_administrator
from marks import mostly_waits, release, shows
from outside_servers import certificate
from s3_client import S3, checksum, element
from support import (MIB, ROOT, Run, Skipped, check, check_equal, make_bytes, read_bytes, test,
                     wait_until, write_bytes)
from vault_habits import OWNER, READER, AwkwardBucket, ForwardProxy, error
from vault_sites import BUCKET, Site, Vault, await_vault, key_file, minio

CONTENT = make_bytes(2 * MIB)


def check_says(said, words):
    check(words in said, f"not '{words}', but: {said}")


def direct_vault(t, store):
    vault = Vault(t, store)
    vault.options["endpoint"] = store.url
    return vault


def closed_port(t):
    closed = socket.socket()
    closed.bind(("127.0.0.1", 0))
    t.at_end(closed.close)
    return f"127.0.0.1:{closed.getsockname()[1]}"


def fill_and_burn(site):
    site.put_bytes(CONTENT, "/file")
    await_vault(site)
    found = site.ctl("--json", "vault", "check", "--all").report["check"]
    check_equal((found["damaged"], found["missing"]), (0, 0), "the damaged and the missing keys")
    site.burn()


def restore(t, former, vault, *flags):
    site = Site(t).restore(former.password, *vault.restoring, *flags)
    check_equal(site.get_bytes("/file"), CONTENT, "the restored file")
    return site


def comes_back_with_either_key(t, site, vault, reader):
    fill_and_burn(site)
    site = restore(t, site, vault, "--vault-key-file", reader)
    site.ctl("mkdir", "/later")
    wait_until(lambda: "s3:PutObject" in site.status()["vault"]["trouble"], "a word on the key")
    check(not site.status()["vault"]["current"], "a vault that nobody writes is up to date")
    check_says(vault.add(site, 5, key_file=reader).err, "s3:PutObject")
    vault.add(site)
    await_vault(site)
    site.burn()
    check("later" in restore(t, site, vault).names_in("/"), "the new key has saved nothing")


@test
@shows("deploy/manual/operate/vault_providers.md")
@mostly_waits
def a_vault_comes_back_from_an_awkward_bucket_also_with_a_key_that_only_reads(t):
    bucket = AwkwardBucket(t)
    vault, site = direct_vault(t, bucket), Site(t).found()
    for folder in ("points", "heads", "objects"):
        bucket.keys |= {f"zdfs/{folder}/{number:020}": None for number in range(10)}
    bucket.keys["zdfs/objects/~\x01"] = b"of somebody else"
    vault.add(site)
    comes_back_with_either_key(t, site, vault, key_file(t, "reader.key", READER, "secret"))


@test
@mostly_waits
def vault_add_tries_what_a_restore_needs_and_names_the_risks(t):
    bucket = AwkwardBucket(t)
    vault, site = direct_vault(t, bucket), Site(t).found()
    for interferes, words in (
            (lambda _, key, query: "points" in query.get("prefix", "") and error(403, "No"),
             "a restore could not list points/"),
            (lambda method, key, _: method == "GET" and "trial/" in key
             and error(403, "InvalidObjectState"), "a storage class that answers at once")):
        bucket.interferes = interferes
        check_says(vault.add(site, 5).err, words)
        check(not os.path.exists(vault.kit), "a refused bucket has a kit")
    rule = element("Rule", element("Expiration", Days=90), Status="Enabled")
    bucket.interferes = lambda _, key, query: "lifecycle" in query and (
        200, element("LifecycleConfiguration", rule).encode())
    said = vault.add(site).out
    for words in ("does not protect against", "its own lifecycle rule", "a fire", "an attacker"):
        check_says(said, words)

    await_vault(site)
    # A request for a key gets 30 s.
    bucket.interferes = lambda _, key, query: query.get("prefix") == "zdfs/points/" and (
        "start-after" not in query and "continuation-token" not in query and time.sleep(40))
    site.ctl("vault", "check", seconds=200)


@test
@mostly_waits
def a_vault_takes_a_proxy_a_bundle_a_csv_key_and_a_kit_in_one_line(t):
    authority = certificate(t, "authority")
    bucket = AwkwardBucket(t, authority)
    vault, site, proxy = Vault(t, bucket), Site(t), ForwardProxy(t, bucket.address)
    site.of_processes |= {"https_proxy": proxy.url_with_password, "no_proxy": "127.0.0.1"}
    site.found()
    bundle = read_bytes("/etc/ssl/certs/ca-certificates.crt") + read_bytes(authority)
    sheet = f"Access key ID,Secret access key\r\n{OWNER},secret\r\n".encode("utf-8-sig")
    vault.options |= {"endpoint": f"https://{closed_port(t)}",
                      "ca_file": write_bytes(t.path("bundle.crt"), bundle),
                      "key_file": write_bytes(t.path("accessKeys.csv"), sheet)}
    check_says(vault.add(site, 1).err, "give a proxy with --proxy")
    refusal = vault.add(site, 1, proxy=proxy.url.replace("//", "//me:mistyped@")).err
    check_says(refusal, "the user and password")
    check("mistyped" not in refusal, "an error shows the password of the proxy")

    admin, passphrase = log_in_administrator(site), "far from the fire"
    kit = admin.api("POST", "vault/kit", body={
        "address": vault.options["address"], "endpoint": vault.options["endpoint"],
        "access_key": OWNER, "secret_key": "secret", "passphrase": passphrase,
        "authorities": bundle.decode(), "proxy": proxy.url_with_password})
    check_says(json.loads(kit.headers["x-zdfs-trial"])["risks"][0], "an attacker")
    admin.api("PUT", "vault", body={"kit": kit.body.decode(), "passphrase": passphrase})
    vault.add(site, proxy=proxy.url_with_password)
    fill_and_burn(site)
    write_bytes(vault.kit, read_bytes(vault.kit).replace(b"\n", b" "))
    restore(t, site, vault).burn()
    proxy.far = None
    restore(t, site, vault, "--vault-proxy", "none", "--vault-endpoint", bucket.url)


def program(t, name, **variables):
    """Returns a function that starts it."""
    if not shutil.which(name):
        raise Skipped(f"needs {name} in PATH")
    variables |= {"PATH": os.environ["PATH"], "HOME": t.directory}
    return lambda *words: Run([name, *words], t.directory, variables)


@test
@release
def a_vault_comes_back_from_a_locked_minio_with_the_policy_of_the_manual(t):
    s3 = minio(t)
    mc = program(t, "mc", MC_HOST_far=f"http://{s3.access_key}:{s3.secret}@{s3.host}",
                 MC_UPDATE="off", MINIO_UPDATE="off")
    lock = element("ObjectLockConfiguration", element("Rule", element(
        "DefaultRetention", Mode="COMPLIANCE", Days=3)), ObjectLockEnabled="Enabled").encode()
    s3.put(BUCKET, lock, {"content-md5": checksum("md5", lock)}, query={"object-lock": ""})
    page = read_bytes(f"{ROOT}/deploy/manual/operate/vault_providers.md").decode()
    policy = re.search(r'\{"Version".*?\n\n', page, re.S)[0]

    def key_with(name, rights):
        secret = secrets.token_hex(16)
        mc("admin", "user", "svcacct", "add", "far", s3.access_key, "--access-key", name,
           "--secret-key", secret, "--policy", write_bytes(t.path(name), rights.encode())).finish(0)
        return key_file(t, f"{name}.key", name, secret)
    vault, site = direct_vault(t, s3), Site(t).found()
    vault.options["key_file"] = key_with("writer", policy)
    check_says(vault.add(site, 5, address="s3://backup/other").err, "its rights")
    said = vault.add(site).out
    check_says(said, "older than 3 days")
    check("rehearse" not in said and "lifecycle" not in said, said)
    reader = key_with("reader", policy.replace(', "s3:PutObject", "s3:DeleteObject"', ""))
    comes_back_with_either_key(t, site, vault, reader)


@test
@release
def a_vault_comes_back_from_garage(t):
    garage = program(t, "garage", GARAGE_CONFIG_FILE=t.path("garage.toml"))
    with socket.create_server(("127.0.0.1", 0)) as a, socket.create_server(("127.0.0.1", 0)) as b:
        rpc, api = (f"127.0.0.1:{each.getsockname()[1]}" for each in (a, b))
    write_bytes(t.path("garage.toml"), f"""
        metadata_dir = "{t.path('garage-meta')}"
        data_dir = "{t.path('garage-data')}"
        replication_factor = 1
        rpc_bind_addr = "{rpc}"
        rpc_public_addr = "{rpc}"
        rpc_secret = "{secrets.token_hex(32)}"
        s3_api = {{ s3_region = "garage", api_bind_addr = "{api}" }}""".encode())
    server = garage("server")
    t.at_end(server.end)
    wait_until(lambda: "S3 API server listening" in server.err, "Garage starts", 120)

    def ask(words):
        return garage(*words.split()).finish(0).out

    def key_with(rights):
        name, secret = "GK" + secrets.token_hex(12), secrets.token_hex(32)
        ask(f"key import --yes {name} {secret}")
        ask(f"bucket allow backup --key {name} {rights}")
        return name, secret
    ask(f"layout assign -z far -c 1G {ask('node id -q')[:16]}")
    ask("layout apply --version 1")
    ask("bucket create backup")
    vault, site = direct_vault(t, S3(f"http://{api}", *key_with("--read --write"))), Site(t).found()
    said = vault.add(site).out
    check_says(said, "keeps no versions")
    check("rehearse" not in said, said)
    comes_back_with_either_key(t, site, vault, key_file(t, "reader.key", *key_with("--read")))
