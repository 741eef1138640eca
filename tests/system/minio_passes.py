"""What changes in MinIO between two passes of a move."""
import json

from minio_rights import send
from minio_site import MinioSite, Move, policy_of, rule
from s3_client import Request, element
from support import MIB, check, check_equal, make_bytes, test, wait_until


@test
def a_rule_of_an_earlier_pass_deletes_no_new_copy(t):
    site = MinioSite(t)
    site.s3().put("/logs")
    send(site.s3(), "PUT", "/logs", {"lifecycle": ""}, {}, element(
        "LifecycleConfiguration", element("Rule", element("Filter", Prefix=""),
                                          element("Expiration", Days="1"), Status="Enabled")), 200)
    move = Move(t, site)
    move.run()
    move.new.another().get("/logs", query={"lifecycle": ""})
    send(site.s3(), "DELETE", "/logs", {"lifecycle": ""}, wanted=204)
    site.s3().put("/logs/a", b"first")
    site.s3().put("/logs/b", make_bytes(16 * MIB))  # it keeps the pass from its end
    slow = move.begin("--bandwidth", "64K", "--jobs", "1")
    t.at_end(slow.end)
    wait_until(lambda: move.new.another().get("/logs/a", wanted=None).status == 200, "a copy", 120)
    move.new.another().get("/logs", query={"lifecycle": ""},
                           wanted="404 NoSuchLifecycleConfiguration")


@test
def a_further_pass_closes_removed_buckets_and_mends_directories(t):
    site = MinioSite(t)
    for path in ("/open", "/open/page", "/box"):
        site.s3().put(path)
    site.s3().put("/box/folder/", headers={"x-amz-meta-mode": "777"})
    public = policy_of(rule("Allow", "GetObject", "open/*") | {"Principal": "*"})
    site.s3().put("/open", json.dumps(public), query={"policy": ""}, wanted=204)
    move = Move(t, site)
    move.run()
    move.new.another().send(Request("GET", "/open/page", {}), 200)
    site.mc("rb", "--force", "old/open")
    site.s3().put("/box/folder/", headers={"x-amz-meta-mode": "700"})
    told = move.run("--compare", status=1)
    check("open: MinIO no longer has" in told and "differs in x-amz-meta-mode" in told, told)
    move.run("--overwrite", status=1)
    move.new.another().send(Request("GET", "/open/page", {}), "403 AccessDenied")
    check_equal(move.new.another().get("/box/folder/").headers["x-amz-meta-mode"], "700", "mode")


@test
def a_denied_source_of_copies_stays_denied(t):
    site = MinioSite(t)
    for path in ("/box", "/box/a b", "/box/c"):
        site.s3().put(path)
    for user, source in (("ada", "/box/a%20b*"), ("ben", "/box/*versionId=*")):
        site.add_policy(user, rule("Allow", "*", "*"), rule(
            "Deny", "PutObject", "*", StringLike={"s3:x-amz-copy-source": source}))
        site.add_user(user, user)
    move = Move(t, site)
    told = move.run(status=1)
    check("policy ben: " in told and "policy ada: " not in told, told)
    denied = "403 AccessDenied"
    for user, source, status in (("ada", "/box/c", 200), ("ada", "/box/a%20b", denied),
                                 ("ben", "/box/c?versionId=null", denied)):
        for store in (site, move):
            store.s3(user).put("/box/copy", headers={"x-amz-copy-source": source}, wanted=status)


@test
def no_condition_allows_a_copy_that_minio_refuses(t):
    site = MinioSite(t)
    root, red = site.s3(), {"s3:ExistingObjectTag/team": "red"}
    root.put("/box", headers={"x-amz-bucket-object-lock-enabled": "true"})
    former = root.put("/box/red", b"former").headers["x-amz-version-id"]
    root.put("/box/red", b"latest", {"x-amz-tagging": "team=red"})
    reads, writes = rule("Allow", "GetObject", "*"), rule("Allow", "PutObject", "*")
    version, key = f"/box/red?versionId={former}", "s3:x-amz-copy-source"
    denied = "403 AccessDenied"
    cases = {
        "ada": ("/box/red", denied, writes, rule("Allow", "GetObject", "*", StringEquals=red)),
        "ben": ("/box/red", denied, reads, writes,
                rule("Deny", "GetObject", "*", StringNotEquals=red)),
        "eva": (version, denied, reads,
                rule("Allow", "PutObject", "*", StringEquals={key: "/box/red"})),
        "kim": (version, 200, reads, rule("Allow", "PutObject", "*", StringLike={key: "/box/r*"}))}
    for user, (_, _, *statements) in cases.items():
        site.add_policy(user, *statements)
        site.add_user(user, user)
    move = Move(t, site)
    told = move.run(status=1)
    check("policy eva: for local users, statement 2 allows less" in told, told)
    for store in (site, move):
        for user, (source, status, *_) in cases.items():
            store.s3(user).check_content("/box/red", b"latest")
            store.s3(user).put("/box/copy", headers={"x-amz-copy-source": source}, wanted=status)


@test
def a_bucket_that_the_move_has_not_made_keeps_its_objects(t):
    site = MinioSite(t)
    site.add_user("ada", "readwrite")
    for path in ("/backups", "/backups/theirs", "/box", "/box/a"):
        site.s3().put(path)
    move = Move(t, site)
    for path in ("/backups", "/backups/ours"):
        move.new.another().put(path)

    def keys(bucket):
        return list(move.new.another().keys(bucket))
    for flags in (["--dry-run"], [], ["--overwrite"]):
        told = move.run(*flags, status=1)
        check("backups: it stays behind" in told and "--take-over backups" in told, told)
    check_equal((keys("/backups"), keys("/box")), (["ours"], ["a"]), "the keys")
    move.s3("ada").get("/backups/ours", wanted="403 AccessDenied")

    check("no such bucket" in move.run("--take-over", "backup", status=1), "a wrong name")
    move.run("--take-over", "backups", "--dry-run")
    check("stays behind" in move.run(status=1), "the dry run has taken the bucket over")
    move.run("--take-over", "backups", status=None)
    check_equal(keys("/backups"), ["ours", "theirs"], "the keys without --overwrite")
    move.run("--overwrite")
    check_equal(keys("/backups"), ["theirs"], "the keys after the last pass")
