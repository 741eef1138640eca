"""What Terraform, mc and other programs of a team need of S3, and the metrics of each bucket."""
import email.utils
import json
import os
import shutil

from gateway_client import Browser, log_in_administrator
from marks import release, shows
from people import DENIED as EXIT_DENIED, add_user, administrator
from s3_browsers import form, signature_v2, signed_fields
from s3_client import Request, element, metric, s3_cluster, s3_of
from s3_encryption import KEYED
from s3_events import TOKEN, Webhook
from s3_keys import policy_file
from s3_policies import Scene, set_policy, statement
from s3_programs import keys_of
from support import (ROOT, Run, Skipped, check, check_equal, read_bytes, test, wait_until,
                     write_bytes)

SMALL_KEYS = "x-amz-transition-default-minimum-object-size"
WITH_METADATA = {"list-type": 2, "metadata": "true"}


def buckets_of(s3, **query):
    return s3.get("/", query=query).all("Buckets/Bucket/Name")


def a_new_bucket_has_its_tags(s3):
    def with_tag(value):
        return element("CreateBucketConfiguration",
                       element("Tags", element("Tag", Key="team", Value=value)))
    for _ in range(2):
        s3.put("/tagged", with_tag("web"))
    s3.put("/tagged", with_tag("other"), wanted="409 BucketAlreadyOwnedByYou")
    check_equal(s3.get("/tagged", query={"tagging": ""}).all("TagSet/Tag/Value"), ["web"], "tags")
    s3.put("/refused", with_tag("v" * 257), wanted="400 InvalidTag")
    s3.get("/refused", wanted="404 NoSuchBucket")
    s3.delete("/tagged")


def a_lifecycle_comes_back_as_it_was_written(s3):
    query = {"lifecycle": ""}
    parts = (element("Expiration", Days=30, ExpiredObjectDeleteMarker="false"),
             element("Filter", element("And", Prefix="logs/")))
    rules = element("LifecycleConfiguration", element("Rule", *parts, ID="old", Status="Enabled"))
    for value in ("all_storage_classes_128K", "varies_by_storage_class"):
        stored = s3.put("/box", rules, {SMALL_KEYS: value}, query=query)
        read = s3.get("/box", query=query)
        check_equal([each.headers[SMALL_KEYS] for each in (stored, read)], [value] * 2, SMALL_KEYS)
        check(all(part.encode() in read.body for part in parts), f"another spelling: {read.body}")
    s3.put("/box", rules, {SMALL_KEYS: "some"}, query=query, wanted="400 InvalidArgument")


def a_listing_tells_the_metadata_that_its_caller_may_read(scene):
    owner = scene.owner
    owner.put("/box/m/a", b"1", {"x-amz-tagging": "keep=for%20ever", "x-amz-meta-camera": "<pin>",
                                 "content-type": "image/png"})
    owner.put("/box/m/b", b"2", KEYED)

    def told(s3, entry="Contents", query=WITH_METADATA):
        page = s3.get("/box", query=query | {"prefix": "m/"})
        check_equal(page.all(entry + "/Key"), ["m/a", "m/b"], "the keys")
        return page.all(entry + "/UserTags"), page.all(entry + "/UserMetadata/X-Amz-Meta-Camera")
    both = (["keep=for%20ever"], ["<pin>"])
    check_equal(told(owner), both, "what the owner learns")
    check_equal(told(owner, "Version", {"versions": "", "metadata": "true"}), both, "of versions")
    check_equal(told(owner, query={"list-type": 2}), ([], []), "a usual listing")
    for more, wanted in (([], ([], [])), (["s3:GetObject"], ([], both[1])),
                         (["s3:GetObjectTagging"], (both[0], []))):
        set_policy(owner, statement("Allow", "eva", ["s3:ListBucket", *more]))
        check_equal(told(scene.other), wanted, f"what {more} lets eva learn")
    owner.delete("/box", query={"policy": ""})


def shared_buckets_are_listed(t, scene):
    owner, eva = scene.owner, scene.other
    uid = eva.get("/").one("Owner/ID")
    for name in ("by-acl", "by-folder", "by-grant", "by-policy", "denied", "for-others"):
        owner.put("/" + name, headers={"x-amz-grant-read": f"id={uid}"} if "grant" in name else {})
    scene.ada.ctl("acl", "add", "u:eva:r-x", "/s3/by-acl", "/s3/denied")
    scene.ada.ctl("acl", "add", "u:admin:r-x", "/s3/for-others")
    for name, effect, who, resource in (("by-policy", "Allow", "eva", ["by-policy"]),
                                        ("by-folder", "Allow", "*", ["by-folder/${aws:userid}/*"]),
                                        ("denied", "Deny", "eva", ["denied", "denied/*"]),
                                        ("for-others", "Allow", "admin", ["for-others/*"])):
        set_policy(owner, statement(effect, who, resource=resource), bucket="/" + name)
    owner.put("/published", headers={"x-amz-acl": "public-read"})
    set_policy(owner, statement("Allow", "*", "s3:GetObject", ["published/*"]), bucket="/published")
    eva.put("/evas")
    usable = ["by-acl", "by-folder", "by-grant", "by-policy", "evas"]
    check_equal(buckets_of(eva), usable, "the buckets of eva")
    check_equal(buckets_of(eva, **{"max-buckets": 1, "continuation-token": "by-policy"}), ["evas"],
                "a page")
    check_equal(buckets_of(s3_of(scene.ada, "--below", "/s3/box/m")), ["box"], "of a key below")
    limit = policy_file(t, statement("Allow", None, "s3:ListAllMyBuckets", ["*"]),
                        statement("Allow", None, "s3:GetObject", ["by-acl/in/*", "box/*"]))
    check_equal(buckets_of(s3_of(scene.eva, "--policy", limit)), ["by-acl"], "of a limited key")


def version_2_signs_the_path_as_it_was_sent(s3):
    def send(method, path, signed, wanted=200):
        date = email.utils.formatdate(usegmt=True)
        signature = signature_v2(s3, f"{method}\n\n\n{date}\n{signed}")
        headers = {"date": date, "authorization": f"AWS {s3.access_key}:{signature}"}
        s3.send(Request(method, path, headers), wanted)
    for path in ("/box", "/box/", "/box?location"):
        send("GET", path, path)
    for path in ("/box/v2/a(1).txt", "/box/v2/a%7Eb", "/box/v2/%c3%a4+,@"):
        send("PUT", path, path)
    send("GET", "/box", "/box/")
    send("GET", "/box/v2/a%257Eb", "/box/v2/a%7Eb", "403 SignatureDoesNotMatch")


def forms_and_both_spellings_send_events(t, scene):
    hook, s3 = Webhook(t, "hook"), scene.owner
    token = write_bytes(t.path("token"), TOKEN.encode())
    scene.admin.ctl("settings", "set", f"s3-webhook={hook.setting}",
                    f"s3-webhook-token=hook=@{token}", f"s3-webhook-ca={hook.certificate}")

    def rule(event, prefix, suffix=""):
        parts = (element("FilterRule", Name="Prefix", Value=prefix),
                 element("FilterRule", Name="Suffix", Value=suffix))
        return element("QueueConfiguration", element("Filter", element("S3Key", *parts)),
                       Event="s3:ObjectCreated:" + event, Queue="arn:minio:sqs::hook:webhook")
    s3.put("/box", element("NotificationConfiguration", rule("*", "a+b/c%3D1/", "%281%29"),
                           rule("*", "d e=2/"), rule("Post", "forms/")), query={"notification": ""})
    for key in ("a b/c=1/x(1)", "a b/c=1/x", "d e=2/x", "forms/put"):
        s3.put("/box/" + key)
    s3.send(form({"key": "forms/x"} | signed_fields(s3, 4, [{"key": "forms/x"}]), b"x"), 204)
    hook.wait_for("Post forms/x")
    check_equal(hook.events(), ["Put a+b/c%3D1/x%281%29", "Put d+e%3D2/x", "Post forms/x"],
                "the events")


def sync_leaves_out_what_it_cannot_read(t, scene):
    target = t.path("synced")
    os.mkdir(target)
    write_bytes(f"{target}/surplus", b"old")
    run = scene.ada.ctl("sync", "--delete", "zdfs:/s3/box/m", target, wanted=EXIT_DENIED)
    check("/s3/box/m/b" in run.err and "SSE-C" in run.err, f"it hides the object: {run.err}")
    check_equal(os.listdir(target), ["a"], "the files after the sync")


def each_bucket_has_metrics(scene):
    s3, browser = scene.owner, log_in_administrator(scene.cluster)
    s3.put("/measured")
    scene.admin.ctl("quota", "set", "--bytes", "1M", "/s3/measured")
    s3.put("/measured/a", bytes(70_000))
    s3.put("/measured/d/b", bytes(30))
    s3.ask("POST", "/measured/big", query={"uploads": ""}, wanted=200)
    s3.get("/measured/a")
    scene.other.ask("HEAD", "/measured/a", wanted=403)
    s3.get("/missing", wanted="404 NoSuchBucket")

    def of_bucket(name, more=""):
        return metric(browser, f'zdfs_bucket_{name}{{bucket="measured"{more}}}')
    wait_until(lambda: of_bucket("objects") > 0, "the count of the bucket")
    wanted = {"objects": 2, "size_bytes": 70_030, "quota_bytes": 1 << 20,
              "quota_used_bytes": 70_030, "received_bytes_total": 70_030}
    check_equal({name: of_bucket(name) for name in wanted}, wanted, "the metrics")
    check_equal([of_bucket("requests_total", f',status="{each}"') for each in ("2xx", "4xx")],
                [4, 1], "the requests")
    check(70_000 < of_bucket("sent_bytes_total") < 71_000, "the sent bytes")
    check(b'"missing"' not in browser.ask("GET", "/metrics").body, "a row without a bucket")
    check(b"measured" not in Browser(scene.cluster).ask("GET", "/metrics").body, "for a stranger")


@test
@shows("deploy/manual/use/s3.md")
def the_programs_of_a_team_get_what_they_need_of_s3(t):
    scene = Scene(t)
    a_new_bucket_has_its_tags(scene.owner)
    a_lifecycle_comes_back_as_it_was_written(scene.owner)
    a_listing_tells_the_metadata_that_its_caller_may_read(scene)
    shared_buckets_are_listed(t, scene)
    version_2_signs_the_path_as_it_was_sent(scene.owner)
    forms_and_both_spellings_send_events(t, scene)
    sync_leaves_out_what_it_cannot_read(t, scene)
    each_bucket_has_metrics(scene)


@test
@release
def terraform_manages_a_bucket_and_then_plans_no_change(t):
    """Debian has neither. DFS_TERRAFORM_PLUGINS names a mirror with the provider hashicorp/aws."""
    program = shutil.which("tofu") or shutil.which("terraform")
    plugins = os.environ.get("DFS_TERRAFORM_PLUGINS")
    if not program or not plugins:
        raise Skipped("needs terraform or tofu, and DFS_TERRAFORM_PLUGINS")
    s3, home = s3_of(add_user(administrator(s3_cluster(t)), "ada")), t.path("terraform")
    os.mkdir(home)
    page = read_bytes(os.path.join(ROOT, "deploy/manual/use/s3.md")).decode()
    example = page.split("<!-- tested: provider -->")[1].split("\n\n#")[0]
    write_bytes(f"{home}/main.tf", example.replace("https://gateway.example:9000", s3.url).encode())
    source = {"aws": {"source": "registry.terraform.io/hashicorp/aws"}}
    write_bytes(f"{home}/source.tf.json",
                json.dumps({"terraform": {"required_providers": source}}).encode())
    environment = keys_of(home, s3) | {"CHECKPOINT_DISABLE": "1"}
    for arguments in (["init", f"-plugin-dir={plugins}"], ["apply", "-auto-approve"],
                      ["plan", "-detailed-exitcode"]):
        run = Run([program, f"-chdir={home}", *arguments], home, environment)
        t.at_end(run.end)
        run.finish(seconds=300)
    check_equal(s3.get("/site", query={"tagging": ""}).all("TagSet/Tag/Value"), ["web"], "the tags")
